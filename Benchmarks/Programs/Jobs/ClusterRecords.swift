import Foundation
import Tern
import TernServices

/// The program's side of Benchmarks/Scripts/shards.py, which sends one order on each line and reads the answer.
///
///     move COUNT    adds tickets on a node, mirrors them to the cluster, and switches;
///                   answers the seconds of both, and the pause in ms
///     NAME COUNT    runs an operation so often; answers the median and the greatest time in microseconds
struct ClusterRecords {
  private struct Ticket: Record {
    static let indexes: [RecordIndex<Self>] = [partition(\.owner, \.opened), index(\.state), index(\.opened)]
    var id: Int, owner: String, state: Int, opened: Int
    var title: String = "The printer on the second floor jams"
  }

  private struct Review: PartitionedJob {
    var owner: String
    var partition: Partition { Partition(owner) }
  }

  private static let owners: Int = 10_000

  private let tickets: TernRecords<Ticket>
  private let reviews: JobQueue<Review>
  /// Some of the tickets.
  private var known: [Ticket] = []

  static func serve(_ address: String) async throws {
    var records: ClusterRecords = ClusterRecords(try await RedisClusterKeyspace([address]).keyspace)
    while let words: [Substring] = readLine()?.split(separator: " "), let count: Int = words.last.flatMap({ Int($0) }) {
      let answer: String =
        words[0] == "move" ? try await records.move(count, to: address) : try await records.measure(words[0], count)
      FileHandle.standardOutput.write(Data("\(answer)\n".utf8))
    }
  }

  private init(_ store: TernKeyspace) {
    tickets = store.records(Ticket.self)
    reviews = Services(store).jobs(Review.self)
  }

  private static func ticket(_ id: Int, number: Int) -> Ticket {
    Ticket(id: id, owner: "user\(number % owners)", state: number % 5, opened: number)
  }

  private mutating func move(_ count: Int, to address: String) async throws -> String {
    let node: Node = try Node()
    let store: TernKeyspace = node.keyspace
    _ = store.records(Ticket.self)
    try node.start()
    defer { node.stop() }
    for number in 0..<count {
      let ticket: Ticket = try await store.transaction {
        try $0.insert(Ticket.self) { Self.ticket($0, number: number) }
      }
      if number % max(1, count / 5000) == number / 5000 % max(1, count / 5000) { known.append(ticket) }
    }
    let began: ContinuousClock.Instant = .now
    let mirror: Node.Mirror = try await node.mirror(to: [address])
    while try !mirror.status.isInStep { try await Task.sleep(for: .milliseconds(20)) }
    let copied: ContinuousClock.Instant = .now
    let pause: Duration = try await mirror.switchOver(within: .seconds(600)).pause
    return "\((copied - began) / .seconds(1)) \((.now - copied) / .seconds(1)) \(pause / .milliseconds(1))"
  }

  private func measure(_ name: Substring, _ count: Int) async throws -> String {
    var times: [Duration] = []
    for _ in 0..<count {
      guard let ticket: Ticket = known.randomElement() else { break }
      times.append(try await ContinuousClock().measure { try await run(name, ticket) })
    }
    times.sort()
    return times.isEmpty
      ? "0 0" : "\(times[times.count / 2] / .microseconds(1)) \(times[times.count - 1] / .microseconds(1))"
  }

  private func run(_ name: Substring, _ ticket: Ticket) async throws {
    let later: TernSelection<Ticket> = tickets.where(\.opened >= ticket.opened).order(by: \.opened)
    switch name {
    case "insert": try await tickets.insert { Self.ticket($0, number: ticket.opened) }
    case "upsert":
      try await tickets.upsert(
        Ticket(id: ticket.id, owner: ticket.owner, state: .random(in: 0..<5), opened: ticket.opened))
    case "update": try await tickets.update(ticket.id) { $0.state += 1 }
    case "get": _ = try await tickets.get(ticket.id)
    case "own-page":
      _ = try await tickets.where(\.owner == ticket.owner).order(by: \.opened, .descending).page(10)
    case "page": _ = try await later.page(20)
    case "count": _ = try await later.count()
    case "enqueue": try await reviews.enqueue(Review(owner: ticket.owner))
    default: throw TernError(.other, "there is no operation '\(name)'")
    }
  }
}
