package import TernEngine
internal import TernQuorum
internal import TernReplication

/// Replies, messages and writes of the embedding program that wait until the log is durable: on disk (`appendfsync always`) or held by a
/// quorum.
extension NodeCore {
  /// Another member may be the leader now, since no quorum has answered within the lease.
  func lacksLease(_ clock: Int64) -> Bool { leads && clock >= quorum?.leadership.leaseEnd ?? .max }

  /// Whether output of this session waits.
  @inline(__always)
  package func holdsReplies(of session: Session) -> Bool { session.held?.isWaiting ?? false }

  /// Replies that depend on log bytes after this offset are held; `.max` if none are.
  package var releasedOffset: Int64 { holding.releasedOffset }

  /// The released part of held output. It comes before the session's reply buffer, which may only be sent if `session.held` is nil
  /// afterwards.
  package func takeReleased(of session: Session) -> [UInt8] {
    guard let held = session.held else { return [] }
    let bytes = held.takeReady()
    if held.isEmpty { dropHeld(of: session) }
    return bytes
  }

  /// Everything that may be sent to the session now, for drivers that copy anyway.
  package func takeOutput(of session: Session) -> [UInt8] {
    var bytes = session.held == nil ? [] : takeReleased(of: session)
    if session.held == nil, session.reply.count > 0 {
      bytes.append(contentsOf: session.reply.bytes)
      session.reply.removeAll()
    }
    return bytes
  }

  private func dropHeld(of session: Session) {
    guard session.held != nil else { return }
    session.held = nil
    holding.sessions -= 1
  }

  func forgetHeld(of session: Session) { dropHeld(of: session) }

  /// The end of the log without trailing messages to replicas (PING, GETACK, beats of a leader), as no reply depends on those.
  var dataEnd: Int64 {
    let tail = quorum?.leadership.beats ?? holding.ownTail
    return tail.upperBound == engine.log.endOffset ? tail.lowerBound : engine.log.endOffset
  }

  /// Called after every event. Holds replies, and messages to others, that depend on a part of the log that is not durable yet.
  func holdOutput(_ inputs: UnsafeMutableBufferPointer<Engine.Input>?) {
    engine.completeOutput()
    if backup.isOn, leads { stampLog(dataEnd: dataEnd) }
    let clock = steadyTime
    let written = dataEnd
    let isPending = written > holding.releasedOffset
    let lacksLease = lacksLease(clock)
    // Without a lease there may be another leader. A commit of something written after the read proves that there was none. Earlier writes
    // do not prove it: after a suspension, a leader may receive acknowledgements that are older than its successor.
    let offset = lacksLease ? engine.log.endOffset + 1 : written
    var asksForBarrier = false
    let skipsReads = quorum?.plants.has(.answersReadsAtOnce) ?? false
    for i in 0..<(inputs?.count ?? 0) {
      guard let session = inputs?[i].session else { break }
      let mustWait =
        (isPending || lacksLease) && session.hasTouchedData && !session.isAsynchronous
        && !(skipsReads && session.reply.bytes.first == UInt8(ascii: "*"))
      if hold(session, if: mustWait, offset: offset, isPush: false, clock), lacksLease { asksForBarrier = true }
      if !session.gates.contains(.blocked) { session.forgetCommands() }
    }
    if isPending || lacksLease || holding.sessions > 0 {
      for session in engine.touched {
        // Output without a request: the end of a wait (BLPOP, KEYS), a message, or an invalidation.
        let wasWaiting = session.hasTouchedData
        let listens = !session.subscriptions.isEmpty || session.gates.contains(.monitor) || engine.trackingSessionCount > 0
        let mustWait = isPending && (wasWaiting || listens) || lacksLease && wasWaiting
        let isHeld = hold(
          session, if: mustWait && !session.isAsynchronous, offset: wasWaiting ? offset : written, isPush: !wasWaiting, clock)
        if isHeld, lacksLease, wasWaiting { asksForBarrier = true }
        if wasWaiting, !session.gates.contains(.blocked) { session.forgetCommands() }
      }
    }
    if asksForBarrier { askForBarrier(clock) }
  }

