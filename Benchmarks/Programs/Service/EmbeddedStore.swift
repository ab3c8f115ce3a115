import Tern
import TernServices

protocol IndexedTicket: ServiceTicket, Record where ID == Int {
  var opened: Int { get set }

  /// Each type has its own, since a query needs key paths to stored properties.
  static func newest(of owner: String, in tickets: TernRecords<Self>) -> TernSelection<Self>
}

extension Ticket: IndexedTicket {
  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.opened)]

  static func newest(of owner: String, in tickets: TernRecords<Self>) -> TernSelection<Self> {
    tickets.where(\.owner == owner).order(by: \.opened, .descending)
  }
}

extension RichTicket: IndexedTicket {
  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.opened)]

  static func newest(of owner: String, in tickets: TernRecords<Self>) -> TernSelection<Self> {
    tickets.where(\.owner == owner).order(by: \.opened, .descending)
  }
}

extension Wallet: Record {}

struct LedgerRow: Record {
  var id: Int, payer: Int, payee: Int, amount: Int
}

struct PaymentNotice: Job {
  var row: Int
}

extension Writer {
  fileprivate borrowing func transfer(_ amount: Int, from payer: Int, to payee: Int) throws {
    try update(Wallet.self, id: payer) { $0.balance -= amount }
    try update(Wallet.self, id: payee) { $0.balance += amount }
    let row: LedgerRow = try insert(LedgerRow.self) { LedgerRow(id: $0, payer: payer, payee: payee, amount: amount) }
    try enqueue(PaymentNotice(row: row.id))
  }
}

/// The writes when the store decides.
struct WriteProcedures<Item: IndexedTicket> {
  let insert: Procedure<String, Int>
  let edit: Procedure<Int, Int?>
  let transfer: Procedure<Int, Int, Int, Void>

  init(in store: TernKeyspace) {
    insert = store.procedure("insert") { db, owner in try db.insert(Item.self) { Item(id: $0, owner: owner) }.id }
    edit = store.procedure("edit") { db, id in try db.update(Item.self, id: id) { $0.edits += 1 }?.edits }
    transfer = store.procedure("transfer") { db, amount, payer, payee in
      try db.transfer(amount, from: payer, to: payee)
    }
  }
}

final class EmbeddedStore<Item: IndexedTicket>: TicketStore {
  private let store: TernKeyspace
  let tickets: TernRecords<Item>
  private let wallets: TernRecords<Wallet>
  private let ledger: TernRecords<LedgerRow>
  private let notices: JobQueue<PaymentNotice>
  /// The same records as `tickets`, with the consistency of the measured reads.
  private let readTickets: TernRecords<Item>
  /// nil if the program decides.
  private let procedures: WriteProcedures<Item>?

  init(store: TernKeyspace, services: Services, isLinearizable: Bool = true, procedures: WriteProcedures<Item>? = nil) {
    self.store = store
    self.procedures = procedures
    tickets = store.records(Item.self)
    readTickets = tickets.with(consistency: isLinearizable ? .leader : .local)
    wallets = store.records(Wallet.self)
    ledger = store.records(LedgerRow.self)
    notices = services.jobs(PaymentNotice.self)
  }

  func get(_ id: Int) async throws -> Item? { try await readTickets.get(id) }

  func page(of owner: String, size: Int) async throws -> [Item] {
    let newest: TernSelection<Item> = Item.newest(of: owner, in: readTickets)
    return Array(try await newest.page(size))
  }

  func insert(for owner: String) async throws -> Int {
    if let procedures { return try await procedures.insert(owner) }
    return try await tickets.insert { Item(id: $0, owner: owner) }.id
  }

  func edit(_ id: Int) async throws -> Int? {
    if let procedures { return try await procedures.edit(id) }
    return try await tickets.update(id) { $0.edits += 1 }?.edits
  }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    if let procedures { return try await procedures.transfer(amount, payer, payee) }
    try await store.transaction { db in try db.transfer(amount, from: payer, to: payee) }
  }

  func load(_ new: [Item]) async throws {
    let ids: [Int] = try await store.transaction { db in
      try new.map { ticket in try db.insert(Item.self) { Item(id: $0, owner: ticket.owner) }.id }
    }
    guard ids == new.map(\.id) else {
      throw Failure(reason: "the mixes need consecutive ids, but loading has left a gap")
    }
  }

  func load(_ new: [Wallet]) async throws {
    try await store.transaction { db in for wallet in new { try db.insert(wallet) } }
  }

  func inventory() async throws -> Inventory {
    var edits: [Int?] = []
    for ids in batches(upTo: Mix.recordCount) { edits += try await tickets.get(Array(ids)).map { $0?.edits } }
    return try await Inventory(
      edits: edits, balances: wallets.get(Array(1...Wallet.count)).map { $0?.balance },
      ticketCount: tickets.count(), rowCount: ledger.count(), jobCount: notices.counts().waiting)
  }
}
