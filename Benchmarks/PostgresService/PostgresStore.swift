import Foundation

/// The service on a PostgreSQL primary. Each operation is one prepared statement.
struct PostgresStore<Item: TableTicket>: TicketStore {
  /// The task's own.
  let connection: Connection

  func get(_ id: Int) async throws -> Item? {
    try await connection.query("SELECT * FROM tickets WHERE id = $1", ["\(id)"]).first.map(Item.init(row:))
  }

  func page(of owner: String, size: Int) async throws -> [Item] {
    try await connection.query("SELECT * FROM tickets WHERE owner = $1 ORDER BY opened DESC LIMIT $2", [owner, "\(size)"]).map(
      Item.init(row:))
  }

  func insert(for owner: String) async throws -> Int { try await integer(Item.insertion, Item.insertionParameters(owner: owner)) }

  func edit(_ id: Int) async throws -> Int? {
    try await connection.query("UPDATE tickets SET edits = edits + 1 WHERE id = $1 RETURNING edits", ["\(id)"]).first?.integer(0)
  }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    try await connection.query("SELECT transfer($1, $2, $3)", ["\(amount)", "\(payer)", "\(payee)"])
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
    guard let row: Row = try await connection.query(sql, parameters).first else { throw Failure(reason: "no row from \(sql)") }
    return try row.integer(0)
  }
}
