// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `GEOADD` takes.
public enum GEOADD {
  /// A choice between these options of `GEOADD`: `NX | XX`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Only adds new members, and does not update existing members. This is `NX` in the syntax of `GEOADD`.
    public static let nx = Self(word: "NX")
    /// Only updates existing members, and adds no new members. This is `XX` in the syntax of `GEOADD`.
    public static let xx = Self(word: "XX")
  }

  /// Arguments that `GEOADD` takes together: `longitude latitude member`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The longitude, in degrees east. This is `longitude` in the syntax of `GEOADD`.
    public var longitude: Double
    /// The latitude, in degrees north. This is `latitude` in the syntax of `GEOADD`.
    public var latitude: Double
    /// The member's name. This is `member` in the syntax of `GEOADD`.
    public var member: Bytes
    /// Creates the arguments `longitude latitude member` of `GEOADD`.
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

/// The types of the options that the command `GEODIST` takes.
public enum GEODIST {
  /// A choice between these options of `GEODIST`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEODIST`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEODIST`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEODIST`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEODIST`.
    public static let mi = Self(word: "MI")
  }
}

/// The types of the options that the command `GEOSEARCH` takes.
public enum GEOSEARCH {
  /// Arguments that `GEOSEARCH` takes together: `longitude latitude`.
  public struct Fromlonlat: KeyspaceRequestPart, Hashable, Sendable {
    /// The longitude, in degrees east. This is `longitude` in the syntax of `GEOSEARCH`.
    public var longitude: Double
    /// The latitude, in degrees north. This is `latitude` in the syntax of `GEOSEARCH`.
    public var latitude: Double
    /// Creates the arguments `longitude latitude` of `GEOSEARCH`.
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// A choice between these options of `GEOSEARCH`: `FROMMEMBER member | FROMLONLAT longitude latitude`.
  public struct From: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case member(Bytes)
      case fromlonlat(Fromlonlat)
    }
    private let choice: Choice
    /// Centres the search on this member. This is `FROMMEMBER member` in the syntax of `GEOSEARCH`.
    public static func member(_ value: Bytes) -> Self { Self(choice: .member(value)) }
    /// Centres the search on this position. This is `FROMLONLAT longitude latitude` in the syntax of `GEOSEARCH`.
    public static func fromlonlat(_ value: Fromlonlat) -> Self { Self(choice: .fromlonlat(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .member(let value): request.value(value, after: "FROMMEMBER")
      case .fromlonlat(let value): request.part(value, after: "FROMLONLAT")
      }
    }
  }

  /// A choice between these options of `GEOSEARCH`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEOSEARCH`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEOSEARCH`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEOSEARCH`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEOSEARCH`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEOSEARCH` takes together: `BYRADIUS radius <M | KM | FT | MI>`.
  public struct Circle: KeyspaceRequestPart, Hashable, Sendable {
    /// The radius of the circle to search. This is `BYRADIUS radius` in the syntax of `GEOSEARCH`.
    public var radius: Double
    /// The unit of the search area's size. This is `<M | KM | FT | MI>` in the syntax of `GEOSEARCH`.
    public var unit: Unit
    /// Creates the arguments `BYRADIUS radius <M | KM | FT | MI>` of `GEOSEARCH`.
    public init(radius: Double, unit: Unit) {
      self.radius = radius
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(radius, after: "BYRADIUS").part(unit)
    }
  }

  /// Arguments that `GEOSEARCH` takes together: `BYBOX width height <M | KM | FT | MI>`.
  public struct Box: KeyspaceRequestPart, Hashable, Sendable {
    /// The width of the rectangle to search. This is `BYBOX width` in the syntax of `GEOSEARCH`.
    public var width: Double
    /// The height of the rectangle to search. This is `height` in the syntax of `GEOSEARCH`.
    public var height: Double
    /// The unit of the search area's size. This is `<M | KM | FT | MI>` in the syntax of `GEOSEARCH`.
    public var unit: Unit
    /// Creates the arguments `BYBOX width height <M | KM | FT | MI>` of `GEOSEARCH`.
    public init(width: Double, height: Double, unit: Unit) {
      self.width = width
      self.height = height
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(width, after: "BYBOX").value(height).part(unit)
    }
  }

