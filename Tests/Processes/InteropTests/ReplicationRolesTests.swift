import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Changing roles: the primary leaves and returns, replicas take over, and chains stay connected. No full sync is
/// needed.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct ReplicationRolesTests {
  /// Without expiry: a killed primary may send its last deletions to one replica only.
  private static func load(_ server: ServerProcess) async throws {
    let load = try await WriteLoad(on: server, expiring: false)
    try await load.proceed()
    try await load.stop()
  }

  @Test(arguments: ReplicationPair.withTern)
  func `a primary that was shut down and started again is gone on with, and so is its replica in the chain`(
    pair: ReplicationPair
  ) async throws {
    let primary = try await ServerProcess.start(pair.primary, configuration: ["save 3600 1", "repl-backlog-size 64mb"])
    let replica = try await ServerProcess.start(pair.replica)
    try await replica.follow(primary.port)
    let end = try await ServerProcess.start(pair.primary)
    try await end.follow(replica.port)
    try await Self.load(primary)
    let before = try await primary.info()["master_replid"]
    #expect(await primary.stop() == .exited(0))
    let again = try await primary.restarted()
    // The RDB contained its id and offset.
    #expect(try await again.info()["master_replid2"] == before)
    let load = try await WriteLoad(on: again, expiring: false)
    for server in [replica, end] { try await server.waitForLink() }
    try await load.stop()
    try await ServerProcess.expectEqual([again, replica, end])
    let stats = try await again.info("stats")
    #expect(stats["sync_full"] == "0", "\(again.log)")
    #expect(stats["sync_partial_ok"] == "1")
    #expect(try await replica.info("stats")["sync_full"] == "1", "\(replica.log)")
    try await ServerProcess.kill([end, replica, again])
  }

  @Test(arguments: ReplicationPair.withTern)
  func `the replicas of a lost primary continue with its successor, and so does the old primary when it returns`(
    pair: ReplicationPair
  ) async throws {
    let old = try await ServerProcess.start(pair.primary, configuration: ["save 3600 1"])
    let new = try await ServerProcess.start(pair.replica, configuration: ["repl-backlog-size 64mb"])
    let other = try await ServerProcess.start(pair.replica == .tern ? .redis : .tern)
    for server in [new, other] { try await server.follow(old.port) }
    try await Self.load(old)
    // It waits until both have everything.
    #expect(await old.stop() == .exited(0))
    #expect(try await new.ask("REPLICAOF", "NO", "ONE").isError == false)
    let load = try await WriteLoad(on: new, expiring: false)
    try await other.follow(new.port)
    let back = try await old.restarted(configuration: ["replicaof 127.0.0.1 \(new.port)"])
    try await back.waitForLink()
    try await load.proceed()
    try await load.stop()
    try await ServerProcess.expectEqual([new, other, back])
    let stats = try await new.info("stats")
    #expect(stats["sync_full"] == "0", "\(new.log)")
    #expect(stats["sync_partial_ok"] == "2")
    try await ServerProcess.kill([new, other, back])
  }

  @Test(arguments: ReplicationPair.withTern)
  func `in a chain, the middle changes to another head, and neither it nor the end copies anything`(
    pair: ReplicationPair
  ) async throws {
    let head = try await ServerProcess.start(pair.primary)
    let sibling = try await ServerProcess.start(pair.replica)
    let middle = try await ServerProcess.start(pair.replica, configuration: ["repl-backlog-size 64mb"])
    let end = try await ServerProcess.start(pair.primary)
    for server in [sibling, middle] { try await server.follow(head.port) }
    try await end.follow(middle.port)
    try await Self.load(head)
    try await ServerProcess.expectEqual([head, sibling, middle, end])
    try await head.kill()
    #expect(try await sibling.ask("REPLICAOF", "NO", "ONE").isError == false)
    let load = try await WriteLoad(on: sibling, expiring: false)
    try await middle.follow(sibling.port)
    try await end.waitForLink()
    try await load.proceed()
    try await load.stop()
    try await ServerProcess.expectEqual([sibling, middle, end])
    #expect(try await sibling.info("stats")["sync_full"] == "0", "\(sibling.log)")
    let stats = try await middle.info("stats")
    #expect(stats["sync_full"] == "1", "\(middle.log)")
    #expect(stats["sync_partial_ok"] == "1")
    try await ServerProcess.kill([sibling, middle, end])
  }

  @Test(arguments: ReplicationPair.mixed)
  func `in a chain, the end keeps its data when the head changes and the middle is promoted`(pair: ReplicationPair)
    async throws
  {
    let head = try await ServerProcess.start(pair.primary)
    let middle = try await ServerProcess.start(pair.replica, configuration: ["repl-backlog-size 64mb"])
    try await middle.follow(head.port)
    let end = try await ServerProcess.start(pair.primary)
    try await end.follow(middle.port)
    try await Self.load(head)
    try await ServerProcess.expectEqual([head, middle, end])
    try await head.kill()
    #expect(try await middle.ask("REPLICAOF", "NO", "ONE").isError == false)
    let next = try await WriteLoad(on: middle, expiring: false)
    try await end.waitForLink()
    try await next.proceed()
    try await next.stop()
    try await ServerProcess.expectEqual([middle, end])
    let stats = try await middle.info("stats")
    #expect(stats["sync_full"] == "1", "\(middle.log)")
    #expect(stats["sync_partial_ok"] == "1")
    #expect(try await end.info()["master_link_status"] == "up")
    try await ServerProcess.kill([middle, end])
  }

  @Test(arguments: ReplicationPair.withTern)
  func `FAILOVER hands the role over without a lost write, and can be aborted`(pair: ReplicationPair) async throws {
    let primary = try await ServerProcess.start(pair.primary)
    let replica = try await ServerProcess.start(pair.replica)
    try await replica.follow(primary.port)
    #expect(try await primary.ask("FAILOVER", "ABORT") == .error(Array("ERR No failover in progress.".utf8)))
    // No replica can catch up while it is suspended: writers wait until the failover is cancelled.
    replica.signal(19)
    _ = try await primary.ask("SET", "behind", "1")
    #expect(try await primary.ask("FAILOVER").isError == false)
    #expect(try await primary.info()["master_failover_state"] == "waiting-for-sync")
    #expect(try await primary.ask("FAILOVER", "ABORT").isError == false)
    #expect(try await primary.ask("SET", "goes", "on").isError == false)
    // After the timeout it is cancelled.
    #expect(try await primary.ask("FAILOVER", "TIMEOUT", "300").isError == false)
    try await primary.waitForInfo("master_failover_state", "no-failover")
    #expect(try await primary.info()["role"] == "master")
    replica.signal(18)
    let load = try await WriteLoad(on: primary, expiring: false)
    try await load.proceed()
    try await load.stop()
    #expect(
      try await primary.ask("FAILOVER", "TO", "127.0.0.1", "\(replica.port)", "TIMEOUT", "10000").isError == false)
    try await primary.waitForInfo("role", "slave")
    try await replica.waitForInfo("role", "master")
    try await primary.waitForLink()
    #expect(try await replica.ask("SET", "new", "primary").isError == false)
    try await ServerProcess.expectEqual([replica, primary])
    #expect(try await replica.info("stats")["sync_full"] == "0")
    try await ServerProcess.kill([replica, primary])
  }

  @Test(arguments: ReplicationPair.withTern)
  func
    `FAILOVER with FORCE accepts a lagging replica, with ABORT the primary stays, without TO any replica takes over`(
      pair: ReplicationPair
    ) async throws
  {
    let primary = try await ServerProcess.start(pair.primary)
    let replica = try await ServerProcess.start(pair.replica)
    try await replica.follow(primary.port)
    try await Self.load(primary)
    #expect(try await primary.ask("WAIT", "1", "10000") == .integer(1))
    let force = ["FAILOVER", "TO", "127.0.0.1", "\(replica.port)", "FORCE", "TIMEOUT", "200"]
    // The target of the failover does not answer, so the primary takes its role back.
    replica.signal(SIGSTOP)
    _ = try await primary.ask("SET", "kept", "1")
    #expect(try await primary.ask(force).isError == false)
    try await primary.waitForInfo("master_failover_state", "failover-in-progress")
    #expect(try await primary.ask("FAILOVER", "ABORT").isError == false)
    #expect(try await primary.info()["role"] == "master")
    #expect(try await primary.ask("SET", "goes", "on").isError == false)
    replica.signal(SIGCONT)
    try await replica.waitForLink()
    try await ServerProcess.expectEqual([primary, replica])
    #expect(try await replica.ask("GET", "kept").text == "1")
    // FORCE would lose the writes that the replica does not have: the old primary takes over the new one's data.
    replica.signal(SIGSTOP)
    _ = try await primary.ask("SET", "late", "1")
    #expect(try await primary.ask(force).isError == false)
    try await primary.waitForInfo("master_failover_state", "failover-in-progress")
    replica.signal(SIGCONT)
    try await replica.waitForInfo("role", "master")
    try await primary.waitForLink()
    try await Self.load(replica)
    try await ServerProcess.expectEqual([replica, primary])
    // And back, whichever server that is.
    #expect(try await replica.ask("FAILOVER").isError == false)
    try await replica.waitForInfo("role", "slave")
    try await primary.waitForInfo("role", "master")
    try await replica.waitForLink()
    try await Self.load(primary)
    try await ServerProcess.expectEqual([primary, replica])
    try await ServerProcess.kill([replica, primary])
  }
}
