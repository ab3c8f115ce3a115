internal import CTernVectors
internal import TernEngine

/// Inserts or removes one node of a `LayeredGraph`. The work depends on the graph's parameters, and only by the
/// searches on its size.
struct GraphEditor {
  private(set) var graph: LayeredGraph
  private let vectors: RowArray
  private let nodeLimit: Int
  private let kernel: DistanceKernel
  private let vectorBytes: Int
  private let degree: Int
  private let width: Int
  private let heap: ValueHeap

  init(_ index: VectorIndex, _ layout: VectorLayout, _ parameters: VectorLayout.Graph, _ heap: ValueHeap) {
    (graph, vectors, nodeLimit) = (index.graph, index.vectors, index.nodeLimit)
    (kernel, vectorBytes) = (layout.kernel, layout.paddedBytes)
    (degree, width) = (parameters.degree, parameters.constructionWidth)
    self.heap = heap
  }

  /// Links a node whose vector is stored. If it finds a node with an equal vector, it returns that one and changes
  /// nothing: many equal nodes would fill each other's lists, and the beam of every search that comes near.
  mutating func insert(_ node: UInt32) -> UInt32? {
    let vector: UnsafeRawPointer = UnsafeRawPointer(vectors[node])
    let levelCount: Int = LayeredGraph.levelCount(bornAt: graph.clock + 1, degree: degree)
    // From the top level down.
    var found: [[Candidate]] = []
    if graph.levelCount > 0 {
      var walk: GraphWalk = GraphWalk(to: vector, kernel, degree: degree, nodeLimit: nodeLimit, width: width)
      var start: Candidate = walk.descend(to: levelCount - 1, graph, vectors)
      for level in (0..<min(levelCount, graph.levelCount)).reversed() {
        found.append(walk.search(level, from: start, width: width, graph, vectors))
        start = found[found.count - 1][0]
      }
      let own: Double = kernel.distance(vector, vector)
      for other in found[found.count - 1] where other.distance == own {
        if tern_vector_compare(vector, vectors[other.id], vectorBytes) == 0 { return other.id }
      }
    }
    graph.allocate(node, degree: degree, heap)
    for level in 0..<levelCount {
      let list: LinkList = editableList(node, level)
      (list.previous, list.next) = (node, node)
      guard let candidates: [Candidate] = found.popLast() else { continue }
      let next: UInt32 = graph.list(candidates[0].id, level, degree: degree).next
      join(candidates[0].id, node, level)
      join(node, next, level)
      fill(list, from: candidates, limit: degree)
      for neighbor in list.links { link(neighbor, to: node, level) }
    }
    if levelCount > graph.levelCount { (graph.entry, graph.levelCount) = (node, levelCount) }
    return nil
  }

  /// Removes a node whose vector is still stored.
  mutating func remove(_ node: UInt32) {
    let vector: UnsafeRawPointer = UnsafeRawPointer(vectors[node])
    let start: Candidate = Candidate(distance: kernel.distance(vector, vector), id: node)
    let repairWidth: Int = min(3 * degree, width)
    var walk: GraphWalk = GraphWalk(to: vector, kernel, degree: degree, nodeLimit: nodeLimit, width: repairWidth)
    for level in (0..<LayeredGraph.levelCount(bornAt: graph.birth(node), degree: degree)).reversed() {
      let list: LinkList = graph.list(node, level, degree: degree)
      let (previous, next): (UInt32, UInt32) = (list.previous, list.next)
      if next == node {
        graph.levelCount = level
        continue
      }
      if graph.entry == node { graph.entry = next }
      let targets: [UInt32] = graph.links(node, level, degree: degree)
      var near: [UInt32] = targets
      for other in walk.search(level, from: start, width: repairWidth, graph, vectors) where other.id != node {
        if !targets.contains(other.id) { near.append(other.id) }
      }
      // With the inner product, the nodes that replace this node in results may have had no links from it or from
      // anywhere.
      let successors: Int = kernel.metric == VectorLayout.Metric.innerProduct.rawValue ? degree : 0
      bypass(node, level, targets: Array(near.prefix(targets.count + successors)), near: near)
      join(previous, next, level)
    }
    graph.free(node, heap)
  }

