/// A position on the earth. Its precision is limited, since a sorted set stores it as a score.
public struct GeoCoordinates: Hashable, Sendable {
  /// The longitude, in degrees east.
  public var longitude: Double
  /// The latitude, in degrees north.
  public var latitude: Double
  /// Creates a position from its longitude and latitude, in degrees.
  public init(longitude: Double, latitude: Double) {
    self.longitude = longitude
    self.latitude = latitude
  }
}

/// A member that a geographic search found, with the details that were requested.
public struct GeoMatch: Hashable, Sendable {
  /// The name of the member that was found.
  public var member: Bytes
  /// The member's distance from the centre of the search, in the search's unit. It is nil without `withdist`.
  public var distance: Double?
  /// The member's score in the sorted set, which is the geohash of its position. It is nil without `withhash`.
  public var hash: Int?
  /// The member's position. It is nil without `withcoord`.
  public var coordinates: GeoCoordinates?
  /// Creates a match from a member and its optional details.
  public init(member: Bytes, distance: Double? = nil, hash: Int? = nil, coordinates: GeoCoordinates? = nil) {
    self.member = member
    self.distance = distance
    self.hash = hash
    self.coordinates = coordinates
  }
}

extension Reply {
  private func asCoordinates(_ call: StaticString) throws(TernError) -> GeoCoordinates {
    let parts = try exactly(2, "a longitude and a latitude", call)
    return GeoCoordinates(longitude: try parts[0].asDouble(call), latitude: try parts[1].asDouble(call))
  }

  func asOptionalCoordinatesArray(_ call: StaticString = #function) throws(TernError) -> [GeoCoordinates?] {
    try list(call) { (element) throws(TernError) -> GeoCoordinates? in
      if element.isNull { return nil }
      return try element.asCoordinates(call)
    }
  }

  func asGeoMatches(
    hasDistance: Bool, hasHash: Bool, hasCoordinates: Bool, _ call: StaticString = #function
  ) throws(TernError) -> [GeoMatch] {
    let extras = (hasDistance ? 1 : 0) + (hasHash ? 1 : 0) + (hasCoordinates ? 1 : 0)
    return try list(call) { (element) throws(TernError) -> GeoMatch in
      guard extras > 0 else { return GeoMatch(member: try element.asBytes(call)) }
      // In this order, whatever the order of the options.
      var parts = try element.exactly(1 + extras, "a member and \(extras) of its attributes", call)[...]
      var match = GeoMatch(member: try parts.removeFirst().asBytes(call))
      if hasDistance { match.distance = try parts.removeFirst().asDouble(call) }
      if hasHash { match.hash = try parts.removeFirst().asInteger(call) }
      if hasCoordinates { match.coordinates = try parts.removeFirst().asCoordinates(call) }
      return match
    }
  }
}
