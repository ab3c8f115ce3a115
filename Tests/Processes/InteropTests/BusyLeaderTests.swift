import Foundation
import SampleSupport
import Synchronization
import TernEngine
import TestSupport
import Testing

@testable import Tern

/// Real processes tell a leader that works from one that hangs.
@Suite(.long, .timeLimit(.minutes(5))) struct BusyLeaderTests {
  @Test func `a long script sees that a replica has gone`() async throws {
    let primary = try await ServerProcess.start(
      .tern, configuration: ["busy-reply-threshold 10", "tern-script-time-limit 60000"])
    let replica = try await ServerProcess.start(.tern)
    try await replica.follow(primary.port)
    let connection = try await primary.connect(commandTimeout: .seconds(90))
    let script = "repeat until redis.call('INFO', 'replication'):find('connected_slaves:0') return 'alone'"
    async let replies = connection.pipeline([["EVAL", script, "0"]])
    try await primary.wait("a busy script", within: .seconds(30)) {
      try await primary.ask("PING").isError ? nil : "it answers"
    }
    try await replica.kill()
    #expect(try await replies.first?.text == "alone")
    try await primary.kill()
  }

  static func startCluster(_ lines: [String]) async throws -> (leader: ServerProcess, followers: [ServerProcess]) {
    let first = try FreePorts.consecutive(3)
    let join = "tern-join " + (0..<3).map { "127.0.0.1:\(first + $0)" }.joined(separator: " ")
    var nodes: [ServerProcess] = []
    for port in first..<first + 3 {
      nodes.append(try await ServerProcess.start(.tern, configuration: [join, "appendonly yes"] + lines, port: port))
    }
    var leader: ServerProcess?
    try await nodes[0].wait("a cluster", within: .seconds(60)) {
      for node in nodes {
        if case let reply = try await node.ask("TERN", "READY", "STRICT"), reply.isError { return reply.text }
        if try await node.info()["tern_state"] == "leader" { leader = node }
      }
      return leader == nil ? "no leader" : nil
    }
    for node in nodes { #expect(try await node.ask("CONFIG", "SET", "tern-forward", "yes").text == "OK") }
    return (try #require(leader), nodes.filter { $0 !== leader })
  }

  @Test func `an endless script is undone at its limit, and the leader stays`() async throws {
    let (leader, followers) = try await Self.startCluster([
      "tern-script-time-limit 4000", "tern-quorum-timeout 2500", "busy-reply-threshold 500",
    ])
    let epoch = try await leader.info()["tern_epoch"]
    let client = try await followers[0].connect(commandTimeout: .seconds(60))
    let reply = try await client.send("EVAL", "redis.call('SET', 'k', 'v') while true do end", "0")
    #expect(reply.text?.contains("tern-script-time-limit") == true, "\(reply)")
    #expect(try await followers[1].ask("EXISTS", "k") == .integer(0))
    #expect(try await leader.info()["tern_epoch"] == epoch)
    try await ServerProcess.kill([leader] + followers)
  }

  @Test func `all members read while a transaction holds the leader for longer than its lease`() async throws {
    final class Flags: Sendable { let hasBegun = Atomic(false), mayEnd = Atomic(false) }
    let trio = try await NodeTrio(isFirstKillable: false)
    let leader = try #require(trio[try await trio.leader()])
    try await leader.keyspace.set("k", "committed")
    for node in trio.all {
      try await waitUntil("snapshots") {
        _ = try await node.keyspace.get("k", as: String.self)
        return node.reads.settled(.local) != nil
      }
    }
    try await leader.keyspace.set("other", "commits the first snapshots")
    let flags = Flags()
    defer { flags.mayEnd.store(true, ordering: .relaxed) }
    Thread {
      try? leader.localData.write { db in
        try db.set("k", "open")
        flags.hasBegun.store(true, ordering: .relaxed)
        while !flags.mayEnd.load(ordering: .relaxed) {}
      }
    }.start()
    try await waitUntil("the transaction") { flags.hasBegun.load(ordering: .relaxed) }
    // The ordinary lease must run out, and its renewal only works in real time.
    try await Task.sleep(for: .milliseconds(600))
    for node in trio.all {
      try await waitUntil("a read") {
        (try? await node.keyspace.with(timeLimit: .milliseconds(200)).get("k", as: String.self)) == "committed"
      }
    }
    flags.mayEnd.store(true, ordering: .relaxed)
    try await trio.end()
  }

  @Test func `a leader that hangs without working is replaced`() async throws {
    let (leader, followers) = try await Self.startCluster(["enable-debug-command yes", "tern-script-time-limit 600000"])
    let client = try await leader.connect(commandTimeout: .milliseconds(100))
    _ = try? await client.send("DEBUG", "SLEEP", "600")
    try await followers[0].wait("another leader", within: .seconds(60)) {
      for node in followers where try await node.info()["tern_state"] == "leader" { return nil }
      return "none"
    }
    try await ServerProcess.kill([leader] + followers)
  }

  @Test func `a crashed process counts beside a lost machine`() async throws {
    let (leader, followers) = try await Self.startCluster([])
    #expect(try await leader.ask("SET", "k", "v").text == "OK")
    var survivor = followers[0]
    try await survivor.waitForTrustOnDisk()
    try await ServerProcess.kill([leader, survivor])
    survivor = try await survivor.restarted()
    try await survivor.wait("the value", within: .seconds(60)) {
      (try? await survivor.ask("GET", "k").text) == "v" ? nil : "no leader"
    }
    try await ServerProcess.kill([survivor, followers[1]])
  }
}
