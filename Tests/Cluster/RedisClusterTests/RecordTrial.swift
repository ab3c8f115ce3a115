import Foundation
import Tern
import TernEngine
import Testing

protocol Spreading: Sendable { static var isPartitioned: Bool { get } }
enum ByID: Spreading { static let isPartitioned = false }
enum ByOwner: Spreading { static let isPartitioned = true }

struct Item<Way: Spreading>: Record, Hashable {
  var id: Int, owner: String, rank: Int, tags: [String] = [], mail: String? = nil, code: Int? = nil

  static var collectionName: String { Way.isPartitioned ? "owned" : "item" }
  static var indexes: [RecordIndex<Self>] {
    [Way.isPartitioned ? partition(\.owner, \.rank) : index(\.owner, \.rank)]
      + [index(\.rank), index(\.tags), unique(\.mail), unique(\.owner, \.code)]
  }
}

/// Random writes and queries. They run on a cluster first, where some writers die, and then on a node. Both must give
/// the same answers, which must be those of a plain scan.
struct RecordTrial<Way: Spreading>: Sendable {
  typealias Value = Item<Way>
  typealias Scan = @Sendable () async throws -> [Value]

  enum Write: Sendable {
    case insert(Value), upsert(Value), update(Value), delete(Int), expire(Int)
    case updateAll(owner: String, rank: Int)
    case deleteAll(rank: Int)
    /// Inserts in a transaction that also counts in the record's slot.
    case transaction(Value)
  }

  struct Query: Sendable {
    let condition: RecordCondition<Value>
    let holds: @Sendable (Value) -> Bool
    let order: Int, pageSize: Int
  }

  enum Step: Sendable {
    /// Without an outcome, the writer has died after it was applied.
    case write(Write, outcome: String?, then: [Value])
    case query(Query)
  }

  var random: SplitMix64
  private(set) var steps: [Step] = []
  let label: String

  init(seed: UInt64) {
    random = SplitMix64(seed: seed)
    label = "seed \(seed) of \(Value.collectionName)"
  }

