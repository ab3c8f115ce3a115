import Foundation
import TernDocuments
import TernEngine
import TernNode
import TernQueryEngine
import TestSupport

/// Sends every command of the table to the leader and to a follower, on the same data, and compares the replies.
struct FollowerWalk {
  private enum Route: CaseIterable {
    case alone, transaction, writingTransaction, subscribed

    var before: [String] {
      switch self {
      case .alone: []
      case .transaction: ["MULTI"]
      case .writingTransaction: ["MULTI", "DEL nothing"]
      case .subscribed: ["SUBSCRIBE walk"]
      }
    }

    var isQueued: Bool { before.first == "MULTI" }
  }

  /// They change the process, its peers or its users, end the replies of a connection, or take long.
  private static let leftOut: Set<String> = [
    "acl|deluser", "acl|setuser", "bgrewriteaof", "bgsave", "client|kill", "client|pause", "client|reply",
    "command|docs", "config|set",
    "config|rewrite", "debug", "failover", "migrate", "monitor", "pfdebug", "pfselftest", "psync", "quit", "replconf",
    "replicaof", "save",
    "shutdown", "slaveof", "sync", "tern",
  ]
  /// Two replies of one server differ, too.
  private static let varying: Set<String> = ["time", "lolwut", "ft.profile", "wait", "waitaof"]
  /// The manual names them: they abort a follower's transaction that writes.
  private static let inseparable: Set<String> = ["auth", "subscribe", "psubscribe", "ssubscribe"]
  private static let sha1 = Hex.text(SHA1.digest(Array("return(1)".utf8)))
  private static let calls: [String: String] = GateWalkTests.moduleCalls.merging([
    "eval": "EVAL return(2) 0", "evalsha": "EVALSHA \(sha1) 0", "evalsha_ro": "EVALSHA_RO \(sha1) 0",
    "script|load": "SCRIPT LOAD return(2)",
    "script|exists": "SCRIPT EXISTS \(sha1)", "script|show": "SCRIPT SHOW \(sha1)",
    "pubsub|numsub": "PUBSUB NUMSUB news",
    "pubsub|channels": "PUBSUB CHANNELS n*", "publish": "PUBLISH news a", "wait": "WAIT 0 0",
    "waitaof": "WAITAOF 0 0 0",
    "hello": "HELLO 3",
  ]) { $1 }
  private static let data = ["FLUSHALL", "SCRIPT LOAD return(1)", "HSET doc t x"]
  private static let moduleData = [
    "FT.CREATE i SCHEMA t TAG", "FT.CREATE j ON JSON SCHEMA $.t AS t TAG", "FT.ALIASADD alias i",
    #"JSON.SET json $ {"t":"x","a":[1]}"#,
  ]

  private let members: Members
  private let differences: MemberDifferences

  init(_ members: Members, except differences: MemberDifferences) {
    (self.members, self.differences) = (members, differences)
  }

  func mismatches() throws -> [String] {
    let node = try NodeUnderTest(seed: 1, commands: NodeCommands.all + JSONCommands.all + SearchCommands.make())
    let subscriber = try members.connect(to: 2)
    defer { withExtendedLifetime((node, subscriber)) {} }
    try subscriber.command("SUBSCRIBE", "news")
    let clients = try [0, 1].map(members.connect)
    var writer = CommandWriter(random: SplitMix64(seed: 1), payloads: [])
    var found: [String] = []
    for record in node.core.engine.table.records where !record.hasSubcommands {
      let name = record.fullName
      guard Self.leftOut.isDisjoint(with: [name, String(name.prefix { $0 != "|" })]) else { continue }
      let step = Step(
        1,
        Self.calls[name].map(Self.words) ?? writer.write(.init(spec: record.spec, name: name, group: record.spec.group))
      )
      // The conversations have the commands that wait.
      let mayWait = record.flags.contains(.blocking) && Self.calls[name] == nil
      for route in Route.allCases
      where !(route == .alone && mayWait) && !(route == .writingTransaction && Self.inseparable.contains(name)) {
        let replies = try clients.map { client in
          if route == .alone || route.isQueued && !record.flags.contains(.readonly) {
            try restoreData(withModules: name.contains("."))
          }
          return try self.replies(to: step, by: route, client)
        }
        guard !agree(replies[0], replies[1], step, route) else { continue }
        found.append("\(step.line.prefix(100)), \(route): \(replies.map { printable($0.joined().prefix(200)) })")
      }
    }
    return found
  }

  private static func words(_ line: String) -> [[UInt8]] { line.split(separator: " ").map { Array($0.utf8) } }

  private func restoreData(withModules: Bool) throws {
    let lines = Self.data.prefix(1) + (withModules ? Self.moduleData : []) + Self.data.dropFirst()
    _ = try members.controls[0].values(lines.map(Self.words))
  }

  private func replies(to step: Step, by route: Route, _ client: TestClient) throws -> [[UInt8]] {
    let after = (route.isQueued ? ["EXEC"] : []) + ["RESET", "ECHO walked"]
    client.write(
      (route.before.map(Self.words) + [step.words] + after.map(Self.words)).flatMap { RESPCommand.encode($0) })
    var replies: [[UInt8]] = []
    while case let reply = try client.reply(to: step.line), reply != Array("$6\r\nwalked\r\n".utf8) {
      replies.append(reply)
    }
    return replies
  }

  /// Where the contents may differ, the same replies must be errors.
  private func agree(_ first: [[UInt8]], _ second: [[UInt8]], _ step: Step, _ route: Route) -> Bool {
    func errors(_ replies: [[UInt8]]) -> [Bool] {
      replies.flatMap { route.isQueued ? Frame.elements($0) ?? [$0] : [$0] }.map(ReplyComparison.isError)
    }
    let isExact: Bool =
      switch ReplyRule.of(step) {
      case .exact, .skip: !differences.contains(step) && !Self.varying.contains(step.name) && step.word(1) != "genpass"
      default: false
      }
    return isExact || route == .subscribed ? first == second : errors(first) == errors(second)
  }
}
