import Tern
import TernWire
import TestSupport
import Testing

private struct Project: Record { var id: Int, name: String }

private struct Issue: Record {
  var id: Int, project: Int
  static let indexes = [reference(\.project, to: Project.self)]
}

private struct Note: Record {
  var id: Int, project: Int
  static let indexes = [reference(\.project, to: Project.self, onDelete: .cascade)]
}

private struct Member: Record {
  var id: Int, login: String
  static let indexes = [unique(\.login.folded)]
}

/// Other releases of `Member`.
private enum Loose { struct Member: Record { var id: Int, login: String } }

private enum Relaxed {
  struct Member: Record {
    var id: Int, login: String
    static let schemaChanges: [SchemaChange] = [.removedRule("unique (login:folded)")]
  }
}

private enum Reversed {
  struct Member: Record, Reversible {
    static let version = 2
    static let indexes = [unique(\.login)]
    var id: Int, login: String
    init(migrating old: Loose.Member) { (id, login) = (old.id, old.login) }
    func reverted() -> Loose.Member { .init(id: id, login: login) }
  }
}

private enum Computed {
  struct Member: Record {
    var id: Int, login: String
    var initial: String { String(login.prefix(1)) }
    static let indexes = [unique(\.initial).named("initial")]
  }
}

private enum Recomputed {
  struct Member: Record {
    var id: Int, login: String
    var ending: String { String(login.suffix(1)) }
    static let indexes = [unique(\.ending).named("ending")]
  }
}

private struct Page: Record {
  var id: Int, text: String
  static let isEvictable = true
}

private struct Bookmark: Record {
  var id: Int, page: Int
  static let indexes = [reference(\.page, to: Page.self)]
}

extension TestClient {
  /// The text of a reply. Words are separated by spaces, and an apostrophe stands for a quotation mark.
  fileprivate func answer(_ line: String) throws -> String {
    let reply = try command(line.replacing("'", with: "\"").split(separator: " ").map { Array($0.utf8) })
    return reply.elements?.compactMap(\.text).sorted().joined(separator: ",") ?? reply.text
      ?? reply.integerValue.map { "\($0)" } ?? "nil"
  }
}

@Suite struct StoredRuleTests {
  private func fill(_ store: TernKeyspace) async throws {
    try await store.transaction { db in
      for id in 1...3 { try db.insert(Project(id: id, name: "p")) }
      try db.insert(Issue(id: 1, project: 1))
      try db.insert(Member(id: 1, login: "Ada"))
    }
  }

