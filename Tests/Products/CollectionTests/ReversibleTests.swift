import Tern
import TernWire
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct ReversibleTests {
  private let ada = Patron2(id: 1, email: "a", name: "Ada King")
  private let oldAda = #"{"email":"a","id":1,"name":"Ada King","visits":0}"#

  @Test func `a record that the old form cannot hold is refused until the version is final, and again after FLUSHALL`()
    async throws
  {
    let node = try runningNode()
    defer { node.stop() }
    let patrons = node.keyspace.records(Patron2.self)
    for _ in 0..<2 {
      try await patrons.insert(ada)
      for text in [
        await failure { try await patrons.insert(.irreversible(2)) },
        await failure { try await patrons.insert { .irreversible($0) } },
        await failure { try await patrons.update(1) { $0 = .irreversible(1) } },
        await failure { try node.standalone().write { try $0.upsert(Patron2.irreversible(1)) } },
      ] {
        #expect(text.hasPrefix("notFinal") && text.contains("the field 'names' would change. Call finalizeVersion()"))
      }
      #expect(await failure { try await patrons.rewriteOldRecords() }.hasPrefix("notFinal"))
      #expect(try node.standalone().get("patron:1") == oldAda)
      #expect(try await patrons.count() == 1)
      #expect(try await patrons.storedVersion() == 1)
      try await patrons.finalizeVersion()
      try await patrons.insert(.irreversible(2))
      #expect(try await patrons.rewriteOldRecords() == 1)
      #expect(
        try node.standalone().get("patron:1")
          == #"{"email":"a","id":1,"names":["Ada","King"],"tern:version":2,"visits":0}"#)
      _ = try node.standalone().command("FLUSHALL")
    }
  }

  @Test func `an update keeps what the migration drops or normalizes, and unknown fields`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try node.standalone().set(
      "patron:1", #"{"email":"a","fax":"7","id":1,"name":"Ada  King","plan":"paid","visits":0}"#)
    let patrons = node.keyspace.records(Patron2.self)
    try await patrons.update(1) { $0.visits += 1 }
    #expect(
      try node.standalone().get("patron:1")
        == #"{"email":"a","fax":"7","id":1,"name":"Ada  King","plan":"paid","visits":1}"#)
    try await patrons.update(1) { $0.names[1] = "Byron" }
    #expect(
      try node.standalone().get("patron:1")
        == #"{"email":"a","fax":"7","id":1,"name":"Ada Byron","plan":"paid","visits":1}"#)
  }

  @Test func `a damaged final version counts as 1, and records in the new form stay writable`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let patrons = node.keyspace.records(Patron2.self)
    try await patrons.finalizeVersion()
    try await patrons.insert(.irreversible(2))
    try node.force("tern:version:patron", "two")
    try await patrons.insert(ada)
    #expect(try node.standalone().get("patron:1") == oldAda)
    #expect(try await patrons.update(2) { $0.visits += 1 }?.names == ["Mary Ann", "Evans"])
    try await patrons.finalizeVersion()
    #expect(try await patrons.storedVersion() == 2)
  }

  @Test func `a chain of three versions is stored in the final one`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let patrons = node.keyspace.records(Patron3.self)
    try await patrons.insert(Patron3(migrating: ada))
    #expect(try node.standalone().get("patron:1") == oldAda)
    try await patrons.finalizeVersion(2)
    try await patrons.insert(Patron3(migrating: .irreversible(2)))
    #expect(try node.standalone().read { try $0.get(Patron2.self, id: 2) }?.names == ["Mary Ann", "Evans"])
    let text = await failure { try await patrons.update(2) { $0.emails = [] } }
    #expect(text.hasPrefix("notFinal") && text.contains("version 2 of Patron3 cannot hold this value: NoEmail"))
    #expect(await failure { try await patrons.finalizeVersion(4) }.hasPrefix("configuration"))
    try await patrons.finalizeVersion()
    try await patrons.finalizeVersion(2)
    #expect(try await patrons.update(2) { $0.emails = [] }?.emails == [])
  }

  @Test func `the oldest type of a shortened chain keeps its version`() throws {
    struct Fourth: Codable { var size: Int }
    struct Fifth: Reversible {
      static let version = 5
      var length: Int
      init(migrating old: Fourth) { length = old.size }
      func reverted() -> Fourth { Fourth(size: length) }
    }
    #expect(
      try JSONValueCoder().encode(Fifth(migrating: Fourth(size: 1))) == Array(#"{"size":1,"tern:version":4}"#.utf8))
  }

  @Test func `the value of a key gets the oldest form that holds it, and never loses unknown fields`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let key: Key<Patron3> = "guest"
    try node.standalone().set(key, Patron3(migrating: ada))
    #expect(try node.standalone().get("guest") == oldAda)
    try node.standalone().set(key, Patron3(migrating: .irreversible(1)))
    #expect(try node.standalone().get("guest" as Key<Patron2>)?.names == ["Mary Ann", "Evans"])
    try node.standalone().set("guest", #"{"emails":["a"],"id":1,"names":[],"plan":"paid","tern:version":3}"#)
    #expect(await failure { try await node.keyspace.update(key) { $0?.id = 2 } }.hasPrefix("newerVersion"))
  }

  @Test func `a field of a record keeps its old form, unless a later release has stored the new one`() async throws {
    struct Loan: Record { var id: Int, patron: Patron2 }
    let node = try runningNode()
    defer { node.stop() }
    let loans = node.keyspace.records(Loan.self)
    try await loans.insert(Loan(id: 1, patron: ada))
    #expect(try node.standalone().get("loan:1") == #"{"id":1,"patron":\#(oldAda)}"#)
    #expect(
      await failure { try await loans.update(1) { $0.patron = .irreversible(1) } }.contains(
        "Remove Reversible from Patron2"))
    #expect(await failure { try await loans.rewriteOldRecords() }.hasPrefix("notFinal: the field 'patron'"))
    try node.standalone().set(
      "loan:1", #"{"id":1,"patron":{"email":"a","id":1,"names":["Mary Ann"],"tern:version":2,"visits":0}}"#)
    try await loans.update(1) { $0.patron.visits += 1 }
    #expect(try await loans.get(1)?.patron.names == ["Mary Ann"])
  }

  @Test(arguments: [false, true]) func `on Redis, a version only becomes final by force`(asReplica: Bool) async throws {
    let server = try RedisServer(port: try FreePorts.one())
    defer { server.stop() }
    _ = try server.call("CONFIG", "SET", "repl-diskless-sync-delay", "0")
    let node = try runningNode(.init(replicaOf: asReplica ? .init(host: "127.0.0.1", port: server.port) : nil))
    defer { node.stop() }
    let store: TernKeyspace =
      asReplica ? node.keyspace : try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace
    let patrons = store.records(Patron2.self)
    try await patrons.insert(ada)
    #expect(try server.call("GET", "patron:1").text == oldAda)
    #expect(await failure { try await patrons.update(1) { $0 = .irreversible(1) } }.hasPrefix("notFinal"))
    #expect(await failure { try await patrons.finalizeVersion() }.hasSuffix("pass force: true"))
    try await patrons.finalizeVersion(force: true)
    try await patrons.insert(.irreversible(2))
    // A replica's update needs SET IFEQ, which not every redis-server has.
    if !asReplica { try await patrons.update(1) { $0 = .irreversible(1) } }
    #expect(try await patrons.all().map(\.names.first) == [asReplica ? "Ada" : "Mary Ann", "Mary Ann"])
  }
}
