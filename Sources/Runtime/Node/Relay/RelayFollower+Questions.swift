internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Asks the leader how much of the log the waiting readers need.
///
/// `PlainReads` need all data that the leader has, but not their commit. The commit offset would be too little: a write under way may have
/// prolonged a lifetime, got UNCERTAIN, or preceded the reader's WATCH or SUBSCRIBE, even on another connection.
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

  /// Whether the session's reads need no question (rule 19). After a long turn they ask anyway, so that other clients run meanwhile.
  func mayReadUnderLease(_ session: Session, turnStart: Int64) -> Bool {
    guard let quorum: QuorumNode = member.quorum, quorum.usesReadLeases, case let clock = steadyTime else { return false }
    quorum.readLease.noteRead(now: clock)
    guard clock < quorum.readLease.end, clock - turnStart < Engine.Input.turnMilliseconds, let margin: Int64 = quorum.readLease.clockMargin,
      current?.questions.needingPosition.contains(session.id) == false
    else { return false }
    return !meetsExpiry(session, since: 0, margin: margin)
  }

  private func askForPlainReads(on link: RelayLink, _ clock: Int64) {
    let readers: [Session] = takeReaders { session in
      guard !link.questions.needingPosition.contains(session.id) else { return false }
      let isPlain: Bool = member.holding.plainReads.allDeferredKeys(of: session) { _ in true }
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
  func takePosition(epoch: UInt64, dataEnd: Int64, logEnd: Int64, _ link: RelayLink) {
    guard let question = link.questions.position.take() else { return }
    guard follows(epoch: epoch, link) else { return waiting += question.readers }
    confirm(upTo: logEnd)
    if !question.readers.isEmpty { link.catchingUp.append((dataEnd, question.readers, question.at, nil)) }
  }

  /// Returns when the question that was just answered was asked; nil if it was the program's.
  ///
  /// - Parameter dataEnd: nil if the leader has not named it
  func takePlainAnswer(dataEnd: (offset: Int64, time: Int64)?, _ link: RelayLink) -> Int64? {
    guard let question = link.questions.plain.first, question.number == snapshots.counts.answered else { return nil }
    link.questions.plain.removeFirst()
    if let dataEnd {
      link.catchingUp.append((dataEnd.offset, question.readers, question.at, dataEnd.time))
    } else {
      awaitPosition(question.readers, on: link)
    }
    return question.at
  }

  func awaitPosition(_ readers: [Session], on link: RelayLink) {
    link.questions.needingPosition.formUnion(readers.map(\.id))
    waiting += readers
  }

  /// Whether a key or field of the session's plain reads has expired since the leader's answer. A later write may have prolonged it in time.
  /// Also true if the reads are not plain.
  ///
  /// - Parameter margin: the leader's clock may be this far ahead
  func meetsExpiry(_ session: Session, since leaderTime: Int64, margin: Int64 = 0) -> Bool {
    let database: Database = engine.database(session.databaseIndex)
    let clockOffset: Int64 = engine.leaderClockOffset
    let now: Int64 = database.now
    guard leaderTime <= now else { return false }
    // A lookup hides the keys that have expired.
    engine.leaderClockOffset = clockOffset &- (now - leaderTime)
    defer { engine.leaderClockOffset = clockOffset }
    return !member.holding.plainReads.allDeferredKeys(of: session) { key in
      database.peek(database.key(key.buffer)).map { min($0.expiry ?? .max, $0.nextFieldExpiry ?? .max) > now &+ margin } ?? true
    }
  }

  /// Whether the log has uncommitted writes, and the session's deferred commands read none of their keys.
  func avoidsUncommitted(_ session: Session) -> Bool {
    let offset: Int64 = committed
    guard engine.log.endOffset > offset, session.deferral?.stretches.isEmpty == true else { return false }
    if plants(.overlooksRemovedKeys), case let database = engine.database(session.databaseIndex),
      member.holding.plainReads.allDeferredKeys(of: session, { database.peek(database.key($0.buffer)) == nil })
    {
      return true
    }
    let changes: RecentChanges = snapshots.changes
    return member.holding.plainReads.allDeferredKeys(of: session) { changes.isCommitted($0, upTo: offset) }
  }
}
