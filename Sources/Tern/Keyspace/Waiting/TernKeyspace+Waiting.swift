internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Commands that wait, from any node.
///
/// The task waits here, until this node's copy of the data has an element. It then sends the command in a transaction,
/// where it does not block. If another consumer was faster, the wait goes on. So the leader never holds a waiting
/// command: that would occupy a connection, and each failover or cancellation would leave it unknown whether an element
/// was taken.
extension TernKeyspace {
  /// Finds what changes no key: pending entries of a stream that have become idle, and a group's new position.
  private static let recheckInterval: Duration = .seconds(1)
  /// How long a follower may take to catch up before it reports a timeout.
  private static let catchUpLimit: Duration = .seconds(1)

  /// Returns null after the command's timeout. The statistics count the call, but not its wait, which is not a fault.
  func executeWaiting(_ unlocated: KeyspaceRequest, fileID: StaticString, line: UInt) async throws -> Reply {
    var request: KeyspaceRequest = unlocated
    request.site = CallSite(fileID, line)
    callSite(at: CallSite(fileID, line), named: request.name)?.add(1, to: .calls)
    noteObstacles(of: [request])
    return try await route { instance in
      try Task.checkCancellation()
      var command: WaitingCommand = try WaitingCommand(request)
      try instance.checkSlots([request])
      try await command.resolveIDs(in: ignoringSwitch.with(consistency: .leader))
      guard let node else { return try await waitInVirtualTime(for: command, on: instance) }
      return try await wait(for: command, on: node)
    } there: { cluster in
      try await cluster.executeWaiting(request, within: options.timeLimit)
    }
  }

  /// Sends the command in the form that does not wait. Returns nil if there was no element.
  func take(_ command: WaitingCommand, on instance: any Instance) async throws -> Reply? {
    var batch = ForwardedBatch([command.request], instance.commandTable)
    batch.outlivesCancellation = batch.writes
    let reply: Reply? = try await perform(batch, on: instance).replies.first?.get()
    return reply == .null ? nil : reply
  }

  private func wait(for command: WaitingCommand, on node: Node) async throws -> Reply {
    let limit: Duration = timeLimit(on: node)
    let end: ContinuousClock.Instant = node.clock.after(command.timeout ?? .longest)
    try await node.awaitStart(until: node.clock.after(limit))
    if let reply: Reply = try await takeIfReady(command, on: node) { return reply }

    let waiter: WaiterQueues.Waiter = node.waiters.queues.join(command.queueKey)
    defer { node.waiters.queues.leave(waiter) }
    try await pause(waiter.becameFirst, on: node, until: end)
    while node.clock.now < end {
      let signal: WakeSignal = WakeSignal()
      // The listener is added first, so that no change after the check is missed.
      let listener: Int64 = try await node.whenUnlocked { try listen(command, signal, on: node) }
      defer { stopListening(listener, on: node) }
      if let reply: Reply = try await takeIfReady(command, on: node) { return reply }
      try await pause(signal, on: node, until: min(end, node.clock.after(Self.recheckInterval)))
    }
    // An element that was acknowledged before the call must be found, however short the timeout is.
    try? await node.read(.leader, within: min(limit, Self.catchUpLimit), target: ReadTarget(database: 0)) { _ in }
    try Task.checkCancellation()
    return try await takeIfReady(command, on: node) ?? .null
  }

  private func takeIfReady(_ command: WaitingCommand, on node: Node) async throws -> Reply? {
    let isReady: Bool? = try? await node.whenUnlocked(until: node.clock.after(timeLimit(on: node))) {
      try node.enterTyped(writes: false, isUndoable: false) { (engine) throws(TernError) in
        try command.isReady(in: Reader(engine, database, coder: coder))
      }
    }
    // After an error the leader decides, as this node may be behind or loading.
    guard isReady ?? true else { return nil }
    return try await take(command, on: node)
  }

  /// Returns when the signal is set, or at `end`.
  private func pause(_ signal: WakeSignal, on node: Node, until end: ContinuousClock.Instant) async throws {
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
  private func listen(_ command: WaitingCommand, _ signal: WakeSignal, on node: Node) throws(TernError) -> Int64 {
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

  private func stopListening(_ id: Int64, on node: Node) {
    node.host.soon { core in
      if let session: Session = core.engine.sessions[id] { core.closeSession(session, now: core.now) }
    }
  }
}
