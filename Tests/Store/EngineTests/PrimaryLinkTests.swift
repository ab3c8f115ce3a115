import Testing

@testable import TernEngine

@Suite struct PrimaryLinkTests {
  private func command(_ words: String...) -> [UInt8] { RESPCommand.encode(words.map { Array($0.utf8) }) }

  @Test func `what stands before an open transaction of the stream is committed, the transaction is not`() {
    let test = TestEngine()
    let link = test.open()
    link.gates = [.primaryLink]
    func execute(_ bytes: [UInt8]) -> (consumed: Int, committed: Int) {
      let consumed = bytes.withUnsafeBytes { test.engine.execute(link, $0, now: test.now) }
      return (consumed, link.committedBytes)
    }
    let before = command("INCR", "a")
    let open = command("MULTI") + command("INCR", "b")
    #expect(execute(before + open) == (before.count + open.count, before.count))
    #expect(execute(command("INCR", "c")).committed == 0)
    let end = command("EXEC") + command("SET", "d", "1")
    #expect(execute(end) == (end.count, end.count))
    #expect(
      execute(before + command("MULTI") + command("EXEC")).committed == before.count + command("MULTI").count
        + command("EXEC").count)
  }

  @Test func `an inline command in the stream ends the link`() {
    let test = TestEngine()
    let link = test.open()
    link.gates = [.primaryLink]
    let bytes = Array("SET a 1\r\n".utf8)
    _ = bytes.withUnsafeBytes { test.engine.execute(link, $0, now: test.now) }
    #expect(link.gates.contains(.closing))
  }

  @Test func `writes of the stream to a missing database are skipped and reported`() {
    let test = TestEngine()
    let link = test.open()
    link.gates = [.primaryLink]
    link.reply.isMuted = true
    let delegate: RecordingDelegate = RecordingDelegate()
    test.engine.delegate = delegate
    defer { withExtendedLifetime(delegate) {} }
    func execute(_ bytes: [UInt8]) { _ = bytes.withUnsafeBytes { test.engine.execute(link, $0, now: test.now) } }
    execute(
      command("SELECT", "2") + command("SET", "a", "1") + command("SELECT", "99") + command("SET", "a", "wrong")
        + command("DEL", "a"))
    #expect(link.missingDatabase == 99)
    let missing = "ERR DB index is out of range"
    #expect(delegate.lines == ["select: \(missing)", "set: \(missing)", "del: \(missing)"])
    #expect(test.ask("SELECT 2") == "OK")
    #expect(test.ask("GET a") == "1")
    // A transaction, too, may go to and fro.
    delegate.lines = []
    execute(
      command("MULTI") + command("SET", "b", "wrong") + command("SELECT", "3") + command("SET", "b", "1")
        + command("SELECT", "x")
        + command("SET", "b", "wrong") + command("EXEC"))
    #expect(delegate.lines.count == 3)
    #expect(test.ask("EXISTS b") == "0")
    #expect(test.ask("SELECT 3") == "OK")
    #expect(test.ask("GET b") == "1")
    #expect(link.missingDatabase == -1)
    execute(command("FLUSHALL"))
    #expect(test.ask("GET b") == "(nil)")
    execute(command("SELECT", "0") + command("SET", "c", "1"))
    #expect(link.missingDatabase == nil && link.databaseIndex == 0)
  }
}