  /// Returns whether output is now held.
  private func hold(_ session: Session, if mustWait: Bool, offset: Int64, isPush: Bool, _ clock: Int64) -> Bool {
    // The reply to a replica's handshake must arrive before the stream, and the quorum may need this replica.
    guard session.reply.count > 0, !session.gates.contains(.replica), replicaSessions[Int(session.id)] == nil else { return false }
    guard mustWait || session.held?.awaitsFile == true else {
      guard let held = session.held else { return false }
      held.follow(session.reply.bytes)
      session.reply.removeAll()
      if !held.isWaiting { engine.touch(session) }
      return false
    }
    let held: HeldOutput = heldOutput(of: session)
    let part = held.add(session.reply.bytes, offset: offset, isPush: isPush)
    session.reply.removeAll()
    holding.queue.append(.output(session, part), offset: offset, since: clock)
    keepOpenWhileHeld(session)
    let limits = configuration.clientOutputBufferLimits
    let limit = session.subscriptions.isEmpty ? limits.normal : limits.pubsub
    if limit.hardBytes > 0, held.waitingBytes > limit.hardBytes {
      log(
        .warning,
        "Client id=\(session.id) addr=\(session.address) laddr=\(session.localAddress) omem=\(held.waitingBytes) "
          + "scheduled to be closed ASAP for overcoming of output buffer limits.")
      engine.statistics.outputLimitDisconnections += 1
      cutOff(session)
    }
    return true
  }

  func heldOutput(of session: Session) -> HeldOutput {
    if let held = session.held { return held }
    let held: HeldOutput = HeldOutput()
    session.held = held
    holding.sessions += 1
    return held
  }

  /// QUIT after a write: the reply to the write is sent first.
  func keepOpenWhileHeld(_ session: Session) {
    guard session.gates.contains(.closing) else { return }
    session.gates.remove(.closing)
    session.gates.insert(.blocked)
    session.blocked = .host("close")
    session.held?.closesAfterwards = true
    engine.killed.removeAll { $0 === session }
  }

  /// The connection is closed, and its held output is dropped.
  private func cutOff(_ session: Session) {
    dropHeld(of: session)
    session.reply.removeAll()
    session.gates.insert(.closing)
    engine.killed.append(session)
  }

  /// A follower may have applied writes that the leader has not committed yet. Messages that they caused wait for the commit.
  func holdMessages() {
    guard let quorum, !isMixed else { return }
    engine.completeOutput()
    guard !engine.touched.isEmpty || holding.sessions > 0 else { return }
    holdReads()
    let clock = steadyTime
    let offset = engine.log.endOffset
    for session in engine.touched where !session.isAsynchronous {
      let listens = !session.subscriptions.isEmpty || session.gates.contains(.monitor) || engine.trackingSessionCount > 0
      _ = hold(session, if: listens && offset > quorum.following.knownCommit, offset: offset, isPush: true, clock)
    }
    releaseHeld(upTo: quorum.following.knownCommit)
    releaseReads(upTo: quorum.following.knownCommit)
  }

  /// The log up to `offset` is durable.
  func release(upTo offset: Int64) {
    holding.releasedOffset = offset
    if quorum != nil { noteCommittedCounts() }
    if program.feeds.isUsed { program.feeds.wakeAll() }
    if leads { releaseReads(upTo: offset) }
    releaseHeld(upTo: offset)
  }

  private func releaseHeld(upTo offset: Int64) {
    while let item = holding.queue.next(upTo: offset) {
      switch item {
      case .output(let session, _):
        guard let held = session.held else { continue }
        if held.release(upTo: offset) { engine.touch(session) }
        closeIfDrained(session, held)
      case .write(let completion): completion(.durable)
      case .done: break
      }
    }
  }

  /// Replies to this session, from its current command on, wait for `fileIsWritten`. Returns false if nothing is held.
  func holdForFile(_ session: Session) -> Bool {
    guard engine.sessions[session.id] === session, !session.isAsynchronous,
      session.gates.isDisjoint(with: [.primaryLink, .loader, .replica])
    else { return false }
    heldOutput(of: session).filesAwaited += 1
    return true
  }

  func fileIsWritten(for session: Session) {
    guard let held = session.held, held.awaitsFile else { return }
    held.filesAwaited -= 1
    guard !held.awaitsFile else { return }
    // Drops entries that another release has already handled.
    let offset: Int64 =
      offersQuorum && !leads && relay?.held.isEmpty == false ? quorum?.following.knownCommit ?? -1 : holding.releasedOffset
    releaseHeld(upTo: offset)
    if held.release(upTo: offset) { engine.touch(session) }
    closeIfDrained(session, held)
  }

