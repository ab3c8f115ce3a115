/// Operations on sorted sets, for the commands and the typed API.
extension Database {
  /// The condition under which ZADD changes a member.
  package struct ScoreCondition: Sendable {
    package enum Presence: Sendable {
      case any, ifAbsent, ifPresent
    }
    package enum Comparison: Sendable {
      case any, greater, less
    }
    package var presence = Presence.any
    package var comparison = Comparison.any
    package init() {}

    var isPlain: Bool { presence == .any && comparison == .any }

    /// The new score; nil if the member does not change.
    @inline(__always)
    func score(_ score: Double, old: Double?) -> Double? {
      guard let old else { return presence == .ifPresent ? nil : score }
      if presence == .ifAbsent { return nil }
      switch comparison {
      case .any: return score
      case .greater: return score > old ? score : nil
      case .less: return score < old ? score : nil
      }
    }
  }

  package typealias ScoredMember = (member: UnsafeRawBufferPointer, score: Double)

  @inline(__always)
  package func sortedSet(_ key: KeyView) throws(CommandError) -> SortedSetView? {
    guard let entry = try collection(key, .sortedSet) else { return nil }
    return SortedSetView(entry)
  }

  /// Stores the block of a changed set in the entry.
  @inline(__always)
  private func store(_ key: KeyView, at position: KeyTable.Position?, _ editor: SortedSetEditor) {
    if let position {
      table.setCollection(key, at: position, editor.layout, editor.block, access: hot.pointee.accessClock)
    } else {
      table.insertCollection(key, editor.value, access: hot.pointee.accessClock)
      added(key)
    }
  }

  // MARK: adding

  /// Sets the scores of `count` members. Returns the number of new members, and of those with a changed score.
  @inline(__always)
  package func addScored(
    _ key: KeyView, _ condition: ScoreCondition, _ count: Int, _ pair: (Int) -> ScoredMember
  ) throws(CommandError) -> (added: Int, updated: Int) {
    let position = try collectionForWrite(key, .sortedSet)
    if position == nil, condition.presence == .ifPresent || count == 0 { return (0, 0) }
    var editor =
      position.map { SortedSetEditor(table, hot.pointee.limits, $0.entry) }
      ?? SortedSetEditor(table, hot.pointee.limits)
    var added = 0
    var updated = 0
    let recordsEach = effects.isRecording && !condition.isPlain
    var changed: [Int] = []
    for i in 0..<count {
      let (member, score) = pair(i)
      let (old, hasChanged) = editor.update(member) { condition.score(score, old: $0) }
      guard hasChanged else { continue }
      if old == nil { added &+= 1 } else { updated &+= 1 }
      if recordsEach { changed.append(i) }
    }
    guard added &+ updated > 0 else { return (0, 0) }
    store(key, at: position, editor)
    if recordsEach {
      recordAdd(key, changed.count) { pair(changed[$0]) }
    } else if effects.isRecording {
      recordAdd(key, count, pair)
    }
    hot.pointee.dirty &+= Int64(added &+ updated &- 1)
    self.changed(key, .sortedSet, "zadd")
    return (added, updated)
  }

  private func recordAdd(_ key: KeyView, _ count: Int, event: StaticString? = nil, _ pair: (Int) -> ScoredMember) {
    effects.begin(index, 2 + count * 2, "ZADD", event: event)
    effects.argument(key)
    for i in 0..<count {
      let (member, score) = pair(i)
      ScoreText.with(score) { effects.argument($0) }
      effects.argument(member)
    }
  }

  /// Adds `delta` to the score of a member, or to 0 if it does not exist, and returns the sum. Returns nil if the
  /// condition is not met.
  package func incrementScore(
    _ key: KeyView, _ member: UnsafeRawBufferPointer, by delta: Double, _ condition: ScoreCondition = ScoreCondition()
  ) throws(CommandError) -> Double? {
    let position = try collectionForWrite(key, .sortedSet)
    if position == nil, condition.presence == .ifPresent { return nil }
    var editor =
      position.map { SortedSetEditor(table, hot.pointee.limits, $0.entry) }
      ?? SortedSetEditor(table, hot.pointee.limits)
    var sum: Double?
    var isNaN = false
    let (_, hasChanged) = editor.update(member) { old in
      if old != nil, condition.presence == .ifAbsent { return nil }
      let new = (old ?? 0) + delta
      isNaN = new.isNaN
      if isNaN { return nil }
      sum = condition.score(old == nil ? delta : new, old: old)
      return sum
    }
    if isNaN { throw CommandError("ERR resulting score is not a number (NaN)") }
    guard hasChanged, let sum else { return sum }
    store(key, at: position, editor)
    if effects.isRecording { recordAdd(key, 1, event: "zincr") { _ in (member, sum) } }
    changed(key, .sortedSet, "zincr")
    return sum
  }

  // MARK: removal

