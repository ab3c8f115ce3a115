import Foundation

/// The service on a PostgreSQL primary. If the store decides, each operation is one prepared statement.
/// If the program decides, a write takes two round trips: one locks and reads the rows, and one writes and commits.
struct PostgresStore<Item: TableTicket>: TicketStore {
  /// The task's own.
  let connection: Connection
  let decider: Decider

  func get(_ id: Int) async throws -> Item? {
    try await connection.query("SELECT * FROM tickets WHERE id = $1", ["\(id)"]).first.map(Item.init(row:))
  }

  func page(of owner: String, size: Int) async throws -> [Item] {
    try await connection.query(
      "SELECT * FROM tickets WHERE owner = $1 ORDER BY opened DESC LIMIT $2", [owner, "\(size)"]
    ).map(
      Item.init(row:))
  }

  func insert(for owner: String) async throws -> Int {
    try await integer(Item.insertion, Item.insertionParameters(owner: owner))
  }

  func edit(_ id: Int) async throws -> Int? {
    if decider == .program { return try await editWithLock(id) }
    let update: String = "UPDATE tickets SET edits = edits + 1 WHERE id = $1 RETURNING edits"
    return try await connection.query(update, ["\(id)"]).first?.integer(0)
  }

  private func editWithLock(_ id: Int) async throws -> Int? {
    let locking: Statement = ("SELECT * FROM tickets WHERE id = $1 FOR UPDATE", ["\(id)"])
    let ticket: Item? = try await connection.pipeline([("BEGIN", []), locking])[1].first.map(Item.init(row:))
    let edits: Int? = ticket.map { $0.edits + 1 }
    let update: Statement = ("UPDATE tickets SET edits = $2 WHERE id = $1", ["\(id)", "\(edits ?? 0)"])
    _ = try await connection.pipeline([update, ("COMMIT", [])])
    return edits
  }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    if decider == .program { return try await transferWithLocks(amount, from: payer, to: payee) }
    try await connection.query("SELECT transfer($1, $2, $3)", ["\(amount)", "\(payer)", "\(payee)"])
  }

  private func transferWithLocks(_ amount: Int, from payer: Int, to payee: Int) async throws {
    let results: [Rows] = try await connection.pipeline([
      ("BEGIN", []),
      ("SELECT id, balance FROM wallets WHERE id IN ($1, $2) ORDER BY id FOR UPDATE", ["\(payer)", "\(payee)"]),
      ("INSERT INTO ledger VALUES (DEFAULT, $1, $2, $3) RETURNING id", ["\(payer)", "\(payee)", "\(amount)"]),
    ])
    let updates: [Statement] = try results[1].map { wallet in
      let id: Int = try wallet.integer(0)
      let balance: Int = try wallet.integer(1) + (id == payer ? -amount : amount)
      return ("UPDATE wallets SET balance = $2 WHERE id = $1", ["\(id)", "\(balance)"])
    }
    let job: Statement = ("INSERT INTO jobs VALUES (DEFAULT, $1)", try results[2].map { "\(try $0.integer(0))" })
    _ = try await connection.pipeline(updates + [job, ("COMMIT", [])])
  }

  func beginLoading() async throws { try await connection.execute(Item.schema) }
  func load(_ new: [Item]) async throws { try await load(new, into: "tickets") }
  func load(_ new: [Wallet]) async throws { try await load(new, into: "wallets") }

  func finishLoading() async throws {
    try await connection.execute("SELECT setval('tickets_id_seq', max(id)) FROM tickets")
    try await connection.execute("VACUUM ANALYZE tickets, wallets")
  }

  func inventory() async throws -> Inventory {
    try await Inventory(
      edits: values(of: "edits", in: "tickets", count: Mix.recordCount),
      balances: values(of: "balance", in: "wallets", count: Wallet.count),
      ticketCount: integer("SELECT count(*) FROM tickets"), rowCount: integer("SELECT count(*) FROM ledger"),
      jobCount: integer("SELECT count(*) FROM jobs"))
  }

  private func load(_ records: [some Encodable], into table: String) async throws {
    let encoder = JSONEncoder()
    encoder.dateEncodingStrategy = .iso8601
    let json = String(decoding: try encoder.encode(records), as: UTF8.self)
    try await connection.query("INSERT INTO \(table) SELECT * FROM json_populate_recordset(NULL::\(table), $1)", [json])
  }

  private func values(of column: String, in table: String, count: Int) async throws -> [Int?] {
    let rows: Rows = try await connection.query("SELECT id, \(column) FROM \(table)")
    let byID: [Int: Int] = Dictionary(try rows.map { try ($0.integer(0), $0.integer(1)) }) { first, _ in first }
    return (1...count).map { byID[$0] }
  }

  private func integer(_ sql: String, _ parameters: [String] = []) async throws -> Int {
    guard let row: Row = try await connection.query(sql, parameters).first else {
      throw Failure(reason: "no row from \(sql)")
    }
    return try row.integer(0)
  }
}
