internal import TernEngine
internal import TernNode

/// One client's connection: passes requests to the core, and its replies to the client.
///
/// Requests go to the `InputBatch`, which executes those of all connections together. Replies are sent with one system
/// call. Nothing is allocated on this path: the two reply buffers are swapped.
///
/// All state belongs to the reactor's thread, except the content of `session`, which the lock guards. State that every
/// read touches is exempt from exclusivity checks at run time.
final class ClientConnection: StreamSocket, @unchecked Sendable {
  /// The most that is executed under the lock at once, so that a client with a long pipeline does not starve the
  /// others.
  static let batchBytesMax = 64 << 10
  static let readBytes = 16 << 10
  /// The maximum input after a pipeline that waits until its client reads.
  private static let inputBytesMax = 16 << 20

  let host: NodeHost
  let loop: ClientLoop
  @exclusivity(unchecked) private(set) var session: Session?
  /// The core's replies are exchanged for this buffer under the lock.
  let taken = ReplyBuffer(capacity: 64)
  /// The last read went into the batch.
  @exclusivity(unchecked) private var isGathered = false
  private var isConsuming = false
  /// Whether the connection has used up its time slice, so that its pending requests wait until the loop has served the
  /// other connections.
  @exclusivity(unchecked) private(set) var isYielding: Bool = false
  /// Received bytes that the core has not consumed yet.
  var pending = InputBuffer()
  @exclusivity(unchecked) private(set) var hasPending = false
  /// The request at the beginning of `pending` is incomplete with fewer bytes than this; 0: unknown.
  @exclusivity(unchecked) private(set) var neededBytes = 0
  @exclusivity(unchecked) private(set) var isBlocked = false
  @exclusivity(unchecked) var isClosing = false
  @exclusivity(unchecked) private(set) var hasInputEnded: Bool = false
  /// `receive` is on the stack; its caller continues with the pending bytes.
  @exclusivity(unchecked) private var isReceiving = false
  private var pace = ReadingPace()
  /// Execution waits until the client has read. A copy of the state in `pace`, for frequent checks.
  @exclusivity(unchecked) private var isOutputFull = false
  /// The sizes that were last reported to the node's memory account.
  var noted = NotedBuffers()
  /// Frees unused space of `pending`.
  var agingTask: ReactorTimer?
  /// Unsent bytes when they were last compared with the limits.
  var measuredBytes = 0
  /// Checks again while output is waiting.
  var outputTask: ReactorTimer?
  /// When the unsent output began to exceed the soft limit, in milliseconds.
  var overSoftLimitSince: Int64?
  var stream = ReplicaStream()

  /// - Parameter cipher: the state of an encrypted connection after its handshake
  init(host: NodeHost, loop: ClientLoop, descriptor: Int32, cipher: (any SecureStream)?) {
    self.host = host
    self.loop = loop
    super.init(loop.reactor, descriptor, cipher)
    loop.countConnection(1)
  }

  deinit { taken.destroy() }

  /// Runs `body` on the reactor's thread, or immediately if this is it.
  func onLoop(_ body: @escaping @Sendable (ClientConnection) -> Void) {
    if reactor.isCurrent { body(self) } else { reactor.execute { body(self) } }
  }

  // MARK: lifecycle

  /// Creates a session, or the error that the client gets instead. Call this under the lock, and then `start`.
  func open(_ address: ConnectionAddress, _ core: NodeCore, now: Int64) {
    switch openSession(address, core, now: now) {
    case .success(let session): self.session = session
    case .failure(let error):
      taken.raw(Array("-\(error.line)\r\n".utf8))
      isClosing = true
    }
  }

  /// Begins to read, or sends the error of `open`.
  func start() {
    guard isOpen else { return }
    begin(for: isClosing ? interest : interest.union(.reading))
    if isClosing { flush() }
  }

  private func openSession(_ address: ConnectionAddress, _ core: NodeCore, now: Int64) -> Result<Session, CommandError>
  {
    let outcome = core.openSession(
      address: address.remote, localAddress: address.local, isUnixSocket: address.isUnixSocket,
      isLoopback: address.isLoopback,
      certificate: cipher?.peerNames, now: now)
    if case .success(let session) = outcome {
      if let user = address.user, !core.admit(session, user, waitsForQuorum: address.waitsForQuorum) {
        core.closeSession(session, now: now)
        return .failure(CommandError("WRONGPASS invalid username-password pair or user is disabled."))
      }
      session.fileDescriptor = Int(descriptor)
      session.driver = self
      session.reply.cutsOff = { [unowned core, unowned session] bytes in core.cutsOff(session, replyOf: bytes) }
    }
    return outcome
  }

