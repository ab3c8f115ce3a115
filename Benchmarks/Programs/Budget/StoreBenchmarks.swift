import Tern
import TernMicro

/// The cost of an awaited call of `TernKeyspace`, on the same node and key as the synchronous calls of
/// `NodeBenchmarks`.
enum StoreBenchmarks {
  static let all: [MicroBenchmark] = [
    benchmark("store.get") { store in try await store.get("number", as: Int.self) ?? 0 },
    benchmark("store.increment") { store in try await store.increment("number") },
    benchmark("store.read with one get") { store in
      try await store.read { db in try db.get("number", as: Int.self) } ?? 0
    },
  ]

  private static let operations: Int = 1000

  private static func benchmark(
    _ name: String, _ call: @escaping @Sendable (TernKeyspace) async throws -> Int
  ) -> MicroBenchmark {
    MicroBenchmark(name, operations: operations) {
      // A run that gives 0 is an error.
      guard let running = try? RunningNode(NodeBenchmarks.keys, NodeBenchmarks.texts, NodeBenchmarks.value) else {
        return MicroRun(run: { 0 })
      }
      return MicroRun {
        CallingThread.run { [store = running.node.keyspace] in
          var sum: Int = 0
          for _ in 0..<operations { sum &+= try await call(store) }
          return sum
        }
      }
    }
  }
}
