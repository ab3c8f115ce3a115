/// Merges the sources of an ordered plan lazily: a binary heap has the first remaining entry of each.
///
/// Entries come in the order of their *bounds*. That is their sort key, or as much of it as a cut entry has. So no
/// later entry has a sort key below the present bound.
final class SourceMerge {
  struct Head {
    let tree: Int
    let key: RawBytes
    /// Not inverted.
    let bound: RawBytes
    let isCut: Bool
  }

  private struct Lane {
    var cursor: TreeCursor
    let tree: Int
    let sortKeyStart: Int
    /// The beginning of the head's bound, which usually decides.
    var word: UInt64 = 0

    @inline(__always)
    mutating func head(in room: UnsafeMutableRawPointer) -> Head? {
      guard let key: RawBytes = cursor.key(in: room) else { return nil }
      let id: RawBytes = key.id(inTree: tree)
      guard tree != IndexRoot.documents else { return Head(tree: tree, key: key, bound: id, isCut: false) }
      let isCut: Bool = key.count - 1 - id.count > DocumentLayout.entryBytesMax
      let known: RawBytes = key.first(isCut ? DocumentLayout.entryBytesMax : key.count - 1)
      return Head(tree: tree, key: key, bound: known.after(min(sortKeyStart, known.count)), isCut: isCut)
    }
  }

  private let lanes: UnsafeMutableBufferPointer<Lane>
  @exclusivity(unchecked) private var count: Int = 0
  let isDescending: Bool
  private let room: KeyRoom = KeyRoom()
  private let otherRoom: KeyRoom = KeyRoom()

  init(_ plan: CountedPlan, in view: IndexView) {
    lanes = .allocate(capacity: plan.ranks.count)
    isDescending = plan.sources.first?.isDescending ?? false
    for (source, ranks) in zip(plan.sources, plan.ranks) {
      // The previous lane is usually near.
      let isNear: Bool = count > 0 && lanes[count - 1].tree == source.tree
      var cursor: TreeCursor =
        isNear ? lanes[count - 1].cursor : TreeCursor(view.tree(source.tree), ranks, isDescending: isDescending)
      cursor.ranks = ranks
      lanes.initializeElement(
        at: count, to: Lane(cursor: cursor, tree: source.tree, sortKeyStart: source.sortKeyStart ?? 0))
      if load(count) { count += 1 }
    }
    for i in (0..<count / 2).reversed() { sink(i) }
  }

  deinit { lanes.deallocate() }

  /// The next entry, which is valid until `advance`.
  var head: Head? { count > 0 ? lanes[0].head(in: room.start) : nil }

  func advance() {
    lanes[0].cursor.advance()
    guard count > 1 else { return }
    if !load(0) {
      count -= 1
      lanes[0] = lanes[count]
    }
    sink(0)
  }

  /// Returns false at the lane's end.
  private func load(_ i: Int) -> Bool {
    guard let bound: RawBytes = lanes[i].head(in: room.start)?.bound else { return false }
    let used: UInt64 = ~(UInt64.max >> (8 * bound.count))
    lanes[i].word = isDescending ? ~bound.leadingWord & used : bound.leadingWord
    return true
  }

  @inline(__always)
  private func precedes(_ a: Int, _ b: Int) -> Bool {
    guard lanes[a].word == lanes[b].word, let first: RawBytes = lanes[a].head(in: room.start)?.bound,
      let second: RawBytes = lanes[b].head(in: otherRoom.start)?.bound
    else { return lanes[a].word < lanes[b].word }
    let shared: Int = min(first.count, second.count)
    let order: Int = first.first(shared).compare(second.first(shared))
    return order == 0 ? first.count < second.count : (order < 0) != isDescending
  }

  private func sink(_ start: Int) {
    var i: Int = start
    while 2 * i + 1 < count {
      let child: Int = 2 * i + 2 < count && precedes(2 * i + 2, 2 * i + 1) ? 2 * i + 2 : 2 * i + 1
      guard precedes(child, i) else { return }
      lanes.swapAt(i, child)
      i = child
    }
  }
}
