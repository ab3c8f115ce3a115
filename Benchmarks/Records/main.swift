import Foundation
import GRDB
import Tern

// Typed collections beside GRDB on SQLite in memory. Prints Markdown tables, in microseconds for each operation.
//
//   swift run --package-path Benchmarks -c release Records [number of records, by default a million]

/// A node with the workload's tickets.
struct TernStore {
  let node: Node
  let tickets: TernRecords<Ticket>

  init(_ workload: Workload) throws {
    node = try Node()
    tickets = node.keyspace.records(Ticket.self)
    try node.start()
    try Self.fill(node, workload)
  }

  static func fill(_ node: Node, _ workload: Workload) throws {
    let data: StandaloneKeyspace = try node.standalone()
    for start in stride(from: 1, through: workload.count, by: 1000) {
      try data.write { db in
        for id in start..<min(start + 1000, workload.count + 1) { try db.insert(workload.ticket(id)) }
      }
    }
  }

  static func memory(of node: Node) throws -> Double {
    let line: Substring? = try node.standalone().command("INFO", "memory").string?.split(whereSeparator: \.isNewline)
      .first {
        $0.hasPrefix("used_memory:")
      }
    return line.flatMap { Double($0.dropFirst(12)) } ?? .nan
  }

  func page(_ owner: String) async throws -> Int {
    try await tickets.where(\.owner == owner).order(by: \.opened, .descending).page(20).count
  }
}

func measureMemory(_ workload: Workload, indexed: TernStore) async throws {
  let node: Node = try Node()
  try node.start()
  defer { node.stop() }
  try TernStore.fill(node, workload)
  let (plain, entries, start): (Double, Double, ContinuousClock.Instant) = (
    try TernStore.memory(of: node), Double(3 * workload.count), .now
  )
  _ = try await node.keyspace.records(Ticket.self).count()
  print(
    String(
      format: "An index entry takes %.1f bytes after the inserts, and %.1f after a build, which takes %.1f s.\n",
      (try TernStore.memory(of: indexed.node) - plain) / entries, (try TernStore.memory(of: node) - plain) / entries,
      start.duration(to: .now) / .seconds(1)))
}

/// New tickets, made beforehand, with ids that each store has not seen.
final class NewTickets {
  private let all: [Ticket]
  private var used: Int = 0

  init(_ workload: Workload, _ count: Int) { all = (1...count).map { workload.ticket(workload.count + $0) } }

  func take(_ steps: Range<Int>) -> ArraySlice<Ticket> {
    used += steps.count
    return all[used - steps.count..<used]
  }

  func side(_ insert: @escaping (ArraySlice<Ticket>) async throws -> Void) -> Comparison.Side {
    { steps in
      try await insert(self.take(steps))
      return 0
    }
  }
}

