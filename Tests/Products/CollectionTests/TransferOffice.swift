import Foundation
import TernDrivers
import TernEngine
import TernNode
import TernWire
import TestSupport

@testable import Tern

struct Clerk: Record, Equatable {
  enum Grade: String, Codable { case junior, senior }
  struct Desk: Codable, Equatable {
    var room: String
    var zipCode: String?
  }

  var id: Int
  var fullName: String
  var boss: Int?
  var note: String?
  var hiredAt: Date?
  var pay: Foundation.Decimal?
  var share: Double?
  var grade: Grade?
  var badge: UUID?
  var photo: Data?
  var tags: [String?]?
  var desk: Desk?
  var raw: Bytes?
  var rawList: [Bytes]?
  @Default var isActive: Bool = true

  static let indexes: [RecordIndex<Self>] = [reference(\.boss, to: Clerk.self), unique(\.badge)]
}

struct Fare: Record, Versioned {
  struct Previous: Decodable { var id: Int, price: Int }

  var id: Int, price: Int
  var clerk: Int?

  static let version: Int = 2
  static let indexes: [RecordIndex<Self>] = [reference(\.clerk, to: Clerk.self)]

  init(migrating old: Previous) { (id, price) = (old.id, old.price * 100) }
}

/// A node, and the tool's connection to it.
final class Office: TransferServer {
  let node: Node
  let clerks: TernRecords<Clerk>
  let fares: TernRecords<Fare>
  private let connection: ToolConnection
  private(set) var passes: Set<CollectionExport.Pass> = []
  private(set) var absentColumns: [String] = []
  private(set) var warnings: [String] = []
  /// Of the last import: all records, those that existed, and the skipped rows.
  private(set) var counts: [Int] = []
  var fault: () -> (isSent: Bool, isAnswered: Bool) = { (true, true) }

  init() async throws {
    node = try runningNode(Node.Configuration(port: 0))
    (clerks, fares) = (node.keyspace.records(Clerk.self), node.keyspace.records(Fare.self))
    _ = try await (clerks.count(), fares.count())
    connection = try ToolConnection(to: .init(host: "127.0.0.1", port: node.port ?? 0), .init(), tls: nil)
  }

  deinit { node.stop() }

  func send(_ request: [UInt8]) -> () -> Result<RESPValue, LeaderLinkFailure> {
    let (isSent, isAnswered) = fault()
    let result = isSent ? connection.send(request)() : .failure(.notSent("cut"))
    return { isAnswered ? result : .failure(.lost("cut")) }
  }

  func reconnect(to leader: TernWire.ServerAddress?) {}

  /// The error, or "ok".
  func load(_ file: String, into collection: String = "clerk", options: String = "", isPipe: Bool = true) throws
    -> String
  {
    func source() -> ChunkSource {
      var rest = Array(file.utf8)
      return { exchange(&rest, with: []) }
    }
    let words = [collection, "-"] + options.split(separator: " ").map(String.init)
    var work = CollectionImport(try TransferOptions(words, isImport: true), to: self) { _, _ in }
    do { try work.run(source(), reopen: isPipe ? nil : { source() }) } catch { return "\(error)" }
    absentColumns = work.absentColumns
    warnings = work.warnings
    counts = [work.importedRecords, work.changedRecords, work.skippedRows]
    return "ok"
  }

  func export(_ words: String...) throws -> String { try export(words) }

  func export(_ words: [String], meanwhile: () throws -> Void = {}) throws -> String {
    let export = try CollectionExport(TransferOptions(words, isImport: false), from: self)
    try meanwhile()
    var file: [UInt8] = []
    _ = try export.run(write: { file += $0 }, progress: { pass, _, _ in passes.insert(pass) })
    return String(decoding: file, as: UTF8.self)
  }
}
