import SampleSupport
import Synchronization
import TernEngine
import TestSupport

/// Clients that write to a server until they are stopped.
final class WriteLoad: Sendable {
  private let tasks: [Task<Void, any Error>]
  private let progress: Progress

  private final class Progress: Sendable {
    let isOver: Atomic<Bool> = Atomic(false)
    let answered: Atomic<Int> = Atomic(0)
  }

  /// - Parameter expiring: whether keys expire during the load
  init(on server: ServerProcess, clients: Int = 4, expiring: Bool = true) async throws {
    let progress: Progress = Progress()
    self.progress = progress
    var tasks: [Task<Void, any Error>] = []
    for client in 0..<clients {
      let connection = try await server.connect(commandTimeout: .seconds(20))
      tasks.append(
        Task {
          var generator = WriteGenerator(seed: UInt64(client), expiring: expiring)
          defer { progress.isOver.store(true, ordering: .relaxed) }
          while !progress.isOver.load(ordering: .relaxed) {
            progress.answered.add(try await generator.send(to: connection), ordering: .relaxed)
            try await Task.sleep(for: .milliseconds(2))
          }
        })
    }
    self.tasks = tasks
  }

  deinit { for task in tasks { task.cancel() } }

  /// Waits until this many more commands have been answered.
  func proceed(by commands: Int = 1500) async throws {
    let wanted: Int = progress.answered.load(ordering: .relaxed) + commands
    _ = try await waitUntil("\(commands) more writes", within: .seconds(60), every: .milliseconds(10)) {
      () -> Attempt<Bool> in
      // A client has failed: this throws its error.
      if progress.isOver.load(ordering: .relaxed) { try await stop() }
      let missing: Int = wanted - progress.answered.load(ordering: .relaxed)
      return missing <= 0 ? .done(true) : .missing("\(missing) are missing")
    }
  }

  /// How many commands were answered.
  @discardableResult
  func stop() async throws -> Int {
    progress.isOver.store(true, ordering: .relaxed)
    for task in tasks { try await task.value }
    return progress.answered.load(ordering: .relaxed)
  }
}

/// Commands that change keys of every type in several databases, the same for the same seed.
struct WriteGenerator {
  private var random: SplitMix64
  private let expiring: Bool

  init(seed: UInt64, expiring: Bool) {
    random = SplitMix64(seed: seed)
    self.expiring = expiring
  }

  /// Sends the next commands in one batch. Their number.
  mutating func send(to connection: RedisConnection) async throws -> Int {
    let commands = batch()
    for (command, reply) in zip(commands, try await connection.pipeline(commands)) {
      let text = reply.isError ? reply.text ?? "" : ""
      let isExpected = text.isEmpty || Self.expectedErrors.contains(where: text.contains)
      guard isExpected else { throw TestFailure("\(command) was answered with \(text)") }
    }
    return commands.count
  }

  private static let expectedErrors = ["no such key", "not an integer", "not a valid float", "BUSYGROUP", "NOGROUP"]

  mutating func batch() -> [[String]] {
    var commands: [[String]] = [["SELECT", ["0", "0", "0", "3", "15"][below(5)]]]
    let isTransaction = below(4) == 0
    if isTransaction { commands.append(["MULTI"]) }
    for _ in 0..<12 { commands.append(below(2) == 0 ? command() : collectionCommand()) }
    if isTransaction { commands.append(["EXEC"]) }
    return commands
  }

  private mutating func command() -> [String] {
    let key = "key:\(below(300))"
    switch below(24) {
    case 0...4: return ["SET", key, value()]
    case 5: return ["SET", key, value(), "PX", "\(milliseconds())"]
    case 6: return ["SET", key, value(), "KEEPTTL", "XX"]
    case 7, 8: return ["INCR", "count:\(below(20))"]
    case 9: return ["INCRBYFLOAT", "float:\(below(5))", "0.\(1 + below(98))"]
    case 10: return ["APPEND", "text:\(below(20))", "more "]
    case 11: return ["SETRANGE", key, "\(below(64))", "range"]
    case 12: return ["MSET", key, "1", "key:\(below(300))", value()]
    case 13: return ["DEL", key, "key:\(below(300))"]
    case 14: return ["GETDEL", key]
    case 15: return ["GETEX", key, "PX", "\(milliseconds())"]
    case 16: return ["PEXPIRE", key, "\(milliseconds())"]
    case 17: return ["EXPIRE", key, expiring ? "1" : "3600", "NX"]
    case 18: return ["PERSIST", key]
    case 19: return ["RENAME", key, "named:\(below(20))"]
    case 20: return ["COPY", key, "copy:\(below(20))", "REPLACE"]
    case 21: return ["MOVE", key, "7"]
    case 22: return ["GETSET", key, "\(below(1_000_000))"]
    // The text may not grow without end.
    default: return ["SETEX", "text:\(below(20))", expiring ? "2" : "7200", "short"]
    }
  }

