import TernMicro

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// The alternative to a node: a Dictionary protected by the same kind of lock. `--time` prints both.
enum DictionaryBenchmarks {
  static let all = [
    benchmark("Dictionary: get of 32 bytes", NodeBenchmarks.keys, NodeBenchmarks.value) { $0[$1]?.count ?? 0 },
    benchmark("Dictionary: set of 32 bytes", NodeBenchmarks.keys, NodeBenchmarks.value) { values, key in
      values[key] = NodeBenchmarks.value
      return 1
    },
    benchmark("Dictionary: get of a String by a String", NodeBenchmarks.texts, "a value") { $0[$1]?.utf8.count ?? 0 },
    benchmark("Dictionary: set of a String by a String", NodeBenchmarks.texts, "a value") { values, key in
      values[key] = "a value"
      return 1
    },
  ]

  private static func benchmark<Key: Hashable & Sendable, Value: Sendable>(
    _ name: String, _ keys: [Key], _ value: Value, _ body: @escaping @Sendable (inout [Key: Value], Key) -> Int
  ) -> MicroBenchmark {
    MicroBenchmark(name, operations: keys.count) {
      let values = LockedValues(Dictionary(uniqueKeysWithValues: keys.map { ($0, value) }))
      return MicroRun(run: { keys.reduce(0) { sum, key in sum &+ values.withLock { body(&$0, key) } } })
    }
  }
}

private final class LockedValues<Key: Hashable, Value> {
  private var values: [Key: Value]
  private let lock = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)

  init(_ values: [Key: Value]) {
    self.values = values
    pthread_mutex_init(lock, nil)
  }

  deinit {
    pthread_mutex_destroy(lock)
    lock.deallocate()
  }

  @inline(__always)
  func withLock(_ body: (inout [Key: Value]) -> Int) -> Int {
    pthread_mutex_lock(lock)
    defer { pthread_mutex_unlock(lock) }
    return body(&values)
  }
}
