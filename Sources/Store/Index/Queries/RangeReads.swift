internal import TernEngine

/// The parts of the indexes that a transaction has read.
package final class RangeReads {
  package struct Read: Hashable {
    package let set: IndexSet
    /// nil if the result depends on all documents.
    package let tree: Int?
    package let range: ByteRange

    package static func == (a: Read, b: Read) -> Bool { a.set === b.set && a.tree == b.tree && a.range == b.range }

    package func hash(into hasher: inout Hasher) { hasher.combine(range) }
  }

  /// Each once.
  package private(set) var all: [Read] = []
  private var known: Set<Read> = []

  package init() {}

  package func note(_ set: IndexSet, tree: Int?, _ range: ByteRange) {
    let read: Read = Read(set: set, tree: tree, range: range)
    if known.insert(read).inserted { all.append(read) }
  }
}

/// A range is unchanged if it has as many entries as before, and none of them belongs to a document that has changed.
extension IndexView {
  /// nil if there is no such tree. O(log n).
  package func entryCount(tree number: Int, in range: ByteRange) -> Int? {
    guard (0..<IndexRoot.firstIndex + set.layout.indexes.count).contains(number) else { return nil }
    return range.isEmpty ? 0 : tree(number).count(in: range)
  }

  /// Whether the document at this key has an entry in the range, or might have if it were readable.
  package func mayHaveEntry(for key: RawBytes, tree number: Int, in range: ByteRange) -> Bool {
    guard let id: [UInt8] = set.layout.id(of: key), place.entry(key) != nil else { return false }
    return id.withUnsafeBytes { id in
      let postings: Postings = postings(of: id)
      guard !postings.bytes.isEmpty else { return true }
      var isInside: Bool = number == IndexRoot.documents && postings.bytes.withUnsafeBytes(range.contains)
      postings.forEach { posting in
        if posting.tree == number { posting.withKey(id) { if range.contains($0) { isInside = true } } }
      }
      return isInside
    }
  }
}
