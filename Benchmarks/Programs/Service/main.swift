import Foundation
import Tern
import TernDrivers
import TernServices

// One instance of a service, for Benchmarks/Scripts/service.py. It answers each order with a line of JSON, an `Answer`.
//
//   tern-service REDIS_CONF | --valkey PORT
//   < PATH                              the first line, without an answer: the file of the `Tally`
//   < load                              stores the records
//   < MIX TASKS SECONDS LINEARIZABLE    runs a `Mix`; the last is 1 or 0
//   < audit                             checks that each write was applied once

struct Answer: Encodable {
  /// Includes the warm-up.
  var operations: Int = 0
  /// How many operations took so many microseconds, rounded up by less than 7 %.
  var all: [Int: Int] = [:], hottest: [Int: Int] = [:]
  var error: String?

  mutating func add(_ timings: Mix.Timings) {
    operations += timings.operationCount
    for time in timings.all { all[Self.bucket(of: time), default: 0] += 1 }
    for time in timings.hottestUpdates { hottest[Self.bucket(of: time), default: 0] += 1 }
  }

  private static func bucket(of time: Duration) -> Int {
    let microseconds: Int = Int(time / .microseconds(1))
    return (microseconds | (1 << max(0, 59 - microseconds.leadingZeroBitCount) - 1)) + 1
  }
}

func measure(_ mix: Mix, on stores: [CheckedStore], seconds: Double) async throws -> Answer {
  let begin: ContinuousClock.Instant = .now + .milliseconds(500)
  return try await withThrowingTaskGroup(of: Mix.Timings.self) { group in
    for store in stores { group.addTask { try await mix.run(on: store, during: begin..<begin + .seconds(seconds)) } }
    var all: [Mix.Timings] = []
    for try await timings in group { all.append(timings) }
    return all.reduce(into: Answer()) { $0.add($1) }
  }
}

func load(_ store: any TicketStore) async throws {
  try await store.loadScripts()
  for first in stride(from: 1, through: Mix.recordCount, by: 500) {
    try await store.load((first..<first + 500).map { Ticket(id: $0, owner: Mix.owner(of: $0)) })
  }
  for first in stride(from: 1, through: Wallet.count, by: 500) { try await store.load((first..<first + 500).map { Wallet(id: $0) }) }
}

func answer(_ order: [Substring], tally: Tally, store: (_ isLinearizable: Bool) -> any TicketStore) async throws -> Answer {
  let isLinearizable: Bool = order.last != "0"
  func checked() -> CheckedStore { CheckedStore(store: store(isLinearizable), tally: tally, isLinearizable: isLinearizable) }
  switch order {
  case ["load"]: try await load(store(true))
  case ["audit"]: try await checked().audit()
  default:
    guard order.count == 4, let mix: Mix = Mix(rawValue: String(order[0])), let tasks: UInt = UInt(order[1]),
      let seconds: Double = Double(order[2]), seconds > 0
    else { throw Failure(reason: "the order is not valid") }
    return try await measure(mix, on: (0..<tasks).map { _ in checked() }, seconds: seconds)
  }
  return Answer()
}

/// Answers the orders on standard input. Send an order only after the previous answer.
///
/// It is synchronous, so that an idle instance blocks no thread of the pool. Besides, valgrind crashes in an asynchronous main.
func serve(store: @escaping @Sendable (_ isLinearizable: Bool) -> any TicketStore) throws {
  guard let path: String = readLine() else { return }
  let tally: Tally = try Tally(path: path)
  while let order: [Substring] = readLine()?.split(separator: " ") {
    Task {
      let reply: Answer
      do {
        reply = try await answer(order, tally: tally, store: store)
      } catch {
        reply = Answer(error: (error as? Failure)?.reason ?? "\(error)")
      }
      FileHandle.standardOutput.write(try JSONEncoder().encode(reply) + Data("\n".utf8))
    }
  }
}

func serveOnValkey(port: Int) throws {
  let shared: ServerConnection = ValkeyStore.connection(to: port)
  try serve { _ in ValkeyStore(reads: shared, writes: ValkeyStore.connection(to: port)) }
}

func serveEmbedded(file: String?) throws {
  var configuration: Node.Configuration = Node.Configuration()
  configuration.file = file
  let node: Node = try Node(configuration: configuration)
  let services: Services = Services(node)
  let linearizable: EmbeddedStore = EmbeddedStore(node: node, services: services, isLinearizable: true)
  let local: EmbeddedStore = EmbeddedStore(node: node, services: services, isLinearizable: false)
  try node.start()
  defer { node.stop() }
  try serve { $0 ? linearizable : local }
}

let arguments: [String] = Array(CommandLine.arguments.dropFirst())
if arguments.first == "--valkey", let port: Int = arguments.last.flatMap({ Int($0) }) {
  try serveOnValkey(port: port)
} else {
  try serveEmbedded(file: arguments.first)
}
