package import TernEngine

/// The commands of JSON documents. Source: https://redis.io/docs/latest/commands/?group=json
package enum JSONCommands {
  package static let all: [CommandSpec] = documents() + scalars() + containers()

  private static let module: Module = Module("ReJSON", version: 20_803, types: [JSONDocument.self])
  private static let path: CommandArgument = CommandArgument("path", .string)
  private static let optionalPath: CommandArgument = CommandArgument("path", .string, optional: true)
  private static let value: CommandArgument = CommandArgument("value", .string)
  private static let values: CommandArgument = CommandArgument("value", .string, multiple: true)
  private static let grows: CommandFlags = [.write, .denyOOM]
  private static let bySize: StaticString = "O(log N + M) for each match, with N siblings and a value of size M"

  @_optimize(none)
  private static func documents() -> [CommandSpec] {
    let condition: CommandArgument = CommandArgument(
      "condition",
      .oneOf([CommandArgument("nx", .pureToken, token: "NX"), CommandArgument("xx", .pureToken, token: "XX")]),
      optional: true)
    return [
      spec(
        "JSON.SET", -4, [grows, .direct], "Sets or adds the JSON value at a path.", cost: bySize,
        [.key, path, value, condition],
        DocumentWrites.set),
      spec(
        "JSON.MSET", -4, grows, "Sets JSON values in several keys, all or none.", cost: bySize, since: "2.6.0",
        keys: .rest([.readWrite, .access, .update], step: 3),
        [CommandArgument("triplet", .block([.key, path, value]), multiple: true)],
        DocumentWrites.setMany),
      spec(
        "JSON.MERGE", 4, grows, "Applies a JSON merge patch to the values at a path.", cost: bySize, since: "2.6.0",
        [.key, path, value],
        DocumentWrites.merge),
      spec(
        "JSON.DEL", -2, .write, "Deletes the JSON values at a path.", cost: bySize, [.key, optionalPath],
        DocumentWrites.delete),
      spec(
        "JSON.FORGET", -2, .write, "Deletes the JSON values at a path, as JSON.DEL.", cost: bySize,
        [.key, optionalPath],
        DocumentWrites.delete),
      spec(
        "JSON.CLEAR", -2, .write, "Empties the arrays and objects at a path, and sets its numbers to 0.", cost: bySize,
        since: "2.0.0",
        [.key, optionalPath], DocumentWrites.clear),
      spec(
        "JSON.GET", -2, [.readonly, .direct], "Returns the values at paths as JSON text.", cost: bySize,
        [
          .key, CommandArgument("indent", .string, token: "INDENT", optional: true),
          CommandArgument("newline", .string, token: "NEWLINE", optional: true),
          CommandArgument("space", .string, token: "SPACE", optional: true),
          CommandArgument("path", .string, optional: true, multiple: true),
        ], TextReads.get),
      spec(
        "JSON.MGET", -3, .readonly, "Returns the values at a path in several keys as JSON text.", cost: bySize,
        keys: .rest([.readOnly, .access], last: -2), [CommandArgument("key", .key, keySpec: 0, multiple: true), path],
        TextReads.getMany),
      spec(
        "JSON.RESP", -2, .readonly, "Returns the JSON values at a path as nested replies.", cost: bySize,
        [.key, optionalPath],
        ValueReads.resp),
      spec(
        "JSON.TYPE", -2, .readonly, "Returns the types of the JSON values at a path.", [.key, optionalPath],
        ValueReads.type),
      spec(
        "JSON.DEBUG", -2, .readonly, "With MEMORY, estimates the bytes of the JSON values at a path.",
        keys: .one([.readOnly, .access], at: 2),
        [
          CommandArgument("subcommand", .string), CommandArgument("key", .key, keySpec: 0, optional: true),
          optionalPath,
        ], ValueReads.debug),
    ]
  }

  @_optimize(none)
  private static func scalars() -> [CommandSpec] {
    let number: [CommandArgument] = [.key, path, CommandArgument("value", .double)]
    return [
      spec("JSON.NUMINCRBY", 4, .write, "Adds to the numbers at a path.", number, NumberWrites.add),
      spec("JSON.NUMMULTBY", 4, .write, "Multiplies the numbers at a path.", number, NumberWrites.multiply),
      spec("JSON.NUMPOWBY", 4, .write, "Raises the numbers at a path to a power.", number, NumberWrites.raise),
      spec(
        "JSON.TOGGLE", 3, .write, "Inverts the booleans at a path.", since: "2.0.0", [.key, path], ValueWrites.toggle),
      spec(
        "JSON.STRAPPEND", -3, grows, "Appends a JSON string to the strings at a path.", cost: bySize,
        [.key, optionalPath, value],
        ValueWrites.appendString),
      spec(
        "JSON.STRLEN", -2, .readonly, "Returns the lengths in bytes of the strings at a path.", [.key, optionalPath],
        ValueReads.stringLength),
    ]
  }

  @_optimize(none)
  private static func containers() -> [CommandSpec] {
    let start: CommandArgument = CommandArgument("start", .integer)
    let range: CommandArgument = CommandArgument(
      "range", .block([start, CommandArgument("stop", .integer, optional: true)]), optional: true)
    let place: CommandArgument = CommandArgument(
      "path", .block([path, CommandArgument("index", .integer, optional: true)]), optional: true)
    return [
      spec(
        "JSON.ARRAPPEND", -4, grows, "Appends JSON values to the arrays at a path.", cost: bySize,
        [.key, path, values], ValueWrites.append),
      spec(
        "JSON.ARRINSERT", -5, grows, "Inserts JSON values into the arrays at a path.", cost: bySize,
        [.key, path, CommandArgument("index", .integer), values], ValueWrites.insert),
      spec(
        "JSON.ARRPOP", -2, .write, "Removes and returns an element of the arrays at a path.", cost: bySize,
        [.key, place], ValueWrites.pop),
      spec(
        "JSON.ARRTRIM", 5, .write, "Keeps only a range of the arrays at a path.", cost: "O(N) in the removed elements",
        [.key, path, start, CommandArgument("stop", .integer)], ValueWrites.trim),
      spec(
        "JSON.ARRINDEX", -4, .readonly, "Finds a JSON value in the arrays at a path.",
        cost: "O(N) in the searched elements",
        [.key, path, value, range], ValueReads.index),
      spec(
        "JSON.ARRLEN", -2, .readonly, "Returns the lengths of the arrays at a path.", [.key, optionalPath],
        ValueReads.arrayLength),
      spec(
        "JSON.OBJKEYS", -2, .readonly, "Returns the names in the objects at a path.", cost: "O(N) in the names",
        [.key, optionalPath],
        ValueReads.names),
      spec(
        "JSON.OBJLEN", -2, .readonly, "Counts the members of the objects at a path.", [.key, optionalPath],
        ValueReads.objectLength),
    ]
  }

  @inline(never)
  private static func spec(
    _ name: StaticString, _ arity: Int, _ flags: CommandFlags, _ summary: StaticString,
    cost: StaticString = "O(log N) for each match, with N siblings", since: StaticString = "1.0.0",
    keys: KeySpec? = nil,
    _ arguments: [CommandArgument], _ handler: @escaping CommandSpec.Handler
  ) -> CommandSpec {
    let hasOnePath: Bool = keys == nil
    let write: CommandSpec.Handler = { call throws(CommandError) in
      try call.writeDocument(hasOnePath && call.count > 2 ? .path(call) : .any, handler)
    }
    return CommandSpec(
      name, arity: arity, flags: flags,
      keys: [keys ?? .one(flags.contains(.write) ? [.readWrite, .access, .update] : [.readOnly, .access])],
      categories: .json,
      group: .module(module), since: since, summary: summary, complexity: cost, arguments: arguments,
      handler: flags.contains(.write) ? write : handler)
  }
}
