internal import Synchronization
internal import TernIndex

/// Reads single fields of the matches from the indexes. The methods that return false have done nothing, because a
/// field is in no index.
extension SearchRun {
  /// nil unless the indexes have the field, and decide the whole condition.
  func indexedPosition(of field: RecordField) -> Int? {
    let position: Int = search.schema.position(of: field)
    if position == SortField.unindexed { search.tally.unindexedColumn.withLock { $0 = field } }
    return position == SortField.unindexed || search.filters.contains(where: \.hasOpaquePart) ? nil : position
  }

  private func forEachEncoding(of field: RecordField, _ body: IndexQuery.ValueVisitor) throws(TernError) -> Bool {
    guard let position: Int = indexedPosition(of: field) else { return false }
    let grouped: CountedPlan? = query.plan(groupedBy: position)
    query.forEachValue(of: position, grouped, body)
    try finish(grouped, reading: [position])
    return true
  }

  /// The different values, as a condition would encode them.
  func encodedValues(of field: RecordField) throws(TernError) -> ByteStrings {
    var table = ByteTable(view)
    if try !forEachEncoding(of: field, { value, _, _ in table.add(value) }) {
      try forEachRecord { _, record in
        for value in field.encodedValues(in: record).all { _ = value.withUnsafeBytes { table.add($0) } }
      }
    }
    // Ids are indexed as they are spelled in their keys.
    guard search.schema.layout.ids == .text, search.schema.position(of: field) == SortField.id else {
      return table.strings
    }
    return ByteStrings(table.strings.all.map { $0.withUnsafeBytes { String(indexValue: $0).indexEncoding } })
  }

  /// Passes a value with a number of records that have it. The value may come again for others.
  func forEachRun<Element>(of column: Column<Value, Element>, _ body: (Element, Int) -> Void) throws(TernError) -> Bool
  {
    try forEachEncoding(of: column.field) { value, count, candidate in
      if let element: Element = element(value, of: column, candidate) { body(element, count) }
    }
  }

  /// As `forEachRun`, but each different value comes once, in ascending order.
  func forEachGroup<Element>(of column: Column<Value, Element>, _ body: (Element, Int) -> Void) throws(TernError)
    -> Bool
  {
    var table = ByteTable(view)
    var elements: [Element?] = []
    var counts: [Int] = []
    let isIndexed: Bool = try forEachEncoding(of: column.field) { value, count, candidate in
      let group: (number: Int, isNew: Bool) = table.add(value)
      guard group.isNew else {
        counts[group.number] += count
        return
      }
      elements.append(element(value, of: column, candidate))
      counts.append(count)
    }
    for group in table.strings.order { if let element: Element = elements[group] { body(element, counts[group]) } }
    return isIndexed
  }

  /// Passes a field of each match, once for each of its groups.
  func forEachPair<Group, Element>(
    of group: Column<Value, Group>, _ column: Column<Value, Element>, _ body: (Group, Element) -> Void
  )
    throws(TernError) -> Bool
  {
    guard let first: Int = indexedPosition(of: group.field), let second: Int = indexedPosition(of: column.field) else {
      return false
    }
    var table = ByteTable(view)
    var groups: [Group?] = []
    var own: [Int] = []
    query.forEachCandidate { candidate, _ in
      own.removeAll(keepingCapacity: true)
      candidate.hasValue(of: first) { value in
        let found: (number: Int, isNew: Bool) = table.add(value)
        if found.isNew { groups.append(element(value, of: group, candidate)) }
        if !own.contains(found.number) { own.append(found.number) }
        return false
      }
      guard !own.isEmpty else { return true }
      candidate.hasValue(of: second) { value in
        guard let element: Element = element(value, of: column, candidate) else { return true }
        for number in own { if let key: Group = groups[number] { body(key, element) } }
        return true
      }
      return true
    }
    try finish(reading: [first, second])
    return true
  }

  /// A type of the program can only come from a record. nil if its entry is stale or the read has ended, which both
  /// throw later.
  private func element<Element>(_ value: RawBytes, of column: Column<Value, Element>, _ candidate: Candidate)
    -> Element?
  {
    if let element: Element = column.decode?(value) { return element }
    guard let record: Value = record(of: candidate) else { return nil }
    let position: Int = search.schema.position(of: column.field)
    if let element: Element = column.elements(record).first(where: {
      position == SortField.id || $0.indexEncoding.elementsEqual(value)
    }) {
      return element
    }
    search.noteStale(candidate.id, field: position)
    return nil
  }
}

/// A field with the type of its values, or of its elements. It only holds key paths, which are immutable.
struct Column<Value, Element: Indexable>: @unchecked Sendable {
  let field: RecordField
  let elements: (Value) -> [Element]
  let decode: ((RawBytes) -> Element?)? = (Element.self as? any IndexDecodable.Type)?.decoder(as: Element.self)

  init(_ path: KeyPath<Value, Element>) {
    field = RecordField(path)
    elements = { [$0[keyPath: path]] }
  }

  init<Elements: IndexField & Sequence>(elementsOf path: KeyPath<Value, Elements>) where Elements.Element == Element {
    field = RecordField(path)
    elements = { Array($0[keyPath: path]) }
  }
}
