package import TernEngine

/// The commands of indexes and queries. Source: https://redis.io/docs/latest/commands/?group=search
///
/// An index is not a key, so they declare none. Each needs the right to read all keys with the index's prefixes.
package enum SearchCommands {
  private static let module: Module = Module("search", version: 21_005, definitions: IndexFile.self)

  /// Commands of Redis's module that are refused by name.
  package static let unsupported: [StaticString] = [
    "FT.SUGADD", "FT.SUGGET", "FT.SUGDEL", "FT.SUGLEN", "FT.SYNUPDATE", "FT.SYNDUMP", "FT.SPELLCHECK", "FT.DICTADD",
    "FT.DICTDEL",
    "FT.DICTDUMP", "FT.PROFILE", "FT.HYBRID", "FT.ADD", "FT.DEL", "FT.GET", "FT.MGET",
  ]

  /// Each node needs its own, as they share its cursors and settings.
  @_optimize(none)
  package static func make() -> [CommandSpec] {
    let state: SearchState = SearchState()
    return queries(state) + definitions(state) + replays(state)
      + unsupported.map { name in
        spec(name, -1, [.systemCommand], "Not supported.", "O(1)", []) { _ throws(CommandError) in
          // Libraries detect a missing feature by the first words.
          throw CommandError("ERR unknown command '\(name)': it is not supported by Tern's search")
        }
      }
  }

  private static let index: CommandArgument = CommandArgument("index", .string)
  private static let alias: CommandArgument = CommandArgument("alias", .string)
  private static let query: [CommandArgument] = [
    index, CommandArgument("query", .string), CommandArgument("option", .string, optional: true, multiple: true),
  ]

  @_optimize(none)
  private static func queries(_ state: SearchState) -> [CommandSpec] {
    let cursor: [CommandArgument] = [index, CommandArgument("cursor_id", .integer)]
    let perHit: StaticString = "O(N) in the documents that its most selective part matches"
    let read: CommandSpec = spec(
      "READ", -4, [.readonly, .prefersLeader], "Returns the next rows of a cursor.", "O(N) in the rows",
      cursor + [CommandArgument("count", .integer, token: "COUNT", optional: true)]
    ) { call throws(CommandError) in try AggregateCommands.cursor(call, state) }
    let option: CommandArgument = CommandArgument("option", .string)
    var set: CommandSpec = spec(
      "SET", 4, [.noScript], "Changes a setting of search on this node.", "O(1)",
      [option, CommandArgument("value", .string)], state.set)
    set.categories.formUnion([.admin, .dangerous])
    var list: CommandSpec = spec(
      "FT._LIST", 1, [.readonly], "Lists the indexes.", "O(N) in the indexes", [], IndexCommands.list)
    list.categories.insert(.admin)
    return [
      spec("FT.SEARCH", -2, [.readonly], "Finds the documents that match a query.", perHit, query) {
        call throws(CommandError) in
        try SearchRequest.answer(call, state)
      },
      spec(
        "FT.AGGREGATE", -2, [.readonly, .prefersLeader],
        "Groups, computes and sorts values of the documents that match a query.", perHit,
        query
      ) { call throws(CommandError) in
        try AggregateCommands.aggregate(call, state)
      },
      container(
        "FT.CURSOR", "Reads and removes the cursors of aggregations.",
        [read, spec("DEL", 4, [.readonly, .prefersLeader], "Removes a cursor.", "O(1)", cursor, read.handler)]),
      spec(
        "FT.TAGVALS", 3, [.readonly], "Lists the tags of a field.", "O(N) in the tags",
        [index, CommandArgument("field_name", .string)]
      ) { call throws(CommandError) in
        try AggregateCommands.tagValues(call, state)
      },
      spec("FT.EXPLAIN", -3, [.readonly], "Shows how a query is understood.", "O(1)", query) {
        call throws(CommandError) in
        try QueryOutline.answer(call, state, asLines: false)
      },
      spec("FT.EXPLAINCLI", -3, [.readonly], "Shows how a query is understood, as a list of lines.", "O(1)", query) {
        call throws(CommandError) in
        try QueryOutline.answer(call, state, asLines: true)
      },
      // As in Redis 8, `@read` does not grant it.
      spec("FT.INFO", 2, [.showsData], "Describes an index.", "O(1)", [index]) { call throws(CommandError) in
        try IndexReport.answer(call, state)
      },
      list,
      container(
        "FT.CONFIG", "Reads and changes the settings of search.",
        [spec("GET", 3, [], "Returns settings of search.", "O(1)", [option], state.get), set]),
    ]
  }

  @_optimize(none)
  private static func definitions(_ state: SearchState) -> [CommandSpec] {
    let words: [CommandArgument] = [index, CommandArgument("definition", .string, multiple: true)]
    let build: StaticString = "O(1); existing keys are indexed in the background"
    func drop(_ name: StaticString, _ summary: StaticString, _ option: StaticString, deletes: Bool) -> CommandSpec {
      let arguments: [CommandArgument] = [
        index, CommandArgument(deletes ? "keep_docs" : "dd", .pureToken, token: option, optional: true),
      ]
      var spec: CommandSpec = spec(name, -2, [.write], summary, "O(1), or O(N) in the deleted documents", arguments) {
        call throws(CommandError) in
        try IndexCommands.drop(call, deletes: deletes, isRepeatable: false, state)
      }
      spec.categories.insert(.dangerous)
      return spec
    }
    return [
      spec("FT.CREATE", -3, [.write, .denyOOM], "Creates an index of hashes or JSON documents.", build, words) {
        call throws(CommandError) in
        try IndexCommands.create(call, isRepeatable: false)
      },
      spec("FT.ALTER", -5, [.write, .denyOOM], "Adds fields to an index.", build, words) { call throws(CommandError) in
        try IndexCommands.alter(call, isRepeatable: false)
      },
      drop("FT.DROPINDEX", "Removes an index, and with DD its documents.", "DD", deletes: false),
      drop("FT.DROP", "Removes an index and, without KEEPDOCS, its documents.", "KEEPDOCS", deletes: true),
      spec(
        "FT.ALIASADD", 3, [.write, .denyOOM], "Gives an index another name.", "O(1)", [alias, index], change(.add)),
      spec(
        "FT.ALIASUPDATE", 3, [.write, .denyOOM], "Makes an alias refer to an index.", "O(1)", [alias, index],
        change(.update)),
      spec("FT.ALIASDEL", 2, [.write], "Removes an alias.", "O(1)", [alias], change(.remove)),
    ]
  }

  /// The forms in the log.
  @_optimize(none)
  private static func replays(_ state: SearchState) -> [CommandSpec] {
    func replay(_ name: StaticString, _ arity: Int, _ flags: CommandFlags, _ handler: @escaping CommandSpec.Handler)
      -> CommandSpec
    {
      var spec: CommandSpec = spec(
        name, arity, flags.union([.write, .systemCommand]), "Repeats a change of an index on a replica.", "O(1)", [],
        handler)
      spec.categories.insert(.dangerous)
      return spec
    }
    return [
      replay("FT._CREATEIFNX", -3, .denyOOM) { call throws(CommandError) in
        try IndexCommands.create(call, isRepeatable: true)
      },
      replay("FT._ALTERIFNX", -5, .denyOOM) { call throws(CommandError) in
        try IndexCommands.alter(call, isRepeatable: true)
      },
      replay("FT._DROPINDEXIFX", -2, []) { call throws(CommandError) in
        try IndexCommands.drop(call, deletes: false, isRepeatable: true, state)
      },
      replay("FT._DROPIFX", -2, []) { call throws(CommandError) in
        try IndexCommands.drop(call, deletes: true, isRepeatable: true, state)
      },
      replay("FT._ALIASADDIFNX", 3, .denyOOM, change(.addIfAbsent)),
      replay("FT._ALIASDELIFX", 2, [], change(.removeIfPresent)),
    ]
  }

  private static func change(_ change: IndexCommands.AliasChange) -> CommandSpec.Handler {
    { call throws(CommandError) in try IndexCommands.alias(call, change) }
  }

  private static func container(_ name: StaticString, _ summary: StaticString, _ subcommands: [CommandSpec])
    -> CommandSpec
  {
    CommandSpec(
      name, arity: -2, flags: [], group: .module(module), since: "1.0.0", summary: summary,
      complexity: "Depends on subcommand.",
      subcommands: subcommands)
  }

  @inline(never)
  private static func spec(
    _ name: StaticString, _ arity: Int, _ flags: CommandFlags, _ summary: StaticString, _ complexity: StaticString,
    _ arguments: [CommandArgument],
    _ handler: @escaping CommandSpec.Handler
  ) -> CommandSpec {
    CommandSpec(
      name, arity: arity, flags: flags, categories: .search, group: .module(module), since: "1.0.0", summary: summary,
      complexity: complexity,
      arguments: arguments, handler: handler)
  }
}