  @Test func `plain writes from Swift obey the rules, in every form`() async throws {
    let restarts = try Restarts()
    let node = try restarts.node([Project.self, Issue.self, Note.self, Member.self])
    defer { withExtendedLifetime(restarts) { node.stop() } }
    let (store, data) = (node.keyspace, try node.standalone())
    try await fill(store)
    let twin = #"{"id":2,"login":"ADA"}"#
    let orphan = #"{"id":2,"project":9}"#
    let writes: [(code: String, () async throws -> Void)] = [
      ("duplicate", { try await store.set("member:2", twin) }),
      ("duplicate", { try await store.transaction { try $0.set("member:2", twin) } }),
      ("duplicate", { _ = try await store.transaction { try $0.command("MSET", "a", 1, "member:2", twin) } }),
      ("duplicate", { _ = try await store.run(.command("EVAL", "redis.call('SET', 'member:2', ARGV[1])", 0, twin)) }),
      ("duplicate", { try data.set("member:2", twin) }),
      ("duplicate", { try data.write { _ = try $0.append("member:2", twin) } }),
      ("notConvertible", { try await store.set("member:2", #"{"id":2}"#) }),
      ("reference", { try await store.set("issue:2", orphan) }),
      ("reference", { try await store.delete("project:1") }),
      ("reference", { try data.delete("project:1") }),
      ("reference", { _ = try await store.transaction { $0.delete("project:1") } }),
      ("reference", { _ = try await store.run(.command("RENAME", "project:1", "away")) }),
      ("reference", { try await store.records(Project.self).expire(1, in: .seconds(9)) }),
      ("reference", { try data.expire("project:1", in: .seconds(9)) }),
      ("reference", { _ = try await store.transaction { try $0.expire(Project.self, id: 1, in: .seconds(9)) } }),
      ("reference", { try await store.records(Project.self).upsert(Project(id: 1, name: ""), expiresIn: .seconds(9)) }),
      ("reference", { try data.write { try $0.upsert(Project(id: 1, name: ""), expiresIn: .seconds(9)) } }),
      ("other", { try await store.delete("tern:ids:member") }),
      ("other", { try data.delete("tern:catalog") }),
      ("other", { try await store.transaction { try $0.set("tern:ids:project", 1) } }),
    ]
    let before = try data.keys(pattern: "*").count
    for (number, (code, write)) in writes.enumerated() {
      #expect(await failure(of: write).hasPrefix(code), "\(number)")
    }
    #expect(try data.keys(pattern: "*").count == before && data.lifetime(of: "project:1") == .unlimited)
    // A closure is checked when it ends, and a plain removal cascades.
    try await store.records(Note.self).insert(Note(id: 1, project: 1))
    try await store.transaction { db in
      db.delete("project:1")
      db.delete("issue:1")
    }
    #expect(try !data.exists("note:1"))
  }

  @Test func `nothing can refer to a record with a lifetime`() async throws {
    try await Restarts().run(Project.self, Issue.self) { (store, client) async throws in
      try await store.records(Project.self).insert(Project(id: 1, name: "p"), expiresIn: .seconds(100))
      let issue = Issue(id: 1, project: 1)
      #expect(await failure { try await store.records(Issue.self).insert(issue) }.hasSuffix("it has a lifetime"))
      #expect(await failure { try await store.transaction { try $0.insert(issue) } }.hasPrefix("reference"))
      #expect(try client.answer("SET issue:1 {'id':1,'project':1}").hasPrefix("REFERENCE"))
      try await store.records(Project.self).expire(1, in: nil)
      try await store.records(Issue.self).insert(issue)
    }
  }

  @Test func `a node that lacks a type keeps its rules, and names it`() async throws {
    let restarts = try Restarts()
    try await restarts.run(Project.self, Issue.self, Member.self) { store, _ in try await fill(store) }
    try await restarts.run { (store, client) async throws in
      let refusal = await failure { try await store.records(Project.self).delete(1) }
      #expect(refusal.hasPrefix("reference") && refusal.contains("lacks the type Issue"))
      #expect(try await store.records(Project.self).delete(2))
      #expect(try client.answer("PEXPIRE project:1 5").hasPrefix("REFERENCE"))
      #expect(try client.answer("SET member:2 {'id':2,'login':'bob'}").contains("lacks the type Member"))
      #expect(try client.answer("FLUSHALL") == "OK" && client.answer("KEYS *") == "tern:catalog")
      #expect(await failure { try await store.set("member:2", "{}") }.hasPrefix("noIndex"))
      #expect(try client.answer("CLIENT FORCE-RECORDS ON") == "OK" && client.answer("SET member:2 {}") == "OK")
      #expect(try client.answer("FLUSHALL") == "OK" && client.answer("DBSIZE") == "0")
    }
  }

  @Test func `a rule outlasts a rollback, until a release drops it`() async throws {
    let restarts = try Restarts()
    let twin = #"{"id":3,"login":"ada"}"#
    try await restarts.run(Project.self, Issue.self, Member.self) { store, _ in try await fill(store) }
    try await restarts.run(Loose.Member.self) { store, _ in
      let members = store.records(Loose.Member.self)
      try await members.insert(.init(id: 2, login: "bob"))
      let refusal = await failure { try await members.update(2) { $0.login = "ADA" } }
      #expect(refusal.hasPrefix("duplicate") && refusal.contains(#".removedRule("unique (login:folded)")"#))
      #expect(await failure { try await store.set("member:3", twin) }.hasPrefix("duplicate"))
    }
    try await restarts.run(Relaxed.Member.self) { store, _ in try await store.set("member:3", twin) }
    try await restarts.run(Loose.Member.self) { store, _ in
      try await store.records(Loose.Member.self).insert(.init(id: 4, login: "Bob"))
    }
    try await restarts.run(Member.self) { _, _ in }
    try await restarts.run(Loose.Member.self) { store, _ in
      #expect(await failure { try await store.set("member:5", #"{"id":5,"login":"BOB"}"#) }.hasPrefix("duplicate"))
    }
  }

  @Test func `the rule of a version that is rolled back holds for the fields that it has kept`() async throws {
    let restarts = try Restarts()
    try await restarts.run(Loose.Member.self) { store, _ in
      try await store.records(Loose.Member.self).insert(.init(id: 1, login: "ada"))
    }
    try await restarts.run(Reversed.Member.self) { _, _ in }
    try await restarts.run(Loose.Member.self) { store, _ in
      let members = store.records(Loose.Member.self)
      try await members.insert(.init(id: 2, login: "bob"))
      #expect(await failure { try await members.insert(.init(id: 3, login: "ada")) }.hasPrefix("duplicate"))
    }
  }

  @Test func `a rule on a computed field needs its type`() async throws {
    let restarts = try Restarts()
    try await restarts.run(Computed.Member.self) { store, _ in
      try await store.records(Computed.Member.self).insert(.init(id: 1, login: "ada"))
    }
    try await restarts.run(Loose.Member.self) { store, _ in
      let refusal = await failure { try await store.records(Loose.Member.self).insert(.init(id: 2, login: "bob")) }
      #expect(refusal.hasPrefix("noIndex") && refusal.contains("Deploy the Member that declares it"))
    }
    let refusal = await failure { try restarts.node([Recomputed.Member.self]).stop() }
    #expect(refusal.hasPrefix("configuration") && refusal.contains(#".removedRule("unique (?initial)")"#))
  }

  @Test func `clients can neither change nor list Tern's own keys, and can copy the rest`() async throws {
    try await Restarts().run(Project.self, Issue.self, Member.self) { (store, client) async throws in
      try await fill(store)
      try await store.set("plain", 1)
      try client.expectOK("SET", "__tern:other", "1")
      for line in [
        "DEL tern:catalog", "SADD tern:catalog x", "SPOP tern:catalog", "RENAME plain tern:catalog",
        "MOVE tern:catalog 1",
        "EXPIRE tern:ids:project 9", "SET tern:ids:project 2", "GETDEL tern:ids:project", "SET __tern:commit:a 1",
        "SET tern:version:project 2",
        "BLMOVE none tern:ids:x LEFT LEFT 1", "EVAL redis.call('DEL','tern:catalog') 0",
      ] {
        #expect(try client.answer(line).contains("FORCE-RECORDS"), "\(line)")
      }
      let keys = try client.answer("KEYS *").split(separator: ",").map(String.init)
      #expect(try keys.count == 11 && client.answer("DBSIZE") == "11" && keys.contains("tern:catalog"))

      // The catalog comes first, which must not make the target refuse the records.
      let target = try Restarts()
      try await target.run { (_, copy) async throws in
        for key in keys.reversed() {
          let dump = try #require(try client.command([Array("DUMP".utf8), Array(key.utf8)]).bytes)
          #expect(try copy.command(["RESTORE", key, "0"].map { Array($0.utf8) } + [dump]).text == "OK")
        }
      }
      try await target.run { (_, copy) async throws in #expect(try copy.answer("DEL project:1").hasPrefix("REFERENCE"))
      }
    }
  }

  @Test func `a full memory evicts no record that another one refers to, or whose type is missing`() async throws {
    let restarts = try Restarts()
    try await restarts.run(Page.self, Bookmark.self) { store, _ in
      try await store.transaction { db in
        for id in 1...2 { try db.insert(Page(id: id, text: "")) }
        try db.insert(Bookmark(id: 1, page: 1))
      }
    }
    try await restarts.run(Page.self) { (_, client) async throws in
      try client.expectOK("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", "1")
      _ = try client.answer("SET a 1")
      #expect(try client.answer("KEYS [bp]*") == "bookmark:1,page:1")
    }
  }

  @Test func `a collection is dropped with its rules, once nothing refers to it`() async throws {
    let restarts = try Restarts()
    try await restarts.run(Project.self, Issue.self, Member.self) { store, _ in
      try await fill(store)
      try await store.set("issue:count", 1)
      #expect(await failure { try await store.dropCollection(named: "issue") }.contains("declares Issue"))
    }
    try await restarts.run { (store, client) async throws in
      #expect(await failure { try await store.dropCollection(named: "project") }.contains("'issue' has the rule"))
      #expect(try await store.dropCollection(named: "issue") == 1)
      #expect(try await store.dropCollection(named: "project") == 3)
      #expect(
        try client.answer("KEYS [ip]*") == "issue:count" && !client.answer("SMEMBERS tern:catalog").contains("issue"))
    }
  }
}
