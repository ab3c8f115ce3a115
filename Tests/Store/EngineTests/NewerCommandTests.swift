import Testing

@testable import TernEngine

/// Commands and options of Redis 8.8 and Valkey 9.1, with the replies of those servers.
@Suite struct NewerCommandTests {
  private let test: TestEngine = TestEngine()

  /// Applies the log to another engine, as a replica or a restart does.
  private func replayed() -> TestEngine {
    let copy: TestEngine = TestEngine()
    copy.session.gates.insert(.loader)
    _ = copy.feed(test.engine.log.bytes(from: 0) ?? [])
    copy.session.gates.remove(.loader)
    return copy
  }

  @Test(
    arguments: [("DIFF", 0b1000_0000), ("DIFF1", 0b0000_1110), ("ANDOR", 0b0111_0000), ("ONE", 0b1000_1010)]
      as [(String, UInt8)])
  func `BITOP sets the first string against the others`(operation: String, result: UInt8) {
    for (key, byte) in [("a", 0b1111_0000), ("b", 0b0110_1100), ("c", 0b0011_0110)] as [(String, UInt8)] {
      _ = test.send([Array("SET".utf8), Array(key.utf8), [byte]])
    }
    #expect(test.ask("BITOP \(operation) out a b c missing") == "1")
    #expect(test.send("GET", "out").bytes == [result])
    #expect(replayed().contents() == test.contents())
    #expect(test.ask("BITOP \(operation) out a").hasPrefix("ERR") == (operation != "ONE"))
  }

  @Test func `AGGREGATE COUNT adds weights instead of scores`() {
    test.ask("ZADD a 7 x 9 y")
    test.ask("ZADD b 5 x")
    #expect(test.ask("ZUNION 2 a b AGGREGATE COUNT WITHSCORES") == "[y, 1, x, 2]")
    #expect(test.ask("ZINTERSTORE out 2 a b WEIGHTS 10 3 AGGREGATE COUNT") == "1")
    #expect(replayed().ask("ZSCORE out x") == "13")
  }

  @Test func `options may follow the fields`() {
    #expect(test.ask("HSETEX h FIELDS 2 a 1 b 2 EX 100") == "1")
    #expect(test.ask("HEXPIRE h 50 FIELDS 1 a GT") == "[0]")
    #expect(test.ask("HGETEX h FIELDS 1 b PERSIST") == "[2]")
    #expect(test.ask("HTTL h FIELDS 2 a b") == "[100, -1]")
    #expect(test.ask("HSETEX h NX FIELDS 1 c 3") == "0")
  }

  @Test func `BYPOLYGON leaves out what is only in the enclosing box`() {
    test.ask("GEOADD g 11 51 inside 13.5 53.5 corner 20 51 outside")
    #expect(test.ask("GEOSEARCH g BYPOLYGON 3 10 50 14 50 10 54") == "[inside]")
    #expect(test.ask("GEOSEARCHSTORE out g BYPOLYGON 4 10 50 14 50 14 54 10 54") == "2")
    #expect(test.ask("GEOSEARCH g BYPOLYGON 9 10 50 14 50").hasPrefix("ERR"))
  }

  @Test func `a repeated message is added once, also after a failover, until it is forgotten`() {
    let id: String = test.ask("XADD s IDMP p m1 * f v")
    #expect(test.ask("XADD s IDMP p m1 * f other") == id)
    #expect(test.ask("XADD s IDMP q m1 * f v") != id)
    #expect(test.ask("XADD s IDMPAUTO p * a 1 b 2") == test.ask("XADD s IDMPAUTO p * b 2 a 1"))
    #expect(test.ask("XLEN s") == "3")
    #expect(test.ask("XINFO GROUPS s") == "[]")
    #expect(replayed().ask("XADD s IDMP p m1 * f v") == id)
    test.now += 101_000
    #expect(test.ask("XADD s IDMP p m1 * f v") != id)
    #expect(test.ask("XCFGSET s IDMP-MAXSIZE 1") == "OK")
    let ids: [String] = ["a", "b", "a"].map { test.ask("XADD s IDMP p \($0) * f v") }
    #expect(Set(ids).count == 3)
  }

  @Test(arguments: [("SILENT", "0"), ("FAIL", "1"), ("FATAL", "\(Int64.max)")])
  func `XNACK gives an entry back, and anybody can claim it at once`(mode: String, deliveries: String) {
    test.ask("XADD s 1-1 f v")
    test.ask("XGROUP CREATE s g 0")
    test.ask("XREADGROUP GROUP g ada STREAMS s >")
    #expect(test.ask("XNACK s g \(mode) IDS 2 1-1 9-9") == "1")
    for engine in [replayed(), test] {
      #expect(engine.ask("XPENDING s g - + 10") == "[[1-1, , -1, \(deliveries)]]")
      #expect(engine.ask("XPENDING s g") == "[1, 1-1, 1-1, []]")
      #expect(engine.ask("XCLAIM s g bob 3600000 1-1 JUSTID") == "[1-1]")
    }
  }

