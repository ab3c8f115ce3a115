internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Holds back output to clients, and completions of the embedding program, until the log is as durable as the node
/// guarantees. Without this, a client could see a write that a crash or a failover later undoes.
///
/// The log is *durable* up to an offset when a quorum has committed it, or, with `appendfsync always` and no quorum,
/// when it is on disk. A session's waiting bytes are in its `HeldOutput`, and `queue` records which offset each part of
/// them waits for. A *push* is output that answers no request, such as a pub/sub message or a cache invalidation.
///
/// NodeCore+Holding.swift decides which offset is durable. The node's lock guards all state of this class.
final class Holding: NodePart {
  private let replicas: ReplicaConnections
  let failedTransactions: FailedTransactions
  let plainReads: PlainReads
  /// The offset up to which the log is durable. Replies that depend on later log bytes are held. It follows
  /// `CommitPoint.committed` on a leader, and the synced part of the append-only file on a primary with
  /// `appendfsync always`. Otherwise it is `.max`, and nothing is held.
  @exclusivity(unchecked) var releasedOffset: Int64 = .max
  /// The number of sessions whose `held` output is not nil.
  @exclusivity(unchecked) private(set) var heldSessionCount: Int = 0
  @exclusivity(unchecked) private(set) var queue: HoldQueue = HoldQueue()
  @exclusivity(unchecked) var limits: OutputBufferLimits = OutputBufferLimits()
  /// The offsets of the most recent stretch of the log that contains only this node's own PING and GETACK messages to
  /// replicas. No reply depends on these messages, so none waits for them.
  @exclusivity(unchecked) var ownTail: Range<Int64> = -1 ..< -1
  /// The key counts that INFO shows while writes are uncommitted. They were taken at a committed position of the log,
  /// because INFO must answer at once even without a quorum, and so cannot be held like other reads.
  @exclusivity(unchecked) private var shownCounts: [KeyCounts]?
  /// Key counts that include uncommitted writes. They replace `shownCounts` when the log is committed up to `offset`.
  @exclusivity(unchecked) private var nextCounts: (offset: Int64, counts: [KeyCounts])?

  init(_ replicas: ReplicaConnections) {
    self.replicas = replicas
    failedTransactions = FailedTransactions(replicas.engine, replicas.effects)
    plainReads = PlainReads(replicas.engine, replicas.effects)
    super.init(replicas.engine, replicas.effects)
  }

  /// Whether any output is held or may need to be held. This is checked after every batch of commands, so it reads only
  /// two stored integers.
  @inline(__always) var isOn: Bool { releasedOffset != .max || heldSessionCount > 0 }

  /// Removes and returns the session's held output that may now be sent. These bytes precede the session's reply
  /// buffer, which the driver may send only if `session.held` is nil after this call.
  func takeReleased(of session: Session) -> [UInt8] {
    guard let held = session.held else { return [] }
    let bytes: [UInt8] = held.takeReady()
    if held.isEmpty { dropHeld(of: session) }
    return bytes
  }

  /// Removes and returns all output that may be sent to the session now, including its reply buffer. This copies the
  /// buffer, so it is meant for callers that need a copy anyway.
  func takeOutput(of session: Session) -> [UInt8] {
    var bytes: [UInt8] = session.held == nil ? [] : takeReleased(of: session)
    if session.held == nil, session.reply.count > 0 {
      bytes.append(contentsOf: session.reply.bytes)
      session.reply.removeAll()
    }
    return bytes
  }

  func dropHeld(of session: Session) {
    guard session.held != nil else { return }
    session.held = nil
    heldSessionCount -= 1
  }

  // MARK: holding

