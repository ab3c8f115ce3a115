import Hummingbird
import Tern

struct Show: Record {
  var id: Int, title: String, seatsLeft: Int
}

struct Booking: Record {
  static let indexes = [reference(\.show, to: Show.self, onDelete: .cascade)]
  var id: Int, show: Int, guest: String
}

struct ShowPage: Encodable, Equatable {
  var title: String, seatsLeft: Int, latestGuests: [String]
}

/// In production, `store` comes from a `Node`. In tests, it comes from a simulated instance.
struct BoxOffice: Sendable {
  let store: TernKeyspace
  let shows: TernRecords<Show>, bookings: TernRecords<Booking>

  /// Each instance declares its collections, so that it builds their indexes.
  init(store: TernKeyspace) {
    self.store = store
    shows = store.records(Show.self)
    bookings = store.records(Booking.self)
  }

  func addShow(_ title: String, seats: Int) async throws -> Show {
    try await shows.insert { id in Show(id: id, title: title, seatsLeft: seats) }
  }

  func book(_ showID: Int, for guest: String) async throws -> Booking {
    try await store.transaction { db in
      guard var show = try db.get(Show.self, id: showID) else { throw HTTPError(.notFound) }
      guard show.seatsLeft > 0 else { throw HTTPError(.conflict, message: "sold out") }
      show.seatsLeft -= 1
      try db.update(show)
      return try db.insert(Booking.self) { id in Booking(id: id, show: showID, guest: guest) }
    }
  }

  func page(of showID: Int) async throws -> ShowPage {
    try await store.read { db in try readPage(of: showID, in: db) }
  }

  func livePage(of showID: Int) -> LiveResult<ShowPage> {
    store.observe { db in try readPage(of: showID, in: db) }.removingDuplicates()
  }
}

private func readPage(of showID: Int, in db: borrowing Reader) throws -> ShowPage {
  guard let show = try db.get(Show.self, id: showID) else { throw HTTPError(.notFound) }
  let latest: RecordPage<Booking> = try db.page(Booking.where(\.show == showID).order(by: \.id, .descending), size: 10)
  return ShowPage(title: show.title, seatsLeft: show.seatsLeft, latestGuests: latest.map(\.guest))
}
