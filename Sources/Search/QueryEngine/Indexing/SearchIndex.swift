internal import Synchronization
package import TernEngine
package import TernIndex
internal import TernQueryLanguage
internal import TernVectors

// How a document that is written with `JSON.SET` is indexed, and then found by `FT.SEARCH`:
//
// 1. `DerivedData` passes the changed key to each `SearchIndex` that covers the key's prefix. The index reads the
//    values of its fields from the document (this file).
// 2. `IndexWriter` compares these values with what the index has stored for the document, and changes only the entries
//    that differ.
// 3. For a search, `MatcherBuilder` looks up the query's fields and terms in the index. The most selective part of the
//    query finds candidates, and the other parts test those candidates.
// 4. A search begins under the node's lock. If it takes long and its client can wait, `QueryRequest` starts it again on
//    a snapshot, and a thread of `SnapshotReaders` runs it.

/// One index of an engine. It never changes: FT.ALTER and aliases give its value to a new one.
///
/// `follow` looks at a key, and makes the index agree with it, however it has changed. The build does the same for all
/// keys, while writes go on. Both run under the node's lock. Snapshots read only the constants.
package final class SearchIndex: KeyFollower, @unchecked Sendable {
  /// The estimated time of one step of the build.
  private static let stepNanoseconds: Int = 200_000

  package let definition: IndexDefinition
  let stopWords: StopWords
  let statistics: IndexStatistics
  /// The numbers of the text fields that are indexed.
  let textFields: [Int]
  /// The numbers and layouts of the fields that have a graph.
  private let graphFields: [(number: Int, layout: VectorLayout)]
  private let reader: any DocumentReader
  private let columns: IndexColumns
  @exclusivity(unchecked) private var writer: IndexWriter
  private var skipsScan: Bool
  /// Options of a file or a primary that were left out, until they are logged.
  private var omitted: [String]

  package convenience init(_ definition: IndexDefinition) { self.init(definition, omitted: []) }

  init(
    _ definition: IndexDefinition, omitted: [String], skipsScan: Bool = false,
    statistics: IndexStatistics = IndexStatistics()
  ) {
    (self.definition, self.omitted, self.skipsScan, self.statistics) = (definition, omitted, skipsScan, statistics)
    stopWords = definition.stopWords ?? .standard
    writer = IndexWriter(stopWords: stopWords, prefixes: definition.prefixes)
    textFields = definition.fields.indices.filter {
      if case .text = definition.fields[$0].kind { !definition.fields[$0].options.contains(.noIndex) } else { false }
    }
    graphFields = definition.fields.enumerated().compactMap { number, field in
      if case .vector(let layout) = field.kind, layout.graph != nil { (number, layout) } else { nil }
    }
    columns = IndexColumns(definition)
    switch definition.source {
    case .hashes: reader = HashReader()
    case .documents: reader = JSONReader()
    case .program(let own): reader = own
    }
  }

  deinit { writer.deallocate() }

  /// Faster than a cast.
  static func stored(_ follower: any KeyFollower) -> SearchIndex? {
    ObjectIdentifier(type(of: follower)) == ObjectIdentifier(SearchIndex.self) && follower.isStored
      ? unsafeDowncast(follower, to: SearchIndex.self) : nil
  }

  /// The index with this name, or else with this alias.
  static func find(_ name: RawBytes, in followers: [any KeyFollower], byAlias: Bool = true) -> (
    number: Int, index: SearchIndex
  )? {
    var aliased: (number: Int, index: SearchIndex)?
    for (number, follower) in followers.enumerated() {
      guard let index: SearchIndex = stored(follower) else { continue }
      if index.definition.name.withUnsafeBytes(name.isEqual) { return (number, index) }
      if byAlias, index.definition.aliases.contains(where: { $0.elementsEqual(name) }) { aliased = (number, index) }
    }
    return aliased
  }

  package var prefixes: [[UInt8]] { definition.prefixes }
  package var isStored: Bool { if case .program = definition.source { false } else { true } }
  package var valueType: any HeapValue.Type { SearchRoot.self }

  package func keysWereReplaced() { skipsScan = false }

  package func follow(_ key: RawBytes, at access: DerivedAccess) {
    let entry: Entry? = access.entry(key)
    if entry == nil { access.writes.noteRemoved(key) }
    if let entry, columns.survive(access.writes.change),
      let slot: UInt32 = root(at: access)?.slot(of: key, hash: access.reader.hash.short(key))
    {
      return setExpiry(of: entry, at: slot, access)
    }
    _ = follow(key, entry, at: access)
    if !graphFields.isEmpty { access.requestBuilding() }
  }

  /// Visits keys in the order of their hashes, so that a step can end anywhere. The graphs come after that.
  package func build(at access: DerivedAccess) -> Bool {
    guard let root: SearchRoot = root(at: access) else { return false }
    guard !root.isBuilt else { return advanceGraph(root, at: access) }
    let (position, hash): (UInt64, ByteHash) = (root.header.pointee.position, access.reader.hash)
    var keys: [(hash: UInt64, entry: Entry)] = []
    var next: UInt64?
    if !skipsScan {
      next = access.keys.visit(at: position) {
        if hasPrefix($0.keyBytes), hash.of($0.keyBytes) >= position { keys.append((hash.of($0.keyBytes), $0)) }
      }
    }
    skipsScan = false
    keys.sort { $0.hash < $1.hash }
    var nanoseconds: Int = 0
    for (i, key) in keys.enumerated() {
      if nanoseconds > Self.stepNanoseconds, key.hash != keys[i - 1].hash {
        next = key.hash
        break
      }
      nanoseconds += follow(key.entry.keyBytes, key.entry, at: access)
    }
    guard let header: UnsafeMutablePointer<SearchRoot.Header> = editableRoot(at: access)?.header else { return false }
    if let next { header.pointee.position = next } else { header.pointee.readyFields = header.pointee.fieldCount }
    return next != nil || !graphFields.isEmpty
  }

  /// Returns false if all graphs were complete.
  private func advanceGraph(_ root: SearchRoot, at access: DerivedAccess) -> Bool {
    guard let field = graphFields.first(where: { root.fields[$0.number].vectors.graphStepCount > 0 }) else {
      return false
    }
    editableRoot(at: access)?.fields[field.number].vectors.advanceGraph(field.layout, access.heap)
    return true
  }

  /// Whether so many vectors wait for their graphs that searches are noticeably slower.
  func isBehind(_ root: SearchRoot) -> Bool {
    graphFields.contains { root.fields[$0.number].vectors.graphStepCount > 1000 }
  }

  func hasPrefix(_ key: RawBytes) -> Bool { definition.prefixes.contains { key.starts(with: $0) } }

  /// Whether the key belongs into the index. It leaves its values in `writer`.
  func accepts(_ entry: Entry) throws(IndexingFailure) -> Bool {
    if let filter: Expression = definition.filter?.expression {
      guard (try? filter.evaluate(columns.filter.map { $0.value(in: entry, at: .min) }))?.isTrue == true else {
        return false
      }
    }
    writer.values.reset(fields: definition.fields.count)
    writer.values.language = definition.language
    if case .text(let name)? = columns.language?.value(in: entry, at: .min), let own: Language = Language(name) {
      writer.values.language = own
    }
    return try reader.read(entry, definition.fields, into: &writer.values)
  }

  /// Returns an estimate of the time that it took, in nanoseconds.
  private func follow(_ key: RawBytes, _ entry: Entry?, at access: DerivedAccess) -> Int {
    guard let present: SearchRoot = root(at: access) else { return 0 }
    let hash: ByteHash = access.reader.hash
    let code: UInt32 = hash.short(key)
    present.header.pointee.slots.prefetch(code)
    var document: Entry?
    var excess: IndexingFailure?
    do throws(IndexingFailure) {
      if let entry, try accepts(entry) {
        guard max(present.count, present.header.pointee.terms.numbers.count) < SlotTable.countMax else {
          throw IndexingFailure("The index is full", field: nil)
        }
        document = entry
      }
    } catch {
      statistics.note(error, of: key)
      if error.isBeyondLimit { excess = error }
    }
    if excess != nil || present.header.pointee.oversized.entries.count > 0 { note(excess, of: key, at: access) }
    if document != nil, writer.values.areLarge { access.writes.noteLarge(key) }
    let known: UInt32? = access.root.flatMap { SearchRoot($0).slot(of: key, hash: code) }
    guard document != nil || known != nil, let root: SearchRoot = editableRoot(at: access) else { return 1000 }
    let (header, heap): (UnsafeMutablePointer<SearchRoot.Header>, ValueHeap) = (root.header, access.heap)
    let slot: UInt32 = known ?? header.pointee.slots.add(code, heap)
    setExpiry(of: document, at: slot, access)
    if let scoreColumn: DocumentColumn = columns.score, let document {
      let score: Double =
        scoreColumn.value(in: document, at: .min)?.asNumber.flatMap { $0.isFinite ? $0 : nil } ?? definition.score
      header.pointee.scores.editable(Int(slot), heap).pointee = Float(score)
    }
    if document == nil { writer.values.reset(fields: definition.fields.count) }
    for column in columns.sorted { sort(document, at: slot, by: column, root, heap) }
    return writer.write(document == nil ? nil : key, at: slot, definition.fields, root, hash, heap)
  }

  private func setExpiry(of document: Entry?, at slot: UInt32, _ access: DerivedAccess) {
    var key: UInt64 = document?.expiry.map(SearchRoot.expiryKey) ?? ValueKey.none
    guard access.root.map(SearchRoot.init)?.header.pointee.expiries[slot] != key,
      let root: SearchRoot = editableRoot(at: access)
    else {
      return
    }
    let count: Int = key == ValueKey.none ? 0 : 1
    withUnsafeMutablePointer(to: &key) {
      root.header.pointee.expiries.set(
        UnsafeMutableBufferPointer(start: $0, count: count), of: slot, old: { [] }, access.heap)
    }
  }

  /// `writer` has the document's values.
  @inline(never)
  private func sort(
    _ document: Entry?, at slot: UInt32, by column: DocumentColumn, _ root: SearchRoot, _ heap: ValueHeap
  ) {
    guard let field: Int = column.field else { return }
    let span: DocumentValues.Span = writer.values.spans.elements[field]
    let entry: [UInt8]? = document.flatMap { document in
      let isNumber: Bool = definition.fields[field].isNumber
      let value: RowValue? = isNumber && !definition.isOfDocuments ? nil : column.value(in: document, at: .min)
      switch value {
      case nil, .number: break
      default: if isNumber || value == .null { root.fields[field].sorted.hadOtherValues = true }
      }
      guard isNumber else { return SortOrder.entry(value, key: document.keyBytes) }
      return writer.values.items[span.start..<span.end].first.map {
        SortOrder.entry(number: $0, key: document.keyBytes)
      }
    }
    root.fields[field].sorted.set(entry, of: slot, heap)
  }

  /// A write that takes a document beyond a limit is refused. Where that is impossible, queries fail until the document
  /// fits.
  @inline(never)
  private func note(_ excess: IndexingFailure?, of key: RawBytes, at access: DerivedAccess) {
    guard
      editableRoot(at: access)?.header.pointee.oversized.set(
        key, isIncluded: excess != nil, access.reader.hash, access.heap) == true,
      let excess
    else { return }
    access.writes.refuse(
      CommandError("ERR \(excess.reason), which is the limit of the index '\(printable(definition.name))'"))
  }

  /// Creates the root, or makes room for new fields.
  private func root(at access: DerivedAccess) -> SearchRoot? {
    let old: SearchRoot? = access.root.map(SearchRoot.init)
    guard old?.header.pointee.fieldCount != definition.fields.count else { return old }
    if !omitted.isEmpty {
      access.log(
        .warning,
        """
        The index '\(printable(definition.name))' uses \(omitted.joined(separator: ", ")), which Tern does not \
        support. It works without.
        """
      )
      omitted = []
    }
    access.root = SearchRoot(fields: definition.fields.count, replacing: old, access.heap).block
    return access.root.map(SearchRoot.init)
  }

  private func editableRoot(at access: DerivedAccess) -> SearchRoot? {
    access.root = access.root.map(access.heap.editable)
    return access.root.map(SearchRoot.init)
  }
}

/// What FT.INFO counts on this node. Snapshots use it on other threads.
final class IndexStatistics: Sendable {
  struct Failures {
    var count: Int = 0
    var last: (reason: String, key: [UInt8])?
  }

  /// By field; under nil, of the whole index.
  let failures: Mutex<[Int?: Failures]> = Mutex([:])
  let uses: Atomic<Int> = Atomic(0)
  /// A bit for each dialect that was used.
  let dialects: Atomic<Int> = Atomic(0)

  @inline(never)
  func note(_ failure: IndexingFailure, of key: RawBytes) {
    let last: (reason: String, key: [UInt8]) = (failure.reason, Array(key))
    failures.withLock { all in
      for field in Set([nil, failure.field]) { all[field] = Failures(count: (all[field]?.count ?? 0) + 1, last: last) }
    }
  }
}
