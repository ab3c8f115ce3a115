import Tern
import Testing

private struct Visit: Codable, Equatable, Sendable {
  var user: String
  var at: Double
}

/// JSON backwards, and no visit before the beginning.
private struct BackwardCoder: ValueCoder {
  struct TooEarly: Error {}

  func encode(_ value: some Encodable) throws -> [UInt8] {
    if let visit = value as? Visit, visit.at < 0 { throw TooEarly() }
    return try JSONValueCoder().encode(value).reversed()
  }

  func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
    try JSONValueCoder().decode(type, from: bytes.reversed())
  }
}

@Suite(.timeLimit(.minutes(2))) struct ValueCoderTests {
  private func makeNode(_ coder: (any ValueCoder)? = nil) throws -> Node {
    var configuration = Node.Configuration()
    if let coder { configuration.coder = coder }
    return try started(configuration)
  }

  @Test func `a coder of one's own is asked for every value of a type of one's own, and for nothing else`() async throws
  {
    let node = try makeNode(BackwardCoder())
    defer { node.stop() }
    let data = try node.standalone()
    let key: Key<Visit> = "visit"
    let visit = Visit(user: "ada", at: 1.5)
    let json = #"{"at":1.5,"user":"ada"}"#
    let backward: [UInt8] = json.utf8.reversed()
    try data.set(key, visit)
    #expect(try data.get("visit", as: [UInt8].self) == backward)
    let here: Visit? = try data.get(key)
    #expect(here == visit)
    try data.update(key) { $0?.user = "bob" }
    let inWriter: Visit? = try data.write { db in
      let value: Visit? = try db.get(key)
      try db.set(key, visit)
      return value
    }
    #expect(inWriter == Visit(user: "bob", at: 1.5))
    let inReader: Visit? = try data.read { db in try db.get(key) }
    #expect(inReader == visit)
    try await node.keyspace.set(key, visit)
    let ofLeader: Visit? = try await node.keyspace.get(key)
    #expect(ofLeader == visit)
    #expect(try data.get("visit", as: [UInt8].self) == backward)
    // Texts and numbers are as they are.
    try data.set("text", "abc")
    #expect(try data.get("text", as: String.self) == "abc")
    try data.set("visit", json)
    let refused = code { let _: Visit? = try data.get(key) }
    #expect(refused == .notConvertible)
  }

  @Test func `a value that cannot be encoded throws an error, and nothing is written`() async throws {
    let node = try makeNode(BackwardCoder())
    defer { node.stop() }
    let data = try node.standalone()
    let key: Key<Visit> = "visit"
    let early = Visit(user: "ada", at: -1)
    try data.set(key, Visit(user: "ada", at: 7))
    let codes = [
      code { try data.set(key, early) }, code { try data.update(key) { $0 = early } },
      code {
        try data.write { db in
          try db.set("other", "written")
          try db.set(key, early)
        }
      },
      await code { try await node.keyspace.set(key, early) },
    ]
    #expect(codes == [.notEncodable, .notEncodable, .notEncodable, .notEncodable])
    let kept: Visit? = try data.get(key)
    #expect(kept?.at == 7)
    #expect(try !data.exists("other"))

    // JSON has no infinity.
    let other = try makeNode()
    defer { other.stop() }
    let refused = code { try other.standalone().set(key, Visit(user: "ada", at: .infinity)) }
    #expect(refused == .notEncodable)
    #expect(try !other.standalone().exists("visit"))
  }
}
