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
  for first in stride(from: 1, through: Mix.recordCount, by: 500) {
    try await store.load((first..<first + 500).map { Ticket(id: $0, owner: Mix.owner(of: $0)) })
  }
  for first in stride(from: 1, through: Wallet.count, by: 500) { try await store.load((first..<first + 500).map { Wallet(id: $0) }) }
}

/// Answers the orders on standard input.
func serve(store: (_ isLinearizable: Bool) -> any TicketStore) async throws {
  guard let path: String = readLine() else { return }
  let tally: Tally = try Tally(path: path)
  while let order: [Substring] = readLine()?.split(separator: " ") {
    let isLinearizable: Bool = order.last != "0"
    func checked() -> CheckedStore { CheckedStore(store: store(isLinearizable), tally: tally, isLinearizable: isLinearizable) }
    var answer: Answer = Answer()
    do {
      if order == ["load"] {
        try await load(store(true))
      } else if order == ["audit"] {
        try await checked().audit()
      } else if order.count == 4, let mix: Mix = Mix(rawValue: String(order[0])), let tasks: UInt = UInt(order[1]),
        let seconds: Double = Double(order[2]), seconds > 0
      {
        answer = try await measure(mix, on: (0..<tasks).map { _ in checked() }, seconds: seconds)
      } else {
        answer.error = "the order is not valid"
      }
    } catch {
      answer.error = (error as? Failure)?.reason ?? "\(error)"
    }
    FileHandle.standardOutput.write(try JSONEncoder().encode(answer) + Data("\n".utf8))
  }
}

func serveOnValkey(port: Int) async throws {
  let shared: ServerConnection = ValkeyStore.connection(to: port)
  try await ValkeyStore(reads: shared, writes: shared).loadScripts()
  try await serve { _ in ValkeyStore(reads: shared, writes: ValkeyStore.connection(to: port)) }
}

func serveEmbedded(file: String?) async throws {
  var configuration: Node.Configuration = Node.Configuration()
  configuration.file = file
  let node: Node = try Node(configuration: configuration)
  let services: Services = Services(node)
  let linearizable: EmbeddedStore = EmbeddedStore(node: node, services: services, isLinearizable: true)
  let local: EmbeddedStore = EmbeddedStore(node: node, services: services, isLinearizable: false)
  try node.start()
  defer { node.stop() }
  try await serve { $0 ? linearizable : local }
}

let arguments: [String] = Array(CommandLine.arguments.dropFirst())
if arguments.first == "--valkey", let port: Int = arguments.last.flatMap({ Int($0) }) {
  try await serveOnValkey(port: port)
} else {
  try await serveEmbedded(file: arguments.first)
}
