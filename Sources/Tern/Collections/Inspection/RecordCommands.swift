internal import TernEngine
internal import TernIndex

/// RECORDS, with which Redis clients and the console read and edit the collections. Each instance reads with its own
/// types and indexes.
enum RecordCommands {
  static var all: [CommandSpec] {
    let name = CommandArgument("collection", .string)
    let parts: [CommandArgument] = [.init("field", .string), .init("operator", .string), .init("value", .string)]
    let conditions = CommandArgument("condition", .block(parts), optional: true, multiple: true)
    let skip = CommandArgument("skipunreadable", .pureToken, token: "SKIPUNREADABLE", optional: true)
    let directions: [CommandArgument] = [
      .init("asc", .pureToken, token: "ASC"), .init("desc", .pureToken, token: "DESC"),
    ]
    let order: [CommandArgument] = [.init("field", .string), .init("direction", .oneOf(directions), optional: true)]
    let paging: [CommandArgument] = [
      .init("order", .block(order), token: "SORTBY", optional: true, multiple: true, tokenRepeated: true),
      .init("count", .integer, token: "LIMIT", optional: true),
      .init("cursor", .string, token: "AFTER", optional: true),
      .init("withreferences", .pureToken, token: "WITHREFERENCES", optional: true),
    ]
    var subcommands: [CommandSpec] = [
      CommandSpec(
        "COLUMNS", arity: 3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Lists all fields in their declared order.",
        complexity: "O(1)", arguments: [name], handler: columns),
      CommandSpec(
        "SCAN", arity: -3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Finds records by any field, in steps.",
        complexity: "As RECORDS FIND for 1000 records", arguments: [name, conditions] + paging + [skip], handler: find),
      CommandSpec(
        "COUNT", arity: -3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Counts the records that meet conditions.",
        complexity: "O(log N) if one index serves all conditions, otherwise O(N)", arguments: [name, conditions, skip],
        handler: count),
      CommandSpec(
        "FIELDS", arity: 3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Describes the indexed fields of a collection.",
        complexity: "O(1)", arguments: [name], handler: fields),
      CommandSpec(
        "FIND", arity: -3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Returns a page of the records that meet conditions.",
        complexity: "O(log N + M) for M records if one index serves the conditions and the order, otherwise O(N)",
        arguments: [name, conditions] + paging + [skip], handler: find),
      CommandSpec(
        "HELP", arity: 2, flags: [.loading, .stale], group: .generic, since: "7.0.0", summary: "Lists the subcommands.",
        complexity: "O(1)", handler: help),
      CommandSpec(
        "LIST", arity: 2, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Lists the collections with their counts, versions and indexes.",
        complexity: "O(log N) for each collection",
        handler: list),
      CommandSpec(
        "PROBLEMS", arity: 3, flags: .readonly, group: .generic, since: "7.0.0",
        summary: "Lists unreadable records, duplicates and dangling references.", complexity: "O(N log N)",
        arguments: [name],
        handler: problems),
    ]
    subcommands += editing
    return [
      CommandSpec(
        "RECORDS", arity: -2, flags: [], group: .generic, since: "7.0.0",
        summary: "Inspects the program's collections of records.",
        complexity: "Depends on subcommand.",
        subcommands: subcommands + CallCommands.all + [ImportCommand.spec, OpenExports.spec])
    ]
  }

  // MARK: subcommands

  private static func list(_ call: Call) throws(CommandError) {
    try answer(call, about: try readableSchemas(call), shape: RESPValue.array) { try $0.summary(budget: &$2, in: $1) }
  }

  private static func fields(_ call: Call) throws(CommandError) {
    try answer(call, about: [try schema(call)]) { schema, _, _ in .array(schema.inspectedFields.map(\.reply)) }
  }

