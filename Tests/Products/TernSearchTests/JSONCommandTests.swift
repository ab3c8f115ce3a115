import Tern
import TernJSON
import TernSearch
import Testing

@Suite struct JSONCommandTests {
  private struct Part: Codable, Equatable { var n: Int }

  @Test func `a method without its module says what to add`() throws {
    let node: Node = try runningNode([])
    defer { node.stop() }
    #expect(failure { try node.jsonGet("a") as Any }.contains("add .json (product TernJSON)"))
    #expect(
      failure { try node.read { try $0.ftList() } }.hasPrefix(
        "unknownCommand: ERR unknown command 'FT._LIST'. It needs the module"))
    #expect(failure { try node.command("NOTHING") } == "other: ERR unknown command 'NOTHING'")
  }

  @Test(arguments: ["$.", "."]) func `results have an element for each match, with both forms of paths`(root: String)
    throws
  {
    let node: Node = try runningNode()
    defer { node.stop() }
    try node.jsonMset(data: [
      .init(key: "k", path: "$", json: #"{"a":[1,2],"s":"x","b":true,"n":1,"o":{"n":2},"e":{}}"#)
    ])
    let a: String = root + "a"
    let counts: [[Int?]] = [
      try node.jsonArrappend("k", path: a, jsons: ["3"]), try node.jsonArrappend("k", path: a, values: [1, 5]),
      try node.jsonArrinsert("k", path: a, index: 0, jsons: ["0"]),
      try node.jsonArrindex("k", path: a, jsonScalar: 1, start: 2),
      try node.jsonArrindex("k", path: a, jsonScalar: 3, end: 2), try node.jsonArrtrim("k", path: a, start: 1, end: 3),
      try node.jsonArrlen("k", path: a), try node.jsonStrappend("k", path: root + "s", jsonString: "\"y\""),
      try node.jsonStrlen("k", path: root + "s"), try node.jsonObjlen("k"), try node.jsonObjlen("none"),
    ]
    #expect(counts == [[3], [5], [6], [4], [-1], [3], [3], [2], [2], [6], []])
    #expect(try node.jsonArrpop("k", path: a, index: 0) == ["1"])
    #expect(try [node.jsonToggle("k", path: root + "b"), node.jsonToggle("k", path: root + "b")] == [[false], [true]])
    #expect(try node.jsonNumincrby("k", path: root + "n", number: 2) == [3] && node.jsonGet("k", paths: [".n"]) == "3")
    #expect(try node.jsonNummultby("k", path: root + "n", number: 0.5) == [1.5])
    #expect(try node.jsonType("k", path: a) == ["array"] && node.jsonType("none") == [])
    #expect(
      try node.jsonObjkeys("k", path: Bytes(root + "o")) == [["n"]]
        && node.jsonObjkeys("k", path: Bytes(root + "e")) == [[]])
    #expect(try node.jsonGet("k", path: root + "o", as: Part.self) == Part(n: 2))
    #expect(
      try node.jsonGet("k", path: a, as: [Int].self) == [2, 3]
        && node.jsonGet("k", path: a, allAs: [Int].self) == [[2, 3]])
    #expect(try node.jsonMget(keys: ["none", "k"], path: root + "o", as: Part.self) == [nil, Part(n: 2)])
    #expect(try node.jsonArrlen("k", path: "$['a','s']") == [2, nil])
    #expect(try node.jsonClear("k", path: a) == 1 && node.jsonDel("k") == 1 && node.exists(keys: ["k"]) == 0)
  }

  @available(*, deprecated)
  @Test func `values are coded in closures, snapshots and transactions`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    #expect(
      try node.write { try [$0.jsonSet("k", value: Part(n: 1)), $0.jsonSet("k", value: 0, condition: .nx)] } == [
        true, false,
      ])
    let snapshot: Snapshot = try node.snapshot()
    let (_, read) = try await node.leader.transaction(
      try .jsonMerge("k", value: Part(n: 2)), .jsonGet("k", as: Part.self))
    #expect(try read.get() == Part(n: 2) && snapshot.jsonGet("k", as: Part.self) == Part(n: 1))
    #expect(try node.jsonGet("k", path: "$.none", as: Int.self) == nil)
    #expect(
      failure { try node.jsonGet("k", as: String.self) as Any }.hasPrefix(
        "notConvertible: the value at 'k' cannot be read as String"))
    #expect(failure { try node.jsonSet("k", value: Double.nan) }.hasPrefix("notEncodable"))
  }
}