  @Test func `the lag of a group that a trim has passed is the length of the stream`() {
    for i in 1...5 { test.ask("XADD s \(i)-0 f v") }
    test.ask("XGROUP CREATE s g 0")
    test.ask("XREADGROUP GROUP g ada COUNT 1 STREAMS s >")
    test.ask("XTRIM s MAXLEN 2")
    #expect(test.ask("XINFO GROUPS s").hasSuffix("lag, 2]]"))
    test.ask("XREADGROUP GROUP g ada STREAMS s >")
    #expect(test.ask("XINFO GROUPS s").hasSuffix("entries-read, 5, lag, 0]]"))
    test.ask("XGROUP SETID s g $ ENTRIESREAD 50")
    #expect(test.ask("XINFO GROUPS s").hasSuffix("lag, 0]]"))
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>) func `a lag that is shown is the number of undelivered entries`(
    seed: UInt64
  ) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    var shown: Int = 0
    for _ in 0..<100 {
      test.ask("DEL s")
      test.ask("XGROUP CREATE s g 0 MKSTREAM")
      for step in 1...20 {
        let number: Int = Int.random(in: 1...step, using: &random)
        let commands: [String] = [
          "XREADGROUP GROUP g a COUNT 2 STREAMS s >", "XDEL s \(number)-0", "XTRIM s MAXLEN \(number % 4)",
        ]
        test.ask(Bool.random(using: &random) ? "XADD s \(step)-0 f v" : commands.randomElement(using: &random) ?? "")
        let group: [RESPValue] = test.send("XINFO", "GROUPS", "s").elements?.first?.elements ?? []
        guard let lag: Int64 = group.last?.integerValue else { continue }
        shown += 1
        #expect(test.send("XRANGE", "s", "(\(group[7].plain)", "+").elements?.count == Int(lag))
      }
    }
    #expect(shown > 1000)
  }

  @Test func `COMMANDLOG finds the large request and the large reply of a pipeline`() {
    test.engine.settings.largeRequests = CommandLogs.Limits(bytesMin: 1000)
    test.engine.settings.largeReplies = CommandLogs.Limits(bytesMin: 1000)
    let commands: [[String]] = [
      ["PING"], ["SET", "k", String(repeating: "x", count: 2000)], ["MULTI"], ["EXEC"], ["GET", "k"], ["GET", "j"],
    ]
    _ = test.feed(commands.flatMap { RESPCommand.encode($0.map { Array($0.utf8) }) })
    #expect(test.ask("COMMANDLOG LEN large-request") == "1" && test.ask("COMMANDLOG LEN large-reply") == "1")
    #expect(test.ask("COMMANDLOG GET -1 large-reply").contains(", 2009, [GET, k], "))
    #expect(test.ask("COMMANDLOG RESET large-reply") == "OK" && test.ask("COMMANDLOG LEN large-reply") == "0")
    #expect(test.ask("COMMANDLOG LEN other").hasPrefix("ERR type should be"))
  }

  @Test(arguments: [["HPERSIST h FIELDS 1 a"], ["HDEL h a"], ["HSET h a 2"], ["HGETEX h PERSIST FIELDS 1 a"], []])
  func `a hash needs no newer format once its last expiry is gone`(commands: [String]) {
    for size in [2, 1000] {
      test.ask("DEL h")
      test.ask("HSET h a 1 " + (1..<size).map { "f\($0) v" }.joined(separator: " "))
      test.ask("HEXPIRE h 10 FIELDS 1 a")
      #expect(test.engine.takeSnapshot().holdsFieldExpiries)
      for command in commands { test.ask(command) }
      test.now += 11_000
      test.ask("HINCRBY h n 1")
      test.ask("HDEL h a")
      #expect(!test.engine.takeSnapshot().holdsFieldExpiries)
      #expect(test.ask("HLEN h") == "\(size)")
    }
  }

  @Test func `INCRBYFLOAT is logged with KEEPTTL, and ACL LOG names the refused command`() {
    test.ask("INCRBYFLOAT n 1.5")
    #expect(test.effects().last == "SET n 1.5 KEEPTTL")
    test.ask("ACL SETUSER ada on nopass +ping")
    let ada: Session = test.open()
    for line in ["AUTH ada x", "PING", "GET n"] { test.ask(line, on: ada) }
    #expect(test.ask("ACL LOG 1").contains(" cmd=get "))
  }
}
