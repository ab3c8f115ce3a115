package import TernEngine

/// The indexes of a set of documents at one moment: under the node's lock until the next change, or in a snapshot.
/// Documents that have expired are left out, whether or not their keys are removed yet.
package struct IndexView {
  package let set: IndexSet
  private let origin: Origin
  /// Hears of the ranges that queries and checks read.
  package var reads: RangeReads?
  /// Set for a read of a snapshot.
  package var notes: QueryNotes?

  private enum Origin {
    /// The engine of a snapshot has no log.
    case engine(DerivedAccess, hasLog: Bool)
    case snapshot(KeyReader, root: ValueBlock?)
  }

  init(_ set: IndexSet, _ access: DerivedAccess, isSnapshot: Bool = false) {
    self.set = set
    origin = .engine(access, hasLog: !isSnapshot)
  }

  /// The indexes of a schema in a snapshot, for any thread.
  ///
  /// - Parameter now: the time by which documents expire
  package init?(_ snapshot: Snapshot, schema: AnyObject, now: Int64) {
    let derived: DerivedData.State = snapshot.derived
    for number in derived.followers.indices {
      guard let set: IndexSet = derived.followers[number] as? IndexSet, set.schema === schema else { continue }
      var keys: KeyReader = snapshot.reader(of: 0)
      keys.now = now
      self.set = set
      origin = .snapshot(keys, root: derived.roots[number])
      notes = QueryNotes()
      return
    }
    return nil
  }

  var root: ValueBlock? {
    switch origin {
    case .engine(let access, _): access.root
    case .snapshot(_, let root): root
    }
  }

  package var keys: KeyReader {
    switch origin {
    case .engine(let access, _): access.reader
    case .snapshot(let keys, _): keys
    }
  }

  func isLive(_ entry: Entry) -> Bool {
    guard entry.hasExpiry, entry.isExpired(at: keys.now) else { return true }
    notes?.noteExpired(entry.keyBytes)
    return false
  }

  /// The first set of the engine that fits.
  package init?(_ engine: Engine, where fits: (IndexSet) -> Bool) {
    for (number, follower) in engine.derived.followers.enumerated() {
      guard let set: IndexSet = follower as? IndexSet, fits(set) else { continue }
      self.init(set, engine.derived.access(of: number), isSnapshot: engine.delegate == nil)
      return
    }
    return nil
  }

  /// The progress of the build, in per cent; nil when it is complete. Nothing else may be asked before that.
  package var progress: Int? { root.map { IndexRoot($0).phase.progress } ?? 0 }

  func tree(_ number: Int) -> ByteTree { root.map { IndexRoot($0).trees[number] } ?? ByteTree() }
  package func postings(of id: RawBytes) -> Postings { root.map { IndexRoot($0).postings(of: id) } ?? Postings() }

  /// Logs something about a query, once.
  package func warn(_ text: String) {
    if case .engine(let access, true) = origin {
      set.queryWarnings.log(text, at: access)
    } else {
      notes?.warn(text, about: set)
    }
  }

  /// The number of keys whose values are not documents, or cannot be read.
  package var unreadableCount: Int { tree(IndexRoot.foreign).count + tree(IndexRoot.unreadable).count }
  package var isEmpty: Bool { root.map(IndexRoot.init)?.hasDocuments != true }

  /// A document that is in no index, because the schema cannot read it.
  package struct Missed {
    /// As text for people.
    package let key: String
    package let error: DocumentError
  }

  /// The first such document, other than that with this id; nil if the indexes are complete.
  package func missed(besides own: RawBytes? = nil) -> Missed? {
    guard tree(IndexRoot.unreadable).count > 0 else { return nil }
    reads?.note(set, tree: IndexRoot.unreadable, .all)
    var found: Missed?
    tree(IndexRoot.unreadable).walk(.all) { key in
      let id: RawBytes = key.id(inTree: IndexRoot.unreadable)
      guard own?.compare(id) != 0, let entry: Entry = entry(of: id) else { return true }
      found = Missed(key: printable(set.layout.key(of: id)), error: rejection(of: entry, id: id))
      return false
    }
    return found
  }

  private func rejection(of entry: Entry, id: RawBytes) -> DocumentError {
    DeepStack.run {
      do throws(DocumentError) { _ = try set.postings(of: entry, id: id) } catch { return error }
      return DocumentError("could not be read when it was written")
    }
  }

  private func entry(of id: RawBytes) -> Entry? {
    set.layout.key(of: id).withUnsafeBytes(keys.entry).flatMap { isLive($0) ? $0 : nil }
  }

  /// Whether any key exists at the same moment.
  package func exists(_ key: RawBytes) -> Bool { keys.entry(key).map(isLive) ?? false }

  /// Whether a key exists and has no lifetime.
  package func lasts(_ key: RawBytes) -> Bool { keys.entry(key)?.hasExpiry == false }

  /// The value of a document that is in the indexes.
  package func value(of id: RawBytes) -> [UInt8]? {
    postings(of: id).bytes.isEmpty ? nil : entry(of: id)?.withStringBytes { Array($0) }
  }

  // MARK: uniqueness

  /// A sentence about another document with the values of a posting; nil if there is none.
  func clash(of posting: Postings.Posting, id: RawBytes) -> String? {
    var other: [UInt8]?
    let range: ByteRange = ByteRange(prefix: Array(posting.values))
    reads?.note(set, tree: posting.tree, range)
    tree(posting.tree).walk(range) { key in
      let candidate: RawBytes = key.id(inTree: posting.tree)
      if candidate.compare(id) != 0, entry(of: candidate) != nil { other = set.layout.key(of: candidate) }
      return other == nil
    }
    let layout: DocumentLayout = set.layout
    return other.map {
      "'\(printable(layout.key(of: id)))' has the same "
        + "\(layout.name(of: layout.indexes[posting.tree - IndexRoot.firstIndex])) as '\(printable($0))', but the "
        + "index is unique."
    }
  }

  /// Empty if the document has expired.
  package func livePostings(of id: RawBytes) -> Postings { entry(of: id) == nil ? Postings() : postings(of: id) }

  /// Whether another document has one of this one's unique values.
  package func hasDuplicate(_ id: RawBytes) -> Bool {
    var isFound: Bool = false
    postings(of: id).forEach { if !isFound, set.isUnique($0) { isFound = clash(of: $0, id: id) != nil } }
    return isFound
  }

  /// The first document with these values in an index.
  package func holder(of values: [UInt8], inIndex number: Int, where counts: (Entry) -> Bool = { _ in true }) -> Entry?
  {
    let index: Int = DocumentLayout.tree(ofIndex: number)
    var found: Entry?
    tree(index).walk(ByteRange(prefix: values)) { key in
      found = entry(of: key.id(inTree: index)).flatMap { counts($0) ? $0 : nil }
      return found == nil
    }
    return found
  }

  package enum Uniqueness {
    case holds
    /// A sentence about the other document.
    case clash(String)
    /// This document may have the same values.
    case unknown(Missed)
  }

  /// Whether a document can get these entries. Values that it has already are no obstacle, even if others have them,
  /// too.
  ///
  /// - Parameter old: its earlier entries, if the indexes have the new ones already
  package func uniqueness(of new: Postings, id: RawBytes, replacing old: Postings? = nil) -> Uniqueness {
    var held: Set<[UInt8]> = []
    func name(_ posting: Postings.Posting) -> [UInt8] { [UInt8(truncatingIfNeeded: posting.tree)] + posting.values }
    (old ?? livePostings(of: id)).forEach { if set.isUnique($0) { held.insert(name($0)) } }
    var found: String?
    var takesValue: Bool = false
    new.forEach { posting in
      guard found == nil, set.isUnique(posting), !held.contains(name(posting)) else { return }
      takesValue = true
      found = clash(of: posting, id: id)
    }
    if let found { return .clash(found) }
    guard takesValue, let missed: Missed = missed(besides: id) else { return .holds }
    return .unknown(missed)
  }

  /// Keys whose values are not documents, and documents that violate a unique index. Takes time in proportion to the
  /// documents.
  package func problems(limit: Int) -> [(key: [UInt8], message: String, error: DocumentError?)] {
    var found: [(key: [UInt8], message: String, error: DocumentError?)] = []
    for number in [IndexRoot.unreadable, IndexRoot.foreign] {
      tree(number).walk(.all) { key in
        let id: RawBytes = key.id(inTree: number)
        guard let error: DocumentError = entry(of: id).map({ rejection(of: $0, id: id) }) else { return true }
        found.append((set.layout.key(of: id), "'\(printable(set.layout.key(of: id)))' \(error.reason).", error))
        return found.count < limit
      }
    }
    guard set.layout.hasUniqueIndex else { return Array(found.prefix(limit)) }
    tree(IndexRoot.documents).walk(.all) { key in
      let id: RawBytes = key.id(inTree: IndexRoot.documents)
      var postings: Postings = Postings()
      postings.bytes = Array(key)
      postings.forEach { posting in
        guard set.isUnique(posting), let clash: String = clash(of: posting, id: id), entry(of: id) != nil else {
          return
        }
        found.append((set.layout.key(of: id), clash, nil))
      }
      return found.count < limit
    }
    return Array(found.prefix(limit))
  }

  // MARK: queries

  /// For a reader whose result depends on all documents.
  package func noteAllDocuments() {
    reads?.note(set, tree: nil, .all)
    guard let notes, tree(IndexRoot.expiries).count > 0 else { return }
    tree(IndexRoot.expiries).walk(expiredRange) { key in
      set.layout.key(of: key.id(inTree: IndexRoot.expiries)).withUnsafeBytes(notes.noteExpired)
      return notes.expired.count < QueryNotes.expiredMax
    }
  }

  /// The entries of the documents that have expired, in the tree of expiries.
  var expiredRange: ByteRange { ByteRange(lower: [], upper: Self.bound(after: keys.now)) }
  var expiredCount: Int { tree(IndexRoot.expiries).count == 0 ? 0 : tree(IndexRoot.expiries).count(in: expiredRange) }
}
