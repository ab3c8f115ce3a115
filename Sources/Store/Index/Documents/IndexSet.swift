package import TernEngine

/// The indexes of one set of documents in one engine.
///
/// `IndexBuild` fills them. After that there is one way to change them: `update` looks at a document, and makes the
/// indexes agree with it. It does not matter how the key has changed, or whether it has.
///
/// Used under the node's lock. Snapshots only read `schema`, `layout` and `fieldPositions`.
package final class IndexSet: KeyFollower, @unchecked Sendable {
  package let schema: any DocumentSchema
  package let layout: DocumentLayout
  let fieldPositions: [FieldPositions]
  let reader: DocumentReader
  /// Apart, so that many bad keys do not silence the other kind.
  private let keyWarnings: Warnings = Warnings()
  let queryWarnings: Warnings = Warnings()
  /// The node has served the present keys while it could read them all. One bad write must not make all members unready
  /// at once.
  private var hasBeenReady: Bool = false
  private let batchBytes: Int
  private var buildLog: BuildLog
  #if TERN_PLANTED_BUGS
    /// A planted bug: readers do not hear of a document that leaves their range.
    @exclusivity(unchecked) package var reportsOnlyNewEntries: Bool = false
  #else
    package var reportsOnlyNewEntries: Bool {
      get { false }
      set { _ = newValue }
    }
  #endif

  /// - Parameters:
  ///   - batchBytes: how much a step of the build sorts
  ///   - clock: monotonic nanoseconds, only for the log
  init(_ schema: any DocumentSchema, batchBytes: Int = IndexBuild.batchBytes, clock: @escaping @Sendable () -> Int64) {
    self.batchBytes = batchBytes
    buildLog = BuildLog(clock: clock)
    self.schema = schema
    layout = schema.layout
    fieldPositions = schema.layout.fields.indices.map { FieldPositions(of: $0, in: schema.layout) }
    reader = DocumentReader(schema)
  }

  /// Begins to index the documents, unless the engine does that already.
  package static func declare(_ schema: any DocumentSchema, in engine: Engine) {
    if IndexView(engine, where: { $0.schema === schema }) == nil {
      engine.derived.checks.guardKeys(beginningWith: schema.layout.prefix, in: engine)
      engine.derived.add(IndexSet(schema, clock: engine.monotonicNanoseconds))
    }
  }

  package var prefixes: [[UInt8]] { [layout.prefix] }
  package var isStored: Bool { false }
  package var valueType: any HeapValue.Type { IndexRoot.self }

  package var keepsKeys: Bool { !layout.isEvictable }

  package func keysWereReplaced() { hasBeenReady = false }

  package func unreadiness(at access: DerivedAccess) -> String? {
    guard !hasBeenReady else { return nil }
    let missed: IndexView.Missed? = IndexView(self, access).missed()
    hasBeenReady = missed == nil
    return missed.map { "this instance cannot read its records: '\($0.key)' \($0.error.reason)" }
  }

  package func build(at access: DerivedAccess) -> Bool {
    if access.root == nil {
      access.root = IndexRoot(indexes: layout.indexes.count, in: access.heap).block
      buildLog.begin()
    }
    guard access.root.map(IndexRoot.init)?.phase.progress != nil, let root: IndexRoot = editableRoot(access) else {
      return false
    }
    IndexBuild(set: self, root: root, access: access).step(batchBytes: batchBytes)
    buildLog.noteStep(of: layout.name, root, at: access)
    guard case .complete = root.phase else { return true }
    return false
  }

  package func follow(_ key: RawBytes, at access: DerivedAccess) {
    guard let block: ValueBlock = access.root, let id: RawBytes = reader.id(of: key) else { return }
    if access.checks.isChecking,
      let reason: String = access.entry(key).flatMap({ schema.objection(toStoring: $0, at: access) })
    {
      access.checks.refuse(key, reason)
    }
    switch IndexRoot(block).phase {
    case .complete, .catchingUp: return update(id, access.entry(key), at: access)
    case .scanning(let position) where access.reader.hash.of(key) >= position: break
    case .scanning, .sorting: editableRoot(access)?.changed.insert(id, access.heap)
    }
    // The build reads the key later, which is too late to refuse it.
    guard access.checks.isChecking, let entry: Entry = access.entry(key) else { return }
    do throws(DocumentError) { _ = try reader.postings(of: entry, id: id) } catch {
      _ = refuses(entry, error, at: access)
    }
  }

  /// Makes the trees agree with a document.
  func update(_ id: RawBytes, _ entry: Entry?, at access: DerivedAccess) {
    let new: RawPostings = read(entry, id: id, at: access)
    guard let block: ValueBlock = access.root else { return }
    let old: RawPostings = reader.storedPostings(of: id, in: IndexRoot(block))
    let isSame: Bool = old.bytes.compare(new.bytes) == 0
    if !isSame { replace(old, by: new, id: id, at: access) }
    guard let changes: ChangeRecorder = access.changes else { return }
    if isSame || !reportsOnlyNewEntries { changes.note(entries: old.bytes, of: ObjectIdentifier(self)) }
    if !isSame { changes.note(entries: new.bytes, of: ObjectIdentifier(self)) }
  }

  /// The entries that a key should have. Also updates the lists of rejected keys.
  func read(_ entry: Entry?, id: RawBytes, at access: DerivedAccess) -> RawPostings {
    do throws(DocumentError) {
      let postings: RawPostings = if let entry { try reader.postings(of: entry, id: id) } else { RawPostings() }
      if access.root.map(IndexRoot.init)?.hasRejections == true { noteRejection(of: id, in: nil, at: access) }
      return postings
    } catch {
      if let entry, refuses(entry, error, at: access) { return RawPostings() }
      let consequence: String = error.isForeign ? "leave it out" : "fail"
      keyWarnings.log(
        "'\(printable(layout.key(of: id)))' \(error.reason). Queries of '\(layout.name)' \(consequence).", at: access)
      noteRejection(of: id, in: error.isForeign ? IndexRoot.foreign : IndexRoot.unreadable, at: access)
      return RawPostings()
    }
  }

  /// - Parameter wanted: the tree that lists the key from now on; nil for a document, or no key
  private func noteRejection(of id: RawBytes, in wanted: Int?, at access: DerivedAccess) {
    guard let root: IndexRoot = editableRoot(access) else { return }
    for tree in IndexRoot.foreign...IndexRoot.unreadable {
      // Every query reports these counts, or fails because of them.
      let count: Int = root.trees[tree].count
      defer { if root.trees[tree].count != count { access.changes?.noteAll() } }
      Postings.Posting(tree: tree, values: id.first(0), hasNull: false).withKey(id) { key in
        if tree == wanted {
          root.trees[tree].insert(key, access.heap)
        } else {
          root.trees[tree].remove(key, access.heap)
        }
      }
    }
  }

  /// For any thread.
  func postings(of entry: Entry, id: RawBytes) throws(DocumentError) -> Postings {
    let reader = DocumentReader(schema)
    defer { withExtendedLifetime(reader) {} }
    return Postings(try reader.postings(of: entry, id: id))
  }

  private func replace(_ old: RawPostings, by new: RawPostings, id: RawBytes, at access: DerivedAccess) {
    guard let root: IndexRoot = editableRoot(access) else { return }
    let heap: ValueHeap = access.heap
    // A bit for each tree whose entries stay.
    var kept: UInt128 = 0
    if !old.bytes.isEmpty, !new.bytes.isEmpty {
      var compared: Int = IndexRoot.documents
      new.forEach { posting in
        guard posting.tree != compared else { return }
        compared = posting.tree
        if old.section(of: compared).compare(new.section(of: compared)) == 0 { kept |= 1 << compared }
      }
    }
    old.forEach { posting in
      if kept >> posting.tree & 1 == 0 { posting.withKey(id) { root.trees[posting.tree].remove($0, heap) } }
    }
    new.forEach { posting in
      guard kept >> posting.tree & 1 == 0 else { return }
      if isUnique(posting), root.trees[posting.tree].hasKey(withValues: posting.values) {
        if root.changed.count > 0 { root.noteSuspect(id, heap) } else { logClash(of: posting, id: id, at: access) }
      }
      posting.withKey(id) { root.trees[posting.tree].insert($0, heap) }
    }
    if !old.bytes.isEmpty { root.trees[IndexRoot.documents].remove(old.bytes, heap) }
    if !new.bytes.isEmpty { root.trees[IndexRoot.documents].insert(new.bytes, heap) }
  }

  func logClash(of posting: Postings.Posting, id: RawBytes, at access: DerivedAccess) {
    if let clash: String = IndexView(self, access).clash(of: posting, id: id) { keyWarnings.log(clash, at: access) }
  }

  func isUnique(_ posting: Postings.Posting) -> Bool { layout.isUnique(posting) }

  private func editableRoot(_ access: DerivedAccess) -> IndexRoot? {
    access.root = access.root.map(access.heap.editable)
    return access.root.map(IndexRoot.init)
  }
}

/// Logs each text once.
final class Warnings {
  /// Enough to find the cause, and few enough for a log.
  private static let countMax: Int = 100
  private var known: Set<String> = []

  func log(_ text: String, at access: DerivedAccess) {
    guard known.count < Self.countMax, known.insert(text).inserted else { return }
    access.log(.warning, text + (known.count < Self.countMax ? "" : " Further warnings of this kind are not logged."))
  }
}
