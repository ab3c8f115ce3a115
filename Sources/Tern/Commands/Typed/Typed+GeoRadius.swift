// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `GEORADIUS` takes.
public enum GEORADIUS {
  /// A choice between these options of `GEORADIUS`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEORADIUS`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEORADIUS`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEORADIUS`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEORADIUS`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEORADIUS` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEORADIUS`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEORADIUS`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEORADIUS`.
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// A choice between these options of `GEORADIUS`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEORADIUS`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEORADIUS`.
    public static let desc = Self(word: "DESC")
  }

  /// A choice between these options of `GEORADIUS`: `STORE storekey | STOREDIST storedistkey`.
  public struct Store: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case storekey(Bytes)
      case storedistkey(Bytes)
    }
    private let choice: Choice
    /// Stores the members at this key, with their positions. This is `STORE storekey` in the syntax of `GEORADIUS`.
    public static func storekey(_ value: Bytes) -> Self { Self(choice: .storekey(value)) }
    /// Stores the members at this key, with their distances as scores. This is `STOREDIST storedistkey` in the syntax
    /// of `GEORADIUS`.
    public static func storedistkey(_ value: Bytes) -> Self { Self(choice: .storedistkey(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .storekey(let value): request.value(value, after: "STORE")
      case .storedistkey(let value): request.value(value, after: "STOREDIST")
      }
    }
  }
}

/// The types of the options that the command `GEORADIUS_RO` takes.
public enum GEORADIUSRO {
  /// A choice between these options of `GEORADIUS_RO`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEORADIUS_RO`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEORADIUS_RO`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEORADIUS_RO`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEORADIUS_RO`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEORADIUS_RO` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEORADIUS_RO`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEORADIUS_RO`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEORADIUS_RO`.
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// A choice between these options of `GEORADIUS_RO`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEORADIUS_RO`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEORADIUS_RO`.
    public static let desc = Self(word: "DESC")
  }
}

/// The types of the options that the command `GEORADIUSBYMEMBER` takes.
public enum GEORADIUSBYMEMBER {
  /// A choice between these options of `GEORADIUSBYMEMBER`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEORADIUSBYMEMBER`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEORADIUSBYMEMBER`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEORADIUSBYMEMBER`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEORADIUSBYMEMBER`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEORADIUSBYMEMBER` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEORADIUSBYMEMBER`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEORADIUSBYMEMBER`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEORADIUSBYMEMBER`.
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// A choice between these options of `GEORADIUSBYMEMBER`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEORADIUSBYMEMBER`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEORADIUSBYMEMBER`.
    public static let desc = Self(word: "DESC")
  }

  /// A choice between these options of `GEORADIUSBYMEMBER`: `STORE storekey | STOREDIST storedistkey`.
  public struct Store: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case storekey(Bytes)
      case storedistkey(Bytes)
    }
    private let choice: Choice
    /// Stores the members at this key, with their positions. This is `STORE storekey` in the syntax of
    /// `GEORADIUSBYMEMBER`.
    public static func storekey(_ value: Bytes) -> Self { Self(choice: .storekey(value)) }
    /// Stores the members at this key, with their distances as scores. This is `STOREDIST storedistkey` in the syntax
    /// of `GEORADIUSBYMEMBER`.
    public static func storedistkey(_ value: Bytes) -> Self { Self(choice: .storedistkey(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .storekey(let value): request.value(value, after: "STORE")
      case .storedistkey(let value): request.value(value, after: "STOREDIST")
      }
    }
  }
}

/// The types of the options that the command `GEORADIUSBYMEMBER_RO` takes.
public enum GEORADIUSBYMEMBERRO {
  /// A choice between these options of `GEORADIUSBYMEMBER_RO`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEORADIUSBYMEMBER_RO` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEORADIUSBYMEMBER_RO`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEORADIUSBYMEMBER_RO`.
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// A choice between these options of `GEORADIUSBYMEMBER_RO`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEORADIUSBYMEMBER_RO`.
    public static let desc = Self(word: "DESC")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Finds the places around a point.
  ///
  /// This is the command `GEORADIUS_RO`, available since Redis 3.2.10. Complexity: O(N + M log M): N places in the area
  /// searched, M found.
  /// Deprecated since 6.2.0, and replaced by `GEOSEARCH`, `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil
  ) throws(TernError) -> [GeoMatch] {
    try run(
      .georadiusRo(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist, withhash: withhash, countBlock: countBlock, order: order))
  }

  /// Finds the places around a place.
  ///
  /// This is the command `GEORADIUSBYMEMBER_RO`, available since Redis 3.2.10. Complexity: O(N + M log M): N places in
  /// the area searched, M found.
  /// Deprecated since 6.2.0, and replaced by `GEOSEARCH`, `FROMMEMBER` and `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil, order: GEORADIUSBYMEMBERRO.Order? = nil
  ) throws(TernError) -> [GeoMatch] {
    try run(
      .georadiusbymemberRo(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Finds the places around a point, and may keep them.
  ///
  /// This is the command `GEORADIUS`, available since Redis 3.2.0. Complexity: O(N + M log M): N places in the area
  /// searched, M found.
  /// Deprecated since 6.2.0, and replaced by `GEOSEARCH` or `GEOSEARCHSTORE`, `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil, store: GEORADIUS.Store? = nil
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadius(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist, withhash: withhash, countBlock: countBlock, order: order, store: store))
  }

  /// Finds the places around a place, and may keep them.
  ///
  /// This is the command `GEORADIUSBYMEMBER`, available since Redis 3.2.0. Complexity: O(N + M log M): N places in the
  /// area searched, M found.
  /// Deprecated since 6.2.0, and replaced by `GEOSEARCH` or `GEOSEARCHSTORE`, `FROMMEMBER` and `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBER.CountBlock? = nil, order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadiusbymember(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order, store: store))
  }
}

extension KeyspaceCommand {
  /// Finds the places around a point, and may keep them. This is the command `GEORADIUS`.
  public static func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil, store: GEORADIUS.Store? = nil
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self(
      .init("GEORADIUS").value(key).value(longitude).value(latitude).value(radius).part(unit).word(
        "WITHCOORD", if: withcoord
      ).word("WITHDIST", if: withdist).word("WITHHASH", if: withhash).part(countBlock).part(order).part(store)
    ) { try $0.asStoredGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a point. This is the command `GEORADIUS_RO`.
  public static func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEORADIUS_RO").value(key).value(longitude).value(latitude).value(radius).part(unit).word(
        "WITHCOORD", if: withcoord
      ).word("WITHDIST", if: withdist).word("WITHHASH", if: withhash).part(countBlock).part(order)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a place, and may keep them. This is the command `GEORADIUSBYMEMBER`.
  public static func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBER.CountBlock? = nil, order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self(
      .init("GEORADIUSBYMEMBER").value(key).value(member).value(radius).part(unit).word("WITHCOORD", if: withcoord)
        .word("WITHDIST", if: withdist).word("WITHHASH", if: withhash).part(countBlock).part(order).part(store)
    ) { try $0.asStoredGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a place. This is the command `GEORADIUSBYMEMBER_RO`.
  public static func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil, order: GEORADIUSBYMEMBERRO.Order? = nil
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEORADIUSBYMEMBER_RO").value(key).value(member).value(radius).part(unit).word("WITHCOORD", if: withcoord)
        .word("WITHDIST", if: withdist).word("WITHHASH", if: withhash).part(countBlock).part(order)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
}
