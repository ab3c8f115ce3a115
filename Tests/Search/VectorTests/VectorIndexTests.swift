import TestSupport
import Testing

@testable import TernEngine
@testable import TernVectors

@Suite struct VectorIndexTests {
  /// With few distinct values, so that there are ties, duplicates and zero vectors. A beam as wide as the graph must be
  /// exact.
  @Test(
    arguments: [nil, VectorLayout.Graph(links: 2, constructionCandidates: 4), Fixture.smallGraph], testSeeds(1...3))
  func `searches agree with a model, snapshots stay as they were, and nothing leaks`(
    graph: VectorLayout.Graph?, seed: UInt64
  ) throws {
    let fixture: Fixture = Fixture(VectorLayout.Metric.allCases[Int(seed % 3)], dimension: 3, graph: graph, seed: seed)
    let heap: Heap = fixture.heap
    var snapshots: [(number: UInt64, index: VectorIndex, model: [UInt32: [Vector]])] = []
    func check() throws {
      #expect(fixture.index.count == fixture.model.count)
      fixture.checkGraph()
      for number in 0..<4 {
        var request: VectorSearch = VectorSearch(
          try fixture.vector(levels: 9), limit: .count([1, 7, 60, .max][fixture.number(below: 4)]))
        if number % 2 == 1 { request.among = (0..<200).reversed().filter { _ in fixture.number(below: 3) == 0 } }
        if number >= 2 { request.limit = .radius(fixture.expected(request).last?.distance ?? 1) }
        request.candidates = .max
        let expected: [Neighbor] = fixture.expected(request)
        #expect(fixture.search(request) == expected)
        #expect(
          expected.allSatisfy {
            fixture.index.distance(from: request.vector, to: $0.slot, fixture.layout) == $0.distance
          })
        guard graph != nil else { continue }
        #expect(fixture.walk(request) == expected)
        request.candidates = 1
        if number < 2 { #expect(fixture.walk(request)?.count == expected.count) }
      }
    }
    for round in 0..<8 {
      let before: (VectorIndex, [UInt32: [Vector]]) = (fixture.index, fixture.model)
      if round % 3 == 1 { heap.openSavepoint() }
      for step in 0..<150 {
        // Round 5 removes everything.
        let slot: Int = round == 5 ? step : fixture.number(below: 150)
        let kept: [Vector] = (fixture.model[UInt32(slot)] ?? []).filter { _ in fixture.number(below: 3) == 0 }
        let new: [Vector] = try (0..<[0, 1, 1, 3][fixture.number(below: 4)]).map { _ in
          try fixture.vector(levels: step % 2 * 14 + 3)
        }
        // The graph keeps up in some rounds, and falls behind in others.
        fixture.set(round == 5 ? [] : kept + new, of: slot, steps: [.max, 1, 0, 2][round % 4])
      }
      if round == 4 {
        heap.rollBackSavepoint()
        (fixture.index, fixture.model) = before
      } else if round % 3 == 1 {
        heap.commitSavepoint()
      }
      try check()
      #expect(fixture.index.byteCount == heap.liveBytes)
      if round % 4 == 2 { snapshots.append((heap.takeSnapshot(), fixture.index, fixture.model)) }
    }
    var (cursor, steps, calls): (Int, Int, Int) = (0, 1, 0)
    while !fixture.index.discard(from: &cursor, steps: &steps, ValueHeap(heap)) { (steps, calls) = (1, calls + 1) }
    #expect(heap.liveBytes == 0 && calls > 3 && cursor < 1 << 44)
    for snapshot in snapshots {
      (fixture.index, fixture.model) = (snapshot.index, snapshot.model)
      try check()
      heap.dropSnapshot(snapshot.number)
    }
    heap.reclaim(steps: .max)
    #expect(heap.usedBytes == 0)
  }

