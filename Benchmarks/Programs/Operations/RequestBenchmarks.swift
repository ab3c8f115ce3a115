import TernEngine

/// From request bytes to reply bytes, with a thousand requests in one pipeline: the work per connection without the
/// network.
enum RequestBenchmarks {
  static let all =
    [(10_000, "10 thousand"), (1_000_000, "1 million")].flatMap { count, size in
      [
        MicroBenchmark("requests, \(size) keys: GET") { run(count) { _, key in [Array("GET".utf8), key] } },
        MicroBenchmark("requests, \(size) keys: SET") {
          run(count) { keyspace, key in [Array("SET".utf8), key, Array(keyspace.value)] }
        },
      ]
    } + [
      MicroBenchmark("requests, 10 thousand keys: GET by a restricted user") {
        run(10_000, isRestricted: true) { _, key in [Array("GET".utf8), key] }
      },
      MicroBenchmark("requests: INCR") { run(0) { _, key in [Array("INCR".utf8), key] } },
      MicroBenchmark("requests: LPUSH and RPOP") {
        run(0) { _, key in
          [Array("LPUSH".utf8), key, key]
        } and: { _, key in
          [Array("RPOP".utf8), key]
        }
      },
      MicroBenchmark("requests: HSET") {
        run(0) { keyspace, key in [Array("HSET".utf8), Array("hash".utf8), key, Array(keyspace.value)] }
      },
      MicroBenchmark("requests: SADD and SREM") {
        run(0) { _, key in
          [Array("SADD".utf8), Array("set".utf8), key]
        } and: { _, key in
          [Array("SREM".utf8), Array("set".utf8), key]
        }
      },
      MicroBenchmark("requests: SADD, new") { additions("SADD", areNew: true) },
      MicroBenchmark("requests: BF.ADD, new") { additions("BF.ADD", areNew: true) },
      MicroBenchmark("requests: SADD, known") { additions("SADD", areNew: false) },
      MicroBenchmark("requests: BF.ADD, known") { additions("BF.ADD", areNew: false) },
      MicroBenchmark("requests: ZADD") {
        run(0) { keyspace, key in
          [Array("ZADD".utf8), Array("scores".utf8), Array("\(keyspace.next(below: 1 << 20))".utf8), key]
        }
      },
      MicroBenchmark("requests: MULTI, SET, INCR, EXEC") { transactions() },
    ]

  /// A thousand requests for keys of a keyspace with `count` keys (0: 10,000 missing keys). A large keyspace uses 64
  /// such pipelines in turn, so that the previous pipeline has not already loaded the keys into the cache.
  private static func run(
    _ count: Int, isRestricted: Bool = false, _ request: (Keyspace, [UInt8]) -> [[UInt8]],
    and second: ((Keyspace, [UInt8]) -> [[UInt8]])? = nil
  ) -> MicroRun {
    let keyspace = Keyspace()
    keyspace.fill(0..<count)
    if isRestricted { keyspace.restrictUser() }
    let pipelines = (0..<(count > 100_000 ? 64 : 1)).map { _ in
      var bytes: [UInt8] = []
      for _ in 0..<(second == nil ? 1000 : 500) {
        let key = Array(keyspace.name(keyspace.next(below: max(count, 10_000))))
        RESPCommand.encode(request(keyspace, key), into: &bytes)
        if let second { RESPCommand.encode(second(keyspace, key), into: &bytes) }
      }
      return bytes
    }
    let turn = Turn(pipelines)
    return MicroRun { keyspace.execute(turn.next()) }
  }

  /// A thousand items for one key. A filter is reserved for ten times as many, at 1 %. With `areNew`, the key is
  /// removed before each run.
  private static func additions(_ command: String, areNew: Bool) -> MicroRun {
    let keyspace: Keyspace = Keyspace()
    var setup: [UInt8] = RESPCommand.encode("DEL", "seen")
    if command == "BF.ADD" { setup += RESPCommand.encode("BF.RESERVE", "seen", "0.01", "10000") }
    let items: [UInt8] = (0..<1000).flatMap {
      RESPCommand.encode([Array(command.utf8), Array("seen".utf8), Array(keyspace.name($0))])
    }
    _ = keyspace.execute(setup + items)
    let pipeline: [UInt8] = areNew ? setup + items : items
    return MicroRun { keyspace.execute(pipeline) }
  }

  /// 250 transactions of four requests.
  private static func transactions() -> MicroRun {
    let keyspace = Keyspace()
    var bytes: [UInt8] = []
    for i in 0..<250 {
      RESPCommand.encode([Array("MULTI".utf8)], into: &bytes)
      RESPCommand.encode([Array("SET".utf8), Array(keyspace.name(i)), Array(keyspace.value)], into: &bytes)
      RESPCommand.encode([Array("INCR".utf8), Array("number".utf8)], into: &bytes)
      RESPCommand.encode([Array("EXEC".utf8)], into: &bytes)
    }
    let pipeline = bytes
    return MicroRun { keyspace.execute(pipeline) }
  }

  private final class Turn {
    private let pipelines: [[UInt8]]
    private var index = 0

    init(_ pipelines: [[UInt8]]) { self.pipelines = pipelines }

    func next() -> [UInt8] {
      index = (index + 1) % pipelines.count
      return pipelines[index]
    }
  }
}
