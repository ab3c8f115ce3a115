import Foundation
import TestSupport
import Testing

@Suite struct RedisProgramTests {
  @Test func `a variable of the environment chooses the server, and the sentinel with it`() throws {
    #expect(try RedisProgram.server.path(in: ["TERN_REDIS_SERVER": "/bin/sh", "PATH": "/nowhere"]) == "/bin/sh")
    #expect(try RedisProgram.sentinel.path(in: ["TERN_REDIS_SERVER": "/bin/sh"]) == "/bin/sh")
    #expect(
      try RedisProgram.sentinel.path(in: ["TERN_REDIS_SERVER": "/bin/sh", "TERN_REDIS_SENTINEL": "/bin/cat"])
        == "/bin/cat")
    // Never the installed one instead: the run would prove nothing about the chosen one.
    #expect(throws: RedisProgram.Missing.self) {
      try RedisProgram.server.path(in: ["TERN_REDIS_SERVER": "/no/such/server"])
    }
  }

  @Test(arguments: [
    ("Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64", "redis 7.0", false),
    ("Redis server v=8.2.3 sha=b5d43ceb:0 malloc=jemalloc-5.3.0", "redis 8.2", true),
    ("Valkey server v=9.1.2 sha=00000000:1 malloc=libc bits=64", "valkey 9.1", false),
  ])
  func `the release is the one that the server reports`(line: String, release: String, hasFieldExpiry: Bool) throws {
    let read = try #require(ServerRelease(versionLine: line))
    #expect(read.description == release)
    #expect(read.isAtLeast(redis: (7, 4)) == hasFieldExpiry)
    #expect(read.isAtLeast(redis: (7, 0)))
  }

  /// `Tests/run.sh` skips tests by these names. A renamed test would run, and a removed one would go unnoticed.
  @Test func `the tests that other servers cannot pass exist, and have a reason`() throws {
    let text = try String(contentsOfFile: Repository.path("Tests/README.md"), encoding: .utf8)
    let rows = text.split(separator: "\n").filter { $0.hasPrefix("| Redis") || $0.hasPrefix("| Valkey") }
    #expect(!rows.isEmpty)
    let files = try FileManager.default.subpathsOfDirectory(atPath: Repository.path("Tests"))
    for row in rows {
      let cells = row.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
      try #require(cells.count == 3, "\(row)")
      let name = cells[1].replacing("`", with: "").split(separator: ".").last.map(String.init) ?? ""
      #expect(files.contains { $0.hasSuffix("/\(name).swift") }, "\(row)")
      #expect(!cells[2].isEmpty, "\(row)")
    }
  }
}
