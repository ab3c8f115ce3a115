import Tern
import TernJSON
import TernSearch
import Testing

/// The Swift code of the page about documents and search, line by line.
@Suite struct DocumentationSnippets {
  struct Bike: Codable, Equatable { var name: String, price: Int, shape: [Float] }

  struct Article: SearchableRecord {
    var id: Int, author: String, title: String, body: String, embedding: [Float]
    static let indexes = [index(\.author)]
    static let searchFields = [text(\.title, weight: 3), text(\.body), vector(\.embedding, dimension: 3)]
  }

  @Test func `the article on documents and search works`() async throws {
    var configuration = Node.Configuration(port: 6379)
    configuration.modules = [.json, .search]
    let (node, typed, vector): (Node, String, [Float]) = (try runningNode(configuration.modules), "trail", [1, 0, 0])
    defer { node.stop() }
    let store = node.keyspace
    try await store.jsonSet("bike:1", value: Bike(name: "Trail bike", price: 900, shape: [1, 0]))
    try await store.jsonNumincrby("bike:1", path: "$.price", number: -50)
    let price = try await store.jsonGet("bike:1", path: "$.price", as: Int.self)

    let shape = FTCREATE.Field.vector("$.shape", as: "shape", dim: 2, distanceMetric: .cosine)
    try await store.ftCreate(
      indexName: "bikes", on: .json, prefix: ["bike:"], schema: [.text("$.name", as: "name"), shape])
    let found = try await store.ftSearch(index: "bikes", query: "@name:$word", params: ["word": typed])
    let bikes = try found.hits.map { try $0.document(as: Bike.self) }
    #expect(price == 850 && bikes == [Bike(name: "Trail bike", price: 850, shape: [1, 0])])

    try await store.transaction {
      try $0.insert(Article(id: 1, author: "ada", title: "Trails", body: "", embedding: vector))
    }
    let articles = store.records(Article.self)
    let hits = try await articles.search(typed, completesLastWord: true).best(10)  // .record, .score
    let similar = try await articles.nearest(\.embedding, to: vector).where(\.author == "ada").best(5)  // .distance
    let first = try await store.read { db in try db.best(1, of: Article.search(typed, matching: .anyWord, typos: 1)) }
    #expect([hits, similar, first].map(\.count) == [1, 1, 1])
  }
}

func runningNode(
  _ modules: [NodeModule] = [.json, .search], _ configuration: Node.Configuration = Node.Configuration()
) throws -> Node {
  var configuration: Node.Configuration = configuration
  configuration.modules = modules
  let node: Node = try Node(configuration: configuration)
  try node.start()
  return node
}

/// The code and the message of the error that `body` throws.
func failure(of body: () throws -> Any) -> String {
  do { return "no error: \(try body())" } catch {
    return (error as? TernError).map { "\($0.code.rawValue): \($0.message)" } ?? "\(error)"
  }
}

/// The code and the message of the error that an awaited `body` throws.
func awaitedFailure(of body: () async throws -> Any) async -> String {
  do { return "no error: \(try await body())" } catch { return failure { throw error } }
}
