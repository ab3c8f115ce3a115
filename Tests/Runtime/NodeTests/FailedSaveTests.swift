import TernEngine
import Testing

@testable import TernNode

@Suite struct FailedSaveTests {
  private static func save(_ host: FailoverTests.Host) -> RDBJob? {
    for case .save(let job) in host.core.takeEffects() { return job }
    return nil
  }

  /// No save point is reached, as nothing was written.
  @Test(arguments: [true, false]) func `a failed save is retried while it makes the node refuse writes`(refuses: Bool)
    throws
  {
    let host = FailoverTests.Host { $0.stopWritesOnBgsaveError = refuses }
    let client: Session = host.connect()
    _ = host.send(client, "BGSAVE")
    host.core.saveFinished(try #require(Self.save(host)), keys: 0, failure: "the disk is full", now: host.now)
    host.tick(4000)
    #expect(host.send(client, "PING").hasPrefix(refuses ? "-MISCONF" : "+PONG"))
    #expect(Self.save(host) == nil)
    host.tick(3000)
    let retry: RDBJob? = Self.save(host)
    #expect((retry != nil) == refuses)
    if let retry { host.core.saveFinished(retry, keys: 0, failure: nil, now: host.now) }
    host.tick(7000)
    #expect(Self.save(host) == nil)
    #expect(host.send(client, "SET", "key", "value") == "+OK\r\n")
  }
}
