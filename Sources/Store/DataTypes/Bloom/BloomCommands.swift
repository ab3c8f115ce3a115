internal import TernEngine

/// Commands that tell whether an item was probably seen before, in a few bits per item. Source:
/// https://redis.io/docs/latest/commands/?group=bf
enum BloomCommands {
  private static let module: Module = Module("bf", version: 20_802, types: [BloomFilter.self])
  private static let item: CommandArgument = CommandArgument("item", .string)
  private static let items: CommandArgument = CommandArgument("item", .string, multiple: true)
  private static let expansion: CommandArgument = CommandArgument(
    "expansion", .integer, token: "EXPANSION", optional: true)
  private static let nonscaling: CommandArgument = CommandArgument(
    "nonscaling", .pureToken, token: "NONSCALING", optional: true)
  private static let cursor: CommandArgument = CommandArgument("iterator", .integer)
  private static let perItem: StaticString = "O(k) for each item, with k hashes"

  static let all: [CommandSpec] = [
    spec(
      "BF.RESERVE", -4, [.write, .denyOOM], "Creates an empty Bloom filter.", "O(1)",
      [CommandArgument("error_rate", .double), CommandArgument("capacity", .integer), expansion, nonscaling], reserve),
    spec(
      "BF.ADD", 3, [.write, .denyOOM, .fast], "Adds an item to a Bloom filter, which is created if needed.", perItem,
      [item], add),
    spec(
      "BF.MADD", -3, [.write, .denyOOM, .fast], "Adds items to a Bloom filter, which is created if needed.", perItem,
      [items], addMany),
    spec(
      "BF.INSERT", -4, [.write, .denyOOM],
      "Adds items to a Bloom filter, which is created with these options if needed.", perItem,
      [
        CommandArgument("capacity", .integer, token: "CAPACITY", optional: true),
        CommandArgument("error", .double, token: "ERROR", optional: true), expansion,
        CommandArgument("nocreate", .pureToken, token: "NOCREATE", optional: true), nonscaling,
        CommandArgument("items", .string, token: "ITEMS", multiple: true),
      ], insert),
    spec(
      "BF.EXISTS", 3, [.readonly, .fast], "Tells whether an item may have been added to a Bloom filter.", perItem,
      [item], exists),
    spec(
      "BF.MEXISTS", -3, [.readonly, .fast], "Tells which items may have been added to a Bloom filter.", perItem,
      [items], existMany),
    spec(
      "BF.CARD", 2, [.readonly, .fast], "Counts the items that a Bloom filter has taken as new.", "O(1)", [], count),
    spec(
      "BF.INFO", -2, [.readonly, .fast], "Describes a Bloom filter.", "O(1)",
      [
        CommandArgument(
          "single_value",
          .oneOf([
            CommandArgument("capacity", .pureToken, token: "CAPACITY"),
            CommandArgument("size", .pureToken, token: "SIZE"),
            CommandArgument("filters", .pureToken, token: "FILTERS"),
            CommandArgument("items", .pureToken, token: "ITEMS"),
            CommandArgument("expansion", .pureToken, token: "EXPANSION"),
          ]), optional: true)
      ], info),
    spec(
      "BF.DEBUG", 2, [.readonly], "Describes the sub-filters of a Bloom filter.", "O(N) in the sub-filters", [], debug),
    spec(
      "BF.SCANDUMP", 3, [.readonly], "Returns the next chunk of a Bloom filter.", "O(N) in the chunk's size", [cursor],
      scanDump),
    spec(
      "BF.LOADCHUNK", 4, [.write, .denyOOM], "Restores a chunk that BF.SCANDUMP has returned.",
      "O(N) in the chunk's size",
      [cursor, CommandArgument("data", .string)], loadChunk),
  ]

  private static func spec(
    _ name: StaticString, _ arity: Int, _ flags: CommandFlags, _ summary: StaticString, _ complexity: StaticString,
    _ arguments: [CommandArgument], _ handler: @escaping CommandSpec.Handler
  ) -> CommandSpec {
    CommandSpec(
      name, arity: arity, flags: flags,
      keys: [.one(flags.contains(.write) ? [.readWrite, .access, .update] : [.readOnly, .access])],
      group: .module(module), since: "1.0.0", summary: summary, complexity: complexity, arguments: [.key] + arguments,
      handler: handler)
  }
}