func run(_ workload: Workload) async throws {
  var comparison: Comparison = Comparison()
  let (tern, sqlite): (TernStore, SQLiteStore) = (try TernStore(workload), try SQLiteStore(workload))
  defer { tern.node.stop() }
  let json: [UInt8] = try JSONValueCoder().encode(workload.ticket(workload.count))
  print("\(workload.count) records of \(json.count) bytes.")
  try await measureMemory(workload, indexed: tern)

  print("| | Tern | GRDB, Codable | GRDB, tuned by hand |\n|---|---|---|---|")
  try await comparison.row(
    "get by id", steps: 5000,
    { try await $0.awaitedSum { try await tern.tickets.get(workload.id($0))?.tags.count ?? 0 } },
    { try $0.sum { try sqlite.get(workload.id($0))?.tags.count ?? 0 } },
    { try $0.sum { try sqlite.getTuned(workload.id($0))?.tags.count ?? 0 } })
  try await comparison.row(
    "a page of 20 by index", steps: 500, { try await $0.awaitedSum { try await tern.page(workload.owner($0)) } },
    { try $0.sum { try sqlite.page(workload.owner($0)).count } },
    { try $0.sum { try sqlite.pageTuned(workload.owner($0)).count } })
  let (own, theirs): (NewTickets, NewTickets) = (NewTickets(workload, 36_000), NewTickets(workload, 72_000))
  func write(_ body: (Database) throws -> Void) throws { try sqlite.queue.write(body) }
  try await comparison.row(
    "an insert", steps: 2000, own.side { for ticket in $0 { try await tern.tickets.insert(ticket) } },
    theirs.side { for ticket in $0 { try write { try ticket.insert($0) } } },
    theirs.side { for ticket in $0 { try sqlite.queue.inDatabase { try SQLiteStore.insertTuned(ticket, $0) } } })
  try await comparison.row(
    "an insert, 2000 in a transaction", steps: 2000,
    own.side { all in try await tern.node.keyspace.transaction { for ticket in all { try $0.insert(ticket) } } },
    theirs.side { all in try write { for ticket in all { try ticket.insert($0) } } },
    theirs.side { all in try write { for ticket in all { try SQLiteStore.insertTuned(ticket, $0) } } })

  print("\n| | first | second |\n|---|---|---|")
  let decoder: JSONDecoder = JSONDecoder()
  decoder.dateDecodingStrategy = .iso8601
  try await comparison.row(
    "decoding: Tern, Foundation", steps: 5000,
    { try $0.sum { _ in try JSONValueCoder().decode(Ticket.self, from: json).tags.count } },
    { try $0.sum { _ in try decoder.decode(Ticket.self, from: Data(json)).tags.count } })
  let tenth: Workload = Workload(count: workload.count / 10)
  let (small, watched): (TernStore, TernStore) = (try TernStore(tenth), try TernStore(tenth))
  defer { for store in [small, watched] { store.node.stop() } }
  try await comparison.row(
    "a page: a tenth of the records, all", steps: 500,
    { try await $0.awaitedSum { try await small.page(tenth.owner($0)) } },
    { try await $0.awaitedSum { try await tern.page(workload.owner($0)) } })
  try await comparison.row(
    "a count: a tenth of the records, all", steps: 5000,
    { try await $0.awaitedSum { _ in try await small.tickets.where(\.state == .open).count().signum() } },
    { try await $0.awaitedSum { _ in try await tern.tickets.where(\.state == .open).count().signum() } })

  // Between the owners that exist, so that a write has to search the watches.
  let observers: [Task<Void, any Error>] = (0..<1000).map { number in
    Task { for try await _ in watched.tickets.where(\.owner == tenth.owner(number) + "b").observe() {} }
  }
  defer { for observer in observers { observer.cancel() } }
  try await Task.sleep(for: .seconds(1))
  let (quiet, observed): (NewTickets, NewTickets) = (NewTickets(tenth, 18_000), NewTickets(tenth, 18_000))
  try await comparison.row(
    "an insert: no live query, a thousand", steps: 2000,
    quiet.side { for ticket in $0 { try await small.tickets.insert(ticket) } },
    observed.side { for ticket in $0 { try await watched.tickets.insert(ticket) } })

  let (bare, declared): (Node, TernStore) = (try Node(), try TernStore(Workload(count: 1)))
  try bare.start()
  defer { for node in [bare, declared.node] { node.stop() } }
  let keys: [String] = (0..<1024).map { "session:\($0)" }
  func sets(_ data: StandaloneKeyspace) -> Comparison.Side {
    { steps in
      for step in steps { try data.set(keys[step & 1023], "a value") }
      return 0
    }
  }
  try await comparison.row(
    "`set` of another key: no collection, one", steps: 500_000, sets(bare.standalone()),
    sets(declared.node.standalone()))
}

try await run(Workload(count: max(10_000, CommandLine.arguments.dropFirst().first.flatMap { Int($0) } ?? 1_000_000)))
