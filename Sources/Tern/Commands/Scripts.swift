/// Lua scripts and functions, with results of any type: <doc:Scripts>.
extension KeyspaceReading where Self: ~Copyable {
  /// Runs a Lua script that only reads.
  ///
  /// ```swift
  /// let total = try await store.read { db in
  ///   try db.eval("return redis.call('GET', KEYS[1]) + redis.call('GET', KEYS[2])", keys: ["a", "b"], as: Int.self)
  /// }
  /// ```
  ///
  /// - Throws: the error that the script raises; ``TernError/Code/notConvertible`` if the reply cannot be converted to
  ///   `Value`.
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "EVAL_RO", script, keys, args, "eval"))
  }

  /// Calls a function of a Lua library that only reads. The function must have the flag `no-writes`.
  ///
  /// - Throws: the error that the function raises; ``TernError/Code/notConvertible`` if the reply cannot be converted
  ///   to `Value`.
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "FCALL_RO", function, keys, args, "call"))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Runs a Lua script as one transaction. Inside a closure, the script is part of the closure's transaction.
  ///
  /// ```swift
  /// let stock = try db.eval(
  ///   "return redis.call('DECRBY', KEYS[1], ARGV[1])", keys: ["stock:7"], args: [2], as: Int.self)
  /// ```
  ///
  /// - Throws: the error that the script raises. The script's earlier writes are kept, unless it runs in a closure and
  ///   that closure throws. ``TernError/Code/notConvertible`` if the reply cannot be converted to `Value`.
  @discardableResult
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(.eval(script, keys: keys, args: args))
  }

  /// Calls a function of a Lua library. The library comes from ``Node/Configuration/functionLibraries``, or was loaded
  /// with `functionLoad`.
  ///
  /// - Throws: the error that the function raises. The function's earlier writes are kept, unless it runs in a closure
  ///   and that closure throws. ``TernError/Code/notConvertible`` if the reply cannot be converted to `Value`.
  @discardableResult
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self
  ) throws(TernError) -> Value {
    try run(.call(function: function, keys: keys, args: args))
  }
}

extension KeyspaceCommand where Value: ReplyConvertible {
  /// Returns a command that runs a Lua script (`EVAL`), and converts its reply to `Value`.
  public static func eval(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Value.self
  ) -> KeyspaceCommand<Value> {
    KeyspaceCommand(script: "EVAL", script, keys, args, "eval")
  }

  /// Returns a command that calls a function of a Lua library (`FCALL`), and converts its reply to `Value`.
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
