/// The direction of an order.
public enum RecordOrder: Hashable, Sendable {
  /// The least value first.
  case ascending
  /// The greatest value first.
  case descending
}

/// A condition and an order, for the closures of `read` and `write`, snapshots and custom commands:
/// `db.all(Ticket.where(\.owner == "ada"))`. Elsewhere, begin with ``RecordCollection/where(_:)``.
public struct RecordQuery<Value: Record>: Sendable {
  var condition: RecordCondition<Value>
  var order: [QueryShape.Step] = []
  var skipsUnreadable: Bool = false

  /// The records that also meet this condition.
  public func `where`(_ other: RecordCondition<Value>) -> RecordQuery {
    RecordQuery(condition: condition && other, order: order, skipsUnreadable: skipsUnreadable)
  }

  /// Leaves out the records that this instance cannot read, such as those of a newer version, instead of throwing an
  /// error. ``RecordPage/unreadableCount`` counts them.
  public func skippingUnreadable() -> RecordQuery {
    RecordQuery(condition: condition, order: order, skipsUnreadable: true)
  }

  /// Sorts by a field, after the fields of earlier calls. Records with equal values are sorted by their ids, in the
  /// last direction. Without an order, records come as the index for the condition has them.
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

/// A part of a query's result.
public struct RecordPage<Value: Record>: RandomAccessCollection, Sendable {
  /// In the query's order.
  public let records: [Value]
  /// Continues after the last record; nil if there are no more.
  public let next: RecordCursor?
  /// The number of the collection's keys that are in no result: those that hold no record, and those that the query was
  /// told to skip. See ``RecordCollection/problems()``.
  public let unreadableCount: Int

  /// 0.
  public var startIndex: Int { 0 }
  /// The number of records.
  public var endIndex: Int { records.count }
  /// One record. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> Value { records[position] }
}

/// The end of a page, as the values of its last record. So the next page neither repeats nor skips a record whose
/// sorted fields stay the same, whatever else changes. It is valid on every instance, and does not expire. Its
/// ``description`` can be part of a URL; it is not encrypted. After a deploy has changed the sorted fields, a query
/// with it throws ``TernError/Code/invalidQuery``.
public struct RecordCursor: Hashable, Sendable, Codable, LosslessStringConvertible {
  /// Two bytes that identify the order, the sort key, and a `CursorSeal`.
  let bytes: [UInt8]

  init(bytes: [UInt8]) { self.bytes = bytes }

  /// Parses a ``description``; nil if the text is not one.
  public init?(_ description: String) {
    let digits: [UInt8] = description.compactMap { $0.isASCII ? $0.hexDigitValue.map(UInt8.init) : nil }
    guard digits.count == description.utf8.count, digits.count % 2 == 0, !digits.isEmpty else { return nil }
    bytes = stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
  }

  /// Hexadecimal digits.
  public var description: String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }

  /// Decodes the ``description``. Throws `DecodingError` if it is not valid.
  public init(from decoder: any Decoder) throws {
    guard let cursor: RecordCursor = RecordCursor(try decoder.singleValueContainer().decode(String.self)) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "the text is not the cursor of a page"))
    }
    self = cursor
  }

  /// Writes the ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
    try container.encode(description)
  }
}
