import Foundation
import TernEngine
import TestSupport
import Testing

@testable import TernNode

/// Uses each of the rules for common roles in the article on users, and checks what it allows.
struct AccessRoleTests {
  private static let lines: [String: String] = {
    let article = Repository.root.appending(path: "Sources/Tern/Tern.docc/HowTo/Access.md")
    let rows = ((try? String(contentsOf: article, encoding: .utf8)) ?? "").split(separator: "\n").filter {
      $0.contains("| `user ")
    }
    let pairs = rows.map { row in
      let line = row.components(separatedBy: "`").first { $0.hasPrefix("user ") }?.replacing("\\|", with: "|") ?? ""
      return (String(line.split(separator: " ")[1]), String(line))
    }
    return Dictionary(pairs) { first, _ in first }
  }()

  @Test(arguments: [
    (
      "app", ["GET app:1", "SET app:1 v", "MULTI", "SUBSCRIBE app:news", "PING"],
      ["GET other", "KEYS *", "FLUSHALL", "CONFIG GET x", "PUBLISH x y"]
    ),
    (
      "dashboard", ["GET any", "SCAN 0", "INFO", "CLIENT ID"], ["SET any v", "KEYS *", "CLIENT KILL x", "CONFIG GET x"]
    ),
    (
      "exporter", ["INFO", "CONFIG GET x", "CLIENT LIST", "SLOWLOG GET", "LATENCY LATEST"],
      ["GET any", "CONFIG SET x y", "SLOWLOG RESET"]
    ),
    ("replica", ["PING", "REPLCONF capa eof", "PSYNC ? -1"], ["GET any", "REPLICAOF no one"]),
    (
      "sentinel",
      [
        "PING", "INFO", "PUBLISH __sentinel__:hello x", "SLAVEOF no one", "CONFIG REWRITE", "CLIENT KILL TYPE normal",
        "MULTI",
      ],
      ["GET any", "CONFIG SET x y", "SHUTDOWN"]
    ),
    ("backup", ["SYNC", "REPLCONF capa eof"], ["GET any", "SAVE"]),
  ])
  func `a role may do its work and no more`(name: String, allowed: [String], refused: [String]) throws {
    let line = try #require(Self.lines[name])
    let configuration = try Configuration.parse(Array(line.utf8), environment: ConfigurationEnvironment())
    #expect(configuration.unkeptPromise == nil)
    let node = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "a", count: 40)),
      random: SplitMix64(seed: 1), now: 1,
      monotonicNanoseconds: { 0 })
    let session = try node.openSession(address: "127.0.0.1:1", localAddress: "127.0.0.1:2", now: 1).get()
    func answer(_ command: String) -> String {
      let words = ["ACL", "DRYRUN", name] + command.split(separator: " ").map(String.init)
      session.reply.removeAll()
      _ = RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { node.receive(session, $0, now: 1) }
      return String(decoding: session.reply.bytes, as: UTF8.self)
    }
    for command in allowed { #expect(answer(command) == "+OK\r\n", "\(command)") }
    for command in refused { #expect(answer(command).contains("User \(name) has no permissions"), "\(command)") }
  }

  @Test func `each line of the article is asked`() {
    #expect(Self.lines.keys.sorted() == ["app", "backup", "dashboard", "exporter", "replica", "sentinel"])
  }
}
