import Testing

@testable import TernEngine

/// Compares the short way through dispatch, which most commands of restricted users take, with all of their rules.
struct CompiledRightsTests {
  private static let rules = [
    "~app:* +@all", "~app:* ~cart:* -@all +get +set", "%R~app:* %W~cart:* +@all", "~* +@read", "~app:?? +@all",
    "~name +get",
    "resetkeys +@all",
    "~a* ~b* ~c* ~d* ~e* ~f* +@all", "~app:* +@all resetchannels &news", "~app:* +get (~cart:* +set)",
    "allkeys +@all -get",
    "~an:application:whose:prefix:is:longer:than:most* +@all",
  ]
  private static let keys = [
    "", "app:", "app:1", "app:12", "cart:7", "name", "names", "f1", "news",
    "an:application:whose:prefix:is:longer:than:most:1",
  ]
  private static let commands: [(words: [String], isKeyed: Bool)] = [
    (["GET", "K"], true), (["DEL", "K"], true), (["DEL", "K", "app:1"], false),
    (["SET", "K", "v"], true), (["INCR", "K"], true), (["EXISTS", "K"], false), (["MGET", "K", "app:1"], false),
    (["PUBLISH", "K", "m"], false), (["PING"], false), (["DBSIZE"], false),
  ]

  @Test(arguments: rules) func `it allows what all rules allow, and no more`(rules: String) throws {
    let engine = ServerTestEngine().engine
    let table = engine.table
    var rights = UserRights(table, allChannels: true)
    let words = AccessControl.joinSelectors(rules.split(separator: " ").map { Array($0.utf8) }).rules
    for rule in words { try rights.apply(rule, table, allChannels: true) }
    let user = User(name: Array("u".utf8), rights: rights, table)
    let session = engine.openSession(address: "", localAddress: "")
    let hasSimplePatterns = rules.hasPrefix("~app:* ") && !rules.contains("(")
    for key in Self.keys {
      for command in Self.commands {
        let arguments = command.words.map { Array(($0 == "K" ? key : $0).utf8) }
        let record = try #require(table.find(command.words[0]))
        withCall(engine, session, record, arguments) { call in
          let isAllowed = user.denial(of: call) == nil
          let isKnown = user.compiledRights.allow(record, call.arguments, call.count)
          #expect(isAllowed || !isKnown, "\(command.words[0]) '\(key)'")
          if hasSimplePatterns, command.isKeyed { #expect(isKnown == isAllowed, "\(command.words[0]) '\(key)'") }
        }
      }
    }
  }

  private func withCall(
    _ engine: Engine, _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>, _ words: [[UInt8]],
    _ body: (Call) -> Void
  ) {
    Array(words.joined()).withUnsafeBytes { bytes in
      var next = bytes.baseAddress ?? emptyBytes
      let views = words.map { word in
        defer { next += word.count }
        return ArgumentView(next, word.count)
      }
      views.withUnsafeBufferPointer { views in
        guard let first = views.baseAddress else { return }
        body(
          Call(
            engine: engine, session: session, command: record, arguments: first, count: views.count, firstHash: 0,
            reply: session.reply))
      }
    }
  }

  @Test func `changed rules count at the next command`() {
    let server = ServerTestEngine()
    let admin = server.connect()
    let client = server.connect()
    admin.send("ACL", "SETUSER", "u", "on", "nopass", "~app:*", "+@all")
    client.send("AUTH", "u", "any")
    #expect(client.send("SET", "app:1", "v") == okReply)
    #expect(client.text("SET", "other", "v").hasPrefix("NOPERM"))
    admin.send("ACL", "SETUSER", "u", "-set", "~other")
    #expect(client.text("SET", "app:1", "v").hasPrefix("NOPERM"))
    #expect(client.send("GET", "other") == .null)
    admin.send("ACL", "SETUSER", "u", "resetkeys")
    #expect(client.text("GET", "app:1").hasPrefix("NOPERM"))
  }
}
