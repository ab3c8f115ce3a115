/// A read-only view of a sorted set, small or large. It only follows pointers in its blocks, so any thread can read the
/// set of a snapshot. Ranks begin with 0 for the lowest score.
package struct SortedSetView {
  private enum Form {
    case flat(FlatSortedSet)
    case large(LargeSortedSet)
  }
  private let form: Form
  private let layout: ValueLayout

  @inline(__always)
  init(_ layout: ValueLayout, _ block: Block) {
    self.layout = layout
    form = layout == .tree ? .large(LargeSortedSet(block)) : .flat(FlatSortedSet(block))
  }

  @inline(__always) package init(_ entry: Entry) { self.init(entry.layout, entry.valueBlock) }

  @inline(__always)
  package var count: Int {
    switch form {
    case .flat(let set): set.count
    case .large(let set): set.count
    }
  }

  @inline(__always)
  package func score(_ member: UnsafeRawBufferPointer) -> Double? {
    switch form {
    case .flat(let set): set.find(member).map { set.score(at: $0) }
    case .large(let set): set.score(member)
    }
  }

  func rank(_ member: UnsafeRawBufferPointer) -> (rank: Int, score: Double)? {
    switch form {
    case .flat(let set): set.find(member).map { (set.rank(at: $0), set.score(at: $0)) }
    case .large(let set): set.rank(member)
    }
  }

  /// The ranks of the scores in a range.
  package func ranks(_ range: ScoreRange) -> Range<Int> {
    if range.isEmpty { return 0..<0 }
    switch form {
    case .flat(let set): return set.ranks(range)
    case .large(let set): return set.ranks(range)
    }
  }

  /// The ranks of the members in a range. Where scores differ the answer is Redis's for a small set, which depends on
  /// the end that the search begins at.
  func ranks(_ range: LexRange, fromEnd: Bool) -> Range<Int> {
    if range.isEmpty { return 0..<0 }
    switch form {
    case .flat(let set): return set.ranks(range, fromEnd: fromEnd)
    case .large(let set): return set.ranks(range)
    }
  }

  /// The members of these ranks (which must exist), in order or backwards. `withScores`: false saves reading them, and
  /// gives zeros.
  @inline(__always)
  package func forEach(
    _ ranks: Range<Int>, reversed: Bool = false, withScores: Bool = true,
    _ body: (UnsafeRawBufferPointer, Double) -> Void
  ) {
    if ranks.isEmpty { return }
    switch form {
    case .flat(let set): set.forEach(ranks, reversed: reversed, withScores: withScores, body)
    case .large(let set): set.forEach(ranks, reversed: reversed, body)
    }
  }

  package func forEach(_ body: (UnsafeRawBufferPointer, Double) -> Void) {
    switch form {
    case .flat(let set): set.forEach(0..<set.count, reversed: false, withScores: true, body)
    case .large(let set): set.tree.forEach { body($0.member, $0.score) }
    }
  }

  /// One step of ZSCAN: about `count` members from `cursor` on, with their scores as text. Returns the next cursor, 0
  /// at the end. A small set is returned as a whole, with its scores as they are stored. Those of a large one have 17
  /// digits, as in Redis.
  func scan(
    from cursor: UInt64, count: Int, _ body: (_ member: UnsafeRawBufferPointer, _ score: UnsafeRawBufferPointer) -> Void
  ) -> UInt64 {
    switch form {
    case .flat where layout == .flatLarge:
      forEach { member, score in DoubleText.withSeventeenDigits(score) { body(member, $0) } }
      return 0
    case .flat(let set):
      var offset = Listpack.headerBytes
      while !set.isEnd(offset) {
        let score = set.pack.element(at: set.pack.behind(offset))
        set.pack.element(at: offset).withBytes { member in score.withBytes { body(member, $0) } }
        offset = set.behind(offset)
      }
      return 0
    case .large(let set):
      return set.table.scan(from: cursor, count: count) { entry in
        DoubleText.withSeventeenDigits(LargeSortedSet.score(entry)) { body(entry.keyBytes, $0) }
      }
    }
  }
}

extension Entry {
  /// A sorted set's members with their scores, ascending.
  package func forEachScored(_ body: (_ member: UnsafeRawBufferPointer, _ score: Double) -> Void) {
    SortedSetView(self).forEach(body)
  }

  package var sortedSetCount: Int { SortedSetView(self).count }

  /// The listpack of a small sorted set: member and score in turn; nil for a large one.
  package var sortedSetListpack: Listpack? { layout == .tree ? nil : ListpackBlock(valueBlock).listpack }
}
