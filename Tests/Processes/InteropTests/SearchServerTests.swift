import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// JSON and search in tern-server: Redis Stack's files, replicas, and the mirror.
@Suite(.long, .timeLimit(.minutes(5))) struct SearchServerTests {
  /// Saved by Redis Stack 7.4: the documents `bird:1` and `bird:2` in the index `birds` (alias `flock`), and the hash
  /// `place:1` in `places`.
  private static let stackFile: String = """
    UkVESVMwMDEx+glyZWRpcy12ZXIGNy4yLjEx+gpyZWRpcy1iaXRzwED6BWN0aW1lwtdgL2v6CHVzZWQtbWVtwjgrGgD6CGFvZi1iYXNlwAD3
    gbHHbcqXtNABAgEA94F+3+Kd17HQFwIBAgIFBmJpcmRzAAKAAAhAUwIDBQVuYW1lAAIBBQckLm5hbWUAAgECAAKB//////////8CAAQAAAAA
    AAAAQAUFdGFncwACAQUKJC50YWdzWypdAAIIAgACgf//////////AgYFAQAFBXNwYW4AAgEFByQuc3BhbgACAgIhAgAFBUpTT04AAgEFBmJp
    cmQ6AAIAAgACAAIABAAAAAAAAPA/AgACgf////////wYAgEFBmZsb2NrAAUHcGxhY2VzAAKAAAiAWwIFBQJuAAIAAgICAAKB//////////8F
    BWtpbmQAAgACCAIAAoH//////////wIHBQE7BQNhdAACAAIEAgACgf//////////BQVmbGF0AAIAAhACAAKB//////////8CCAIAAgACAgIA
    AgACRAACRAAFBmdyYXBoAAIAAhACAAKB//////////8CDAICAgECAAIAAgMCAgIAAkQAAgwCQMgCCgUFSEFTSAACAgUHcGxhY2U6AAUGc3Bv
    dDoAAgEFBUBuPjAAAgACAAIABAAAAAAAAPA/AgACAgUDZGVyBQNkaWUCgf////////wYAgAA/gD7AwAHBmJpcmQ6MYFF4lI435EsAwU3eyJu
    YW1lIjoiQXJjdGljIFRlcm4iLCJ0YWdzIjpbInNlYSIsIndoaXRlIl0sInNwYW4iOjgwfQAQB3BsYWNlOjFAV1cAAAAKAIFuAgEBhGtpbmQF
    iUNsaWZmO1NlYQqCYXQDjzEwLjEyMjgsNTQuMzIzMxCEZmxhdAWIAACAPwAAAAAJhWdyYXBoBowAAAAAAACAPwAAAAAN/wcGYmlyZDoygUXi
    UjjfkSwDBSp7Im5hbWUiOiJXcmVuIiwidGFncyI6WyJoZWRnZSJdLCJzcGFuIjoxNX0A94Gxx23Kl7TQAQICAgAA/wVQP1OyjgL4
    """

  private func startFromStack(_ configuration: [String] = []) async throws -> ServerProcess {
    let directory: TemporaryDirectory = try TemporaryDirectory()
    try directory.write(
      Array(Data(base64Encoded: Self.stackFile, options: .ignoreUnknownCharacters) ?? Data()), to: "dump.rdb")
    return try await ServerProcess.start(.tern, configuration: configuration, in: directory)
  }

  private func expect(_ server: ServerProcess, finds keys: [String], in index: String = "flock", _ query: String)
    async throws
  {
    try await server.wait("\(keys) for \(query)", within: .seconds(30)) {
      let reply: RESPValue = try await server.ask("FT.SEARCH", index, query, "NOCONTENT")
      return reply.elements?.compactMap(\.text).sorted() == keys ? nil : "\(reply.text ?? "\(reply)")"
    }
  }

  @Test(arguments: ["yes", "no"]) func `the indexes of Redis Stack's file reach a replica, and survive a crash`(
    preamble: String
  )
    async throws
  {
    let primary: ServerProcess = try await startFromStack([
      "loadmodule /opt/redis-stack/lib/redisearch.so MAXSEARCHRESULTS 10000",
      "loadmodule /opt/redis-stack/lib/rejson.so",
      "search-workers 4", "appendonly yes", "appendfsync always", "aof-use-rdb-preamble \(preamble)",
    ])
    let replica: ServerProcess = try await ServerProcess.start(.tern)
    try await replica.follow(primary.port)
    #expect(try await primary.ask("JSON.SET", "bird:2", "$.span", "90").text == "OK")
    #expect(try await primary.ask("FT.ALIASADD", "spots", "places").text == "OK")
    try await expect(replica, finds: ["place:1"], in: "spots", "@kind:{Sea}")
    try await primary.kill()
    let restarted: ServerProcess = try await primary.restarted()
    for server in [restarted, replica] {
      try await expect(server, finds: ["bird:1", "bird:2"], "@span:[80 90]")
      try await expect(server, finds: ["place:1"], in: "spots", "@kind:{Sea}")
      #expect(try await server.info("everything")["search_number_of_indexes"] == "2")
    }
    try await ServerProcess.kill([restarted, replica])
  }

  @Test func `a cursor reads one moment page by page, and gives its snapshot back`() async throws {
    let server: ServerProcess = try await ServerProcess.start(.tern, configuration: ["maxmemory 40mb", "save ''"])
    let connection: RedisConnection = try await server.connect(commandTimeout: .seconds(60))
    func fill(_ letter: String) async throws {
      _ = try await connection.pipeline(
        (0..<200).map { ["HSET", "d:\($0)", "n", "\($0)", "body", String(repeating: letter, count: 40_000)] })
    }
    func megabytes() async throws -> Int { (Int(try await server.info("memory")["used_memory"]) ?? 0) >> 20 }
    func open() async throws -> String {
      let reply: RESPValue = try await server.ask(
        "FT.AGGREGATE", "i", "*", "LOAD", "*", "WITHCURSOR", "COUNT", "1", "TIMEOUT", "0")
      return "\(try #require(reply.elements?.last?.integerValue))"
    }
    _ = try await server.ask("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC")
    try await fill("a")
    let before: Int = try await megabytes()
    var cursors: [String] = []
    for _ in 0..<10 { cursors.append(try await open()) }
    #expect(try await megabytes() <= before + 2)
    try await fill("b")
    let row: [RESPValue] =
      try await server.ask("FT.CURSOR", "READ", "i", cursors[0]).elements?.first?.elements?.last?.elements ?? []
    #expect(row.compactMap { $0.text?.prefix(4) }.sorted() == ["1", "aaaa", "body", "n"])
    // The old values of two moments take more than a quarter of the memory.
    let last: String = try await open()
    try await fill("c")
    try await server.wait("the end of the oldest cursors", within: .seconds(30)) {
      try await server.ask("FT.CURSOR", "READ", "i", cursors[9]).text == "Cursor not found" ? nil : "they are open"
    }
    _ = try await server.ask("FT.CURSOR", "DEL", "i", last)
    try await server.wait("free memory", within: .seconds(30)) {
      try await megabytes() <= before + 2 ? nil : "it is in use"
    }
    try await server.kill()
  }

  @Test func `without libstemmer, a language is refused by name, also in an index that is loaded`() async throws {
    let server: ServerProcess = try await ServerProcess.start(.tern, environment: ["TERN_STEMMER_LIBRARY=/nowhere"])
    let refusal: String = "ERR the language german needs Snowball's libstemmer"
    #expect(
      try await server.ask("FT.CREATE", "i", "LANGUAGE", "german", "SCHEMA", "t", "TEXT").text?.hasPrefix(refusal)
        == true)
    #expect(try await server.ask("FT.CREATE", "zh", "LANGUAGE", "chinese", "SCHEMA", "t", "TEXT").text == "OK")
    guard Stemmers.areInstalled else { return try await server.kill() }
    let primary: ServerProcess = try await ServerProcess.start(.tern)
    _ = try await primary.ask("FT.CREATE", "i", "LANGUAGE_FIELD", "l", "SCHEMA", "t", "TEXT")
    _ = try await primary.ask("HSET", "a", "l", "german", "t", "Kinder")
    try await server.follow(primary.port)
    #expect(try await server.ask("FT.SEARCH", "i", "kind").text?.hasPrefix(refusal) == true)
    #expect(try await server.ask("FT.SEARCH", "i", "kinder", "VERBATIM").elements?.first == .integer(1))
    try await ServerProcess.kill([server, primary])
  }

  @Test func `the script for Redis 8.8 packs documents into hashes, and restores them`() async throws {
    let path: String = Repository.path("Samples/move-json.lua")
    let (script, server): (String, ServerProcess) = (
      try String(contentsOfFile: path, encoding: .utf8), try await ServerProcess.start(.tern)
    )
    _ = try await server.ask("JSON.SET", "d", "$", #"{"a":[1.5,"é"]}"#)
    _ = try await server.ask("PEXPIREAT", "d", "9000000000000")
    _ = try await server.ask("HSET", "h", "f", "v")
    #expect(try await server.ask("EVAL", script, "0", "pack") == .integer(1))
    #expect(try await server.ask("TYPE", "d").text == "hash")
    #expect(try await server.ask("EVAL", script, "0", "unpack") == .integer(1))
    #expect(try await server.ask("JSON.GET", "d").text == #"{"a":[1.5,"é"]}"#)
    #expect(try await server.ask("PEXPIRETIME", "d") == .integer(9_000_000_000_000))
    try await server.kill()
  }

  @Test func `a Redis without the modules refuses its primary by name after the first document`() async throws {
    let primary: ServerProcess = try await ServerProcess.start(.tern)
    let replica: ServerProcess = try await ServerProcess.start(.redis, configuration: ["repl-diskless-load swapdb"])
    try await replica.follow(primary.port)
    #expect(try await primary.ask("JSON.SET", "d", "$", "{}").text == "OK")
    try await primary.waitForLog("127.0.0.1:\(replica.port) is disconnected: a write has used the module 'ReJSON'")
    try await waitUntil("a refusal") { replica.log.contains("ReJSON-RL") }
    #expect(!replica.log.contains("unknown command"))
    try await ServerProcess.kill([primary, replica])
  }

  @Test func `the mirror takes documents and indexes there and back, and names a module that the target lacks`()
    async throws
  {
    let (node, target): (ServerProcess, ServerProcess) = (
      try await startFromStack(), try await ServerProcess.start(.tern)
    )
    let plain: ServerProcess = try await ServerProcess.start(.redis)
    _ = try await node.ask("CONFIG", "SET", "mirror-to", "127.0.0.1:\(plain.port)")
    try await node.waitForLog("need the module 'search'")
    _ = try await node.ask("CONFIG", "SET", "mirror-to", "127.0.0.1:\(target.port)")
    try await expect(target, finds: ["bird:1"], "@tags:{sea}")
    _ = try await node.ask("JSON.ARRAPPEND", "bird:2", "$.tags", "\"sea\"")
    _ = try await node.ask("FT.CREATE", "gone", "SCHEMA", "n", "NUMERIC")
    try await expect(target, finds: ["bird:1", "bird:2"], "@tags:{sea}")
    try await expect(target, finds: ["place:1"], in: "gone", "*")
    #expect(try await node.ask("TERN", "MIRROR", "SWITCH").isError == false, "\(node.log)")

    let create: String =
      "FT.CREATE new ON JSON PREFIX 1 bird: STOPWORDS 1 a SCHEMA $.name AS name TEXT NOSTEM WEIGHT 2.5 SORTABLE "
      + "$.tags[*] AS tags TAG CASESENSITIVE INDEXMISSING $.v AS v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC "
      + "IP M 7"
    for line in [create, "FT.DROPINDEX gone", "JSON.SET bird:1 $.name \"Gull\""] {
      #expect(try await target.ask(line.split(separator: " ").map(String.init)).text == "OK")
    }
    let attributes: RESPValue? = try await target.ask("FT.INFO", "new")["attributes"]
    #expect(try await node.ask("TERN", "MIRROR", "RETURN", "HOLD", "0").isError == false, "\(node.log)")
    #expect(try await node.ask("FT._LIST").elements?.compactMap(\.text).sorted() == ["birds", "new", "places"])
    #expect(try await node.ask("FT.INFO", "new")["attributes"] == attributes)
    for index in ["flock", "new"] { try await expect(node, finds: ["bird:1"], in: index, "gull") }
    try await ServerProcess.kill([node, target, plain])
  }
}
