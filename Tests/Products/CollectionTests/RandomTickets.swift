import Foundation
import TernTesting
import TernWire
import Testing

@testable import Tern

/// Random changes and queries of tickets, and what a plain scan makes of them.
struct RandomTickets {
  /// A query, and the same in plain Swift.
  struct Query {
    var query: RecordQuery<Ticket>
    var text: String
    var holds: (Ticket) -> Bool
    /// nil: any order.
    var precedes: ((Ticket, Ticket) -> Bool)?

    func scan(_ tickets: [Ticket]) -> [Ticket] { tickets.filter(holds).sorted(by: precedes ?? { $0.id < $1.id }) }
    func normalized(_ tickets: [Ticket]) -> [Ticket] { precedes == nil ? tickets.sorted { $0.id < $1.id } : tickets }
  }

  private typealias Condition = (condition: RecordCondition<Ticket>, text: String, holds: @Sendable (Ticket) -> Bool)
  private struct Undo: Error {}

  static let shortTexts: [String] = ["", "a", "ab", "ab\u{0}", "ab\u{1}c", "b", "bob", "zo\u{EB}"]
  /// With the other fields and the id, they end before, at and after the place where an index entry is cut.
  static let longTexts: [String] =
    ["b"] + [1008, 1014, 1021, 1022, 1023, 1024].map { String(repeating: "l", count: $0) }
    + ["a", "ab", "c"].map { String(repeating: "l", count: 1024) + $0 }
  private let texts: [String]
  private var random: SplitMix64
  private let ids: ClosedRange<Int>

  init(seed: UInt64, ids: ClosedRange<Int> = -20...60, texts: [String] = shortTexts) {
    (random, self.ids, self.texts) = (SplitMix64(seed: seed), ids, texts)
  }

  mutating func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
  private mutating func pick<Value>(_ values: [Value]) -> Value { values[below(values.count)] }
  private mutating func id() -> Int { Int.random(in: ids, using: &random) * (below(30) == 0 ? 1 << 40 : 1) }
  private mutating func date() -> Date { Date(timeIntervalSince1970: Double(below(9) - 3) * 400_000_000.25) }

  mutating func ticket() -> Ticket {
    Ticket(
      id: id(), owner: pick(texts), state: pick(Ticket.State.allCases), opened: date(),
      tags: (0..<below(4)).map { _ in pick(texts) },
      assignee: below(3) == 0 ? nil : pick(texts), cost: Double(below(7) - 3) / 2)
  }

  // MARK: changes

  /// One change, in any of the ways that a key can change. Errors of commands are part of the test.
  mutating func change(_ db: borrowing Writer) throws {
    let new: Ticket = ticket()
    let (key, other): (String, String) = ("ticket:\(new.id)", "ticket:\(id())")
    let json: Bytes = Bytes(try JSONValueCoder().encode(new))
    let commands: [[Bytes]] = [
      ["SET", Bytes(key), json], ["MSET", Bytes(key), json, Bytes(other), "7"], ["GETDEL", Bytes(key)],
      ["UNLINK", Bytes(key), Bytes(other)],
      ["APPEND", Bytes(key), pick([" ", "x"])], ["SETRANGE", Bytes(key), "0", pick(["{", "["])],
      ["SETBIT", Bytes(key), "2", Bytes(below(2))],
      ["BITFIELD", Bytes(key), "SET", "u8", "0", pick(["123", "0"])],
      ["BITOP", "OR", Bytes(key), Bytes(pick([key, other]))],
      ["RENAME", Bytes(key), "spare"], ["RENAME", "spare", Bytes(key)], ["COPY", Bytes(other), Bytes(key), "REPLACE"],
      ["MOVE", Bytes(key), "1"],
      ["SORT", "list", "STORE", Bytes(key)], ["RPUSH", pick(["list", Bytes(key)]), "1"],
      ["ZUNIONSTORE", Bytes(key), "1", "none"],
      ["GETEX", Bytes(key), "PX", Bytes(1 + below(300))], ["PERSIST", Bytes(key)],
      ["PEXPIRE", Bytes(key), Bytes(below(300))],
      ["SET", Bytes(key + ":notes"), json], ["SET", Bytes("ticket:0\(new.id)"), json],
      [
        "EVAL",
        "#!lua flags=tern-undo-on-error\nredis.call('SET', KEYS[1], ARGV[1]) redis.call('DEL', KEYS[2]) error('no')",
        "2",
        Bytes(key), Bytes(other), json,
      ],
    ]
    switch below(100) {
    case 0..<45: try db.upsert(new, expiresIn: below(4) == 0 ? .milliseconds(1 + below(400)) : nil)
    case 45..<60:
      _ = try? db.update(Ticket.self, id: new.id) {
        if new.cost > 0 { $0.state = new.state } else { $0.cost = new.cost }
      }
    case 60..<65: try db.delete(Ticket.self, id: new.id)
    case 65: _ = try db.command("SWAPDB", "0", "1")
    case 66 where below(3) == 0: db.removeAll()
    case 67:
      if let payload: Bytes = try db.command("DUMP", key).bytes {
        db.delete(key)
        _ = try db.command("RESTORE", key, 0, payload)
      }
    default: _ = try? db.execute(KeyspaceRequest(words: pick(commands)))
    }
  }

