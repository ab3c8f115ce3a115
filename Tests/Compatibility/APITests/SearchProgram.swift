import Tern
import TernJSON
import TernSearch
import Testing

/// See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct SearchProgram {
  struct Bike: Codable, Equatable {
    var name: String
    var price: Int
    var shape: [Float]
  }

  struct Article: SearchableRecord {
    var id: Int
    var author: String
    var title: String
    var embedding: [Float]
    static let indexes = [index(\.author)]
    static let searchFields = [
      text(\.title, weight: 3), vector(\.embedding, dimension: 2, metric: .cosine, algorithm: .hnsw()),
    ]
  }

  @Test func `documents are changed and found`() async throws {
    var configuration = Node.Configuration()
    configuration.modules = [.json, .search]
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    let shape = FTCREATE.Field.vector("$.shape", as: "shape", dim: 2, distanceMetric: .cosine)
    try await node.keyspace.ftCreate(
      indexName: "bikes", on: .json, prefix: ["bike:"], schema: [.text("$.name", as: "name"), shape])
    try await node.keyspace.jsonSet("bike:1", value: Bike(name: "Trail bike", price: 900, shape: [1, 0]))
    try node.standalone().jsonSet("bike:2", path: "$", json: #"{"name":"City bike","price":400,"shape":[0,1]}"#)
    try await node.keyspace.jsonNumincrby("bike:1", path: "$.price", number: -50)
    #expect(try await node.keyspace.jsonGet("bike:1", path: "$.price", as: Int.self) == 850)

    let found = try await node.keyspace.ftSearch(index: "bikes", query: "@name:$word", params: ["word": "trails"])
    #expect(
      try found.hits.map { try $0.document(as: Bike.self) } == [Bike(name: "Trail bike", price: 850, shape: [1, 0])])
    let nearest = try await node.keyspace.ftSearch(
      index: "bikes", query: "*=>[KNN 1 @shape $v]", params: ["v": [0, 1] as [Float]])
    #expect(try nearest.hits.map { try $0.document(as: Bike.self).price } == [400])
  }

  @Test func `records are found by text and by vector`() async throws {
    let node = try Node()
    let articles = node.keyspace.records(Article.self)
    try node.start()
    defer { node.stop() }
    try await articles.insert(Article(id: 1, author: "ada", title: "Mountain trails", embedding: [1, 0]))
    try await articles.insert(Article(id: 2, author: "bob", title: "City streets", embedding: [0, 1]))
    let hits: SearchHits<Article> = try await articles.search("mount", completesLastWord: true).best(10)
    #expect(hits.records.map(\.id) == [1] && hits.allSatisfy { $0.score > 0 })
    let similar = try await articles.nearest(\.embedding, to: [1, 0]).where(\.author == "bob").best(5)
    #expect(similar.map(\.record.id) == [2] && similar.allSatisfy { $0.distance ?? 0 > 0 })
    let first = try await node.keyspace.read { db in
      try db.best(1, of: Article.search("sity", matching: .anyWord, typos: 1))
    }
    #expect(first.records.map(\.id) == [2])
  }

  @Test func `a Bloom filter remembers its items`() throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let db = try node.standalone()
    try db.bfReserve("seen", errorRate: 0.01, capacity: 1000)
    check(try db.bfAdd("seen", item: "a") && db.bfMexists("seen", items: ["a", "b"]) == [true, false])
  }
}
