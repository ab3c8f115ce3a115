import TernEngine
import TernQuorum
import TernReplication
import Testing

@testable import TernNode

/// Defaults of other settings in a member of a `tern-cluster`.
@Suite struct ClusterSettingsTests {
  private static let members = "port 7000\ntern-join a:7000 b:7000 c:7000\ntern-member a:7000\n"
  private static let cluster = members + "tern-cluster mymaster\n"

  private func announced(_ lines: String) throws -> Configuration {
    var configuration = try Configuration.parse(Array(lines.utf8), environment: ConfigurationEnvironment())
    #expect(configuration.unkeptPromise == nil)
    #expect(configuration.announceMember() == nil)
    return configuration
  }

  @Test(arguments: [
    ("tern-size 4", "tern-size"), ("port 0", "port"), ("tern-member nowhere", "tern-member"),
    ("tern-cluster a,b", "tern-cluster"), ("tern-cluster a\nport 50000", "tern-sentinel-port"),
    ("tern-cluster a\ntern-sentinel-port 6379", "tern-sentinel-port"),
  ])
  func `discovery refuses what it cannot keep`(line: String, directive: String) throws {
    let text: String = "tern-join desk\n" + line
    #expect(
      try Configuration.parse(text.utf8, environment: ConfigurationEnvironment()).unkeptPromise?.name == directive)
  }

  @Test(arguments: [
    ("tern-durability quorum", "tern-durability"), ("tern-cluster mymaster", "tern-cluster"),
    ("tern-votes no", "tern-votes"),
  ])
  func `the settings of a member are refused without tern-join`(line: String, directive: String) throws {
    for join in ["", "\ntern-join \"\""] {
      let configuration = try Configuration.parse((line + join).utf8, environment: ConfigurationEnvironment())
      #expect(configuration.unkeptPromise?.name == directive)
      #expect(configuration.unkeptPromise?.reason.contains("'tern-join'") == true)
      #expect(configuration.quorumMachine == nil)
      #expect(configuration.cluster == nil)
    }
    #expect(try announced(line + "\ntern-join desk").isMember)
  }

  @Test func `tern-join takes names and addresses with or without a port, and implies a quorum`() throws {
    let configuration: Configuration = try announced("tern-join Desk.internal 10.0.0.1:7000 ::1 [::2] [::3]:7001")
    let addresses: [String] = configuration.membership.join.addresses(port: 1).map { "\($0.host) \($0.port)" }
    #expect(addresses == ["desk.internal 1", "10.0.0.1 7000", "::1 1", "::2 1", "::3 7001"])
    #expect(configuration.ternDurability == .quorum && configuration.isMember)
    for entry in ["desk:0", "desk:port", "a/b"] {
      #expect(throws: ConfigurationError.self) { try announced("tern-join " + entry) }
    }
  }

  @Test(arguments: [
    ("", 1400), ("tern-sentinel-down-after 600", 1400), ("tern-sentinel-down-after 30000", 1400),
    ("tern-sentinel-down-after 30000\ntern-election-timeout 3000", 3000),
  ])
  func `the election timeout does not depend on down-after`(lines: String, timeout: Int) throws {
    #expect(try announced(Self.cluster + lines).electionTimeout == timeout)
  }

  @Test(arguments: [
    ("", 200, ""), ("tern-sentinel-down-after 400", 200, ""), ("tern-sentinel-down-after 399", 199, ""),
    ("tern-sentinel-down-after 300", 150, ""), ("tern-sentinel-down-after 300\ntern-lease 150", 150, ""),
    (
      "tern-sentinel-down-after 300\ntern-lease 151", 151,
      "tern-lease is 151 ms, more than half of tern-sentinel-down-after (300 ms)"
    ),
    (
      "tern-sentinel-down-after 900\ntern-lease 500", 500,
      "tern-lease is 500 ms, more than half of tern-sentinel-down-after (900 ms)"
    ),
    // No lease is shorter.
    ("tern-sentinel-down-after 5", 10, "tern-lease is 10 ms, more than half of tern-sentinel-down-after (5 ms)"),
  ])
  func `the default lease is at most half of down-after, and a longer one causes a warning`(
    lines: String, lease: Int, warning: String
  ) throws {
    let configuration = try announced(Self.cluster + lines)
    #expect(configuration.ternLease == lease)
    #expect(configuration.quorumMachine?.leaseMilliseconds == Int64(lease))
    #expect(
      warning.isEmpty ? configuration.leaseWarning == nil : configuration.leaseWarning?.hasPrefix(warning) == true)
  }

  @Test(arguments: [
    ("", 300), ("tern-sentinel-down-after 800", 200), ("tern-sentinel-down-after 300", 0), ("tern-lease 200", 0),
  ])
  func `only the default lease has a grace, which ends at half of down-after`(lines: String, grace: Int64) throws {
    #expect(try announced(Self.cluster + lines).quorumMachine?.graceMilliseconds == grace)
  }

  @Test func `a replicaof that sentinels wrote earlier is ignored, with a log line`() throws {
    var configuration = try Configuration.parse(
      Array((Self.cluster + "replicaof b 7000").utf8), environment: ConfigurationEnvironment())
    #expect(configuration.unkeptPromise == nil)
    #expect(
      configuration.announceMember() == "replicaof b 7000 is ignored: the members elect whom this node follows")
    #expect(configuration.replicaof.address == nil)
  }

  @Test func `the default lease follows down-after only in a member`() throws {
    #expect(try announced(Self.members + "tern-sentinel-down-after 300").ternLease == 150)
    let configuration = try announced("tern-sentinel-down-after 300")
    #expect(configuration.ternLease == 200 && configuration.leaseWarning == nil)
  }

  @Test func `a default lease is not written into the file`() throws {
    let lines = Self.cluster + "tern-sentinel-down-after 300\n"
    func rewritten(_ lines: String) throws -> String {
      String(decoding: ConfigurationRewrite.text(of: try announced(lines), old: lines.utf8), as: UTF8.self)
    }
    #expect(try !rewritten(lines).contains("tern-lease"))
    #expect(try rewritten(lines + "tern-lease 100\n").contains("tern-lease 100\n"))
  }
}