  private static func columns(_ call: Call) throws(CommandError) {
    try answer(call, about: [try schema(call)]) { schema, _, _ in
      let generated: String? = schema.generatedColumn
      return .array(schema.columns.map { $0.reply(isGenerated: $0.name == generated) })
    }
  }

  private static func find(_ call: Call) throws(CommandError) {
    let scans: Bool = call.is(1, "SCAN")
    let words: [[UInt8]] = try queryWords(call)
    try answer(call, about: [try schema(call)]) { schema, view, budget in
      let query = try WrittenQuery(
        words, fields: schema.inspectedFields, columns: scans ? schema.columns : [], hasPages: true)
      return try schema.page(of: query, budget: &budget, in: view)
    }
  }

  private static func count(_ call: Call) throws(CommandError) {
    let words: [[UInt8]] = try queryWords(call)
    try answer(call, about: [try schema(call)]) { schema, view, budget in
      try schema.count(
        of: WrittenQuery(words, fields: schema.inspectedFields, hasPages: false), budget: &budget, in: view)
    }
  }

  private static func problems(_ call: Call) throws(CommandError) {
    let schema: any InspectedSchema = try schema(call)
    // A dangling reference reveals that a key of another collection does not exist.
    for target in schema.referredCollections { try authorize(call, for: target) }
    try answer(call, about: [schema]) { schema, view, budget in
      guard budget == .max else { return nil }
      return .array(try schema.problems(in: view.complete()).map(\.reply))
    }
  }

  private static func help(_ call: Call) throws(CommandError) {
    call.reply.help(
      "RECORDS",
      [
        ("CALLS [CLUSTER] [LIMIT <count>]", ["Lists the places in the program's code whose calls take the most time."]),
        ("RESETCALLS [CLUSTER]", ["Clears the figures of CALLS."]),
        ("LIST", ["Lists the collections whose keys you may read, with their counts, versions and indexes."]),
        (
          "EXPORT <collection> [DECLARED] [WHERE <field> <operator> <value> ...] [AFTER <cursor>]",
          ["Returns a page of one snapshot. Used by tern-server --export."]
        ),
        ("IMPORT <collection> <name> <argument> ...", ["Stores a batch of rows. Used by tern-server --import."]),
        ("FIELDS <collection>", ["Describes the fields that conditions and orders can name."]),
        (
          """
          FIND <collection> [<condition> ...] [SORTBY <field> [ASC|DESC]] [LIMIT <count>] [AFTER <cursor>] \
          [WITHREFERENCES] [SKIPUNREADABLE]
          """,
          [
            "Returns a page of records, and the cursor for the next one.",
            "A condition is <field> <operator> <value>, such as: owner = ada, opened >= 2025-03-01, assignee != nil.",
            "The operators are \(Comparison.summary).",
          ]
        ),
        (
          "SCAN <collection> ...",
          ["As FIND, for any field and also with CONTAINS. Continue until 'next' is nil: a page may be empty."]
        ),
        ("COLUMNS <collection>", ["Lists all fields of the JSON, in their declared order."]),
        (
          "INSERT <collection> <json> [<json> ...]",
          ["Adds all records or none, and returns their keys. A missing id is generated."]
        ),
        ("UPSERT <collection> <json> [<json> ...]", ["As INSERT, but it replaces a record with the same id."]),
        ("UPDATE <collection> <id> <json> [IFEQ <stored>]", ["Changes a record, and keeps its lifetime."]),
        (
          "DELETE <collection> <id> [IFEQ <stored>]",
          ["Deletes a record, and applies the rules of those that refer to it."]
        ),
        ("PREVIEW <collection> <id>", ["Tells what DELETE would delete and change, or what prevents it."]),
        ("COUNT <collection> [<condition> ...] [SKIPUNREADABLE]", ["Counts the records that meet all conditions."]),
        (
          "PROBLEMS <collection>",
          ["Lists up to \(RecordProblem.countMax) unreadable records, duplicates and dangling references."]
        ),
      ])
  }

