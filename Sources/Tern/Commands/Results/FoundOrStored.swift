/// The result of `sort`, `georadius` and `georadiusbymember`. It holds the elements that were found or, if the command
/// was told to store them at a key, their number.
public enum FoundOrStored<Element: Hashable & Sendable>: Hashable, Sendable {
  /// The command returned these elements, in this order.
  case found([Element])
  /// The command stored this many elements at the destination key. If the number is 0, that key does not exist.
  case stored(Int)

  /// The elements that the command returned, or nil if it stored them at a key instead.
  public var found: [Element]? {
    switch self {
    case .found(let elements): elements
    case .stored: nil
    }
  }

  /// The number of elements that the command stored, or nil if it returned them instead.
  public var stored: Int? {
    switch self {
    case .found: nil
    case .stored(let count): count
    }
  }
}

extension Reply {
  func asSorted(_ call: StaticString = #function) throws(TernError) -> FoundOrStored<Bytes?> {
    if case .integer(let count) = self { return .stored(count) }
    return .found(try asOptionalBytesArray(call))
  }

  func asStoredGeoMatches(
    hasDistance: Bool, hasHash: Bool, hasCoordinates: Bool, _ call: StaticString = #function
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    if case .integer(let count) = self { return .stored(count) }
    return .found(try asGeoMatches(hasDistance: hasDistance, hasHash: hasHash, hasCoordinates: hasCoordinates, call))
  }
}
