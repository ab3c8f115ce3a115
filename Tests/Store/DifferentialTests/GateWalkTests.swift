import TernDocuments
import TernNode
import TernQueryEngine
import TestSupport
import Testing

@testable import TernEngine

/// Sends every command of the table through every route, behind every gate that keeps data from clients.
///
/// Two nodes get the same calls. One has data and the other has none, so a reply that differs has shown data, whatever
/// the flags of its command say. `FollowerWalk` takes the table through a forwarding follower.
struct GateWalkTests {
  enum Gate: CaseIterable, Sendable {
    case notLeader, emptyStart, stale, loading, moved

    fileprivate func close(_ engine: Engine) {
      switch self {
      case .notLeader: engine.gates.insert(.notLeader)
      case .emptyStart: engine.gates.insert(.emptyStart)
      case .stale: engine.gates.insert(.stale)
      case .loading: engine.gates.insert(.loading)
      case .moved: engine.relocate(to: Relocation(addresses: ["there:1"]))
      }
    }
  }

  private typealias Words = [[UInt8]]

  private static let body: String = "return redis.pcall(unpack(ARGV))"
  private static let library: String = """
    #!lua name=routes
    local function relay(keys, words) return redis.pcall(unpack(words)) end
    redis.register_function{function_name='relay', callback=relay, flags={'allow-stale'}}
    redis.register_function{function_name='read', callback=relay, flags={'no-writes', 'allow-stale'}}
    """
  /// The words before a command. One more route is MULTI around each of these.
  private static let routes: [[String]] = [
    [], ["EVAL", body, "0"], ["EVAL", "#!lua flags=allow-stale,no-writes\n" + body, "0"], ["EVAL_RO", body, "0"],
    ["FCALL", "relay", "0"],
    ["FCALL_RO", "read", "0"],
  ]
  /// They report on the process, or change its role, users or settings. DEBUG has a test below, and INFO one in
  /// `UncommittedStateTests`.
  private static let leftOut: Set<String> = [
    "acl", "bgrewriteaof", "bgsave", "client", "commandlog", "config", "debug", "failover", "hello", "info", "lastsave",
    "latency",
    "memory|doctor", "memory|malloc-stats", "memory|stats", "monitor", "pfselftest", "psync", "replconf", "replicaof",
    "role", "save",
    "shutdown", "slaveof", "slowlog", "sync", "tern", "time", "command|docs", "lolwut",
  ]

  /// Calls that find the indexes and documents of `nodes`. Other commands of modules get random arguments.
  static let moduleCalls: [String: String] = [
    "ft.search": "FT.SEARCH i @t:{x}", "ft.aggregate": "FT.AGGREGATE j * GROUPBY 1 @t",
    "ft.tagvals": "FT.TAGVALS alias t",
    "ft.info": "FT.INFO j", "ft.explain": "FT.EXPLAIN i x", "ft.explaincli": "FT.EXPLAINCLI i x",
    "ft.create": "FT.CREATE k SCHEMA t TAG",
    "ft.alter": "FT.ALTER i SCHEMA ADD n NUMERIC", "ft.dropindex": "FT.DROPINDEX i DD", "ft.drop": "FT.DROP j",
    "ft.aliasadd": "FT.ALIASADD more i", "ft.aliasupdate": "FT.ALIASUPDATE alias j", "ft.aliasdel": "FT.ALIASDEL alias",
    "json.get": "JSON.GET json", "json.mget": "JSON.MGET json $", "json.arrlen": "JSON.ARRLEN json $.a",
    "json.del": "JSON.DEL json",
  ]

  private static func words(_ line: String) -> Words { words(line.split(separator: " ").map(String.init)) }
  private static func words(_ texts: [String]) -> Words { texts.map { Array($0.utf8) } }

  private static func targets(_ node: NodeUnderTest) -> [CommandWriter.Target] {
    node.core.engine.table.records.compactMap { record in
      let parent: String = record.fullName.split(separator: "|").first.map(String.init) ?? ""
      guard !record.hasSubcommands, leftOut.isDisjoint(with: [parent, record.fullName]) else { return nil }
      return CommandWriter.Target(
        spec: record.spec, name: record.fullName, group: parent.hasPrefix("x") ? .stream : record.spec.group)
    }
  }