  mutating func transaction(on node: Node) throws {
    try Self.ignoringRollback { try node.standalone().write { try changeSeveral($0) } }
  }

  /// It does not wait for a quorum, so a failover can undo it.
  mutating func transaction(on cluster: SimulatedCluster) throws {
    try Self.ignoringRollback { try cluster.writeUncommitted { try changeSeveral($0) } }
  }

  /// The changes of one transaction. Every fourth is rolled back.
  private mutating func changeSeveral(_ db: borrowing Writer) throws {
    for _ in 0...below(6) { try change(db) }
    if below(4) == 0 {
      try compare(Self.scan(db.reader), db.reader, queries: 1)
      throw Undo()
    }
  }

  private static func ignoringRollback(_ transaction: () throws -> Void) throws {
    do {
      try transaction()
    } catch is Undo {
    } catch let error as TernError where error.isOutcomeUnknown || error.message.contains("the transaction is undone") {
    }
  }

  // MARK: queries

  private mutating func comparison<Field: Indexable>(
    _ path: any KeyPath<Ticket, Field> & Sendable, _ value: Field, _ order: @escaping @Sendable (Field) -> [Double]?
  ) -> Condition {
    @Sendable func compare(_ ticket: Ticket) -> Int? {
      guard let own: [Double] = order(ticket[keyPath: path]) else { return nil }
      guard let other: [Double] = order(value) else { return 1 }
      return own == other ? 0 : own.lexicographicallyPrecedes(other) ? -1 : 1
    }
    switch below(9) {
    case 0: return (path < value, "\(path) < \(value)", { compare($0) ?? 1 < 0 })
    case 1: return (path <= value, "\(path) <= \(value)", { compare($0) ?? 1 <= 0 })
    case 2: return (path > value, "\(path) > \(value)", { compare($0) ?? -1 > 0 })
    case 3: return (path >= value, "\(path) >= \(value)", { compare($0) ?? -1 >= 0 })
    case 4: return (path != value, "\(path) != \(value)", { order($0[keyPath: path]) != order(value) })
    default: return (path == value, "\(path) == \(value)", { order($0[keyPath: path]) == order(value) })
    }
  }

  @Sendable private static func bytes(_ text: String) -> [Double] { text.utf8.map(Double.init) }

  private mutating func condition(depth: Int) -> Condition {
    let (sample, text, other): (Ticket, String, String) = (ticket(), pick(texts), pick(texts))
    switch below(depth > 0 ? 24 : 12) {
    case 0, 1: return comparison(\.owner, text) { Self.bytes($0) }
    case 2, 3: return comparison(\.state, sample.state) { Self.bytes($0.rawValue) }
    case 4: return comparison(\.opened, sample.opened) { [$0.timeIntervalSince1970] }
    case 5: return comparison(\.assignee, sample.assignee) { $0.map(Self.bytes) }
    case 6:
      return below(2) == 0 ? comparison(\.id, sample.id) { [Double($0)] } : comparison(\.cost, sample.cost) { [$0] }
    case 7: return (.contains(\.tags, text), "tags has \(text)", { $0.tags.contains(text) })
    case 8:
      return (
        .containsAny(\.tags, [text, other]), "tags has \(text) or \(other)",
        { $0.tags.contains(text) || $0.tags.contains(other) }
      )
    case 9: return (.hasPrefix(\.owner, text), "owner begins with \(text)", { $0.owner.utf8.starts(with: text.utf8) })
    case 10:
      return (
        .hasPrefix(\.assignee, text), "assignee begins with \(text)",
        { $0.assignee?.utf8.starts(with: text.utf8) ?? false }
      )
    case 11:
      return (
        .oneOf(\.owner, [text, other, "b"]), "owner in \(text), \(other), b", { [text, other, "b"].contains($0.owner) }
      )
    case 12: return (.all, "all", { _ in true })
    case 13, 14:
      let a: Condition = condition(depth: depth - 1)
      return (!a.condition, "not (\(a.text))", { !a.holds($0) })
    case 15...18:
      let (a, b): (Condition, Condition) = (condition(depth: depth - 1), condition(depth: depth - 1))
      return (a.condition || b.condition, "(\(a.text) or \(b.text))", { a.holds($0) || b.holds($0) })
    default:
      let (a, b): (Condition, Condition) = (condition(depth: depth - 1), condition(depth: depth - 1))
      return (a.condition && b.condition, "(\(a.text) and \(b.text))", { a.holds($0) && b.holds($0) })
    }
  }

