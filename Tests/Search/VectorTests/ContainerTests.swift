import TernIndex
import Testing

@testable import TernEngine
@testable import TernVectors

@Suite struct ContainerTests {
  @Test func `a paged array grows, keeps its snapshots, and is discarded in steps`() {
    var random: SplitMix64 = SplitMix64(seed: 1)
    let heap: Heap = Heap()
    defer { heap.destroy() }
    var array: PagedArray<UInt64> = PagedArray()
    var model: [Int: UInt64] = [:]
    var snapshots: [(number: UInt64, array: PagedArray<UInt64>, model: [Int: UInt64])] = []
    for bits in [4, 9, 17, 12, 32, 18] {
      for _ in 0..<60 {
        let (i, value): (Int, UInt64) = (Int.random(in: 0..<1 << bits, using: &random), random.next())
        #expect(array.editable(i, ValueHeap(heap)).pointee == model[i] ?? 0)
        array.editable(i, ValueHeap(heap)).pointee = value
        model[i] = value
      }
      #expect(array.byteCount == heap.liveBytes && array.address(1 << 45) == nil)
      snapshots.append((heap.takeSnapshot(), array, model))
    }
    var (done, sum, steps): (Int, UInt64, Int) = (0, 0, 1)
    while !array.discard(from: &done, steps: &steps, ValueHeap(heap), { page, _ in sum = page.reduce(sum, &+) }) {
      steps = 1
    }
    #expect(sum == model.values.reduce(0, &+) && heap.liveBytes == 0)
    for snapshot in snapshots {
      #expect(model.keys.allSatisfy { snapshot.array.address($0)?.pointee ?? 0 == snapshot.model[$0] ?? 0 })
      heap.dropSnapshot(snapshot.number)
    }
    heap.reclaim(steps: .max)
    #expect(heap.usedBytes == 0)
  }

  @Test(arguments: [200, 1 << 31])
  func `a number set agrees with a set, as a bitmap and as a table`(limit: Int) {
    var random: SplitMix64 = SplitMix64(seed: 1)
    var set: NumberSet = NumberSet(limit: limit, expectedCount: 1)
    var model: Set<UInt32> = []
    for step in 0..<2000 {
      let number: UInt32 = UInt32(Int.random(in: 0..<200, using: &random) * (limit / 200))
      let seen: [Bool] = [set.contains(number), !set.insert(number), !model.insert(number).inserted]
      #expect(seen[0] == seen[2] && seen[1] == seen[2])
      guard step == 1000 else { continue }
      set.removeAll()
      model = []
    }
  }
}
