import Synchronization
import TestSupport
import Testing

@testable import TernEngine
@testable import TernQueryEngine

struct DefinitionTests {
  let node: SearchEngine = SearchEngine()

  private func define() {
    let all: [String] = [
      "FT.CREATE i ON JSON PREFIX 2 a: b: SCORE 0.5 SCORE_FIELD $.s LANGUAGE chinese NOFREQS STOPWORDS 1 der SCHEMA "
        + "$.w AS w TEXT WEIGHT 2 NOSTEM INDEXEMPTY SORTABLE UNF $.t[*] AS t TAG CASESENSITIVE INDEXMISSING $.n "
        + "NUMERIC SORTABLE NOINDEX",
      "FT.CREATE j FILTER @n>1 SCHEMA n NUMERIC at GEO t TAG SEPARATOR ; f VECTOR FLAT 6 TYPE FLOAT16 DIM 3 "
        + "DISTANCE_METRIC IP g VECTOR HNSW 10 TYPE FLOAT64 DIM 2 DISTANCE_METRIC COSINE M 5 EF_RUNTIME 33",
      "FT.ALIASADD now j",
    ]
    for line in all { #expect(node.ask(line) == "OK") }
  }

  @Test func `files and commands restore the definitions`() throws {
    define()
    let followers: [any KeyFollower] = node.engine.derived.followers
    let (loaded, replayed): (SearchEngine, SearchEngine) = (SearchEngine(), SearchEngine())
    loaded.engine.derived.restart(stored: try IndexFile.followers(of: IndexFile.items(of: followers)))
    for command in IndexFile.commands(of: followers) + IndexFile.commands(of: followers) {
      #expect(replayed.send(command).plain == "OK")
    }
    for other in [loaded, replayed] {
      #expect(["i", "now"].map { other.ask("FT.INFO \($0)") } == ["i", "j"].map { node.ask("FT.INFO \($0)") })
      #expect(IndexFile.items(of: other.engine.derived.followers) == IndexFile.items(of: followers))
    }
  }

  @Test(arguments: testSeeds(1...1))
  func `damaged definitions are refused, or valid`(seed: UInt64) {
    define()
    let items: [ValueItem] = IndexFile.items(of: node.engine.derived.followers)
    var random: SplitMix64 = SplitMix64(seed: seed)
    for count in items.indices {
      #expect(throws: CommandError.self) { try IndexFile.followers(of: Array(items[..<count])) }
    }
    for i in items.indices {
      var damaged: [ValueItem] = items
      damaged[i] =
        [.unsigned(.max), .unsigned(random.next() % 40), .double(.nan), .piece([255])][Int(random.next() % 4)]
      guard let followers: [any KeyFollower] = try? IndexFile.followers(of: damaged) else { continue }
      #expect(IndexFile.commands(of: followers).count <= 3)
    }
  }

  @Test func `the log has commands that can be repeated`() {
    for line in [
      "FT.CREATE i SCHEMA t TAG", "FT.ALTER i SCHEMA ADD n NUMERIC", "FT.ALIASADD a i", "HSET k t x",
      "FT.DROPINDEX a DD",
    ] {
      node.ask(line)
    }
    let expected: [String] = [
      "SELECT 0", "FT._CREATEIFNX i SCHEMA t TAG", "FT._ALTERIFNX i SCHEMA ADD n NUMERIC", "FT._ALIASADDIFNX a i",
      "HSET k t x", "MULTI",
      "DEL k",
      "FT._DROPINDEXIFX i _FORCEKEEPDOCS", "EXEC",
    ]
    #expect(node.log == expected)
  }

  @Test func `what Tern lacks is refused by name, unless a primary has accepted it`() {
    let create: String = "FT._CREATEIFNX i SCHEMA shape GEOSHAPE FLAT w TEXT PHONETIC dm:en"
    #expect(node.ask(create) == "ERR GEOSHAPE is not supported by Tern's search")
    for name in ["FT.SUGADD", "FT.HYBRID"] {
      #expect(node.ask("\(name) a b 1") == "ERR unknown command '\(name)': it is not supported by Tern's search")
    }
    node.session.gates.insert(.loader)
    node.ask(create)
    node.session.gates.remove(.loader)
    #expect(node.info("attributes") == "[[identifier, w, attribute, w, type, TEXT, WEIGHT, 1]]")
  }

  @Test func `an index that is being built gives no partial answer`() {
    for i in 0..<3000 { node.ask("HSET k\(i) t x n \(i)") }
    // With this clock, a query does one step of the build.
    node.clock.step.store(50_000_000, ordering: .relaxed)
    node.ask("FT.CREATE i SCHEMA t TAG")
    #expect(node.info("indexing") == "1")
    #expect(node.find("*").hasPrefix("TRYAGAIN The index is still being built"))
    while node.engine.derived.build(steps: 1) {}
    node.ask("FT.ALTER i SCHEMA ADD n NUMERIC")
    #expect(node.ask("FT.SEARCH i @t:{x} LIMIT 0 0") == "[3000]")
    #expect(node.find("@n:[1 1]").hasPrefix("TRYAGAIN"))
    #expect(node.ask("FT.DROPINDEX i DD") == "OK" && node.ask("DBSIZE") == "0")
  }

  @Test func `a script that fails leaves no trace in an index`() {
    node.ask("FT.CREATE i SCHEMA t TAG")
    node.ask("HSET a t x")
    node.undoing {
      node.ask(#"EVAL 'redis.call("HSET", "a", "t", "y") redis.call("FT.CREATE", "j", "SCHEMA", "t", "TAG")' 0"#)
    }
    #expect(node.find("@t:{x}") == "a" && node.find("@t:{y}") == "" && node.ask("FT._LIST") == "[i]")
  }

  @Test func `eviction, expiring fields and other databases change an index`() {
    node.ask("FT.CREATE i SCHEMA t TAG")
    for key in ["a", "b", "c"] { node.ask("HSET \(key) t x other 1") }
    node.ask("MOVE a 1")
    node.ask("HPEXPIRE b 1 FIELDS 1 t")
    node.now += 2
    node.ask("HGET b t")
    #expect(node.find("@t:{x}") == "c")
    node.ask("SWAPDB 0 1")
    #expect(node.find("*") == "a")
    node.engine.settings.memory.policy = EvictionPolicy(.random)
    node.engine.settings.memory.bytesMax = 1
    node.ask("SET d 1")
    #expect(node.ask("DBSIZE") == "0" && node.info("num_docs") == "0")
  }
}