  /// Redis's `tcp-keepalive`.
  func setKeepalive() {
    // Unix sockets do not support this, and ignore it.
    if isOpen { Sockets.setKeepalive(descriptor, seconds: host.limits.keepaliveSeconds) }
  }

  override func ended(_ error: SystemError?) {
    if isGathered { loop.batch.run(host, loop) }
    loop.countConnection(-1)
    outputTask?.cancel()
    outputTask = nil
    agingTask?.cancel()
    agingTask = nil
    if let error, let session { host.log(.verbose, "Reading from client: \(error) (\(session.address))") }
    guard error != nil, hasRequestsForLeader else { return closeSession() }
    hasInputEnded = true
    isOutputFull = false
    reactor.execute { self.resumeAfterYielding() }
  }

  /// One server runs a pipeline before it notices that the client has gone. A follower needs several round trips for
  /// it, and the first reply resets the connection. So the session outlives its socket, as if only the sending side
  /// were closed, and the replies are dropped.
  private var hasRequestsForLeader: Bool {
    guard !isClosing, isBlocked || hasPending, !stream.isPrepared, let session else { return false }
    return host.lock.withLock {
      let engine: Engine = host.core.engine
      return session.deferral != nil && session.origin == nil
        && (engine.gates.contains(.notLeader) || engine.pause.isForElection)
    }
  }

  /// Call this after the socket has closed.
  func closeSession() {
    isClosing = true
    guard let session else { return }
    self.session = nil
    let now = host.clock.wallMilliseconds()
    host.withCore { core in
      session.driver = nil
      core.closeSession(session, now: now)
    }
  }

  // MARK: input

  override func receive() {
    guard let session else { return }
    if hasPending || isBlocked || isOutputFull { return readBehindPending(session) }
    let count = loop.batch.read(self, session)
    guard count > 0 else { return inputEnded(count) }
    isGathered = true
    if loop.batch.isFull { loop.batch.run(host, loop) }
  }

  /// The client has closed its sending side. It may still read, so its requests are executed and answered. A replica
  /// that does this is gone.
  private func inputEnded(_ count: Int) {
    guard count == 0, !stream.isPrepared else { return endIfOver(count) }
    if isGathered { loop.batch.run(host, loop) }
    hasInputEnded = true
    updateReadInterest()
    flush()
  }

  /// After the end of the input: closes the connection unless a reply is still to come.
  func closeIfAnswered() {
    guard !isClosing, !isReceiving, !isConsuming, !isYielding, let session else { return }
    let (wait, isHeld, isShortPause, scriptMilliseconds): (BlockedState?, Bool, Bool, Int) = host.lock.withLock {
      let engine: Engine = host.core.engine
      return (
        session.blocked, session.held != nil || session.reply.count > 0,
        engine.pause.isForLag || engine.pause.isForElection,
        engine.scripting.settings.busyMilliseconds
      )
    }
    // A client that has gone looks the same. So it waits for nothing that may take for ever, and takes no element out
    // of a list. Earlier replies may still wait for the quorum, and their release leads here again.
    switch wait {
    case .keys?, .wait(_, _, _, deadline: nil)?: isClosing = !isHeld
    case .host(NodeCore.endlessRelay)?: host.withCore { $0.relay?.inputEnded(of: session) }
    case .paused?: isClosing = !isShortPause && !isHeld
    case .host("script")?, .host(PendingRead.waitName)?:
      reactor.schedule(inMilliseconds: Int64(scriptMilliseconds)) { [weak self] in
        if self?.isBlocked == true { self?.close() }
      }
    case .host?, .wait?: break
    case nil: isClosing = !isBlocked && !isHeld && !(hasPending && isOutputFull)
    }
  }

  /// Answers a client that begins a TLS handshake on the port without TLS, and closes the connection. Returns the
  /// result of a read that found nothing.
  func refuseTLS() -> Int {
    host.log(.notice, "A client wants TLS on the port without TLS (addr=\(session?.address ?? "?"))")
    taken.raw("-ERR This port does not accept TLS connections\r\n")
    isClosing = true
    reactor.execute { self.flush() }
    return -SystemError.again
  }

