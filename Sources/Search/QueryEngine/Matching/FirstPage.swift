internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// A query's first results by a field. If the index has the documents in that order, the others need not be looked at.
struct FirstPage {
  let count: Int
  /// nil for the order of the scores.
  let order: (field: Int, isDescending: Bool)?
  /// Further sort keys decide between documents with the same value, so all of those are candidates.
  var includesTies: Bool = false

  /// Otherwise all matches are needed, for their scores.
  var needsFew: Bool { count == 0 || order != nil }

  /// Some of the `total` matches, which include the page; nil if it is cheaper, or necessary, to sort them all.
  func candidates(of total: Int, _ matcher: Matcher, in reader: IndexReader, isMatch: (UInt32) -> Bool) -> [UInt32]? {
    guard count > 0 else { return [] }
    guard let (number, isDescending) = order, count < total, reader.isBuilt else { return nil }
    let (field, stored): (IndexField, SearchRoot.Field) = (
      reader.index.definition.fields[number], reader.root.fields[number]
    )
    // To sort a number is cheaper than to visit an entry, and to sort a text is much dearer.
    var steps: Int = 16 + (field.isNumber ? total / 2 : total * 4)
    var slots: [UInt32] = []
    /// The rank of the page's last document.
    var last: [UInt8]?
    let isSorted: Bool = field.options.contains(.sortable) && stored.sorted.isComplete
    func visit(_ entry: RawBytes) -> Bool {
      let rank: RawBytes =
        isSorted && includesTies ? SortOrder.value(in: entry, isNumber: field.isNumber) : entry.first(entry.count - 4)
      if let last, !last.elementsEqual(rank) { return false }
      let slot: UInt32 = UInt32(bigEndian: entry.loadUnaligned(fromByteOffset: entry.count - 4, as: UInt32.self))
      if isMatch(slot) { slots.append(slot) }
      if last == nil, slots.count == count { last = Array(rank) }
      steps -= 1
      return steps > 0 && matcher.limit.allows(nanoseconds: 50)
    }
    let bounds: ClosedRange<UInt64>? = field.isNumber ? matcher.bounds(of: number) : nil
    if isSorted {
      stored.sorted.walk(bounds, isDescending: isDescending, visit)
    } else if field.isNumber, !stored.column.mayRepeat {
      stored.column.walk(bounds ?? 0...UInt64.max, isDescending: isDescending, visit)
    }
    return last != nil && steps > 0 ? slots : nil
  }
}

extension FirstPage {
  /// The rows that an aggregation needs; nil unless its rows have the values that the index is ordered by.
  init?(_ sort: Aggregation.FirstSort, in reader: IndexReader, listsMatches: Bool) {
    let index: IndexDefinition = reader.index.definition
    guard let number: Int = index.field(named: sort.name) else { return nil }
    let field: IndexField = index.fields[number]
    if sort.isLoaded, field.sortsFolded && !field.isNumber || index.isOfDocuments && listsMatches { return nil }
    if index.isOfDocuments, !field.options.contains(.sortable) || reader.root.fields[number].sorted.hadOtherValues {
      return nil
    }
    self.init(count: sort.count, order: (number, !sort.isAscending), includesTies: sort.hasFurtherKeys)
  }
}
