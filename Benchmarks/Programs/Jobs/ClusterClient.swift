import Tern

/// Commands a second of many tasks that share a client of a cluster. Benchmarks/Scripts/cluster.py compares it with
/// redis-benchmark.
enum ClusterClient {
  /// - Parameter arguments: `host:port`, the number of commands, and of tasks
  static func measure(_ arguments: [String]) async throws {
    let count = arguments.count > 1 ? Int(arguments[1]) ?? 100_000 : 100_000
    let tasks = max(1, arguments.count > 2 ? Int(arguments[2]) ?? 50 : 50)
    let store = try await RedisClusterKeyspace([arguments.first ?? "127.0.0.1:6379"]).keyspace
    try await run("set", count, tasks) { try await store.set("key:\($0 % 100_000)", "abc") }
    try await run("get", count, tasks) { _ = try await store.get("key:\($0 % 100_000)", as: String.self) }
  }

  private static func run(
    _ name: String, _ count: Int, _ tasks: Int, _ command: @escaping @Sendable (Int) async throws -> Void
  )
    async throws
  {
    let time = try await ContinuousClock().measure {
      try await withThrowingTaskGroup(of: Void.self) { group in
        for part in 0..<tasks {
          group.addTask { for number in stride(from: part, to: count, by: tasks) { try await command(number) } }
        }
        try await group.waitForAll()
      }
    }
    print("\(name) \(Int(Double(count) / (time / .seconds(1))))")
  }
}
