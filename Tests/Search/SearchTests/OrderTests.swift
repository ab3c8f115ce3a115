import TestSupport
import Testing

@testable import TernEngine

/// Nodes with the same documents give the same replies, whatever their histories.
struct OrderTests {
  private static let searches = [
    "*", "@t:{x}", "red WITHSCORES", "red|car WITHSCORES SCORER BM25", "re* WITHSCORES SCORER BM25STD", "'@n:[0 1]'",
    "* SORTBY n",
    "* SORTBY n DESC", "* SORTBY t", "* SORTBY t DESC", "'*=>[KNN 7 @v $q]'",
    "'*=>[KNN 90 @v $q AS d]' SORTBY d WITHSORTKEYS",
    "'@t:{x}=>[KNN 20 @v $q AS d]' SORTBY d DESC", "'@v:[VECTOR_RANGE 2 $q]=>{$YIELD_DISTANCE_AS: d}' SORTBY d",
  ]
  private static let aggregations = [
    "* LOAD 1 @__key", "* LOAD 1 @__key LIMIT 40 10", "* LOAD 1 @__key SORTBY 2 @n DESC MAX 50",
    "'*=>[KNN 30 @v $q]' LOAD 1 @__key",
    "* GROUPBY 2 @t @n REDUCE TOLIST 1 @__key REDUCE FIRST_VALUE 1 @__key REDUCE RANDOM_SAMPLE 2 @__key 3",
    "red ADDSCORES GROUPBY 1 @t REDUCE FIRST_VALUE 3 @__key BY @n REDUCE SUM 1 @__score REDUCE STDDEV 1 @n",
  ]

  private static func create(in node: SearchEngine, prefixes: String) {
    let vector = "v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"
    #expect(
      node.ask("FT.CREATE i \(prefixes) SCHEMA n NUMERIC t TAG w TEXT WEIGHT 0.1 heavy TEXT WEIGHT 1e9 \(vector)")
        == "OK")
  }

  /// Keys of many lengths, some of which differ only at their ends.
  private static func key(_ number: Int) -> String {
    ["doc:a", "doc:b", "doc:a-long-common-part-", "doc:b" + String(repeating: "-", count: 248)][number % 4]
      + "\(number)"
  }

  private static func write(_ number: Int, in node: SearchEngine) {
    let values = number % 10 == 0 ? "" : "n \(number % 3) t \(number % 7 < 4 ? "x" : "y")"
    node.ask(
      "HSET \(key(number)) \(values) w '\(number % 5 == 0 ? "red red car" : "red car")' v",
      blob(Float(number % 3), Float(number % 2)))
  }

  private static func replies(of node: SearchEngine) -> [String] {
    let pages = searches.flatMap { search in
      ["0 10", "25 25", "0 999"].map { "FT.SEARCH i \(search) NOCONTENT LIMIT \($0)" }
    }
    return (pages + aggregations.map { "FT.AGGREGATE i \($0)" }).map {
      "\($0): " + node.ask("\($0) DIALECT 2 PARAMS 2 q", blob(1, 0))
    }
  }

  @Test(arguments: testSeeds(1...2), ["", "PREFIX 1 doc:", "PREFIX 2 doc:a doc:b"])
  func `replies do not depend on how the index came about`(seed: UInt64, prefixes: String) {
    let (plain, changed, late) = (
      SearchEngine(seed: seed), SearchEngine(seed: seed + 100), SearchEngine(seed: seed + 200)
    )
    var random = SplitMix64(seed: seed)
    Self.create(in: plain, prefixes: prefixes)
    for number in 0..<200 { Self.write(number, in: plain) }

    Self.create(in: changed, prefixes: prefixes)
    for number in (0..<300).shuffled(using: &random) { Self.write(number, in: changed) }
    changed.ask("HSET doc:a-gone heavy red")
    changed.ask("DEL doc:a-gone " + (100..<300).map(Self.key).joined(separator: " "))
    for number in (50..<200).shuffled(using: &random) { Self.write(number, in: changed) }

    for number in 0..<200 { Self.write(number, in: late) }
    Self.create(in: late, prefixes: prefixes)

    let expected = Self.replies(of: plain)
    #expect(expected.filter { !$0.hasSuffix("]") } == [])
    for other in [changed, late] {
      for (reply, wanted) in zip(Self.replies(of: other), expected) { #expect(reply == wanted) }
    }
  }

  @Test(arguments: ["FLAT", "HNSW"])
  func `ties go to the shorter key, and then to the lower bytes`(algorithm: String) {
    let node = SearchEngine()
    node.ask("FT.CREATE i SCHEMA n NUMERIC v VECTOR \(algorithm) 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2")
    for (key, place) in [("k10", 1), ("k9", -1), ("z", 1), ("k2", -1)] {
      node.ask("HSET \(key) n 1 v", blob(Float(place)))
    }
    #expect(node.ask("FT.SEARCH i * NOCONTENT") == "[4, z, k2, k9, k10]")
    #expect(node.ask("FT.SEARCH i * NOCONTENT SORTBY n DESC") == "[4, k10, k9, k2, z]")
    #expect(node.ask("FT.AGGREGATE i * GROUPBY 0 REDUCE TOLIST 1 @__key AS keys") == "[1, [keys, [z, k2, k9, k10]]]")
    #expect(node.ask("FT.SEARCH i '*=>[KNN 2 @v $q]' NOCONTENT DIALECT 2 PARAMS 2 q", blob(0)) == "[2, z, k2]")
  }

  @Test func `a cursor is unknown to a node that has opened one at the same moment`() throws {
    let nodes = [SearchEngine(seed: 1), SearchEngine(seed: 2)]
    let cursors = try nodes.map { node in
      node.ask("FT.CREATE i SCHEMA n NUMERIC")
      for number in 1...3 { node.ask("HSET k\(number) n \(number)") }
      return try #require(
        node.send("FT.AGGREGATE i * WITHCURSOR COUNT 1".split(separator: " ").map { Array($0.utf8) }).elements?.last)
    }
    #expect(nodes[1].ask("FT.CURSOR READ i \(cursors[0].plain)") == "Cursor not found")
    #expect(nodes[0].ask("FT.CURSOR READ i \(cursors[0].plain)").hasPrefix("[[3, "))
  }
}
