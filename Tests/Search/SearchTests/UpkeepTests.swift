import Synchronization
import TestSupport
import Testing

@testable import TernEngine

/// What a write does to an index.
struct UpkeepTests {
  let node = SearchEngine()

  @Test func `values of JSON keep their case, and null is not missing`() {
    node.ask("FT.CREATE i ON JSON SCHEMA $.c AS c TAG INDEXMISSING SORTABLE")
    for (key, value) in [("a", #"{"c":"aB3"}"#), ("b", #"{"c":"Ab3"}"#), ("null", #"{"c":null}"#), ("none", "{}")] {
      node.ask("JSON.SET \(key) $ \(value)")
    }
    #expect(node.ask("FT.AGGREGATE i @c:{ab3} GROUPBY 1 @c") == "[2, [c, aB3], [c, Ab3]]")
    #expect(node.find("ismissing(@c)") == "none")
  }

  /// FT.INFO counts how often the index has written a document.
  @Test(arguments: [
    ("HSET h views 1", false), ("HINCRBY h views 2", false), ("HDEL h other", false), ("EXPIRE h 100", false),
    ("HSET h views 1 t x", true),
    ("HSET h rank 0.5", true), ("HSET h kind 2", true), ("HDEL h t", true), ("JSON.SET j $.views 1", false),
    ("JSON.DEL j $.a.b", false),
    ("JSON.NUMINCRBY j .a.b 1", false), (#"JSON.STRAPPEND j $.a.t "x""#, true), ("JSON.SET j $.a {}", true),
    ("JSON.DEL j $..b", true),
    (#"JSON.MERGE j $ {"a":null}"#, true),
  ])
  func `an index reads a document again only if a part that it uses may have changed`(command: String, isRead: Bool) {
    let key = String(command.split(separator: " ")[1])
    node.ask(
      key == "h"
        ? "FT.CREATE i FILTER @kind>0 SCORE_FIELD rank SCHEMA t TEXT" : "FT.CREATE i ON JSON SCHEMA $.a.t AS t TEXT")
    node.ask("HSET h t owl kind 1 other 1")
    node.ask(#"JSON.SET j $ {"a":{"t":"owl","b":1}}"#)
    node.ask(command)
    #expect(node.info("max_doc_id") == (isRead ? "2" : "1"))
    node.now += 200_000
    #expect(isRead || node.find("owl") == (command.hasPrefix("EXPIRE") ? "" : key))
  }

  @Test func `a field with a filter in its path follows a change anywhere`() {
    node.ask("FT.CREATE i ON JSON SCHEMA $.items[?(@.n==$.chosen)].t AS t TEXT")
    node.ask(#"JSON.SET j $ {"chosen":1,"items":[{"n":1,"t":"owl"},{"n":2,"t":"rat"}]}"#)
    node.ask("JSON.SET j $.chosen 2")
    #expect(node.find("rat") == "j" && node.find("owl") == "")
  }

  /// Spaces count as text, and are quick to index.
  private static func text(megabytes: Double) -> [UInt8] {
    Array("owl".utf8) + Array(repeating: 32, count: Int(megabytes * 1_048_576))
  }

  @Test func `a write that exceeds a limit is refused, and changes nothing`() {
    node.ask("FT.CREATE i SCHEMA a TEXT b TEXT")
    node.ask("FT.CREATE j ON JSON SCHEMA $.a AS a TEXT")
    let refusal = "ERR The document has more than 8388608 bytes of indexed text, which is the limit of the index '"
    #expect(node.ask("HSET h a", Self.text(megabytes: 7.99)) == "1")
    let logged = node.engine.log.endOffset
    #expect(node.ask("HSET h b", Self.text(megabytes: 0.02)) == refusal + "i'")
    #expect(
      node.ask("JSON.SET d $", Array(#"{"a":""#.utf8) + Self.text(megabytes: 8) + Array(#""}"#.utf8)) == refusal + "j'")
    #expect(
      node.ask("HLEN h") == "1" && node.ask("EXISTS d") == "0" && node.find("owl") == "h"
        && node.engine.log.endOffset == logged)
    node.ask("MULTI")
    node.ask("SET before 1")
    node.ask("HSET h b", Self.text(megabytes: 0.02))
    node.ask("HSET h c 1")
    #expect(
      node.ask("EXEC") == "[OK, \(refusal)i', 1]" && node.ask("GET before") == "1" && node.ask("HKEYS h").count == 6)
  }

  @Test func `queries fail while a stored document is beyond a limit`() {
    node.ask("HSET big a", Self.text(megabytes: 8))
    node.ask("HSET small a owl")
    node.ask("FT.CREATE i SCHEMA a TEXT t TAG")
    for query in ["FT.SEARCH i owl", "FT.AGGREGATE i *", "FT.TAGVALS i t"] {
      #expect(node.ask(query).hasPrefix("ERR The index lacks 'big'"))
    }
    #expect(node.ask("HSET big a owl") == "0" && node.find("owl") == "big small")
  }

  @Test(arguments: testSeeds(1...2)) func `the first pages from an ordered index are those of a full sort`(seed: UInt64)
  {
    node.ask("FT.CREATE i SCHEMA s TAG SORTABLE w TEXT SORTABLE UNF n NUMERIC SORTABLE m NUMERIC k TAG")
    var random = SplitMix64(seed: seed)
    func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }
    let long = String(repeating: "x", count: 200)
    let texts = ["a", "A", "ab", "a\u{0}b", "a\u{1}", "a\u{2}", long, long + "b", long + "a", "é"]
    func write() {
      let key = (draw(9) == 0 ? long : "k") + "\(draw(400))"
      if draw(8) == 0 {
        node.ask(draw(2) == 0 ? "DEL \(key)" : "HDEL \(key) s n")
      } else {
        node.ask("HSET \(key) s \(texts[draw(10)]) w \(texts[draw(10)]) n \(draw(20) - 5) m \(draw(200)) k \(draw(3))")
      }
    }
    for round in 0..<4 {
      for _ in 0..<250 { write() }
      node.undoing { for _ in 0..<20 { write() } }
      if round >= 2 { for key in 0..<100 { node.ask("PEXPIRE k\(key) \(1 + draw(25))") } }
      node.now += 10
      for query in [
        "*", "@k:{1}", "@n:[3 9]", "@m:[20 150] -@k:{2}", "@k:{0|1} -@s:{a}", "(@k:{1})|(@s:{ab})", "-@k:{1}",
        "a @k:{2}",
        "@k:{1} @m:[9 180]",
      ] {
        for order in ["s", "s DESC", "w", "w DESC", "n", "n DESC", "m", "m DESC"] {
          func keys(_ count: Int, _ option: String = "") -> [String] {
            let words =
              ["FT.SEARCH", "i", query]
              + "NOCONTENT LIMIT 0 \(count) SORTBY \(order) \(option)".split(separator: " ").map(String.init)
            return node.send(words.map { Array($0.utf8) }).elements?.map(\.plain) ?? ["error"]
          }
          let count = draw(12)
          let page = Array(keys(9999).prefix(1 + count))
          #expect(keys(count) == page, "\(query) by \(order)")
          #expect(
            keys(count, "WITHOUTCOUNT") == (count == 0 ? page : ["\(page.count - 1)"] + page.dropFirst()),
            "\(query) by \(order)")
          let sort = "@" + order + ["", "", " @k DESC", " @m"][draw(4)]
          let load = [
            "LOAD 1 @__key", "LOAD 2 @__key @\(order.prefix(1))", "LOAD *", "LOAD 4 @__key @k AS \(order.prefix(1))",
          ][draw(4)]
          expectPageOfFullSort(query, load, sort, count)
        }
      }
    }
  }

  /// A FILTER before SORTBY keeps the aggregation from using the index's order.
  private func expectPageOfFullSort(_ query: String, _ load: String, _ sort: String, _ count: Int) {
    let rest = "SORTBY \(sort.split(separator: " ").count) \(sort) LIMIT 1 \(count)"
    let page = node.ask("FT.AGGREGATE i '\(query)' \(load) \(rest)")
    #expect(
      page.hasPrefix("[") && page == node.ask("FT.AGGREGATE i '\(query)' \(load) FILTER 1 \(rest)"),
      "\(query) \(load) \(rest)")
  }

  @Test(arguments: [#"{"s":null,"n":null}"#, #"{"s":true,"n":[7]}"#, #"{"s":["z","a"],"n":[]}"#, "{}"])
  func `the first rows of an aggregation of JSON are those of a full sort`(odd: String) {
    node.ask("FT.CREATE i ON JSON SCHEMA $.s AS s TAG SORTABLE $.n AS n NUMERIC SORTABLE $.n AS m NUMERIC")
    for i in 0..<200 { node.ask(#"JSON.SET k\#(i) $ '{"s":"t\#(i % 70)","n":\#(i % 90)}'"#) }
    for key in ["a", "b"] { node.ask("JSON.SET \(key) $ '\(odd)'") }
    for sort in ["@s", "@s DESC", "@n", "@n DESC", "@m", "@m DESC", "@s @n DESC"] {
      for load in ["LOAD 1 @__key", "LOAD 3 @__key @s @n DIALECT 3"] { expectPageOfFullSort("*", load, sort, 4) }
    }
  }

  @Test(arguments: ["FT.AGGREGATE i * SORTBY 2 @s DESC MAX", #"FT.SEARCH i '"big cat"' SORTBY s WITHOUTCOUNT LIMIT 0"#])
  func `sorted rows, and a page of a phrase without its count, do not look at all matches`(command: String) {
    node.ask("FT.CREATE i SCHEMA s TAG SORTABLE t TEXT")
    for i in 0..<8000 { node.ask("HSET k\(i) s \(i % 7) t 'big cat'") }
    node.clock.step.store(1, ordering: .relaxed)
    #expect(readings("\(command) 10") == readings("FT.SEARCH i @s:{none}"))
    #expect(readings("\(command) 8000") > readings("FT.SEARCH i @s:{none}"))
  }

  private func readings(_ command: String) -> Int64 {
    let before = node.clock.time.load(ordering: .relaxed)
    #expect(node.ask(command).hasPrefix("["))
    return node.clock.time.load(ordering: .relaxed) - before
  }

  /// The clock advances with each reading, and a query reads it in proportion to its work.
  @Test(arguments: [
    "* SORTBY s", "@k:{1} SORTBY s DESC", "'@n:[100 inf]' SORTBY n", "* SORTBY m DESC", "'@k:{0|1} -@s:{3}' SORTBY m",
  ])
  func `a first page does not look at all matches`(query: String) {
    node.ask("FT.CREATE i SCHEMA s TAG SORTABLE n NUMERIC SORTABLE m NUMERIC k TAG")
    for i in 0..<8000 { node.ask("HSET k\(i) s \(i % 7) n \(i % 300) m \(i) k \(i % 2)") }
    node.ask("EXPIRE k1 1000")
    node.clock.step.store(1, ordering: .relaxed)
    let least = readings("FT.SEARCH i @k:{none}")
    #expect(readings("FT.SEARCH i \(query)") == least && readings("FT.SEARCH i \(query) LIMIT 7990 10") > least)
  }

  @Test func `the counts of combined tags leave out expired documents`() {
    node.ask("FT.CREATE i SCHEMA a TAG b TAG")
    let all = 0..<20_000
    for i in all { node.ask("HSET k\(i) a \(i % 2) b \(i % 3 == 0 ? 0 : i % 50)") }
    for i in all where i % 997 == 0 { node.ask("PEXPIRE k\(i) \(i < 10_000 ? 5 : 50)") }
    node.now += 10
    let live = all.filter { $0 % 997 != 0 || $0 >= 10_000 }.map { (a: $0 % 2, b: $0 % 3 == 0 ? 0 : $0 % 50) }
    let counts = [
      "@a:{1} @b:{0|7}": live.count { $0.a == 1 && [0, 7].contains($0.b) },
      "@a:{0} -@b:{0}": live.count { $0.a == 0 && $0.b != 0 },
      "(@a:{1})|(@b:{4})": live.count { $0.a == 1 || $0.b == 4 }, "-@b:{0}": live.count { $0.b != 0 }, "*": live.count,
    ]
    for (query, count) in counts {
      #expect(node.ask("FT.SEARCH i '\(query)' LIMIT 0 0 DIALECT 2") == "[\(count)]", "\(query)")
    }
  }
}
