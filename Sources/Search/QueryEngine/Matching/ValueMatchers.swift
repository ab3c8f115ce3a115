internal import TernDataTypes
internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage
internal import TernVectors

/// The documents with a number in a range, or with a geographic location in a circle. The range of a circle is the band
/// of its latitudes.
final class RangeMatcher: Matcher {
  private let field: Int
  private let range: ClosedRange<UInt64>
  private let circle: (centre: GeoPoint, meters: Double)?

  init(
    field: Int, _ range: ClosedRange<UInt64>, circle: (centre: GeoPoint, meters: Double)? = nil, _ root: SearchRoot,
    _ limit: WorkLimit
  ) {
    (self.field, self.range, self.circle) = (field, range, circle)
    // Testing a number is cheaper than testing a term, so a term finds the candidates unless it has many more.
    super.init(root, limit, cost: min(3 * root.fields[field].column.count(in: range), root.count))
  }

  convenience init(
    field: Int, longitude: Double, latitude: Double, meters: Double, _ root: SearchRoot, _ limit: WorkLimit
  ) {
    let degrees: Double = min(meters / GeoPoint.earthRadius * 180 / .pi + 1e-6, 180)
    let south: UInt64 = ValueKey.of(longitude: -180, latitude: max(-90, latitude - degrees))
    // The centre is rounded like the stored locations, so that a location at the centre has the distance 0.
    let centre: GeoPoint = ValueKey.point(ValueKey.of(longitude: longitude, latitude: latitude))
    self.init(
      field: field, south...ValueKey.of(longitude: 180, latitude: min(90, latitude + degrees)),
      circle: (centre, meters), root, limit)
  }

  override func collect() -> [UInt32] {
    var slots: [UInt32] = []
    guard limit.allows(nanoseconds: 2 * cost) else { return slots }
    slots.reserveCapacity(cost / 3)
    root.fields[field].column.appendSlots(in: range, to: &slots)
    if root.fields[field].column.mayRepeat {
      var bits: SlotBits = SlotBits(root)
      for slot in slots { bits.insert(slot) }
      slots = bits.slots
    }
    if circle != nil { retain(&slots) }
    return slots
  }

  override func retain(_ slots: inout [UInt32]) {
    let column: ValueColumn = root.fields[field].column
    guard circle == nil, !column.mayRepeat else { return slots.keep(limit, nanosecondsEach: 50, where: matches) }
    let (lower, width): (UInt64, UInt64) = (range.lowerBound, range.upperBound - range.lowerBound)
    slots.keep(limit, nanosecondsEach: 3) { column[$0] &- lower <= width }
  }

  /// Removes the documents that do not match. Returns false if that takes more than a comparison for each.
  func retain(bits: inout SlotBits) -> Bool {
    guard bounds(of: field) != nil, limit.allows(nanoseconds: root.count / 4) else { return false }
    let values: PagedArray<UInt64> = root.fields[field].column.values
    let (lower, width): (UInt64, UInt64) = (range.lowerBound, range.upperBound - range.lowerBound)
    bits.update { first, word in
      guard word != 0, let page: UnsafePointer<UInt64> = values.address(first) else { return 0 }
      var (rest, kept): (UInt64, UInt64) = (word, 0)
      while rest != 0 {
        kept |= rest & (0 &- rest) & (page[rest.trailingZeroBitCount] &- lower <= width ? .max : 0)
        rest &= rest &- 1
      }
      return kept
    }
    return true
  }

  override func matches(_ slot: UInt32) -> Bool {
    let value: UInt64 = root.fields[field].column[slot]
    guard value == ValueKey.several else { return contains(value) }
    let values: [UInt64] = root.record(slot)?.section(field)?.values ?? []
    return limit.allows(nanoseconds: 20 * values.count) && values.contains(where: contains)
  }

  override var knownCount: Int? { bounds(of: field).map(root.fields[field].column.count) }

  override func bounds(of field: Int) -> ClosedRange<UInt64>? {
    field == self.field && circle == nil && !root.fields[field].column.mayRepeat ? range : nil
  }

  private func contains(_ value: UInt64) -> Bool {
    range.contains(value) && (circle.map { $0.distance(to: ValueKey.point(value)) <= $1 } ?? true)
  }

  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double {
    scorer.kind == .standardBM25 ? 0 : super.score(slot, scorer)
  }
}

/// A vector of a query, and the field that it is compared with.
struct VectorProbe {
  let field: Int
  let layout: VectorLayout
  private(set) var request: VectorSearch

  init(_ clause: VectorClause, field: Int, _ layout: VectorLayout) throws(CommandError) {
    guard let vector: Vector = clause.vector.withUnsafeBytes({ try? layout.vector(blob: $0) }) else {
      let reason: String =
        clause.vector.count == layout.byteCount
        ? "has NaN or an infinity"
        : "blob size (\(clause.vector.count)) does not match index's expected size (\(layout.byteCount))."
      throw CommandError("Error parsing vector similarity query: query vector \(reason)")
    }
    guard layout.graph != nil || clause.candidates == nil && clause.epsilon == nil else {
      throw CommandError("Error parsing vector similarity parameters: Invalid option")
    }
    switch clause.limit {
    case .count(let count): request = VectorSearch(vector, limit: .count(count))
    case .radius(let radius): request = VectorSearch(vector, limit: .radius(radius))
    }
    (self.field, self.layout) = (field, layout)
    (request.candidates, request.epsilon, request.isExhaustive) = (
      clause.candidates, clause.epsilon, clause.isExhaustive
    )
    request.includesTies = true
  }

  func search(among: [UInt32]?, _ root: SearchRoot, _ limit: WorkLimit) -> [Neighbor] {
    var request: VectorSearch = request
    request.among = among
    return root.fields[field].vectors.search(request, layout, proceed: limit.allows) ?? []
  }

  /// nil if the document has no vector, or none within the radius.
  func distance(to slot: UInt32, _ root: SearchRoot) -> Double? {
    guard let distance: Double = root.fields[field].vectors.distance(from: request.vector, to: slot, layout) else {
      return nil
    }
    if case .radius(let radius) = request.limit, distance > radius { return nil }
    return distance
  }
}

/// The documents with a vector within a radius.
final class RadiusMatcher: Matcher {
  private let probe: VectorProbe

  init(_ probe: VectorProbe, _ root: SearchRoot, _ limit: WorkLimit) {
    self.probe = probe
    super.init(root, limit)
  }

  override func collect() -> [UInt32] { probe.search(among: nil, root, limit).map(\.slot) }
  override func retain(_ slots: inout [UInt32]) { slots = probe.search(among: slots, root, limit).map(\.slot) }
  override func matches(_ slot: UInt32) -> Bool {
    limit.allows(nanoseconds: 50 + probe.layout.dimension / 4) && probe.distance(to: slot, root) != nil
  }
  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double { 0 }
}