  @Test(arguments: [VectorLayout.Metric.l2, .innerProduct], testSeeds(1...1))
  func `recall and size survive churn`(metric: VectorLayout.Metric, seed: UInt64) throws {
    let fixture: Fixture = Fixture(metric, seed: seed)
    for slot in 0..<1000 { fixture.set([try fixture.vector()], of: slot) }
    let bytes: Int = fixture.index.byteCount
    #expect(try fixture.recall(candidates: 20) > 0.95)
    for _ in 0..<1500 { fixture.set([try fixture.vector()], of: fixture.number(below: 1000)) }
    #expect(try fixture.recall(candidates: 20) > 0.95)
    #expect(try fixture.recall(candidates: 20, among: Array(stride(from: 0, to: 1000, by: 5))) > 0.9)
    // A replaced vector keeps its node until the graph has let go of it.
    #expect(fixture.index.nodeLimit == 1002 && fixture.index.byteCount < bytes * 11 / 10)
    for slot in 0..<850 { fixture.set([], of: slot) }
    #expect(try fixture.recall(candidates: 10) > 0.92)
    fixture.checkGraph()
    for slot in 850..<1000 { fixture.set([], of: slot) }
    #expect(fixture.index.byteCount < bytes * 3 / 4)
  }

  @Test func `a write leaves the graph's work to later steps, and is found at once`() throws {
    let fixture: Fixture = Fixture()
    for slot in 0..<500 { fixture.set([try fixture.vector()], of: slot) }
    let clock = fixture.index.graph.clock
    for slot in 400..<600 { fixture.set([try fixture.vector()], of: slot, steps: 0) }
    for slot in 550..<600 { fixture.set([], of: slot, steps: 0) }
    #expect(fixture.index.graph.clock == clock && fixture.index.graphStepCount == 250)
    for slot in 400..<550 as Range<UInt32> {
      let vector = try #require(fixture.model[slot]?.first)
      #expect(fixture.walk(VectorSearch(vector, limit: .count(1)))?.map(\.slot) == [slot])
    }
    fixture.set([], of: 599)
    #expect(fixture.index.graphStepCount == 0)
    #expect(try fixture.recall(candidates: 20) > 0.95)
    fixture.checkGraph()
  }

  @Test func `a range search goes beyond its beam`() throws {
    let fixture: Fixture = Fixture()
    for slot in 0..<600 { fixture.set([try fixture.vector()], of: slot) }
    var request: VectorSearch = VectorSearch(try fixture.vector(), limit: .count(200))
    let expected: [Neighbor] = fixture.expected(request)
    request.limit = .radius(expected[199].distance)
    let found: [Neighbor] = try #require(fixture.walk(request))
    #expect(found.count > 190 && found == expected.filter(found.contains))
  }

  @Test func `duplicates share a node, and setting equal vectors changes nothing`() throws {
    let fixture: Fixture = Fixture()
    let common: [Vector] = [try fixture.vector(), try fixture.vector()]
    for slot in 0..<1000 { fixture.set(slot % 5 == 0 ? [try fixture.vector()] : common, of: slot) }
    #expect(fixture.index.nodeLimit < 210)
    #expect(try fixture.recall(candidates: 20) > 0.9)
    _ = fixture.heap.takeSnapshot()
    let bytes: Int = fixture.heap.usedBytes
    fixture.set([common[1], common[0], common[1]], of: 1)
    fixture.set([], of: 5000)
    #expect(fixture.heap.usedBytes == bytes)
  }

  @Test func `a search announces its cost, can be stopped, and gives up a long walk`() throws {
    let fixture: Fixture = Fixture(dimension: 2, graph: VectorLayout.Graph(links: 4, constructionCandidates: 8))
    for slot in 0..<3000 { fixture.set([try fixture.vector(), try fixture.vector()], of: slot) }
    func estimates(_ request: VectorSearch, stoppingAt last: Int = .max) -> [Int] {
      var estimates: [Int] = []
      let found: [Neighbor]? = fixture.index.search(request, fixture.layout) {
        estimates.append($0)
        return estimates.count < last
      }
      #expect((found == nil) == (estimates.count == last))
      return estimates
    }
    var request: VectorSearch = VectorSearch(try fixture.vector(), limit: .count(3))
    let walk: [Int] = estimates(request)
    request.among = [1, 2, 3]
    #expect(estimates(request)[0] < walk[0] / 4)
    (request.among, request.isExhaustive) = (nil, true)
    #expect(estimates(request)[0] > walk[0] * 4)
    for isExhaustive in [false, true] {
      (request.limit, request.isExhaustive) = (.radius(.infinity), isExhaustive)
      #expect(fixture.search(request) == fixture.expected(request))
      for last in 1...3 { #expect(estimates(request, stoppingAt: last).count == last) }
    }
    for limit in [.count(0), .count(.min), .radius(.nan), .radius(-1)] as [VectorSearch.Limit] {
      #expect(fixture.search(VectorSearch(request.vector, limit: limit)) == [])
    }
  }
}