  // MARK: arguments and rights

  private static func queryWords(_ call: Call) throws(CommandError) -> [[UInt8]] {
    guard call.count - 3 <= WrittenQuery.wordsMax else {
      throw CommandError("ERR a query has at most \(WrittenQuery.wordsMax) words")
    }
    return (3..<call.count).map(call.bytes)
  }

  /// Sorted by name. Of several types that share a name, the one with the highest version counts, and then the one that
  /// was declared last.
  static func readableSchemas(_ call: Call) throws(CommandError) -> [any InspectedSchema] {
    guard call.session.databaseIndex == 0 else { throw CommandError(thrownBy: TernError.collectionOutsideDatabase0) }
    try CommandError.converting { try call.engine.checkFirstSync() }
    let rights: KeyFilter? = call.readableKeys
    var byName: [String: any InspectedSchema] = [:]
    for case let set as IndexSet in call.engine.derived.followers
    where rights?.allowsKeys(beginningWith: set.layout.prefix) != false {
      guard let schema = set.schema as? any InspectedSchema, schema.version >= byName[set.layout.name]?.version ?? .min
      else { continue }
      byName[set.layout.name] = schema
    }
    return byName.sorted { $0.key < $1.key }.map(\.value)
  }

  static func schema(_ call: Call) throws(CommandError) -> any InspectedSchema {
    let name: String = call.text(2)
    let known: [any InspectedSchema] = try readableSchemas(call)
    if let schema: any InspectedSchema = known.first(where: { $0.layout.name == name }) { return schema }
    try authorize(call, for: name)
    let choices: String = known.isEmpty ? "" : "; it has " + known.map(\.layout.name).joined(separator: ", ")
    throw CommandError("ERR this instance has no collection '\(printable(name.utf8))'\(choices)")
  }

  /// The right to some of the keys is not enough, since counts and cursors reveal the others.
  static func authorize(_ call: Call, for collection: String) throws(CommandError) {
    guard call.readableKeys?.allowsKeys(beginningWith: Array("\(collection):".utf8)) == false else { return }
    throw CommandError(
      "NOPERM this command needs the right to read all keys that match '\(printable(collection.utf8)):*'")
  }

  // MARK: running

  static var blocksTooLong: CommandError {
    CommandError(
      "ERR this command would block the node for too long: send it from a client, outside of MULTI and scripts")
  }

  /// Returns nil if it would have to read more records than the budget.
  private typealias Work = @Sendable (any InspectedSchema, IndexView, _ budget: inout Int) throws -> RESPValue?

  /// Runs `work` for each collection on one snapshot, without the lock. A caller that cannot wait for that gets a small
  /// budget.
  private static func answer(
    _ call: Call, about schemas: [any InspectedSchema],
    shape: @escaping @Sendable ([RESPValue]) -> RESPValue = { $0.first ?? .null },
    _ work: @escaping Work
  ) throws(CommandError) {
    @Sendable func result(isLocked: Bool, _ indexes: (any InspectedSchema) -> IndexView?) throws -> RESPValue {
      let parts: [RESPValue] = try schemas.map { schema in
        guard let view: IndexView = indexes(schema) else { throw schema.noIndexes }
        var budget: Int = isLocked ? schema.lockedBudget : .max
        guard let part: RESPValue = try DeepStack.run({ try work(schema, view, &budget) }) else { throw blocksTooLong }
        return part
      }
      return shape(parts)
    }
    let waits: Bool = call.readOnSnapshot { (snapshot, reply, _) throws(CommandError) in
      reply.value(
        try CommandError.converting {
          try result(isLocked: false) { IndexView(snapshot, schema: $0, now: snapshot.time) }
        })
      return .done
    }
    guard !waits else { return }
    call.reply.value(
      try CommandError.converting {
        try result(isLocked: true) { schema in IndexView(call.engine) { $0.schema === schema } }
      })
  }
}
