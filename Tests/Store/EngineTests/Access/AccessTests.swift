import Testing

@testable import TernEngine

/// The rights of users, and the errors for what they may not do.
struct AccessTests {
  private let server = ServerTestEngine()
  private let admin: ServerTestClient

  init() { admin = server.connect() }

  /// A client that has logged in as a user with these rules.
  private func client(_ rules: String, name: String = "ada") -> ServerTestClient {
    let words = ["ACL", "SETUSER", name, "on", ">p"] + rules.split(separator: " ").map(String.init)
    #expect(admin.sendAll(words.map { Array($0.utf8) }) == [okReply])
    let client = server.connect()
    #expect(client.send("AUTH", name, "p") == okReply)
    return client
  }

  private let noKey = "NOPERM No permissions to access a key"
  private let noChannel = "NOPERM No permissions to access a channel"
  private func noCommand(_ command: String) -> String {
    "NOPERM User ada has no permissions to run the '\(command)' command"
  }

  @Test func `a command, a subcommand or a first argument is allowed or not`() {
    let ada = client("+get ~* +client|id +select|0")
    #expect(ada.send("GET", "k") == .null)
    #expect(ada.text("SET", "k", "v") == noCommand("set"))
    #expect(ada.text("CLIENT", "LIST") == noCommand("client|list"))
    #expect(ada.send("CLIENT", "ID") == .integer(ada.session.id))
    #expect(ada.send("SELECT", "0") == okReply)
    #expect(ada.text("SELECT", "1") == noCommand("select"))
    #expect(ada.send("RESET") == .simpleString(Array("RESET".utf8)))
    #expect(ada.send("SET", "k", "v") == okReply)
  }

  @Test func `rights to keys depend on how the command uses them`() {
    let ada = client("+@all %R~r* %W~w* ~b*")
    #expect(ada.send("SET", "w", "v") == okReply)
    #expect(ada.text("GET", "w") == noKey)
    #expect(ada.text("SET", "w", "v", "GET") == noKey)
    #expect(ada.text("SET", "r", "v") == noKey)
    #expect(ada.send("COPY", "r", "w") == .integer(0))
    #expect(ada.text("COPY", "w", "r") == noKey)
    #expect(ada.text("MGET", "r1", "b1", "w1") == noKey)
    #expect(ada.text("SORT", "r", "BY", "x*") == "ERR BY option of SORT denied due to insufficient ACL permissions.")
    #expect(ada.text("EVAL", "return 1", "1", "r") == noKey)
    #expect(ada.send("EVAL_RO", "return 1", "1", "r") == .integer(1))
    #expect(ada.send("TYPE", "w") == .simpleString(Array("string".utf8)))
  }

  @Test(arguments: [
    "SORT l STORE get STORE secret", "GEORADIUS k 0 0 1 km STORE ok STORE secret",
    "GEORADIUSBYMEMBER k m 1 km STORE ok STOREDIST secret",
    "XREADGROUP COUNT 1 GROUP STREAMS k STREAMS secret >", "XREAD COUNT 1 STREAMS secret 0",
    "PFMERGE secret",
  ])
  func `no spelling of a command hides the key that it uses`(command: String) {
    let ada = client("+@all ~l ~k ~ok ~get ~streams ~STREAMS")
    admin.send("RPUSH", "l", "1")
    admin.send("GEOADD", "k", "0", "0", "m")
    let reply = ada.sendAll(command.split(separator: " ").map { Array($0.utf8) }).first?.text
    #expect(reply == noKey)
    #expect(admin.send("EXISTS", "secret") == .integer(0))
  }

  @Test func `one set of rules must allow the whole command`() {
    let ada = client("+get ~a (+set ~b) (+mget ~c ~d)")
    #expect(ada.send("SET", "b", "v") == okReply)
    #expect(ada.text("SET", "a", "v") == noKey)
    #expect(ada.text("GET", "b") == noKey)
    #expect(ada.text("MGET", "c", "a") == noKey)
    #expect(ada.text("DEL", "a") == noCommand("del"))
  }

  @Test func `channels are allowed to publishers and listeners, patterns only as they are written`() {
    let ada = client("+@all ~* resetchannels &news:*")
    #expect(ada.send("PUBLISH", "news:a", "x") == .integer(0))
    #expect(ada.text("PUBLISH", "chat", "x") == noChannel)
    #expect(ada.text("SUBSCRIBE", "news:a", "chat") == noChannel)
    #expect(ada.text("PSUBSCRIBE", "news:a*") == noChannel)
    #expect(ada.sendAll([Array("PSUBSCRIBE".utf8), Array("news:*".utf8)]).count == 1)
  }

  @Test func `rights taken between MULTI and EXEC are refused in their places`() {
    let ada = client("+@all ~*")
    ada.send("MULTI")
    ada.send("SET", "k", "v")
    ada.send("SET", "l", "v")
    admin.send("ACL", "SETUSER", "ada", "resetkeys", "~k")
    let replies = ada.send("EXEC").elements?.compactMap(\.text) ?? []
    #expect(replies.count == 2 && replies.first == "OK")
    #expect(replies.last?.hasSuffix("for the following reason: no permission to touch the specified keys") == true)
    #expect(admin.send("GET", "k") == bulk("v"))
    #expect(admin.send("GET", "l") == .null)
  }

