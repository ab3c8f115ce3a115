/// Commands that compare a string before they act: DELIFEQ of Valkey 9, and DELEX and DIGEST of Redis 8.4.
extension StringCommands {
  /// The conditions on a key's value that SET and DELEX share.
  static let valueConditions = [
    CommandArgument("comparison-value", .string, token: "IFEQ", since: "8.4.0"),
    CommandArgument("ifne-value", .string, token: "IFNE", since: "8.4.0"),
    CommandArgument("ifdeq-digest", .string, token: "IFDEQ", since: "8.4.0"),
    CommandArgument("ifdne-digest", .string, token: "IFDNE", since: "8.4.0"),
  ]

  static let delifeqSpec = CommandSpec(
    "DELIFEQ", arity: 3, flags: [.write, .fast],
    keys: [.one([.remove, .delete])],
    categories: [.string], group: .string, since: "9.0.0",
    summary: "Removes a key if it holds the string that is given.", complexity: "O(1)",
    arguments: [
      .key,
      CommandArgument("value", .string),
    ],
    handler: deleteIfEqual)

  static let delexSpec = CommandSpec(
    "DELEX", arity: -2, flags: [.write, .fast],
    keys: [.one([.readWrite, .delete, .variableFlags], notes: "reads only with a condition")],
    categories: [.string], group: .string, since: "8.4.0",
    summary: "Removes a key, if its string or the digest of it is as required.",
    complexity: "O(1); O(N) in the string's bytes with `IFDEQ` and `IFDNE`",
    arguments: [.key, CommandArgument("condition", .oneOf(valueConditions), optional: true)],
    handler: deleteConditionally)

  static let digestSpec = CommandSpec(
    "DIGEST", arity: 2, flags: [.readonly, .fast],
    keys: [.one([.readOnly, .access])],
    categories: [.string], group: .string, since: "8.4.0",
    summary: "Returns a hash of the string at a key, for `IFDEQ` and `IFDNE`.",
    complexity: "O(N) in the string's bytes",
    arguments: [.key],
    handler: digest)

  /// The condition in argument `index`, with the value after it; nil if it is another word.
  static func valueCondition(_ call: Call, _ index: Int) -> StringCondition? {
    guard index + 1 < call.count else { return nil }
    let value = call[index + 1].buffer
    if call.is(index, "IFEQ") { return .equal(value) }
    if call.is(index, "IFNE") { return .notEqual(value) }
    if call.is(index, "IFDEQ") { return .digest(value) }
    if call.is(index, "IFDNE") { return .notDigest(value) }
    return nil
  }

  static func deleteIfEqual(_ call: Call) throws(CommandError) {
    let key = call.key(1)
    let isEqual = try call.database.meets(key, .equal(call[2].buffer)) ?? false
    call.reply.integer(isEqual && call.database.remove(key) ? 1 : 0)
  }

  static func deleteConditionally(_ call: Call) throws(CommandError) {
    let key = call.key(1)
    guard call.count > 2 else { return call.reply.integer(call.database.remove(key) ? 1 : 0) }
    guard call.count == 4 else { throw .wrongArity(call.name) }
    guard let condition = valueCondition(call, 2) else {
      throw CommandError("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")
    }
    let isMet = try call.database.meets(
      key, condition, or: CommandError("ERR Key should be of string type if conditions are specified"))
    call.reply.integer(isMet == true && call.database.remove(key) ? 1 : 0)
  }

  static func digest(_ call: Call) throws(CommandError) {
    guard let entry = try call.database.stringEntry(call.key(1)) else { return call.reply.null() }
    call.reply.bulk(StringDigest.of(entry))
  }
}