  mutating func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }

  /// One owner is longer than an index entry.
  private mutating func owner() -> String {
    pick(25) == 0 ? String(repeating: "o", count: 1100) + "\(pick(2))" : "o\(pick(5))"
  }

  mutating func item() -> Value {
    Value(
      id: pick(60) - 5, owner: owner(), rank: pick(8), tags: (0..<pick(3)).map { _ in "t\(pick(4))" },
      mail: pick(2) == 0 ? nil : "m\(pick(20))",
      code: pick(2) == 0 ? nil : pick(4))
  }

  mutating func write() -> Write {
    switch pick(20) {
    case 0...7: .insert(item())
    case 8...10: .upsert(item())
    case 11...13: .update(item())
    case 14: .delete(item().id)
    case 15: .expire(item().id)
    case 16: .updateAll(owner: owner(), rank: pick(8))
    case 17 where pick(3) == 0: .deleteAll(rank: pick(8))
    default: .transaction(item())
    }
  }

  private mutating func condition(depth: Int) -> (RecordCondition<Value>, @Sendable (Value) -> Bool) {
    let (a, b) = (owner(), owner())
    let number = pick(8)
    switch pick(depth > 1 ? 7 : 10) {
    case 0: return (.all, { _ in true })
    case 1: return (\.owner == a, { $0.owner == a })
    case 2: return (.oneOf(\.owner, [a, b]), { $0.owner == a || $0.owner == b })
    case 3: return (\.rank >= number, { $0.rank >= number })
    case 4:
      return (.containsAny(\.tags, ["t0", "t\(number)"]), { $0.tags.contains("t0") || $0.tags.contains("t\(number)") })
    case 5: return (.satisfies { $0.id % 7 == 0 }, { $0.id % 7 == 0 })
    case 6: return (\.id < number * 7, { $0.id < number * 7 })
    case let kind:
      let (left, right) = (condition(depth: depth + 1), condition(depth: depth + 1))
      if kind == 7 { return (left.0 && right.0, { left.1($0) && right.1($0) }) }
      return kind == 8 ? (left.0 || right.0, { left.1($0) || right.1($0) }) : (!left.0, { !left.1($0) })
    }
  }

  mutating func query() -> Query {
    let (condition, holds) = condition(depth: 0)
    return Query(condition: condition, holds: holds, order: pick(5), pageSize: [3, 7, 100][pick(3)])
  }

  /// Returns the result, or the code of an error. Throws if the outcome is unknown.
  ///
  /// - Parameter lifetime: of a record that expires
  static func run(_ write: Write, on store: TernKeyspace, lifetime: Duration) async throws -> String {
    let items = store.records(Value.self)
    do {
      switch write {
      case .insert(let item): try await items.insert(item)
      case .upsert(let item): try await items.upsert(item)
      case .update(let item):
        let new = try await items.update(item.id) {
          $0 = Value(id: $0.id, owner: $0.owner, rank: item.rank, mail: item.mail, code: item.code)
        }
        return "\(new?.rank ?? -1)"
      case .delete(let id): return "\(try await items.delete(id))"
      case .expire(let id): return "\(try await items.expire(id, in: lifetime))"
      case .updateAll(let owner, let rank):
        return "\(try await items.where(\.owner == owner).update { $0.rank = rank })"
      case .deleteAll(let rank): return "\(try await items.where(\.rank == rank).delete())"
      case .transaction(let item):
        try await store.transaction { db in
          try db.insert(item)
          if Way.isPartitioned { try db.increment(Partition(item.owner)["count"]) }
        }
      }
      return "done"
    } catch let error as TernError where !error.isOutcomeUnknown && error.code != .unavailable {
      // An upsert may both change its partition and take a unique value.
      if case .upsert = write, [.duplicate, .notEncodable].contains(error.code) { return "refused" }
      if case .transaction = write, error.code == .severalSlots { return "\(TernError.Code.duplicate)" }
      return "\(error.code)"
    }
  }

  func check(_ query: Query, on store: TernKeyspace, _ all: [Value]) async throws {
    var selection = store.records(Value.self).where(query.condition)
    var wanted = all.filter(query.holds)
    let count = try await selection.count()
    #expect(count == wanted.count, "\(label)")
    if query.order == 4 {
      let sum = try await selection.sum(\.rank)
      let greatest = try await selection.maximum(\.rank)
      #expect(sum == wanted.map(\.rank).reduce(0, +) && greatest == wanted.map(\.rank).max(), "\(label)")
      let ranks = try await selection.distinct(\.rank)
      let page = try await selection.order(by: \.id).page(query.pageSize, offset: 2)
      #expect(ranks == Set(wanted.map(\.rank)).sorted(), "\(label)")
      #expect(page.total == count && page.records == Array(wanted.dropFirst(2).prefix(query.pageSize)), "\(label)")
    }
    switch query.order {
    case 0: selection = selection.order(by: \.id)
    case 1: (selection, wanted) = (selection.order(by: \.rank), wanted.sorted { ($0.rank, $0.id) < ($1.rank, $1.id) })
    case 2:
      (selection, wanted) = (
        selection.order(by: \.rank, .descending), wanted.sorted { ($0.rank, $0.id) > ($1.rank, $1.id) }
      )
    case 3:
      selection = selection.order(by: \.owner).order(by: \.rank)
      wanted.sort { ($0.owner, $0.rank, $0.id) < ($1.owner, $1.rank, $1.id) }
    default: break
    }
    var found: [Value] = []
    var cursor: RecordCursor?
    repeat {
      let page = try await selection.page(query.pageSize, after: cursor)
      found += page
      cursor = page.next
    } while cursor != nil && found.count <= wanted.count
    if query.order == 4 { found.sort { $0.id < $1.id } }
    #expect(found == wanted, "\(label): \(found.map(\.id)) instead of \(wanted.map(\.id))")
  }

  /// One write, and sometimes a query.
  ///
  /// - Parameters:
  ///   - writer: may die
  ///   - settle: returns when nothing is under way, and a record with the lifetime of 50 ms has expired
  mutating func step(
    writer: TernKeyspace, reader: TernKeyspace, scan: Scan, settle: () async throws -> Void
  ) async throws {
    let write = write()
    let before = try await scan()
    var outcome = try? await Self.run(write, on: writer, lifetime: .milliseconds(50))
    if case .expire = write { try await settle() } else if outcome == nil { try await settle() }
    // These take one record after the other, so their caller repeats them.
    let isRepeated = outcome == nil && write.isOfQuery
    while isRepeated, outcome == nil { outcome = try? await Self.run(write, on: reader, lifetime: .zero) }
    let after = try await scan()
    if outcome != nil || after != before {
      steps.append(.write(write, outcome: isRepeated ? nil : outcome, then: after))
    }
    guard pick(3) == 0 else { return }
    let query = query()
    try await check(query, on: reader, after)
    let id = item().id
    let found = try await reader.records(Value.self).get(id)
    #expect(found == after.first { $0.id == id }, "\(label)")
    steps.append(.query(query))
  }

  func repeatOnNode() async throws {
    let node = try Node()
    _ = node.keyspace.records(Value.self)
    try node.start()
    defer { node.stop() }
    var all: [Value] = []
    for step in steps {
      switch step {
      case .query(let query): try await check(query, on: node.keyspace, all)
      case .write(let write, let outcome, let then):
        let own = try await Self.run(write, on: node.keyspace, lifetime: .zero)
        all = try Self.decode(
          try node.standalone().keys(pattern: Value.collectionName + ":*").map {
            try node.standalone().get($0, as: Bytes.self)?.array
          })
        try #require(
          own == outcome ?? own && all == then,
          "\(label): \(write) is \(own) on the node, and \(outcome ?? "applied") there")
      }
    }
  }

  static func decode(_ values: [[UInt8]?]) throws -> [Value] {
    try values.compactMap { $0 }.map { try JSONDecoder().decode(Value.self, from: Data($0)) }.sorted { $0.id < $1.id }
  }

  /// Whether a key of the cluster is one of the records.
  static func isRecord(_ key: [UInt8]) -> Bool {
    key.drop { $0 != UInt8(ascii: "}") }.starts(with: "}\(Value.collectionName):".utf8)
  }
}

extension RecordTrial.Write {
  var isOfQuery: Bool {
    switch self {
    case .updateAll, .deleteAll: true
    default: false
    }
  }
}
