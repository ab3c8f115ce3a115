import TestSupport
import Testing

@testable import TernEngine
@testable import TernVectors

/// An index on a heap of its own, and the vectors that it should have.
final class Fixture {
  let heap: Heap = Heap()
  let layout: VectorLayout
  var index: VectorIndex = VectorIndex()
  var model: [UInt32: [Vector]] = [:]
  var random: SplitMix64

  static let smallGraph: VectorLayout.Graph = VectorLayout.Graph(links: 6, constructionCandidates: 32)

  init(
    _ metric: VectorLayout.Metric = .l2, dimension: Int = 6, graph: VectorLayout.Graph? = smallGraph, seed: UInt64 = 1
  ) {
    layout = VectorLayout(element: .float32, dimension: dimension, metric: metric, graph: graph)
    random = SplitMix64(seed: seed)
  }

  deinit { heap.destroy() }

  func number(below limit: Int) -> Int { Int(random.next() % UInt64(limit)) }

  /// Each element is one of `levels` values from -1 to 1. Few levels give ties and duplicates.
  func vector(levels: Int = 4097) throws -> Vector {
    try layout.vector(
      numbers: (0..<layout.dimension).map { _ in Double(number(below: levels)) * 2 / Double(levels - 1) - 1 })
  }

  /// - Parameter steps: of the graph, at most
  func set(_ vectors: [Vector], of slot: Int, steps: Int = .max) {
    index.set(vectors, of: UInt32(slot), layout, ValueHeap(heap))
    for _ in 0..<min(steps, index.graphStepCount) { index.advanceGraph(layout, ValueHeap(heap)) }
    model[UInt32(slot)] = vectors.isEmpty ? nil : vectors
  }

  func search(_ request: VectorSearch) -> [Neighbor]? { index.search(request, layout) { _ in true } }

  /// Uses the graph, even though a scan of so few vectors would be faster.
  func walk(_ request: VectorSearch) -> [Neighbor]? {
    var search: IndexSearch = IndexSearch(index, request, layout)
    guard index.graph.levelCount > 0 else { return self.search(request) }
    return search.wanted == 0
      ? [] : search.walk(budget: .max) { _ in true }?.map { Neighbor(slot: $0.id, distance: $0.distance) }
  }

  /// The result by the model.
  func expected(_ request: VectorSearch) -> [Neighbor] {
    let all: [Neighbor] = (request.among ?? Array(model.keys)).compactMap { slot in
      let distances: [Double]? = model[slot]?.map {
        $0.bytes.withUnsafeBytes { layout.kernel.distance(request.vector.bytes, $0.baseAddress) }
      }
      return distances?.min().map { Neighbor(slot: slot, distance: $0) }
    }.sorted { $0.distance == $1.distance ? $0.slot < $1.slot : $0.distance < $1.distance }
    switch request.limit {
    case .count(let count): return Array(all.prefix(count))
    case .radius(let radius): return all.filter { $0.distance <= radius }
    }
  }

  /// The fraction of the ten nearest documents that walks find.
  func recall(candidates: Int, among: [UInt32]? = nil) throws -> Double {
    var hits: Int = 0
    for _ in 0..<40 {
      var request: VectorSearch = VectorSearch(try vector(), limit: .count(10))
      (request.candidates, request.among) = (candidates, among)
      let found: [Neighbor] = walk(request) ?? []
      request.isExhaustive = true
      hits += search(request)?.count(where: found.contains) ?? 0
    }
    return Double(hits) / 400
  }

  /// Each level is one ring of exactly its nodes, and its links are distinct and stay on it.
  func checkGraph() {
    guard let degree: Int = layout.graph?.degree else { return }
    let graph: LayeredGraph = index.graph
    var nodes: [UInt32] = (0..<UInt32(index.nodeLimit)).filter { graph.birth($0) != 0 }
    #expect(nodes.count { index.firstEntryOfNode[$0] == 0 } == Int(index.backlog.removals.count))
    for level in 0..<graph.levelCount {
      let members: Set<UInt32> = Set(nodes)
      var (node, ring, isSound): (UInt32, Set<UInt32>, Bool) = (graph.entry, [], true)
      while members.contains(node), ring.insert(node).inserted {
        let (links, next): ([UInt32], UInt32) = (
          graph.links(node, level, degree: degree), graph.list(node, level, degree: degree).next
        )
        isSound = isSound && members.intersection(links).count == links.count && !links.contains(node)
        isSound = isSound && graph.list(next, level, degree: degree).previous == node
        node = next
      }
      #expect(isSound && node == graph.entry && ring == members, "level \(level)")
      nodes.removeAll { LayeredGraph.levelCount(bornAt: graph.birth($0), degree: degree) <= level + 1 }
    }
    #expect(nodes.isEmpty)
  }
}
