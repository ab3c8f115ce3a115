import Tern
import Testing

@Suite struct BloomFilterTests {
  @Test func `the typed methods have typed results`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    try node.bfReserve("f", errorRate: 0.01, capacity: 2, nonscaling: true)
    #expect(try node.bfAdd("f", item: "a") && !node.bfAdd("f", item: "a"))
    #expect(try node.bfMexists("f", items: ["a", "b"]) == [true, false])
    let error: TernError? = #expect(throws: TernError.self) {
      try node.write { try $0.bfMadd("f", items: ["b", "c"]) }
    }
    #expect(error?.message.contains("filter is full") == true)
    let info: BloomFilterInfo = try node.bfInfo("f")
    #expect(info.capacity == 2 && info.itemCount == 1 && info.expansion == nil)
    var iterator: Int = 0
    while let chunk: BloomFilterChunk = try node.bfScandump("f", iterator: iterator) {
      try node.bfLoadchunk("g", iterator: chunk.iterator, data: chunk.data)
      iterator = chunk.iterator
    }
    #expect(try await node.leader.bfExists("g", item: "a"))
  }

  @Test func `snapshots and feeds show a filter as its payload, and name its type`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    try node.bfAdd("f", item: "a")
    let (snapshot, feed): (Snapshot, Changes) = try node.snapshotWithChanges(values: true)
    var changes: Changes.AsyncIterator = feed.makeAsyncIterator()
    try node.bfAdd("f", item: "b")
    let item: Snapshot.Item = try #require(snapshot.items().first { _ in true })
    #expect(item.type == .bloomFilter && item.kind == .string && item.type.kind == nil)
    #expect(try snapshot.read { try $0.bfMexists("f", items: ["a", "b"]) } == [true, false])
    let change: Change = try #require(try await changes.next())
    #expect(try change.oldValue == item.content && change.newValue == node.dump("f").map(KeyspaceContent.string))
    #expect(try node.valueType(of: "f") == .bloomFilter && node.valueType(of: "none") == nil)
  }
}
