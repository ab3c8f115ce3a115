import TernBackup
import TernDrivers
import TernEngine
import TernNode
import Testing

@Suite struct RestoreCheckTests {
  private let object = BackupObject(
    .init(source: "s", timeline: "t", generation: 1, epoch: 0, fork: 0), .log, offsets: (0, 1), times: (1, 1))

  /// An RDB file without keys and without a checksum.
  private let snapshot = Array("REDIS0010".utf8) + [0xFF] + [UInt8](repeating: 0, count: 8)

  private func check(megabytes: Int, then command: [UInt8]) throws(BackupError) {
    let check = RestoreCheck(databases: 16, modules: NodeModules())
    check.begin()
    try check.take(snapshot[...], of: object)
    try check.take(RESPCommand.encode("RPUSH", "list", "a")[...], of: object)
    let value = String(repeating: "x", count: 1 << 20)
    for key in 0..<megabytes { try check.take(RESPCommand.encode("SET", "\(key)", value)[...], of: object) }
    try check.take(command[...], of: object)
    try check.finish()
  }

  @Test(arguments: [1, 70]) func `a command that cannot be run is found after any amount of data`(megabytes: Int) throws {
    try check(megabytes: megabytes, then: RESPCommand.encode("LSET", "list", "0", "b"))
    for command in [RESPCommand.encode("RPUSI", "list", "b"), RESPCommand.encode("SET", "a"), Array(RESPCommand.encode("PING").dropLast())]
    {
      #expect(throws: BackupError.self) { try check(megabytes: megabytes, then: command) }
    }
  }
}
