internal import TernEngine
internal import TernNode

/// Commands that wait for elements, on a simulated instance. As on a node, the task waits until the instance's own data
/// have an element, and only then sends the command. Virtual time passes meanwhile.
extension TernKeyspace {
  /// Returns null after the command's timeout.
  func waitInVirtualTime(for command: WaitingCommand, on instance: any Instance) async throws -> Reply {
    let recordHost: any RecordHost = instance.recordHost(timeLimit: options.timeLimit)
    let began: Int64 = try recordHost.reads.steadyTime
    var round: Int = 0
    while true {
      try Task.checkCancellation()
      let elapsed: Duration = .milliseconds(((try? recordHost.reads.steadyTime) ?? began) - began)
      let isOver: Bool = command.timeout.map { elapsed >= $0 } ?? false
      // The last attempt finds an element that has not reached this instance yet.
      if await isReady(command, on: recordHost) || isOver {
        if let reply: Reply = try await take(command, on: instance) { return reply }
        if isOver { return .null }
      }
      // Without a timeout, the host stops advancing the time after some rounds, and waits for the test's other tasks.
      _ = try await recordHost.wait(for: nil, round: command.timeout == nil ? round : 0)
      await Task.yield()
      round += 1
    }
  }

  /// True also after an error, so that the leader decides.
  private func isReady(_ command: WaitingCommand, on recordHost: any RecordHost) async -> Bool {
    let isReady: Bool? = try? await recordHost.withNode { core in
      try core.transact(writes: false, isUndoable: false, now: core.now) { engine in
        try command.isReady(in: Reader(engine, database, coder: coder))
      }
    }
    return isReady ?? true
  }
}
