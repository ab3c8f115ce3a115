import Tern
import TernServices
import Testing

/// A node refuses what its collections could not do on a Redis Cluster, and nothing else.
@Suite struct RecordSlotCheckTests {
  private typealias Owned = Item<ByOwner>

  private struct Cart: Record {
    static let indexes = [index(\.total)]
    var id: String, total: Int
  }

  private struct Line: Record {
    static let indexes = [reference(\.cart, to: Cart.self)]
    var id: Int, cart: String
  }

  private struct Mail: PartitionedJob {
    var owner: String
    var partition: Partition { Partition(owner) }
  }

  private let node: Node

  init() throws {
    var configuration = Node.Configuration()
    configuration.slotCheck = .refuse
    node = try Node(configuration: configuration)
    _ = (node.keyspace.records(Owned.self), node.keyspace.records(Cart.self), node.keyspace.records(Line.self))
    try node.start()
  }

  private func refusal(_ body: () async throws -> Void) async -> String {
    do { try await body() } catch let error as TernError where error.code == .severalSlots {
      return error.message
    } catch {
      return "\(error)"
    }
    return "none"
  }

  @Test func `one partition's records, keys and jobs change together, and queries that can wait are allowed`()
    async throws
  {
    defer { node.stop() }
    let items = node.keyspace.records(Owned.self).with(consistency: .local)
    try await items.insert(Owned(id: 1, owner: "bob", rank: 0, mail: "m"))
    let id = try await node.keyspace.transaction { db in
      try db.insert(Owned(id: 2, owner: "ada", rank: 0))
      try db.increment(Partition("ada")["count"])
      try db.enqueue(Mail(owner: "ada"))
      return try db.insert(Owned.self) { Owned(id: $0, owner: "ada", rank: 0) }.id
    }
    #expect(try await items.where(\.rank == 0).update { $0.rank = 1 } == 3)
    #expect(try await items.get([1, 2, id]).count == 3)
    #expect(try await items.page(2).count == 2)
    let ranked = items.where(.oneOf(\.rank, Cart.where(.all).select(\.total)))
    #expect(await refusal { _ = try await ranked.count() }.contains("subquery"))
    #expect(await refusal { try await ranked.delete() }.contains("subquery"))
    #expect(try await items.where(.all).explain().entries == 3)
    #expect(
      await refusal { try await items.update(1) { $0.owner = "ada" } }.contains(
        "partition key of 'owned:1' cannot change"))
    #expect(await refusal { try await items.upsert(Owned(id: 1, owner: "ada", rank: 0)) }.contains("cannot change"))
    let both = await refusal {
      try await node.keyspace.transaction { db in for id in [1, 2] { try db.delete(Owned.self, id: id) } }
    }
    #expect(both.contains("}owned:1' and '{~"))
    #expect(try await items.count() == 3)
  }

  @Test func `what no Redis Cluster can do is refused by name`() async throws {
    defer { node.stop() }
    let carts = node.keyspace.records(Cart.self)
    try await carts.insert(Cart(id: "a", total: 0))
    #expect(
      await refusal { _ = try await node.keyspace.transaction { try $0.all(Cart.where(.all)) } }.hasSuffix(
        "give its type a partition key"))
    #expect(
      await refusal { _ = try await node.keyspace.transaction { try $0.keys(pattern: "*") } }.hasSuffix("need all keys")
    )
    #expect(
      await refusal { try await carts.insert(Cart(id: "{u}a", total: 0)) }.hasSuffix("use a partition key instead"))
    #expect(
      await refusal { try await node.keyspace.records(Line.self).insert(Line(id: 1, cart: "a")) }.contains(
        "from 'line' to 'cart'"))
  }
}
