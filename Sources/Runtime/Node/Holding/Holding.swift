internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Output, and writes of the embedding program, that wait until the log is as durable as promised.
final class Holding: NodePart {
  private let replicas: ReplicaConnections
  let failedTransactions: FailedTransactions
  let plainReads: PlainReads
  /// Replies that depend on log bytes after this offset are held. It follows `CommitPoint.committed` on a leader, and
  /// the disk on a primary with `appendfsync always`. Otherwise it is `.max`.
  @exclusivity(unchecked) var releasedOffset: Int64 = .max
  /// The number of sessions that have `held`.
  @exclusivity(unchecked) private(set) var sessions = 0
  @exclusivity(unchecked) private(set) var queue = HoldQueue()
  @exclusivity(unchecked) var limits: OutputBufferLimits = OutputBufferLimits()
  /// The part at the end of the log that only has this node's own PINGs and GETACKs, which nothing depends on.
  @exclusivity(unchecked) var ownTail: Range<Int64> = -1 ..< -1
  /// The numbers of keys at a committed place in the log. INFO must answer at once, even without a quorum, so it is not
  /// held like a read.
  @exclusivity(unchecked) private var shownCounts: [KeyCounts]?
  /// Taken while later writes were waiting. They are shown when those are committed.
  @exclusivity(unchecked) private var nextCounts: (offset: Int64, counts: [KeyCounts])?

  init(_ replicas: ReplicaConnections) {
    self.replicas = replicas
    failedTransactions = FailedTransactions(replicas.engine, replicas.effects)
    plainReads = PlainReads(replicas.engine, replicas.effects)
    super.init(replicas.engine, replicas.effects)
  }

  /// Read after every batch of commands, so it is only two words.
  @inline(__always) var isOn: Bool { releasedOffset != .max || sessions > 0 }

  /// The released part of held output. It comes before the session's reply buffer, which may only be sent if
  /// `session.held` is nil afterwards.
  func takeReleased(of session: Session) -> [UInt8] {
    guard let held = session.held else { return [] }
    let bytes = held.takeReady()
    if held.isEmpty { dropHeld(of: session) }
    return bytes
  }

  /// Everything that may be sent to the session now, for drivers that copy anyway.
  func takeOutput(of session: Session) -> [UInt8] {
    var bytes = session.held == nil ? [] : takeReleased(of: session)
    if session.held == nil, session.reply.count > 0 {
      bytes.append(contentsOf: session.reply.bytes)
      session.reply.removeAll()
    }
    return bytes
  }

  func dropHeld(of session: Session) {
    guard session.held != nil else { return }
    session.held = nil
    sessions -= 1
  }

  // MARK: holding

  /// Precedes `holdOutput` on a leader with a lease. Reads that have seen no uncommitted change then only wait for
  /// earlier replies.
  func exemptReads(_ inputs: UnsafeMutableBufferPointer<Engine.Input>, _ changes: RecentChanges) {
    var woken: Set<Int64>?
    for input in inputs where input.session.hasRunRead && !input.session.isAsynchronous {
      guard let reads = plainReads.committedReads(in: input, upTo: releasedOffset, changes: changes) else { continue }
      guard reads.isWholeInput, !reads.hasTransactions, input.session.hasOnlyRead else {
        exemptReplies(to: reads, of: input)
        continue
      }
      // The output of such a session may begin with the reply to an earlier input, such as XREAD BLOCK.
      if woken == nil { woken = Set(engine.sessions.touched.lazy.filter(\.hasTouchedData).map(\.id)) }
      if woken?.contains(input.session.id) == false { input.session.forgetCommands() }
    }
  }

  /// Takes the replies to these reads out of the session's buffer, whose remaining replies will be held.
  private func exemptReplies(to reads: PlainReads.CommittedReads, of input: Engine.Input) {
    let session: Session = input.session
    let output: UnsafeRawBufferPointer = session.reply.bytes
    guard input.replyStart == 0, !session.gates.contains(.closing), let count: Int = reads.replyByteCount(in: output)
    else { return }
    heldOutput(of: session).follow(UnsafeRawBufferPointer(rebasing: output[..<count]))
    session.reply.removeFirst(count)
  }

  struct Outcome {
    /// A reply waits for an entry that is still to be written.
    var asksForBarrier: Bool = false
    /// A write is answered before its commit.
    var hasUnawaitedWrite: Bool = false
  }

