import TernEngine

/// Snapshots of keyspaces of two sizes.
enum SnapshotBenchmarks {
  static let all = [(10_000, "10 thousand"), (1_000_000, "1 million")].flatMap { sized($0, $1) } + [walk]

  private static func sized(_ count: Int, _ size: String) -> [MicroBenchmark] {
    [
      MicroBenchmark("snapshot, \(size) keys: take and release") {
        let keyspace = Keyspace()
        keyspace.fill(0..<count)
        return MicroRun {
          var keys = 0
          for _ in 0..<1000 {
            let snapshot = keyspace.engine.takeSnapshot()
            keys &+= snapshot.keyCount
            keyspace.engine.release(snapshot)
            keyspace.engine.reclaim(steps: 1)
          }
          return keys
        }
      },
      MicroBenchmark("snapshot, \(size) keys: overwrite one that it holds") {
        let held = Held(count)
        return MicroRun {
          held.renew()
        } run: {
          held.overwrite()
        }
      },
      MicroBenchmark("snapshot, \(size) keys: free what it alone held, for each overwritten") {
        let held = Held(count)
        return MicroRun {
          held.renew()
          _ = held.overwrite()
        } run: {
          held.release()
          return held.keyspace.database.count
        }
      },
    ]
  }

  private static let walk = MicroBenchmark("snapshot: walk, for each key") {
    let keyspace = Keyspace()
    keyspace.fill(0..<1000)
    return MicroRun {
      let snapshot = keyspace.engine.takeSnapshot()
      var sum = 0
      for tree in snapshot.databases { tree.forEach { sum &+= $0.keyBytes.count } }
      keyspace.engine.release(snapshot)
      keyspace.engine.reclaim(steps: .max)
      return sum
    }
  }

  /// A keyspace and its only snapshot.
  private final class Held {
    let keyspace = Keyspace()
    private let count: Int
    private var snapshot: Snapshot?

    init(_ count: Int) {
      self.count = count
      keyspace.fill(0..<count)
    }

    func release() {
      if let snapshot { keyspace.engine.release(snapshot) }
      snapshot = nil
      while keyspace.engine.reclaim(steps: 1 << 20) {}
    }

    func renew() {
      release()
      snapshot = keyspace.engine.takeSnapshot()
    }

    func overwrite() -> Int {
      for _ in 0..<1000 { keyspace.database.setString(keyspace.key(keyspace.next(below: count)), keyspace.value) }
      return keyspace.database.count
    }
  }
}
