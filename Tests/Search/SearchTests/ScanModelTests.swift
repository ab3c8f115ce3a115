import TestSupport
import Testing

@testable import TernEngine
@testable import TernQueryEngine
@testable import TernQueryLanguage

/// Compares random queries with a plain scan, while random commands change the keys. `TERN_SEEDS` runs more seeds.
struct ScanModelTests {
  struct Document {
    var tags: [String]?
    var numbers: [Int]
    var title: [String]
    var body: [String]
    var expiry: Int64 = .max
  }

  /// A query as text, and as a test of a document.
  struct Condition {
    let text: String
    let holds: (Document) -> Bool
  }

  /// Words in one row have the same stem.
  static let families: [[String]] = [
    ["dive", "dives", "diving"], ["tern", "terns"], ["gull"], ["gulf"], ["nest", "nested"], ["skua"], ["sea"],
  ]
  static let words: [String] = families.flatMap { $0 }
  static let tags: [String] = ["red", "reed", "blue", "grey", "x"]

  struct Chooser {
    var random: SplitMix64

    mutating func below(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }
    mutating func one(_ all: [String]) -> String { all[below(all.count)] }
    mutating func some(_ all: [String], _ most: Int) -> [String] { (0..<below(most + 1)).map { _ in one(all) } }

    mutating func document(numbersMax: Int) -> Document {
      Document(
        tags: below(5) == 0 ? nil : [one(tags)] + some(tags, 2),
        numbers: (0..<below(numbersMax + 1)).map { _ in below(21) - 10 },
        title: some(words, 3), body: some(words, 6))
    }

    mutating func condition(depth: Int, stems: Bool = true) -> Condition {
      switch below(depth == 0 ? 7 : 11) {
      case 0:
        let wanted: [String] = [one(tags)] + some(tags, 1)
        return Condition(text: "@t:{\(wanted.joined(separator: "|"))}") {
          $0.tags?.contains(where: wanted.contains) == true
        }
      case 1:
        let (low, high): (Int, Int) = (below(24) - 12, below(24) - 8)
        return Condition(text: "@n:[(\(low) \(high)]") { $0.numbers.contains { $0 > low && $0 <= high } }
      case 2:
        let (word, isInTitle): (String, Bool) = (one(words), below(2) == 0)
        let family: [String] = families.first { stems && $0.contains(word) } ?? [word]
        // The body is not stemmed.
        return Condition(text: isInTitle ? "@title:\(word)" : word) {
          $0.title.contains(where: family.contains) || !isInTitle && $0.body.contains(word)
        }
      case 3:
        let prefix: String = String(one(words).prefix(2 + below(2)))
        return Condition(text: "@body:\(prefix)*") { $0.body.contains { $0.hasPrefix(prefix) } }
      case 4:
        let (a, b): (String, String) = (one(words), one(words))
        return Condition(text: "\"\(a) \(b)\"") {
          [$0.title, $0.body].contains { zip($0, $0.dropFirst()).contains { $0 == a && $1 == b } }
        }
      case 5: return Condition(text: "ismissing(@t)") { $0.tags == nil }
      case 6: return Condition(text: "@t:{re*}") { $0.tags?.contains { $0.hasPrefix("re") } == true }
      case 7:
        let part: Condition = condition(depth: depth - 1, stems: false)
        return Condition(text: "-(\(part.text))") { !part.holds($0) }
      case let kind:
        let parts: [Condition] = (0..<2 + below(2)).map { _ in condition(depth: depth - 1, stems: stems) }
        return Condition(text: parts.map { "(\($0.text))" }.joined(separator: kind == 8 ? "|" : " ")) { document in
          kind == 8 ? parts.contains { $0.holds(document) } : parts.allSatisfy { $0.holds(document) }
        }
      }
    }
  }

