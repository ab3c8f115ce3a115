package import TernEngine

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// One database of a node inside a read closure, or of a ``Snapshot``. Nothing changes while
/// the closure runs. A reader cannot leave its closure.
///
/// Every command that reads is a method, named as in valkey-swift (``KeyspaceReading``). The methods that this type
/// declares itself are the fastest.
public struct Reader: ~Copyable {
  @usableFromInline let direct: DirectAccess
  /// The node's coder, which converts the program's own types to bytes and back. See ``Node/Configuration/coder``.
  public let coder: any ValueCoder
  package var database: TernEngine.Database { direct.database }

  /// - Parameter tracker: is told which keys are used. The caller must keep it alive as long as the reader exists.
  /// - Throws: ``TernError/Code/noSuchDatabase``.
  package init(_ engine: Engine, _ index: Int, coder: any ValueCoder, tracker: KeyTracker? = nil) throws(TernError) {
    guard index >= 0, index < engine.databaseCount else {
      throw TernError(.noSuchDatabase, "there is no database \(index); the node has \(engine.databaseCount)")
    }
    direct = DirectAccess(engine.database(index), tracker: tracker)
    self.coder = coder
  }

  @_documentation(visibility: internal)
  @inlinable
  public borrowing func _string<Value: KeyspaceValue>(
    at key: some KeyspaceBytes, as type: Value.Type
  ) throws(TernError) -> Value? {
    let direct = self.direct
    return try Search.value(at: key) { (name, take) throws(TernError) in try direct.get(name, take) }
  }

  /// Calls `body` with the bytes of the string at `key`, and returns its result; nil if there is no string. Nothing is
  /// copied or allocated. O(1).
  ///
  /// - Parameter body: gets bytes that are valid only during the call.
  /// - Throws: ``TernError/Code/wrongType`` if the key holds another kind of value.
  @inlinable
  public borrowing func withBytes<Result>(
    at key: some KeyspaceBytes, _ body: (UnsafeRawBufferPointer) -> Result
  ) throws(TernError) -> Result? {
    // In a transaction, `body` may overwrite the key.
    countLoan(1)
    defer { countLoan(-1) }
    var result: Result?
    let direct = self.direct
    _ = try key.withKeyspaceBytes { (name) throws(TernError) in
      try direct.get(name) {
        $0.withBytes { result = body($0) }
        return true
      }
    }
    return result
  }

  @usableFromInline
  func countLoan(_ change: Int) { database.countLoan(change) }

  /// The value of a field of the hash at `key`, or nil. O(1).
  @inlinable
  public borrowing func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    let direct = self.direct
    return try Search.value(at: key) { (name, take) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in try direct.hget(name, field, take) }
    }
  }

  /// The score of a member of the sorted set at `key`, or nil. O(1).
  @inlinable
  public borrowing func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Double? {
    let direct = self.direct
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try direct.zscore(key, member) }
    }
  }

  /// Whether the set at `key` contains `member`. O(1).
  @inlinable
  public borrowing func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    let direct = self.direct
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try direct.contains(key, member) }
    }
  }

  /// Whether `key` exists, with any kind of value. O(1).
  @inlinable
  public borrowing func exists(_ key: some KeyspaceBytes) -> Bool {
    let direct = self.direct
    return key.withKeyspaceBytes { direct.exists($0) }
  }

  /// The remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire.
  @inlinable
  public borrowing func lifetime(of key: some KeyspaceBytes) -> Lifetime? {
    let direct = self.direct
    return key.withKeyspaceBytes { direct.lifetime($0) }
  }

  /// The node's time. It does not change within a closure, and is virtual on a simulated cluster.
  public var now: Date { Date(timeIntervalSince1970: Double(unixMilliseconds) / 1000) }
  /// The node's time (``now``) in milliseconds since 1970, for scores and comparisons.
  public var unixMilliseconds: Int64 { database.now }

  /// The number of keys, including expired ones that have not been removed yet. O(1).
  public var count: Int {
    direct.tracker?.noteAllKeys()
    return database.checked.listedCount
  }
}

/// How long a key lives.
public enum Lifetime: Hashable, Sendable {
  /// The key does not expire.
  case unlimited
  /// The key expires after this time.
  case limited(Duration)
}