  /// Exempts plain reads (`PlainReads`) from waiting for the commit if none of their keys has an uncommitted change.
  /// Their replies then wait only for earlier replies to the same client. Call this before `holdOutput`, and only on a
  /// leader that holds its lease.
  func exemptReads(_ inputs: UnsafeMutableBufferPointer<Engine.Input>, changes: RecentChanges) {
    var wokenSessionIDs: Set<Int64>?
    for input in inputs where input.session.hasRunRead && !input.session.isAsynchronous {
      guard let reads = plainReads.committedReads(in: input, upTo: releasedOffset, changes: changes) else { continue }
      let hasOnlyPlainReads: Bool = reads.isWholeInput && !reads.hasTransactions && input.session.hasOnlyRead
      guard hasOnlyPlainReads else {
        exemptReplies(to: reads, of: input)
        continue
      }
      // A session that was just woken is not exempted. Its output may begin with the reply to an earlier command, such
      // as XREAD BLOCK, which may have seen uncommitted data.
      if wokenSessionIDs == nil {
        wokenSessionIDs = Set(engine.sessions.touched.lazy.filter(\.hasTouchedData).map(\.id))
      }
      if wokenSessionIDs?.contains(input.session.id) == false { input.session.forgetCommands() }
    }
  }

  /// Moves the replies to `reads` out of the session's reply buffer, so that they are not held together with the
  /// replies that follow them.
  private func exemptReplies(to reads: PlainReads.CommittedReads, of input: Engine.Input) {
    let session: Session = input.session
    let output: UnsafeRawBufferPointer = session.reply.bytes
    guard input.replyStart == 0, !session.gates.contains(.closing) else { return }
    guard let count: Int = reads.replyByteCount(in: output) else { return }
    heldOutput(of: session).follow(UnsafeRawBufferPointer(rebasing: output[..<count]))
    session.reply.removeFirst(count)
  }

  /// What the node must do after `holdOutput`.
  struct Outcome {
    /// Whether a reply waits for a log entry that does not exist yet, because the leader lacks its lease. The node must
    /// append such an entry, called a barrier.
    var asksForBarrier: Bool = false
    /// Whether an asynchronous client gets the reply to a write before that write is committed.
    var hasUnawaitedWrite: Bool = false
  }

  /// Holds all new output that depends on a part of the log that is not durable yet.
  ///
  /// - Parameters:
  ///   - inputs: The batch of client input that has just been executed, if any.
  ///   - written: The log offset at which the data end.
  ///   - lacksLease: Whether this node is a leader whose lease has expired.
  ///   - skipsReads: Switches on a deliberate bug for the simulator, by which array replies are not held.
  ///   - clock: The current time, in milliseconds of the steady clock.
  func holdOutput(
    _ inputs: UnsafeMutableBufferPointer<Engine.Input>?, written: Int64, lacksLease: Bool, skipsReads: Bool,
    at clock: Int64
  ) -> Outcome {
    let isPending: Bool = written > releasedOffset
    // Without the lease, another leader may exist. A reply then waits for the commit of an entry that is written after
    // the read, which proves that this node was still the leader. The commit of an earlier entry proves nothing: a
    // leader whose process was suspended may receive acknowledgements that were sent before its successor was elected.
    let offset: Int64 = lacksLease ? engine.log.endOffset + 1 : written
    var outcome = Outcome()
    for i in 0..<(inputs?.count ?? 0) {
      guard let session = inputs?[i].session else { break }
      if session.isAsynchronous, session.mayHaveWritten { noteUnawaited(by: session, upTo: written, in: &outcome) }
      let mayShowUnconfirmedData: Bool = (isPending || lacksLease) && session.hasTouchedData
      let mustWait: Bool =
        mayShowUnconfirmedData && awaitsDurability(session, lacksLease: lacksLease)
        && !(skipsReads && session.reply.bytes.first == UInt8(ascii: "*"))
      let isHeld: Bool = hold(session, if: mustWait, offset: offset, isPush: false, at: clock)
      if isHeld, lacksLease { outcome.asksForBarrier = true }
      if !session.gates.contains(.blocked) { session.forgetCommands() }
    }
    let mayHoldOtherOutput: Bool = isPending || lacksLease || heldSessionCount > 0
    guard mayHoldOtherOutput else { return outcome }
    // These sessions have output that does not answer new input: the reply to a command that was blocked (BLPOP, KEYS),
    // a pub/sub message, or a cache invalidation.
    for session in engine.sessions.touched {
      let wasBlocked: Bool = session.hasTouchedData
      let isAsynchronousWrite: Bool = session.isAsynchronous && session.mayHaveWritten
      // Calls of another member's program are left to `CommitCommand`, which knows whether they have really written.
      if isAsynchronousWrite, !session.gates.contains(.program) {
        noteUnawaited(by: session, upTo: written, in: &outcome)
      }
      let awaitsCommit: Bool = isPending && (wasBlocked || mayReceivePushes(session))
      let needsBarrier: Bool = lacksLease && wasBlocked
      let mustWait: Bool = (awaitsCommit || needsBarrier) && !session.isAsynchronous
      let isHeld: Bool = hold(
        session, if: mustWait, offset: wasBlocked ? offset : written, isPush: !wasBlocked, at: clock)
      if isHeld, needsBarrier { outcome.asksForBarrier = true }
      if wasBlocked, !session.gates.contains(.blocked) { session.forgetCommands() }
    }
    return outcome
  }

