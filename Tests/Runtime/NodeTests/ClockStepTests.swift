import TernEngine
import Testing

@testable import TernNode

/// The time of day is set back or forward by a day while a node waits for something.
@Suite struct ClockStepTests {
  private static let steps: [Int64] = [-86_400_000, 86_400_000]

  /// Checks that a wait of three seconds, which has just begun, ends neither early nor late.
  private func expectThreeSeconds(on host: FailoverTests.Host, step: Int64, until isOver: () -> Bool) {
    host.tick()
    host.wallStep += step
    for _ in 0..<25 { host.tick() }
    #expect(!isOver())
    for _ in 0..<25 { host.tick() }
    #expect(isOver())
  }

  @Test(arguments: steps) func `a blocked command keeps its timeout`(step: Int64) {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "BLPOP", "list", "3")
    expectThreeSeconds(on: host, step: step) { client.blocked == nil }
  }

  @Test(arguments: steps) func `WAIT keeps its timeout`(step: Int64) {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "WAIT", "1", "3000")
    expectThreeSeconds(on: host, step: step) { client.blocked == nil }
  }

  @Test(arguments: steps) func `a pause keeps its length`(step: Int64) {
    let host = FailoverTests.Host()
    _ = host.send(host.connect(), "CLIENT", "PAUSE", "3000", "WRITE")
    expectThreeSeconds(on: host, step: step) { !host.core.engine.pause.isOn }
  }

  @Test(arguments: steps) func `a save point keeps its interval`(step: Int64) {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "CONFIG", "SET", "save", "3 1")
    _ = host.send(client, "SET", "a", "1")
    expectThreeSeconds(on: host, step: step) { host.core.persistence.isSaving }
  }

  @Test(arguments: steps) func `an idle client keeps its timeout`(step: Int64) {
    let host = FailoverTests.Host { $0.timeout = 3 }
    for _ in 0..<10 { host.tick() }
    let client = host.connect()
    expectThreeSeconds(on: host, step: step) { client.gates.contains(.closing) }
  }

  @Test(arguments: steps) func `a shutdown waits as long for a replica`(step: Int64) {
    let host = FailoverTests.Host { $0.shutdownTimeout = 3 }
    _ = host.attachReplica()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.send(client, "SHUTDOWN", "NOSAVE")
    expectThreeSeconds(on: host, step: step) { host.core.shutdown.phase == .over }
  }

  @Test(arguments: steps) func `a failover holds writes back as long`(step: Int64) {
    let host = FailoverTests.Host()
    _ = host.attachReplica()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.send(client, "FAILOVER", "TIMEOUT", "3000")
    expectThreeSeconds(on: host, step: step) { host.core.failover == nil }
  }

  @Test(arguments: steps) func `the driver is woken for a deadline as soon`(step: Int64) {
    let host = FailoverTests.Host()
    _ = host.send(host.connect(), "BLPOP", "list", "0.15")
    host.wallStep += step
    host.tick(100)
    #expect(host.core.nextDeadline == host.now + 50)
  }
}
