internal import TernDrivers
internal import TernEngine
package import TernNode

/// An instance as its transactions need it: a node, or one of a simulated cluster.
package protocol TransactionHost: Sendable {
  var database: Int { get }
  var coder: any ValueCoder { get }
  var transactions: TransactionState { get }
  var timeLimit: Duration { get }
  /// A steady time.
  var uptime: Duration { get }
  var leads: Bool { get throws }

  /// Runs `body` as a transaction that can be undone, and returns when what it has read and written is durable.
  nonisolated(nonsending) func runAsLeader(within limit: Duration, at site: CallSite, _ body: (NodeCore) throws -> Void) async throws
  /// Runs `body` under the lock, as a read.
  func runLocally<Value>(at site: CallSite, _ body: (NodeCore) throws -> Value) throws -> Value
  func checkingSlots<Value>(at site: CallSite, _ body: (KeyWatch?) throws -> Value) throws -> Value

  /// As `Leader.runWithToken`.
  nonisolated(nonsending) func send(
    _ command: KeyspaceCommand<Reply>, within limit: Duration
  ) async throws -> (value: Reply, token: ConsistencyToken)
  /// As `Leader.run` with the durability `async`.
  nonisolated(nonsending) func runAtOnce(_ command: KeyspaceCommand<Int>, within limit: Duration) async throws -> Int
  /// Returns when this instance has the token's data, or the time is over.
  nonisolated(nonsending) func catchUp(with token: ConsistencyToken, within limit: Duration) async
  nonisolated(nonsending) func pause(for duration: Duration) async throws
}

extension Leader: TransactionHost {
  package var transactions: TransactionState { node.commands.transactions }
  package var timeLimit: Duration { limit }
  package var uptime: Duration { node.clock.uptime }

  package var leads: Bool {
    get throws {
      if node.isStarting { throw TernError(line: "LOADING this node is still starting") }
      return try node.enterCoreTyped(refuses: false) { $0.leaderPlace == .here }
    }
  }

  package nonisolated(nonsending) func runAsLeader(
    within limit: Duration, at site: CallSite, _ body: (NodeCore) throws -> Void
  ) async throws {
    try await node.enterDurably(writes: true, durability, isUndoable: true, until: node.clock.after(limit), site, body) { _, _ in }
  }

  package func runLocally<Value>(at site: CallSite, _ body: (NodeCore) throws -> Value) throws -> Value {
    try node.readExclusively(at: site, body)
  }

  package func checkingSlots<Value>(at site: CallSite, _ body: (KeyWatch?) throws -> Value) throws -> Value {
    try node.checkingSlots(site, body)
  }

  package nonisolated(nonsending) func send(
    _ command: KeyspaceCommand<Reply>, within limit: Duration
  ) async throws -> (value: Reply, token: ConsistencyToken) {
    try await node.leader(database: database, within: limit, durability: durability).runWithToken(command)
  }

  package nonisolated(nonsending) func runAtOnce(_ command: KeyspaceCommand<Int>, within limit: Duration) async throws -> Int {
    try await node.leader(database: database, within: limit, durability: .async).staying.run(command)
  }

  package nonisolated(nonsending) func catchUp(with token: ConsistencyToken, within limit: Duration) async {
    try? await node.read(.after(token), within: limit) { _ in }
  }

  package nonisolated(nonsending) func pause(for duration: Duration) async throws { try await node.clock.sleep(for: duration) }
}