  @Test func `a script has its caller's rights`() {
    let ada = client("+@all -set ~a")
    #expect(
      ada.text("EVAL", "return redis.pcall('SET', 'a', 'v')", "0")
        == "ERR ACL failure in script: User ada has no permissions to run the 'set' command")
    #expect(
      ada.text("EVAL", "return redis.pcall('GET', 'b')", "0")
        == "ERR ACL failure in script: No permissions to access a key")
    #expect(ada.send("EVAL", "return redis.acl_check_cmd('GET', 'a')", "0") == .integer(1))
    #expect(ada.send("EVAL", "return redis.acl_check_cmd('GET', 'b')", "0") == .null)
  }

  @Test func `a blocked command is refused when it is served, and the pushed element stays`() {
    let ada = client("+@all ~l")
    ada.write(RESPCommand.encode("BLPOP", "l", "0"))
    admin.send("ACL", "SETUSER", "ada", "-blpop")
    #expect(admin.send("RPUSH", "l", "x") == .integer(1))
    #expect(ada.received().map(\.text) == [noCommand("blpop")])
    #expect(admin.send("LLEN", "l") == .integer(1))
  }

  @Test func `clients that lose a channel or their user are disconnected, and no others`() {
    let ada = client("+@all ~* &*")
    let eve = client("+@all ~* &*", name: "eve")
    let idle = client("+@all ~* &*")
    _ = ada.sendAll([Array("SUBSCRIBE".utf8), Array("chat".utf8)])
    _ = eve.sendAll([Array("SUBSCRIBE".utf8), Array("chat".utf8)])
    admin.send("ACL", "SETUSER", "ada", "resetchannels", "&news")
    #expect(ada.session.gates.contains(.closing))
    #expect(!idle.session.gates.contains(.closing) && !eve.session.gates.contains(.closing))
    #expect(admin.send("ACL", "DELUSER", "eve", "nobody") == .integer(1))
    #expect(eve.session.gates.contains(.closing))
    #expect(admin.text("ACL", "DELUSER", "idle", "default") == "ERR The 'default' user cannot be removed")
  }

  @Test func `a wrong password, an unknown user and a disabled one get the same error`() {
    _ = client("+@all ~*")
    admin.send("ACL", "SETUSER", "off", ">p")
    let wrong = "WRONGPASS invalid username-password pair or user is disabled."
    #expect(admin.text("AUTH", "ada", "x") == wrong)
    #expect(admin.text("AUTH", "nobody", "p") == wrong)
    #expect(admin.text("AUTH", "off", "p") == wrong)
    #expect(admin.text("ACL", "WHOAMI") == "default")
  }

  @Test func `a disabled default user admits no client without a name`() {
    let before = server.connect()
    _ = client("+@all ~*")
    admin.send("ACL", "SETUSER", "default", "off")
    #expect(before.text("PING") == "PONG")
    let after = server.connect()
    #expect(after.text("PING") == "NOAUTH Authentication required.")
    #expect(after.send("AUTH", "ada", "p") == okReply)
    #expect(after.text("PING") == "PONG")
  }

  @Test func `the error for HELLO without login shows the form with AUTH`() {
    server.engine.access.setDefaultPassword(Array("secret".utf8))
    let client = server.connect()
    #expect(client.text("HELLO", "3").hasPrefix("NOAUTH HELLO must be called with the client already authenticated"))
    #expect(client.text("HELLO", "3").contains("HELLO <proto> AUTH <user> <pass>"))
    client.send("HELLO", "3", "AUTH", "default", "secret")
    #expect(client.text("PING") == "PONG")
  }

  @Test func `refusals are counted, and logged with the refused object`() {
    let ada = client("+get ~a")
    for _ in 0..<3 { #expect(ada.text("SET", "a", "v") == noCommand("set")) }
    #expect(ada.text("GET", "b") == noKey)
    #expect(admin.text("AUTH", "ada", "x").hasPrefix("WRONGPASS"))
    let entries = server.engine.access.log.entries
    #expect(entries.map(\.count) == [1, 1, 3])
    #expect(entries.map { String(decoding: $0.object, as: UTF8.self) } == ["AUTH", "b", "set"])
    #expect(entries.map(\.reason) == [.auth, .key, .command])
    server.engine.access.log.lengthMax = 2
    #expect(server.engine.access.log.entries.count == 2)
    #expect(admin.send("ACL", "LOG", "RESET") == okReply)
    #expect(admin.send("ACL", "LOG") == .array([]))
  }

  @Test func `DRYRUN names the key or the channel that is refused`() {
    _ = client("+get +mget +publish ~a* &news")
    #expect(admin.send("ACL", "DRYRUN", "ada", "GET", "a") == okReply)
    #expect(admin.text("ACL", "DRYRUN", "ada", "MGET", "a", "b") == "User ada has no permissions to access the 'b' key")
    #expect(
      admin.text("ACL", "DRYRUN", "ada", "PUBLISH", "chat", "x")
        == "User ada has no permissions to access the 'chat' channel")
  }
}
