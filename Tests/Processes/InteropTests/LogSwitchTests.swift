import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Switching the append-only file on never ends in an empty server.
@Suite(.long, .timeLimit(.minutes(5))) struct LogSwitchTests {
  @Test func `INFO shows the rewrite as soon as CONFIG SET is answered`() async throws {
    var server: ServerProcess = try await ServerProcess.start(.tern, configuration: ["save ''"])
    let connection: RedisConnection = try await server.connect(commandTimeout: .seconds(60))
    let replies: [RESPValue] = try await connection.pipeline([
      ["DEBUG", "POPULATE", "100000"], ["CONFIG", "SET", "appendonly", "yes"], ["INFO", "persistence"],
    ])
    var info: InfoFields = InfoFields(replies.last?.text ?? "")
    #expect(info["aof_enabled"] == "1" && info["aof_rewrite_in_progress"] == "1")
    while info["aof_rewrite_in_progress"] != "0" || info["aof_rewrite_scheduled"] != "0" {
      info = try await server.info("persistence")
    }
    try await server.kill()
    server = try await server.restarted(configuration: ["appendonly yes"])
    #expect(try await server.ask("DBSIZE") == .integer(100_000))
    try await server.kill()
  }

  @Test func `a server without a log begins it with its RDB file`() async throws {
    var server: ServerProcess = try await ServerProcess.start(.tern, configuration: ["save ''"])
    _ = try await server.ask("SET", "old", "1")
    _ = try await server.ask("SAVE")
    for count: Int64 in [1, 2] {
      try await server.kill()
      server = try await server.restarted(configuration: ["appendonly yes", "appendfsync always"])
      #expect(try await server.ask("DBSIZE") == .integer(count))
      _ = try await server.ask("SET", "new", "1")
    }
    try await server.kill()
  }
}
