import TernEngine
import Testing

@testable import TernNode

/// The limit that a node derives without `maxmemory`, and writes that would cross a limit.
struct MemoryLimitTests {
  private static let megabyte: Int = 1 << 20
  private static let value: String = String(repeating: "x", count: 100_000)

  private let host = FailoverTests.Host()
  private let client: Session
  private var core: NodeCore { host.core }

  /// The container has 48 MB, so the data may take 32 MB.
  init() {
    client = host.connect()
    host.core.process.memory.systemBytes = 48 * Self.megabyte
    host.tick()
  }

  private func info(_ field: String) -> String? { InfoText(core.info(InfoSections(["memory", "tern"])))[field] }

  /// Writes values of 100 KB until one is refused, or `count` are written. Returns the last reply.
  @discardableResult
  private func fill(count: Int = 400) -> String {
    for number in 0..<count {
      let reply: String = host.send(client, "SET", "key:\(number)", Self.value)
      if reply != "+OK\r\n" { return reply }
    }
    return "+OK\r\n"
  }

  /// Lua that stores `count` values of 100 KB under names like `name`, a Lua expression.
  private static func storing(_ count: Int, as name: String = "'new:' .. i") -> String {
    "local v = string.rep('x', 100000) for i = 1, \(count) do redis.pcall('SET', \(name), v) end"
  }

  // MARK: the derived limit

  @Test(arguments: [(0, false, 640), (0, true, 480), (480, false, 360), (480, true, 360), (960, true, 16)])
  func `the data get a share of what others leave`(others: Int, isEmbedded: Bool, expected: Int) {
    var process = ProcessMemory()
    process.systemBytes = 960 * Self.megabyte
    process.residentBytes = (100 + others) * Self.megabyte
    let found: Int? = MemoryLimit.affordableBytes(in: process, ownBytes: 100 * Self.megabyte, isEmbedded: isEmbedded)
    #expect(found == expected * Self.megabyte)
  }

  @Test func `at the derived limit writes are refused with the cause, and reads and deletions go on`() {
    let refusal: String = fill()
    #expect(refusal.hasPrefix("-OOM command not allowed when used memory > 'maxmemory'. maxmemory is not set"))
    #expect(refusal.contains("32.00M, which this machine or container can afford. Delete keys, add memory"))
    #expect(info("maxmemory") == "\(32 * Self.megabyte)")
    #expect(info("tern_memory_limit_source") == "machine")
    #expect(info("tern_memory_full") == "1")
    #expect(core.engine.evictedKeys == 0)
    #expect(host.send(client, "STRLEN", "key:0") == ":100000\r\n")
    #expect(host.send(client, "EVAL", "return redis.call('DEL', 'key:0', 'key:1', 'key:2')", "0") == ":3\r\n")
    #expect(!core.isMemoryFull)
    #expect(host.send(client, "SET", "a", "1") == "+OK\r\n")
  }

  @Test func `the limit follows the container, until maxmemory is stated`() {
    fill()
    core.process.memory.systemBytes = 96 * Self.megabyte
    host.tick()
    #expect(core.memoryLimit.bytes == 64 * Self.megabyte)
    #expect(host.send(client, "SET", "a", "1") == "+OK\r\n")
    core.process.memory.systemBytes = 24 * Self.megabyte
    host.tick()
    #expect(host.send(client, "SET", "a", "1").hasPrefix("-OOM"))
    #expect(core.rewritableConfiguration.maxmemory == nil)
    _ = host.send(client, "CONFIG", "SET", "maxmemory", "0")
    host.tick()
    #expect(host.send(client, "SETRANGE", "a", "20000000", "x") == ":20000001\r\n")
    #expect(info("tern_memory_limit_source") == "maxmemory")
  }

