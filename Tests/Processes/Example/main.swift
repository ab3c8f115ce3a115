import Foundation
import Tern

struct Ticket: Record {
  var id: Int, owner: String
  static let indexes = [index(\.owner)]
}

do {
  let node = try Node(configuration: .init(environment: ProcessInfo.processInfo.environment))
  let store = node.keyspace
  let tickets = store.records(Ticket.self)
  try node.start()

  let starts = try await store.increment("starts")
  try await tickets.insert { id in Ticket(id: id, owner: "ada") }
  // A read on any instance sees every acknowledged write.
  let latest = try await tickets.where(\.owner == "ada").order(by: \.id, .descending).page(20)
  print("Start \(starts); Ada has the tickets \(latest.map(\.id))")
  fflush(nil)  // A pipe or a file would buffer that line.
  try await node.run()
} catch {
  print(error)
  exit(1)
}
