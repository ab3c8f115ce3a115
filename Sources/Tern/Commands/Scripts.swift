/// Lua scripts and functions, with results of any type: <doc:Scripts>.
extension KeyspaceReading where Self: ~Copyable {
  /// Runs a Lua script that only reads.
  ///
  /// ```swift
  /// let total = try node.read { db in
  ///   try db.eval("return redis.call('GET', KEYS[1]) + redis.call('GET', KEYS[2])", keys: ["a", "b"], as: Int.self)
  /// }
  /// ```
  ///
  /// - Throws: what the script raises; ``TernError/Code/notConvertible`` if the answer means no `Value`.
  @_disfavoredOverload
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "EVAL_RO", script, keys, args, "eval"))
  }

  /// Calls a function that only reads (`no-writes`).
  ///
  /// - Throws: as `eval`.
  @_disfavoredOverload
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "FCALL_RO", function, keys, args, "call"))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Runs a Lua script: one transaction, or a part of the closure's.
  ///
  /// ```swift
  /// let stock = try node.eval(
  ///   "return redis.call('DECRBY', KEYS[1], ARGV[1])", keys: ["stock:7"], args: [2], as: Int.self)
  /// ```
  ///
  /// - Throws: what the script raises: what it wrote before stays, unless the closure that it is a part of throws.
  ///   ``TernError/Code/notConvertible`` if the answer means no `Value`.
  @discardableResult
  @_disfavoredOverload
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(.eval(script, keys: keys, args: args))
  }

  /// Calls a function of a library: of ``Node/Configuration/functionLibraries``, or one that was loaded with
  /// `functionLoad`.
  ///
  /// - Throws: as `eval`.
  @discardableResult
  @_disfavoredOverload
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(.call(function: function, keys: keys, args: args))
  }
}

extension KeyspaceLeading {
  /// Runs a Lua script on the leader, as one transaction.
  ///
  /// - Throws: as ``run(_:)``, and what the script raises.
  @discardableResult
  @_disfavoredOverload
  public nonisolated(nonsending) func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) async throws -> Value {
    try await run(.eval(script, keys: keys, args: args))
  }

  /// Calls a function of a library on the leader.
  ///
  /// - Throws: as ``run(_:)``, and what the function raises.
  @discardableResult
  @_disfavoredOverload
  public nonisolated(nonsending) func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) async throws -> Value {
    try await run(.call(function: function, keys: keys, args: args))
  }
}

extension KeyspaceCommand where Value: ReplyConvertible {
  /// Runs a Lua script.
  @_disfavoredOverload
  public static func eval(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Value.self
  ) -> KeyspaceCommand<Value> {
    KeyspaceCommand(script: "EVAL", script, keys, args, "eval")
  }

  /// Calls a function of a library.
  @_disfavoredOverload
  public static func call(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Value.self
  ) -> KeyspaceCommand<Value> {
    KeyspaceCommand(script: "FCALL", function, keys, args, "call")
  }

  init(
    script command: StaticString, _ script: some KeyspaceBytes, _ keys: [any KeyspaceBytes],
    _ args: [any KeyspaceBytes],
    _ method: StaticString
  ) {
    var request = KeyspaceRequest(command).value(script).value(keys.count)
    for key in keys { request.add(key) }
    for argument in args { request.add(argument) }
    self.init(request) { (reply) throws(TernError) in
      guard let value = Value(reply: reply) else { throw reply.unexpected("a value for \(Value.self)", method) }
      return value
    }
  }
}