  /// Removes `count` members. Returns how many existed. An empty set is removed.
  package func removeScored(_ key: KeyView, _ count: Int, _ member: (Int) -> UnsafeRawBufferPointer)
    throws(CommandError) -> Int
  {
    guard let position = try collectionForWrite(key, .sortedSet) else { return 0 }
    var editor = SortedSetEditor(table, hot.pointee.limits, position.entry)
    var removed = 0
    for i in 0..<count where editor.remove(member(i)) { removed += 1 }
    guard removed > 0 else { return 0 }
    store(key, at: position, editor)
    if effects.isRecording {
      effects.begin(index, 2 + count, "ZREM")
      effects.argument(key)
      for i in 0..<count { effects.argument(member(i)) }
    }
    hot.pointee.dirty &+= Int64(removed &- 1)
    changed(key, .sortedSet, "zrem")
    if editor.view.count == 0 { removeEmptied(key) }
    return removed
  }

  /// Removes the members with the ranks that `ranks` returns for the set. Returns their number.
  package func removeScored(
    _ key: KeyView, event: StaticString, _ ranks: (SortedSetRanks) -> Range<Int>
  ) throws(CommandError) -> Int {
    guard let position = try collectionForWrite(key, .sortedSet) else { return 0 }
    let view = SortedSetView(position.entry)
    let ranks = ranks(SortedSetRanks(view: view))
    guard !ranks.isEmpty else { return 0 }
    let isAll = ranks.count == view.count
    if !isAll {
      // If all members go, the set is freed in steps instead.
      var editor = SortedSetEditor(table, hot.pointee.limits, position.entry)
      editor.remove(ranks: ranks)
      store(key, at: position, editor)
    }
    if effects.isRecording {
      effects.begin(index, 4, "ZREMRANGEBYRANK", event: event)
      effects.argument(key)
      effects.argument(Int64(ranks.lowerBound))
      effects.argument(Int64(ranks.upperBound - 1))
    }
    hot.pointee.dirty &+= Int64(ranks.count &- 1)
    changed(key, .sortedSet, event)
    if isAll { removeEmptied(key) }
    return ranks.count
  }

  /// Removes up to `count` members from an end. `found` gets their number, then `body` each of them.
  package func popScored(
    _ key: KeyView, fromEnd: Bool, count: Int, isPlain: Bool = false, found: (Int) -> Void,
    _ body: (UnsafeRawBufferPointer, Double) -> Void
  ) throws(CommandError) -> Int {
    guard let position = try collectionForWrite(key, .sortedSet) else { return 0 }
    let view = SortedSetView(position.entry)
    let total = view.count
    let taken = min(count, total)
    guard taken > 0 else { return 0 }
    found(taken)
    let ranks = fromEnd ? total - taken..<total : 0..<taken
    view.forEach(ranks, reversed: fromEnd, body)
    if taken < total {
      var editor = SortedSetEditor(table, hot.pointee.limits, position.entry)
      editor.remove(ranks: ranks)
      store(key, at: position, editor)
    }
    if effects.isRecording {
      effects.begin(index, isPlain ? 2 : 3, fromEnd ? "ZPOPMAX" : "ZPOPMIN")
      effects.argument(key)
      if !isPlain { effects.argument(Int64(taken)) }
    }
    hot.pointee.dirty &+= Int64(taken &- 1)
    changed(key, .sortedSet, fromEnd ? "zpopmax" : "zpopmin")
    if taken == total { removeEmptied(key) }
    return taken
  }

  // MARK: whole sets

  /// Replaces the value at `key` with a built sorted set; nil removes the key. The caller must record the effect first,
  /// except for a removal. Returns whether anything has changed.
  @discardableResult
  package func replaceSortedSet(
    _ key: KeyView, _ value: CollectionValue?, event: StaticString, recordingEffect: () -> Void
  ) -> Bool {
    guard let value else { return remove(key) }
    setCollectionValue(key, value, expiry: nil)
    if effects.isRecording { recordingEffect() }
    changed(key, .sortedSet, event)
    return true
  }

  /// Logs a new sorted set with ZADD commands, for a command that replicas cannot repeat.
  package func recordWholeSortedSet(_ key: KeyView, replacing: Bool, event: StaticString) {
    if replacing {
      effects.begin(index, 2, "DEL", event: "")
      effects.argument(key)
    }
    guard let entry = peek(key) else { return }
    let set = SortedSetView(entry)
    let partMax = 1024
    for start in stride(from: 0, to: set.count, by: partMax) {
      let end = min(start + partMax, set.count)
      effects.begin(index, 2 + (end - start) * 2, "ZADD", event: start == 0 ? event : "")
      effects.argument(key)
      set.forEach(start..<end) { member, score in
        DoubleText.with(score) { effects.argument($0) }
        effects.argument(member)
      }
    }
  }

  package var sortedSetBuilder: SortedSetBuilder {
    SortedSetBuilder(heap: table.heap, hash: table.state.pointee.hash, limits: hot.pointee.limits)
  }
}

/// Finds ranges of a sorted set for the typed API.
package struct SortedSetRanks {
  let view: SortedSetView

  package var count: Int { view.count }

  /// Ranks from `start` to `end`, including both. Negative ones count from the end.
  package func ranks(_ start: Int, _ end: Int) -> Range<Int> {
    let count = self.count
    let first = max(0, start < 0 ? start &+ count : start)
    let last = min(count &- 1, end < 0 ? end &+ count : end)
    return first <= last ? first..<last &+ 1 : 0..<0
  }
}
