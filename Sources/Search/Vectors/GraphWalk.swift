internal import CTernVectors

/// The state of the beam searches of one query or write. It belongs to the call, so any number of threads can search a
/// snapshot.
struct GraphWalk: ~Copyable {
  let kernel: DistanceKernel
  let degree: Int
  private let query: UnsafeRawPointer
  private var visited: NumberSet
  /// The nodes whose links are yet to be followed. Their distances are negated, so the nearest is on top.
  private var frontier: CandidateHeap = CandidateHeap()
  /// The nearest nodes so far.
  private var beam: CandidateHeap = CandidateHeap()
  /// The unvisited neighbors of one node. They are compared together, so that their memory is fetched in parallel.
  private let nodes: UnsafeMutablePointer<UInt32>
  private let addresses: UnsafeMutablePointer<UnsafeRawPointer?>
  private let distances: UnsafeMutablePointer<Double>

  /// - Parameters:
  ///   - query: stays valid as long as the walk
  ///   - nodeLimit: is greater than every node
  ///   - width: of the widest beam that is expected
  init(to query: UnsafeRawPointer, _ kernel: DistanceKernel, degree: Int, nodeLimit: Int, width: Int) {
    self.query = query
    self.kernel = kernel
    self.degree = degree
    visited = NumberSet(limit: nodeLimit, expectedCount: min(Self.comparisons(width: width, degree: degree), nodeLimit))
    nodes = .allocate(capacity: 2 * degree + 2)
    addresses = .allocate(capacity: 2 * degree + 2)
    distances = .allocate(capacity: 2 * degree + 2)
  }

  deinit {
    nodes.deallocate()
    addresses.deallocate()
    distances.deallocate()
  }

  /// About how many vectors a search compares.
  static func comparisons(width: Int, degree: Int) -> Int { (width + 16) * min(degree, 32) * 3 / 4 }

  /// A node near the query on `level`, by a greedy search of the levels above. The graph is not empty.
  mutating func descend(to level: Int, _ graph: borrowing LayeredGraph, _ vectors: borrowing RowArray) -> Candidate {
    var nearest: Candidate = Candidate(distance: kernel.distance(query, vectors[graph.entry]), id: graph.entry)
    for upper in stride(from: graph.levelCount - 1, to: level, by: -1) {
      nearest = search(upper, from: nearest, width: 1, graph, vectors).first ?? nearest
    }
    return nearest
  }

  /// The `width` nearest nodes that it finds on a level, nearest first. There are fewer only if it has seen all nodes,
  /// or was stopped.
  ///
  /// - Parameters:
  ///   - reach: nodes up to this distance are explored even if they are not among the nearest
  ///   - admits: whether a node may be in the result; it is explored in any case. Called once for each node that is
  ///     near enough
  ///   - proceed: gets the number of vectors that each step has compared, and can stop the search
  @inline(never)
  mutating func search(
    _ level: Int, from start: Candidate, width: Int, reach: Double = -.infinity, _ graph: borrowing LayeredGraph,
    _ vectors: borrowing RowArray, admits: (Candidate) -> Bool = { _ in true }, proceed: (Int) -> Bool = { _ in true }
  ) -> [Candidate] {
    visited.removeAll()
    frontier.removeAll()
    _ = visited.insert(start.id)
    (nodes[0], distances[0]) = (start.id, start.distance)
    var count: Int = 1
    var bound: Double = .infinity
    repeat {
      // A tie with the bound is not explored, or a search among equidistant vectors would visit them all.
      for i in 0..<count where distances[i] < bound || distances[i] <= reach {
        let candidate: Candidate = Candidate(distance: distances[i], id: nodes[i])
        frontier.push(Candidate(distance: -candidate.distance, id: candidate.id))
        guard admits(candidate) else { continue }
        beam.push(candidate, limit: width)
        if beam.count == width { bound = beam.top.distance }
      }
      guard frontier.count > 0, -frontier.top.distance <= max(bound, reach) else { break }
      count = gather(graph.list(frontier.pop().id, level, degree: degree), graph, vectors)
      if level == 0, frontier.count > 0 {
        // Most likely the next list.
        let list: UnsafeMutableRawPointer = graph.lists[frontier.top.id]
        for line in 0..<3 { tern_vector_prefetch(list + line &* 64) }
      }
      tern_vector_distances(kernel, query, addresses, count, distances)
    } while proceed(count)
    return beam.drain()
  }

  /// Fills `nodes` and `addresses`, and returns their number.
  private mutating func gather(_ list: LinkList, _ graph: borrowing LayeredGraph, _ vectors: borrowing RowArray) -> Int
  {
    var count: Int = 0
    // Without branches, since none of them could be predicted.
    for link in list.links {
      nodes[count] = link
      count &+= graph.isValid(link, in: list) && visited.insert(link) ? 1 : 0
    }
    nodes[count] = list.next
    count &+= visited.insert(list.next) ? 1 : 0
    for i in 0..<count {
      let address: UnsafeMutableRawPointer = vectors[nodes[i]]
      tern_vector_prefetch(address)
      addresses[i] = UnsafeRawPointer(address)
    }
    return count
  }
}
