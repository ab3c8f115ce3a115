import TernEngine
import Testing

@testable import TernNode

/// A single node whose data a test digests.
private struct Dataset {
  static let time: Int64 = 1_800_000_000_000

  private let core: NodeCore

  /// Each command is a line of words. The seed decides the order of the hash tables.
  init(_ commands: [String], settings: String = "", seed: UInt64 = 1) throws {
    let configuration = try Configuration.parse(settings.utf8, environment: ConfigurationEnvironment())
    core = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "1", count: 40)),
      random: SplitMix64(seed: seed), now: Self.time, monotonicNanoseconds: { 0 })
    let loader = core.openLoader()
    for command in commands {
      try #require(core.load(command.split(separator: " ").map { Array($0.utf8) }, loader) == nil, "\(command)")
    }
  }

  func answer(at time: Int64 = time, listing: Set<Int>? = nil, pace: @escaping () -> Bool = { true })
    -> ComparisonMessage?
  {
    let subject = DigestJob.Subject(round: 1, snapshot: core.engine.takeSnapshot(), time: time, bucketCount: 1)
    defer { core.engine.release(subject.snapshot) }
    return DigestJob(subject, listing: listing).run(pace: pace)
  }
}

@Suite struct KeyDigestTests {
  private static let later = Dataset.time + 1000
  private static let everyType = [
    "SET text hello", "SET number 12", "SET timed 1 PXAT \(later)", "RPUSH list a 2 c", "SADD numbers 1 2 3",
    "SADD set a b", "HSET hash a 1 b two", "HPEXPIREAT hash \(later) FIELDS 1 a", "ZADD scores 1.5 a -0 b",
    "PFADD visitors a b c", "BF.ADD seen a", "XADD stream 1-1 a 1", "XADD stream 2-1 a 2",
    "XGROUP CREATE stream group 0",
    "XREADGROUP GROUP group ada COUNT 1 STREAMS stream >", "SELECT 3", "SET elsewhere 1", "SELECT 0",
  ]

  @Test func `encodings, cached estimates and the order of tables do not count`() throws {
    let largeEncodings = """
      hash-max-listpack-entries 0
      set-max-intset-entries 0
      set-max-listpack-entries 0
      zset-max-listpack-entries 0
      list-max-listpack-size 1
      stream-node-max-entries 1
      hll-sparse-max-bytes 0
      """
    let sameData = Self.everyType + ["SET number 1", "APPEND number 2", "PFCOUNT visitors"]
    let other = try Dataset(sameData, settings: largeEncodings, seed: 2)
    #expect(try other.answer() == Dataset(Self.everyType).answer())
  }

  @Test(arguments: [
    "DEL text", "SET more 1", "SET text hellO", "RENAME text other", "MOVE text 1", "PERSIST timed",
    "PEXPIREAT timed \(later + 1)", "LSET list 0 A", "LMOVE list list LEFT RIGHT", "SREM numbers 2", "SADD set c",
    "HSET hash b three", "HPERSIST hash FIELDS 1 a", "ZADD scores 1.25 a", "PFADD visitors d", "BF.ADD seen b",
    "XDEL stream 2-1", "XSETID stream 9-9", "XACK stream group 1-1", "XGROUP SETID stream group 2-1",
    "MSET text 12 number hello",
  ])
  func `each change of the data counts`(command: String) throws {
    #expect(try Dataset(Self.everyType + [command]).answer() != Dataset(Self.everyType).answer())
  }

  @Test func `keys and fields that have expired count as absent, whether or not they were removed`() throws {
    let kept = try Dataset(Self.everyType + ["HSET brief a 1", "HPEXPIREAT brief \(Self.later) FIELDS 1 a"])
    let removed = try Dataset(Self.everyType + ["DEL timed", "HDEL hash a"])
    #expect(kept.answer(at: Self.later) == removed.answer(at: Self.later))
    #expect(kept.answer(at: Self.later - 1) != removed.answer(at: Self.later - 1))
  }

  /// If this fails, give `DownstreamMachine.comparisonCapability` a new number, or older builds raise false alarms.
  @Test func `the digest is that of every build with the same capability`() throws {
    let answer = try Dataset(Self.everyType).answer()
    #expect(answer == .sums(round: 1, [6_049_833_034_636_178_173]))
  }

  @Test(arguments: ["SETRANGE long 1000000 x", "RPUSH long " + String(repeating: "x ", count: 20_000)])
  func `one large value is digested in steps, and can be cancelled`(command: String) throws {
    let dataset = try Dataset([command])
    var steps = 0
    let answer = dataset.answer {
      steps += 1
      return steps < 20
    }
    #expect(answer == nil)
    #expect(steps == 20)
  }

  @Test func `a listing that is too long says so, and names no key as missing`() throws {
    let pairs = (0...DigestJob.listedKeysMax).map { "key\($0) 1" }.joined(separator: " ")
    guard case .keys(_, let first)? = try Dataset(["MSET \(pairs)"]).answer(listing: [0]),
      case .keys(_, let second)? = try Dataset(["MSET \(pairs)"], seed: 2).answer(listing: [0])
    else { throw CommandError("no listing") }
    #expect(!first.isComplete)
    #expect(first.keys != second.keys)
    #expect(first.differences(fromLeader: second) == [])
  }
}
