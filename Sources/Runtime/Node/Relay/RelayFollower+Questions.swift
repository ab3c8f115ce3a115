internal import TernEngine
internal import TernQuorum
internal import TernReplication

// Asks the leader how much of the log the waiting readers must see. Such a request is called a *question*.
//
// Plain reads, which depend only on the keys that they name (`PlainReads`), ask with TERN-COMMITTED. They need all the
// data that the leader has, but need not wait until those data are committed. All other reads ask with TERN-READ, which
// the leader answers after the commit.
//
// Catching up only to the commit offset would not be enough for plain reads. An uncommitted write may have extended a
// key's time to live, may have been answered with UNCERTAIN, or may have preceded the reader's WATCH or SUBSCRIBE, even
// on another connection.
extension RelayFollower {
  /// Appends the questions that the waiting readers and held replies need to the link's output.
  ///
  /// The caller must send that output immediately. Answers to TERN-COMMITTED are matched to their questions by order,
  /// so a later question for a snapshot must not overtake these questions.
  func askQuestions(on link: RelayLink) {
    let hasWaiters: Bool = !waiting.isEmpty || awaitsCommit
    guard hasWaiters, member.isConnectedToPrimary else { return }
    let clock: Int64 = steadyTime
    if link.questions.allowsPlain(at: clock) { askForPlainReads(on: link, at: clock) }
    guard link.questions.position == nil else { return }
    let readers: [Session] = takeReaders { link.questions.needingPosition.contains($0.id) }
    guard !readers.isEmpty || mustAskForCommit(at: clock) else { return }
    link.questions.needingPosition.removeAll()
    link.questions.position = (readers, clock)
    link.output += RESPCommand.encode("REPLCONF", "TERN-READ")
  }

  /// Whether output is waiting for a commit that the follower would not hear of without asking. While the follower
  /// holds a read lease, the leader reports each commit unasked.
  private func mustAskForCommit(at clock: Int64) -> Bool {
    awaitsCommit && clock >= member.quorum?.readLease.end ?? .min
  }

  /// Returns the session's reads that can run without a question, because this follower holds a read lease (rule 19).
  ///
  /// - Parameter servingSince: When the follower began its current pass over the waiting sessions. After a long pass,
  ///   this method returns nil, so that the reads ask the leader and other clients can run in the meantime.
  func readsUnderLease(of session: Session, servingSince: Int64) -> PlainReads.DeferredReads? {
    guard let quorum: QuorumNode = member.quorum, quorum.usesReadLeases else { return nil }
    let clock: Int64 = steadyTime
    quorum.readLease.noteRead(now: clock)
    guard clock < quorum.readLease.end, clock - servingSince < Engine.Input.timeSliceMilliseconds else { return nil }
    guard let margin: Int64 = quorum.readLease.clockMargin,
      current?.questions.needingPosition.contains(session.id) == false
    else { return nil }
    return readsOfLiveKeys(of: session, since: 0, margin: margin)
  }

