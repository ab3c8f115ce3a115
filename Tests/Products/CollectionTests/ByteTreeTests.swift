import TestSupport
import Testing

@testable import TernEngine
@testable import TernIndex

@Suite struct ByteTreeTests {
  enum Shape: CaseIterable { case random, ascending, descending, longPrefixes, huge }

  private func key(_ shape: Shape, _ step: Int, _ random: inout SplitMix64) -> [UInt8] {
    func digits(_ number: Int) -> [UInt8] { withUnsafeBytes(of: UInt32(number).bigEndian) { Array($0) } }
    let number: Int = Int.random(in: 0..<100_000, using: &random)
    switch shape {
    case .random: return Array(digits(number).reversed()) + [UInt8](repeating: 7, count: number % 60)
    case .ascending: return digits(step) + [UInt8](repeating: 7, count: 40)
    case .descending: return digits(1_000_000 - step) + [UInt8](repeating: 7, count: 40)
    case .longPrefixes: return [UInt8](repeating: UInt8(number % 3), count: 900 + number % 4 * 100) + digits(number)
    case .huge:
      return digits(number) + [UInt8](repeating: 7, count: number % 9 == 0 ? ByteTree.keyBytesMax - 4 : number % 5)
    }
  }

  private func keys(_ tree: ByteTree, _ range: ByteRange = .all, isDescending: Bool = false) -> [[UInt8]] {
    var keys: [[UInt8]] = []
    tree.walk(range, isDescending: isDescending) {
      keys.append(Array($0))
      return true
    }
    return keys
  }

  @Test(arguments: Shape.allCases, testSeeds(1...1))
  func `a tree agrees with a set, its snapshots stay as they were, and nothing leaks`(shape: Shape, seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let heap: Heap = Heap()
    defer { heap.destroy() }
    var tree: ByteTree = ByteTree()
    var model: [[UInt8]] = []
    var snapshots: [(number: UInt64, tree: ByteTree, keys: [[UInt8]])] = []
    let everything: ByteRange = ByteRange(lower: [], upper: [UInt8](repeating: 0xFF, count: 5))
    for round in 0..<12 {
      let before: (tree: ByteTree, model: [[UInt8]]) = (tree, model)
      if round % 3 == 1 { heap.openSavepoint() }
      for step in 0..<300 {
        // It grows, and then shrinks.
        if !model.isEmpty, Int.random(in: 0..<10, using: &random) < (round < 8 ? 1 : 9) {
          model.swapAt(Int.random(in: model.indices, using: &random), model.count - 1)
          model.removeLast().withUnsafeBytes { tree.remove($0, ValueHeap(heap)) }
        } else {
          let (new, count): ([UInt8], Int) = (key(shape, round * 300 + step, &random), tree.count)
          new.withUnsafeBytes { tree.insert($0, ValueHeap(heap)) }
          if tree.count > count { model.append(new) }
        }
      }
      if round % 6 == 1 { heap.commitSavepoint() }
      if round % 6 == 4 {
        heap.rollBackSavepoint()
        (tree, model) = before
      }
      model.sort { $0.precedes($1) }
      #expect(tree.count == model.count && keys(tree, everything) == model, "round \(round)")
      let (a, b): (Int, Int) = (
        Int.random(in: 0..<model.count / 2, using: &random),
        Int.random(in: model.count / 2..<model.count, using: &random)
      )
      let range: ByteRange = ByteRange(lower: model[a], upper: model[b] + [0])
      #expect(
        tree.count(in: range) == b - a + 1 && keys(tree, range, isDescending: true) == model[a...b].reversed(),
        "round \(round)")
      if round % 4 == 2 { snapshots.append((heap.takeSnapshot(), tree, model)) }
    }
    var done: Int = 0
    while done < tree.count {
      var steps: Int = 3
      tree.discard(from: &done, steps: &steps, ValueHeap(heap))
    }
    for snapshot in snapshots {
      #expect(keys(snapshot.tree, everything) == snapshot.keys)
      heap.dropSnapshot(snapshot.number)
      while heap.reclaim(steps: 1000) {}
    }
    #expect(heap.usedBytes == 0)
  }

  @Test func `pages are merged when most keys are removed`() {
    let heap: Heap = Heap()
    defer { heap.destroy() }
    var tree: ByteTree = ByteTree()
    func with(_ number: Int, _ body: (RawBytes) -> Void) { withUnsafeBytes(of: (number.bigEndian, number), body) }
    for number in 0..<20_000 { with(number) { tree.insert($0, ValueHeap(heap)) } }
    let full: Int = heap.usedBytes
    #expect(full < 20_000 * 16)
    for number in 0..<20_000 where number % 20 != 0 { with(number) { tree.remove($0, ValueHeap(heap)) } }
    #expect(tree.count == 1000 && heap.usedBytes < full / 5)
  }
}
