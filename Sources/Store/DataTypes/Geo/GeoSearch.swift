internal import CTern
internal import TernEngine

/// A search area: a circle, a box or a polygon around a point. The sides of a box run north-south and east-west.
struct GeoArea {
  enum Shape {
    case circle(radius: Double)
    case box(width: Double, height: Double)
    case polygon(GeoPolygon)
  }
  var centre: GeoPoint
  /// In `unit`s.
  var shape: Shape
  /// Metres.
  var unit: Double

  /// The distance to a point within the area, in metres; nil if the point is outside.
  func distance(of point: GeoPoint) -> Double? {
    switch shape {
    case .circle(let radius):
      let distance = centre.distance(to: point)
      return distance > radius * unit ? nil : distance
    case .box(let width, let height):
      // The cheaper check comes first.
      if GeoPoint.distance(fromLatitude: point.latitude, to: centre.latitude) > height * unit / 2 { return nil }
      if point.distance(to: GeoPoint(longitude: centre.longitude, latitude: point.latitude)) > width * unit / 2 {
        return nil
      }
      return centre.distance(to: point)
    case .polygon(let polygon): return polygon.contains(point) ? centre.distance(to: point) : nil
    }
  }

  // MARK: the cover

  private struct Bounds {
    var west: Double
    var south: Double
    var east: Double
    var north: Double
  }

  private var bounds: Bounds {
    let (width, height): (Double, Double)
    switch shape {
    case .circle(let radius): (width, height) = (unit * radius, unit * radius)
    case .box(let fullWidth, let fullHeight): (width, height) = (unit * (fullWidth / 2), unit * (fullHeight / 2))
    case .polygon(let polygon):
      let (low, high): (GeoPoint, GeoPoint) = polygon.corners
      return Bounds(west: low.longitude, south: low.latitude, east: high.longitude, north: high.latitude)
    }
    let north = GeoPoint.degrees(height / GeoPoint.earthRadius)
    // Meridians converge towards the poles, so the side that is nearer to a pole spans more degrees.
    let side = centre.latitude < 0 ? centre.latitude - north : centre.latitude + north
    let east = GeoPoint.degrees(width / GeoPoint.earthRadius / tern_cos(GeoPoint.radians(side)))
    return Bounds(
      west: centre.longitude - east, south: centre.latitude - north, east: centre.longitude + east,
      north: centre.latitude + north)
  }

  /// The finest grid on which nine cells cover a circle with this radius in metres.
  private static func steps(radius: Double, latitude: Double) -> Int {
    if radius == 0 { return GeoCell.stepsMax }
    // Half the length of the equator in the projection.
    let half = 20_037_726.37
    var radius = radius
    var steps = 1
    while radius < half {
      radius *= 2
      steps += 1
    }
    // One step for the halving, and one since the area may be anywhere in its cell. Near the poles, where cells are
    // narrow, one or two more.
    steps -= 2
    if abs(latitude) > 66 { steps -= 1 }
    if abs(latitude) > 80 { steps -= 1 }
    return min(max(steps, 1), GeoCell.stepsMax)
  }

  /// The cells that cover the area, without duplicates, in the order in which Redis searches them: the middle, north,
  /// south, east, west, and the corners. Unsorted replies have this order.
  var cover: [GeoCell] {
    let radius: Double =
      switch shape {
      case .circle(let radius): radius * unit
      case .box(let width, let height): (width / 2 * (width / 2) + height / 2 * (height / 2)).squareRoot() * unit
      case .polygon(let polygon): polygon.vertices.reduce(0) { max($0, centre.distance(to: $1)) }
      }
    let bounds = self.bounds
    var steps = Self.steps(radius: radius, latitude: centre.latitude)
    var middle = GeoCell(centre, steps: steps)
    while steps > 1, !Self.reaches(bounds, around: middle) {
      steps -= 1
      middle = GeoCell(centre, steps: steps)
      // Only a polygon's radius can be too small by more than one step.
      guard case .polygon = shape else { break }
    }
    var cells: [GeoCell] = []
    cells.reserveCapacity(9)
    for (east, north) in [(0, 0), (0, 1), (0, -1), (1, 0), (-1, 0), (1, 1), (-1, 1), (1, -1), (-1, -1)] {
      // Neighbours on a side are not needed if the middle cell already extends beyond the area there.
      let isUseless =
        (north < 0 && middle.south < bounds.south) || (north > 0 && middle.north > bounds.north)
        || (east < 0 && middle.west < bounds.west) || (east > 0 && middle.east > bounds.east)
      if steps >= 2, isUseless { continue }
      let cell = middle.neighbour(east: east, north: north)
      // On a coarse grid, neighbours in opposite directions can be the same cell.
      if cells.last != cell { cells.append(cell) }
    }
    return cells
  }

  /// Whether the middle cell and its neighbours cover the area.
  private static func reaches(_ bounds: Bounds, around middle: GeoCell) -> Bool {
    !(middle.neighbour(east: 0, north: 1).north < bounds.north
      || middle.neighbour(east: 0, north: -1).south > bounds.south
      || middle.neighbour(east: 1, north: 0).east < bounds.east
      || middle.neighbour(east: -1, north: 0).west > bounds.west)
  }
}

/// A search result.
struct GeoMatch {
  /// The rank in its sorted set.
  var rank: Int
  var score: Double
  var point: GeoPoint
  /// Metres.
  var distance: Double
}

extension SortedSetView {
  /// The members within an area, cell by cell; at most `limit` if that is positive.
  func locations(in area: GeoArea, limit: Int) -> [GeoMatch] {
    var found: [GeoMatch] = []
    found.reserveCapacity(8)
    for cell in area.cover {
      if limit > 0, found.count >= limit { break }
      let ranks = self.ranks(cell.scores)
      var rank = ranks.lowerBound
      forEach(ranks) { _, score in
        defer { rank += 1 }
        if limit > 0, found.count >= limit { return }
        let point = GeoCell(score: score).centre
        if let distance = area.distance(of: point) {
          found.append(GeoMatch(rank: rank, score: score, point: point, distance: distance))
        }
      }
    }
    return found
  }

  func location(_ member: UnsafeRawBufferPointer) -> GeoPoint? { score(member).map { GeoCell(score: $0).centre } }
}
