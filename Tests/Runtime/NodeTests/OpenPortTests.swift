import TernEngine
import TernNode
import Testing

/// The line that a server logs at its start if other machines can reach it.
@Suite struct OpenPortTests {
  private func warning(_ text: String) throws -> String? {
    let configuration = try Configuration.parse(text.utf8, environment: ConfigurationEnvironment())
    return NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "a", count: 40)),
      random: SplitMix64(seed: 1), now: 1,
      monotonicNanoseconds: { 0 }
    ).status.openPortWarning
  }

  @Test(arguments: [
    ("", "Clients on other machines are refused, because there is no password"),
    ("protected-mode no", "Port 6379 is open to other machines without a password"),
    (
      "protected-mode no\nport 0\ntls-port 6380\ntls-auth-clients no",
      "Port 6380 is open to other machines without a password"
    ),
    ("requirepass secret", "Port 6379 is open to other machines without TLS"),
    ("bind 127.0.0.1 10.0.0.1\nuser default off\ntls-port 6380", "Port 6379 is open to other machines without TLS"),
  ])
  func `problems of an open port are reported with their solution`(text: String, expected: String) throws {
    let warning = try #require(try warning(text))
    #expect(warning.hasPrefix(expected))
    #expect(warning.lowercased().contains("set '"))
  }

  @Test(arguments: [
    "bind 127.0.0.1 -::1", "bind localhost", "port 0\nunixsocket /tmp/s", "port 0\ntls-port 6380\nrequirepass secret",
    "port 0\ntls-port 6380",
  ])
  func `a protected port, or one that cannot be reached from elsewhere, is not mentioned`(text: String) throws {
    #expect(try warning(text) == nil)
  }
}
