internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Commands that wait, from any node.
///
/// The task waits here, until this node's copy of the data has an element. It then sends the command in a transaction,
/// where it does not block. If another consumer was faster, the wait goes on. So the leader never holds a waiting
/// command: that would occupy a connection, and each failover or cancellation would leave it unknown whether an element
/// was taken.
extension Leader {
  /// Finds what changes no key: pending entries of a stream that have become idle, and a group's new position.
  private static let recheckInterval: Duration = .seconds(1)
  /// How long a follower may take to catch up before it reports a timeout.
  private static let catchUpLimit: Duration = .seconds(1)

  /// Returns null after the command's timeout.
  func executeWaiting(_ request: KeyspaceRequest) async throws -> Reply {
    noteObstacles(of: [request])
    return try await following {
      try await staying.waitOnNode(request)
    } there: {
      try await $0.executeWaiting(request)
    }
  }

  private func waitOnNode(_ request: KeyspaceRequest) async throws -> Reply {
    try Task.checkCancellation()
    var command: WaitingCommand = try WaitingCommand(request)
    try node.checkSlots([request])
    let end: ContinuousClock.Instant = node.clock.after(command.timeout ?? .longest)
    try await node.awaitStart(until: node.clock.after(limit))
    try await command.resolveIDs(on: self)
    if let reply: Reply = try await takeIfReady(command) { return reply }

    let waiter: WaiterQueues.Waiter = node.waiters.queues.join(command.queueKey)
    defer { node.waiters.queues.leave(waiter) }
    try await pause(waiter.becameFirst, until: end)
    while node.clock.now < end {
      let signal: WakeSignal = WakeSignal()
      // The listener is added first, so that no change after the check is missed.
      let listener: Int64 = try await node.whenUnlocked { try self.listen(command, signal) }
      defer { stopListening(listener) }
      if let reply: Reply = try await takeIfReady(command) { return reply }
      try await pause(signal, until: min(end, node.clock.after(Self.recheckInterval)))
    }
    // An element that was acknowledged before the call must be found, however short the timeout is.
    try? await node.read(.leader, within: min(limit, Self.catchUpLimit), line: 0) { _ in }
    try Task.checkCancellation()
    return try await takeIfReady(command) ?? .null
  }

  private func takeIfReady(_ command: WaitingCommand) async throws -> Reply? {
    let isReady: Bool? = try? await node.whenUnlocked(until: node.clock.after(limit)) {
      try node.enterTyped(writes: false, isUndoable: false) { (engine) throws(TernError) in
        try command.isReady(in: Reader(engine, database, coder: coder))
      }
    }
    // After an error the leader decides, as this node may be behind or loading.
    guard isReady ?? true else { return nil }
    var batch: ForwardedBatch = ForwardedBatch([command.request], node)
    batch.outlivesCancellation = batch.writes
    let reply: Reply? = try await perform(batch).replies.first?.get()
    return reply == .null ? nil : reply
  }

  /// Returns when the signal is set, or at `end`.
  private func pause(_ signal: WakeSignal, until end: ContinuousClock.Instant) async throws {
    let timer: Task<Void, Never> = Task { [clock = node.clock] in
      try? await clock.sleep(for: end - clock.now)
      signal.set()
    }
    defer { timer.cancel() }
    await node.movement(signal)
    try Task.checkCancellation()
    try node.check(HostThread.current)
  }

  /// Sets the signal when a key of the command changes, or this node's role does. Returns the id of the session that
  /// waits.
  private func listen(_ command: WaitingCommand, _ signal: WakeSignal) throws(TernError) -> Int64 {
    try node.enterCoreTyped(refuses: false) { (core) throws(TernError) in
      let engine: Engine = core.engine
      let keyspace: Database = try Reader(engine, database, coder: coder).database
      let session: Session = engine.openOwnSession(address: "in-process")
      command.request.withViews { words in
        engine.block(
          session, on: words[command.keyRange].map { keyspace.key($0.buffer) }, in: database, for: command.type,
          wakesOnRemoval: true,
          deadline: nil, completion: { _ in signal.set() }, attempt: { _ in true })
      }
      return session.id
    }
  }

  private func stopListening(_ id: Int64) {
    node.host.soon { core in
      if let session: Session = core.engine.sessions[id] { core.closeSession(session, now: core.now) }
    }
  }
}