  private func readBehindPending(_ session: Session) {
    let room = reactor.room
    let count = take(room.baseAddress, Self.readBytes)
    guard count > 0 else { return inputEnded(count) }
    keep(UnsafeRawBufferPointer(rebasing: room[..<count]))
    readAndConsume(session)
    checkInput(session)
    flush()
    updateReadInterest()
    noteBuffers()
  }

  /// Appends received bytes to the pending ones. Closes the connection if there is no memory for them.
  private func keep(_ bytes: UnsafeRawBufferPointer) {
    if !hasPending {
      pending.removeAll()
      borrowSharedInput()
    }
    hasPending = pending.append(bytes)
    if !hasPending { isClosing = true }
  }

  /// Executes the complete requests in `pending`.
  ///
  /// - Parameter began: When the connection's time slice began, in milliseconds of the wall clock, if it began before
  ///   this call.
  func consumePending(_ session: Session, began: Int64? = nil) {
    // The effects of a batch may call this again.
    guard !isConsuming, !isYielding else { return }
    var began: Int64? = began
    isConsuming = true
    defer { isConsuming = false }
    while !isBlocked, !isClosing, pending.count > 0, pending.count >= neededBytes {
      if taken.count >= host.limits.togetherBytes { flush() }
      // Continues when the client has read its replies.
      if isOutputFull || isClosing { return }
      let now: Int64 = host.clock.wallMilliseconds()
      if now - (began ?? now) >= Engine.Input.timeSliceMilliseconds { return yieldToOtherClients() }
      began = began ?? now
      // A request that is longer than a batch gets twice the requested space. Otherwise a request with many short
      // arguments would be parsed again for each of them.
      let limit = neededBytes > Self.batchBytesMax ? 2 * neededBytes : Self.batchBytesMax
      let bytes = pending.bytes
      let consumed = receive(session, UnsafeRawBufferPointer(rebasing: bytes.prefix(limit)), now: now)
      pending.consume(consumed)
      if consumed == 0, neededBytes <= limit { break }
    }
    if pending.count == 0 || isClosing {
      hasPending = false
      clearPending()
    }
  }

  /// A task runs in the same pass of the loop as the read before it. The one that it orders runs after the next reads.
  private func yieldToOtherClients() {
    isYielding = true
    updateReadInterest()
    reactor.execute { self.reactor.execute { self.resumeAfterYielding() } }
  }

  private func resumeAfterYielding() {
    isYielding = false
    guard let session else { return }
    consumePending(session)
    flush()
    updateReadInterest()
    noteBuffers()
  }

  /// Executes the requests in `bytes` during one hold of the node's lock. Returns the number of bytes consumed.
  private func receive(_ session: Session, _ bytes: UnsafeRawBufferPointer, now: Int64) -> Int {
    let host = self.host
    let core = host.core
    host.lock.lock()
    let consumed = core.receive(session, bytes, now: now, isTimed: true)
    let replyBytes = finishUnderLock(session, core)
    loop.noteTraffic(core.engine, reads: 1, writes: replyBytes > 0 ? 1 : 0, bytes: replyBytes)
    let answered = core.answeredOffset
    host.leaveBeforeReplies(on: loop)
    isReceiving = false
    if isBlocked { host.effects.ticker.checkDeadline() }
    host.writeLog(upTo: answered)
    return consumed
  }

  /// Called before the lock is released: the effects may return to this very connection (a command that the host
  /// answers at once), and must find its replies in order and its state up to date. Returns the number of reply bytes.
  private func finishUnderLock(_ session: Session, _ core: NodeCore) -> Int {
    if session.held != nil { takeReleased(session, core) }
    let end = session.endTimeSlice(output: taken)
    if end.replyBytes > ConnectionLimits.togetherBytesMax { noteReplies(session, core) }
    neededBytes = end.neededBytes
    if end.isStopped { adopt(session.gates) }
    isReceiving = true
    return end.replyBytes
  }

  /// Like `receive`, for a part of a batch. Called under the lock. Returns the number of reply bytes.
  func executed(_ session: Session, _ input: Engine.Input, _ core: NodeCore) -> Int {
    isGathered = false
    let rest = input.count - input.consumed
    let replyBytes = finishUnderLock(session, core)
    if rest > 0, !isClosing { keep(UnsafeRawBufferPointer(start: input.bytes + input.consumed, count: rest)) }
    return replyBytes
  }

