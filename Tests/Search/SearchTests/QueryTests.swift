import Synchronization
import Testing

@testable import TernEngine

struct QueryTests {
  let node: SearchEngine = SearchEngine()

  @Test func `scores follow frequency, rarity and distance`() {
    node.ask("FT.CREATE i SCHEMA title TEXT WEIGHT 2 body TEXT")
    node.ask("HSET a title owl body 'rat vole rat'")
    node.ask("HSET b title barn body 'owl hunts rat'")
    node.ask("HSET c title wren body 'bush'")
    node.ask("HSET d title lark body 'sky'")
    #expect(node.ask("FT.SEARCH i owl WITHSCORES NOCONTENT") == "[2, a, 1, b, 0.5]")
    #expect(node.ask("FT.SEARCH i 'owl rat' WITHSCORES NOCONTENT") == "[2, a, 2, b, 0.5]")
    #expect(
      node.ask("FT.SEARCH i 'owl | (bush)=>{$weight:3}' WITHSCORES NOCONTENT DIALECT 2") == "[3, c, 3, a, 1, b, 0.5]")
    // ln 2 × 2 × 2.2 / (2 + 1.2 × (0.5 + 0.5 × 5 / 4))
    #expect(node.ask("FT.SEARCH i @title:owl WITHSCORES NOCONTENT SCORER BM25STD").hasPrefix("[1, a, 0.91040"))
    #expect(node.ask("FT.SEARCH i owl WITHSCORES NOCONTENT SCORER BM25STD.NORM").hasPrefix("[2, a, 1, b, 0.7"))
    #expect(node.ask("FT.SEARCH i hunting RETURN 1 body HIGHLIGHT") == "[1, b, [body, owl <b>hunts</b> rat]]")
  }

  @Test func `a word in one of two documents counts double`() {
    node.ask("FT.CREATE i SCHEMA w TEXT")
    node.ask("HSET a w owl")
    node.ask("HSET b w rat")
    #expect(node.ask("FT.SEARCH i owl WITHSCORES NOCONTENT") == "[1, a, 2]")
  }

  @Test func `words stand together within one value`() {
    node.ask("FT.CREATE i ON JSON SCHEMA $.a AS a TEXT $.b AS b TEXT")
    node.ask(#"JSON.SET one $ '{"a":"grey heron in flight","b":["Große MÖWE","river"]}'"#)
    #expect(node.find(#""heron flight""#) == "one")
    #expect([#""flight große""#, #""möwe river""#, #""heron grey""#].map { node.find($0) } == ["", "", ""])
    #expect(["SLOP 0", "SLOP 1", "SLOP 1 INORDER"].map { node.find("flight grey", $0) } == ["", "one", ""])
    #expect(["SLOP 0", "SLOP 1"].map { node.find("heron möwe", $0) + node.find("heron große", $0) } == ["", "one"])
    #expect(["möwe", "%heran%", "*ligh*", "w'r?v*'"].map { node.find($0) } == ["one", "one", "one", "one"])
  }

  @Test func `pages of any size have the order of a full sort`() {
    node.ask("FT.CREATE i SCHEMA n NUMERIC t TAG SORTABLE")
    for i in 0..<150 {
      node.ask(
        "HSET k\(i) " + (i % 10 == 0 ? "other 1" : "n \(i * 37 % 50) t \(i % 2 == 0 ? "T" : "t")\(100 + i * 37 % 50)"))
    }
    let ascending: [Int] = (0..<150).filter { $0 % 10 != 0 }.sorted { ($0 * 37 % 50, $0) < ($1 * 37 % 50, $1) }
    let missing: [Int] = Array(stride(from: 0, to: 150, by: 10))
    for (direction, all) in [("ASC", ascending + missing), ("DESC", Array((missing + ascending).reversed()))] {
      for (field, offset, count) in [("n", 0, 7), ("n", 20, 30), ("t", 3, 10), ("t", 100, 99)] {
        let page: String = all.dropFirst(offset).prefix(count).map { ", k\($0)" }.joined()
        #expect(
          node.ask("FT.SEARCH i * NOCONTENT SORTBY \(field) \(direction) LIMIT \(offset) \(count)") == "[150\(page)]")
      }
    }
  }

  @Test func `places are found across the date line`() {
    node.ask("FT.CREATE i SCHEMA at GEO")
    for (key, place) in [("east", "179.999,10"), ("west", "-179.999,10"), ("far", "170,10")] {
      node.ask("HSET \(key) at \(place)")
    }
    #expect(node.find("@at:[179.999 10 1 km]") == "east west")
    #expect(node.find("@at:[179.999 10 1 m]") == "east")
  }

  @Test(arguments: ["FLAT", "HNSW"])
  func `the nearest documents pass the filter, and have not expired`(algorithm: String) {
    node.ask("FT.CREATE i SCHEMA t TAG v VECTOR \(algorithm) 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2")
    for i in 0..<40 { node.ask("HSET k\(i) t \(i % 2 == 0 ? "even" : "odd") v", blob(Float(i), 0)) }
    func nearest(_ query: String) -> String {
      node.ask("FT.SEARCH i '\(query)' SORTBY d RETURN 1 d DIALECT 2 PARAMS 2 q", blob(10, 0))
    }
    #expect(nearest("@t:{odd}=>[KNN 2 @v $q AS d]") == "[2, k9, [d, 1], k11, [d, 1]]")
    node.ask("PEXPIRE k10 1")
    node.ask("DEL k11")
    node.undoing { node.ask("HSET k9 v", blob(99, 0)) }
    node.now += 1
    #expect(nearest("*=>[KNN 1 @v $q AS d]") == "[1, k9, [d, 1]]")
    #expect(nearest("@v:[VECTOR_RANGE 4 $q]=>{$YIELD_DISTANCE_AS: d} @t:{even}") == "[2, k8, [d, 4], k12, [d, 4]]")
    node.ask("HSET bad v", blob(.nan, 0))
    #expect(node.info("Index Errors").contains("Could not add vector with NaN"))
    #expect(
      node.ask("FT.SEARCH i '*=>[KNN 1 @v $q]' DIALECT 2 PARAMS 2 q", blob(.infinity, 0)).contains(
        "has NaN or an infinity"))
  }

  @Test func `describing and listing indexes need the categories of Redis 8`() {
    node.ask("FT.CREATE i SCHEMA t TAG")
    node.ask("ACL SETUSER reader on nopass ~* +@read")
    node.ask("ACL SETUSER app on nopass ~* +@all -@admin")
    for (user, allowed, refused) in [("reader", "FT.SEARCH i *", "FT.INFO i"), ("app", "FT.INFO i", "FT._LIST")] {
      node.ask("AUTH \(user) any")
      #expect(node.ask(allowed).hasPrefix("[") && node.ask(refused).hasPrefix("NOPERM"))
    }
  }

  @Test(arguments: [1, 2])
  func `a long chain of filters is no deep nesting`(dialect: Int) {
    node.ask("FT.CREATE i SCHEMA n NUMERIC")
    for n in [1, 250, 900] { node.ask("HSET k\(n) n \(n)") }
    func chain(_ join: (Int) -> String) -> String {
      (1...300).reduce("(@n:[0 0])") { "(\($0)\(join($1))(@n:[\($1) \($1)]))" }
    }
    #expect(node.find(chain { _ in "|" }, "DIALECT \(dialect)") == "k1 k250")
    #expect(
      node.find(chain { $0 % 2 == 0 ? "|" : " " }, "DIALECT \(dialect)")
        == "The query has more than 40 levels of nesting")
  }

  @Test func `parameters are values`() {
    node.ask("FT.CREATE i SCHEMA t TAG")
    node.ask("HSET a t 'x} | @t:{y'")
    node.ask("HSET b t y")
    #expect(node.ask("FT.SEARCH i @t:{$v} NOCONTENT DIALECT 2 PARAMS 2 v 'x} | @t:{y'") == "[1, a]")
  }

  @Test func `a query ends at its time limit`() {
    node.ask("FT.CREATE i SCHEMA w TEXT")
    for i in 0..<2000 { node.ask("HSET k\(i) w word\(i)") }
    node.clock.step.store(2_000_000, ordering: .relaxed)
    #expect(node.ask("FT.SEARCH i *ord* TIMEOUT 1") == "Timeout limit was reached")
    #expect(node.ask("FT.AGGREGATE i *ord* TIMEOUT 1") == "Timeout limit was reached")
    #expect(node.ask("FT.SEARCH i *ord* TIMEOUT 0 LIMIT 0 0") == "[2000]")
  }

  @Test func `a cursor pages through an aggregation`() {
    node.ask("FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC")
    for i in 1...3 { node.ask(#"JSON.SET k\#(i) $ {"n":\#(i)}"#) }
    let first: [RESPValue] =
      node.send(
        "FT.AGGREGATE i * LOAD 1 @n APPLY @n*2 AS m WITHCURSOR COUNT 2".split(separator: " ").map { Array($0.utf8) }
      ).elements ?? []
    let cursor: String = first.last?.plain ?? ""
    #expect(first.first?.plain.hasSuffix("[n, 1, m, 2], [n, 2, m, 4]]") == true)
    #expect(node.ask("FT.CURSOR READ i \(cursor)").hasSuffix("[n, 3, m, 6]], 0]"))
  }
}
