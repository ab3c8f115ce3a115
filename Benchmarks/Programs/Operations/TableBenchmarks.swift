import TernEngine

/// The table of keys, by the calls that commands and the typed API make: the hash of the name, the lookup, and the
/// value's 32 bytes.
enum TableBenchmarks {
  static let all =
    [(10_000, "10 thousand"), (1_000_000, "1 million"), (10_000_000, "10 million")].flatMap { sized($0, $1) } + [growth]

  private static func sized(_ count: Int, _ size: String) -> [MicroBenchmark] {
    [
      MicroBenchmark("table, \(size): hit") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        return MicroRun { lookups(keyspace, count, from: 0) }
      },
      MicroBenchmark("table, \(size): miss") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        return MicroRun { lookups(keyspace, count, from: count) + 1 }
      },
      MicroBenchmark("table, \(size): insert") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        let new = NewKeys(count)
        return MicroRun {
          keyspace.remove(new.range)
          new.advance()
        } run: {
          keyspace.fill(new.range)
          return keyspace.database.count
        }
      },
      MicroBenchmark("table, \(size): overwrite") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        return MicroRun {
          for _ in 0..<1000 { keyspace.database.setString(keyspace.key(keyspace.next(below: count)), keyspace.value) }
          return keyspace.database.count
        }
      },
      MicroBenchmark("table, \(size): delete") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        let new = NewKeys(count)
        return MicroRun {
          keyspace.fill(new.range)
        } run: {
          keyspace.remove(new.range)
          new.advance()
          return keyspace.database.count
        }
      },
    ]
  }

  @inline(__always)
  private static func lookups(_ keyspace: Keyspace, _ count: Int, from first: Int) -> Int {
    Keyspace.figure {
      var sum = 0
      for _ in 0..<1000 {
        if case .bytes(let bytes) = try keyspace.database.string(
          at: keyspace.name(first &+ keyspace.next(below: count)))
        {
          sum &+= bytes.count
        }
      }
      return sum
    }
  }

  /// Other names each time, so that they do not find the places of the last ones in the cache.
  private final class NewKeys {
    private let count: Int
    private var first: Int

    init(_ count: Int) {
      self.count = count
      first = count
    }

    var range: Range<Int> { first..<first + 1000 }
    func advance() { first = first + 1000 < 2 * count + 1000 ? first + 1000 : count }
  }

  private static let growth = MicroBenchmark("table, growth from empty to a million: insert", operations: 1_000_000) {
    let keyspace = Keyspace()
    return MicroRun {
      keyspace.engine.flush(0)
      while keyspace.engine.reclaim(steps: 1 << 20) {}
    } run: {
      keyspace.fill(0..<1_000_000)
      return keyspace.database.count
    }
  }
}
