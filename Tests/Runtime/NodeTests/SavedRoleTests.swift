import TernEngine
import TernReplication
import Testing

@testable import TernNode

@Suite struct SavedRoleTests {
  @Test(arguments: ["10.0.0.1", "::1", "no", "a \"name\"\n#"]) func `any host survives the file`(host: String) throws {
    let address = ServerAddress(host: host, port: 6379)
    for role in [SavedRole(configured: nil, primary: address), SavedRole(configured: address, primary: nil)] {
      #expect(try SavedRole(text: try #require(role).text) == role)
    }
  }

  @Test(arguments: ["", "configured no one\n", "configured no one\nreplicaof a 65536", "replicaof a 1\nconfigured a 2"])
  func `a damaged file is refused`(text: String) {
    #expect(throws: ConfigurationReason.self) { try SavedRole(text: Array(text.utf8)) }
  }

  @Test(arguments: [true, false])
  func `a server saves its role after a handover only if sentinels watch it`(isWatched: Bool) {
    let host = FailoverTests.Host()
    host.core.start(following: .loopback(7000), saving: .forSentinels)
    if isWatched { _ = host.send(host.connect(), "SUBSCRIBE", "__sentinel__:hello") }
    func savesRole() -> Bool { host.core.takeEffects().contains { if case .saveRole = $0 { true } else { false } } }
    _ = host.send(host.connect(), "REPLICAOF", "127.0.0.1", "7000")
    #expect(!savesRole())
    _ = host.send(host.connect(), "PSYNC", host.core.history.replid.description, "1", "FAILOVER")
    #expect(!host.core.isReplica)
    #expect(savesRole() == isWatched)
  }
}