  /// Replaces the paths through `node`: each node that led to it gets a link to one of its targets, and each target a
  /// link from nearby.
  private mutating func bypass(_ node: UInt32, _ level: Int, targets: [UInt32], near: [UInt32]) {
    // Keeps the work from growing with the cube of a large M.
    let choicesMax: Int = 64
    var sources: [UInt32] = []
    for other in near where hasLink(other, to: node, level) {
      let list: LinkList = editableList(other, level)
      guard let i: Int = list.links.firstIndex(of: node) else { continue }
      list.links[i] = list.links[list.count - 1]
      list.count -= 1
      sources.append(other)
    }
    var reached: [UInt32] = []
    for source in sources {
      let links: [UInt32] = graph.links(source, level, degree: degree)
      let choices: [Candidate] = sorted(
        targets.prefix(choicesMax).filter { $0 != source && !links.contains($0) }, around: source)
      guard let best: Candidate = choices.prefix(8).first(where: { !isCovered($0, by: links) }) ?? choices.first else {
        continue
      }
      link(source, to: best.id, level)
      reached.append(best.id)
    }
    for target in targets where !reached.contains(target) {
      let choices: [Candidate] = sorted(
        near.prefix(min(2 * degree, choicesMax)).filter { $0 != target && !hasLink($0, to: target, level) },
        around: target)
      if let best: Candidate = choices.first { link(best.id, to: target, level) }
    }
  }

  private func hasLink(_ node: UInt32, to target: UInt32, _ level: Int) -> Bool {
    let list: LinkList = graph.list(node, level, degree: degree)
    return list.links.contains(target) && graph.isValid(target, in: list)
  }

  private mutating func editableList(_ node: UInt32, _ level: Int) -> LinkList {
    graph.editableList(node, level, degree: degree, heap)
  }

  /// Makes two nodes neighbors in the ring.
  private mutating func join(_ first: UInt32, _ second: UInt32, _ level: Int) {
    editableList(first, level).next = second
    editableList(second, level).previous = first
  }

  /// Adds a link that the node does not have. A full list is chosen anew.
  private mutating func link(_ node: UInt32, to target: UInt32, _ level: Int) {
    let list: LinkList = editableList(node, level)
    let capacity: Int = level == 0 ? 2 * degree : degree
    if list.count < capacity { return list.append(target) }
    fill(list, from: sorted(Array(list.links) + [target], around: node), limit: capacity)
  }

  /// The paper's algorithm 4: nearest first, but only candidates that no chosen link leads towards, so that links go in
  /// all directions.
  private func fill(_ list: LinkList, from candidates: [Candidate], limit: Int) {
    var chosen: [UInt32] = []
    chosen.reserveCapacity(limit)
    for candidate in candidates where chosen.count < limit && !isCovered(candidate, by: chosen) {
      chosen.append(candidate.id)
    }
    list.count = 0
    for link in chosen { list.append(link) }
  }

  /// Whether one of a node's links is nearer to the candidate than the node is.
  private func isCovered(_ candidate: Candidate, by links: [UInt32]) -> Bool {
    let vector: UnsafeRawPointer = UnsafeRawPointer(vectors[candidate.id])
    return links.contains { kernel.distance(vector, vectors[$0]) < candidate.distance }
  }

  @inline(never)
  private func sorted(_ nodes: [UInt32], around center: UInt32) -> [Candidate] {
    var distances: [Double] = Array(repeating: 0, count: nodes.count)
    let addresses: [UnsafeRawPointer?] = nodes.map { UnsafeRawPointer(vectors[$0]) }
    tern_vector_distances(kernel, vectors[center], addresses, nodes.count, &distances)
    var candidates: CandidateHeap = CandidateHeap()
    for i in nodes.indices { candidates.push(Candidate(distance: distances[i], id: nodes[i])) }
    return candidates.drain()
  }
}
