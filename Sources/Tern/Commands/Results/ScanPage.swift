/// One page of `scan`, `sscan`, `hscan` or `zscan`. Elements that exist during the whole scan are returned at least
/// once, and perhaps more often.
public struct ScanPage<Items: Hashable & Sendable>: Hashable, Sendable {
  /// The cursor to pass to the next call, or 0 if the scan is complete. Servers use all 64 bits, so it can be negative.
  public var cursor: Int
  /// The page's elements. A page may be empty even though the scan is not complete.
  public var items: Items
  /// Creates a page from its elements and the cursor for the next call.
  public init(cursor: Int, items: Items) {
    self.cursor = cursor
    self.items = items
  }

  /// Whether this is the last page.
  public var isLast: Bool { cursor == 0 }
}

/// Fields of a hash, with or without values: the result of `hrandfield` and `hscan`.
public enum HashFields: Hashable, Sendable {
  /// Only the names of the fields, as `hrandfield` returns them without `withvalues`, and `hscan` with `novalues`.
  case names([Bytes])
  /// The fields together with their values.
  case fields([KeyspaceContent.Field])

  /// The names of the fields, whether or not their values were requested. O(n) if there are values.
  public var names: [Bytes] {
    switch self {
    case .names(let names): names
    case .fields(let fields): fields.map(\.name)
    }
  }

  /// The fields with their values, or nil if the values were not requested.
  public var fields: [KeyspaceContent.Field]? {
    switch self {
    case .names: nil
    case .fields(let fields): fields
    }
  }
}

extension Reply {
  private func page<Items: Hashable & Sendable>(
    _ call: StaticString, _ items: (Reply) throws(TernError) -> Items
  ) throws(TernError) -> ScanPage<Items> {
    let parts = try exactly(2, "a cursor and what it found", call)
    if let cursor = parts[0].string.flatMap({ UInt($0) }) {
      return ScanPage(cursor: Int(bitPattern: cursor), items: try items(parts[1]))
    }
    return ScanPage(cursor: try parts[0].asInteger(call), items: try items(parts[1]))
  }

  func asScanPage(_ call: StaticString = #function) throws(TernError) -> ScanPage<[Bytes]> {
    try page(call) { (items) throws(TernError) in try items.asBytesArray(call) }
  }

  func asScoredScanPage(_ call: StaticString = #function) throws(TernError) -> ScanPage<[KeyspaceContent.Scored]> {
    try page(call) { (items) throws(TernError) in try items.asScored(call) }
  }

  func asHashScanPage(hasValues: Bool, _ call: StaticString = #function) throws(TernError) -> ScanPage<HashFields> {
    try page(call) { (items) throws(TernError) in try items.asHashFields(hasValues: hasValues, call) }
  }

  func asHashFields(hasValues: Bool, _ call: StaticString = #function) throws(TernError) -> HashFields {
    if hasValues { return .fields(try asFields(call)) }
    return .names(try asElements(call))
  }
}

extension KeyspaceRequest {
  /// Appends a cursor, which servers take as a number without a sign.
  consuming func cursor(_ cursor: Int) -> KeyspaceRequest {
    cursor >= 0 ? value(cursor) : value("\(UInt(bitPattern: cursor))")
  }
}
