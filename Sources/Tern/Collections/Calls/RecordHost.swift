internal import Synchronization
internal import TernDrivers
package import TernEngine
internal import TernIndex
internal import TernNode

/// The instance that has a collection's indexes: a ``Node``, or a node of a simulated cluster.
package protocol RecordHost: Sendable {
  /// Runs `declare` for the engine, and for every later one, and registers `commands`.
  func declare(
    _ type: any Record.Type, commands: [any CustomCommand.Type], _ declare: @escaping @Sendable (Engine) -> Void)

  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value
  )
    async throws -> Value
  /// See `ReadHost.settled`.
  func settled(_ consistency: ReadConsistency) -> RecordSnapshot?

  /// In a simulation, it changes when the instance restarts or another one leads.
  var reads: any ReadHost { get throws }
  /// Runs `body`, which takes the node's lock once. The task is suspended while the node is busy.
  nonisolated(nonsending) func whenUnlocked<Value>(_ body: () throws -> Value) async throws -> Value

  /// Returns when the signal is set, or earlier. Without one, it returns after a moment.
  ///
  /// - Parameter round: how often the caller has waited for the same thing before
  /// - Returns: false if the instance has stopped
  func wait(for signal: WakeSignal?, round: Int) async throws -> Bool
}

extension RecordHost {
  /// Enough for some thousand keys.
  private static var buildStepsMax: Int { 32 }

  nonisolated(nonsending) func withNode<Value>(_ body: (NodeCore) throws -> Value) async throws -> Value {
    try await whenUnlocked { try reads.withNode { core, _ in try body(core) } }
  }

  /// Precedes an observer's first result. Returns when the instance's data are as fresh as asked for, or when the
  /// observer has no use for them: the node has stopped, or the data have moved to a Redis Cluster.
  nonisolated(nonsending) func catchUp(to consistency: ReadConsistency) async throws {
    guard consistency != .local else { return }
    var round: Int = 0
    while true {
      do {
        return try await read(consistency) { _ in }
      } catch let error as TernError where error.isRedirection {
        return
      } catch let error as TernError where error.code == .notRunning {
        // An observer outlasts a late start, and the restart of a simulated instance.
        guard try await wait(for: nil, round: round) else { return }
        round += 1
      }
    }
  }

  /// A read that waits for its indexes, however long their build takes.
  package nonisolated(nonsending) func query<Value: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value
  )
    async throws -> Value
  {
    while true {
      let found: Value? = try await read(consistency) { db in
        do { return .some(try body(db)) } catch let error as TernError where error.serverCode == NotLeading.indexing {
          // The read would wait for the index only until its time limit.
          db.keepRun()
          return nil
        }
      }
      if let found { return found }
      // Without asking the leader for each step.
      for _ in 0..<Self.buildStepsMax {
        guard try await withNode({ $0.engine.derived.build(steps: 1) }) else { break }
        _ = try await wait(for: nil, round: 0)
      }
    }
  }
}

struct NodeRecordHost: RecordHost {
  let node: Node
  /// The time limit of awaited reads; nil for the node's default. A `Duration` is larger, and would make each
  /// `any RecordHost` allocate.
  private let limitMilliseconds: Int64?

  init(node: Node, limit: Duration? = nil) {
    self.node = node
    limitMilliseconds = limit?.wholeMilliseconds
  }

  func declare(
    _ type: any Record.Type, commands: [any CustomCommand.Type], _ declare: @escaping @Sendable (Engine) -> Void
  ) {
    node.declareOnce(type, commands: commands) { declare($0.engine) }
  }

  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value
  )
    async throws -> Value
  {
    try await node.read(
      consistency, within: limitMilliseconds.map { .milliseconds($0) }, target: ReadTarget(database: 0), body)
  }

  var reads: any ReadHost { node.reads }

  nonisolated(nonsending) func whenUnlocked<Value>(_ body: () throws -> Value) async throws -> Value {
    try await node.whenUnlocked(body)
  }

  func settled(_ consistency: ReadConsistency) -> RecordSnapshot? { node.reads.settled(consistency) }

  func wait(for signal: WakeSignal?, round: Int) async throws -> Bool {
    guard !node.ending.ended.isFinished else { return false }
    if let signal, node.host.isServing {
      await node.movement(signal)
    } else {
      try await node.clock.sleep(for: .milliseconds(min(1 + round, 20)))
    }
    return true
  }
}

extension Node {
  /// Registers `commands` and runs `declare` under the lock, unless that has been done for this type.
  func declareOnce(
    _ type: Any.Type, commands own: [any CustomCommand.Type] = [], _ declare: @escaping @Sendable (NodeCore) -> Void
  ) {
    // A handler may ask for the type on each request, and must not wait for the node's lock then.
    guard !commands.declaredTypes.withLock({ $0.contains(ObjectIdentifier(type)) }) else { return }
    guard !host.isInUse(by: HostThread.current) else {
      return host.elsewhere { self.declareOnce(type, commands: own, declare) }
    }
    for command in own { register(command) }
    host.withCore(declare)
    commands.declaredTypes.withLock { _ = $0.insert(ObjectIdentifier(type)) }
  }
}
