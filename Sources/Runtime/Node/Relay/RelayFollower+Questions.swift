internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Asks the leader how much of the log the waiting readers need.
///
/// `PlainReads` need all data that the leader has, but not their commit. The commit offset would be too little: a write
/// under way may have prolonged a lifetime, got UNCERTAIN, or preceded the reader's WATCH or SUBSCRIBE, even on another
/// connection.
extension RelayFollower {
  /// The link's output must be sent next, since TERN-COMMITTED is answered in the order of its numbers.
  func askQuestions(on link: RelayLink) {
    guard !waiting.isEmpty || awaitsCommit, member.isConnectedToPrimary else { return }
    let clock: Int64 = steadyTime
    let takesPlain: Bool = link.namesCommits && link.questions.leaderNamesDataEnd
    if takesPlain, link.questions.allowsPlain(at: clock) { askForPlainReads(on: link, clock) }
    guard link.questions.position == nil else { return }
    let readers: [Session] = takeReaders { !takesPlain || link.questions.needingPosition.contains($0.id) }
    // The leader tells a holder of each commit.
    guard !readers.isEmpty || awaitsCommit && clock >= member.quorum?.readLease.end ?? .min else { return }
    link.questions.needingPosition.removeAll()
    link.questions.position = (readers, clock)
    link.output += RESPCommand.encode("REPLCONF", "TERN-READ")
  }

  /// Finds the session's reads that need no question (rule 19). After a long turn they ask anyway, so that other
  /// clients run meanwhile.
  func readsUnderLease(of session: Session, turnStart: Int64) -> PlainReads.DeferredReads? {
    guard let quorum: QuorumNode = member.quorum, quorum.usesReadLeases, case let clock = steadyTime else { return nil }
    quorum.readLease.noteRead(now: clock)
    guard clock < quorum.readLease.end, clock - turnStart < Engine.Input.turnMilliseconds,
      let margin: Int64 = quorum.readLease.clockMargin,
      current?.questions.needingPosition.contains(session.id) == false
    else { return nil }
    return readsOfLiveKeys(of: session, since: 0, margin: margin)
  }

  private func askForPlainReads(on link: RelayLink, _ clock: Int64) {
    let readers: [Session] = takeReaders { session in
      guard !link.questions.needingPosition.contains(session.id) else { return false }
      let isPlain: Bool = member.holding.plainReads.deferredReads(of: session) { _ in true } != nil
      if !isPlain { link.questions.needingPosition.insert(session.id) }
      return isPlain
    }
    guard !readers.isEmpty else { return }
    link.questions.plain.append((snapshots.countQuestion(), readers, clock))
    link.output += Relay.commitQuestion
  }

  private func takeReaders(where isWanted: (Session) -> Bool) -> [Session] {
    var readers: [Session] = []
    for session in exchange(&waiting, with: []) {
      if session.deferral?.kind == .read, isWanted(session) { readers.append(session) } else { waiting.append(session) }
    }
    return readers
  }

  /// - Parameters:
  ///   - dataEnd: the log is committed up to here
  ///   - logEnd: and has only beats from there to here
  ///   - leaderTime: when the leader took that position; nil from the leader of an earlier release
  func takePosition(epoch: UInt64, dataEnd: Int64, logEnd: Int64, leaderTime: Int64?, on link: RelayLink) {
    guard let question = link.questions.position.take() else { return }
    guard follows(epoch: epoch, link) else {
      waiting += question.readers
      return
    }
    confirm(upTo: logEnd)
    guard !question.readers.isEmpty else { return }
    link.catchingUp.append((dataEnd, question.readers, question.at, .position(leaderTime: leaderTime)))
  }

  /// Returns when the question that was just answered was asked; nil if it was the program's.
  ///
  /// - Parameter dataEnd: nil if the leader has not named it
  func takePlainAnswer(dataEnd: (offset: Int64, time: Int64)?, _ link: RelayLink) -> Int64? {
    guard let question = link.questions.plain.first, question.number == snapshots.counts.answered else { return nil }
    link.questions.plain.removeFirst()
    if let dataEnd {
      link.catchingUp.append((dataEnd.offset, question.readers, question.at, .plain(leaderTime: dataEnd.time)))
    } else {
      awaitPosition(question.readers, on: link)
    }
    return question.at
  }

  func awaitPosition(_ readers: [Session], on link: RelayLink) {
    link.questions.needingPosition.formUnion(readers.map(\.id))
    waiting += readers
  }

  /// Finds the session's plain reads, unless one of their keys or fields has expired since the leader's answer. A later
  /// write may have prolonged it in time.
  ///
  /// - Parameter margin: the leader's clock may be this far ahead
  func readsOfLiveKeys(of session: Session, since leaderTime: Int64, margin: Int64 = 0) -> PlainReads.DeferredReads? {
    let database: Database = engine.database(session.databaseIndex)
    let now: Int64 = database.now
    guard leaderTime <= now else { return member.holding.plainReads.deferredReads(of: session) { _ in true } }
    // A lookup hides the keys that have expired.
    return withClock(setBackTo: leaderTime) {
      member.holding.plainReads.deferredReads(of: session) { key in
        guard let entry: Entry = database.peek(database.key(key.buffer)) else { return true }
        return min(entry.expiry ?? .max, entry.nextFieldExpiry ?? .max) > now &+ margin
      }
    }
  }

  /// Within `body`, keys count as expired only if they had expired by this time of the leader's clock.
  func withClock<Result>(setBackTo leaderTime: Int64, ownTime: Int64? = nil, _ body: () -> Result) -> Result {
    let clockOffset: Int64 = engine.leaderClockOffset
    engine.leaderClockOffset = min(clockOffset, leaderTime &- (ownTime ?? engine.now))
    defer { engine.leaderClockOffset = clockOffset }
    return body()
  }

  /// Whether the log has uncommitted writes, and the session's reads use none of their keys.
  ///
  /// - Parameter laterByteCount: the reads end after this part of `Deferral.later`
  func avoidsUncommitted(_ session: Session, laterByteCount: Int) -> Bool {
    let offset: Int64 = committed
    guard engine.log.endOffset > offset, session.deferral?.stretches.isEmpty == true else { return false }
    let plainReads: PlainReads = member.holding.plainReads
    if plants(.overlooksRemovedKeys), case let database = engine.database(session.databaseIndex),
      plainReads.deferredReads(of: session, whereEachKey: { database.peek(database.key($0.buffer)) == nil })?
        .laterByteCount == laterByteCount
    {
      return true
    }
    let changes: RecentChanges = snapshots.changes
    let reads: PlainReads.DeferredReads? = plainReads.deferredReads(of: session) { key in
      changes.isCommitted(key, upTo: offset)
    }
    return reads?.laterByteCount == laterByteCount
  }
}
