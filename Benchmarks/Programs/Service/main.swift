import Foundation
import Tern
import TernDrivers
import TernServices
import TernWire

// One instance of a service, for Benchmarks/Scripts/service.py and backfill.py. Shared/Orders.swift and Backfill.swift
// describe its input.
//
//   tern-service REDIS_CONF | --valkey [HOST] PORT

func serveOnValkey<Item: ServiceTicket>(_ type: Item.Type, at address: ServerAddress) throws {
  let shared: ServerConnection = ValkeyStore<Item>.connection(to: address)
  try serve { _, style in
    let own: ServerConnection = ValkeyStore<Item>.connection(to: address)
    return ValkeyStore<Item>(reads: shared, writes: own, decider: style.decider ?? .store)
  }
}

func serveEmbedded<Item: IndexedTicket>(_ type: Item.Type, file: String?) throws {
  var configuration: Node.Configuration = Node.Configuration()
  configuration.file = file
  let node: Node = try Node(configuration: configuration)
  let services: Services = Services(node.keyspace)
  let procedures = WriteProcedures<Item>(in: node.keyspace)
  let linearizable: EmbeddedStore<Item> = EmbeddedStore(store: node.keyspace, services: services)
  try node.start()
  defer { node.stop() }
  try serve { _, style in
    EmbeddedStore<Item>(
      store: node.keyspace, services: services, isLinearizable: style.isLinearizable,
      procedures: style.decider == .store ? procedures : nil)
  } ownOrders: { order, tally in
    if let run = TimedRun(order, tally: tally), let call = EmbeddedCall(rawValue: run.name) {
      return try await call.measure(run, of: Item.self, store: node.keyspace, services: services)
    }
    let store = CheckedStore(store: linearizable, tally: tally, isLinearizable: true)
    return try await Backfill(tickets: linearizable.tickets, store: store).answer(order)
  }
}

let arguments: [String] = Array(CommandLine.arguments.dropFirst())
if arguments.first == "--valkey", let port: Int = arguments.last.flatMap({ Int($0) }) {
  let address = ServerAddress(host: arguments.count > 2 ? arguments[1] : "127.0.0.1", port: port)
  try Workload.current.isRich ? serveOnValkey(RichTicket.self, at: address) : serveOnValkey(Ticket.self, at: address)
} else {
  try Workload.current.isRich
    ? serveEmbedded(RichTicket.self, file: arguments.first) : serveEmbedded(Ticket.self, file: arguments.first)
}
