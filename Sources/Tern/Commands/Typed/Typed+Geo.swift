// Generated from the command table. To update it, run `swift run tern-generate`.

/// Options of `GEOADD`.
public enum GEOADD {
  /// One of `NX | XX`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `NX`
    case nx = "NX"
    /// `XX`
    case xx = "XX"
  }

  /// `longitude latitude member`
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// `longitude`
    public var longitude: Double
    /// `latitude`
    public var latitude: Double
    /// `member`
    public var member: Bytes
    /// `longitude latitude member`
    public init(longitude: Double, latitude: Double, member: some KeyspaceBytes) {
      self.longitude = longitude
      self.latitude = latitude
      self.member = Bytes(member)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude).value(member)
    }
  }
}

/// Options of `GEODIST`.
public enum GEODIST {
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
}

/// Options of `GEOSEARCH`.
public enum GEOSEARCH {
  /// `longitude latitude`
  public struct Fromlonlat: KeyspaceRequestPart, Hashable, Sendable {
    /// `longitude`
    public var longitude: Double
    /// `latitude`
    public var latitude: Double
    /// `longitude latitude`
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// One of `FROMMEMBER member | FROMLONLAT longitude latitude`.
  public enum From: KeyspaceRequestPart, Hashable, Sendable {
    /// `FROMMEMBER member`
    case member(Bytes)
    /// `FROMLONLAT longitude latitude`
    case fromlonlat(Fromlonlat)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .member(let value): request.value(value, after: "FROMMEMBER")
      case .fromlonlat(let value): request.part(value, after: "FROMLONLAT")
      }
    }
  }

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

  /// `BYRADIUS radius <M | KM | FT | MI>`
  public struct Circle: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYRADIUS radius`
    public var radius: Double
    /// `<M | KM | FT | MI>`
    public var unit: Unit
    /// `BYRADIUS radius <M | KM | FT | MI>`
    public init(radius: Double, unit: Unit) {
      self.radius = radius
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(radius, after: "BYRADIUS").part(unit)
    }
  }

  /// `BYBOX width height <M | KM | FT | MI>`
  public struct Box: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYBOX width`
    public var width: Double
    /// `height`
    public var height: Double
    /// `<M | KM | FT | MI>`
    public var unit: Unit
    /// `BYBOX width height <M | KM | FT | MI>`
    public init(width: Double, height: Double, unit: Unit) {
      self.width = width
      self.height = height
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(width, after: "BYBOX").value(height).part(unit)
    }
  }

  /// One of `BYRADIUS radius <M | KM | FT | MI> | BYBOX width height <M | KM | FT | MI>`.
  public enum By: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYRADIUS radius <M | KM | FT | MI>`
    case circle(Circle)
    /// `BYBOX width height <M | KM | FT | MI>`
    case box(Box)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .circle(let value): request.part(value)
      case .box(let value): request.part(value)
      }
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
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
}

/// Options of `GEOSEARCHSTORE`.
public enum GEOSEARCHSTORE {
  /// `longitude latitude`
  public struct Fromlonlat: KeyspaceRequestPart, Hashable, Sendable {
    /// `longitude`
    public var longitude: Double
    /// `latitude`
    public var latitude: Double
    /// `longitude latitude`
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// One of `FROMMEMBER member | FROMLONLAT longitude latitude`.
  public enum From: KeyspaceRequestPart, Hashable, Sendable {
    /// `FROMMEMBER member`
    case member(Bytes)
    /// `FROMLONLAT longitude latitude`
    case fromlonlat(Fromlonlat)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .member(let value): request.value(value, after: "FROMMEMBER")
      case .fromlonlat(let value): request.part(value, after: "FROMLONLAT")
      }
    }
  }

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

  /// `BYRADIUS radius <M | KM | FT | MI>`
  public struct Circle: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYRADIUS radius`
    public var radius: Double
    /// `<M | KM | FT | MI>`
    public var unit: Unit
    /// `BYRADIUS radius <M | KM | FT | MI>`
    public init(radius: Double, unit: Unit) {
      self.radius = radius
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(radius, after: "BYRADIUS").part(unit)
    }
  }

  /// `BYBOX width height <M | KM | FT | MI>`
  public struct Box: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYBOX width`
    public var width: Double
    /// `height`
    public var height: Double
    /// `<M | KM | FT | MI>`
    public var unit: Unit
    /// `BYBOX width height <M | KM | FT | MI>`
    public init(width: Double, height: Double, unit: Unit) {
      self.width = width
      self.height = height
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(width, after: "BYBOX").value(height).part(unit)
    }
  }

  /// One of `BYRADIUS radius <M | KM | FT | MI> | BYBOX width height <M | KM | FT | MI>`.
  public enum By: KeyspaceRequestPart, Hashable, Sendable {
    /// `BYRADIUS radius <M | KM | FT | MI>`
    case circle(Circle)
    /// `BYBOX width height <M | KM | FT | MI>`
    case box(Box)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .circle(let value): request.part(value)
      case .box(let value): request.part(value)
      }
    }
  }

  /// One of `ASC | DESC`.
  public enum Order: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `ASC`
    case asc = "ASC"
    /// `DESC`
    case desc = "DESC"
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
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns how far apart two places are.
  ///
  /// `GEODIST`, since Redis 3.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil
  )
    throws(TernError) -> Double?
  { try run(.geodist(key, member1: member1, member2: member2, unit: unit)) }

  /// Returns the geohashes of places.
  ///
  /// `GEOHASH`, since Redis 3.2.0. Complexity: O(N) in the members asked for.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geohash(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [Bytes?] {
    try run(.geohash(key, members: members))
  }

  /// Returns the coordinates of places.
  ///
  /// `GEOPOS`, since Redis 3.2.0. Complexity: O(N) in the members asked for.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geopos(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [GeoCoordinates?] {
    try run(.geopos(key, members: members))
  }

  /// Finds the places inside a circle or a box.
  ///
  /// `GEOSEARCH`, since Redis 6.2.0. Complexity: O(N + M log M): N places in the area searched, M found.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false
  ) throws(TernError) -> [GeoMatch] {
    try run(
      .geosearch(
        key, from: from, by: by, order: order, countBlock: countBlock, withcoord: withcoord, withdist: withdist,
        withhash: withhash))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds places to a geo index.
  ///
  /// `GEOADD`, since Redis 3.2.0. Complexity: O(log N) a place.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data]
  ) throws(TernError) -> Int { try run(.geoadd(key, condition: condition, change: change, data: data)) }

  /// Keeps the places inside a circle or a box.
  ///
  /// `GEOSEARCHSTORE`, since Redis 6.2.0. Complexity: O(N + M log M): N places in the area searched, M found.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From, by: GEOSEARCHSTORE.By,
    order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil, storedist: Bool = false
  ) throws(TernError) -> Int {
    try run(
      .geosearchstore(
        destination: destination, source: source, from: from, by: by, order: order, countBlock: countBlock,
        storedist: storedist))
  }
}

extension Leader {
  /// Adds places to a geo index. `GEOADD`.
  @discardableResult public func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data]
  ) async throws -> Int { try await run(.geoadd(key, condition: condition, change: change, data: data)) }
  /// Returns how far apart two places are. `GEODIST`.
  public func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil
  )
    async throws -> Double?
  { try await run(.geodist(key, member1: member1, member2: member2, unit: unit)) }
  /// Returns the geohashes of places. `GEOHASH`.
  public func geohash(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) async throws -> [Bytes?] {
    try await run(.geohash(key, members: members))
  }
  /// Returns the coordinates of places. `GEOPOS`.
  public func geopos(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) async throws -> [GeoCoordinates?] {
    try await run(.geopos(key, members: members))
  }
  /// Finds the places inside a circle or a box. `GEOSEARCH`.
  public func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false
  ) async throws -> [GeoMatch] {
    try await run(
      .geosearch(
        key, from: from, by: by, order: order, countBlock: countBlock, withcoord: withcoord, withdist: withdist,
        withhash: withhash))
  }
  /// Keeps the places inside a circle or a box. `GEOSEARCHSTORE`.
  @_disfavoredOverload @discardableResult public func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From, by: GEOSEARCHSTORE.By,
    order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil, storedist: Bool = false
  ) async throws -> Int {
    try await run(
      .geosearchstore(
        destination: destination, source: source, from: from, by: by, order: order, countBlock: countBlock,
        storedist: storedist))
  }
}

extension KeyspaceCommand {
  /// Adds places to a geo index. `GEOADD`.
  @_disfavoredOverload public static func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data]
  ) -> Self where Value == Int {
    Self(.init("GEOADD").value(key).part(condition).word("CH", if: change).parts(data)) { try $0.asInteger() }
  }
  /// Returns how far apart two places are. `GEODIST`.
  @_disfavoredOverload public static func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil
  ) -> Self where Value == Double? {
    Self(.init("GEODIST").value(key).value(member1).value(member2).part(unit)) { try $0.asOptionalDouble() }
  }
  /// Returns the geohashes of places. `GEOHASH`.
  @_disfavoredOverload public static func geohash(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == [Bytes?] { Self(.init("GEOHASH").value(key).values(members)) { try $0.asOptionalBytesArray() } }
  /// Returns the coordinates of places. `GEOPOS`.
  @_disfavoredOverload public static func geopos(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == [GeoCoordinates?] {
    Self(.init("GEOPOS").value(key).values(members)) { try $0.asOptionalCoordinatesArray() }
  }
  /// Finds the places inside a circle or a box. `GEOSEARCH`.
  @_disfavoredOverload public static func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEOSEARCH").value(key).part(from).part(by).part(order).part(countBlock).word("WITHCOORD", if: withcoord)
        .word(
          "WITHDIST", if: withdist
        ).word("WITHHASH", if: withhash)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Keeps the places inside a circle or a box. `GEOSEARCHSTORE`.
  @_disfavoredOverload public static func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From, by: GEOSEARCHSTORE.By,
    order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil, storedist: Bool = false
  ) -> Self where Value == Int {
    Self(
      .init("GEOSEARCHSTORE").value(destination).value(source).part(from).part(by).part(order).part(countBlock).word(
        "STOREDIST", if: storedist)
    ) { try $0.asInteger() }
  }
}
