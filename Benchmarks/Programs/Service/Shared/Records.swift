import Foundation

/// Each owner has a hundred tickets. In all types, `opened` is a constant plus the id, and the title ends with the id.
protocol ServiceTicket: Codable, Sendable {
  var id: Int { get }
  var owner: String { get }
  var opened: Int { get }
  var edits: Int { get set }

  init(id: Int, owner: String)
}

/// About 250 bytes of JSON.
struct Ticket: ServiceTicket {
  var id: Int, owner: String, opened: Int, title: String, text: String, edits: Int = 0
}

extension Ticket {
  init(id: Int, owner: String) {
    self.init(
      id: id, owner: owner, opened: 1_800_000_000 + id, title: "The printer jams again, no. \(id)",
      text: "It takes the first sheet, makes a noise, and stops. Turning it off and on helps for about ten minutes.")
  }
}

/// About 400 bytes of JSON, with dates, an enum, an array and non-ASCII text.
struct RichTicket: ServiceTicket {
  enum Status: String, Codable, CaseIterable {
    case open, assigned, closed
  }

  var id: Int, owner: String, opened: Int, title: String, text: String, edits: Int = 0
  var created: Date, due: Date, status: Status, labels: [String]
}

extension RichTicket {
  /// One date has a fraction of a second, as a reading of the clock does. The other has none.
  init(id: Int, owner: String) {
    self.init(
      id: id, owner: owner, opened: 1_800_000_000 + id, title: "Papierstau im Büro, schon wieder, № \(id)",
      text: "Er zieht das erste Blatt ein, macht ein Geräusch und hält an. 再起動すると十分ほど動きます。 Désolé 🙁",
      created: Date(), due: Date(timeIntervalSince1970: 1_900_000_000), status: .assigned,
      labels: ["hardware", "Zürich", "second floor"])
  }
}

struct Wallet: Codable, Sendable {
  static let count: Int = 10_000
  static let openingBalance: Int = 1_000_000

  var id: Int, balance: Int = Self.openingBalance
}
