internal import Synchronization
internal import TernDrivers
package import TernEngine
internal import TernIndex
internal import TernNode

/// The instance that has a collection's indexes: a ``Node``, or a node of a simulated cluster.
package protocol RecordHost: Sendable {
  /// Runs `declare` for the engine, and for every later one, and registers `commands`.
  func declare(_ type: any Record.Type, commands: [any CustomCommand.Type], _ declare: @escaping @Sendable (Engine) -> Void)

  /// The instance's own data.
  func read<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value
  func read<Value: Sendable>(_ consistency: ReadConsistency, within limit: Duration?, _ body: @Sendable (borrowing Reader) throws -> Value)
    async throws -> Value
  /// As the first, but the task is suspended while the node is busy.
  nonisolated(nonsending) func readWhenUnlocked<Value>(_ body: (borrowing Reader) throws -> Value) async throws -> Value
  func string(at key: Bytes) throws -> Bytes?

  /// The instance's present data; nil if the read must take the lock.
  var localSnapshot: RecordSnapshot? { get }
  /// The same for data that are fresh enough.
  ///
  /// - Parameter timeLeft: after a wait, gets the limit for a read under the lock
  nonisolated(nonsending) func snapshot(_ consistency: ReadConsistency, timeLeft: inout Duration?) async -> RecordSnapshot?

  /// Whether long queries move to a snapshot. If so, `snapshot` takes one within `read`.
  var takesSnapshots: Bool { get }
  func snapshot(of engine: Engine) -> Snapshot?

  /// Returns when the signal is set, or earlier. Without one, it returns after a moment.
  ///
  /// - Parameter round: how often the caller has waited for the same thing before
  /// - Returns: false if the instance has stopped
  func wait(for signal: WakeSignal?, round: Int) async throws -> Bool
  /// Runs `body` under the lock, now or later.
  func underLock(_ body: @escaping @Sendable () -> Void)
}

extension RecordHost {
  package func read<Value: Sendable>(_ consistency: ReadConsistency, _ body: @Sendable (borrowing Reader) throws -> Value) async throws
    -> Value
  {
    try await read(consistency, within: nil, body)
  }
}

struct NodeRecordHost: RecordHost {
  let node: Node

  func declare(_ type: any Record.Type, commands: [any CustomCommand.Type], _ declare: @escaping @Sendable (Engine) -> Void) {
    guard !node.host.isInUse(by: HostThread.current) else { return node.host.elsewhere { self.declare(type, commands: commands, declare) } }
    for command in commands { node.register(command) }
    node.host.withCore { declare($0.engine) }
  }

  func read<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value { try node.read(body) }

  func read<Value: Sendable>(_ consistency: ReadConsistency, within limit: Duration?, _ body: @Sendable (borrowing Reader) throws -> Value)
    async throws -> Value
  {
    let mark: Int = openOutcomes.mark
    let value: Value = try await node.read(
      consistency, limit: node.leaderTimeout, timeLeft: limit, database: 0, at: CallSite(#fileID, #line), body)
    if consistency == .leader { openOutcomes.close(upTo: mark) }
    return value
  }

  private var openOutcomes: OpenOutcomes { node.commands.commits.state.openOutcomes }

  nonisolated(nonsending) func readWhenUnlocked<Value>(_ body: (borrowing Reader) throws -> Value) async throws -> Value {
    try await node.whenUnlocked { try node.read(body) }
  }

  func string(at key: Bytes) throws -> Bytes? {
    // A mirror's notes would show `get` as a call of the program.
    node.closures.obstacles.isOn ? try node.read { try $0.get(key, as: Bytes.self) } : try node.get(key, as: Bytes.self)
  }

  var leads: Bool { (try? node.enterCoreTyped(refuses: false) { $0.leaderPlace == .here }) ?? false }

  var localSnapshot: RecordSnapshot? { node.reads.snapshots?.local }

  nonisolated(nonsending) func snapshot(_ consistency: ReadConsistency, timeLeft: inout Duration?) async -> RecordSnapshot? {
    guard let freshness: SnapshotBoard.Freshness = consistency.freshness else { return nil }
    return await node.reads.snapshots?.snapshot(freshness, timeLeft: &timeLeft)
  }

  var takesSnapshots: Bool { true }
  func snapshot(of engine: Engine) -> Snapshot? { Snapshot(node, engine.takeSnapshot(), engine.snapshotContext) }

  func wait(for signal: WakeSignal?, round: Int) async throws -> Bool {
    guard !node.ending.ended.isFinished else { return false }
    if let signal, node.host.isServing.load(ordering: .relaxed) {
      await node.movement(signal)
    } else {
      try await node.clock.sleep(for: .milliseconds(min(1 + round, 20)))
    }
    return true
  }

  func underLock(_ body: @escaping @Sendable () -> Void) { node.host.soon { _ in body() } }
}
