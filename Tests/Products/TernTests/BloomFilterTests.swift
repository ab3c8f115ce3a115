import Tern
import Testing

@Suite struct BloomFilterTests {
  @Test func `the typed methods have typed results`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    try db.bfReserve("f", errorRate: 0.01, capacity: 2, nonscaling: true)
    #expect(try db.bfAdd("f", item: "a") && !db.bfAdd("f", item: "a"))
    #expect(try db.bfMexists("f", items: ["a", "b"]) == [true, false])
    let error: TernError? = #expect(throws: TernError.self) {
      try db.write { try $0.bfMadd("f", items: ["b", "c"]) }
    }
    #expect(error?.message.contains("filter is full") == true)
    let info: BloomFilterInfo = try db.bfInfo("f")
    #expect(info.capacity == 2 && info.itemCount == 1 && info.expansion == nil)
    var iterator: Int = 0
    while let chunk: BloomFilterChunk = try db.bfScandump("f", iterator: iterator) {
      try db.bfLoadchunk("g", iterator: chunk.iterator, data: chunk.data)
      iterator = chunk.iterator
    }
    #expect(try await node.keyspace.bfExists("g", item: "a"))
  }

  @Test func `snapshots and feeds show a filter as its payload, and name its type`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    try db.bfAdd("f", item: "a")
    let (snapshot, feed): (Snapshot, Changes) = try await node.keyspace.snapshotWithChanges(values: true)
    var changes: Changes.AsyncIterator = feed.makeAsyncIterator()
    try db.bfAdd("f", item: "b")
    let item: Snapshot.Item = try #require(snapshot.items().first { _ in true })
    #expect(item.type == .bloomFilter)
    #expect(try snapshot.read { try $0.bfMexists("f", items: ["a", "b"]) } == [true, false])
    let change: Change = try #require(try await changes.next())
    #expect(try change.oldValue == item.content && change.newValue == db.dump("f").map(KeyspaceContent.string))
    #expect(try db.valueType(of: "f") == .bloomFilter && db.valueType(of: "none") == nil)
  }
}
