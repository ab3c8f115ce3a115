/// A document of a query's result.
package struct SortedMatch: Sendable {
  /// The values of the order's fields and the id, each inverted if it is descending.
  package let sortKey: [UInt8]
  package let id: [UInt8]
  /// What the caller has made of it, if it had to be decoded.
  package let decoded: (any AnyObject & Sendable)?
}

/// Keeps the matches with the least sort keys. It holds about twice its limit at most.
struct FirstMatches {
  private struct Item {
    let word: UInt64
    /// In `keys`.
    var number: Int
    let idLength: Int
    let decoded: (any AnyObject & Sendable)?
  }

  private let limit: Int
  private var keys: ByteStrings = ByteStrings()
  private var items: [Item] = []
  /// No greater sort key can be in the result; nil while there are fewer matches than the limit.
  private(set) var last: [UInt8]?

  init(limit: Int) { self.limit = limit }

  func isTooLate(_ sortKey: RawBytes) -> Bool { last.map { sortKey.compare($0) > 0 } ?? false }

  /// Each match may only come once.
  mutating func add(_ sortKey: RawBytes, idLength: Int, decoded: (any AnyObject & Sendable)?) {
    items.append(Item(word: sortKey.leadingWord, number: keys.count, idLength: idLength, decoded: decoded))
    keys.append(sortKey)
    if items.count == limit || items.count / 2 - 32 > limit { trim() }
  }

  /// Linear if the matches have come in order.
  private mutating func trim() {
    items.sort { [keys] a, b in
      a.word != b.word ? a.word < b.word : keys.with(a.number) { keys.with(b.number, $0.compare) } < 0
    }
    guard items.count >= limit else { return }
    last = keys[items[limit - 1].number]
    guard items.count > limit else { return }
    items.removeLast(items.count - limit)
    let old: ByteStrings = exchange(&keys, with: ByteStrings())
    for i in items.indices {
      old.with(items[i].number) { keys.append($0) }
      items[i].number = i
    }
  }

  mutating func finish(skipping offset: Int, hasInvertedIDs: Bool) -> [SortedMatch] {
    trim()
    return items.dropFirst(offset).map { item in
      let key: [UInt8] = keys[item.number]
      return SortedMatch(
        sortKey: key, id: key.suffix(item.idLength).map { hasInvertedIDs ? ~$0 : $0 }, decoded: item.decoded)
    }
  }
}