  private func askForPlainReads(on link: RelayLink, at clock: Int64) {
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
      if session.deferral?.kind == .read, isWanted(session) {
        readers.append(session)
      } else {
        waiting.append(session)
      }
    }
    return readers
  }

  /// Handles the leader's answer to TERN-READ.
  ///
  /// - Parameters:
  ///   - dataEnd: The end of the leader's data. The log is committed up to this offset, and the readers must see it.
  ///   - logEnd: The end of the leader's log. After `dataEnd` it has only *beats*, entries that carry the commit offset
  ///     and change no data.
  ///   - leaderTime: The leader's clock when it took the position.
  func takePosition(epoch: UInt64, dataEnd: Int64, logEnd: Int64, leaderTime: Int64, on link: RelayLink) {
    guard let question = link.questions.position.take() else { return }
    guard follows(epoch: epoch, on: link) else {
      waiting += question.readers
      return
    }
    confirm(upTo: logEnd)
    guard !question.readers.isEmpty else { return }
    link.catchingUp.append((dataEnd, question.readers, question.askedAt, .position(leaderTime: leaderTime)))
  }

  /// Handles an answer to TERN-COMMITTED on behalf of the plain reads that asked for it.
  ///
  /// - Parameter dataEnd: The end of the leader's data and the leader's clock, or nil if the answer does not include
  ///   them. The readers then fall back to TERN-READ.
  /// - Returns: When the question was asked, or nil if it was asked for the program's snapshot rather than for clients.
  func takePlainAnswer(dataEnd: (offset: Int64, time: Int64)?, on link: RelayLink) -> Int64? {
    guard let question = link.questions.plain.first, question.number == snapshots.counts.answered else { return nil }
    link.questions.plain.removeFirst()
    if let dataEnd {
      link.catchingUp.append((dataEnd.offset, question.readers, question.askedAt, .plain(leaderTime: dataEnd.time)))
    } else {
      awaitPosition(question.readers, on: link)
    }
    return question.askedAt
  }

  /// Makes the readers wait for the next TERN-READ, because TERN-COMMITTED is not enough for them.
  func awaitPosition(_ readers: [Session], on link: RelayLink) {
    link.questions.needingPosition.formUnion(readers.map(\.id))
    waiting += readers
  }

  /// Returns the session's plain reads, or nil if one of their keys or hash fields has expired since `leaderTime`. Such
  /// a key may still be alive on the leader, because a write that the follower has not received may have extended its
  /// time to live.
  ///
  /// - Parameter margin: By how many milliseconds the leader's clock may be ahead. A key that expires within this
  ///   margin counts as expired.
  func readsOfLiveKeys(of session: Session, since leaderTime: Int64, margin: Int64 = 0) -> PlainReads.DeferredReads? {
    let database: Database = engine.database(session.databaseIndex)
    let now: Int64 = database.now
    guard leaderTime <= now else { return member.holding.plainReads.deferredReads(of: session) { _ in true } }
    // A lookup hides expired keys, so set the clock back to find the keys that have expired since `leaderTime`.
    return withClock(setBackTo: leaderTime) {
      member.holding.plainReads.deferredReads(of: session) { key in
        guard let entry: Entry = database.peek(database.key(key.buffer)) else { return true }
        return min(entry.expiry ?? .max, entry.nextFieldExpiry ?? .max) > now &+ margin
      }
    }
  }

  /// Runs `body` with the expiry clock set back, so that a key counts as expired only if it had expired by
  /// `leaderTime`. The clock is never set forward.
  func withClock<Result>(setBackTo leaderTime: Int64, ownTime: Int64? = nil, body: () -> Result) -> Result {
    let clockOffset: Int64 = engine.leaderClockOffset
    engine.leaderClockOffset = min(clockOffset, leaderTime &- (ownTime ?? engine.now))
    defer { engine.leaderClockOffset = clockOffset }
    return body()
  }

  /// Whether the log has uncommitted writes, but the session's reads use none of the keys that those writes changed.
  /// The replies then need not wait for the commit.
  ///
  /// - Parameter laterByteCount: How many bytes at the start of `Deferral.later` belong to the reads.
  func avoidsUncommitted(_ session: Session, laterByteCount: Int) -> Bool {
    let offset: Int64 = committed
    guard engine.log.endOffset > offset, session.deferral?.stretches.isEmpty == true else { return false }
    let plainReads: PlainReads = member.holding.plainReads
    if plants(.overlooksRemovedKeys) {
      let database: Database = engine.database(session.databaseIndex)
      let readsOfMissingKeys: PlainReads.DeferredReads? = plainReads.deferredReads(of: session) { key in
        database.peek(database.key(key.buffer)) == nil
      }
      if readsOfMissingKeys?.laterByteCount == laterByteCount { return true }
    }
    let changes: RecentChanges = snapshots.changes
    let reads: PlainReads.DeferredReads? = plainReads.deferredReads(of: session) { key in
      changes.isCommitted(key, upTo: offset)
    }
    return reads?.laterByteCount == laterByteCount
  }
}