  @Test func `a stated policy evicts at the derived limit, also after a script`() {
    _ = host.send(client, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory-eviction-tenacity", "100")
    #expect(fill() == "+OK\r\n")
    #expect(core.engine.evictedKeys > 0)
    #expect(host.send(client, "EVAL", Self.storing(20), "0") == "$-1\r\n")
  }

  @Test(arguments: [Session.Gates.primaryLink, .loader])
  func `writes of a primary or a file are never refused`(gate: Session.Gates) {
    let source: Session = host.connect()
    source.gates.insert(gate)
    let commands: [[String]] = [
      ["SETRANGE", "a", "45000000", "x"], ["COPY", "a", "b"], ["EVAL", Self.storing(20), "0"], ["SET", "c", "1"],
    ]
    for words in commands { core.engine.execute(source, words.map { Array($0.utf8) }) }
    #expect(host.send(client, "DBSIZE") == ":23\r\n")
  }

  @Test func `a replica evicts nothing for a derived limit`() {
    fill()
    let keys: String = host.send(client, "DBSIZE")
    _ = host.send(client, "REPLICAOF", "10.0.0.1", "6379")
    _ = host.send(client, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "replica-ignore-maxmemory", "no")
    host.tick()
    #expect(host.send(client, "DBSIZE") == keys)
    #expect(!core.isMemoryFull)
  }

  @Test func `writers wait for the disk before its backlog fills a small container`() {
    let host = FailoverTests.Host { ($0.appendonly, $0.appendfsync) = (true, .everysec) }
    host.core.aofStarted(currentBytes: 0, baseBytes: 0, now: host.now)
    host.core.process.memory.systemBytes = 48 * Self.megabyte
    host.tick()
    let client: Session = host.connect()
    let answered: Int? = (0..<200).first { _ in host.send(client, "SET", "key", Self.value).isEmpty }
    #expect((80..<100).contains(answered ?? 0))
  }

  @Test func `writers of a single node wait for a save that would overfill it, also between ticks`() {
    fill(count: 300)
    core.engine.log.isActive = true
    core.process.memory.residentBytes = core.engine.usedMemory
    let snapshot = core.engine.takeSnapshot()
    defer { core.engine.release(snapshot) }
    _ = core.saveMoved(SaveProgress(.rdb, keysTotal: 1, startedAt: host.now), now: host.now)
    core.reviewMemoryLimits()
    core.reviewWriters()
    #expect(fill(count: 300) == "")
    #expect(core.engine.usedBytes < 44 * Self.megabyte)
  }

  // MARK: scripts and transactions

  @Test(arguments: ["", " error('late')", " return {err = 'late'}"], [true, false])
  func `a script that crosses the limit is undone, however it ends`(ending: String, isStated: Bool) {
    fill(count: 300)
    if isStated { _ = host.send(client, "CONFIG", "SET", "maxmemory", "32mb") }
    core.engine.log.isActive = true
    let offset: Int64 = core.engine.log.endOffset
    let reply: String = host.send(client, "EVAL", "redis.call('DEL', 'key:0') " + Self.storing(45) + ending, "0")
    #expect(reply.hasPrefix("-OOM command not allowed"))
    #expect(reply.contains("All writes are undone"))
    #expect(host.send(client, "DBSIZE") == ":300\r\n")
    #expect(core.engine.log.endOffset == offset)
    #expect(host.send(client, "EVAL", Self.storing(10), "0") == "$-1\r\n")
  }

  @Test func `a function that crosses the limit is undone, and the rest of its MULTI runs`() {
    fill(count: 300)
    let library: String = "#!lua name=l\nredis.register_function('f', function() \(Self.storing(45)) end)"
    _ = host.send(client, "FUNCTION", "LOAD", library)
    _ = host.send(client, "MULTI")
    _ = host.send(client, "INCR", "n")
    _ = host.send(client, "FCALL", "f", "0")
    #expect(host.send(client, "EXEC").hasPrefix("*2\r\n:1\r\n-OOM"))
    #expect(host.send(client, "DBSIZE") == ":301\r\n")
  }

  @Test(arguments: ["'new:' .. i", "'same'"], ["", "#!lua flags=allow-oom\n"])
  func `a script is stopped before it fills the memory`(name: String, header: String) {
    core.engine.log.isActive = true
    #expect(host.send(client, "EVAL", header + Self.storing(1000, as: name), "0").hasPrefix("-OOM"))
    #expect(host.send(client, "DBSIZE") == ":0\r\n")
    let calls: Int64? = core.engine.table.find(declared: "set")?.pointee.calls
    #expect(calls ?? .max < 160)
  }

  @Test func `while memory is full, only a script with allow-oom adds data`() {
    fill()
    let script: String = "redis.call('DEL', 'none') return redis.call('SET', 'a', 1)"
    #expect(host.send(client, "EVAL", script, "0").hasPrefix("-OOM"))
    #expect(host.send(client, "EVAL", "redis.call('DEL', 'key:0') redis.call('SET', 'a', 1)", "0") == "$-1\r\n")
    fill()
    #expect(host.send(client, "EVAL", "#!lua flags=allow-oom\n" + Self.storing(2), "0") == "$-1\r\n")
  }

  @Test func `the values of a script must fit into the free memory`() {
    let script: String = "redis.call('SET', 'a', 1) local t = {} for i = 1, 400 do t[i] = string.rep('x', 1e5 + i) end"
    #expect(host.send(client, "EVAL", script, "0").hasPrefix("-OOM the script's values"))
    #expect(host.send(client, "DBSIZE") == ":0\r\n")
  }

  @Test(arguments: [45, 1000])
  func `a transaction of the program that crosses the limit is undone, even if it ignores errors`(count: Int) {
    fill(count: 300)
    var stored: Int = 0
    let value: [UInt8] = Array(Self.value.utf8)
    let error = #expect(throws: CommandError.self) {
      try core.transact(writes: true, isUndoable: true, now: host.now) { engine in
        for number in 0..<count {
          Array("new:\(number)".utf8).withUnsafeBytes { name in
            engine.database(0).willChange(name)
            let result: Void? = try? value.withUnsafeBytes { try engine.database(0).set(name, $0, expiry: nil) }
            if result != nil { stored += 1 }
          }
        }
      }
    }
    #expect(error?.code == "OOM")
    #expect(stored < 160)
    #expect(host.send(client, "DBSIZE") == ":300\r\n")
  }

