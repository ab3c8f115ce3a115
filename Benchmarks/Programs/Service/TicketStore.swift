import Tern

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

/// What one task of the service needs. Writes return when two of three nodes have synced them.
protocol TicketStore: Sendable {
  func get(_ id: Int) async throws -> Ticket?
  /// The owner's newest tickets.
  func page(of owner: String, size: Int) async throws -> [Ticket]
  func insert(for owner: String) async throws
  /// Counts an edit, without losing a concurrent one.
  func edit(_ id: Int) async throws
}

struct EmbeddedStore: TicketStore {
  let tickets: RecordCollection<Ticket>
  let isLinearizable: Bool

  func get(_ id: Int) async throws -> Ticket? { isLinearizable ? try await tickets.get(id, .leader) : try tickets.get(id) }

  func page(of owner: String, size: Int) async throws -> [Ticket] {
    let newest: RecordSelection<Ticket> = tickets.where(\.owner == owner).order(by: \.opened, .descending)
    return Array(isLinearizable ? try await newest.page(size, .leader) : try newest.page(size))
  }

  func insert(for owner: String) async throws { try await tickets.insert { Ticket(id: $0, owner: owner) } }
  func edit(_ id: Int) async throws { try await tickets.update(id) { $0.edits += 1 } }
}
