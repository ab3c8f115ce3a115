/// What a store has after a run. The arrays have the loaded records, in the order of their ids.
struct Inventory {
  var edits: [Int?], balances: [Int?]
  var ticketCount: Int, rowCount: Int, jobCount: Int
}

struct Failure: Error {
  let reason: String
}

/// Where the code runs that computes a write from the stored values.
enum Decider: String {
  /// In the caller's process: a closure, `WATCH`, or statements in a transaction.
  case program
  /// Beside the data: a procedure, a script, or a function.
  case store
}

struct CallStyle {
  /// Whether Tern's reads see every acknowledged write. If false, they read the local copy, which may be stale.
  var isLinearizable: Bool = true
  /// By default, the program decides with Tern, and the store with the others.
  var decider: Decider?
}

/// What one task of the service needs. Writes return when two of three nodes have synced them.
protocol TicketStore: Sendable {
  associatedtype Item: ServiceTicket

  func get(_ id: Int) async throws -> Item?
  /// The owner's newest tickets.
  func page(of owner: String, size: Int) async throws -> [Item]
  /// Returns the new id.
  func insert(for owner: String) async throws -> Int
  /// Counts an edit, without losing a concurrent one. Returns the new count.
  func edit(_ id: Int) async throws -> Int?
  /// Atomically changes both wallets, inserts a ledger row with a new id, and enqueues a job.
  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws
  /// Installs the scripts or the schema.
  func beginLoading() async throws
  /// Stores tickets with the next ids.
  func load(_ new: [Item]) async throws
  func load(_ new: [Wallet]) async throws
  func finishLoading() async throws
  func inventory() async throws -> Inventory
}

extension TicketStore {
  func beginLoading() async throws {}
  func finishLoading() async throws {}
}