  /// The lock is released, and all effects are done.
  func executionEnded(began: Int64) {
    isReceiving = false
    if isBlocked { host.effects.ticker.checkDeadline() }
    guard isOpen, let session else { return }
    let hadPending = hasPending
    if hadPending {
      readAndConsume(session, began: began)
      checkInput(session)
    }
    flush()
    if hadPending || noted.isOutdated { noteBuffers() }
  }

  private func adopt(_ gates: Session.Gates) {
    if gates.contains(.blocked) { isBlocked = true }
    if gates.contains(.closing) { isClosing = true }
  }

  /// Requests after a blocking command may be executed now.
  func resume() {
    guard isBlocked, let session else { return }
    isBlocked = false
    if isReceiving { return flushReplies() }
    if pending.count > 0 { consumePending(session) }
    flushReplies()
    updateReadInterest()
    noteBuffers()
  }

  private func checkInput(_ session: Session) {
    // A follower has applied the limit to each of its clients.
    if pending.count > host.limits.queryBytes, host.lock.withLock({ session.origin == nil }) {
      host.log(
        .warning,
        "Closing client that reached max query buffer length: id=\(session.id) addr=\(session.address) "
          + "(qbuf initial bytes: \(printable(pending.bytes.prefix(64))))")
      host.soon { $0.engine.statistics.queryLimitDisconnections += 1 }
      return close()
    }
  }

  /// The connection keeps no input or output.
  var isIdle: Bool { !isGathered && isQuiet }
  /// Its only input is in the batch.
  var isOnlyGathered: Bool { isGathered && isQuiet }
  private var isQuiet: Bool {
    isOpen && !isReceiving && !isConsuming && !hasPending && !isBlocked && !isClosing && !isOutputFull
      && unsentBytes == 0
      && taken.count == 0
  }

  /// Its part of the batch is executed, although the batch continues.
  func leaveBatch() { isGathered = false }

  // MARK: back-pressure

  /// Input after a blocked command is not parsed, so `WriteLimit` cannot refuse it yet.
  private static var blockedBytesMax: Int { ProcessUsage.budget.blockedInputBytesMax }
  /// For a pipeline that waits until its client reads. Small enough not to exceed the client's own limit.
  private var pendingBytesMax: Int { min(Self.inputBytesMax, host.limits.queryBytes / 2) }

  /// Reading continues while a client is blocked: otherwise nothing would notice that it has disconnected.
  /// `client-query-buffer-limit` and `blockedBytesMax` bound what it can send.
  func updateReadInterest() {
    guard isOpen else { return }
    let hasRoom: Bool =
      isBlocked
      ? pending.count <= Self.blockedBytesMax : !isOutputFull && !isYielding || pending.count <= pendingBytesMax
    let mayRead = !isClosing && !hasInputEnded && hasRoom
    monitor(for: mayRead ? interest.union(.reading) : interest.subtracting(.reading))
  }

  /// Replies were sent, and the system has not taken all of them.
  func outputKept() {
    pace.kept(unsentBytes)
    isOutputFull = pace.isWaiting
    updateReadInterest()
    measureOutput()
  }

  /// Called after output has been waiting for a while.
  func lookAtPace() {
    pace.look(unsentBytes, looksMax: host.limits.readingLooksMax)
    followPace()
  }

  override func outputMoved() {
    if unsentBytes == 0, isClosing { return end(nil) }
    pace.sent(leaving: unsentBytes)
    followPace()
    if unsentBytes == 0 || noted.isOutdated(unsent: unsentBytes) { noteBuffers() }
  }

  /// Resumes the pipeline of a client that has caught up.
  private func followPace() {
    guard isOutputFull, !pace.isWaiting else { return }
    isOutputFull = false
    if hasPending, !isConsuming, !isReceiving, !isBlocked, let session {
      consumePending(session)
      flush()
    }
    updateReadInterest()
  }
}

extension Session {
  /// Use this under the lock. nil for sessions without a client connection.
  var connection: ClientConnection? { driver as? ClientConnection }
}

extension NodeHost {
  /// All open connections.
  var connections: [ClientConnection] { lock.withLock { core.engine.sessions.values.compactMap(\.connection) } }
}

/// Moves a value out of a generic closure that cannot know that it stays on this thread.
struct UncheckedTransfer<Value>: @unchecked Sendable {
  let value: Value
  init(_ value: Value) { self.value = value }
}
