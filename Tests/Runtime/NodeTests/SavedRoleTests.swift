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

  private func savesRole(_ host: FailoverTests.Host) -> Bool {
    host.core.takeEffects().contains { if case .saveRole = $0 { true } else { false } }
  }

  @Test func `a handover is saved although no sentinel watches`() {
    let host = FailoverTests.Host()
    host.core.start(following: .loopback(7000))
    _ = host.send(host.connect(), "REPLICAOF", "127.0.0.1", "7000")
    #expect(savesRole(host))
    _ = host.send(host.connect(), "PSYNC", host.core.history.replid.description, "1", "FAILOVER")
    #expect(!host.core.isReplica)
    #expect(savesRole(host))
  }

  @Test func `neither a promotion nor a later write is acknowledged before the role is saved`() throws {
    let host = FailoverTests.Host()
    host.core.start(following: .loopback(7000))
    host.core.followConfiguredPrimary(now: host.now)
    let earlier: Int = try #require(host.core.settledRole).change
    let promoter: Session = host.connect()
    let writer: Session = host.connect()
    #expect(host.send(promoter, "REPLICAOF", "NO", "ONE") == "")
    #expect(host.send(writer, "SET", "order", "paid") == "")
    host.core.roleSaveEnded(change: earlier, now: host.now)
    #expect(host.core.takeOutput(of: promoter).isEmpty)
    #expect(host.core.takeOutput(of: writer).isEmpty)
    host.core.roleSaveEnded(change: try #require(host.core.settledRole).change, now: host.now)
    #expect(host.core.takeOutput(of: promoter) == Array("+OK\r\n".utf8))
    #expect(host.core.takeOutput(of: writer) == Array("+OK\r\n".utf8))
  }
}
