import Foundation
import Tern

/// Commands that the tests of this folder define.
struct Release: CustomCommand {
  static let name = "SHOP.RELEASE"
  static let summary = "Releases a lock."
  var lock: String
  var token: Int
  var keys: [Bytes] { [Bytes("lock:\(lock)")] }

  func run(_ db: borrowing Writer) throws -> Bool {
    guard try db.get("lock:\(lock)", as: Int.self) == token else { return false }
    return db.delete("lock:\(lock)")
  }
}

struct SoldOut: Error {}

/// Writes before it throws.
struct Take: CustomCommand {
  static let name = "SHOP.TAKE"
  var item: String
  var count: Int

  func run(_ db: borrowing Writer) throws -> Int {
    let left = try db.increment("stock:\(item)", by: -count)
    guard left >= 0 else { throw SoldOut() }
    return left
  }
}

/// Its name is the type's, with the module.
struct Echo: CustomCommand {
  struct Answer: Codable, Equatable, Sendable {
    var text: String
    var number: UInt64
    var payload: Bytes
    var note: String?
    var tags: [String]
    var ratio: Double
    var isOn: Bool
    var day: Date?
  }
  enum Mode: String, Codable, CaseIterable { case plain, loud }

  var text: String
  var number: UInt64 = .max
  var payload: Bytes = Bytes([0, 255, 13, 10])
  var note: String?
  var tags: [String] = []
  var ratio = 0.1
  var isOn = true
  var mode = Mode.loud
  var day: Date?

  func run(_ db: borrowing Writer) -> Answer {
    Answer(
      text: mode == .loud ? text.uppercased() : text, number: number, payload: payload, note: note, tags: tags,
      ratio: ratio, isOn: isOn,
      day: day)
  }
}

/// Returns what a command sees of its call.
struct Look: CustomCommand {
  static let name = "SHOP.LOOK"
  func run(_ db: borrowing Writer) throws -> [String?] {
    [db.caller, String(db.unixMilliseconds), try db.get("nothing", as: String.self)]
  }
}
