internal import CTernVectors
internal import TernIndex

/// One search of a `VectorIndex`: the two ways to carry it out, and their costs in nanoseconds. Both return documents,
/// nearest first.
struct IndexSearch {
  /// Counts the estimated time, and asks before each batch whether to go on.
  private struct Meter {
    static var batch: Int { 100_000 }
    var spent: Int = 0
    var granted: Int = batch
    var isStopped: Bool = false

    mutating func spend(_ nanoseconds: Int, _ proceed: (Int) -> Bool) -> Bool {
      spent &+= nanoseconds
      if spent > granted, !isStopped {
        let next: Int = max(Self.batch, spent - granted)
        granted += next
        isStopped = !proceed(next)
      }
      return !isStopped
    }
  }

  private let index: VectorIndex
  private let request: VectorSearch
  private let layout: VectorLayout
  /// The most documents that the result can have, apart from ties.
  let wanted: Int
  private let radius: Double?
  private var meter: Meter = Meter()

  init(_ index: VectorIndex, _ request: VectorSearch, _ layout: VectorLayout) {
    (self.index, self.request, self.layout) = (index, request, layout)
    let matches: Int = min(index.count, request.among?.count ?? .max)
    switch request.limit {
    case .count(let count): (wanted, radius) = (min(count, matches), nil)
    case .radius(let distance): (wanted, radius) = (matches, distance)
    }
  }

  // MARK: costs, for vectors that are not in the cache

  private static var slotCost: Int { 2 }
  /// Of keeping and sorting a document of the result.
  private static var resultCost: Int { 100 }
  private var scannedVectorCost: Int { scansNodes ? 5 + layout.paddedBytes / 24 : 20 + layout.paddedBytes / 14 }
  private var walkedVectorCost: Int { 40 + layout.paddedBytes / 12 }

  var scanCost: Int {
    let documents: Double = Double(min(index.count, request.among?.count ?? .max))
    let vectors: Int = Int(documents * Double(index.vectorCount) / Double(max(index.count, 1)))
    let results: Int = radius == nil ? wanted : 0
    let positions: Int = scansNodes ? index.nodeLimit : request.among?.count ?? index.slotLimit
    return positions * Self.slotCost + vectors * scannedVectorCost + results * Self.resultCost
  }

  var walkCost: Int {
    guard let graph: VectorLayout.Graph = layout.graph, !request.isExhaustive, index.graph.levelCount > 0 else {
      return .max
    }
    let unlinked: Int = Int(index.backlog.insertions.count) * walkedVectorCost
    let cost: Int = GraphWalk.comparisons(width: width, degree: graph.degree) * walkedVectorCost
    guard let among: [UInt32] = request.among else { return cost + unlinked }
    // The beam holds only nodes that match, so the walk passes as many more as the filter rejects.
    let dilution: Double = radius == nil ? max(1, Double(index.count) / Double(max(among.count, 1))) : 1
    return Int(min(Double(cost) * dilution, 1e18)) + among.count * Self.slotCost + unlinked
  }

  /// A range search has no count that would widen a narrow beam, and finds nothing if the beam ends outside of the
  /// radius.
  private var width: Int {
    min(max(request.candidates ?? layout.graph?.searchCandidates ?? 0, radius == nil ? wanted : 32, 1), index.nodeLimit)
  }

  // MARK: scanning

  /// Compares the vectors of all documents that match. Nil if it was stopped.
  mutating func scan(_ proceed: (Int) -> Bool) -> [Candidate]? {
    scansNodes ? scanNodes(proceed) : scanDocuments(proceed)
  }

  /// Whether every node counts, and no document has two.
  private var scansNodes: Bool { request.among == nil && index.vectorCount == index.count }

