import TernNode
import Testing

/// The spellings that other tools teach.
@Suite struct BackupSettingsTests {
  private func launch(_ options: String...) throws -> LaunchArguments {
    try LaunchArguments(["tern-server"] + options, environment: .init())
  }

  @Test func `times, sizes and lists are understood`() throws {
    let configuration = try launch(
      "--tern-backup-keep", "7d", "--tern-backup-size=5Gi", "--restore=/a=b", "--tern-join", "a,b:7000,", "c"
    )
    .configuration
    #expect(
      configuration.backup.keepSeconds == 604_800 && configuration.backup.bytesMax == 5 << 30
        && configuration.backup.restore == "/a=b")
    #expect(configuration.membership.join.entries == ["a", "b:7000", "c"])
  }

  @Test(arguments: [
    "tern-backup-keep 7x", "tern-backup-keep d", "tern-backup-keep -1", "tern-backup-size 99999999999Ti",
    "tern-join a # peers",
    "tern-join redis://a:6379", "tern-join [a,b]", "tern-join ,",
  ])
  func `what could be taken for something else is refused`(_ line: String) {
    #expect(throws: ConfigurationError.self) { try Configuration.parse(line.utf8, environment: .init()) }
  }

  @Test func `a read-only node has neither files nor a backup, and belongs to no cluster`() throws {
    let configuration = try launch(
      "--appendonly", "yes", "--tern-backup-dir", "b", "--restore", "b", "--restore-read-only"
    ).configuration
    #expect(!configuration.keepsData && configuration.backup.directory.isEmpty && configuration.unkeptPromise == nil)
    #expect(
      try launch("--restore-read-only", "--restore", "b", "--tern-join", "a").configuration.unkeptPromise?.name
        == "tern-restore-read-only")
    #expect(try launch("--restore-check", "b", "--databases", "32").mode == .checkRestore)
  }
}
