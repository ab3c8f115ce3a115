import Foundation
import Logging
import Synchronization
import Tern
import TernTesting
import Testing

struct Ticket: Record, Hashable {
  enum State: String, Codable, Indexable, CaseIterable { case open, pending, closed }

  var id: Int
  var owner: String = "ada"
  var state: State = .open
  var opened: Date = Date(timeIntervalSince1970: 1_800_000_000)
  var tags: [String] = []
  var assignee: String?
  /// In no index.
  var cost: Double = 0

  static let indexes: [RecordIndex<Self>] = [
    index(\.owner, \.opened), index(\.state), index(\.tags), index(\.assignee, \.state, \.id),
    index(\.state, \.tags, \.opened),
  ]
}

struct Account: Record, Hashable {
  var id: String
  var email: String?
  var visits: Int = 0
  static let indexes: [RecordIndex<Self>] = [unique(\.email)]
}

/// `Account` before it had its index.
struct PlainAccount: Record {
  static let collectionName: String = "account"
  var id: String
  var email: String?
  static let indexes: [RecordIndex<Self>] = []
}

/// The lines of a node's log.
final class LogLines: Sendable {
  private struct Handler: LogHandler {
    let lines: LogLines
    var metadata: Logger.Metadata = [:]
    var logLevel: Logger.Level = .warning
    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }
    func log(event: LogEvent) {
      lines.lines.withLock {
        $0.append("\(event.message)" + (event.metadata?["tern.closure.site"].map { " \($0)" } ?? ""))
      }
    }
  }

  private let lines: Mutex<[String]> = Mutex([])
  var logger: Logger { Logger(label: "test") { _ in Handler(lines: self) } }
  func containing(_ text: String) -> [String] { lines.withLock { $0.filter { $0.contains(text) } } }
}

func runningNode(_ configuration: Node.Configuration = Node.Configuration(), log: LogLines? = nil) throws -> Node {
  let node: Node = try Node(configuration: configuration, logger: log?.logger)
  try node.start()
  return node
}

/// The code and the message of the error that `body` throws.
func failure(isolation: isolated (any Actor)? = #isolation, of body: () async throws -> Void) async -> String {
  do { try await body() } catch {
    return (error as? TernError).map { "\($0.code.rawValue): \($0.message)" } ?? "\(error)"
  }
  return "no error"
}

extension Node {
  /// Tickets 1 to `count`, of which every tenth belongs to bob.
  func fill(tickets count: Int) throws {
    try standalone().write { db in
      for id in 1...count { try db.insert(Ticket(id: id, owner: id % 10 == 0 ? "bob" : "ada", cost: Double(id))) }
    }
  }
}

extension SimulatedCluster {
  func records<Value: Record>(_ type: Value.Type, on name: String) throws -> TernRecords<Value> {
    try #require(instances.first { $0.name == name }).keyspace.records(type)
  }
}