  /// Whether the session's replies wait until the data that they show are durable.
  ///
  /// An asynchronous client waits only if the leader lacks its lease and the client's access rights may be outdated.
  /// The engine normally refuses such commands, but after the process was suspended they can run before the engine's
  /// gates show that the lease has expired.
  @inline(__always)
  private func awaitsDurability(_ session: Session, lacksLease: Bool) -> Bool {
    !session.isAsynchronous || lacksLease && engine.access.mayBeOutdated(for: session)
  }

  private func noteUnawaited(by session: Session, upTo offset: Int64, in outcome: inout Outcome) {
    outcome.hasUnawaitedWrite = true
    if let epoch: UInt64 = engine.deferring.leadingEpoch {
      session.deferral?.ties.noteUnawaitedWrite(epoch: epoch, offset: offset)
    }
  }

  /// On a follower, holds the pushes that may have been caused by writes after the commit offset `committed`.
  func holdMessages(beyond committed: Int64) {
    let clock: Int64 = steadyTime
    let offset: Int64 = engine.log.endOffset
    for session in engine.sessions.touched where !session.isAsynchronous {
      _ = hold(session, if: mayReceivePushes(session) && offset > committed, offset: offset, isPush: true, at: clock)
    }
  }

  private func mayReceivePushes(_ session: Session) -> Bool {
    !session.subscriptions.isEmpty || session.gates.contains(.monitor) || engine.tracking.sessionCount > 0
  }

  /// Moves the session's reply buffer to its held output, where it waits for `offset` if `mustWait` is true. Output
  /// that need not wait is still queued behind any output that the session already has held.
  ///
  /// - Returns: Whether the output was added to `queue` to wait for `offset`.
  private func hold(_ session: Session, if mustWait: Bool, offset: Int64, isPush: Bool, at clock: Int64) -> Bool {
    guard session.reply.count > 0 else { return false }
    // Output to a replica is never held. The reply to its handshake must arrive before the replication stream, and the
    // commit may depend on this very replica.
    guard !session.gates.contains(.replica), !replicas.contains(session) else { return false }
    guard mustWait || session.held?.awaitsFile == true else {
      guard let held = session.held else { return false }
      held.follow(session.reply.bytes)
      session.reply.removeAll()
      if held.isWaiting { keepOpenWhileHeld(session) } else { engine.sessions.touch(session) }
      return false
    }
    let held: HeldOutput = heldOutput(of: session)
    let part: HeldOutput.Part = held.add(session.reply.bytes, offset: offset, isPush: isPush)
    // If the wait fails, a client that has only read gets an error that speaks of a read. A call from another member's
    // program does not need this, because that program writes its own error message.
    if session.hasOnlyRead, session.origin == nil { part.failure = Self.unconfirmedReadText }
    session.reply.removeAll()
    queue.append(.output(session, part), offset: offset, since: clock)
    keepOpenWhileHeld(session)
    let limit = session.subscriptions.isEmpty ? limits.normal : limits.pubsub
    let exceedsLimit: Bool = limit.hardBytes > 0 && held.waitingBytes > limit.hardBytes
    if exceedsLimit, session.origin == nil {
      log(.warning, NodeCore.overLimitText(session, held.waitingBytes))
      engine.statistics.outputLimitDisconnections += 1
      cutOff(session)
    }
    return true
  }

