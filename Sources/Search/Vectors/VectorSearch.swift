/// A document that a search has found.
package struct Neighbor: Equatable, Sendable {
  package var slot: UInt32
  /// To the nearest of its vectors. Always finite.
  package var distance: Double

  package init(slot: UInt32, distance: Double) {
    self.slot = slot
    self.distance = distance
  }
}

/// A query for the documents that are nearest to a vector.
package struct VectorSearch: Sendable {
  package enum Limit: Equatable, Sendable {
    /// That many documents, or all if fewer match.
    case count(Int)
    /// The documents up to and including that distance.
    case radius(Double)
  }

  package var vector: Vector
  package var limit: Limit
  /// EF_RUNTIME: the width of the beam in a graph. A wider one misses fewer documents, and takes longer. Nil for the
  /// layout's.
  package var candidates: Int?
  /// The fraction of the radius by which a graph is explored beyond it. Nil for 0.01.
  package var epsilon: Double?
  /// The filter: distinct slots in any order, with or without vectors. Nil for all documents.
  package var among: [UInt32]?
  /// Whether to compare all documents even if there is a graph, for an exact result.
  package var isExhaustive: Bool = false
  /// Whether a count is exceeded by all documents that are as near as the last. Slots differ between nodes, so they
  /// should not choose among those.
  package var includesTies: Bool = false

  package init(_ vector: Vector, limit: Limit) {
    self.vector = vector
    self.limit = limit
  }
}

extension VectorIndex {
  /// One neighbor for each document that is found, nearest first. Ties are by slot, except with `includesTies`.
  ///
  /// A graph is walked only if that is expected to take less time than a scan, which is exact. A walk that has taken as
  /// long as the scan would is given up for it. That happens if the filter's documents are far from the query, or if a
  /// radius includes most documents.
  ///
  /// - Parameter proceed: gets an estimate of the whole search first, which is too low in those two cases. Then it gets
  ///   the estimate of each further batch, about 100 µs. If it returns false, the result is nil.
  package func search(_ request: VectorSearch, _ layout: VectorLayout, proceed: (_ nanoseconds: Int) -> Bool)
    -> [Neighbor]?
  {
    var search: IndexSearch = IndexSearch(self, request, layout)
    guard search.wanted > 0, request.vector.bytes.count == layout.paddedBytes else { return proceed(0) ? [] : nil }
    let (scanCost, walkCost): (Int, Int) = (search.scanCost, search.walkCost)
    guard proceed(min(scanCost, walkCost)) else { return nil }
    let found: [Candidate]? =
      (walkCost < scanCost ? search.walk(budget: scanCost, proceed) : nil) ?? search.scan(proceed)
    return found?.map { Neighbor(slot: $0.id, distance: $0.distance) }
  }
}
