import Foundation
import Tern
import TernTesting
import Testing

/// The Swift code of the recipes and of large changes, line by line.
@Suite struct RecipeDocumentationSnippets {
  struct Invoice: Record {
    var id: Int, customer: String, cents: Int
    var currency: String?
    var issued: Date?
    static let indexes = [index(\.customer), index(\.currency)]
  }

  @Test func `records are imported, backfilled, exported and removed as the articles describe`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let invoices = store.records(Invoice.self)
    let rows: [(customer: String, cents: Int)] = [("bob", 200)]
    let path = NSTemporaryDirectory() + "/invoices-\(UUID()).jsonl"
    try #"{"id":7,"customer":"ada","cents":100,"issued":"2026-03-01T13:00:00+01:00"}"#.write(
      toFile: path, atomically: false, encoding: .utf8)
    defer { try? FileManager.default.removeItem(atPath: path) }
    func update(_ users: TernRecords<Invoice>) async throws {
      var options = ImportOptions()
      options.existing = .update
      options.ignoredColumns = ["_id"]
      try await users.importJSONLines(fromFile: path, options: options)
    }
    for _ in 0..<2 {
      try await invoices.importJSONLines(fromFile: path, migration: "import-invoices") { progress in
        print(progress.completed, "imported")
      }
      try await invoices.insertInBatches(rows, migration: "import-orders") { id, row in
        Invoice(id: id, customer: row.customer, cents: row.cents)
      }
      try await invoices.where(\.currency == nil).updateInBatches(migration: "invoice-currency") { invoice in
        invoice.currency = "EUR"
      }
      try await invoices.updateInBatches(migration: "add-fee") { $0.cents += 50 }
      try await store.migrate("announce-fee") { db in try db.set("fee", 50) }
    }
    #expect(try await invoices.sum(\.cents, by: \.currency) == ["EUR": 400])
    #expect(try await store.get("fee") == 50)
    let pipe = Pipe()
    let file: FileHandle = pipe.fileHandleForWriting
    try await invoices.where(\.customer == "ada").exportJSONLines { try file.write(contentsOf: $0) }
    try file.close()
    let exported = String(decoding: pipe.fileHandleForReading.availableData, as: UTF8.self)
    #expect(
      exported == #"{"cents":150,"currency":"EUR","customer":"ada","id":7,"issued":"2026-03-01T12:00:00Z"}"# + "\n")
    let removed = try await invoices.where(\.customer == "ada").deleteInBatches { progress in
      print(progress.completed, "of", progress.total as Any)
    }
    #expect(removed == 1)
    #expect(try await invoices.all().map(\.id) == [8])
  }

  @Test func `a repeated request bills once`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let store = try #require(cluster.instances.first { !$0.isLeader }).keyspace
    func bill(_ customer: String, cents: Int, request: String, attempts: Int = 3) async throws -> Invoice {
      do {
        return try await store.transaction(once: "bill:\(request)") { db in
          try db.insert(Invoice.self) { id in Invoice(id: id, customer: customer, cents: cents) }
        }
      } catch let error as TernError
        where attempts > 1 && [.outcomeUnknown, .unavailable, .conflict].contains(error.code)
      {
        return try await bill(customer, cents: cents, request: request, attempts: attempts - 1)
      }
    }
    cluster.crashBeforeNextAcknowledgement()
    for _ in 0..<2 { #expect(try await bill("ada", cents: 5, request: "a").id == 1) }
  }

  @Test func `a damaged record is repaired`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    try node.standalone().set("invoice:999", "{}")
    let invoices = store.records(Invoice.self)
    await #expect(throws: TernError.self) { try await invoices.count() }
    for problem in try await invoices.problems() { print(problem) }
    let text = try await store.get(invoices.key(of: 999), as: String.self)
    try await invoices.upsert(Invoice(id: 999, customer: "ada", cents: 1200))
    #expect(text == "{}")
    #expect(try await invoices.count() == 1)
  }
}
