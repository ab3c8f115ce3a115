internal import TernEngine

/// Notes the keys that a closure reads or writes. It must outlive the closure.
package final class KeyWatch {
  package private(set) var keys: [Bytes] = []
  private var known: Set<Bytes> = []

  package init() {}

  func note(_ key: UnsafeRawBufferPointer) {
    let key = Bytes(Array(key))
    if known.insert(key).inserted { keys.append(key) }
  }

  /// Two keys that are in different slots of a Redis Cluster; nil if all are in one.
  package var conflict: (Bytes, Bytes)? {
    guard let first = keys.first else { return nil }
    let slot = HashSlot.of(first.array)
    return keys.first { HashSlot.of($0.array) != slot }.map { (first, $0) }
  }
}

extension KeyspaceRequest {
  /// Runs within a transaction of the embedding program, and notes the keys, also those that a script uses without naming them.
  func run(_ engine: Engine, database: Int, mayWrite: Bool, watch: KeyWatch?) throws(TernError) -> Reply {
    guard let watch else { return try run(engine, database: database, mayWrite: mayWrite) }
    for key in keys(in: engine.table).keys { key.withUnsafeBytes { watch.note($0) } }
    engine.scripting.onCommand = { call in
      for key in KeyReference.find(call.command.pointee.spec, call.arguments, call.count) { watch.note(call[key.index].buffer) }
    }
    defer { engine.scripting.onCommand = nil }
    return try run(engine, database: database, mayWrite: mayWrite)
  }
}