  func closeIfDrained(_ session: Session, _ held: HeldOutput) {
    guard held.closesAfterwards, !held.isWaiting else { return }
    held.closesAfterwards = false
    session.gates.insert(.closing)
    engine.killed.append(session)
  }

  /// Nothing that waits will become durable here. Every held reply is replaced by an error. Messages are not delivered, and subscribers
  /// that miss some are disconnected, so that they notice.
  func failHeld(_ line: String) {
    var listeners: [Session] = []
    for item in holding.queue.removeAll() {
      switch item {
      case .output(let session, let part):
        guard let held = session.held else { continue }
        held.fail(part, line)
        _ = held.release(upTo: .min)
        engine.touch(session)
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
      session.gates.insert(.closing)
      engine.killed.append(session)
    }
  }

  /// Ends the wait of replies for which no quorum has answered in time. In milliseconds of the steady clock.
  func expireHeld(_ clock: Int64) {
    guard let quorum, !holding.queue.isEmpty else { return }
    let limit = clock - quorum.configuration.timeoutMilliseconds
    var count = 0
    while let item = holding.queue.nextExpired(limit) {
      switch item {
      case .output(let session, let part):
        guard let held = session.held, !part.isPush else { continue }
        count += 1
        if quorum.plants.has(.releasesAtTimeout) {
          if held.release(upTo: part.offset) { engine.touch(session) }
          continue
        }
        held.fail(part, Self.timeoutText)
        if held.release(upTo: .min) { engine.touch(session) }
        closeIfDrained(session, held)
      case .write(let completion):
        count += 1
        completion(.uncertain(Self.timeoutText))
      case .done: break
      }
    }
    if count > 0 { noteUnacknowledged(count) }
  }

  static let timeoutText = "UNCERTAIN the write was not acknowledged by a quorum in time; it may or may not survive"

  /// Reports when the embedding program's latest write or read is durable, which is immediately if no durability is promised.
  ///
  /// - Parameter deadline: ms since 1970. Then the outcome is uncertain, or earlier if the quorum's timeout ends before.
  package func awaitDurability(until deadline: Int64 = .max, _ completion: @escaping (WriteOutcome) -> Void) {
    let clock = steadyTime
    // As for clients' replies in `holdOutput`.
    let lacksLease = lacksLease(clock)
    let offset = lacksLease ? engine.log.endOffset + 1 : dataEnd
    guard offset > holding.releasedOffset else { return completion(.durable) }
    if let quorum, deadline - now < quorum.configuration.timeoutMilliseconds {
      let wait = PositionWaits.Limited(until: deadline, completion)
      program.positions.limited.append(wait)
      holding.queue.append(.write { wait.end($0) }, offset: offset, since: clock)
    } else {
      holding.queue.append(.write(completion), offset: offset, since: clock)
    }
    if lacksLease { askForBarrier(clock) }
  }

  /// The reason why the embedding program cannot wait for a quorum now; nil if it can.
  package var quorumRefusal: CommandError? {
    guard quorum != nil else { return CommandError("ERR this node's tern-durability is async") }
    if let mixedCompany { return CommandError("NOLEADER mixed company: \(mixedCompany)") }
    return leads ? nil : CommandError(engine.settings.notLeaderText)
  }

  /// With `appendfsync always`, the disk has failed to store writes. Redis exits in this case, so that no client gets an acknowledgement.
  /// An embedded node must not end the process. It closes the connections without sending the replies, which looks the same to clients.
  func disconnectHeld() {
    guard !holding.queue.isEmpty else { return }
    let waiting = holding.queue.removeAll()
    log(
      .warning,
      "Can't recover from AOF write error when the AOF fsync policy is 'always': \(holding.sessions) clients are disconnected without an answer, and writes are refused until the disk takes them."
    )
    for item in waiting {
      switch item {
      case .output(let session, _): if session.held != nil { cutOff(session) }
      case .write(let completion): completion(.uncertain("UNCERTAIN the disk did not take the write; it may or may not survive"))
      case .done: break
      }
    }
  }
}
