import Foundation
import GRDB

extension Ticket: FetchableRecord, PersistableRecord {}

/// GRDB on SQLite in memory, with the same indexes. It is used in two ways: with Codable records and the query
/// interface, as the collections are, and tuned by hand, with cached statements and columns by position.
struct SQLiteStore {
  let queue: DatabaseQueue

  init(_ workload: Workload) throws {
    queue = try DatabaseQueue()
    try queue.write { db in
      try db.execute(
        sql: """
          CREATE TABLE ticket (id INTEGER PRIMARY KEY, owner TEXT, assignee TEXT, state TEXT, opened DATETIME, tags \
          TEXT, title TEXT, text TEXT);
          CREATE INDEX byOwner ON ticket (owner, opened);
          CREATE INDEX byState ON ticket (state);
          CREATE INDEX byAssignee ON ticket (assignee);
          """)
      for id in 1...workload.count { try Self.insertTuned(workload.ticket(id), db) }
    }
  }

  func get(_ id: Int) throws -> Ticket? { try queue.read { try Ticket.fetchOne($0, key: id) } }

  func page(_ owner: String) throws -> [Ticket] {
    try queue.read { try Ticket.filter(Column("owner") == owner).order(Column("opened").desc).limit(20).fetchAll($0) }
  }

  func getTuned(_ id: Int) throws -> Ticket? { try fetch("SELECT * FROM ticket WHERE id = ?", [id]).first }

  func pageTuned(_ owner: String) throws -> [Ticket] {
    try fetch("SELECT * FROM ticket WHERE owner = ? ORDER BY opened DESC LIMIT 20", [owner])
  }

  private func fetch(_ sql: String, _ arguments: StatementArguments) throws -> [Ticket] {
    try queue.inDatabase { db in
      let rows: RowCursor = try Row.fetchCursor(db.cachedStatement(sql: sql), arguments: arguments)
      var tickets: [Ticket] = []
      while let row: Row = try rows.next() {
        // Splitting is enough for these tags, and faster than a JSON decoder.
        let tags: [String] = (row[5] as String).utf8.dropFirst(2).dropLast(2).split { $0 == 0x22 || $0 == 0x2C }.map {
          String(decoding: $0, as: UTF8.self)
        }
        tickets.append(
          Ticket(
            id: row[0], owner: row[1], assignee: row[2], state: Ticket.State(rawValue: row[3]) ?? .open, opened: row[4],
            tags: tags,
            title: row[6], text: row[7]))
      }
      return tickets
    }
  }

  static func insertTuned(_ ticket: Ticket, _ db: Database) throws {
    let tags: String = "[\"" + ticket.tags.joined(separator: "\",\"") + "\"]"
    try db.cachedStatement(sql: "INSERT INTO ticket VALUES (?, ?, ?, ?, ?, ?, ?, ?)").execute(arguments: [
      ticket.id, ticket.owner, ticket.assignee, ticket.state.rawValue, ticket.opened.timeIntervalSince1970, tags,
      ticket.title, ticket.text,
    ])
  }
}