  /// Arguments that `GEOSEARCH` takes together: `longitude latitude`.
  public struct Vertex: KeyspaceRequestPart, Hashable, Sendable {
    /// The longitude, in degrees east. This is `longitude` in the syntax of `GEOSEARCH`.
    public var longitude: Double
    /// The latitude, in degrees north. This is `latitude` in the syntax of `GEOSEARCH`.
    public var latitude: Double
    /// Creates the arguments `longitude latitude` of `GEOSEARCH`.
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// Arguments that `GEOSEARCH` takes together: `BYPOLYGON num-vertices longitude latitude …`.
  public struct Polygon: KeyspaceRequestPart, Hashable, Sendable {
    /// The option `longitude latitude …` of `GEOSEARCH`.
    public var vertices: [Vertex]
    /// Creates the arguments `BYPOLYGON num-vertices longitude latitude …` of `GEOSEARCH`.
    public init(vertices: [Vertex]) {
      self.vertices = vertices
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(vertices.count, after: "BYPOLYGON").parts(vertices)
    }
  }

  /// A choice between these options of `GEOSEARCH`: `BYRADIUS radius <M | KM | FT | MI> | BYBOX width height <M | KM |
  /// FT | MI> | BYPOLYGON num-vertices longitude latitude …`.
  public struct By: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case circle(Circle)
      case box(Box)
      case polygon(Polygon)
    }
    private let choice: Choice
    /// Searches within a circle. This is `BYRADIUS radius <M | KM | FT | MI>` in the syntax of `GEOSEARCH`.
    public static func circle(_ value: Circle) -> Self { Self(choice: .circle(value)) }
    /// Searches within a rectangle. This is `BYBOX width height <M | KM | FT | MI>` in the syntax of `GEOSEARCH`.
    public static func box(_ value: Box) -> Self { Self(choice: .box(value)) }
    /// Searches within a polygon. It takes no `from`. This is `BYPOLYGON num-vertices longitude latitude …` in the
    /// syntax of `GEOSEARCH`.
    public static func polygon(_ value: Polygon) -> Self { Self(choice: .polygon(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .circle(let value): request.part(value)
      case .box(let value): request.part(value)
      case .polygon(let value): request.part(value)
      }
    }
  }

  /// A choice between these options of `GEOSEARCH`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEOSEARCH`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEOSEARCH`.
    public static let desc = Self(word: "DESC")
  }

  /// Arguments that `GEOSEARCH` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEOSEARCH`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEOSEARCH`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEOSEARCH`.
    public init(count: Int, any: Bool = false) {
      self.count = count
      self.any = any
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count, after: "COUNT").word("ANY", if: any)
    }
  }
}

/// The types of the options that the command `GEOSEARCHSTORE` takes.
public enum GEOSEARCHSTORE {
  /// Arguments that `GEOSEARCHSTORE` takes together: `longitude latitude`.
  public struct Fromlonlat: KeyspaceRequestPart, Hashable, Sendable {
    /// The longitude, in degrees east. This is `longitude` in the syntax of `GEOSEARCHSTORE`.
    public var longitude: Double
    /// The latitude, in degrees north. This is `latitude` in the syntax of `GEOSEARCHSTORE`.
    public var latitude: Double
    /// Creates the arguments `longitude latitude` of `GEOSEARCHSTORE`.
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// A choice between these options of `GEOSEARCHSTORE`: `FROMMEMBER member | FROMLONLAT longitude latitude`.
  public struct From: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case member(Bytes)
      case fromlonlat(Fromlonlat)
    }
    private let choice: Choice
    /// Centres the search on this member. This is `FROMMEMBER member` in the syntax of `GEOSEARCHSTORE`.
    public static func member(_ value: Bytes) -> Self { Self(choice: .member(value)) }
    /// Centres the search on this position. This is `FROMLONLAT longitude latitude` in the syntax of `GEOSEARCHSTORE`.
    public static func fromlonlat(_ value: Fromlonlat) -> Self { Self(choice: .fromlonlat(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .member(let value): request.value(value, after: "FROMMEMBER")
      case .fromlonlat(let value): request.part(value, after: "FROMLONLAT")
      }
    }
  }