  /// Commands on lists, hashes, sets, sorted sets, streams and strings. Those with random results, or with ids and
  /// times, must have the same effect everywhere.
  private mutating func collectionCommand() -> [String] {
    let list = "list:\(below(5))"
    let hash = "hash:\(below(5))"
    let set = "set:\(below(5))"
    let sorted = "zset:\(below(5))"
    let stream = "stream:\(below(3))"
    let member = "member \(below(60))"
    switch below(40) {
    case 0, 1: return ["RPUSH", list, value(), "\(below(1000))", member]
    case 2: return ["LPUSH", list, member]
    case 3: return ["LPOP", list, "2"]
    case 4: return ["LMOVE", list, "list:\(below(5))", "LEFT", "RIGHT"]
    case 5: return ["LTRIM", list, "-40", "-1"]
    case 6: return ["LINSERT", list, "BEFORE", member, "inserted"]
    case 7: return ["BLPOP", list, "list:\(below(5))", "0.01"]
    case 8, 9: return ["HSET", hash, member, value(), "n", "\(below(1000))"]
    case 10: return ["HINCRBYFLOAT", hash, "float", "0.\(1 + below(98))"]
    case 11: return ["HDEL", hash, member, "n"]
    case 12, 13: return ["SADD", set, "\(below(500))", member]
    case 14: return ["SPOP", set, "\(1 + below(2))"]
    case 15: return ["SMOVE", set, "set:\(below(5))", member]
    case 16: return ["SUNIONSTORE", "set:\(below(5))", set, "set:\(below(5))"]
    case 17: return ["SDIFFSTORE", "set:\(below(5))", set, "set:\(below(5))"]
    case 18, 19: return ["ZADD", sorted, "\(below(100)).5", member, "-1", "low"]
    case 20: return ["ZINCRBY", sorted, "0.1", member]
    case 21: return ["ZPOPMIN", sorted]
    case 22: return ["BZPOPMAX", sorted, "0.01"]
    case 23: return ["ZRANGESTORE", "zset:\(below(5))", sorted, "0", "30"]
    case 24: return ["ZUNIONSTORE", "zset:\(below(5))", "2", sorted, "zset:\(below(5))", "WEIGHTS", "1", "0.5"]
    case 25, 26: return ["XADD", stream, "MAXLEN", "~", "150", "*", "field", value(), "n", "\(below(10))"]
    case 27: return ["XGROUP", "CREATE", stream, "group", "0", "MKSTREAM"]
    case 28: return ["XREADGROUP", "GROUP", "group", "consumer \(below(3))", "COUNT", "3", "STREAMS", stream, ">"]
    case 29: return ["XAUTOCLAIM", stream, "group", "consumer \(below(3))", "0", "0", "COUNT", "2"]
    case 30: return ["XTRIM", stream, "MAXLEN", "60"]
    case 31: return ["SETBIT", "bits:\(below(3))", "\(below(3000))", "\(below(2))"]
    case 32: return ["BITFIELD", "bits:\(below(3))", "INCRBY", "u8", "#\(below(40))", "\(below(300))"]
    case 33: return ["BITOP", "XOR", "bits:\(below(3))", "bits:\(below(3))", "bits:\(below(3))"]
    case 34: return ["PFADD", "log:\(below(3))", member, "\(below(5000))"]
    case 35: return below(2) == 0 ? ["PFCOUNT", "log:\(below(3))"] : ["PFMERGE", "log:\(below(3))", "log:\(below(3))"]
    case 36: return ["GEOADD", "place:\(below(2))", "\(below(170)).25", "\(below(80)).125", member]
    case 37: return ["SORT", list, "ALPHA", "STORE", "list:\(below(5))"]
    case 38: return ["PEXPIRE", [list, hash, set, sorted, stream][below(5)], "\(milliseconds())"]
    default: return ["COPY", [hash, set, sorted, stream][below(4)], "copied:\(below(5))", "REPLACE"]
    }
  }

  private mutating func milliseconds() -> Int { expiring ? 1 + below(2000) : 3_600_000 + below(1000) }

  private mutating func value() -> String {
    below(3) == 0 ? "\(Int64(below(1 << 40)) - 1000)" : String(repeating: "value\(below(10)) ", count: below(30))
  }

  private mutating func below(_ limit: Int) -> Int { Int(random.next() % UInt64(limit)) }
}