  mutating func query() -> Query {
    let condition: Condition = condition(depth: below(4))
    var query: Query = Query(
      query: Ticket.where(condition.condition).skippingUnreadable(), text: condition.text, holds: condition.holds)
    var steps: [(value: (Ticket) -> [Double], direction: RecordOrder)] = []
    var direction: RecordOrder = pick([.ascending, .descending])
    func add<Field: Indexable>(_ path: KeyPath<Ticket, Field>, _ value: @escaping (Field) -> [Double]) {
      query.query = query.query.order(by: path, direction)
      query.text += " by \(path) \(direction)"
      steps.append(({ value($0[keyPath: path]) }, direction))
    }
    for _ in 0..<below(3) {
      if below(4) == 0 { direction = pick([.ascending, .descending]) }
      switch below(7) {
      case 0: add(\.owner, Self.bytes)
      case 1, 2: add(\.opened) { [$0.timeIntervalSince1970] }
      case 3: add(\.state) { Self.bytes($0.rawValue) }
      case 4: add(\.assignee) { $0.map { [0] + Self.bytes($0) } ?? [] }
      case 5: add(\.cost) { [$0] }
      default: add(\.id) { [Double($0)] }
      }
    }
    guard !steps.isEmpty else { return query }
    steps.append(({ [Double($0.id)] }, direction))
    query.precedes = { a, b in
      steps.first { $0.value(a) != $0.value(b) }.map {
        $0.value(a).lexicographicallyPrecedes($0.value(b)) == ($0.direction == .ascending)
      }
        ?? false
    }
    return query
  }

  /// All tickets, found without an index.
  static func scan(_ db: borrowing Reader) throws -> [Ticket] {
    var tickets: [Ticket] = []
    for key in try db.command("KEYS", "ticket:*").elements?.compactMap(\.bytes) ?? [] {
      guard let json: Bytes = try? db.get(key, as: Bytes.self),
        let ticket: Ticket = try? JSONValueCoder().decode(Ticket.self, from: json.array)
      else { continue }
      if key == Bytes("ticket:\(ticket.id)") { tickets.append(ticket) }
    }
    return tickets
  }

  /// Runs random queries whole, by pages and as counts.
  mutating func compare(_ tickets: [Ticket], _ db: borrowing Reader, queries: Int) throws {
    let count: Int = try db.count(of: Ticket.where(.all).skippingUnreadable())
    #expect(count == tickets.count)
    for _ in 0..<queries {
      let query: Query = query()
      let (expected, all, count): ([Ticket], [Ticket], Int) = (
        query.scan(tickets), try db.all(query.query), try db.count(of: query.query)
      )
      #expect(query.normalized(all) == expected && count == expected.count, "\(query.text.debugDescription)")
      let size: Int = 1 + expected.count / 4 + below(3)
      var (paged, cursor): ([Ticket], RecordCursor?) = ([], nil)
      repeat {
        let page: RecordPage<Ticket> = try db.page(query.query, size: size, after: cursor)
        #expect(page.next == nil || page.count == size)
        paged += page
        cursor = page.next.flatMap { RecordCursor($0.description) }
      } while cursor != nil && paged.count <= all.count
      #expect(paged == all, "\(query.text.debugDescription)")
    }
  }
}
