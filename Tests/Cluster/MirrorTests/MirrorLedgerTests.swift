import TernEngine
import TernSharding
import Testing

@testable import TernMirror

/// Cases that the trials are too short and too small for.
@Suite struct MirrorLedgerTests {
  private let ledger = MirrorLedger()

  private func key(_ name: String) -> MirrorKey { MirrorKey(Array(name.utf8)) }
  private func effect(_ names: String...) -> LoggedEffect {
    LoggedEffect(words: [Array("SET".utf8)], database: 0, changed: names.map(key), keys: names.map(key))
  }
  private func generation(_ offset: Int64) -> MirrorLedger.Generation { .init(offset: offset, database: 0) }

  @Test func `a later mirror continues before the oldest pending write`() {
    let writes: [MirrorLedger.Generation] = (1...3).map {
      ledger.begin(generation(Int64($0)))
      return ledger.open()
    }
    ledger.begin(generation(4))
    let offsets: [Int64] = [1, 0, 2].map {
      ledger.settle(writes[$0])
      return ledger.oldestGeneration.offset
    }
    #expect(offsets == [1, 3, 4])
  }

  @Test func `a full copy cannot be continued before its last key is confirmed`() {
    ledger.beginPass()
    ledger.begin(generation(1))
    #expect(ledger.takesItem(key("a")))
    let write: MirrorLedger.Generation = ledger.generation
    ledger.endPass()
    ledger.begin(generation(2))
    #expect(ledger.oldestGeneration == .fullCopy)
    ledger.settle(write)
    #expect(ledger.oldestGeneration == generation(2))
  }

  @Test func `a key that was refused twice is settled by one copy`() {
    for _ in 0..<2 { ledger.refuse(key("a"), ledger.open()) }
    ledger.retryRefused()
    _ = ledger.take(atMost: 1) { _ in true }
    for generation in ledger.send().values { ledger.settle(generation) }
    #expect(ledger.openCount == 0)
  }

  @Test func `a snapshot does not overwrite a later copy of a key`() {
    ledger.doubt(key("a"))
    ledger.beginPass()
    _ = ledger.take(atMost: 1) { _ in true }
    // The copy contains this write, and the snapshot does not.
    #expect(!ledger.takesEffect(effect("a")))
    #expect(Array(ledger.send().keys) == [key("a")])
    #expect(!ledger.takesItem(key("a")))
    #expect(ledger.takesItem(key("b")))
  }

  @Test func `uncertain keys are taken slot by slot until none is left`() {
    let keys = Set((0..<300).map { key("key:\($0)") })
    for key in keys { ledger.doubt(key) }
    let parts = (0..<4).map { _ in ledger.take(atMost: 100) { _ in true } }
    #expect(parts.map(\.count) == [100, 100, 100, 0])
    #expect(Set(parts.joined()) == keys)
  }
}

@Suite struct EffectReaderTests {
  private let table = CommandTable(EngineCommands.all)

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
      [
        "SELECT 2", "MULTI", "SET a 1", "RENAME a b", "EXEC", "PUBLISH a b", "SUNIONSTORE d x y", "MOVE d 5", "FLUSHDB",
      ], split: split
    ).effects
    #expect(
      found.map { $0.changed.map { String(decoding: $0.name, as: UTF8.self) } } == [
        ["a"], ["a", "b"], ["d"], ["d", "d"], [],
      ])
    #expect(found[2].keys.count == 3)
    #expect(found[3].changed.map(\.database) == [2, 5])
    #expect(found.map(\.isWhole) == [false, false, false, false, true])
  }

  @Test func `changes of functions are seen`() throws {
    #expect(try effects(["FUNCTION FLUSH"]).effects.map(\.changesFunctions) == [true])
  }
}
