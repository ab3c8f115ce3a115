import TernEngine
import TernNode
import TestSupport
import Testing

/// `tern-generate` writes the list of commands from the command table, and that list claims to be complete.
@Suite struct CommandDocumentTests {
  @Test func `the command table has every command of Redis 7.2, if only to refuse it`() throws {
    let real = try RealServer()
    let theirs: [String] = try withExtendedLifetime(real) { try real.control.command("COMMAND", "LIST").elements ?? [] }
      .compactMap(\.text)
    #expect(theirs.count > 300)
    let node = try NodeUnderTest(seed: 1)
    let ours: Set<String> = withExtendedLifetime(node) { Set(node.core.engine.table.records.map(\.fullName)) }
    // The installed server may be 7.0. In the list, CLUSTER and MODULE stand for their subcommands.
    let wanted: [String] = theirs + ["waitaof", "client|no-touch", "client|setinfo"]
    #expect(wanted.filter { !ours.contains($0) && !$0.hasPrefix("cluster|") && !$0.hasPrefix("module|") } == [])
  }
}
