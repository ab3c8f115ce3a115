import TernNode
import Testing

@Suite struct SafeDefaultsTests {
  private func launch(_ options: String) throws -> Configuration {
    let words = options.split(separator: " ").map(String.init)
    return try LaunchArguments(["tern-server"] + words, environment: .init()).configuration
  }

  /// The log's policy, or how the server stores its data without one.
  private func storage(of configuration: Configuration) -> String {
    configuration.appendonly ? configuration.appendfsync.rawValue : configuration.keepsData ? "snapshots" : "memory"
  }

  @Test(arguments: [
    ("", "always"), ("--maxmemory 1gb", "always"), ("--tern-join a", "always"), ("--appendonly yes", "always"),
    ("--appendfsync everysec", "everysec"), ("--appendonly no", "snapshots"), ("--save 60 1", "snapshots"),
    ("--save", "memory"), ("--save --appendonly yes", "always"), ("--restore a --restore-read-only", "memory"),
  ])
  func `a server syncs each write unless told otherwise, also after CONFIG REWRITE`(
    options: String, expected: String
  ) throws {
    let configuration = try launch(options)
    #expect(storage(of: configuration) == expected)
    var again = try Configuration.parse(ConfigurationRewrite.text(of: configuration, old: []), environment: .init())
    again.logUnlessPersistenceIsStated()
    #expect(storage(of: again) == expected)
  }

  @Test func `only members log in with requirepass`() throws {
    #expect(try launch("--tern-join a --requirepass one").linkPassword == Array("one".utf8))
    #expect(try launch("--tern-join a --requirepass one --masterauth two").linkPassword == Array("two".utf8))
    #expect(try launch("--replicaof a 1 --requirepass one").linkPassword == nil)
  }

  @Test func `an empty node restores its own backup unless told otherwise`() throws {
    #expect(try launch("--tern-backup-dir a").restoreLocation == "a")
    #expect(try launch("--tern-backup-dir a --restore b").restoreLocation == "b")
    let declined = try Configuration.parse("tern-backup-dir a\ntern-restore ''".utf8, environment: .init())
    #expect(declined.restoreLocation.isEmpty)
  }

  @Test func `followers forward, and stopped voters keep their seats`() throws {
    let membership = try launch("--tern-join a").membership
    #expect(membership.forwards)
    #expect(membership.keepsSeat)
  }
}
