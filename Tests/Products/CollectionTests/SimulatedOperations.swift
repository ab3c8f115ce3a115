import TernEngine
import TernNode
import TernSimulation
import Testing

@testable import Tern
@testable import TernTesting

/// A synchronous `get` or `set` opens no transaction. Here the engine decides about it as it does for a `NodeHost`.
extension SimulatedInstance {
  /// Reads as a thread does that finds the keyspace open to readers.
  func getAlone(_ key: String) throws -> Int? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try withCore { core, now in
        switch core.engine.sharedKeyspace?.find(name, .string, clock: { now }) {
        case .found(let entry)?: Search(entry.string, take)
        case .missing?: .nothing
        case .needsEngine?, nil: try Self.operate(on: core, writes: false, now: now) { try $0.get(name, take) }
        }
      }
    }
  }

  /// Returns when a synchronous write would (rule 20).
  func setAlone(_ key: String, to value: Int) throws {
    var isWaiting = true
    try withCore { core, now in
      try Self.operate(on: core, writes: true, now: now) { database in
        try key.withKeyspaceBytes { key in try value.withKeyspaceBytes { try database.set(key, $0, nil) } }
      }
      if core.recallLeases() { core.awaitHolders { isWaiting = false } } else { isWaiting = false }
    }
    for _ in 0..<1000 where isWaiting { cluster.world.run(for: 1) }
  }

  private func withCore<Value>(_ body: (NodeCore, _ now: Int64) throws -> Value) throws(TernError) -> Value {
    let node = try cluster.running(name)
    do { return try #require(try cluster.world.perform(in: node, body)) } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }

  private static func operate<Value>(
    on core: NodeCore, writes: Bool, now: Int64, _ body: (DirectAccess) throws -> Value
  ) throws -> Value {
    let engine = core.engine
    let isAdmitted = engine.beginHostOperation(writes: writes, isTimed: false) { now } != nil
    if !isAdmitted, let refusal = core.hostRefusal(writes: writes, now: now) { throw TernError(refusal) }
    defer { if !engine.isHostOperationOver { core.endHostOperation() } }
    return try body(DirectAccess(engine.database(0)))
  }
}
