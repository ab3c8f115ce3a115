internal import Synchronization
internal import TernEngine
internal import TernIndex

// An index has the values that a record's properties gave when it was indexed. A getter that reads the clock or other
// state gives others later, and the index then finds the wrong records.

extension RecordSchema {
  /// Compares a record's stored entries in some trees with the entries that it would get now.
  func staleEntry(of record: Value, id: RawBytes, inTrees trees: [Int], of view: IndexView) -> TernError? {
    let stored: Postings = view.postings(of: id)
    let current: Postings? = currentPostings(of: record, id: id)
    return trees.first { stored.values(inTree: $0) != current?.values(inTree: $0) }.map {
      staleIndex(inTree: $0, key: layout.key(of: id))
    }
  }

  /// Calls the getters, whereas `readFields` may answer from `RecentRecords`.
  func currentPostings(of record: Value, id: RawBytes) -> Postings? {
    try? Postings(values(of: record), id: id, expiry: nil, layout)
  }

  func staleIndex(inTree tree: Int, key: [UInt8]) -> TernError {
    let index: String = layout.name(of: layout.indexes[tree - DocumentLayout.tree(ofIndex: 0)])
    return TernError(
      .staleIndex,
      "'\(printable(key))' no longer has the values of its entry in the index \(index). An indexed property of "
        + "\(Value.self) must depend only on the stored record, and not on the clock or other state")
  }
}

extension Postings {
  /// Sorted, since the elements of a set come in any order.
  func values(inTree tree: Int) -> [[UInt8]] {
    var all: [[UInt8]] = []
    forEach { if $0.tree == tree { all.append(Array($0.values)) } }
    return all.sorted { $0.precedes($1) }
  }
}

extension RecordSearch {
  /// A count from the trees reads no records, so it verifies only this many at each end of its range.
  private static var sampleCount: Int { 4 }

  /// As `IndexView.walk`, but it ends at a stale entry, and `checkResult` then throws.
  func walk(_ source: Plan.Source, batch: Int, in view: IndexView, _ body: (IndexView.Hit) -> Bool) {
    guard schema.computedTrees.contains(source.tree) else { return view.walk(source, batch: batch, body) }
    view.walk(source, batch: batch) { hit in
      let record: Value? = try? RecordJSON.decode(Value.self, from: hit.value)
      return record.map { verify($0, id: hit.id, inTree: source.tree, of: view) } != false && body(hit)
    }
  }

  /// The trees with a computed field that the condition, the order or the caller uses.
  func computedTrees(with others: [Int] = []) -> [Int] {
    guard !schema.computedTrees.isEmpty else { return [] }
    let used: [Int] = filters.flatMap(\.fields) + shape.sortFields.map(\.field) + others
    let derived: [Int] = used.filter { $0 >= 0 && FieldIdentity.of(schema.fields[$0]).isDerived }
    return schema.computedTrees.filter {
      schema.layout.indexes[$0 - DocumentLayout.tree(ofIndex: 0)].fields.contains(where: derived.contains)
    }
  }

  func verifySamples(of plan: Plan, inTrees trees: [Int], of trackedView: IndexView) {
    var view: IndexView = trackedView
    view.reads = nil
    for var source in plan.sources.prefix(Self.sampleCount) where !trees.isEmpty {
      for isDescending in [false, true] {
        source.isDescending = isDescending
        var left: Int = Self.sampleCount
        view.walk(source, batch: left) { hit in
          left -= 1
          return record(id: hit.id, json: hit.value, verifying: trees, of: view) != nil && left > 0
        }
      }
    }
  }

  /// nil if its entries are stale, and `checkResult` then throws.
  func record(id: RawBytes, json: RawBytes, verifying trees: [Int], of view: IndexView) -> Value? {
    tally.add(decoded: 1)
    guard let record: Value = try? RecordJSON.decode(Value.self, from: json) else { return nil }
    return trees.allSatisfy { verify(record, id: id, inTree: $0, of: view) } ? record : nil
  }

  /// Returns false if the record's entries are stale.
  func verify(_ record: Value, id: RawBytes, inTree tree: Int, of view: IndexView) -> Bool {
    guard let error: TernError = schema.staleEntry(of: record, id: id, inTrees: [tree], of: view) else { return true }
    staleEntry.withLock { $0 = error }
    return false
  }

  /// The record lacks a value that an index has for one of its fields.
  func noteStale(_ id: RawBytes, field: Int) {
    guard let index: Int = schema.layout.indexes.firstIndex(where: { $0.fields.contains(field) }) else { return }
    let error: TernError = schema.staleIndex(
      inTree: DocumentLayout.tree(ofIndex: index), key: schema.layout.key(of: id))
    staleEntry.withLock { $0 = error }
  }
}
