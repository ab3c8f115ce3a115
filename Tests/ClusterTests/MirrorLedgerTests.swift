import TernDataTypes
import TernEngine
import TernSharding
import Testing

@Suite struct MirrorLedgerTests {
  private var ledger = MirrorLedger()

  private func key(_ name: String) -> MirrorKey { MirrorKey(Array(name.utf8)) }
  private func effect(_ names: String...) -> LoggedEffect {
    LoggedEffect(words: [Array("SET".utf8)], database: 0, changed: names.map(key), keys: names.map(key))
  }
  private func place(_ offset: Int64) -> MirrorLedger.Place { .init(offset: offset, database: 0) }

  @Test mutating func `an effect goes out as it is when the target has the same values`() {
    let forwards = ledger.takesEffect(effect("a"))
    #expect(forwards)
    #expect(ledger.openCount == 1)
    ledger.settle(0)
    #expect(ledger.openCount == 0)
  }

  @Test mutating func `keys in several slots are copied`() {
    let forwards = [ledger.takesEffect(effect("a", "b")), ledger.takesEffect(effect("{a}1", "{a}2"))]
    #expect(forwards == [false, true])
    #expect(ledger.uncertainCount == 2)
  }

  @Test mutating func `effects of an uncertain key wait for its copy, and those before the copy are in it`() {
    ledger.doubt(key("a"))
    let waits = !ledger.takesEffect(effect("a"))
    let taken = ledger.take(atMost: 10) { _ in true }
    // The log up to the copy's place is still being read.
    let isInCopy = !ledger.takesEffect(effect("a"))
    let copies = ledger.send()
    let continues = ledger.takesEffect(effect("a"))
    #expect(waits && isInCopy && continues)
    #expect(taken == [key("a")])
    #expect(copies == [key("a"): 0])
    #expect(ledger.uncertainCount == 0)
  }

  @Test mutating func `a failed command leaves its keys to be copied`() {
    _ = ledger.takesEffect(effect("a"))
    ledger.fail([key("a")], 0)
    #expect(ledger.uncertainCount == 1)
    #expect(ledger.openCount == 1)
  }

  @Test mutating func `a mirror that begins anew continues where nothing was owed`() {
    _ = ledger.takesEffect(effect("a"))
    ledger.close(at: place(100))
    _ = ledger.takesEffect(effect("b"))
    ledger.close(at: place(200))
    var places = [ledger.settledPlace()]
    ledger.settle(1)
    places.append(ledger.settledPlace())
    ledger.settle(0)
    places.append(ledger.settledPlace())
    places.append(ledger.settledPlace())
    #expect(places == [nil, nil, place(200), nil])
  }

  @Test mutating func `a key that becomes uncertain again keeps its oldest debt`() {
    _ = ledger.takesEffect(effect("a"))
    ledger.close(at: place(100))
    ledger.doubt(key("a"))
    ledger.fail([key("a")], 0)
    let before = ledger.settledPlace()
    #expect(before == nil)
    #expect(ledger.openCount == 1)
    _ = ledger.take(atMost: 1) { _ in true }
    for generation in ledger.send().values { ledger.settle(generation) }
    let after = ledger.settledPlace()
    #expect(after == place(100))
  }

  @Test mutating func `while a snapshot is copied, keys that change are copied from the present`() {
    ledger.beginPass()
    let sendsOld = ledger.takesItem(key("a"))
    let forwards = ledger.takesEffect(effect("a"))
    let sendsOutdated = ledger.takesItem(key("a"))
    #expect(sendsOld && !forwards && !sendsOutdated)
    _ = ledger.take(atMost: 1) { _ in true }
    _ = ledger.send()
    let forwardsLater = ledger.takesEffect(effect("a"))
    #expect(forwardsLater)
    ledger.endPass()
    let forwardsNew = ledger.takesEffect(effect("b"))
    #expect(forwardsNew)
  }

  @Test mutating func `keys whose servers take nothing wait, and do not delay others`() {
    for name in ["a", "b", "c"] { ledger.doubt(key(name)) }
    let slot = key("b").slot
    let first = ledger.take(atMost: 10) { $0 != slot }
    #expect(Set(first) == [key("a"), key("c")])
    #expect(ledger.uncertainCount == 1)
  }

  @Test mutating func `a debt that stays open for days keeps the ledger small`() {
    _ = ledger.takesEffect(effect("a"))
    for second in 1...3000 {
      _ = ledger.takesEffect(effect("b"))
      let generation = ledger.generation
      ledger.close(at: place(Int64(second)))
      ledger.settle(generation)
    }
    let before = ledger.settledPlace()
    #expect(before == nil && ledger.generation == 999 && ledger.openCount == 1)
    ledger.settle(0)
    var after = [ledger.settledPlace()]
    ledger.close(at: place(3000))
    after.append(ledger.settledPlace())
    #expect(after == [place(999), place(3000)])
  }

  @Test mutating func `uncertain keys are taken slot by slot until none is left`() {
    let keys = Set((0..<300).map { key("key:\($0)") })
    for key in keys { ledger.doubt(key) }
    let parts = (0..<4).map { _ in ledger.take(atMost: 100) { _ in true } }
    #expect(parts.map(\.count) == [100, 100, 100, 0])
    #expect(Set(parts.joined()) == keys)
  }

  @Test mutating func `nothing is forwarded after a restart until the log's end of that time`() {
    ledger.isCertain = false
    let forwards = ledger.takesEffect(effect("a"))
    #expect(!forwards)
    #expect(ledger.uncertainCount == 1)
  }
}

@Suite struct EffectReaderTests {
  private let table = CommandTable(EngineCommands.all + Modules.commands)

  private func effects(_ commands: [String], split: Int = .max) throws -> (effects: [LoggedEffect], boundary: Int64) {
    var reader = EffectReader(table, from: 100, database: 0)
    let bytes = commands.flatMap { RESPCommand.encode($0.split(separator: " ").map { Array($0.utf8) }) }
    var effects: [LoggedEffect] = []
    for start in stride(from: 0, to: bytes.count, by: min(split, bytes.count)) {
      reader.append(Array(bytes[start..<min(bytes.count, start + min(split, bytes.count))]))
      while let effect = try reader.next() { effects.append(effect) }
    }
    #expect(reader.boundary == 100 + Int64(bytes.count))
    return (effects, reader.boundary)
  }

  @Test(arguments: [1, 7, .max])
  func `commands have their keys and databases`(split: Int) throws {
    let found = try effects(
      ["SELECT 2", "MULTI", "SET a 1", "RENAME a b", "EXEC", "PUBLISH a b", "SUNIONSTORE d x y", "MOVE d 5", "FLUSHDB"], split: split
    ).effects
    #expect(found.map { $0.changed.map { String(decoding: $0.name, as: UTF8.self) } } == [["a"], ["a", "b"], ["d"], ["d", "d"], []])
    #expect(found[2].keys.count == 3)
    #expect(found[3].changed.map(\.database) == [2, 5])
    #expect(found.map(\.isWhole) == [false, false, false, false, true])
  }

  @Test func `changes of functions are seen`() throws {
    #expect(try effects(["FUNCTION FLUSH"]).effects.map(\.changesFunctions) == [true])
  }
}