  /// A choice between these options of `GEOSEARCHSTORE`: `M | KM | FT | MI`.
  public struct Unit: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Measures distances in metres. This is `M` in the syntax of `GEOSEARCHSTORE`.
    public static let m = Self(word: "M")
    /// Measures distances in kilometres. This is `KM` in the syntax of `GEOSEARCHSTORE`.
    public static let km = Self(word: "KM")
    /// Measures distances in feet. This is `FT` in the syntax of `GEOSEARCHSTORE`.
    public static let ft = Self(word: "FT")
    /// Measures distances in miles. This is `MI` in the syntax of `GEOSEARCHSTORE`.
    public static let mi = Self(word: "MI")
  }

  /// Arguments that `GEOSEARCHSTORE` takes together: `BYRADIUS radius <M | KM | FT | MI>`.
  public struct Circle: KeyspaceRequestPart, Hashable, Sendable {
    /// The radius of the circle to search. This is `BYRADIUS radius` in the syntax of `GEOSEARCHSTORE`.
    public var radius: Double
    /// The unit of the search area's size. This is `<M | KM | FT | MI>` in the syntax of `GEOSEARCHSTORE`.
    public var unit: Unit
    /// Creates the arguments `BYRADIUS radius <M | KM | FT | MI>` of `GEOSEARCHSTORE`.
    public init(radius: Double, unit: Unit) {
      self.radius = radius
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(radius, after: "BYRADIUS").part(unit)
    }
  }

  /// Arguments that `GEOSEARCHSTORE` takes together: `BYBOX width height <M | KM | FT | MI>`.
  public struct Box: KeyspaceRequestPart, Hashable, Sendable {
    /// The width of the rectangle to search. This is `BYBOX width` in the syntax of `GEOSEARCHSTORE`.
    public var width: Double
    /// The height of the rectangle to search. This is `height` in the syntax of `GEOSEARCHSTORE`.
    public var height: Double
    /// The unit of the search area's size. This is `<M | KM | FT | MI>` in the syntax of `GEOSEARCHSTORE`.
    public var unit: Unit
    /// Creates the arguments `BYBOX width height <M | KM | FT | MI>` of `GEOSEARCHSTORE`.
    public init(width: Double, height: Double, unit: Unit) {
      self.width = width
      self.height = height
      self.unit = unit
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(width, after: "BYBOX").value(height).part(unit)
    }
  }

  /// Arguments that `GEOSEARCHSTORE` takes together: `longitude latitude`.
  public struct Vertex: KeyspaceRequestPart, Hashable, Sendable {
    /// The longitude, in degrees east. This is `longitude` in the syntax of `GEOSEARCHSTORE`.
    public var longitude: Double
    /// The latitude, in degrees north. This is `latitude` in the syntax of `GEOSEARCHSTORE`.
    public var latitude: Double
    /// Creates the arguments `longitude latitude` of `GEOSEARCHSTORE`.
    public init(longitude: Double, latitude: Double) {
      self.longitude = longitude
      self.latitude = latitude
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(longitude).value(latitude)
    }
  }

  /// Arguments that `GEOSEARCHSTORE` takes together: `BYPOLYGON num-vertices longitude latitude …`.
  public struct Polygon: KeyspaceRequestPart, Hashable, Sendable {
    /// The option `longitude latitude …` of `GEOSEARCHSTORE`.
    public var vertices: [Vertex]
    /// Creates the arguments `BYPOLYGON num-vertices longitude latitude …` of `GEOSEARCHSTORE`.
    public init(vertices: [Vertex]) {
      self.vertices = vertices
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(vertices.count, after: "BYPOLYGON").parts(vertices)
    }
  }

  /// A choice between these options of `GEOSEARCHSTORE`: `BYRADIUS radius <M | KM | FT | MI> | BYBOX width height <M |
  /// KM | FT | MI> | BYPOLYGON num-vertices longitude latitude …`.
  public struct By: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case circle(Circle)
      case box(Box)
      case polygon(Polygon)
    }
    private let choice: Choice
    /// Searches within a circle. This is `BYRADIUS radius <M | KM | FT | MI>` in the syntax of `GEOSEARCHSTORE`.
    public static func circle(_ value: Circle) -> Self { Self(choice: .circle(value)) }
    /// Searches within a rectangle. This is `BYBOX width height <M | KM | FT | MI>` in the syntax of `GEOSEARCHSTORE`.
    public static func box(_ value: Box) -> Self { Self(choice: .box(value)) }
    /// Searches within a polygon. It takes no `from`. This is `BYPOLYGON num-vertices longitude latitude …` in the
    /// syntax of `GEOSEARCHSTORE`.
    public static func polygon(_ value: Polygon) -> Self { Self(choice: .polygon(value)) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .circle(let value): request.part(value)
      case .box(let value): request.part(value)
      case .polygon(let value): request.part(value)
      }
    }
  }

  /// A choice between these options of `GEOSEARCHSTORE`: `ASC | DESC`.
  public struct Order: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Sorts the results in ascending order. This is `ASC` in the syntax of `GEOSEARCHSTORE`.
    public static let asc = Self(word: "ASC")
    /// Sorts the results in descending order. This is `DESC` in the syntax of `GEOSEARCHSTORE`.
    public static let desc = Self(word: "DESC")
  }

  /// Arguments that `GEOSEARCHSTORE` takes together: `COUNT count [ANY]`.
  public struct CountBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The maximum number of members to return. This is `COUNT count` in the syntax of `GEOSEARCHSTORE`.
    public var count: Int
    /// Whether the search stops as soon as it has enough members, even if they are not the nearest. This is `[ANY]` in
    /// the syntax of `GEOSEARCHSTORE`.
    public var any: Bool
    /// Creates the arguments `COUNT count [ANY]` of `GEOSEARCHSTORE`.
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
  /// This is the command `GEODIST`, available since Redis 3.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil
  ) throws(TernError) -> Double? { try run(.geodist(key, member1: member1, member2: member2, unit: unit)) }

  /// Returns the geohashes of places.
  ///
  /// This is the command `GEOHASH`, available since Redis 3.2.0. Complexity: O(N) in the members asked for.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geohash(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [Bytes?] {
    try run(.geohash(key, members: members))
  }

  /// Returns the coordinates of places.
  ///
  /// This is the command `GEOPOS`, available since Redis 3.2.0. Complexity: O(N) in the members asked for.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geopos(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [GeoCoordinates?] {
    try run(.geopos(key, members: members))
  }

  /// Finds the places inside a circle or a box.
  ///
  /// This is the command `GEOSEARCH`, available since Redis 6.2.0. Complexity: O(N + M log M): N places in the area
  /// searched, M found.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From? = nil, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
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
  /// This is the command `GEOADD`, available since Redis 3.2.0. Complexity: O(log N) a place.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data]
  ) throws(TernError) -> Int { try run(.geoadd(key, condition: condition, change: change, data: data)) }

  /// Keeps the places inside a circle or a box.
  ///
  /// This is the command `GEOSEARCHSTORE`, available since Redis 6.2.0. Complexity: O(N + M log M): N places in the
  /// area searched, M found.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From? = nil,
    by: GEOSEARCHSTORE.By, order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil,
    storedist: Bool = false
  ) throws(TernError) -> Int {
    try run(
      .geosearchstore(
        destination: destination, source: source, from: from, by: by, order: order, countBlock: countBlock,
        storedist: storedist))
  }
}

