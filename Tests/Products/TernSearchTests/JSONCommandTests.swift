import Tern
import TernJSON
import TernSearch
import Testing

@Suite struct JSONCommandTests {
  private struct Part: Codable, Equatable { var n: Int }

  @Test func `a method without its module says what to add`() throws {
    let node: Node = try runningNode([])
    defer { node.stop() }
    let data: StandaloneKeyspace = try node.standalone()
    #expect(failure { try data.jsonGet("a") as Any }.contains("add .json (product TernJSON)"))
    #expect(
      failure { try data.read { try $0.ftList() } }.hasPrefix(
        "unknownCommand: ERR unknown command 'FT._LIST'. It needs the module"))
    #expect(failure { try data.command("NOTHING") } == "other: ERR unknown command 'NOTHING'")
  }

  @Test(arguments: ["$.", "."]) func `results have an element for each match, with both forms of paths`(root: String)
    throws
  {
    let node: Node = try runningNode()
    defer { node.stop() }
    let data: StandaloneKeyspace = try node.standalone()
    try data.jsonMset(data: [
      .init(key: "k", path: "$", json: #"{"a":[1,2],"s":"x","b":true,"n":1,"o":{"n":2},"e":{}}"#)
    ])
    let a: String = root + "a"
    let counts: [[Int?]] = [
      try data.jsonArrappend("k", path: a, jsons: ["3"]), try data.jsonArrappend("k", path: a, values: [1, 5]),
      try data.jsonArrinsert("k", path: a, index: 0, jsons: ["0"]),
      try data.jsonArrindex("k", path: a, jsonScalar: 1, start: 2),
      try data.jsonArrindex("k", path: a, jsonScalar: 3, end: 2), try data.jsonArrtrim("k", path: a, start: 1, end: 3),
      try data.jsonArrlen("k", path: a), try data.jsonStrappend("k", path: root + "s", jsonString: "\"y\""),
      try data.jsonStrlen("k", path: root + "s"), try data.jsonObjlen("k"), try data.jsonObjlen("none"),
    ]
    #expect(counts == [[3], [5], [6], [4], [-1], [3], [3], [2], [2], [6], []])
    #expect(try data.jsonArrpop("k", path: a, index: 0) == ["1"])
    #expect(try [data.jsonToggle("k", path: root + "b"), data.jsonToggle("k", path: root + "b")] == [[false], [true]])
    #expect(try data.jsonNumincrby("k", path: root + "n", number: 2) == [3] && data.jsonGet("k", paths: [".n"]) == "3")
    #expect(try data.jsonNummultby("k", path: root + "n", number: 0.5) == [1.5])
    #expect(try data.jsonType("k", path: a) == ["array"] && data.jsonType("none") == [])
    #expect(
      try data.jsonObjkeys("k", path: Bytes(root + "o")) == [["n"]]
        && data.jsonObjkeys("k", path: Bytes(root + "e")) == [[]])
    #expect(try data.jsonGet("k", path: root + "o", as: Part.self) == Part(n: 2))
    #expect(
      try data.jsonGet("k", path: a, as: [Int].self) == [2, 3]
        && data.jsonGet("k", path: a, allAs: [Int].self) == [[2, 3]])
    #expect(try data.jsonMget(keys: ["none", "k"], path: root + "o", as: Part.self) == [nil, Part(n: 2)])
    #expect(try data.jsonArrlen("k", path: "$['a','s']") == [2, nil])
    #expect(try data.jsonClear("k", path: a) == 1 && data.jsonDel("k") == 1 && data.exists(keys: ["k"]) == 0)
  }

  @Test func `values are coded in closures, snapshots and transactions`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let data: StandaloneKeyspace = try node.standalone()
    #expect(
      try data.write { try [$0.jsonSet("k", value: Part(n: 1)), $0.jsonSet("k", value: 0, condition: .nx)] } == [
        true, false,
      ])
    let snapshot: Snapshot = try await node.keyspace.snapshot()
    let (_, read) = try await node.keyspace.pipelineResults(
      try .jsonMerge("k", value: Part(n: 2)), .jsonGet("k", as: Part.self))
    #expect(try read.get() == Part(n: 2) && snapshot.jsonGet("k", as: Part.self) == Part(n: 1))
    #expect(try data.jsonGet("k", path: "$.none", as: Int.self) == nil)
    #expect(
      failure { try data.jsonGet("k", as: String.self) as Any }.hasPrefix(
        "notConvertible: the value at 'k' cannot be read as String"))
    #expect(failure { try data.jsonSet("k", value: Double.nan) }.hasPrefix("notEncodable"))
  }
}
