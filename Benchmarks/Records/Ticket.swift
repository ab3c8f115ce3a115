import Foundation
import Tern

/// About 300 bytes of JSON. Each owner has a hundred tickets, whatever their number is.
struct Ticket: Record {
  enum State: String, Codable, Indexable, CaseIterable { case open, pending, closed }

  var id: Int
  var owner: String
  var assignee: String
  var state: State
  var opened: Date
  var tags: [String]
  var title: String
  var text: String

  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.opened), index(\.state), index(\.assignee)]
}

/// Makes the same tickets, ids and owners for all stores.
struct Workload {
  let count: Int

  static func mixed(_ number: Int) -> Int {
    let product: UInt64 = UInt64(number) &* 0x9E37_79B9_7F4A_7C15
    return Int(((product ^ product >> 31) &* 0xD6E8_FEB8_6659_FD93) >> 33)
  }

  func id(_ step: Int) -> Int { 1 + Self.mixed(step) % count }
  func owner(_ step: Int) -> String { "user-\(Self.mixed(step) % max(1, count / 100))" }

  func ticket(_ id: Int) -> Ticket {
    Ticket(
      id: id, owner: owner(id), assignee: "agent-\(Self.mixed(id + 1) % 500)",
      state: Ticket.State.allCases[Self.mixed(id + 2) % 3],
      opened: Date(timeIntervalSince1970: 1_800_000_000 + Double(id) * 1.125), tags: ["printer", "floor-\(id % 9)"],
      title: "The printer jams again, no. \(id)",
      text: "It takes the first sheet, makes a noise, and stops. Turning it off and on helps for about ten minutes.")
  }
}