extension KeyspaceCommand {
  /// Adds places to a geo index. This is the command `GEOADD`.
  public static func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data]
  ) -> Self where Value == Int {
    Self(.init("GEOADD").value(key).part(condition).word("CH", if: change).parts(data)) { try $0.asInteger() }
  }
  /// Returns how far apart two places are. This is the command `GEODIST`.
  public static func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil
  ) -> Self where Value == Double? {
    Self(.init("GEODIST").value(key).value(member1).value(member2).part(unit)) { try $0.asOptionalDouble() }
  }
  /// Returns the geohashes of places. This is the command `GEOHASH`.
  public static func geohash(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self where Value == [Bytes?] {
    Self(.init("GEOHASH").value(key).values(members)) { try $0.asOptionalBytesArray() }
  }
  /// Returns the coordinates of places. This is the command `GEOPOS`.
  public static func geopos(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == [GeoCoordinates?] {
    Self(.init("GEOPOS").value(key).values(members)) { try $0.asOptionalCoordinatesArray() }
  }
  /// Finds the places inside a circle or a box. This is the command `GEOSEARCH`.
  public static func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From? = nil, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false
  ) -> Self where Value == [GeoMatch] {
    Self(
      .init("GEOSEARCH").value(key).part(from).part(by).part(order).part(countBlock).word("WITHCOORD", if: withcoord)
        .word("WITHDIST", if: withdist).word("WITHHASH", if: withhash)
    ) { try $0.asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord) }
  }
  /// Keeps the places inside a circle or a box. This is the command `GEOSEARCHSTORE`.
  public static func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From? = nil,
    by: GEOSEARCHSTORE.By, order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil,
    storedist: Bool = false
  ) -> Self where Value == Int {
    Self(
      .init("GEOSEARCHSTORE").value(destination).value(source).part(from).part(by).part(order).part(countBlock).word(
        "STOREDIST", if: storedist)
    ) { try $0.asInteger() }
  }
}