  /// Holds output that depends on a part of the log that is not durable yet.
  func holdOutput(
    _ inputs: UnsafeMutableBufferPointer<Engine.Input>?, written: Int64, lacksLease: Bool, skipsReads: Bool,
    _ clock: Int64
  ) -> Outcome {
    let isPending = written > releasedOffset
    // Without a lease there may be another leader. A commit of something written after the read proves that there was
    // none. Earlier writes do not prove it: after a suspension, a leader may receive acknowledgements that are older
    // than its successor.
    let offset = lacksLease ? engine.log.endOffset + 1 : written
    var outcome = Outcome()
    for i in 0..<(inputs?.count ?? 0) {
      guard let session = inputs?[i].session else { break }
      if session.isAsynchronous, session.mayHaveWritten { noteUnawaited(by: session, upTo: written, &outcome) }
      // After a suspension, commands may run before any gate shows that the lease is over.
      let mustWait =
        (isPending || lacksLease) && session.hasTouchedData
        && (!session.isAsynchronous || lacksLease && engine.access.mayBeOutdated(for: session))
        && !(skipsReads && session.reply.bytes.first == UInt8(ascii: "*"))
      if hold(session, if: mustWait, offset: offset, isPush: false, clock), lacksLease { outcome.asksForBarrier = true }
      if !session.gates.contains(.blocked) { session.forgetCommands() }
    }
    if isPending || lacksLease || sessions > 0 {
      for session in engine.sessions.touched {
        // Output without a request: the end of a wait (BLPOP, KEYS), a message, or an invalidation.
        let wasWaiting = session.hasTouchedData
        // `CommitCommand` knows whether the call of another instance has written.
        if session.isAsynchronous, session.mayHaveWritten, !session.gates.contains(.program) {
          noteUnawaited(by: session, upTo: written, &outcome)
        }
        let mustWait = isPending && (wasWaiting || listens(session)) || lacksLease && wasWaiting
        let isHeld = hold(
          session, if: mustWait && !session.isAsynchronous, offset: wasWaiting ? offset : written, isPush: !wasWaiting,
          clock)
        if isHeld, lacksLease, wasWaiting { outcome.asksForBarrier = true }
        if wasWaiting, !session.gates.contains(.blocked) { session.forgetCommands() }
      }
    }
    return outcome
  }

  private func noteUnawaited(by session: Session, upTo offset: Int64, _ outcome: inout Outcome) {
    outcome.hasUnawaitedWrite = true
    if let epoch: UInt64 = engine.deferring.leadingEpoch {
      session.deferral?.ties.noteUnawaitedWrite(epoch: epoch, offset: offset)
    }
  }

  /// Holds the messages that writes after the offset `committed` have caused.
  func holdMessages(beyond committed: Int64) {
    let (clock, offset): (Int64, Int64) = (steadyTime, engine.log.endOffset)
    for session in engine.sessions.touched where !session.isAsynchronous {
      _ = hold(session, if: listens(session) && offset > committed, offset: offset, isPush: true, clock)
    }
  }

  private func listens(_ session: Session) -> Bool {
    !session.subscriptions.isEmpty || session.gates.contains(.monitor) || engine.tracking.sessionCount > 0
  }

  /// Returns whether output is now held.
  private func hold(_ session: Session, if mustWait: Bool, offset: Int64, isPush: Bool, _ clock: Int64) -> Bool {
    // The reply to a replica's handshake must arrive before the stream, and the quorum may need this replica.
    guard session.reply.count > 0, !session.gates.contains(.replica), !replicas.contains(session) else { return false }
    guard mustWait || session.held?.awaitsFile == true else {
      guard let held = session.held else { return false }
      held.follow(session.reply.bytes)
      session.reply.removeAll()
      if held.isWaiting { keepOpenWhileHeld(session) } else { engine.sessions.touch(session) }
      return false
    }
    let held: HeldOutput = heldOutput(of: session)
    let part = held.add(session.reply.bytes, offset: offset, isPush: isPush)
    // The program of another instance words its own errors.
    if session.hasOnlyRead, session.origin == nil { part.failure = Self.unconfirmedReadText }
    session.reply.removeAll()
    queue.append(.output(session, part), offset: offset, since: clock)
    keepOpenWhileHeld(session)
    let limit = session.subscriptions.isEmpty ? limits.normal : limits.pubsub
    if limit.hardBytes > 0, held.waitingBytes > limit.hardBytes, session.origin == nil {
      log(.warning, NodeCore.overLimitText(session, held.waitingBytes))
      engine.statistics.outputLimitDisconnections += 1
      cutOff(session)
    }
    return true
  }

  func heldOutput(of session: Session) -> HeldOutput {
    if let held = session.held { return held }
    let held: HeldOutput = HeldOutput()
    session.held = held
    sessions += 1
    return held
  }

  /// QUIT after a write: the reply to the write is sent first.
  func keepOpenWhileHeld(_ session: Session) {
    guard session.gates.contains(.closing) else { return }
    session.gates.remove(.closing)
    session.gates.insert(.blocked)
    session.blocked = .host("close")
    session.held?.closesAfterwards = true
    engine.sessions.killed.removeAll { $0 === session }
  }

  /// Replies to this session, from its current command on, wait for `fileIsWritten`. Returns false if nothing is held.
  func holdForFile(_ session: Session) -> Bool {
    guard engine.sessions[session.id] === session, !session.isAsynchronous,
      session.gates.isDisjoint(with: [.primaryLink, .loader, .replica])
    else { return false }
    heldOutput(of: session).filesAwaited += 1
    return true
  }

  /// Calls `completion` when the log is durable up to `offset`, or when that has become uncertain.
  func wait(for offset: Int64, since: Int64, _ completion: @escaping (WriteOutcome) -> Void) {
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
    closeIfDrained(session, held)
  }

