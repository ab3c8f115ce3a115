import Foundation
import Synchronization

// One instance of the service of Programs/Service on PostgreSQL, for Benchmarks/Scripts/service.py. Shared/Orders.swift
// describes its input.

func serveOnPostgres<Item: TableTicket>(_ type: Item.Type, address: String) throws {
  let poller = try Poller()
  // Connections outlive an order, as in a pool, so that the caches of their server processes stay warm.
  let connections: Mutex<[UInt: Connection]> = Mutex([:])
  try serve { task, style in
    connections.withLock { byTask in
      let connection: Connection = byTask[task] ?? Connection(address: address, poller: poller)
      byTask[task] = connection
      return PostgresStore<Item>(connection: connection, decider: style.decider ?? .store)
    }
  }
}

guard CommandLine.arguments.count == 2, let address: String = CommandLine.arguments.last, address.contains("=") else {
  FileHandle.standardError.write(Data("usage: PostgresService 'hostaddr=ADDRESS port=PORT …'\n".utf8))
  exit(2)
}
try Workload.current.isRich
  ? serveOnPostgres(RichTicket.self, address: address) : serveOnPostgres(Ticket.self, address: address)
