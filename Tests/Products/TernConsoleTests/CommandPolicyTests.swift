import TernDrivers
import TernEngine
import TernNode
import Testing

@testable import TernWeb

@Suite struct CommandPolicyTests {
  private let reading = CommandPolicy(table: CommandTable(NodeCommands.all), mayWrite: false)
  private let writing = CommandPolicy(table: CommandTable(NodeCommands.all), mayWrite: true)

  private func words(_ line: String) -> [[UInt8]] { line.split(separator: " ").map { Array($0.utf8) } }

  @Test(
    arguments: [
      "GET a", "hgetall a", "SCAN 0", "INFO", "CONFIG GET *", "CLIENT LIST", "SLOWLOG GET 10", "MEMORY USAGE a",
      "OBJECT ENCODING a",
      "ACL LOG",
      "ACL LOG 5", "COMMAND DOCS get", "XREAD COUNT 1 STREAMS a 0", "XINFO STREAM a", "LATENCY LATEST", "EVAL_RO x 0",
      "TYPE a", "DBSIZE",
      "NOSUCH x", "CONFIG NOSUCH",
    ])
  func `a console that only reads passes on what reads`(line: String) { #expect(reading.refusal(words(line)) == nil) }

  @Test(
    arguments: [
      "SET a 1", "del a", "CONFIG SET maxmemory 1", "FLUSHALL", "SHUTDOWN", "DEBUG SLEEP 1", "ACL SETUSER x",
      "ACL LOG RESET",
      "CLIENT KILL a",
      "EVAL x 0", "PUBLISH a b", "REPLICAOF a 1", "SLOWLOG RESET", "LATENCY RESET", "SAVE", "FAILOVER",
      "GETEX a PERSIST", "GETDEL a",
      "SCRIPT FLUSH", "FUNCTION LOAD x", "TERN MEMBERS ADD a:1", "MEMORY PURGE", "CLIENT PAUSE 100", "SORT a STORE b",
    ])
  func `it refuses what changes something, which others pass on`(line: String) {
    #expect(reading.refusal(words(line)) != nil)
    #expect(writing.refusal(words(line)) == nil)
  }

  @Test(
    arguments: [
      "BLPOP a 0", "XREAD BLOCK 0 STREAMS a $", "WAIT 1 0", "SUBSCRIBE a", "PSUBSCRIBE a", "MONITOR", "HELLO 3",
      "AUTH x",
      "CLIENT REPLY OFF",
      "QUIT", "RESET", "PSYNC ? -1",
    ])
  func `no console passes on what waits or takes over the connection`(line: String) {
    #expect(writing.refusal(words(line)) != nil)
  }

  @Test func `every command that writes is refused by a console that only reads`() {
    let table = reading.table
    for id in table.topLevel where table.records[id].flags.contains(.write) && !table.records[id].hasSubcommands {
      #expect(reading.refusal([Array(table.records[id].fullName.utf8)]) != nil, "\(table.records[id].fullName)")
    }
  }

  @Test func `scans are limited`() {
    #expect(CommandPolicy.limited(words("SCAN 0 MATCH COUNT COUNT 1000000")) == words("SCAN 0 MATCH COUNT COUNT 1000"))
    #expect(CommandPolicy.limited(words("HSCAN a 0 count 10")) == words("HSCAN a 0 count 10"))
    #expect(CommandPolicy.isScan(words("zscan a 0")) && !CommandPolicy.isScan(words("SCANX 0")))
  }
}
