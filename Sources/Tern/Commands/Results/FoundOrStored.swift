/// The result of `sort`, `georadius` and `georadiusbymember`: the elements, or, with a key to store them at, their
/// number.
public enum FoundOrStored<Element: Hashable & Sendable>: Hashable, Sendable {
  /// In the order of the command.
  case found([Element])
  /// The number of elements that were stored. If it is 0, the key does not exist.
  case stored(Int)

  /// The elements; nil if they were stored.
  public var found: [Element]? {
    switch self {
    case .found(let elements): elements
    case .stored: nil
    }
  }

  /// How many elements were stored; nil if they were returned.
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
