// Generated from the command table. To update it, run `swift run tern-generate`.

/// Options of `GEORADIUS`.
public enum GEORADIUS {
  /// One of `M | KM | FT | MI`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `M`
    case m = "M"
    /// `KM`
    case km = "KM"
    /// `FT`
    case ft = "FT"
    /// `MI`
    case mi = "MI"
  }

  /// `COUNT count [ANY]`
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `COUNT count`
    public var count: Int
    /// `[ANY]`
    public var any: Bool
    /// `COUNT count [ANY]`
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
  }

  /// One of `STORE storekey | STOREDIST storedistkey`.
  public enum Store: KeyspaceRequestPart, Hashable, Sendable {
    /// `STORE storekey`
    case storekey(Bytes)
    /// `STOREDIST storedistkey`
    case storedistkey(Bytes)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .storekey(let value): request.value(value, after: "STORE")
      case .storedistkey(let value): request.value(value, after: "STOREDIST")
      }
    }
  }
}

/// Options of `GEORADIUS_RO`.
public enum GEORADIUSRO {
  /// One of `M | KM | FT | MI`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `M`
    case m = "M"
    /// `KM`
    case km = "KM"
    /// `FT`
    case ft = "FT"
    /// `MI`
    case mi = "MI"
  }

  /// `COUNT count [ANY]`
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `COUNT count`
    public var count: Int
    /// `[ANY]`
    public var any: Bool
    /// `COUNT count [ANY]`
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
  }
}

/// Options of `GEORADIUSBYMEMBER`.
public enum GEORADIUSBYMEMBER {
  /// One of `M | KM | FT | MI`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `M`
    case m = "M"
    /// `KM`
    case km = "KM"
    /// `FT`
    case ft = "FT"
    /// `MI`
    case mi = "MI"
  }

  /// `COUNT count [ANY]`
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `COUNT count`
    public var count: Int
    /// `[ANY]`
    public var any: Bool
    /// `COUNT count [ANY]`
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
  }

  /// One of `STORE storekey | STOREDIST storedistkey`.
  public enum Store: KeyspaceRequestPart, Hashable, Sendable {
    /// `STORE storekey`
    case storekey(Bytes)
    /// `STOREDIST storedistkey`
    case storedistkey(Bytes)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .storekey(let value): request.value(value, after: "STORE")
      case .storedistkey(let value): request.value(value, after: "STOREDIST")
      }
    }
  }
}

/// Options of `GEORADIUSBYMEMBER_RO`.
public enum GEORADIUSBYMEMBERRO {
  /// One of `M | KM | FT | MI`.
  public enum Unit: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `M`
    case m = "M"
    /// `KM`
    case km = "KM"
    /// `FT`
    case ft = "FT"
    /// `MI`
    case mi = "MI"
  }

  /// `COUNT count [ANY]`
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `COUNT count`
    public var count: Int
    /// `[ANY]`
    public var any: Bool
    /// `COUNT count [ANY]`
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Finds the places around a point.
  ///
  /// `GEORADIUS_RO`, since Redis 3.2.10. Complexity: O(N + M log M): N places in the area searched, M found.
  /// Deprecated since 6.2.0: `GEOSEARCH`, `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil
  ) throws(TernError) -> [GeoMatch] {
    try run(
      .georadiusRo(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist,
        withhash: withhash, countBlock: countBlock, order: order))
  }

  /// Finds the places around a place.
  ///
  /// `GEORADIUSBYMEMBER_RO`, since Redis 3.2.10. Complexity: O(N + M log M): N places in the area searched, M found.
  /// Deprecated since 6.2.0: `GEOSEARCH`, `FROMMEMBER` and `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil,
    order: GEORADIUSBYMEMBERRO.Order? = nil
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
  /// `GEORADIUS`, since Redis 3.2.0. Complexity: O(N + M log M): N places in the area searched, M found.
  /// Deprecated since 6.2.0: `GEOSEARCH` or `GEOSEARCHSTORE`, `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil,
    store: GEORADIUS.Store? = nil
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadius(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist,
        withhash: withhash, countBlock: countBlock, order: order, store: store))
  }

  /// Finds the places around a place, and may keep them.
  ///
  /// `GEORADIUSBYMEMBER`, since Redis 3.2.0. Complexity: O(N + M log M): N places in the area searched, M found.
  /// Deprecated since 6.2.0: `GEOSEARCH` or `GEOSEARCHSTORE`, `FROMMEMBER` and `BYRADIUS`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBER.CountBlock? = nil,
    order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadiusbymember(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order, store: store))
  }
}

extension Leader {
  /// Finds the places around a point, and may keep them. `GEORADIUS`.
  @_disfavoredOverload @discardableResult public func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil,
    store: GEORADIUS.Store? = nil
  ) async throws -> FoundOrStored<GeoMatch> {
    try await run(
      .georadius(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist,
        withhash: withhash, countBlock: countBlock, order: order, store: store))
  }
  /// Finds the places around a point. `GEORADIUS_RO`.
  public func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil
  ) async throws -> [GeoMatch] {
    try await run(
      .georadiusRo(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist,
        withhash: withhash, countBlock: countBlock, order: order))
  }
  /// Finds the places around a place, and may keep them. `GEORADIUSBYMEMBER`.
  @_disfavoredOverload @discardableResult public func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBER.CountBlock? = nil,
    order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil
  ) async throws -> FoundOrStored<GeoMatch> {
    try await run(
      .georadiusbymember(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order, store: store))
  }
  /// Finds the places around a place. `GEORADIUSBYMEMBER_RO`.
  public func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil,
    order: GEORADIUSBYMEMBERRO.Order? = nil
  ) async throws -> [GeoMatch] {
    try await run(
      .georadiusbymemberRo(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order))
  }
}

extension KeyspaceCommand {
  /// Finds the places around a point, and may keep them. `GEORADIUS`.
  @_disfavoredOverload public static func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil,
    store: GEORADIUS.Store? = nil
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self(
      .init("GEORADIUS").value(key).value(longitude).value(latitude).value(radius).part(unit).word(
        "WITHCOORD", if: withcoord
      ).word(
        "WITHDIST", if: withdist
      ).word("WITHHASH", if: withhash).part(countBlock).part(order).part(store)
    ) { try $0.asStoredGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a point. `GEORADIUS_RO`.
  @_disfavoredOverload public static func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEORADIUS_RO").value(key).value(longitude).value(latitude).value(radius).part(unit).word(
        "WITHCOORD", if: withcoord
      ).word(
        "WITHDIST", if: withdist
      ).word("WITHHASH", if: withhash).part(countBlock).part(order)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a place, and may keep them. `GEORADIUSBYMEMBER`.
  @_disfavoredOverload public static func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBER.CountBlock? = nil,
    order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self(
      .init("GEORADIUSBYMEMBER").value(key).value(member).value(radius).part(unit).word("WITHCOORD", if: withcoord)
        .word(
          "WITHDIST", if: withdist
        ).word("WITHHASH", if: withhash).part(countBlock).part(order).part(store)
    ) { try $0.asStoredGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Finds the places around a place. `GEORADIUSBYMEMBER_RO`.
  @_disfavoredOverload public static func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil,
    order: GEORADIUSBYMEMBERRO.Order? = nil
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEORADIUSBYMEMBER_RO").value(key).value(member).value(radius).part(unit).word("WITHCOORD", if: withcoord)
        .word(
          "WITHDIST", if: withdist
        ).word("WITHHASH", if: withhash).part(countBlock).part(order)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
}
