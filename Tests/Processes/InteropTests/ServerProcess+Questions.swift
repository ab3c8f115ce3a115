import Foundation
import SampleSupport
import TernEngine
import TestSupport

extension ServerProcess {
  /// Sends one command on a new connection. Errors of the server are replies.
  func ask(_ words: String..., database: Int = 0) async throws -> RESPValue { try await ask(words, database: database) }

  func ask(_ words: [String], database: Int = 0) async throws -> RESPValue {
    let replies = try await connect(commandTimeout: .seconds(20)).pipeline([["SELECT", "\(database)"], words])
    guard replies.count == 2 else { throw TestFailure("no reply to \(words)") }
    return replies[1]
  }

  func info(_ section: String = "replication") async throws -> InfoFields {
    InfoFields(try await connect().command("INFO", section).text ?? "")
  }

  /// The process's resident memory in MB.
  func residentMegabytes() async throws -> Int { (Int(try await info("memory")["used_memory_rss"]) ?? 0) >> 20 }

  /// Follows the server on `port`, and waits until it does.
  func follow(_ port: Int, within limit: Duration = .seconds(30)) async throws {
    let reply = try await ask("REPLICAOF", "127.0.0.1", "\(port)")
    guard !reply.isError else { throw TestFailure("REPLICAOF: \(reply.text ?? "")") }
    try await waitForLink(within: limit)
  }

  func waitForLink(within limit: Duration = .seconds(30)) async throws {
    try await waitForInfo("master_link_status", "up", within: limit)
  }

  func waitForInfo(
    _ field: String, _ expected: String, section: String = "replication", within limit: Duration = .seconds(30)
  ) async throws {
    _ = try await wait("\(field):\(expected)", within: limit) {
      let fields = try await self.info(section)
      return fields[field] == expected ? nil : fields.text
    }
  }

  /// Waits until clients have incremented each of these keys so often.
  func waitForGrowth(of keys: [String], by count: Int) async throws {
    func values() async throws -> [Int] {
      (try await ask(["MGET"] + keys).elements ?? []).map { $0.text.flatMap(Int.init) ?? 0 }
    }
    let before: [Int] = try await values()
    try await wait("\(count) more increments", within: .seconds(60)) {
      let now: [Int] = try await values()
      return now.count == keys.count && zip(before, now).allSatisfy { $1 - $0 >= count }
        ? nil : "from \(before) to \(now)"
    }
  }

  func waitForLog(_ text: String, within limit: Duration = .seconds(20)) async throws {
    try await wait("the log line '\(text)'", within: limit) { self.log.contains(text) ? nil : "not yet" }
  }

  /// - Parameter missing: returns what is still missing, or nil
  func wait(_ what: String, within limit: Duration, missing: () async throws -> String?) async throws {
    do {
      _ = try await waitUntil("\(what) of \(program.rawValue) on port \(port)", within: limit) { () -> Attempt<Bool> in
        guard isRunning else { throw TestFailure("the server has ended") }
        do {
          guard let reason = try await missing() else { return .done(true) }
          return .missing(reason)
        } catch let error as RedisClientError {
          // The server may be slow, or about to follow another one, which disconnects clients.
          return .missing(error.message)
        }
      }
    } catch {
      throw TestFailure("\(error)\nThe log of \(program.rawValue) on port \(port):\n\(lastLines(6000))")
    }
  }

  /// Waits until all servers have the same part of one stream, and then compares their data. There must be no writes
  /// during this time.
  static func expectEqual(_ servers: [ServerProcess], within limit: Duration = .seconds(30)) async throws {
    guard let first = servers.first else { return }
    let digests = try await waitUntil("equal offsets", within: limit) { () -> Attempt<[String]> in
      let before = try await offsets(of: servers)
      guard Set(before).count == 1 else { return .missing("the offsets are \(before); \(logs(of: servers))") }
      var digests: [String] = []
      for server in servers { digests.append(try await server.ask("DEBUG", "DIGEST").text ?? "") }
      // An expired key may have been deleted in the meantime.
      let after = try await offsets(of: servers)
      return after == before ? .done(digests) : .missing("the offsets went on to \(after)")
    }
    guard Set(digests).count == 1 else {
      var differences: [String] = []
      let expected = try await first.contents()
      for server in servers.dropFirst() {
        let found = try await server.contents()
        let keys = Set(expected.keys).union(found.keys).filter { expected[$0] != found[$0] }.sorted()
        differences += keys.prefix(5).map { "\($0): \(expected[$0] ?? "none") ≠ \(found[$0] ?? "none")" }
      }
      throw TestFailure("equal offsets, but digests \(digests): \(differences)\n\(logs(of: servers))")
    }
  }

  private static func offsets(of servers: [ServerProcess]) async throws -> [String] {
    var offsets: [String] = []
    for server in servers {
      let info = try await server.info()
      offsets.append(info["master_replid"] + ":" + info["master_repl_offset"])
    }
    return offsets
  }

  static func logs(of servers: [ServerProcess]) -> String {
    servers.map { "\($0.program.rawValue) on port \($0.port) wrote:\n\($0.lastLines(3000))" }.joined(separator: "\n")
  }

  /// The end of the log, without attempts to reach a missing primary, which would fill it.
  func lastLines(_ characters: Int) -> Substring {
    let attempts = [
      "* Connecting to MASTER", "* MASTER <-> REPLICA sync started", "# Error condition on socket for SYNC",
    ]
    let lines = log.split(separator: "\n").filter { line in !attempts.contains { line.contains($0) } }
    return lines.joined(separator: "\n").suffix(characters)
  }

  /// Every key of every database, with its type, its value or the digest of it, and when it expires.
  func contents() async throws -> [String: String] {
    let connection = try await connect(commandTimeout: .seconds(20))
    var contents: [String: String] = [:]
    for database in 0..<16 {
      _ = try await connection.command("SELECT", "\(database)")
      for key in (try await connection.command("KEYS", "*").elements ?? []).compactMap(\.text) {
        let replies = try await connection.pipeline([
          ["TYPE", key], ["GET", key], ["DEBUG", "DIGEST-VALUE", key], ["PEXPIRETIME", key],
        ])
        let words = replies.map {
          $0.isError ? "" : $0.text ?? $0.elements?.first?.text ?? $0.integerValue.map(String.init) ?? "none"
        }
        contents["\(database)/\(key)"] = words.joined(separator: " ")
      }
    }
    return contents
  }

  /// Ends a test quickly: nothing is saved.
  static func kill(_ servers: [ServerProcess]) async throws {
    for server in servers where server.isRunning {
      // Killing also ends a suspended server.
      try await server.kill()
    }
  }
}

/// One section of INFO, in the order of its lines.
struct InfoFields: Sendable {
  let text: String
  private let info: InfoText

  init(_ text: String) { (self.text, info) = (text, InfoText(text)) }

  var names: [String] { info.fields.map(\.name) }

  /// Empty if there is no such field.
  subscript(name: String) -> String { info[name] ?? "" }
}
