import Foundation
import NIOCore
import NIOPosix
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Many replicas at once, slow ones, and ones that cannot read everything.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct ReplicationAdmissionTests {
  @Test func `full syncs run as many at once as is set, the others wait, and none fails`() async throws {
    let primary = try await ServerProcess.start(
      .tern,
      configuration: [
        "tern-repl-full-syncs-max 1", "repl-ping-replica-period 1", "repl-timeout 3", "rdb-key-save-delay 500",
      ])
    try await ReplicationDiskTests.write(primary, 3000, bytes: 10)
    // On a busy machine, starting a server takes as long as a transfer.
    primary.signal(SIGSTOP)
    var replicas: [ServerProcess] = []
    for program in [ServerProgram.redis, .tern, .redis, .tern] {
      replicas.append(
        try await ServerProcess.start(
          program,
          configuration: ["replicaof 127.0.0.1 \(primary.port)", "repl-timeout 3", "repl-diskless-load disabled"]))
    }
    primary.signal(SIGCONT)
    // Four transfers of 1.5 s in a row take longer than the replicas wait for a silent primary.
    var most = 0
    var waiting = 0
    try await primary.wait("four online replicas", within: .seconds(60)) {
      let tern = try await primary.info("tern")
      most = max(most, Int(tern["sync_full_under_way"]) ?? 0)
      waiting = max(waiting, Int(tern["sync_full_waiting"]) ?? 0)
      let info = try await primary.info()
      return (0..<4).allSatisfy { info["slave\($0)"].contains("state=online") } ? nil : info.text
    }
    #expect(most == 1)
    #expect(waiting >= 2)
    let stats = try await primary.info("stats")
    #expect(stats["sync_full"] == "4", "\(primary.log)")
    #expect(try await primary.info("tern")["sync_full_reason_first_contact"] == "4")
    #expect(primary.log.contains("waits its turn: 1 are under way"))
    // Keepalives would move the offsets while digests are taken.
    _ = try await primary.ask("CONFIG", "SET", "repl-ping-replica-period", "3600", "repl-timeout", "3600")
    for replica in replicas { _ = try await replica.ask("CONFIG", "SET", "repl-timeout", "3600") }
    try await ServerProcess.expectEqual([primary] + replicas)
    try await ServerProcess.kill(replicas + [primary])
  }

  @Test
  func `hashes with expiring fields reach a redis-server 7.0 without the expiry times, and it remains equal otherwise`()
    async throws
  {
    let primary = try await ServerProcess.start(.tern)
    let connection = try await primary.connect()
    for number in 0..<20 {
      _ = try await connection.command("HSET", "hash:\(number)", "keep", "1", "go", "2")
      _ = try await connection.command(
        "HPEXPIRE", "hash:\(number)", number < 10 ? "2500" : "1000000", "FIELDS", "1", "go")
    }
    let redis = try await ServerProcess.start(.redis)
    let tern = try await ServerProcess.start(.tern)
    try await redis.follow(primary.port)
    try await tern.follow(primary.port)
    #expect(redis.isRunning, "\(redis.log)")
    // By now some of them may have expired.
    try await primary.waitForLog("did not load an RDB with hashes whose fields expire")
    try await primary.waitForLog(" hashes have expiring fields, which the replica")
    #expect(try await tern.ask("HPTTL", "hash:15", "FIELDS", "1", "go") != .array([.integer(-1)]))
    #expect(try await redis.ask("HGET", "hash:15", "go").text == "2")
    // Keys that expire on the primary disappear everywhere.
    for server in [redis, tern] {
      try await server.wait("the field to go", within: .seconds(20)) {
        try await server.ask("HEXISTS", "hash:5", "go") == .integer(0) ? nil : "it is there"
      }
      #expect(try await server.ask("HGET", "hash:5", "keep").text == "1")
    }
    try await ServerProcess.kill([redis, tern, primary])
  }

  @Test
  func
    `with back-pressure, writers wait for a slow replica instead of losing it, but not forever for a stuck one`()
    async throws
  {
    let primary = try await ServerProcess.start(
      .tern,
      configuration: [
        "tern-repl-backpressure 1mb", "tern-repl-backpressure-timeout 2000", "repl-backlog-size 16kb",
        "repl-ping-replica-period 3600",
        "client-output-buffer-limit replica 64mb 0 0",
      ])
    let replica = try await ServerProcess.start(.tern, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    try await replica.waitForLink()
    replica.signal(19)
    try await ReplicationDiskTests.write(primary, 6000, bytes: 5000)
    let stuck = try await primary.info("tern")
    #expect(stuck["repl_backpressure_pauses"] == "1", "\(stuck.text)")
    #expect((Int(stuck["repl_backpressure_milliseconds"]) ?? 0) >= 1900)
    #expect(primary.log.contains("they no longer wait for it"), "\(primary.log)")
    replica.signal(18)
    try await ServerProcess.expectEqual([primary, replica])
    #expect(try await primary.info("stats")["sync_full"] == "1")
    try await ServerProcess.kill([replica, primary])
  }

  /// A connection that requests the stream, and reads only on request.
  private static func ask(_ primary: ServerProcess, _ words: [[String]], reads: Bool) async throws -> any Channel {
    let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelOption(.autoRead, value: reads).channelOption(.socketOption(.so_rcvbuf), value: 16 << 10)
      .connect(host: "127.0.0.1", port: primary.port).get()
    for command in words {
      try await channel.writeAndFlush(ByteBuffer(bytes: RESPCommand.encode(command.map { Array($0.utf8) })))
    }
    return channel
  }

  @Test func `replicas that do not read cost the memory of one log together`() async throws {
    let primary = try await ServerProcess.start(
      .tern,
      configuration: [
        "repl-backlog-size 1mb", "client-output-buffer-limit replica 1gb 0 0", "repl-ping-replica-period 3600",
      ])
    _ = try await primary.ask("SET", "a", "1")
    var deaf: [any Channel] = []
    for _ in 0..<6 { deaf.append(try await Self.ask(primary, [["PSYNC", "?", "-1"]], reads: false)) }
    try await primary.waitForInfo("connected_slaves", "6")
    try await primary.wait("six online replicas", within: .seconds(20)) {
      let info = try await primary.info()
      return (0..<6).allSatisfy { info["slave\($0)"].contains("state=online") } ? nil : info.text
    }
    let before = try await primary.residentMegabytes()
    let connection = try await primary.connect(commandTimeout: .seconds(20))
    let value = String(repeating: "x", count: 100_000)
    for start in 0..<60 {
      _ = try await connection.pipeline((0..<10).map { ["SET", "key:\($0)", "\(start)" + value] })
    }
    let behind = 60
    // INFO shows values that were measured a moment ago.
    try await primary.wait("a new measurement", within: .seconds(20)) {
      try await primary.residentMegabytes() - before >= behind / 2 ? nil : "too little memory"
    }
    let grown = try await primary.residentMegabytes() - before
    #expect(grown < behind * 2, "\(grown) MB for \(behind) MB of log that six replicas have yet to read")
    #expect(try await primary.info()["connected_slaves"] == "6")
    for channel in deaf { try await channel.close() }
    // Unneeded data is freed.
    try await primary.waitForInfo("connected_slaves", "0")
    try await primary.wait("a backlog of its size", within: .seconds(20)) {
      let length = Int(try await primary.info()["repl_backlog_histlen"]) ?? .max
      return length < 4 << 20 ? nil : "\(length)"
    }
    try await ServerProcess.kill([primary])
  }

  @Test func `the log and INFO name the reason of each full sync`() async throws {
    let primary = try await ServerProcess.start(.tern, configuration: ["repl-backlog-size 16kb"])
    let replica = try await ServerProcess.start(.redis)
    try await replica.follow(primary.port)
    let id = try await primary.info()["master_replid"]
    try await replica.kill()
    try await ReplicationDiskTests.write(primary, 300)
    let end = Int(try await primary.info()["master_repl_offset"]) ?? 0
    let requests: [(String, [String], String)] = [
      ("unknown_id", ["PSYNC", String(repeating: "b", count: 40), "1"], "Replication ID mismatch"),
      (
        "offset_too_old", ["PSYNC", id, "1"],
        "bytes too old; 'repl-backlog-size' (now 16384) would have had to be that much larger"
      ),
      ("offset_in_the_future", ["PSYNC", id, "\(end + 500)"], "the log ends with byte \(end)"),
      ("forced", ["SYNC"], "is forced: it sent SYNC"),
      ("first_contact", ["PSYNC", "?", "-1"], "Full resync requested by replica 127.0.0.1:7007"),
    ]
    for (number, (kind, request, words)) in requests.enumerated() {
      let before = Int(try await primary.info("tern")["sync_full_reason_\(kind)"]) ?? -1
      let introduction = [["REPLCONF", "listening-port", "7007"]]
      let channel = try await Self.ask(primary, introduction, reads: true)
      // The answer to it must be on its way before PSYNC is.
      try await Task.sleep(for: .milliseconds(50))
      try await channel.writeAndFlush(ByteBuffer(bytes: RESPCommand.encode(request.map { Array($0.utf8) })))
      try await primary.waitForLog(words)
      try await primary.waitForInfo("sync_full", "\(number + 2)", section: "stats")
      let tern = try await primary.info("tern")
      #expect(tern["sync_full_reason_\(kind)"] == "\(before + 1)")
      #expect(tern["sync_full_last_reason"].hasPrefix("127.0.0.1:7007: "), "\(tern.text)")
      try await channel.close()
    }
    try await ServerProcess.kill([primary])
  }
}
