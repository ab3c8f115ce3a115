/// The direction in which a query sorts by a field.
public enum RecordOrder: Hashable, Sendable {
  /// Sorts the least value first.
  case ascending
  /// Sorts the greatest value first.
  case descending
}

/// A condition and an order, for the closures of `read` and `write`, snapshots and custom commands:
/// `db.all(Ticket.where(\.owner == "ada"))`. Elsewhere, begin with ``TernRecords/where(_:)``.
public struct RecordQuery<Value: Record>: Sendable {
  var condition: RecordCondition<Value>
  var order: [QueryShape.Step] = []
  var skipsUnreadable: Bool = false

  /// Returns a narrower query, for the records that also meet the condition `other`.
  public func `where`(_ other: RecordCondition<Value>) -> RecordQuery {
    RecordQuery(condition: condition && other, order: order, skipsUnreadable: skipsUnreadable)
  }

  /// Leaves out the records that this instance cannot read, such as those of a newer version, instead of throwing an
  /// error. ``RecordPage/unreadableCount`` counts them.
  public func skippingUnreadable() -> RecordQuery {
    RecordQuery(condition: condition, order: order, skipsUnreadable: true)
  }

  /// Sorts by a field, after the fields of earlier calls. Records with equal values are sorted by their ids, in the
  /// direction of the last call. Without an order, records come in the order of the index that serves the condition.
  public func order(by field: KeyPath<Value, some Indexable>, _ direction: RecordOrder = .ascending) -> RecordQuery {
    var sorted: RecordQuery = self
    sorted.addOrder(by: field, direction)
    return sorted
  }

  @usableFromInline
  mutating func addOrder(by field: KeyPath<Value, some Indexable>, _ direction: RecordOrder) {
    order.append((RecordField(field), direction == .descending))
  }
}

extension Record {
  /// The records that meet a condition; all of them for ``RecordCondition/all``.
  public static func `where`(_ condition: RecordCondition<Self>) -> RecordQuery<Self> {
    RecordQuery(condition: condition)
  }
}

/// A page of a query's result, with the cursor for the next page.
public struct RecordPage<Value: Record>: RandomAccessCollection, Sendable {
  /// The records on this page, in the query's order.
  public let records: [Value]
  /// The cursor for the next page, which continues after the last record; nil if there are no more records.
  public let next: RecordCursor?
  /// The number of the collection's keys that no result includes: keys that hold no record, and unreadable records that
  /// the query was told to skip. See ``TernRecords/problems()``.
  public let unreadableCount: Int

  /// The position of the first record, which is always 0.
  public var startIndex: Int { 0 }
  /// The position after the last record, which equals the number of records on this page.
  public var endIndex: Int { records.count }
  /// The record at `position`. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> Value { records[position] }
}

/// Marks the end of a page by the values of its last record. The next page therefore neither repeats nor skips a record
/// whose sorted fields stay the same, whatever else changes. A cursor is valid on every instance, and does not expire.
/// Its ``description`` can be part of a URL; it is not encrypted.
///
/// A sorted field is identified by its property's name, its type, and the sort order of its enum's cases. After a
/// deploy has changed one of these, a query with an older cursor throws ``TernError/Code/invalidQuery``. Begin at the
/// first page then.
///
/// A new version of the record type, or new code in a computed property, can also change the sorted values. After such
/// a change, a cursor continues only if the last record of its page still exists and has the same sorted values. A
/// cursor that sorts by a read-only computed property never continues in another version of the type.
public struct RecordCursor: Hashable, Sendable, Codable, LosslessStringConvertible {
  /// Two bytes that identify the order, the sort key, and a `CursorSeal`.
  let bytes: [UInt8]

  init(bytes: [UInt8]) { self.bytes = bytes }

  /// Creates a cursor from its ``description``, or returns nil if the text is malformed.
  public init?(_ description: String) {
    let digits: [UInt8] = description.compactMap { $0.isASCII ? $0.hexDigitValue.map(UInt8.init) : nil }
    guard digits.count == description.utf8.count, digits.count % 2 == 0, !digits.isEmpty else { return nil }
    bytes = stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
  }

  /// The cursor as hexadecimal digits, which can be part of a URL.
  public var description: String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }

  /// Decodes a cursor from a string with its ``description``. Throws `DecodingError` if the string is malformed.
  public init(from decoder: any Decoder) throws {
    guard let cursor: RecordCursor = RecordCursor(try decoder.singleValueContainer().decode(String.self)) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "the text is not the cursor of a page"))
    }
    self = cursor
  }

  /// Encodes the cursor as a string with its ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
    try container.encode(description)
  }
}
