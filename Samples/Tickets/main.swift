import Foundation
import Logging
import ServiceLifecycle
import Tern
import UnixSignals

struct Ticket: Record {
  var id: Int, owner: String, title: String
  static let indexes = [index(\.owner)]
}

let environment: [String: String] = ProcessInfo.processInfo.environment
let logger = Logger(label: "tickets")

/// Stands in for your request handlers.
struct Desk: Service {
  let tickets: TernRecords<Ticket>
  let owner: String
  let interval: Duration

  func run() async throws {
    while !Task.isShuttingDownGracefully {
      do {
        let began: ContinuousClock.Instant = .now
        let title: String = "Printer \(Int.random(in: 1...999)) jams"
        let ticket: Ticket = try await tickets.insert { id in Ticket(id: id, owner: owner, title: title) }
        logger.info("stored ticket \(ticket.id) in \(Int((.now - began) / .milliseconds(1))) ms: \(owner), \(title)")
        let count: Int = try await tickets.where(\.owner == owner).count()
        let total: Int = try await tickets.count()
        logger.info("\(owner) has \(count) of \(total) tickets")
      } catch let error as TernError {
        logger.warning("\(error)")
      }
      try await Task.sleep(for: interval)
    }
  }
}

do {
  let node = try Node(configuration: .init(environment: environment), logger: logger)
  let tickets = node.keyspace.records(Ticket.self)
  try node.start()

  let interval: Duration = .milliseconds(Int(environment["INTERVAL_MS"] ?? "") ?? 1000)
  let desk = Desk(tickets: tickets, owner: environment["OWNER"] ?? "ada", interval: interval)
  // Services stop in reverse order, so the node stops last.
  let services = ServiceGroup(services: [node, desk], gracefulShutdownSignals: [.sigint, .sigterm], logger: logger)
  try await services.run()
} catch {
  // An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
