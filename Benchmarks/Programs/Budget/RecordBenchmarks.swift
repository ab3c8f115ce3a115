import Foundation
import Tern
import TernMicro

/// The record of `tern-service`.
struct Ticket: Record {
  static let indexes: [RecordIndex<Self>] = [index(\.owner, \.opened)]

  var id: Int, owner: String, opened: Int, title: String, text: String, edits: Int = 0

  init(id: Int) {
    self.id = id
    owner = "user-\(id % 10)"
    opened = 1_800_000_000 + id
    title = "The printer jams again, no. \(id)"
    text = "It takes the first sheet, makes a noise, and stops. Turning it off and on helps for about ten minutes."
  }
}

/// A record that is harder to decode.
private struct Order: Codable {
  enum State: String, Codable { case placed, shipped }

  var id: Int = 1234
  var state: State = .shipped
  var placed: Date = Date(timeIntervalSince1970: 1_800_000_000.25)
  var shipped: Date? = Date(timeIntervalSince1970: 1_800_090_000)
  var items: [String] = ["Käsereibe", "Thé vert", "鉛筆"]
  var note: String = "Bitte beim Nachbarn läuten, falls niemand öffnet."
}

/// Reads of records by the leader of a quorum, and the upkeep of an index.
enum RecordBenchmarks {
  static let all: [MicroBenchmark] = [
    decoding("records: decode", Ticket(id: 1234)),
    decoding("records: decode dates, an enum, an array and Unicode", Order()),
    reading("records: linearizable get") { leader, id in try await leader.tickets.get(id)?.id ?? 0 },
    reading("records: linearizable closure with one get") { leader, id in
      try await leader.store.read { try $0.get(Ticket.self, id: id) }?.id ?? 0
    },
    reading("records: linearizable page of ten") { leader, _ in
      try await leader.tickets.where(\.owner == "user-7").order(by: \.opened, .descending).page(10).count
    },
    reading("keyspace: GET") { leader, _ in try await leader.store.get("n", as: Int.self) ?? 0 },
    setting("records: set under an index, with the same entries", observers: 0),
    setting("records: the same beside 10 thousand observers", observers: 10_000),
  ]

  /// - Parameter observers: of other ranges of the same index
  private static func setting(_ name: String, observers count: Int) -> MicroBenchmark {
    MicroBenchmark(name) {
      guard let running = try? RunningNode([], [], []) else { return MicroRun(run: { 0 }) }
      let store: TernKeyspace = running.node.keyspace.with(consistency: .local)
      // The query waits until the index is built.
      guard CallingThread.run({ try await store.records(Ticket.self).count() }) == 0 else {
        return MicroRun(run: { 0 })
      }
      // Other ids than those of `LoneLeader`, whose recent writes the index would not have to decode.
      let records: [(key: String, json: [UInt8])] = LoneLeader.ids.map { $0 + 1000 }.map {
        ("ticket:\($0)", (try? RecordJSON.encode(Ticket(id: $0))) ?? [])
      }
      func setAll() -> Int { records.count { (try? running.data.set($0.key, $0.json)) != nil } }
      nonisolated(unsafe) var observers: [LiveResult<Int>.AsyncIterator] = []
      _ = CallingThread.run {
        for number in 0..<count {
          var counts: LiveResult<Int>.AsyncIterator = store.observe {
            try $0.count(of: Ticket.where(\.owner == "user-\(number)x"))
          }
          .makeAsyncIterator()
          _ = try await counts.next()
          observers.append(counts)
        }
        return count
      }
      _ = setAll()
      return MicroRun { withExtendedLifetime(observers) { setAll() } }
    }
  }

  private static func decoding<Value: Codable & Sendable>(_ name: String, _ value: Value) -> MicroBenchmark {
    MicroBenchmark(name) {
      let json: [UInt8] = (try? RecordJSON.encode(value)) ?? []
      return MicroRun {
        json.withUnsafeBytes { json in (0..<1000).count { _ in (try? RecordJSON.decode(Value.self, from: json)) != nil }
        }
      }
    }
  }

  private static func reading(
    _ name: String, _ read: @escaping @Sendable (LoneLeader, _ id: Int) async throws -> Int
  ) -> MicroBenchmark {
    MicroBenchmark(name) {
      let leader = LoneLeader()
      return MicroRun {
        CallingThread.run {
          var sum: Int = 0
          for id in LoneLeader.ids { sum &+= try await read(leader, id) }
          return sum
        }
      }
    }
  }
}