  /// Returns the session's held output, which is created if the session has none.
  func heldOutput(of session: Session) -> HeldOutput {
    if let held = session.held { return held }
    let held: HeldOutput = HeldOutput()
    session.held = held
    heldSessionCount += 1
    return held
  }

  /// If the session is about to close, postpones that until its held output has been released. For example, a client
  /// that sends QUIT right after a write still gets the reply to the write.
  func keepOpenWhileHeld(_ session: Session) {
    guard session.gates.contains(.closing) else { return }
    session.gates.remove(.closing)
    session.gates.insert(.blocked)
    session.blocked = .host("close")
    session.held?.closesAfterwards = true
    engine.sessions.killed.removeAll { $0 === session }
  }

  /// Holds the session's replies, starting with the reply to its current command, until `fileIsWritten` is called.
  ///
  /// - Returns: False if the session's replies are never held, as for asynchronous clients and replication connections.
  func holdForFile(_ session: Session) -> Bool {
    let isClient: Bool =
      engine.sessions[session.id] === session && session.gates.isDisjoint(with: [.primaryLink, .loader, .replica])
    guard isClient, !session.isAsynchronous else { return false }
    heldOutput(of: session).filesAwaited += 1
    return true
  }

  /// Calls `completion` with `.durable` when the log is durable up to `offset`, or with `.uncertain` if the wait fails
  /// or times out. The timeout counts from `since`, in milliseconds of the steady clock.
  func wait(for offset: Int64, since: Int64, completion: @escaping (WriteOutcome) -> Void) {
    queue.append(.write(completion), offset: offset, since: since)
  }

  // MARK: releasing

  func release(upTo offset: Int64) {
    while let item = queue.next(upTo: offset) {
      switch item {
      case .output(let session, _): release(session, upTo: offset)
      case .write(let completion): completion(.durable)
      case .done: break
      }
    }
  }

  func release(_ session: Session, upTo offset: Int64) {
    guard let held = session.held else { return }
    if held.release(upTo: offset) { engine.sessions.touch(session) }
    closeIfDrained(session, held: held)
  }

  func fileIsWritten(for session: Session, durable offset: Int64) {
    guard let held = session.held, held.awaitsFile else { return }
    held.filesAwaited -= 1
    guard !held.awaitsFile else { return }
    release(upTo: offset)
    // The session is also released directly, because its entries may have left the queue while it waited for the file.
    release(session, upTo: offset)
  }

  private func closeIfDrained(_ session: Session, held: HeldOutput) {
    guard held.closesAfterwards, !held.isWaiting else { return }
    held.closesAfterwards = false
    disconnect(session)
  }

  // MARK: failing

  /// Replaces each reply in one part of the session's held output with an error.
  func fail(_ part: HeldOutput.Part, of session: Session, error errorText: String) {
    noteFailure(of: part, in: session)
    session.held?.fail(part, errorText)
    release(session, upTo: .min)
  }

  private func noteFailure(of part: HeldOutput.Part, in session: Session) {
    let hasReplies: Bool = !part.isPush && !part.bytes.isEmpty
    if hasReplies, session.lastCommand?.pointee.fullName == "exec" { failedTransactions.note(session) }
  }

  /// Replaces every held reply with an error. Call this when the writes that they wait for can no longer become durable
  /// on this node. Held pushes are dropped, and their receivers are disconnected so that they notice the loss.
  func failAll(_ errorText: String) {
    var sessionsWithPushes: [Session] = []
    for item in queue.removeAll() {
      switch item {
      case .output(let session, let part):
        guard let held = session.held else { continue }
        noteFailure(of: part, in: session)
        held.fail(part, errorText)
        _ = held.release(upTo: .min)
        engine.sessions.touch(session)
        closeIfDrained(session, held: held)
        if held.isWaiting { sessionsWithPushes.append(session) }
      case .write(let completion): completion(.uncertain(errorText))
      case .done: break
      }
    }
    for session in sessionsWithPushes where session.held?.isWaiting == true && !session.gates.contains(.closing) {
      // The errors precede the pushes that are being dropped, so they can still be sent before the connection closes.
      let ready: [UInt8] = session.held?.takeReady() ?? []
      dropHeld(of: session)
      session.reply.removeAll()
      session.reply.unmuted { session.reply.raw(ready) }
      disconnect(session)
    }
  }

