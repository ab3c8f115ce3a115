internal import TernEngine

/// One step of the build of an `IndexSet`. Inserting keys in the order of their hashes would search and split pages all
/// the time. So the build sorts them first, and fills each page once.
///
/// ```
/// phase        a step                                              a write meanwhile
/// scanning     gives the entries of one segment to a `KeySorter`   lists its id as changed, if the scan has passed it
/// sorting      appends sorted keys to the trees                    lists its id as changed
/// catching up  updates changed documents, then reports duplicates  updates the trees
/// ```
///
/// The scan reads each document at most once, so the trees agree with each other after sorting, even where they are out
/// of date. All state between steps is below the `IndexRoot`.
struct IndexBuild {
  enum Phase {
    /// Keys with lower hashes have been read.
    case scanning(position: UInt64)
    case sorting(bytesLeft: Int, bytes: Int)
    case catchingUp
    case complete

    /// In per cent, roughly of the time; nil when it is complete.
    var progress: Int? {
      switch self {
      case .scanning(let position): Int((position >> 32) * 80 >> 32)
      case .sorting(let left, let bytes): 99 - 19 * left / max(1, bytes)
      case .catchingUp: 99
      case .complete: nil
      }
    }
  }

  /// Sorting this much takes about as long as reading a segment, and stays within the processor's cache.
  static let batchBytes: Int = 128 << 10
  private static let updatesPerStep: Int = 128

  let set: IndexSet
  /// Editable.
  let root: IndexRoot
  let access: DerivedAccess

  /// A step that ends a phase begins the next, so a small keyspace needs one step for each segment.
  func step(batchBytes: Int) {
    if let block: ValueBlock = root.sorter {
      var sorter = KeySorter(taking: block, access.heap)
      if case .scanning(let position) = root.phase { scan(at: position, into: &sorter) }
      if case .sorting(_, let bytes) = root.phase {
        var done: Int = 0
        while done < batchBytes, !sorter.isFinished {
          done += sorter.step(batchBytes: batchBytes, access.heap, emit: append)
        }
        root.phase = sorter.isFinished ? .catchingUp : .sorting(bytesLeft: sorter.byteCount, bytes: bytes)
      }
      root.sorter = sorter.stored(in: access.heap)
    }
    if case .catchingUp = root.phase { catchUp() }
  }

  private func scan(at position: UInt64, into sorter: inout KeySorter) {
    var entries: [Entry] = []
    entries.reserveCapacity(288)
    let next: UInt64? = access.keys.visit(at: position) { entries.append($0) }
    // In a loop of its own, so that the cache misses overlap.
    for entry in entries { RawBytes(start: entry.key, count: 64).prefetch() }
    let hash: ByteHash = access.reader.hash
    let heap: ValueHeap = access.heap
    for (i, entry) in entries.enumerated() {
      if i + 2 < entries.count, set.layout.hasPrefix(of: entries[i + 2].keyBytes),
        case .bytes(let value)? = entries[i + 2].string
      {
        value.prefetch()
      }
      // The segment may have been merged with one that was scanned already.
      guard let id: RawBytes = set.reader.id(of: entry.keyBytes), hash.of(entry.keyBytes) >= position else { continue }
      let postings: RawPostings = set.read(entry, id: id, at: access)
      guard !postings.bytes.isEmpty else { continue }
      sorter.add(postings.bytes, to: IndexRoot.documents, isUnique: false, heap)
      postings.forEach { posting in
        posting.withKey(id) { sorter.add($0, to: posting.tree, isUnique: set.isUnique(posting), heap) }
      }
    }
    root.phase = next.map(Phase.scanning) ?? .sorting(bytesLeft: sorter.byteCount, bytes: sorter.byteCount)
  }

  private func append(to tree: Int, _ batch: borrowing SortedBatch) {
    func values(_ key: RawBytes) -> RawBytes { key.first(key.count - 1 - key.id(inTree: tree).count) }
    for i in 0..<batch.count where batch.isUnique(i) {
      let isTaken: Bool =
        i == 0
        ? root.trees[tree].hasKey(withValues: values(batch[0])) : values(batch[i - 1]).compare(values(batch[i])) == 0
      if isTaken { root.noteSuspect(batch[i].id(inTree: tree), access.heap) }
    }
    root.trees[tree].append(batch, access.heap)
  }

  private func catchUp() {
    for _ in 0..<Self.updatesPerStep {
      if let id: [UInt8] = root.changed.popLast(access.heap) {
        id.withUnsafeBytes { set.update($0, set.layout.key(of: $0).withUnsafeBytes(access.entry), at: access) }
      } else if let id: [UInt8] = root.suspects.popLast(access.heap) {
        id.withUnsafeBytes { id in
          root.postings(of: id).forEach { if set.isUnique($0) { set.logClash(of: $0, id: id, at: access) } }
        }
      } else {
        root.phase = .complete
        return
      }
    }
  }
}
