internal import CTern
internal import TernEngine

/// The area of Valkey's BYPOLYGON. Its edges are straight lines on a map of longitudes and latitudes.
struct GeoPolygon {
  let vertices: [GeoPoint]

  /// The point from which distances are measured: the mean direction of the vertices from the middle of the earth.
  var centre: GeoPoint {
    var (x, y, z): (Double, Double, Double) = (0, 0, 0)
    for vertex in vertices {
      let (longitude, latitude): (Double, Double) = (
        GeoPoint.radians(vertex.longitude), GeoPoint.radians(vertex.latitude)
      )
      x += tern_cos(latitude) * tern_cos(longitude)
      y += tern_cos(latitude) * tern_sin(longitude)
      z += tern_sin(latitude)
    }
    let latitude: Double = GeoPoint.degrees(tern_atan2(z, (x * x + y * y).squareRoot()))
    return GeoPoint(
      longitude: GeoPoint.degrees(tern_atan2(y, x)),
      latitude: min(max(latitude, -GeoPoint.latitudeMax), GeoPoint.latitudeMax))
  }

  /// The south-western and the north-eastern corner of the enclosing box.
  var corners: (GeoPoint, GeoPoint) {
    let (longitudes, latitudes): ([Double], [Double]) = (vertices.map(\.longitude), vertices.map(\.latitude))
    return (
      GeoPoint(longitude: longitudes.min() ?? 0, latitude: latitudes.min() ?? 0),
      GeoPoint(longitude: longitudes.max() ?? 0, latitude: latitudes.max() ?? 0)
    )
  }

  /// A point is inside if a ray from it to the east crosses an odd number of edges.
  func contains(_ point: GeoPoint) -> Bool {
    guard var previous: GeoPoint = vertices.last else { return false }
    var isInside: Bool = false
    for vertex in vertices {
      defer { previous = vertex }
      guard (vertex.latitude > point.latitude) != (previous.latitude > point.latitude) else { continue }
      let share: Double = (point.latitude - vertex.latitude) / (previous.latitude - vertex.latitude)
      if point.longitude < vertex.longitude + share * (previous.longitude - vertex.longitude) { isInside.toggle() }
    }
    return isInside
  }
}