  /// In the order of memory, which is twice as fast as any other. The four quarters of a batch are read side by side,
  /// which keeps more loads in flight.
  private mutating func scanNodes(_ proceed: (Int) -> Bool) -> [Candidate]? {
    let batch: Int = layout.dimension <= 2048 ? 256 : 64
    var addresses: [UnsafeRawPointer?] = Array(repeating: nil, count: batch)
    var firstEntries: [UInt32] = Array(repeating: 0, count: batch)
    var distances: [Double] = Array(repeating: 0, count: batch)
    var nearest: NearestDocuments = NearestDocuments(limit: wanted, includesTies: request.includesTies)
    var bound: Double = radius ?? .infinity
    let (kernel, vectors): (DistanceKernel, RowArray) = (layout.kernel, index.vectors)
    for first in stride(from: 0, to: index.nodeLimit, by: batch) {
      // A page has whole batches.
      guard let page: UnsafePointer<UInt32> = index.firstEntryOfNode.address(first) else { continue }
      var count: Int = 0
      for turn in 0..<batch {
        let i: Int = turn % 4 * (batch / 4) + turn / 4
        guard page[i] != 0 else { continue }
        (addresses[count], firstEntries[count]) = (
          UnsafeRawPointer(vectors[UInt32(truncatingIfNeeded: first &+ i)]), page[i]
        )
        count += 1
      }
      guard meter.spend(batch * Self.slotCost + count * scannedVectorCost, proceed) else { return nil }
      tern_vector_distances(kernel, request.vector.bytes, addresses, count, &distances)
      for i in 0..<count where distances[i] <= bound {
        var number: UInt32 = firstEntries[i]
        while let entry: VectorIndex.Entry = index.entry(number) {
          guard meter.spend(Self.resultCost, proceed) else { return nil }
          nearest.push(Candidate(distance: distances[i], id: entry.slot))
          number = entry.next
        }
        if nearest.isFull { bound = nearest.greatestDistance }
      }
    }
    return nearest.drain()
  }

  private mutating func scanDocuments(_ proceed: (Int) -> Bool) -> [Candidate]? {
    let batch: Int = 64
    var addresses: [UnsafeRawPointer?] = Array(repeating: nil, count: batch)
    var slots: [UInt32] = Array(repeating: 0, count: batch)
    var distances: [Double] = Array(repeating: 0, count: batch)
    var nearest: NearestDocuments = NearestDocuments(limit: wanted, includesTies: request.includesTies)
    var bound: Double = radius ?? .infinity
    // Its vectors can span batches. The NaN is within no bound.
    var document: Candidate = Candidate(distance: .nan, id: 0)
    let (kernel, end): (DistanceKernel, Int) = (layout.kernel, request.among?.count ?? index.slotLimit)
    var (position, number): (Int, UInt32) = (0, 0)
    while position < end || number != 0 {
      var (count, cost): (Int, Int) = (0, 0)
      while count < batch, cost < Meter.batch {
        if let entry: VectorIndex.Entry = index.entry(number) {
          (addresses[count], slots[count], number) = (
            UnsafeRawPointer(index.vectors[entry.node]), entry.slot, entry.sibling
          )
          count += 1
        } else {
          guard position < end else { break }
          number = index.firstEntryOfSlot[request.among?[position] ?? UInt32(truncatingIfNeeded: position)]
          position += 1
          cost += Self.slotCost
        }
      }
      guard meter.spend(cost + count * scannedVectorCost, proceed) else { return nil }
      tern_vector_distances(kernel, request.vector.bytes, addresses, count, &distances)
      for i in 0..<count where distances[i] <= bound {
        if slots[i] == document.id, distances[i] >= document.distance { continue }
        if slots[i] != document.id, document.distance <= bound {
          nearest.push(document)
          if nearest.isFull { bound = nearest.greatestDistance }
          meter.spent += Self.resultCost
        }
        document = Candidate(distance: distances[i], id: slots[i])
      }
    }
    if document.distance <= bound { nearest.push(document) }
    return meter.isStopped ? nil : nearest.drain()
  }

  // MARK: walking

