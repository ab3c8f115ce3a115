import Tern
import Testing

extension Stamped {
  static var indexes: [RecordIndex<Self>] { [index(\.created)] }
}

/// Outside of a module's first file, the optimizer drops the symbols of the functions in key paths.
@Suite struct KeyPathTests {
  private func with<Value: Tern.Record>(id: Value.ID, _ type: Value.Type) -> RecordQuery<Value> {
    Value.where(\.id == id)
  }
  private func owned<Value: Owned>(_ type: Value.Type) -> RecordQuery<Value> { Value.where(\.owner == "ada") }
  private func named<Value: Named>(_ type: Value.Type, _ name: some StringProtocol) -> RecordQuery<Value> {
    Value.where(\.name == String(name))
  }
  private func recent<Value: Owned & Stamped>(_ type: Value.Type) -> RecordQuery<Value> { Value.where(\.created > 1) }
  private func both<Value: Owned & Named>(_ type: Value.Type) -> RecordQuery<Value> {
    Value.where(\.owner == "ada" && \.name == "bob")
  }

  @Test func `a key path finds its own index and no other`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    _ = (try await node.keyspace.records(Like.self).count(), try await node.keyspace.records(Star.self).count())
    try node.standalone().write { db in
      try db.insert(Like(user: 1, post: 2))
      try db.insert(Star(user: 1, post: 2))
    }
    func check(_ query: RecordQuery<some Tern.Record>, uses index: String?, at place: SourceLocation = #_sourceLocation)
      throws
    {
      let (count, plan) = try node.standalone().read { (try $0.count(of: query), try $0.explain(query)) }
      #expect(count == 1, sourceLocation: place)
      if let index { #expect(plan.description == "searches (\(index)), 1 entries", sourceLocation: place) }
    }
    try check(Like.where(\.id == PairID(1, 2)), uses: "id")
    try check(with(id: PairID(2, 1), Star.self), uses: "id")
    try check(owned(Like.self), uses: "owner")
    try check(named(Like.self, "bob"), uses: "name")
    try check(recent(Like.self), uses: "created")
    try check(Star.where(\.created == 5), uses: "created")
    try check(Star.where(\.pair == PairID(1, 2)), uses: nil)
    try check(both(Like.self), uses: nil)
  }
}
