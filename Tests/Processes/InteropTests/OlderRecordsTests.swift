import Foundation
import Tern
import TestSupport
import Testing

/// Collections continue with the records that earlier versions left: Tests/Compatibility/DataFiles/records.swift wrote
/// them.
@Suite(.long) struct OlderRecordsTests {
  private struct Ticket: Record {
    enum State: String, Codable, Indexable { case open, closed }
    var id: Int, owner: String, state: State, opened: Date, tags: [String]
    @Default var priority = 3
    static let indexes = [index(\.owner, \.opened), index(\.state), index(\.tags)]
  }

  private struct CustomerV1: Codable {
    var id: UUID, name: String
  }

  private struct Customer: Record, Versioned {
    var id: UUID, names: [String], email: String?
    static let version = 2
    static let indexes = [unique(\.email)]

    init(email: String) { (id, names, self.email) = (UUID(), [], email) }
    init(migrating old: CustomerV1) { (id, names) = (old.id, [old.name]) }
  }

  @Test(arguments: ["2de9dd34", "929bcfcd", "c48d2730", "ede58a99", "c7d93488"])
  func `records are found by their indexes, a cursor goes on, and no id is used twice`(version: String) async throws {
    let folder = try TemporaryDirectory(dataFiles: "\(version)/records")
    let node = try Node(configuration: .init(directory: folder.path, persistence: .appendOnly(.everySecond)))
    let (tickets, customers) = (node.keyspace.records(Ticket.self), node.keyspace.records(Customer.self))
    try node.start()
    defer { withExtendedLifetime(folder) { node.stop() } }

    #expect(try await tickets.count() == 4)
    #expect(try await tickets.problems().isEmpty)
    #expect(try await tickets.where(\.state == .closed).all().map(\.id) == [2])
    let urgent = try #require(try await tickets.where(.contains(\.tags, "urgent")).first())
    #expect(urgent.id == 3 && urgent.priority == 1 && urgent.opened == Date(timeIntervalSince1970: 1_700_000_002.25))
    let cursor = try #require(try await node.keyspace.get("cursor", as: String.self).flatMap(RecordCursor.init))
    #expect(
      try await tickets.where(\.owner == "ada").order(by: \.opened, .descending).page(9, after: cursor).map(\.id) == [
        2, 1,
      ])
    // The fifth was deleted.
    #expect(try await tickets.insert { Ticket(id: $0, owner: "eve", state: .open, opened: .now, tags: []) }.id == 6)

    let id = try #require(UUID(uuidString: "00010203-0405-0607-0809-0A0B0C0D0E0F"))
    #expect(try await customers.get(id)?.names == ["Ada", "Lovelace"])
    let error = await #expect(throws: TernError.self) { try await customers.insert(Customer(email: "ada@example.com")) }
    #expect(error?.code == .duplicate)
  }
}