  // MARK: single commands

  @Test(
    arguments: [
      "SETRANGE new 500000000 x", "SETBIT new 4000000000 1", "BITFIELD new SET u8 4000000000 1", "COPY large new",
      "BITOP NOT new large", "APPEND large x",
    ], [true, false])
  func `a short command whose value does not fit is refused`(command: String, isStated: Bool) {
    if isStated { _ = host.send(client, "CONFIG", "SET", "maxmemory", "32mb") }
    #expect(host.send(client, "SETRANGE", "large", "24999999", "x") == ":25000000\r\n")
    host.tick()
    core.execute(client, command.split(separator: " ").map { Array($0.utf8) }, now: host.now)
    #expect(client.reply.bytes.starts(with: "-OOM".utf8))
    #expect(core.engine.usedBytes < 26_000_000)
  }

  @Test(arguments: [
    "SUNIONSTORE new set", "ZUNIONSTORE new 1 sorted", "ZRANGESTORE new sorted 0 -1", "SORT set ALPHA STORE new",
  ])
  func `a stored result that may not fit is refused`(command: String) {
    for number in 0..<110 {
      _ = host.send(client, "SADD", "set", "\(number)" + Self.value)
      _ = host.send(client, "ZADD", "sorted", "1", "\(number)" + Self.value)
    }
    core.process.memory.residentBytes = 40 * Self.megabyte
    _ = host.send(client, "CONFIG", "SET", "maxmemory", "40mb")
    host.tick()
    core.execute(client, command.split(separator: " ").map { Array($0.utf8) }, now: host.now)
    #expect(client.reply.bytes.starts(with: "-OOM the write needs".utf8))
  }

  @Test func `a single node refuses a MULTI whose copies do not fit`() {
    _ = host.send(client, "MULTI")
    let replies: [String] = (0..<120).map { host.send(client, "SET", "key:\($0)", Self.value) }
    #expect(replies.contains { $0.hasPrefix("-OOM a request") })
    #expect(host.send(client, "EXEC").hasPrefix("-EXECABORT"))
  }
}
