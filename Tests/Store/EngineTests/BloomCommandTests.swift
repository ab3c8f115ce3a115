import Testing

@testable import TernEngine

/// The expected replies are those of RedisBloom 2.8.2, except where a comment says otherwise.
struct BloomCommandTests {
  private let test: TestEngine = TestEngine()

  private func expect(_ script: KeyValuePairs<String, String>, sourceLocation: SourceLocation = #_sourceLocation) {
    for (line, reply) in script { #expect(test.ask(line) == reply, "\(line)", sourceLocation: sourceLocation) }
  }

  private func add(_ range: Range<Int>, to key: String) {
    test.ask("BF.MADD \(key) " + range.map { "i\($0)" }.joined(separator: " "))
  }

  @Test func `the first item creates a filter, which then grows or becomes full`() {
    expect([
      "BF.ADD f tern": "1", "BF.ADD f tern": "0", "BF.MEXISTS f gull tern": "[0, 1]", "BF.EXISTS none a": "0",
      "BF.CARD none": "0",
      "BF.INFO f": "[Capacity, 100, Size, 240, Number of filters, 1, Number of items inserted, 1, Expansion rate, 2]",
      "BF.RESERVE g 0.01 4 EXPANSION 3": "OK", "BF.MADD g a b c d e": "[1, 1, 1, 1, 1]", "BF.INFO g capacity": "[16]",
      "BF.DEBUG g": "[size:5, bytes:8 bits:64 hashes:8 hashwidth:64 capacity:4 size:4 ratio:0.005, "
        + "bytes:24 bits:192 hashes:9 hashwidth:64 capacity:12 size:1 ratio:0.0025]",
      "BF.RESERVE n 0.01 3 NONSCALING": "OK", "BF.MADD n a b c d a": "[1, 1, 1, ERR non scaling filter is full]",
      "BF.CARD n": "3",
      "TYPE f": "MBbloom--", "SET s v": "OK", "SCAN 0 TYPE mbbloom-- MATCH [fs]": "[0, [f]]", "BF.EXISTS s a": "0",
      "BF.ADD s a": CommandError.wrongType.line, "GET f": CommandError.wrongType.line,
    ])
  }

  @Test func `clients find the module`() {
    #expect(test.ask("MODULE LIST").hasPrefix("[[name, bf, ver, 20802, "))
    var info: InfoBuilder = InfoBuilder()
    EngineInfo.modules(test.engine, into: &info)
    #expect(info.text.contains("module:name=bf,ver=20802,api=1,"))
  }

  @Test func `bad arguments create nothing`() {
    expect([
      "BF.RESERVE x 1 10": "ERR (0 < error rate range < 1) ",
      "BF.RESERVE x 0.01 0": "ERR (capacity should be larger than 0)",
      "BF.RESERVE x 0.01 10 EXPANSION": "ERR no expansion", "BF.INSERT x ERROR 2 ITEMS a": "Bad argument received",
      "BF.INSERT x NOCREATE ITEMS a": "ERR not found", "BF.LOADCHUNK x 1 short": "ERR received bad data",
      // Tern's own limits.
      "BF.RESERVE x 0.01 9223372036854775807": "ERR could not create filter: it would need more than 1 GB",
      "BF.RESERVE x 5e-324 10": "ERR could not create filter: it would need more than 1 GB",
    ])
    test.engine.settings.memory.bytesMax = 10 << 20
    expect(["BF.RESERVE x 0.01 10000000": "OOM the filter would need more than 'maxmemory'.", "EXISTS x": "0"])
    #expect(test.effects().isEmpty)
  }

  @Test func `only changes are logged, and they break watches without an event`() {
    let (watcher, listener): (Session, Session) = (test.open(), test.open())
    var notifications: KeyspaceNotifications = KeyspaceNotifications()
    notifications.keyspace = true
    for kind in [KeyEventKind.module, .generic] { notifications.insert(kind) }
    test.engine.settings.notifications = notifications
    test.ask("PSUBSCRIBE *", on: listener)
    test.ask("BF.ADD f a")
    test.ask("WATCH f", on: watcher)
    test.ask("BF.ADD f a")
    #expect(!watcher.gates.contains(.watchBroken))
    test.ask("bf.madd f a b")
    #expect(watcher.gates.contains(.watchBroken) && test.takeReplies(of: listener).isEmpty)
    #expect(test.effects() == ["SELECT 0", "BF.ADD f a", "BF.MADD f a b"])
    test.ask("DEL f")
    #expect(!test.takeReplies(of: listener).isEmpty)
  }

  @Test func `no item is missed, and false positives stay near the rate while the filter grows`() {
    test.ask("BF.RESERVE f 0.01 1000")
    add(0..<5000, to: "f")
    func found(_ range: Range<Int>) -> Int { range.count { test.ask("BF.EXISTS f i\($0)") == "1" } }
    #expect(found(0..<5000) == 5000 && (10...75).contains(found(5000..<10_000)))
  }

  @Test func `chunks make an equal filter`() {
    test.ask("BF.RESERVE f 0.01 300000")
    add(0..<100, to: "f")
    var cursor: String = "0"
    while let parts: [RESPValue] = test.send("BF.SCANDUMP", "f", cursor).elements, parts[0].plain != "0" {
      cursor = parts[0].plain
      #expect(test.send(["BF.LOADCHUNK", "g", cursor].map { Array($0.utf8) } + [parts[1].bytes ?? []]).plain == "OK")
    }
    let digests: [[UInt8]?] = ["f", "g"].map { key in
      Array(key.utf8).withUnsafeBytes { test.engine.database(0).peek(test.engine.database(0).key($0))?.valueDigest }
    }
    #expect(digests[0] != nil && digests[0] == digests[1])
    expect([
      "BF.LOADCHUNK g 999999999 x": "ERR invalid offset - no link found",
      "BF.LOADCHUNK g -1 x": "ERR received bad data",
    ])
  }

  @Test func `a snapshot of a large filter stays as it was, for a few pages a write, and all memory returns in steps`()
  {
    let engine: Engine = test.engine
    test.ask("BF.RESERVE f 0.01 20000000")
    #expect(engine.usedBytes < 8 << 10)
    add(0..<500, to: "f")
    // Unlike RedisBloom, Tern can copy a filter.
    #expect(test.ask("COPY f g") == "1")
    let (snapshot, before): (Snapshot, Int) = (engine.takeSnapshot(), engine.usedBytes)
    add(500..<501, to: "f")
    #expect(engine.usedBytes - before < 32 << 10)
    test.ask("DEL f")
    #expect(engine.reclaimer.pendingCount == 1 && test.ask("BF.MEXISTS g i0 i499 i500") == "[1, 1, 0]")
    while engine.reclaim(steps: 77) {}
    add(1000..<1500, to: "g")
    let view: Engine = Engine(viewing: snapshot, engine.snapshotContext, table: CommandTable(TestEngine.commands)) { 0 }
    let reader: Session = view.openSession(address: "", localAddress: "")
    view.execute(reader, ["BF.MEXISTS", "f", "i0", "i499", "i500"].map { Array($0.utf8) })
    #expect(reader.reply.bytes.elementsEqual("*3\r\n:1\r\n:1\r\n:0\r\n".utf8))
    engine.release(snapshot)
    test.ask("FLUSHALL")
    while engine.reclaim(steps: 77) {}
    #expect(engine.usedBytes == 0)
  }
}
