import TernEngine
import TernReplication
import Testing

@testable import TernNode

/// The log's messages when a primary ends.
@Suite struct ShutdownTests {
  @Test func `a replica that is behind is named when the time limit has passed`() {
    let host = FailoverTests.Host { $0.shutdownTimeout = 3 }
    _ = host.attachReplica()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.core.takeEffects()
    _ = host.send(client, "SHUTDOWN", "NOSAVE")
    for _ in 0..<31 { host.tick() }
    let behind = host.core.engine.log.endOffset - (host.core.downstream.replicas.first?.acknowledged ?? 0)
    var lines: [String] = []
    for effect in host.core.takeEffects() { if case .log(_, let line) = effect { lines.append(line) } }
    #expect(behind > 0)
    #expect(
      lines.contains("Lagging replica 127.0.0.1:7000 reported offset \(behind) behind master, lag=3, state=online."),
      "\(lines)")
    #expect(lines.contains("0 of 1 replicas are in sync when shutting down."))
  }

  @Test func `while the last save is written, the node asks its driver for no time that never comes`() {
    let host = FailoverTests.Host { $0.savePoints.points = [] }
    host.core.beginShutdown(save: true, now: true, force: false, session: nil, at: host.now)
    #expect(host.core.shutdown.phase == .saving)
    #expect(host.core.nextDeadline ?? 0 < .max)
  }

  @Test func `a save that fails does not call off an end that was ordered without one`() {
    let host = FailoverTests.Host { $0.savePoints.points = [] }
    host.core.startSave()
    let job = host.core.persistence.job
    host.core.beginShutdown(save: false, now: true, force: false, session: nil, at: host.now)
    #expect(host.core.shutdown.phase == .over)
    if let job { host.core.saveFinished(job, keys: 0, failure: "No space left on device", now: host.now) }
    #expect(job != nil && host.core.shutdown.phase == .over)
  }

  @Test func `the wait for replicas counts from the notice of the stop`() {
    let host = FailoverTests.Host { $0.savePoints.points = [] }
    _ = host.attachReplica()
    _ = host.send(host.connect(), "SET", "a", "1")
    host.core.beginLeaving(now: host.now)
    host.tick(15_000)
    host.core.beginShutdown(save: nil, now: false, force: false, session: nil, at: host.now)
    #expect(host.core.shutdown.phase == .waitingForReplicas(until: host.core.steadyTime + 1000))
  }

  @Test func `a node with only snapshots saves while it waits for its stop`() {
    let host = FailoverTests.Host { $0.savePoints = Configuration().savePoints }
    _ = host.send(host.connect(), "SET", "a", "1")
    host.core.beginLeaving(now: host.now)
    host.tick()
    #expect(!host.core.persistence.isSaving)
    host.tick(5000)
    #expect(host.core.persistence.isSaving)
  }
}