  func fileIsWritten(for session: Session, durable offset: Int64) {
    guard let held = session.held, held.awaitsFile else { return }
    held.filesAwaited -= 1
    guard !held.awaitsFile else { return }
    // Drops entries that another release has already handled.
    release(upTo: offset)
    release(session, upTo: offset)
  }

  private func closeIfDrained(_ session: Session, _ held: HeldOutput) {
    guard held.closesAfterwards, !held.isWaiting else { return }
    held.closesAfterwards = false
    disconnect(session)
  }

  // MARK: failing

  /// Replaces one held reply by an error.
  func fail(_ part: HeldOutput.Part, of session: Session, _ line: String) {
    noteFailure(of: part, session)
    session.held?.fail(part, line)
    release(session, upTo: .min)
  }

  private func noteFailure(of part: HeldOutput.Part, _ session: Session) {
    if !part.isPush, !part.bytes.isEmpty, session.lastCommand?.pointee.fullName == "exec" {
      failedTransactions.note(session)
    }
  }

  /// Nothing that waits will become durable here. Every held reply is replaced by an error. Messages are not delivered,
  /// and subscribers that miss some are disconnected, so that they notice.
  func failAll(_ line: String) {
    var listeners: [Session] = []
    for item in queue.removeAll() {
      switch item {
      case .output(let session, let part):
        guard let held = session.held else { continue }
        noteFailure(of: part, session)
        held.fail(part, line)
        _ = held.release(upTo: .min)
        engine.sessions.touch(session)
        closeIfDrained(session, held)
        if held.isWaiting { listeners.append(session) }
      case .write(let completion): completion(.uncertain(line))
      case .done: break
      }
    }
    for session in listeners where session.held?.isWaiting == true && !session.gates.contains(.closing) {
      // The errors come before the gap, so they can still be sent.
      let ready = session.held?.takeReady() ?? []
      dropHeld(of: session)
      session.reply.removeAll()
      session.reply.unmuted { session.reply.raw(ready) }
      disconnect(session)
    }
  }

  /// Ends the wait of replies for which no quorum has answered in time. Returns their number.
  func expire(since limit: Int64, plants: QuorumPlants) -> Int {
    var count = 0
    while let item = queue.nextExpired(limit) {
      switch item {
      case .output(let session, let part):
        guard let held = session.held, !part.isPush else { continue }
        count += 1
        if plants.has(.releasesAtTimeout) {
          if held.release(upTo: part.offset) { engine.sessions.touch(session) }
          continue
        }
        fail(part, of: session, Self.timeoutText)
      case .write(let completion):
        count += 1
        completion(.uncertain(Self.timeoutText))
      case .done: break
      }
    }
    return count
  }

  /// Not NOLEADER, which promises that nothing has run: the replies may include that of a SELECT.
  private static let unconfirmedReadText: String =
    "UNCERTAIN no quorum has confirmed the data that were read; try again"
  static let timeoutText = "UNCERTAIN the write was not acknowledged by a quorum in time; it may or may not survive"

  /// With `appendfsync always`, the disk has failed to store writes. Redis exits in this case, so that no client gets
  /// an acknowledgement. An embedded node must not end the process. It closes the connections without sending the
  /// replies, which looks the same to clients.
  func disconnectAll() {
    guard !queue.isEmpty else { return }
    let waiting = queue.removeAll()
    log(
      .warning,
      """
      Can't recover from AOF write error when the AOF fsync policy is 'always': \(sessions) clients are \
      disconnected without an answer, and writes are refused until the disk takes them.
      """
    )
    for item in waiting {
      switch item {
      case .output(let session, _): if session.held != nil { cutOff(session) }
      case .write(let completion):
        completion(.uncertain("UNCERTAIN the disk did not take the write; it may or may not survive"))
      case .done: break
      }
    }
  }

  /// The connection is closed, and its held output is dropped.
  private func cutOff(_ session: Session) {
    dropHeld(of: session)
    session.reply.removeAll()
    disconnect(session)
  }

  // MARK: INFO

  /// Replies and writes that still wait for their answer.
  var unansweredCount: Int {
    var rest: HoldQueue = queue
    return rest.removeAll().count { item in
      switch item {
      // Without bytes the request has already been answered, after its timeout.
      case .output(let session, let part): session.held != nil && !part.isPush && !part.bytes.isEmpty
      case .write: true
      case .done: false
      }
    }
  }

  /// The counts that a leader's INFO shows while writes wait for the quorum; nil if none do.
  func committedKeyCounts(dataEnd: Int64) -> [KeyCounts]? { dataEnd > releasedOffset ? shownCounts : nil }

  /// Call this when `releasedOffset` has changed. `dataEnd` is nil unless this node leads.
  func noteCommittedCounts(dataEnd: Int64?) {
    guard let dataEnd else { return show(nil) }
    guard dataEnd > releasedOffset else { return show(engine.keyCounts) }
    // A new leader has acknowledged nothing yet, and begins with the data that it was elected for.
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
