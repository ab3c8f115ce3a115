import Foundation

/// Maps a type of ticket to the columns of the table.
protocol TableTicket: ServiceTicket {
  static var columns: String { get }
  /// Draws an id, completes `opened` and the title with it, and returns it.
  static var insertion: String { get }

  static func insertionParameters(owner: String) -> [String]
  init(row: Row) throws
}

extension TableTicket {
  /// The free space in each page lets an update stay there, and leave the indexes unchanged. A transfer locks its
  /// wallets in the order of their ids, which prevents deadlocks.
  static var schema: String {
    """
    CREATE TYPE status AS ENUM ('open', 'assigned', 'closed');
    CREATE TABLE tickets (\(columns)) WITH (fillfactor = 90);
    CREATE INDEX ON tickets (owner, opened);
    CREATE TABLE wallets (id bigint PRIMARY KEY, balance bigint NOT NULL) WITH (fillfactor = 90);
    CREATE TABLE ledger (id bigserial PRIMARY KEY, payer bigint NOT NULL, payee bigint NOT NULL, amount bigint NOT \
    NULL);
    CREATE TABLE jobs (id bigserial PRIMARY KEY, ledger_row bigint NOT NULL);
    CREATE FUNCTION transfer(amount bigint, payer bigint, payee bigint) RETURNS void LANGUAGE plpgsql AS $$
    DECLARE
      change bigint := CASE WHEN payer < payee THEN -amount ELSE amount END;
      new_row bigint;
    BEGIN
      UPDATE wallets SET balance = balance + change WHERE id = least(payer, payee);
      UPDATE wallets SET balance = balance - change WHERE id = greatest(payer, payee);
      INSERT INTO ledger VALUES (DEFAULT, payer, payee, amount) RETURNING id INTO new_row;
      INSERT INTO jobs VALUES (DEFAULT, new_row);
    END $$
    """
  }
}

extension Ticket: TableTicket {
  static let columns: String =
    """
    id bigserial PRIMARY KEY, owner text NOT NULL, opened bigint NOT NULL, title text NOT NULL, text text NOT \
    NULL, edits bigint NOT NULL
    """
  static let insertion: String =
    """
    INSERT INTO tickets SELECT id, $1, $2 + id, $3::text || id, $4, 0 FROM nextval('tickets_id_seq') AS id \
    RETURNING id
    """

  static func insertionParameters(owner: String) -> [String] {
    let draft = Ticket(id: 0, owner: owner)
    return [owner, "\(draft.opened)", String(draft.title.dropLast()), draft.text]
  }

  init(row: Row) throws {
    try self.init(
      id: row.integer(0), owner: row.text(1), opened: row.integer(2), title: row.text(3), text: row.text(4),
      edits: row.integer(5))
  }
}

extension RichTicket: TableTicket {
  static let columns: String =
    Ticket.columns
    + ", created timestamptz NOT NULL, due timestamptz NOT NULL, status status NOT NULL, labels text[] NOT NULL"
  static let insertion: String = """
    INSERT INTO tickets SELECT id, $1, $2 + id, $3::text || id, $4, 0, to_timestamp($5), to_timestamp($6), $7, \
    string_to_array($8, ',')
    FROM nextval('tickets_id_seq') AS id RETURNING id
    """

  static func insertionParameters(owner: String) -> [String] {
    let draft = RichTicket(id: 0, owner: owner)
    return [
      owner, "\(draft.opened)", String(draft.title.dropLast()), draft.text, "\(draft.created.timeIntervalSince1970)",
      "\(draft.due.timeIntervalSince1970)", draft.status.rawValue, draft.labels.joined(separator: ","),
    ]
  }

  init(row: Row) throws {
    guard let status = Status(rawValue: try row.text(8)) else {
      throw Failure(reason: "a ticket has an unknown status")
    }
    try self.init(
      id: row.integer(0), owner: row.text(1), opened: row.integer(2), title: row.text(3), text: row.text(4),
      edits: row.integer(5),
      created: row.date(6), due: row.date(7), status: status, labels: row.texts(9))
  }
}
