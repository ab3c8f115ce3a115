import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Every setting of replication, between this server and the real one.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct ReplicationSettingsTests {
  @Test(arguments: ReplicationPair.withTern)
  func `a replica announces its address, port, priority and that it wants no clients`(pair: ReplicationPair)
    async throws
  {
    let primary = try await ServerProcess.start(pair.primary)
    let replica = try await ServerProcess.start(
      pair.replica,
      configuration: [
        "replicaof 127.0.0.1 \(primary.port)", "replica-announce-ip 10.1.2.3", "replica-announce-port 7777",
        "replica-priority 42",
        "replica-announced no",
      ])
    try await replica.waitForLink()
    let seen = try await primary.info()
    #expect(seen["slave0"].hasPrefix("ip=10.1.2.3,port=7777,"), "\(seen.text)")
    let own = try await replica.info()
    #expect(own["slave_priority"] == "42")
    #expect(own["replica_announced"] == "0")
    try await ServerProcess.kill([replica, primary])
  }

  @Test(arguments: ServerProgram.allCases)
  func `enough waiting replicas end repl-diskless-sync-delay, and share one snapshot`(replica program: ServerProgram)
    async throws
  {
    let primary = try await ServerProcess.start(
      .tern, configuration: ["repl-diskless-sync-delay 600", "repl-diskless-sync-max-replicas 2"])
    let lines = ["replicaof 127.0.0.1 \(primary.port)"]
    let one = try await ServerProcess.start(program, configuration: lines)
    try await primary.waitForLog("Delay next BGSAVE for diskless SYNC")
    #expect(try await one.info()["master_link_status"] == "down")
    let two = try await ServerProcess.start(program, configuration: lines)
    for server in [one, two] { try await server.waitForLink() }
    #expect(primary.log.components(separatedBy: "Background RDB transfer started").count == 2)
    try await ServerProcess.kill([one, two, primary])
  }

  @Test(arguments: ["disabled", "on-empty-db", "swapdb"], [ServerProgram.redis, .tern])
  func `whatever repl-diskless-load says, readers see the old data or the new`(
    mode: String, primary program: ServerProgram
  ) async throws {
    let primary = try await ServerProcess.start(program, configuration: ["rdb-key-save-delay 300"])
    try await ReplicationDiskTests.write(primary, 3000, bytes: 20)
    let replica = try await ServerProcess.start(.tern, configuration: ["repl-diskless-load \(mode)"])
    let connection = try await replica.connect()
    for number in 0..<50 { _ = try await connection.command("SET", "old:\(number)", "1") }
    _ = try await connection.command("REPLICAOF", "127.0.0.1", "\(primary.port)")
    var sizes: Set<Int64> = []
    var loads: Set<String> = []
    try await replica.wait("the link", within: .seconds(30)) {
      sizes.insert(try await connection.command("DBSIZE").integerValue ?? -1)
      let info = try await replica.info("persistence")
      loads.formUnion(["loading", "async_loading"].filter { info[$0] == "1" })
      return try await replica.info()["master_link_status"] == "up" ? nil : "down"
    }
    sizes.insert(try await connection.command("DBSIZE").integerValue ?? -1)
    // On a busy machine the first question may come after the new data have replaced the old.
    #expect(sizes.isSubset(of: [50, 3000]) && sizes.contains(3000), "\(sizes)")
    // As in Redis, `swapdb` shows the old data only if they are of the same history.
    #expect(loads.isSubset(of: [mode == "swapdb" ? "loading" : "async_loading"]), "\(loads)")
    try await ServerProcess.expectEqual([primary, replica])
    try await ServerProcess.kill([replica, primary])
  }

  @Test func `a full sync that breaks off leaves the old data to readers`() async throws {
    let primary = try await ServerProcess.start(.redis, configuration: ["rdb-key-save-delay 3000"])
    try await ReplicationDiskTests.write(primary, 3000, bytes: 20)
    let replica = try await ServerProcess.start(.tern)
    _ = try await replica.ask("SET", "old", "1")
    _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
    try await replica.waitForInfo("async_loading", "1", section: "persistence")
    try await primary.kill()
    try await replica.waitForInfo("async_loading", "0", section: "persistence")
    #expect(try await replica.ask("GET", "old").text == "1")
    #expect(try await replica.ask("DBSIZE") == .integer(1))
    try await ServerProcess.kill([replica])
  }

  @Test(arguments: ReplicationPair.withTern)
  func `the backlog is freed after repl-backlog-ttl, and writes wait for min-replicas-to-write`(pair: ReplicationPair)
    async throws
  {
    let primary = try await ServerProcess.start(
      pair.primary, configuration: ["repl-backlog-ttl 1", "min-replicas-to-write 1", "min-replicas-max-lag 2"])
    let refused = try await primary.ask("SET", "a", "1")
    #expect(refused.text?.contains("NOREPLICAS") == true)
    let replica = try await ServerProcess.start(pair.replica, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    try await replica.waitForLink()
    try await primary.wait("a good replica that counts", within: .seconds(20)) {
      let reply = try await primary.ask("SET", "a", "1")
      return reply.isError ? reply.text ?? "" : nil
    }
    replica.signal(19)
    try await primary.waitForInfo("min_slaves_good_slaves", "0")
    try await primary.wait("a refusal", within: .seconds(5)) {
      try await primary.ask("SET", "a", "2").text?.contains("NOREPLICAS") == true ? nil : "taken"
    }
    try await replica.kill()
    try await primary.waitForInfo("repl_backlog_active", "0")
    #expect(primary.log.contains("Replication backlog freed after 1 seconds without connected replicas."))
    try await ServerProcess.kill([primary])
  }

  @Test(arguments: [ReplicationPair(primary: .redis, replica: .tern), ReplicationPair(primary: .tern, replica: .tern)])
  func `stale data are served or not, local writes are taken or not, and stay local`(pair: ReplicationPair) async throws
  {
    let link = try await ReplicationLink.start(
      pair, replica: ["replica-serve-stale-data no", "replica-read-only no"])
    #expect(try await link.replica.ask("SET", "local", "1").isError == false)
    #expect(try await link.primary.ask("EXISTS", "local") == .integer(0))
    let before = try await link.replica.info()["master_repl_offset"]
    #expect(try await link.replica.ask("SET", "local", "2").isError == false)
    let after = try await link.replica.info()
    #expect(after["slave_read_only"] == "0")
    #expect((Int(after["master_repl_offset"]) ?? 0) - (Int(before) ?? 0) < 60, "nothing but keepalives")
    // The primary sends no DEL for keys that it does not know.
    for command in [
      ["SET", "short", "1", "PX", "100"], ["COPY", "short", "copied", "DB", "3"], ["SADD", "set", "a"],
      ["PEXPIRE", "set", "50"],
    ] {
      #expect(try await link.replica.ask(command).isError == false)
    }
    try await link.replica.wait("the end of what expired", within: .seconds(20)) {
      let sizes = [try await link.replica.ask("DBSIZE"), try await link.replica.ask("DBSIZE", database: 3)]
      return sizes == [.integer(1), .integer(0)] ? nil : "\(sizes)"
    }
    link.proxy.shut()
    try await link.replica.waitForInfo("master_link_status", "down")
    let stale = try await link.replica.ask("GET", "local")
    #expect(
      stale == .error(Array("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.".utf8)))
    #expect(try await link.replica.ask("CONFIG", "SET", "replica-serve-stale-data", "yes").isError == false)
    #expect(try await link.replica.ask("GET", "local").text == "2")
    try await link.end()
  }

  @Test(arguments: ReplicationPair.withTern)
  func `with repl-disable-tcp-nodelay on both ends, the stream still arrives`(pair: ReplicationPair) async throws {
    let lines = ["repl-disable-tcp-nodelay yes"]
    let link = try await ReplicationLink.start(pair, primary: lines, replica: lines)
    for server in link.servers {
      let value = try await server.ask("CONFIG", "GET", "repl-disable-tcp-nodelay").elements?.last?.text
      #expect(value == "yes")
    }
    let load = try await WriteLoad(on: link.primary)
    try await load.proceed()
    try await load.stop()
    #expect(try await link.primary.ask("WAIT", "1", "10000") == .integer(1))
    try await ServerProcess.expectEqual(link.servers)
    try await link.end()
  }

  @Test(arguments: ReplicationPair.withTern)
  func `a larger backlog keeps data that a smaller one would have lost`(pair: ReplicationPair) async throws {
    let link = try await ReplicationLink.start(
      pair, primary: ["repl-backlog-size 16kb", "repl-ping-replica-period 3600"])
    #expect(try await link.primary.info()["repl_backlog_size"] == "16384")
    #expect(try await link.primary.ask("CONFIG", "SET", "repl-backlog-size", "8mb").isError == false)
    #expect(try await link.primary.info()["repl_backlog_size"] == "8388608")
    link.proxy.shut()
    try await link.primary.waitForInfo("connected_slaves", "0")
    try await ReplicationDiskTests.write(link.primary, 500)
    link.proxy.open()
    try await link.waitForCount("sync_partial_ok", 1)
    try await ServerProcess.expectEqual(link.servers)
    #expect(try await link.primary.info("stats")["sync_full"] == "1")
    try await link.end()
  }

  @Test(arguments: ReplicationPair.withTern)
  func `a replica leaves evicting to its primary, unless replica-ignore-maxmemory is off`(pair: ReplicationPair)
    async throws
  {
    let primary = try await ServerProcess.start(pair.primary, configuration: ["maxmemory-policy allkeys-random"])
    let replica = try await ServerProcess.start(
      pair.replica,
      configuration: ["replicaof 127.0.0.1 \(primary.port)", "maxmemory 3mb", "maxmemory-policy allkeys-random"])
    try await replica.waitForLink()
    try await ReplicationDiskTests.write(primary, 3000, bytes: 4000)
    try await ServerProcess.expectEqual([primary, replica])
    #expect(try await replica.ask("DBSIZE") == .integer(3000))
    #expect(try await replica.info("stats")["evicted_keys"] == "0")
    // Keys that the primary evicts disappear everywhere, while clients write.
    #expect(try await primary.ask("CONFIG", "SET", "maxmemory", "6mb").isError == false)
    let load = try await WriteLoad(on: primary)
    try await primary.wait("evictions", within: .seconds(20)) {
      let evicted = Int(try await primary.info("stats")["evicted_keys"]) ?? 0
      return evicted > 500 ? nil : "\(evicted)"
    }
    try await load.stop()
    // At the limit, even the buffers of a query may cause the next eviction.
    #expect(try await primary.ask("CONFIG", "SET", "maxmemory", "0").isError == false)
    try await ServerProcess.expectEqual([primary, replica])
    #expect((try await replica.ask("DBSIZE").integerValue ?? 3000) < 3000)
    #expect(try await replica.info("stats")["evicted_keys"] == "0")
    // A replica that limits its own memory does so: its data differs from the primary's, and the link stays.
    let size = try await primary.ask("DBSIZE")
    #expect(try await replica.ask("CONFIG", "SET", "replica-ignore-maxmemory", "no").isError == false)
    _ = try await primary.ask("SET", "one", "more")
    try await replica.wait("evictions of its own", within: .seconds(20)) {
      try await replica.info("stats")["evicted_keys"] == "0" ? "none" : nil
    }
    #expect(try await primary.info()["connected_slaves"] == "1")
    #expect((try await primary.ask("DBSIZE").integerValue ?? 0) >= (size.integerValue ?? 1))
    #expect(try await replica.info()["master_link_status"] == "up")
    try await ServerProcess.kill([replica, primary])
  }

  @Test(arguments: ReplicationPair.withTern)
  func `blocking commands and transactions are replicated by their effects, and WAIT counts exactly`(
    pair: ReplicationPair
  ) async throws {
    let primary = try await ServerProcess.start(pair.primary)
    let one = try await ServerProcess.start(pair.replica, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    let two = try await ServerProcess.start(pair.replica, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    for server in [one, two] { try await server.waitForLink() }
    let blocked = try await primary.connect(commandTimeout: .seconds(20))
    async let popped = blocked.command("BLPOP", "queue", "10")
    async let moved = primary.connect(commandTimeout: .seconds(20)).command(
      "BLMOVE", "from", "to", "LEFT", "RIGHT", "10")
    async let least = primary.connect(commandTimeout: .seconds(20)).command("BZPOPMIN", "scores", "10")
    #expect(try await primary.ask("XGROUP", "CREATE", "stream", "group", "$", "MKSTREAM").isError == false)
    async let read = primary.connect(commandTimeout: .seconds(20))
      .command("XREADGROUP", "GROUP", "group", "me", "BLOCK", "10000", "STREAMS", "stream", ">")
    try await primary.waitForInfo("blocked_clients", "4", section: "clients")
    let connection = try await primary.connect(commandTimeout: .seconds(20))
    _ = try await connection.command("MULTI")
    for command in [
      ["RPUSH", "queue", "a", "b"], ["SPOP", "none"], ["INCR", "n"], ["RPUSH", "from", "x"],
      ["ZADD", "scores", "1", "a", "2", "b"],
      ["XADD", "stream", "*", "field", "1"],
    ] {
      _ = try await connection.pipeline([command])
    }
    _ = try await connection.command("EXEC")
    #expect(try await popped.elements?.count == 2)
    #expect(try await moved.text == "x")
    #expect(try await least.elements?.dropFirst().first?.text == "a")
    #expect(try await read.elements?.count == 1)
    // The effects of a script, not the script.
    if pair.primary == .redis {
      let script =
        """
        for i = 1, 9 do redis.call('SADD', 'made', i) end; redis.call('SPOP', 'made', 3); return \
        redis.call('INCR', 'n')
        """
      #expect(try await connection.command("EVAL", script, "0") == .integer(2))
    }
    #expect(try await connection.command("WAIT", "2", "10000") == .integer(2))
    two.signal(19)
    _ = try await connection.command("INCR", "n")
    #expect(try await connection.command("WAIT", "1", "10000") == .integer(1))
    #expect(try await connection.command("WAIT", "2", "1000") == .integer(1))
    two.signal(18)
    #expect(try await connection.command("WAIT", "2", "10000") == .integer(2))
    try await ServerProcess.expectEqual([primary, one, two])
    for server in [one, two] { #expect(try await server.info("stats")["unexpected_error_replies"] == "0") }
    // A pending entry of the group is one there, too.
    #expect(try await one.ask("XPENDING", "stream", "group").elements?.first == .integer(1))
    try await ServerProcess.kill([one, two, primary])
  }
}
