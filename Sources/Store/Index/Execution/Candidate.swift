internal import TernEngine

/// The document that a query is looking at. It gives the value of any indexed field from the cheapest source that has
/// it:
///
/// 1. the entry that has led to the document;
/// 2. its other entries, which the tree of documents has by its id;
/// 3. the decoded document, for a value that was cut.
///
/// The length of a value without a `ValueFormat` is learned from the first document that has it. That holds for all
/// entries with these bytes, since no value is a prefix of another.
package final class Candidate {
  /// More expired documents are looked up one by one.
  private static let listedExpiredMax: Int = 256

  package let view: IndexView
  let meter: QueryMeter
  private let layout: DocumentLayout
  private let hasExpired: Bool
  private let expired: IDSet?
  private let room: KeyRoom = KeyRoom()
  @exclusivity(unchecked) private(set) var tree: Int = IndexRoot.documents
  @exclusivity(unchecked) private(set) var key: RawBytes = RawBytes(start: nil, count: 0)
  @exclusivity(unchecked) package private(set) var id: RawBytes = RawBytes(start: nil, count: 0)
  @exclusivity(unchecked) private var knownPostings: RawPostings?
  @exclusivity(unchecked) private var knownFields: FieldValues?
  /// By the position of the field.
  @exclusivity(unchecked) private var learned: [Int: (values: ByteTable, lengths: Set<Int>)] = [:]
  private let fieldPositions: [FieldPositions]

  init(in view: IndexView, _ meter: QueryMeter) {
    self.view = view
    self.meter = meter
    layout = view.set.layout
    fieldPositions = view.set.fieldPositions
    let count: Int = view.expiredCount
    hasExpired = count > 0
    expired =
      (1...Self.listedExpiredMax).contains(count) ? IDSet(tree: IndexRoot.expiries, [0..<count], in: view, meter) : nil
  }

  package convenience init(in view: IndexView) { self.init(in: view, QueryMeter(budget: .max, view.notes)) }

  /// The key must stay valid until the next move.
  @inline(__always)
  func move(to key: RawBytes, inTree tree: Int) {
    self.tree = tree
    self.key = key
    id = key.id(inTree: tree)
    knownPostings = tree == IndexRoot.documents ? RawPostings(bytes: key) : nil
    if knownFields != nil { knownFields = nil }
  }

  var isLive: Bool { !hasExpired || expired?.contains(id) == false || entry(of: id).map(view.isLive) == true }

  private func entry(of id: RawBytes) -> Entry? {
    meter.spend(QueryMeter.lookup)
    return ByteWriter.with(capacity: layout.prefix.count + IDFormat.nameBytesMax(of: id)) { name in
      layout.appendKey(of: id, to: &name)
      return view.keys.entry(name.bytes)
    }
  }

  /// Passes the stored value of this document, or of another, which may have expired.
  package func withDocument(of other: RawBytes? = nil, _ body: (RawBytes) -> Void) {
    entry(of: other ?? id)?.withStringBytes { value in
      if meter.spend(QueryMeter.document * (1 + value.count >> 10)) { body(value) }
    }
  }

  // MARK: fields

  /// The values in the present entry of an index.
  var entryValues: RawBytes { key.first(key.count &- 1 &- id.count) }

  /// Whether `hasValue` usually needs no lookup for entries of this tree.
  func isAtHand(_ field: Int, inTree tree: Int) -> Bool {
    field == SortField.id || tree == IndexRoot.documents
      || !fieldPositions[field].isArray && fieldPositions[field].indexes >> (tree - IndexRoot.firstIndex) & 1 == 1
  }

  /// Whether one of the field's values passes a test. An array's elements may come more than once.
  ///
  /// - Parameter needsEnd: false if later fields may follow the value, which makes no difference to a range
  @discardableResult
  package func hasValue(of field: Int, needsEnd: Bool = true, where test: (RawBytes) -> Bool) -> Bool {
    guard field != SortField.id else { return test(id) }
    if tree != IndexRoot.documents, isAtHand(field, inTree: tree),
      let value: RawBytes = value(of: field, in: entryValues, ofIndex: tree - IndexRoot.firstIndex, needsEnd: needsEnd)
    {
      return test(value)
    }
    if let result: Bool = hasPosting(of: field, needsEnd: needsEnd, where: test) { return result }
    return hasDecodedValue(of: field, where: test)
  }

  /// nil if the postings cannot tell.
  private func hasPosting(of field: Int, needsEnd: Bool, where test: (RawBytes) -> Bool) -> Bool? {
    guard let home: FieldPositions.Home = fieldPositions[field].home else { return nil }
    let isArray: Bool = fieldPositions[field].isArray
    var result: Bool? = false
    var count: Int = 0
    postings.forEach { posting in
      guard posting.tree == IndexRoot.firstIndex + home.index, result == false, isArray || count == 0 else { return }
      count += 1
      let isWhole: Bool = home.fieldCount == 1 && posting.values.count <= DocumentLayout.entryBytesMax
      result =
        (isWhole ? posting.values : value(of: field, in: posting.values, ofIndex: home.index, needsEnd: needsEnd)).map(
          test)
    }
    return count == 0 && !home.isComplete ? nil : result
  }

  func hasDecodedValue(of field: Int, where test: (RawBytes) -> Bool) -> Bool {
    if knownFields == nil { withDocument { knownFields = try? view.set.schema.fields(of: $0, id: id) } }
    guard let fields: FieldValues = knownFields else { return false }
    return fields.bytes.withUnsafeBytes { bytes in
      fields.positions(of: field).contains { test(RawBytes(rebasing: bytes[fields.range($0)])) }
    }
  }

  private var postings: RawPostings {
    if let knownPostings { return knownPostings }
    meter.spend(QueryMeter.lookup)
    var bytes = ByteWriter(room.start)
    if let (head, tail) = view.tree(IndexRoot.documents).key(named: id) {
      bytes.append(head)
      bytes.append(tail)
    }
    knownPostings = RawPostings(bytes: bytes.bytes)
    return RawPostings(bytes: bytes.bytes)
  }

  /// One field's part of the values of an entry; nil if they were cut before its end.
  func value(of field: Int, in values: RawBytes, ofIndex number: Int, needsEnd: Bool = true) -> RawBytes? {
    let isCut: Bool = values.count > DocumentLayout.entryBytesMax
    let fields: [Int] = layout.indexes[number].fields
    var rest: RawBytes = isCut ? values.first(DocumentLayout.entryBytesMax) : values
    for i in fields.indices {
      if fields[i] == field, !isCut, !needsEnd || i == fields.count - 1 { return rest }
      guard let length: Int = length(of: fields[i], in: rest) else { return nil }
      if fields[i] == field { return rest.first(length) }
      rest = rest.after(length)
    }
    return nil
  }

  private func length(of field: Int, in bytes: RawBytes) -> Int? {
    if let format: ValueFormat = layout.fields[field].format { return format.length(in: bytes) }
    if let (values, lengths) = learned[field] {
      for length in lengths where length <= bytes.count && values.contains(bytes.first(length)) { return length }
    }
    var length: Int = 0
    let isFound: Bool = hasDecodedValue(of: field) { value in
      length = value.count
      return bytes.starts(with: value)
    }
    guard isFound else { return nil }
    learned[field, default: (ByteTable(view), [])].values.add(bytes.first(length))
    learned[field]?.lengths.insert(length)
    return length
  }
}
