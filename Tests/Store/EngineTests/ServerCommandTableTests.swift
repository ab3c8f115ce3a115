import TestSupport
import Testing

@testable import TernEngine
@testable import TernServerCommands

/// COMMAND for these families, compared with redis-server.
@Suite(.serialized)
struct ServerCommandTableTests {
  private static let families: [[CommandSpec]] = [
    ConnectionCommands.all, ClientCommands.all, PubSubCommands.all, TransactionCommands.all, IntrospectionCommands.all,
    ServerCommands.all + AccessCommands.all,
    SlowlogCommands.all, DebugCommands.all,
  ]
  @Test func `new names may be alike at both ends, and the declared ones stay known to the log`() throws {
    func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }
    let table = CommandTable(
      Self.families.flatMap { $0 },
      renames: [
        (bytes("PING"), bytes("company-ping-suffix12")), (bytes("echo"), bytes("company-echo-suffix12")),
        (bytes("PUBLISH"), []),
        (bytes("DEBUG"), bytes("echo")),
      ])
    let known: [String: String?] = [
      "COMPANY-ping-suffix12": "ping", "company-echo-suffix12": "echo", "company-none-suffix12": nil, "echo": "debug",
      "ping": nil,
      "debug": nil, "publish": nil, "multi": "multi",
    ]
    for (name, expected) in known { #expect(table.find(name)?.pointee.fullName == expected, "\(name)") }
    for name in ["ping", "echo", "debug", "publish", "multi"] {
      #expect(table.find(declared: name)?.pointee.fullName == name)
    }
    let listed = table.topLevel.map { table.records[$0].fullName }
    #expect(listed.contains("ping") && !listed.contains("publish"))
  }

  private static var names: [String] { families.flatMap { $0 }.map { "\($0.name)".lowercased() } }

  /// Sets in a fixed order, so that they can be compared.
  private func sorted(_ value: RESPValue) -> [String] { (value.elements ?? []).map { "\($0)" }.sorted() }

  @Test func `no subcommand of the real server is missing but those that are left out on purpose`() throws {
    let link = try RedisServer().connect()
    let client = ServerTestEngine().connect()
    for name in Self.names {
      let real = try link.command(["COMMAND", "LIST", "FILTERBY", "PATTERN", name + "|*"]).elements ?? []
      let own = client.send("COMMAND", "LIST", "FILTERBY", "PATTERN", name + "|*").elements ?? []
      let missing = Set(real.compactMap(\.text)).subtracting(own.compactMap(\.text))
      #expect(missing.isSubset(of: ["latency|histogram"]), "\(name): \(missing)")
    }
  }

  @Test func `the forms of COMMAND, right and wrong`() throws {
    let link = try RedisServer().connect()
    let client = ServerTestEngine().connect()
    let lines = [
      "COMMAND NOSUCH", "COMMAND COUNT x", "COMMAND INFO nosuch", "COMMAND INFO nosuch|x", "COMMAND INFO client|nosuch",
      "COMMAND INFO client|id CLIENT|ID", "COMMAND DOCS nosuch", "COMMAND LIST foo", "COMMAND LIST FILTERBY foo x",
      "COMMAND LIST FILTERBY PATTERN", "COMMAND LIST FILTERBY ACLCAT nosuch",
      "COMMAND LIST FILTERBY ACLCAT @transaction",
      "COMMAND LIST FILTERBY MODULE x", "COMMAND LIST FILTERBY PATTERN ech*", "COMMAND LIST FILTERBY PATTERN ECH*",
      "COMMAND GETKEYS nosuch x", "COMMAND GETKEYS get a", "COMMAND GETKEYS get a b", "COMMAND GETKEYS ping x",
      "COMMAND GETKEYS watch a b c", "COMMAND GETKEYS publish a b", "COMMAND GETKEYS spublish a b",
      "COMMAND GETKEYS ssubscribe a b",
      "COMMAND GETKEYS set a", "COMMAND GETKEYS client id", "COMMAND GETKEYS client|id x",
      "COMMAND GETKEYSANDFLAGS get a",
      "COMMAND GETKEYSANDFLAGS set a b", "COMMAND GETKEYSANDFLAGS set a b GET", "COMMAND GETKEYSANDFLAGS watch a b",
      "COMMAND GETKEYSANDFLAGS ping x", "HELLO 3", "COMMAND INFO nosuch", "COMMAND GETKEYSANDFLAGS set a b",
      "COMMAND DOCS nosuch",
      "COMMAND LIST FILTERBY PATTERN ech*",
    ]
    for line in lines {
      let words = line.split(separator: " ").map(String.init)
      let own = client.sendAll(words.map { Array($0.utf8) }).first
      let real = try link.command(words)
      if line.hasPrefix("HELLO") { continue }
      #expect(own == real, "\(line)")
    }
    let transactions = client.send("COMMAND", "LIST", "FILTERBY", "ACLCAT", "transaction")
    #expect(sorted(transactions) == sorted(try link.command(["COMMAND", "LIST", "FILTERBY", "ACLCAT", "transaction"])))
  }

  @Test func `keys are found by keyword, by count and in steps`() {
    func find(_ keys: [KeySpec], _ words: String) -> [Int] {
      let spec = CommandSpec(
        "X", arity: -1, flags: [], keys: keys, group: .generic, since: "1", summary: "", complexity: ""
      ) { _ throws(CommandError) in }
      let arguments = words.split(separator: " ").map { Array($0.utf8) }
      let flat = arguments.flatMap { $0 }
      return flat.withUnsafeBytes { bytes in
        guard let base = bytes.baseAddress else { return [] }
        var offset = 0
        let views = arguments.map { argument in
          defer { offset += argument.count }
          return ArgumentView(base + offset, argument.count)
        }
        return views.withUnsafeBufferPointer { KeyReference.find(spec, $0.baseAddress!, $0.count).map(\.index) }
      }
    }
    #expect(find([.rest([], step: 2)], "mset a 1 b 2") == [1, 3])
    #expect(find([.rest([], last: -2)], "blpop a b 0") == [1, 2])
    #expect(
      find(
        [KeySpec([], begin: .keyword("STREAMS", startFrom: 1), find: .range(last: -1, step: 1, limit: 2))],
        "xread count 1 streams a b 0 0") == [4, 5])
    #expect(
      find(
        [KeySpec([], begin: .keyword("KEYS", startFrom: -2), find: .range(last: -1, step: 1, limit: 0))],
        "migrate h 1 x 0 5 keys a b") == [7, 8])
    let counted = [KeySpec([], begin: .index(2), find: .keyCount(at: 0, first: 1, step: 1))]
    #expect(find(counted, "eval s 2 a b c") == [3, 4])
    #expect(find(counted, "eval s 99 a b").isEmpty)
    #expect(find(counted, "eval s -1 a b").isEmpty)
    #expect(find(counted, "eval s 9223372036854775807 a b").isEmpty)
    #expect(find(counted, "eval s").isEmpty)
  }
}
