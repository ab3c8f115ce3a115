import Foundation
import Tern
import TernDrivers
import TernWire

// One instance of a service, for Benchmarks/Scripts/service.py.
//
//   tern-service REDIS_CONF | --valkey PORT
//   < load                              stores the records
//   < MIX TASKS SECONDS LINEARIZABLE    A, B or E; the last is 1 or 0
//   > MICROSECONDS:COUNT …              how many operations took that long, rounded up by less than 7 %

/// Answers the orders on standard input.
func serve(load: ([Ticket]) async throws -> Void, store: (_ isLinearizable: Bool) -> any TicketStore) async throws {
  while let order: [Substring] = readLine()?.split(separator: " ") {
    var counts: [Int: Int] = [:]
    if order.count == 4, let mix: Mix = Mix(rawValue: String(order[0])), let tasks: Int = Int(order[1]),
      let seconds: Double = Double(order[2])
    {
      let begin: ContinuousClock.Instant = .now + .milliseconds(500)
      try await withThrowingTaskGroup(of: [Duration].self) { group in
        for _ in 0..<tasks {
          let own: any TicketStore = store(order[3] == "1")
          group.addTask { try await mix.run(on: own, during: begin..<begin + .seconds(seconds)) }
        }
        var all: [[Duration]] = []
        for try await times in group { all.append(times) }
        for time in all.joined() {
          let microseconds: Int = Int(time / .microseconds(1))
          counts[(microseconds | (1 << max(0, 59 - microseconds.leadingZeroBitCount) - 1)) + 1, default: 0] += 1
        }
      }
    } else {
      for first in stride(from: 1, through: Mix.recordCount, by: 500) {
        try await load((first..<first + 500).map { Ticket(id: $0, owner: Mix.owner(of: $0)) })
      }
    }
    FileHandle.standardOutput.write(Data((counts.map { "\($0):\($1)" }.joined(separator: " ") + "\n").utf8))
  }
}

func serveOnValkey(port: Int) async throws {
  let shared: ServerConnection = ValkeyStore.connection(to: port)
  let loader: ValkeyStore = ValkeyStore(reads: shared, writes: shared)
  try await serve { tickets in
    _ = try await loader.send([RESPCommand.encode("INCRBY", "tickets", "\(tickets.count)")], on: shared)
    // Without other writes, each WAITAOF would take a second.
    try await loader.insert(tickets, waits: false)
  } store: { _ in
    ValkeyStore(reads: shared, writes: ValkeyStore.connection(to: port))
  }
}

func serveEmbedded(file: String?) async throws {
  var configuration: Node.Configuration = Node.Configuration()
  configuration.file = file
  let node: Node = try Node(configuration: configuration)
  let tickets: RecordCollection<Ticket> = node.collection(Ticket.self)
  try node.start()
  defer { node.stop() }
  try await serve { new in
    try await node.transaction { db in for ticket in new { try db.insert(Ticket.self) { Ticket(id: $0, owner: ticket.owner) } } }
  } store: {
    EmbeddedStore(tickets: tickets, isLinearizable: $0)
  }
}

let arguments: [String] = Array(CommandLine.arguments.dropFirst())
if arguments.first == "--valkey", let port: Int = arguments.last.flatMap({ Int($0) }) {
  try await serveOnValkey(port: port)
} else {
  try await serveEmbedded(file: arguments.first)
}
