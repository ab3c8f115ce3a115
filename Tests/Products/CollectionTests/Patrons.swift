import Tern
import TernTesting

/// Three versions of one record type.
protocol Patron: Record where ID == Int {
  init(id: Int, email: String, name: String)
  var name: String { get }
  var visits: Int { get set }
  static func having(email: String) -> RecordCondition<Self>
}

extension Patron {
  static var collectionName: String { "patron" }
  static var program: SimulatedProgram { SimulatedProgram(records: [Self.self], commands: [VisitPatron<Self>.self]) }
}

struct Patron1: Patron {
  static let indexes = [unique(\.email)]
  var id: Int, email: String, name: String, visits: Int = 0
  /// The later versions drop it.
  var fax: String?

  static func having(email: String) -> RecordCondition<Self> { \.email == email }
}

extension Patron1 {
  init(id: Int, email: String, name: String) { self.init(id: id, email: email, name: name, visits: 0) }
}

struct Patron2: Patron {
  static let indexes = [unique(\.email)]
  var id: Int, email: String, names: [String], visits: Int = 0
  var name: String { names.joined(separator: " ") }

  static func having(email: String) -> RecordCondition<Self> { \.email == email }
  /// Version 1 cannot hold a name with a space.
  static func irreversible(_ id: Int) -> Patron2 { Patron2(id: id, email: "\(id)", names: ["Mary Ann", "Evans"]) }
}

extension Patron2: Reversible {
  static let version = 2

  init(id: Int, email: String, name: String) {
    self.init(id: id, email: email, names: name.split(separator: " ").map(String.init))
  }
  init(migrating old: Patron1) {
    self.init(id: old.id, email: old.email, name: old.name)
    visits = old.visits
  }
  func reverted() -> Patron1 { Patron1(id: id, email: email, name: name, visits: visits) }
}

struct Patron3: Record {
  static let collectionName = "patron"
  var id: Int, emails: [String], names: [String]
}

extension Patron3: Reversible {
  struct NoEmail: Error {}
  static let version = 3

  init(migrating old: Patron2) { self.init(id: old.id, emails: [old.email], names: old.names) }
  func reverted() throws -> Patron2 {
    guard let email = emails.first else { throw NoEmail() }
    return Patron2(id: id, email: email, names: names)
  }
}

/// A record is both its argument and its result.
struct VisitPatron<Version: Patron>: CustomCommand {
  static var name: String { "PATRONS.VISIT" }
  var patron: Version

  func run(_ db: borrowing Writer) throws -> Version? { try db.update(Version.self, id: patron.id) { $0.visits += 1 } }
}
