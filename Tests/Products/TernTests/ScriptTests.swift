import Tern
import TestSupport
import Testing

private struct Refusal: Error {}

private func library(_ name: String = "counts", adding amount: Int) -> String {
  """
  #!lua name=\(name)\nredis.register_function('\(name)_add', function(keys) return redis.call('INCRBY', keys[1], \
  \(amount)) end)
  """
}

@Suite struct ScriptTests {
  @Test func `a script's answer has the type that is asked for`() throws {
    try withStandalone { db in
      #expect(try db.eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", keys: ["n"], args: [5], as: Int.self) == 5)
      #expect(try db.eval("return {KEYS[1], ARGV[1]}", keys: ["a"], args: [2.5], as: [String].self) == ["a", "2.5"])
      #expect(try db.eval("return {1, false, 3}", as: [Int?].self) == [1, nil, 3])
      #expect(try db.eval("return ARGV[1] == 'x'", args: ["x"], as: Bool.self))
      #expect(try db.eval("return ARGV[1] == 'x'", args: ["y"], as: Bool.self) == false)
      #expect(try db.eval("return redis.call('GET', 'absent')", as: String?.self) == nil)
      try db.hset("h", data: [.init(field: "a", value: 1), .init(field: "b", value: 2)])
      #expect(
        try db.eval("return redis.call('HGETALL', KEYS[1])", keys: ["h"], as: [String: Int].self) == ["a": 1, "b": 2])
      #expect(try db.eval("return {1, {'x'}}")[1][0].string == "x")
    }
  }

  @Test func `what goes wrong in a script is an error that says whether something was written`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("text", "x")
    let wrong = await failure { try data.eval("return redis.call('LPUSH', KEYS[1], 1)", keys: ["text"]) }
    #expect(wrong?.code == .wrongType && wrong?.isOutcomeUnknown == false)
    let late = await failure { try data.eval("redis.call('SET', 'a', 1) error('too late')") }
    #expect(late?.code == .other && late?.message.contains("too late") == true && late?.isOutcomeUnknown == true)
    #expect(try data.get("a") == 1)
    let unconverted = await failure { _ = try data.eval("return 'x'", as: Int.self) }
    #expect(unconverted?.code == .notConvertible)
    #expect(await failure { try data.evalsha(sha1: String(repeating: "0", count: 40)) }?.serverCode == "NOSCRIPT")
    #expect(await failure { _ = try data.read { db in try db.eval("return redis.call('SET', 'a', 2)") } } != nil)
    #expect(try data.get("a") == 1)
  }

  @Test func `in a closure a script is a part of the transaction, and goes with it`() throws {
    try withStandalone { data in
      #expect(throws: Refusal.self) {
        try data.write { db in
          try db.set("a", 1)
          #expect(try db.eval("return redis.call('INCR', KEYS[1])", keys: ["a"], as: Int.self) == 2)
          try db.functionLoad(functionCode: library(adding: 1))
          throw Refusal()
        }
      }
      #expect(try data.exists("a") == false)
      #expect(try data.functionList().isEmpty)
      let sum = try data.write { db in
        try db.set("a", 1)
        return try db.eval("return redis.call('INCR', KEYS[1])", keys: ["a"], as: Int.self)
      }
      let seen = try data.read { db in try db.eval("return redis.call('GET', KEYS[1])", keys: ["a"], as: Int.self) }
      #expect(sum == 2 && seen == 2)
    }
  }

  @Test func `a script with undo also works in a closure that catches its error`() throws {
    let script = "#!lua flags=tern-undo-on-error\nredis.call('SET', 'half', 1) error('no')"
    try withStandalone { data in
      let caught = try data.write { db in
        let hasFailed = (try? db.eval(script)) == nil
        try db.set("after", 1)
        return hasFailed
      }
      #expect(caught)
      #expect(try data.exists(keys: ["half", "after"]) == 1)
      // The closure's earlier writes cannot be kept without the script's writes.
      #expect(throws: TernError.self) {
        try data.write { db in
          try db.set("before", 1)
          _ = try? db.eval(script)
        }
      }
      #expect(try data.exists(keys: ["half", "before"]) == 0)
      try data.write { db in try db.set("before", 2) }
      #expect(try data.get("before") == 2)
    }
  }

  @Test func `on a follower, too, the error of a script says whether something was written`() async throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    let replica = try started(.init(port: 0, replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port))))
    defer { replica.stop() }
    let early = await failure { try await replica.keyspace.eval("error('early')") }
    #expect(early?.message.contains("early") == true && early?.isOutcomeUnknown == false)
    let late = await failure { try await replica.keyspace.eval("redis.call('SET', 'a', 1) error('late')") }
    #expect(late?.message.hasSuffix("on @user_script:1.") == true && late?.isOutcomeUnknown == true)
    #expect(await failure { try await replica.keyspace.call(function: "none") }?.isOutcomeUnknown == false)
    #expect(try await replica.keyspace.eval("return redis.call('GET', 'a')", as: Int.self) == 1)
  }

  @Test func `a snapshot runs the scripts and functions that were there when it was taken`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("a", "before")
    let sha1 = try data.scriptLoad(script: "return redis.call('GET', KEYS[1])")
    try data.functionLoad(
      functionCode: """
        #!lua name=reads
        redis.register_function{function_name='read', callback=function(keys) return redis.call('GET', keys[1]) \
        end, flags={'no-writes'}}
        """)
    let snapshot = try await node.keyspace.snapshot()
    try data.set("a", "after")
    try data.functionFlush()
    try data.scriptFlush()
    let answers = [
      try snapshot.eval("return redis.call('GET', KEYS[1])", keys: ["a"], as: String.self),
      try snapshot.evalshaRo(sha1: sha1, keys: ["a"]).as(String.self),
      try snapshot.call(function: "read", keys: ["a"], as: String.self),
      try snapshot.read { db in try db.call(function: "read", keys: ["a"], as: String.self) },
    ]
    #expect(answers == ["before", "before", "before", "before"])
    #expect(throws: TernError.self) { try snapshot.eval("return redis.call('SET', 'a', 1)") }
    #expect(throws: TernError.self) { try data.call(function: "read", keys: ["a"]) }
  }

  @Test func `scripts and libraries have the typed commands of valkey-swift`() async throws {
    let node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    let sha1 = try db.scriptLoad(script: "return #KEYS + #ARGV")
    #expect(try db.evalsha(sha1: sha1, keys: ["a"], args: ["b", "c"]).as(Int.self) == 3)
    #expect(try db.scriptExists(sha1s: [sha1, "no"]) == [1, 0])
    try db.scriptFlush()
    #expect(try db.scriptExists(sha1s: [sha1]) == [0])
    #expect(try db.functionLoad(functionCode: library(adding: 2)) == "counts")
    #expect(try db.fcall(function: "counts_add", keys: ["n"]).integer == 2)
    #expect(try await node.keyspace.call(function: "counts_add", keys: ["n"], as: Int.self) == 4)
    #expect(try await node.keyspace.eval("return redis.call('GET', KEYS[1])", keys: ["n"], as: Int.self) == 4)
    let found = try db.functionList(withcode: true)
    #expect(found.map(\.name) == ["counts"] && found[0].functions.map(\.name) == ["counts_add"])
    #expect(found[0].code == Bytes(library(adding: 2)))
    let dump = try db.functionDump()
    try db.functionDelete(libraryName: "counts")
    try db.functionRestore(serializedValue: dump)
    #expect(try db.call(function: "counts_add", keys: ["n"], as: Int.self) == 6)
  }

  @Test func `a program's libraries are there when it has started, and are written only if they differ`() throws {
    let folder = TemporaryFolder()
    var configuration = Node.Configuration(directory: folder.path, persistence: .appendOnly(.always))
    func changes(_ node: Node) throws -> Substring? {
      String(try node.standalone().info(sections: ["persistence"])).split(separator: "\r\n").first {
        $0.hasPrefix("rdb_changes_since_last_save:")
      }
    }
    configuration.functionLibraries = [library(adding: 1), library("others", adding: 7)]
    try withNode(configuration) { node in
      let sums = try ["counts_add", "others_add"].map {
        try node.standalone().call(function: $0, keys: ["n"], as: Int.self)
      }
      #expect(sums == [1, 8])
    }
    var plain = configuration
    plain.functionLibraries = []
    var before: Substring?
    try withNode(plain) { before = try changes($0) }
    #expect(before != nil)
    try withNode(configuration) { node in
      let end = try changes(node)
      let sum = try node.standalone().call(function: "counts_add", keys: ["n"], as: Int.self)
      #expect(end == before && sum == 9)
    }
    configuration.functionLibraries[0] = library(adding: 100)
    try withNode(configuration) { node in
      let sum = try node.standalone().call(function: "counts_add", keys: ["n"], as: Int.self)
      let count = try node.standalone().functionList().count
      #expect(sum == 109 && count == 2)
    }
  }

  @Test func `a library with an error keeps the node from starting, and is named`() async throws {
    for (source, reason) in [
      ("#!lua name=broken\nreturn 1 +", "'broken'"), ("return 1", "number 2"), (library(adding: 2), "two of this name"),
    ] {
      var configuration = Node.Configuration()
      configuration.functionLibraries = [library(adding: 1), source]
      let node = try Node(configuration: configuration)
      let found = await failure { try node.start() }
      #expect(found?.code == .configuration && found?.message.contains(reason) == true, "\(String(describing: found))")
      node.stop()
    }
  }

  @Test func `a follower that begins to lead brings its program's libraries`() async throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    try primary.standalone().functionLoad(functionCode: library(adding: 1))
    let port = try #require(primary.port)
    var configuration = Node.Configuration(port: 0, replicaOf: .init(host: "127.0.0.1", port: port))
    configuration.functionLibraries = [library(adding: 2)]
    let replica = try started(configuration)
    defer { replica.stop() }
    let (_, token) = try await withToken { try await replica.keyspace.incr("n") }
    let code = try await replica.keyspace.with(consistency: .after(token)).read { db in
      try db.functionList(withcode: true).first?.code
    }
    #expect(code == Bytes(library(adding: 1)))
    let client = try TestClient(port: try #require(replica.port))
    _ = try client.command("REPLICAOF", "NO", "ONE")
    while try replica.localData.functionList(withcode: true).first?.code != Bytes(library(adding: 2)) {
      try await Task.sleep(for: .milliseconds(5))
    }
    #expect(try replica.localData.call(function: "counts_add", keys: ["n"], as: Int.self) == 3)
  }

  @Test func `the article's snippets work as described`() throws {
    var configuration = Node.Configuration()
    DocumentationSnippets.bring(&configuration)
    try withNode(configuration) { node in
      try node.standalone().set("stock:7", 5)
      #expect(try DocumentationSnippets.evaluate(node) == 3)
      #expect(try DocumentationSnippets.callFunction(node) == 1)
      let scripted = try (0..<3).map { _ in try DocumentationSnippets.isAllowedByScript(node, "ada", limit: 2) }
      let native = try (0..<3).map { _ in try DocumentationSnippets.isAllowed(node, "bob", limit: 2) }
      #expect(scripted == [true, true, false] && native == scripted)
    }
  }
}
