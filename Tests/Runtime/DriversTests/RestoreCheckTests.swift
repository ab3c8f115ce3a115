import TernBackup
import TernDrivers
import TernEngine
import TernNode
import Testing

@Suite struct RestoreCheckTests {
  private let object = BackupObject(
    .init(source: "s", timeline: "t", generation: 1, epoch: 0, fork: 0), kind: .log, offsets: (0, 1), times: (1, 1))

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

  @Test func `an export has the records that the backup had at its time`() throws {
    let backup = RestoreCheck(databases: 16, modules: NodeModules(), keepsKeys: true)
    backup.begin()
    try backup.take(snapshot[...], of: object)
    for line in [
      #"SET u:10 {"id":10} PXAT 3000"#, #"SET u:9 {"id":9}"#, "SET u:8 {} PXAT 1000", "SET u:7 {}", "DEL u:7",
      "SET v:1 {}",
    ] {
      try backup.take(RESPCommand.encode(words: line.split(separator: " ").map(String.init))[...], of: object)
    }
    try backup.finish()
    func export(_ options: String...) throws -> [Substring] {
      var file: [UInt8] = []
      let export = try CollectionExport(TransferOptions(["u", "-"] + options, isImport: false), from: backup, at: 2000)
      _ = try export.run(write: { file += $0 }, progress: { _, _, _ in })
      return String(decoding: file, as: UTF8.self).split(separator: "\n")
    }
    #expect(
      try export() == [
        #"{"id":9,"tern:version":1}"#, #"{"id":10,"tern:version":1,"tern:expires":"1970-01-01T00:00:03.000Z"}"#,
      ])
    #expect(try export("--id", "9", "--format", "csv").dropFirst() == ["9,1"])
    #expect(throws: Malformed.self) { try export("--id", "7") }
  }

  @Test(arguments: [1, 70]) func `a command that cannot be run is found after any amount of data`(megabytes: Int) throws
  {
    try check(megabytes: megabytes, then: RESPCommand.encode("LSET", "list", "0", "b"))
    for command in [
      RESPCommand.encode("RPUSI", "list", "b"), RESPCommand.encode("SET", "a"),
      Array(RESPCommand.encode("PING").dropLast()),
    ] {
      #expect(throws: BackupError.self) { try check(megabytes: megabytes, then: command) }
    }
  }
}