  static func store(_ document: Document, at key: String, asJSON: Bool, in node: SearchEngine) {
    let (title, body): (String, String) = (
      document.title.joined(separator: " the "), document.body.joined(separator: ", ").uppercased()
    )
    guard !asJSON else {
      let tags: String = document.tags.map { "\"t\":\($0)," } ?? ""
      #expect(
        node.ask("JSON.SET \(key) $ '{\(tags)\"n\":\(document.numbers),\"title\":\"\(title)\",\"body\":\"\(body)\"}'")
          == "OK")
      return
    }
    node.ask("HSET \(key) title '\(title)' body '\(body)'")
    node.ask(document.tags.map { "HSET \(key) t '\($0.joined(separator: ", "))'" } ?? "HDEL \(key) t")
    node.ask(document.numbers.first.map { "HSET \(key) n \($0)" } ?? "HDEL \(key) n")
  }

  @Test(arguments: testSeeds(1...4))
  func `queries find what a scan finds`(seed: UInt64) throws {
    let (node, asJSON): (SearchEngine, Bool) = (SearchEngine(seed: seed), seed % 2 == 0)
    var chooser: Chooser = Chooser(random: SplitMix64(seed: seed))
    var model: [String: Document] = [:]
    let empty: Int = node.usedBytes
    func schema(_ fields: String...) -> String {
      fields.map { asJSON ? "$.\($0.prefix { $0 != " " }) AS \($0)" : $0 }.joined(separator: " ")
    }
    func change() {
      let (key, other): (String, String) = (
        "d:\(chooser.below(200))", "\(chooser.one(["d", "d", "x"])):\(chooser.below(200))"
      )
      switch chooser.below(12) {
      case 0: (model[key], _) = (nil, node.ask("DEL \(key)"))
      case 1 where model[key] != nil && key != other:
        (model[other], model[key], _) = (model[key], nil, node.ask("RENAME \(key) \(other)"))
      case 2 where model[key] != nil:
        model[key]?.expiry = node.now + Int64(1 + chooser.below(40))
        node.ask("PEXPIREAT \(key) \(model[key]?.expiry ?? 0)")
      default:
        var document: Document = chooser.document(numbersMax: asJSON ? 3 : 1)
        document.expiry = model[key]?.expiry ?? .max
        model[key] = document
        Self.store(document, at: key, asJSON: asJSON, in: node)
      }
    }
    func expected(_ condition: Condition) -> [String] {
      model.filter { $0.hasPrefix("d:") && condition.holds($1) }.keys.sorted()
    }
    var held: (snapshot: Snapshot, condition: Condition, keys: [String])?
    for round in 0..<60 {
      if round % 30 == 0 {
        for _ in 0..<150 { change() }
        node.ask("FT.DROPINDEX i")
        try #require(
          node.ask(
            """
            FT.CREATE i ON \(asJSON ? "JSON" : "HASH") PREFIX 1 d: SCHEMA \
            \(schema("t TAG INDEXMISSING", "title TEXT"))
            """
          ) == "OK")
        change()
        try #require(node.ask("FT.ALTER i SCHEMA ADD \(schema("n NUMERIC", "body TEXT NOSTEM"))") == "OK")
      }
      for _ in 0..<8 { change() }
      let before: [String: Document] = model
      node.undoing {
        for _ in 0..<4 { change() }
        node.ask(
          chooser.one([
            "FLUSHALL", "FT.DROPINDEX i DD", "FT.ALTER i SCHEMA ADD $.more TAG", "FT.CREATE j SCHEMA t TAG", "PING",
          ]))
      }
      node.now += 5
      model = before.filter { $1.expiry > node.now }
      for _ in 0..<6 {
        let condition: Condition = chooser.condition(depth: 2)
        try #require(
          node.find(condition.text) == expected(condition).joined(separator: " "), "\(condition.text), round \(round)")
      }
      if let (snapshot, condition, keys) = held {
        #expect(try Self.find(condition.text, in: snapshot) == keys, "\(condition.text) in a snapshot")
        node.engine.release(snapshot)
      }
      let condition: Condition = chooser.condition(depth: 1)
      held = round % 3 == 0 ? (node.engine.takeSnapshot(), condition, expected(condition)) : nil
    }
    #expect(node.ask("FT._LIST") == "[i]")
    node.ask("FLUSHALL")
    #expect(node.usedBytes == empty)
  }

  private static func find(_ text: String, in snapshot: Snapshot) throws -> [String] {
    let index: SearchIndex = try #require(snapshot.derived.followers.first as? SearchIndex)
    let reader: IndexReader = try #require(
      IndexReader(index, root: snapshot.derived.roots[0], keys: snapshot.reader(of: 0)))
    let query: Query = try Array(text.utf8).withUnsafeBytes {
      try Query(parsing: $0, dialect: 2, parameters: [], stopWords: .standard)
    }
    return try Hits(query, in: reader, QueryOptions(), WorkLimit()).slots.compactMap {
      reader.entry($0).map { printable($0.keyBytes) }
    }
    .sorted()
  }

  @Test(arguments: testSeeds(1...2))
  func `a set of slots keeps its content through all of its forms`(seed: UInt64) throws {
    let node: SearchEngine = SearchEngine()
    var chooser: Chooser = Chooser(random: SplitMix64(seed: seed))
    var (set, model): (SlotSet, Set<UInt32>) = (unsafeBitCast(0, to: SlotSet.self), [])
    let empty: Int = node.usedBytes
    for (width, steps, share) in [
      (70_000, 30, 9), (70_000, 400, 9), (2500, 5000, 10), (2500, 8000, 0), (1 << 22, 300, 7),
    ] {
      let (snapshot, frozen, before): (Snapshot, SlotSet, [UInt32]) = (node.engine.takeSnapshot(), set, model.sorted())
      let heap: ValueHeap = ValueHeap(node.engine.heap)
      for _ in 0..<steps {
        let slot: UInt32 = UInt32(1 + chooser.below(width))
        if set.contains(slot) != model.contains(slot) { Issue.record("slot \(slot)") }
        if chooser.below(10) < share {
          if model.insert(slot).inserted { set.insert(slot, heap) }
        } else if model.remove(slot) != nil {
          set.remove(slot, heap)
        }
      }
      #expect(set.slots == model.sorted() && frozen.slots == before)
      node.engine.release(snapshot)
    }
    for slot in model { set.remove(slot, ValueHeap(node.engine.heap)) }
    #expect(set.isEmpty && node.usedBytes == empty)
  }
}
