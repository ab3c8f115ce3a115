// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceReading where Self: ~Copyable {
  /// Estimates how many different elements HyperLogLogs have seen.
  ///
  /// This is the command `PFCOUNT`, available since Redis 2.8.9. Complexity: O(1) for one key; O(N) in the keys, at a
  /// higher constant cost.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func pfcount(keys: [some KeyspaceBytes]) throws(TernError) -> Int {
    try run(.pfcount(keys: keys))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds elements to a HyperLogLog.
  ///
  /// This is the command `PFADD`, available since Redis 2.8.9. Complexity: O(1) an element.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func pfadd(_ key: some KeyspaceBytes, elements: [Bytes] = []) throws(TernError) -> Int {
    try run(.pfadd(key, elements: elements))
  }

  /// Joins HyperLogLogs into one.
  ///
  /// This is the command `PFMERGE`, available since Redis 2.8.9. Complexity: O(N) in the keys, at a high constant cost.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func pfmerge(destkey: some KeyspaceBytes, sourcekeys: [some KeyspaceBytes])
    throws(TernError)
  { try run(.pfmerge(destkey: destkey, sourcekeys: sourcekeys)) }
}

extension KeyspaceCommand {
  /// Adds elements to a HyperLogLog. This is the command `PFADD`.
  public static func pfadd(_ key: some KeyspaceBytes, elements: [Bytes] = []) -> Self
  where Value == Int { Self(.init("PFADD").value(key).parts(elements)) { try $0.asInteger() } }
  /// Estimates how many different elements HyperLogLogs have seen. This is the command `PFCOUNT`.
  public static func pfcount(keys: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("PFCOUNT").values(keys)) { try $0.asInteger() }
  }
  /// Joins HyperLogLogs into one. This is the command `PFMERGE`.
  public static func pfmerge(destkey: some KeyspaceBytes, sourcekeys: [some KeyspaceBytes]) -> Self
  where Value == Void { Self(.init("PFMERGE").value(destkey).values(sourcekeys)) { _ in } }
}
