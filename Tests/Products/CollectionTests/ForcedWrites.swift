import TernEngine

@testable import Tern

extension Writer {
  /// Lets plain writes break the rules of records, as CLIENT FORCE-RECORDS does.
  borrowing func forcing<Value>(_ body: () throws -> Value) rethrows -> Value {
    database.engine.derived.checks.isSuspended = true
    defer { database.engine.derived.checks.isSuspended = false }
    return try body()
  }
}

extension Node {
  /// Stores a value that the rules of records would refuse.
  func force(_ key: String, _ value: String) throws {
    try localData.write { db in try db.forcing { try db.set(key, value) } }
  }
}
