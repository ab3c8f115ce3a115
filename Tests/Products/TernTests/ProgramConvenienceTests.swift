import Foundation
import Logging
import Tern
import Testing

@testable import Tern

@Suite struct ProgramConvenienceTests {
  @Test func `calls of the leader wait while the node loads its data`() async throws {
    let folder = TemporaryFolder()
    let first = try started(.init(directory: folder.path))
    for i in 0..<50_000 { try first.standalone().set("key:\(i)", i) }
    first.stop()
    let node = try Node(configuration: .init(directory: folder.path))
    let starting = Thread { try? node.start() }
    starting.start()
    #expect(try await node.keyspace.with(timeLimit: .seconds(120)).increment("n") == 1)
    #expect(try node.standalone().get("key:49999") == 49_999)
    node.stop()
  }

  @Test func `values are updated on the leader from any node, and none is lost`() async throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    let replica = try started(.init(replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port))))
    defer {
      replica.stop()
      primary.stop()
    }
    let key: Key<[String: Int]> = "counts"
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (name, node) in [("a", primary), ("b", replica)] {
        group.addTask {
          for _ in 0..<25 {
            try await node.keyspace.update(key) { $0 = ($0 ?? [:]).merging([name: 1], uniquingKeysWith: +) }
          }
        }
      }
      try await group.waitForAll()
    }
    #expect(try primary.standalone().get(key) == ["a": 25, "b": 25])
    #expect(try await replica.keyspace.update(key) { $0 = nil } == nil)
    #expect(try !primary.standalone().exists("counts"))
    #expect(try await replica.keyspace.update(key) { _ in } == nil)
  }

  @Test func `errors say the same wherever they are shown`() throws {
    let node = try Node()
    let shown = #expect(throws: TernError.self) { try node.standalone().set("a", 1) }
    let error = try #require(shown)
    #expect(error.localizedDescription == error.message && "\(error)" == error.message)
  }

  @Test func `the plain coder writes texts as other clients do, and reads what JSON has written`() throws {
    let (plain, json) = (PlainValueCoder(), JSONValueCoder())
    for text in ["Ada", "", "12", "true", "null", "{}", "\"quoted\"", "\"", "ä\n", "[1"] {
      #expect(try plain.decode(String.self, from: plain.encode(text)) == text)
      #expect(try plain.decode(String.self, from: json.encode(text)) == text)
      if !text.hasPrefix("\"") { #expect(try plain.encode(text) == Array(text.utf8)) }
    }
    enum State: String, Codable { case paid }
    #expect(try plain.encode(State.paid) == Array("paid".utf8))
    #expect(try plain.decode(State.self, from: plain.encode(State.paid)) == .paid)
    #expect(try plain.decode([Int].self, from: plain.encode([1, 2])) == [1, 2])
    #expect(try plain.decode(Int.self, from: plain.encode(12)) == 12)
    #expect(try plain.decode(Session.self, from: plain.encode(Session(user: "ada"))) == Session(user: "ada"))
    let day = Date(timeIntervalSince1970: 1_000_000)
    #expect(try plain.decode(Date.self, from: plain.encode(day)) == day)
    var configuration = Node.Configuration()
    configuration.coder = .plain
    let node = try started(configuration)
    defer { node.stop() }
    let name: Key<String> = "name"
    try node.standalone().set(name, "Ada")
    #expect(try node.standalone().get("name", as: String.self) == "Ada")
  }

  @Test func `keys of escaped namespaces never meet`() {
    #expect(Namespace("user", "1")["2"] == Namespace("user")["1:2"])
    let users = Namespace(escaping: "user")
    #expect(users.namespace("1")["2"] == "user:1:2" && users["1:2"] == "user:1%3A2" && users["1%3A2"] == "user:1%253A2")
    #expect(Namespace(escaping: "a:b", "c").key("d", holding: Int.self).name == "a%3Ab:c:d")
    #expect(Namespace(escaping: "user")["7"] == Namespace("user")["7"])
  }

  @Test func `bytes in JSON are text where they can be`() throws {
    for bytes in [Bytes("text"), Bytes([0xff, 0, 1]), Bytes("base64:x"), ""] {
      let json = try JSONEncoder().encode([bytes])
      #expect(try JSONDecoder().decode([Bytes].self, from: json) == [bytes])
    }
    #expect(try String(decoding: JSONEncoder().encode([Bytes("ä")]), as: UTF8.self) == "[\"ä\"]")
    #expect(throws: DecodingError.self) { try JSONDecoder().decode([Bytes].self, from: Data("[\"base64:?\"]".utf8)) }
    let node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    let key: Key<Bytes> = "raw"
    try db.set(key, "x")
    #expect(try db.get("raw", as: String.self) == "x")
    #expect(try db.get(key) == "x")
  }

  @Test func `calls of the program are counted`() throws {
    let node = try started()
    defer { node.stop() }
    let before = try #require(node.figures["tern.program.calls"])
    for i in 0..<5 { try node.standalone().set("a", i) }
    try node.standalone().write { db in try db.set("a", 1) }
    let after = try #require(node.figures["tern.program.calls"])
    #expect(after - before >= 6)
  }
}
