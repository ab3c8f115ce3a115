import Foundation
import Logging
import ServiceLifecycle
import Tern
import UnixSignals

struct Ticket: Record {
  var id: Int, owner: String, title: String
  static let indexes = [index(\.owner)]
}

do {
  let node = try Node(configuration: .init(port: 6380, directory: "data", persistence: .appendOnly(.always)))
  let tickets = node.collection(Ticket.self)
  try node.start()

  // The same two calls work on each instance of a cluster. With .leader, a query sees every acknowledged write.
  try await tickets.insert { id in Ticket(id: id, owner: "ada", title: "The printer jams") }
  let latest = try await tickets.where(\.owner == "ada").order(by: \.id, .descending).page(20, .leader)
  print("Ada has the tickets \(latest.map(\.id)); look inside: redis-cli -p 6380 get ticket:1")

  // Runs until Ctrl-C, then saves and stops.
  let services = ServiceGroup(services: [node], gracefulShutdownSignals: [.sigint, .sigterm], logger: Logger(label: "example"))
  try await services.run()
} catch {
  // Such as a port that is taken. An error that leaves main.swift would crash the program.
  print(error)
  exit(1)
}
