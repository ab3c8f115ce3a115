import Tern
import TernServices

/// About 250 bytes of JSON. Each owner has a hundred tickets.
struct Ticket: Record {
  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.opened)]

  var id: Int, owner: String, opened: Int, title: String, text: String, edits: Int = 0

  init(id: Int, owner: String) {
    self.id = id
    self.owner = owner
    opened = 1_800_000_000 + id
    title = "The printer jams again, no. \(id)"
    text = "It takes the first sheet, makes a noise, and stops. Turning it off and on helps for about ten minutes."
  }
}

struct Wallet: Record {
  static let count: Int = 10_000
  static let openingBalance: Int = 1_000_000

  var id: Int, balance: Int = Self.openingBalance
}

struct LedgerRow: Record {
  var id: Int, payer: Int, payee: Int, amount: Int
}

struct PaymentNotice: Job {
  var row: Int
}

/// What a store has after a run. The arrays have the loaded records, in the order of their ids.
struct Inventory {
  var edits: [Int?], balances: [Int?]
  var ticketCount: Int, rowCount: Int, jobCount: Int
}

struct Failure: Error {
  let reason: String
}

/// What one task of the service needs. Writes return when two of three nodes have synced them.
protocol TicketStore: Sendable {
  func get(_ id: Int) async throws -> Ticket?
  /// The owner's newest tickets.
  func page(of owner: String, size: Int) async throws -> [Ticket]
  /// Returns the new id.
  func insert(for owner: String) async throws -> Int
  /// Counts an edit, without losing a concurrent one. Returns the new count.
  func edit(_ id: Int) async throws -> Int?
  /// Atomically changes both wallets, inserts a ledger row with a new id, and enqueues a job.
  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws
  func loadScripts() async throws
  /// Stores tickets with the next ids.
  func load(_ new: [Ticket]) async throws
  func load(_ new: [Wallet]) async throws
  func inventory() async throws -> Inventory
}

final class EmbeddedStore: TicketStore {
  private let node: Node
  private let tickets: RecordCollection<Ticket>
  private let wallets: RecordCollection<Wallet>
  private let ledger: RecordCollection<LedgerRow>
  private let notices: JobQueue<PaymentNotice>
  private let isLinearizable: Bool

  init(node: Node, services: Services, isLinearizable: Bool) {
    self.node = node
    self.isLinearizable = isLinearizable
    tickets = node.collection(Ticket.self)
    wallets = node.collection(Wallet.self)
    ledger = node.collection(LedgerRow.self)
    notices = services.jobs(PaymentNotice.self)
  }

  func get(_ id: Int) async throws -> Ticket? { isLinearizable ? try await tickets.get(id, .leader) : try tickets.get(id) }

  func page(of owner: String, size: Int) async throws -> [Ticket] {
    let newest: RecordSelection<Ticket> = tickets.where(\.owner == owner).order(by: \.opened, .descending)
    return Array(isLinearizable ? try await newest.page(size, .leader) : try newest.page(size))
  }

  func insert(for owner: String) async throws -> Int { try await tickets.insert { Ticket(id: $0, owner: owner) }.id }
  func edit(_ id: Int) async throws -> Int? { try await tickets.update(id) { $0.edits += 1 }?.edits }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    try await node.transaction { db in
      try db.update(Wallet.self, id: payer) { $0.balance -= amount }
      try db.update(Wallet.self, id: payee) { $0.balance += amount }
      let row: LedgerRow = try db.insert(LedgerRow.self) { LedgerRow(id: $0, payer: payer, payee: payee, amount: amount) }
      try db.enqueue(PaymentNotice(row: row.id))
    }
  }

  func loadScripts() {}

  func load(_ new: [Ticket]) async throws {
    let ids: [Int] = try await node.transaction { db in
      try new.map { ticket in try db.insert(Ticket.self) { Ticket(id: $0, owner: ticket.owner) }.id }
    }
    guard ids == new.map(\.id) else { throw Failure(reason: "the mixes need consecutive ids, but loading has left a gap") }
  }

  func load(_ new: [Wallet]) async throws { try await node.transaction { db in for wallet in new { try db.insert(wallet) } } }

  func inventory() async throws -> Inventory {
    try await Inventory(
      edits: tickets.get(Array(1...Mix.recordCount), .leader).map { $0?.edits },
      balances: wallets.get(Array(1...Wallet.count), .leader).map { $0?.balance },
      ticketCount: tickets.count(.leader), rowCount: ledger.count(.leader), jobCount: notices.counts().waiting)
  }
}