  /// Searches the graph, and the nodes that are not in it yet. Nil if it is empty, was stopped, or has exceeded the
  /// budget.
  mutating func walk(budget: Int, _ proceed: (Int) -> Bool) -> [Candidate]? {
    guard let degree: Int = layout.graph?.degree, index.graph.levelCount > 0 else { return nil }
    var filter: NumberSet = NumberSet(limit: index.slotLimit, expectedCount: request.among?.count ?? 0)
    for slot in request.among ?? [] where slot < index.slotLimit { _ = filter.insert(slot) }
    let bytes: [UInt8] = request.vector.bytes
    return bytes.withUnsafeBytes { query in
      guard let query: UnsafeRawPointer = query.baseAddress else { return nil }
      var walk: GraphWalk = GraphWalk(
        to: query, layout.kernel, degree: degree, nodeLimit: index.nodeLimit, width: width)
      let start: Candidate = walk.descend(to: 0, index.graph, index.vectors)
      var width: Int = width
      while true {
        let nodes: [Candidate] = nodes(&walk, from: start, width: width, filter, budget: budget, proceed)
        guard !meter.isStopped, meter.spent <= budget, let found: [Candidate] = documents(of: nodes, filter, proceed)
        else { return nil }
        if radius != nil || found.count >= wanted || nodes.count < width { return found }
        // Documents have several of the nodes.
        width *= max(2, wanted / max(found.count, 1))
        width = min(width, index.nodeLimit)
      }
    }
  }

  /// The nodes within the radius, or the nearest that match the filter; nearest first.
  private mutating func nodes(
    _ walk: inout GraphWalk, from start: Candidate, width: Int, _ filter: borrowing NumberSet, budget: Int,
    _ proceed: (Int) -> Bool
  ) -> [Candidate] {
    let (index, radius, isFiltered, cost): (VectorIndex, Double?, Bool, Int) = (
      index, radius, request.among != nil, walkedVectorCost
    )
    var within: CandidateHeap = CandidateHeap()
    var meter: Meter = meter
    let reach: Double = radius.map { max($0, $0 + abs($0) * (request.epsilon ?? 0.01)) } ?? -.infinity
    var filterCost: Int = 0
    let hasRemovals: Bool = index.backlog.removals.count > 0
    func admits(_ node: Candidate) -> Bool {
      if let radius, node.distance <= radius { within.push(node) }
      guard radius == nil, isFiltered else { return !hasRemovals || index.firstEntryOfNode[node.id] != 0 }
      var number: UInt32 = index.firstEntryOfNode[node.id]
      while let entry: VectorIndex.Entry = index.entry(number) {
        if filter.contains(entry.slot) { return true }
        number = entry.next
        filterCost &+= Self.slotCost
      }
      return false
    }
    var nearest: [Candidate] = walk.search(
      0, from: start, width: width, reach: reach, index.graph, index.vectors, admits: admits
    ) {
      meter.spend(($0 &+ 1) &* cost &+ exchange(&filterCost, with: 0), proceed) && meter.spent <= budget
    }
    let unlinked: GraphBacklog.Stack = index.backlog.insertions
    if unlinked.count > 0 {
      var beam: CandidateHeap = CandidateHeap()
      for node in nearest { beam.push(node, limit: width) }
      for place in 0..<unlinked.count where meter.spend(cost, proceed) {
        let id: UInt32 = unlinked.nodes[place]
        let node: Candidate = Candidate(
          distance: layout.kernel.distance(request.vector.bytes, index.vectors[id]), id: id)
        if admits(node) { beam.push(node, limit: width) }
      }
      nearest = beam.drain()
    }
    self.meter = meter
    return radius == nil ? nearest : within.drain()
  }

  private mutating func documents(of nodes: [Candidate], _ filter: borrowing NumberSet, _ proceed: (Int) -> Bool)
    -> [Candidate]?
  {
    var nearest: NearestDocuments = NearestDocuments(limit: wanted, includesTies: request.includesTies)
    var seen: NumberSet = NumberSet(limit: index.slotLimit, expectedCount: min(nodes.count, wanted))
    let hasSiblings: Bool = index.vectorCount > index.count
    for node in nodes {
      if nearest.isFull, node.distance > nearest.greatestDistance { break }
      var number: UInt32 = index.firstEntryOfNode[node.id]
      while let entry: VectorIndex.Entry = index.entry(number) {
        number = entry.next
        guard meter.spend(Self.resultCost / 4, proceed) else { return nil }
        guard request.among == nil || filter.contains(entry.slot), !hasSiblings || seen.insert(entry.slot) else {
          continue
        }
        // The walk may have missed a nearer vector of the document.
        let least: Double? = hasSiblings ? index.distance(from: request.vector, to: entry.slot, layout) : nil
        if hasSiblings { meter.spent += index.vectorCount / index.count * walkedVectorCost }
        nearest.push(Candidate(distance: least ?? node.distance, id: entry.slot))
      }
    }
    return nearest.drain()
  }
}