  /// Fails the replies and completions that began to wait at or before `limit`, because no quorum has answered in time.
  /// Pushes keep waiting.
  ///
  /// - Returns: The number of queue entries that have timed out.
  func expire(since limit: Int64, plants: QuorumPlants) -> Int {
    var count: Int = 0
    while let item = queue.nextExpired(limit) {
      switch item {
      case .output(let session, let part):
        guard let held = session.held, !part.isPush else { continue }
        count += 1
        if plants.has(.releasesAtTimeout) {
          if held.release(upTo: part.offset) { engine.sessions.touch(session) }
          continue
        }
        fail(part, of: session, error: Self.timeoutText)
      case .write(let completion):
        count += 1
        completion(.uncertain(Self.timeoutText))
      case .done: break
      }
    }
    return count
  }

  /// The error for a held read that no quorum has confirmed. Its code is not NOLEADER, because NOLEADER guarantees that
  /// nothing has run, and the replaced replies may include the reply to a SELECT.
  private static let unconfirmedReadText: String =
    "UNCERTAIN no quorum has confirmed the data that were read; try again"
  static let timeoutText: String =
    "UNCERTAIN the write was not acknowledged by a quorum in time; it may or may not survive"

  /// Answers all held replies with an error. Call this when the disk has failed to store writes under
  /// `appendfsync always`. Redis exits in this case, but an embedded node must not end its process.
  func failUnstoredWrites(reason: String) {
    guard !queue.isEmpty else { return }
    log(
      .warning,
      """
      Can't recover from AOF write error when the AOF fsync policy is 'always': the waiting clients get an error, \
      and writes are refused until the disk takes them.
      """
    )
    failAll("UNCERTAIN the disk did not take the write (\(oneLine(reason))); it may or may not survive")
  }

  /// Discards all of the session's output, whether held or not, and closes its connection.
  private func cutOff(_ session: Session) {
    dropHeld(of: session)
    session.reply.removeAll()
    disconnect(session)
  }

  // MARK: INFO

  /// The number of held replies and program writes that have received neither their result nor an error yet. Replies
  /// that were held together count as one.
  var unansweredCount: Int {
    var copy: HoldQueue = queue
    return copy.removeAll().count { item in
      switch item {
      // A part without bytes has timed out, so its requests have already been answered with errors.
      case .output(let session, let part): session.held != nil && !part.isPush && !part.bytes.isEmpty
      case .write: true
      case .done: false
      }
    }
  }

  /// Returns the key counts that a leader's INFO shows while writes are waiting for the quorum. Returns nil if no write
  /// is waiting, in which case the live counts are correct.
  func committedKeyCounts(dataEnd: Int64) -> [KeyCounts]? { dataEnd > releasedOffset ? shownCounts : nil }

  /// Updates the key counts that INFO shows. Call this whenever `releasedOffset` has changed.
  ///
  /// - Parameter dataEnd: The log offset at which the data end, or nil if this node is not the leader.
  func noteCommittedCounts(dataEnd: Int64?) {
    guard let dataEnd else { return show(nil) }
    guard dataEnd > releasedOffset else { return show(engine.keyCounts) }
    // A new leader has no committed counts yet, so it starts with the counts of the data that it was elected with.
    if shownCounts == nil { shownCounts = engine.keyCounts }
    if let next = nextCounts {
      guard next.offset <= releasedOffset else { return }
      shownCounts = next.counts
    }
    nextCounts = (dataEnd, engine.keyCounts)
  }

  private func show(_ counts: [KeyCounts]?) {
    shownCounts = counts
    nextCounts = nil
  }
}
