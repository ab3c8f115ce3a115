import Foundation
import Tern

// A member of a quorum whose own tasks write through `node.keyspace`, for Benchmarks/Scripts/durable.py.
//
//   tern-writer REDIS_CONF
//   < TASKS SECONDS VALUE_BYTES INSERTS      a line of standard input;
//                                            INSERTS is 1 for records with new ids, and 0 for SET
//   > RATE P50 P99 0                         as load.c: writes a second, and microseconds

struct Ticket: Record {
  static let indexes: [RecordIndex<Self>] = [index(\.owner)]
  var id: Int, owner: Int, title: String
}

/// The time of each write. The first half second is not counted.
func write(to store: TernKeyspace, _ tickets: TernRecords<Ticket>?, seconds: Double, valueBytes: Int) async throws
  -> [Duration]
{
  let title: String = String(repeating: "x", count: valueBytes)
  let value: [UInt8] = Array(repeating: 120, count: valueBytes)
  let begin: ContinuousClock.Instant = .now + .milliseconds(500)
  var key: Int = .random(in: 0..<100_000)
  var times: [Duration] = []
  while true {
    let sent: ContinuousClock.Instant = .now
    key = (key + 7919) % 100_000
    if let tickets {
      try await tickets.insert { Ticket(id: $0, owner: key, title: title) }
    } else {
      try await store.set("key:\(key)", value)
    }
    let done: ContinuousClock.Instant = .now
    if done >= begin + .seconds(seconds) { return times }
    if done >= begin { times.append(done - sent) }
  }
}

var configuration: Node.Configuration = Node.Configuration()
configuration.file = CommandLine.arguments.dropFirst().first
let node: Node = try Node(configuration: configuration)
let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
try node.start()
while let order: [Double] = readLine()?.split(separator: " ").compactMap({ Double($0) }), order.count == 4 {
  let times: [Duration] = try await withThrowingTaskGroup(of: [Duration].self) { group in
    for _ in 0..<Int(order[0]) {
      group.addTask {
        try await write(to: node.keyspace, order[3] == 1 ? tickets : nil, seconds: order[1], valueBytes: Int(order[2]))
      }
    }
    var all: [Duration] = []
    for try await part in group { all += part }
    return all.sorted()
  }
  let quantiles: [Int] = [50, 99].map {
    Int((times.dropFirst(times.count * $0 / 100).first ?? .zero) / .microseconds(1))
  }
  FileHandle.standardOutput.write(Data("\(Double(times.count) / order[1]) \(quantiles[0]) \(quantiles[1]) 0\n".utf8))
}
node.stop()
