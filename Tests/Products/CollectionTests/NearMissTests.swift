import Tern
import TernServices
import Testing

private protocol Mailed: Record where ID == Int { init(id: Int, email: String) }
private protocol Unindexed: Mailed {}
extension Unindexed { static var indexes: [RecordIndex<Self>] { [] } }

private protocol Idle: CustomCommand {}
extension Idle { func run(_ db: borrowing Writer) -> Bool { true } }

/// Declarations that the compiler accepts, although they do not match a requirement.
@Suite struct NearMissTests {
  private func insertTwice<Value: Mailed>(_ type: Value.Type) async throws -> String {
    let node = try runningNode()
    defer { node.stop() }
    return await failure {
      for id in 1...2 { try await node.keyspace.records(type).insert(Value(id: id, email: "same")) }
    }
  }

  @Test func `indexes work without brackets, as an optional, and nested`() async throws {
    struct Bare: Mailed {
      var id: Int, email: String
      static let indexes = unique(\.email)
    }
    struct Hiding: Unindexed {
      var id: Int, email: String
      static let indexes = unique(\.email)
    }
    struct Maybe: Mailed {
      var id: Int, email: String
      static let indexes: [RecordIndex<Self>]? = [unique(\.email)]
    }
    struct Nested: Mailed {
      var id: Int, email: String
      static let indexes = [[unique(\.email)]]
    }
    for type: any Mailed.Type in [Bare.self, Hiding.self, Maybe.self, Nested.self] {
      #expect(try await insertTwice(type).hasPrefix("duplicate"), "\(type)")
    }
  }

  @Test func `indexes that cannot take effect are refused`() async throws {
    struct Latin: Mailed {
      var id: Int, email: String
      static let indices = [unique(\.email)]
    }
    struct Instance: Mailed {
      var id: Int, email: String
      var indexes: [RecordIndex<Self>] { [Self.unique(\.email)] }
    }
    struct Tuple: Mailed {
      var id: Int, email: String
      static let indexes = (unique(\.email), index(\.id))
    }
    struct Borrowed: Mailed {
      var id: Int, email: String
      static let indexes = Account.indexes
    }
    struct Function: Mailed {
      var id: Int, email: String
      static func indexes() -> [RecordIndex<Self>] { [unique(\.email)] }
    }
    for type: any Mailed.Type in [Latin.self, Instance.self, Tuple.self, Borrowed.self, Function.self] {
      #expect(try await insertTwice(type).hasPrefix("configuration: \(type) has `ind"))
    }
  }

  @Test func `other ignored settings are logged once`() throws {
    struct Page: Record {
      var id: Int
      var collectionName: String { "pages" }
      static let isEvictable: Bool? = true
      private static let indexes = ["id"]
    }
    struct Send: Job {
      var queue: String { "mail" }
      var retries: Int { 1 }
      var limit: Int { 1 }
    }
    struct Take: Idle {
      var name: String { "SHOP.TAKE" }
      var keys: String { "stock" }
    }
    struct Give: Idle { static let keys = "stock" }
    let log = LogLines()
    let node = try Node(logger: log.logger)
    for _ in 0..<2 {
      _ = (
        node.keyspace.records(Page.self), Services(node.keyspace).jobs(Send.self),
        node.keyspace.register(Take.self, Give.self)
      )
    }
    let names = log.containing("because").map { $0.prefix { $0 != " " } }.joined(separator: " ")
    #expect(
      names
        == """
        Page.indexes Page.isEvictable Page.collectionName Send.queue Send.retries Send.limit Take.name Take.keys \
        Give.keys
        """
    )
  }

  @Test func `functions in place of settings are logged, and can still be called`() throws {
    struct Page: Record {
      var id: Int
      static func collectionName() -> String { "pages" }
      private static func isEvictable() -> Bool { true }
    }
    struct Send: Job {
      static func queue() -> String { "mail" }
      static func retries() -> Int { 1 }
      static func limit() -> Int { retries() + 1 }
    }
    struct Take: Idle {
      static func name() -> String { "SHOP.TAKE" }
      func keys() -> [Bytes] { ["stock"] }
    }
    let log = LogLines()
    let node = try Node(logger: log.logger)
    _ = (node.keyspace.records(Page.self), Services(node.keyspace).jobs(Send.self), node.keyspace.register(Take.self))
    let names = log.containing("because").map { $0.prefix { $0 != "(" } }.joined(separator: " ")
    #expect(names == "Page.collectionName Page.isEvictable Send.queue Send.retries Send.limit Take.name Take.keys")
    #expect(Send.limit() == 2 && Take().keys() == ["stock"])
  }

  @Test func `data with the names of settings compile, and are not reported`() async throws {
    struct Album: Record {
      var id = 1
      private var indexes = [1], collectionName = "", isEvictable = false
      private static let indices = 0..<3
    }
    struct Search: Job { private var queue = "", limit = 0, retries = 0 }
    struct Play: Idle { private var name = "", summary = "", keys = 88 }
    enum Show: Idle { case name, keys }
    let log = LogLines()
    let node = try runningNode(log: log)
    defer { node.stop() }
    _ = (
      Services(node.keyspace).jobs(Search.self), node.keyspace.register(Play.self, Show.self),
      node.keyspace.records(Ticket.self)
    )
    try await node.keyspace.records(Album.self).insert(Album())
    #expect(log.containing("because") == [])
  }
}
