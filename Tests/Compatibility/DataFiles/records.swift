// Leaves records in the current folder, with a cursor into them: see make.sh.
import Foundation
import Tern

struct Ticket: Record {
  enum State: String, Codable, Indexable { case open, closed }
  var id: Int
  var owner: String
  var state: State
  var opened: Date
  var tags: [String]
  @Default var priority: Int = 3
  static let indexes = [index(\.owner, \.opened), index(\.state), index(\.tags)]
}

struct CustomerV1: Codable {
  var id: UUID
  var name: String
}

struct Customer: Record, Versioned {
  var id: UUID
  var names: [String]
  var email: String?
  static let version: Int = 2
  static let indexes = [unique(\.email)]
}

extension Customer {
  init(migrating old: CustomerV1) { self.init(id: old.id, names: [old.name]) }
}

let node: Node = try Node(configuration: .init(directory: ".", persistence: .appendOnly(.always)))
let tickets: RecordCollection<Ticket> = node.collection(Ticket.self)
let customers: RecordCollection<Customer> = node.collection(Customer.self)
try node.start()

for (number, owner) in ["ada", "ada", "bob", "ada", "bob"].enumerated() {
  let opened = Date(timeIntervalSince1970: 1_700_000_000.25 + Double(number))
  _ = try await tickets.insert { id in
    Ticket(id: id, owner: owner, state: .open, opened: opened, tags: number == 2 ? ["urgent"] : [])
  }
}
try await tickets.update(2) { $0.state = .closed }
try await tickets.update(3) { $0.priority = 1 }
try await tickets.delete(5)
let id = UUID(uuid: (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15))
try await customers.upsert(Customer(id: id, names: ["Ada", "Lovelace"], email: "ada@example.com"))

let page: RecordPage<Ticket> = try tickets.where(\.owner == "ada").order(by: \.opened, .descending).page(1)
try node.set("cursor", page.next?.description ?? "")
node.stop()
