import TernEngine
import Testing

@testable import TernNode

/// BGSAVE and BGREWRITEAOF that cannot begin at once.
@Suite struct ScheduledSaveTests {
  private typealias Host = FailoverTests.Host

  private struct Orders {
    var saves: [RDBJob] = []
    var rewrites = 0

    init(_ host: FailoverTests.Host) {
      for effect in host.core.takeEffects() {
        switch effect {
        case .save(let job): saves.append(job)
        case .rewriteAOF: rewrites += 1
        default: break
        }
      }
    }
  }

  @Test func `a save that a transaction requests begins after it, and a rewrite after the save`() throws {
    let host = Host()
    let client = host.connect()
    for command in ["MULTI", "BGREWRITEAOF", "BGSAVE"] { _ = host.send(client, command) }
    _ = host.send(client, "SET", "a", "1")
    #expect(
      host.send(client, "EXEC")
        == "*3\r\n+Background append only file rewriting scheduled\r\n+Background saving scheduled\r\n+OK\r\n")
    let atOnce = Orders(host)
    #expect(atOnce.saves.isEmpty && atOnce.rewrites == 0)
    host.tick()
    let first = Orders(host)
    #expect(first.saves.first?.snapshot.keyCount == 1 && first.rewrites == 0)
    host.core.saveFinished(try #require(first.saves.first), keys: 1, failure: nil, now: host.now)
    host.tick()
    let second = Orders(host)
    #expect(second.saves.isEmpty && second.rewrites == 1)
  }
}