  /// A node with data of all types under the names that `CommandWriter` uses, and an empty one.
  private static func nodes() throws -> [NodeUnderTest] {
    let nodes: [NodeUnderTest] = try (0..<2).map { _ in
      try NodeUnderTest(seed: 1, commands: NodeCommands.all + JSONCommands.all + SearchCommands.make())
    }
    for node in nodes {
      for line in ["FT.CREATE i SCHEMA t TAG", "FT.CREATE j ON JSON SCHEMA $.t AS t TAG", "FT.ALIASADD alias i"] {
        _ = node.ask(words(line))
      }
    }
    for line in ["HSET doc t x", #"JSON.SET json $ {"t":"x","a":[1]}"#] { _ = nodes[0].ask(words(line)) }
    let adding: Set<String> = ["set", "rpush", "hset", "sadd", "zadd", "xadd", "geoadd", "pfadd", "xgroup|create"]
    let writes: [CommandWriter.Target] = targets(nodes[0]).filter { adding.contains($0.name) }
    var writer: CommandWriter = CommandWriter(random: SplitMix64(seed: 1), payloads: [])
    for _ in 0..<400 { _ = nodes[0].ask(writer.write(writer.pick(writes))) }
    _ = nodes[0].ask("FUNCTION", "LOAD", "#!lua name=more\nredis.register_function('more', function() return 1 end)")
    for node in nodes {
      _ = node.ask("FUNCTION", "LOAD", library)
      // Otherwise the node would open the gates again.
      node.core.engine.settings.isCronPaused = true
      node.core.engine.settings.emptyStartText = "EMPTYSTART no"
    }
    return nodes
  }

  /// Uses a new connection, as commands subscribe, block or quit.
  private static func replies(_ node: NodeUnderTest, _ commands: [Words]) -> [UInt8] {
    let engine: Engine = node.core.engine
    let session: Session = engine.openSession(address: "127.0.0.1:1", localAddress: "127.0.0.1:2")
    defer { engine.closeSession(session) }
    commands.flatMap { RESPCommand.encode($0) }.withUnsafeBytes { _ = engine.execute(session, $0, now: engine.now) }
    return Array(session.reply.bytes)
  }

  /// The names of the commands that have shown data.
  private static func leaks(_ nodes: [NodeUnderTest], calls: Int = 2, of isWalked: (String) -> Bool = { _ in true })
    -> Set<String>
  {
    var writer: CommandWriter = CommandWriter(random: SplitMix64(seed: 2), payloads: [])
    var found: Set<String> = []
    for target in targets(nodes[0]) where isWalked(target.name) {
      for route in routes {
        for call in 0..<calls {
          let command: Words = words(route) + (moduleCalls[target.name].map(words) ?? writer.write(target))
          let commands: [Words] = call % 2 == 0 ? [command] : [words(["MULTI"]), command, words(["EXEC"])]
          if replies(nodes[0], commands) != replies(nodes[1], commands) { found.insert(target.name) }
        }
      }
    }
    return found
  }

  @Test(.long, arguments: Gate.allCases)
  func `no command shows or changes data behind a closed gate`(gate: Gate) throws {
    let nodes: [NodeUnderTest] = try Self.nodes()
    let changes: Int64 = nodes[0].core.engine.dirty
    for node in nodes { gate.close(node.core.engine) }
    #expect(Self.leaks(nodes) == [])
    #expect(nodes[0].core.engine.dirty == changes)
  }

  @Test func `with open gates the walk does see the data`() throws {
    #expect(Self.leaks(try Self.nodes(), calls: 1).count > 20)
    let queries: Set<String> = ["ft.search", "ft.aggregate", "ft.tagvals", "ft.info", "json.get"]
    #expect(Self.leaks(try Self.nodes(), calls: 1, of: queries.contains) == queries)
  }

  @Test func `no command of a module shows or changes keys that its user may not read`() throws {
    let nodes: [NodeUnderTest] = try Self.nodes()
    for node in nodes { _ = node.ask("ACL", "SETUSER", "default", "resetkeys", "~unused:*") }
    let changes: Int64 = nodes[0].core.engine.dirty
    #expect(Self.leaks(nodes) { $0.hasPrefix("ft.") || $0.hasPrefix("json.") } == [])
    #expect(nodes[0].core.engine.dirty == changes)
  }

  @Test(arguments: [Gate.notLeader, .emptyStart, .moved]) func `DEBUG shows no key behind a closed gate`(gate: Gate)
    throws
  {
    let nodes: [NodeUnderTest] = try Self.nodes()
    _ = nodes[0].ask("SET", "k", "v")
    for node in nodes { gate.close(node.core.engine) }
    for call in [
      ["OBJECT", "k"], ["DIGEST-VALUE", "k"], ["SDSLEN", "k"], ["LISTPACK", "k"], ["QUICKLIST", "k"], ["HTSTATS", "0"],
    ] {
      let commands: [Words] = [Self.words(["DEBUG"] + call)]
      #expect(Self.replies(nodes[0], commands) == Self.replies(nodes[1], commands), "\(call)")
    }
  }
}
