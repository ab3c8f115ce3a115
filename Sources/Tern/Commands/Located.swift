// Overloads that note the caller's file and line, so that `SlotCheck` can name them. The generated ones are in
// Typed/Located+….swift.
//
// Each has a documented counterpart without these two parameters, which is marked `@_disfavoredOverload`. So calls come
// here, while a program that refers to a method without calling it (`keys.map(KeyspaceCommand.incr)`) still finds the
// type that it expects. If the method has no other overload, a program may also write `let save = tickets.upsert`. The
// type parameter `Called` is only inferred in a call, so such a reference finds the counterpart.
//
// A transaction has the call site of its first command. It cannot get its own call site through `KeyspaceLeading`:
// requirements have no default arguments, and an `async` extension with them would hide the synchronous methods of a
// simulated leader.

extension KeyspaceReading where Self: ~Copyable {
  @_documentation(visibility: internal)
  public func command(
    _ name: String, _ arguments: any KeyspaceBytes..., fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Reply {
    try execute(KeyspaceRequest(name: name, arguments: arguments).at(fileID, line))
  }

  @_documentation(visibility: internal)
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "EVAL_RO", script, keys, args, "eval").at(fileID, line))
  }

  @_documentation(visibility: internal)
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value {
    try run(KeyspaceCommand(script: "FCALL_RO", function, keys, args, "call").at(fileID, line))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  @_documentation(visibility: internal) @discardableResult
  public func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value {
    try run(.eval(script, keys: keys, args: args, fileID: fileID, line: line))
  }

  @_documentation(visibility: internal) @discardableResult
  public func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value {
    try run(.call(function: function, keys: keys, args: args, fileID: fileID, line: line))
  }
}

extension KeyspaceLeading {
  @_documentation(visibility: internal) @discardableResult
  public nonisolated(nonsending) func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value {
    try await run(.eval(script, keys: keys, args: args, fileID: fileID, line: line))
  }

  @_documentation(visibility: internal) @discardableResult
  public nonisolated(nonsending) func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value {
    try await run(.call(function: function, keys: keys, args: args, fileID: fileID, line: line))
  }
}

extension KeyspaceCommand where Value: ReplyConvertible {
  @_documentation(visibility: internal)
  public static func eval(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Value.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> KeyspaceCommand<Value> {
    KeyspaceCommand(script: "EVAL", script, keys, args, "eval").at(fileID, line)
  }

  @_documentation(visibility: internal)
  public static func call(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Value.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> KeyspaceCommand<Value> {
    KeyspaceCommand(script: "FCALL", function, keys, args, "call").at(fileID, line)
  }
}

extension KeyspaceCommand {
  @_documentation(visibility: internal)
  public static func command(
    _ name: String, _ arguments: any KeyspaceBytes..., fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Reply {
    Self(KeyspaceRequest(name: name, arguments: arguments).at(fileID, line)) { $0 }
  }

  @_documentation(visibility: internal)
  public static func command<Command: CustomCommand>(
    _ command: Command, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Self where Command.Output == Value {
    try Self.command(_:)(command).at(fileID, line)
  }

  @_documentation(visibility: internal)
  public static func set(
    _ key: some KeyspaceBytes, to value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void {
    Self.set(_:to:expiresIn:)(key, value, lifetime).at(fileID, line)
  }

  @_documentation(visibility: internal)
  public static func set<Content: Encodable>(
    _ key: Key<Content>, to value: Content, expiresIn lifetime: Duration? = nil, coder: any ValueCoder,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Self where Value == Void {
    try Self.set(_:to:expiresIn:coder:)(key, value, lifetime, coder).at(fileID, line)
  }
}
