import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Processes that use each other's files, and WAITAOF between them.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct DurabilityTests {
  @Test func `a server on the files of another is refused with its pid, and kill -9 leaves nothing in the way`()
    async throws
  {
    let first = try await ServerProcess.start(.tern, configuration: ["appendonly yes", "appendfsync always"])
    _ = try await first.ask("SET", "a", "1")
    let failure = try await #require(throws: TestFailure.self) {
      try await ServerProcess.start(.tern, configuration: ["appendonly yes"], in: first.directory)
    }
    #expect(failure.description.contains("is in use by the process with pid \(first.pid)"), "\(failure)")
    #expect(try await first.ask("SET", "b", "1") == .simpleString(Array("OK".utf8)))
    try await first.kill()
    let redis = try await first.restarted(as: .redis)
    #expect(try await redis.ask("DBSIZE") == .integer(2))
    try await redis.kill()
    let again = try await first.restarted()
    #expect(try await again.ask("DBSIZE") == .integer(2))
    try await again.kill()
  }

  @Test(arguments: ["everysec", "no"])
  func `acknowledged writes survive kill -9, synced or not`(policy: String) async throws {
    var server = try await ServerProcess.start(.tern, configuration: ["appendonly yes", "appendfsync \(policy)"])
    let keys: [String] = ["a", "b", "c", "d", "e", "f"]
    for round in 1...8 {
      let counts = try await withThrowingTaskGroup(of: (key: String, answered: Int64).self) { group in
        for key in keys {
          let connection = try await server.connect(commandTimeout: .seconds(20))
          group.addTask {
            var answered: Int64 = 0
            while let count = try? await connection.command("INCR", key).integerValue { answered = count }
            return (key, answered)
          }
        }
        try await server.waitForGrowth(of: keys, by: 100)
        try await server.kill()
        return try await group.reduce(into: [:]) { $0[$1.key] = $1.answered }
      }
      let log = server.log
      server = try await server.restarted()
      for (key, answered) in counts {
        #expect(answered > 0)
        let found = try await server.ask("GET", key).text.flatMap { Int64($0) } ?? 0
        // A disk that makes writes wait is the one excuse, and the log has to name it.
        #expect(found >= answered || log.contains("replies are sent before their writes"), "round \(round), \(key)")
      }
    }
    try await server.kill()
  }

  @Test func `without a directory that can be used the start is refused with the reason`() async throws {
    let directory = try TemporaryDirectory()
    // A directory in its place cannot be opened as a file, by root either.
    let lock = directory.file(".appendonlydir.appendonly.aof.lock")
    try FileManager.default.createDirectory(atPath: lock, withIntermediateDirectories: false)
    let failure = try await #require(throws: TestFailure.self) {
      try await ServerProcess.start(.tern, configuration: ["appendonly yes"], in: directory)
    }
    let text = failure.description
    #expect(text.contains("Cannot use the data directory ") && text.contains(": Is a directory"), "\(failure)")
  }

  @Test func `WAITAOF counts the file here and those of replicas`() async throws {
    let primary = try await ServerProcess.start(.tern, configuration: ["appendonly yes", "appendfsync always"])
    let replica = try await ServerProcess.start(.tern, configuration: ["appendonly yes", "appendfsync no"])
    let silent = try await ServerProcess.start(.redis, configuration: ["appendonly yes", "appendfsync always"])
    try await replica.follow(primary.port)
    try await silent.follow(primary.port)
    // The file that follows the full sync is synced whatever `appendfsync` is, so it must not contain the write.
    for field in ["aof_rewrite_scheduled", "aof_rewrite_in_progress"] {
      try await replica.waitForInfo(field, "0", section: "persistence")
    }
    let client = try await primary.connect(commandTimeout: .seconds(20))
    _ = try await client.command("INCR", "a")
    // Nothing is synced there, and Redis 7.0 does not report it.
    #expect(try await client.command("WAITAOF", "0", "1", "100").elements == [.integer(1), .integer(0)])
    _ = try await replica.ask("CONFIG", "SET", "appendfsync", "everysec")
    #expect(try await client.command("WAITAOF", "1", "1", "10000").elements == [.integer(1), .integer(1)])
    _ = try await replica.ask("CONFIG", "SET", "appendfsync", "always")
    _ = try await client.command("INCR", "a")
    #expect(try await client.command("WAITAOF", "1", "1", "10000").elements == [.integer(1), .integer(1)])
    // Both count for WAIT.
    #expect(try await client.command("WAIT", "2", "10000") == .integer(2))
    // The file is closed in the background, with a last sync that must not contain the write.
    _ = try await replica.ask("CONFIG", "SET", "appendonly", "no")
    try await waitUntil("the file is closed") { try await replica.info("persistence")["aof_current_size"].isEmpty }
    _ = try await client.command("INCR", "a")
    #expect(try await client.command("WAITAOF", "0", "1", "100").elements == [.integer(1), .integer(0)])
    _ = try await replica.ask("CONFIG", "SET", "appendonly", "yes")
    #expect(try await client.command("WAITAOF", "1", "1", "10000").elements == [.integer(1), .integer(1)])
    // The same through a chain that is interrupted and recovers with a full sync.
    _ = try await replica.ask("REPLICAOF", "NO", "ONE")
    _ = try await replica.ask("SET", "own", "1")
    _ = try await client.command("INCR", "a")
    try await replica.follow(primary.port)
    #expect(try await client.command("WAITAOF", "1", "1", "20000").elements == [.integer(1), .integer(1)])
    try await ServerProcess.kill([primary, replica, silent])
  }
}
