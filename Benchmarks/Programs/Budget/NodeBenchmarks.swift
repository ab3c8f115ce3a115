import Tern
import TernMicro

/// The cost of a synchronous call on a node that runs alone: checks, lock, engine and log. The node has no port and no
/// files.
enum NodeBenchmarks {
  static let all = [
    benchmark("node: get of an integer") { data, _ in
      var sum = 0
      for _ in 0..<operations { sum &+= try data.get("number", as: Int.self) ?? 0 }
      return sum
    },
    benchmark("node: 32 bytes in place") { data, keys in
      var sum = 0
      for key in keys { sum &+= try data.withBytes(at: key) { $0.count } ?? 0 }
      return sum
    },
    benchmark("node: is there a key") { data, keys in
      var sum = 0
      for key in keys { sum &+= try data.exists(key) ? 1 : 0 }
      return sum
    },
    benchmark("node: get of 32 bytes") { data, keys in
      var sum = 0
      for key in keys { sum &+= try data.get(key, as: [UInt8].self)?.count ?? 0 }
      return sum
    },
    benchmark("node: set of 32 bytes") { data, keys in
      let bytes = NodeBenchmarks.value
      for key in keys { try data.set(key, bytes) }
      return keys.count
    },
    benchmark("node: increment") { data, _ in
      var sum = 0
      for _ in 0..<operations { sum &+= try data.increment("number") }
      return sum
    },
    benchmark("node: get of a String by a String") { data, _ in
      var sum = 0
      for text in texts { sum &+= try data.get(text, as: String.self)?.utf8.count ?? 0 }
      return sum
    },
    benchmark("node: set of a String by a String") { data, _ in
      for text in texts { try data.set(text, "a value") }
      return texts.count
    },
    benchmark("node: read of two") { data, keys in
      var sum = 0
      for key in keys {
        sum &+= try data.read { db in
          let bytes = try db.withBytes(at: key) { $0.count } ?? 0
          return try bytes + (db.get("number", as: Int.self) ?? 0)
        }
      }
      return sum
    },
    benchmark("node: transaction of a set and an increment") { data, keys in
      let bytes = NodeBenchmarks.value
      var sum = 0
      for key in keys {
        sum &+= try data.write { db in
          try db.set(key, bytes)
          return try db.increment("number")
        }
      }
      return sum
    },
  ]

  /// Benchmarks that must not call malloc.
  static let allocatingNothing: Set<String> = [
    "node: get of an integer", "node: 32 bytes in place", "node: is there a key",
  ]

  private static let operations = 1000
  static let keys = (0..<operations).map { Array("key:\($0 + 1_000_000)".utf8) }
  static let texts = (0..<operations).map { "text:\($0 + 1_000_000)" }
  static let value = [UInt8](repeating: UInt8(ascii: "x"), count: 32)

  private typealias Body = @Sendable (_ data: StandaloneKeyspace, _ keys: [[UInt8]]) throws -> Int

  private static func benchmark(_ name: String, _ body: @escaping Body) -> MicroBenchmark {
    MicroBenchmark(name, operations: operations) {
      let names = NodeBenchmarks.keys
      // A run that gives 0 is an error.
      guard let running = try? RunningNode(names, NodeBenchmarks.texts, NodeBenchmarks.value) else {
        return MicroRun(run: { 0 })
      }
      return MicroRun(run: { (try? body(running.data, names)) ?? 0 })
    }
  }
}

/// A node that ends with the object.
final class RunningNode {
  let node: Node
  let data: StandaloneKeyspace

  init(_ keys: [[UInt8]], _ texts: [String], _ value: [UInt8]) throws {
    var configuration = Node.Configuration()
    configuration.metricsInterval = nil
    node = try Node(configuration: configuration)
    try node.start()
    data = try node.standalone()
    for key in keys { try data.set(key, value) }
    for text in texts { try data.set(text, "a value") }
    try data.set("number", 1)
  }

  deinit { node.stop() }
}
