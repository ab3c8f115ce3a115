internal import TernEngine

/// The parts of the indexes that a transaction or a read has used.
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

  package func note(_ set: IndexSet, _ source: Plan.Source) { note(set, tree: source.tree, source.range) }

  package func note(_ set: IndexSet, tree: Int?, _ range: ByteRange) {
    let read: Read = Read(set: set, tree: tree, range: range)
    if known.insert(read).inserted { all.append(read) }
  }
}

/// Ranges of the trees of one set, sorted and merged, so that a search takes O(log n).
package struct RangeUnion {
  private var trees: [Int: [ByteRange]] = [:]

  package init(_ ranges: [(tree: Int, range: ByteRange)]) {
    for (tree, range) in ranges.sorted(by: { $0.range.lower.precedes($1.range.lower) }) {
      Self.add(range, to: &trees[tree, default: []])
    }
  }

  private static func add(_ range: ByteRange, to merged: inout [ByteRange]) {
    guard let last: ByteRange = merged.last, range.lower.precedes(last.upper) else { return merged.append(range) }
    if last.upper.precedes(range.upper) { merged[merged.count - 1] = ByteRange(lower: last.lower, upper: range.upper) }
  }

  func contains(_ key: RawBytes, inTree tree: Int) -> Bool {
    guard let ranges: [ByteRange] = trees[tree] else { return false }
    var (low, high): (Int, Int) = (0, ranges.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if ranges[middle].lower.withUnsafeBytes(key.compare) < 0 { high = middle } else { low = middle + 1 }
    }
    return low > 0 && ranges[low - 1].contains(key)
  }
}

/// A range is unchanged if it has as many entries as before, and none of them belongs to a document that has changed or
/// expired.
extension IndexView {
  /// nil if there is no such tree. O(log n).
  package func entryCount(tree number: Int, in range: ByteRange) -> Int? {
    guard (0..<IndexRoot.firstIndex + set.layout.indexes.count).contains(number) else { return nil }
    return range.isEmpty ? 0 : tree(number).count(in: range)
  }

  /// Whether the document at this key has an entry in the ranges, or might have if it were readable.
  package func mayHaveEntry(for key: RawBytes, in ranges: RangeUnion) -> Bool {
    guard let id: [UInt8] = set.layout.id(of: key), keys.entry(key) != nil else { return false }
    return id.withUnsafeBytes { mayHaveEntry(id: $0, in: ranges) }
  }

  private func mayHaveEntry(id: RawBytes, in ranges: RangeUnion) -> Bool {
    let postings: Postings = postings(of: id)
    guard !postings.bytes.isEmpty else { return true }
    var isInside: Bool = postings.bytes.withUnsafeBytes { ranges.contains($0, inTree: IndexRoot.documents) }
    postings.forEach { posting in
      posting.withKey(id) { if ranges.contains($0, inTree: posting.tree) { isInside = true } }
    }
    return isInside
  }

  /// Whether a document in the ranges has expired at one of two times, and not at the other.
  package func hasExpiry(between first: Int64, and second: Int64, in ranges: RangeUnion) -> Bool {
    guard first != second, tree(IndexRoot.expiries).count > 0 else { return false }
    var isFound: Bool = false
    tree(IndexRoot.expiries).walk(
      ByteRange(lower: Self.bound(after: min(first, second)), upper: Self.bound(after: max(first, second)))
    ) {
      isFound = mayHaveEntry(id: $0.id(inTree: IndexRoot.expiries), in: ranges)
      return !isFound
    }
    return isFound
  }

  /// When the next document expires, in milliseconds since 1970.
  package var nextExpiry: Int64? {
    guard tree(IndexRoot.expiries).count > 0 else { return nil }
    var time: Int64?
    tree(IndexRoot.expiries).walk(ByteRange(lower: Self.bound(after: keys.now), upper: [ByteRange.last])) { key in
      time = set.layout.key(of: key.id(inTree: IndexRoot.expiries)).withUnsafeBytes(keys.entry)?.expiry
      return false
    }
    return time
  }

  /// Follows the entries of all documents that have expired at this time.
  static func bound(after time: Int64) -> [UInt8] {
    var bytes: [UInt8] = []
    FieldValues.append(magnitude: time.magnitude, isNegative: time < 0, to: &bytes)
    return bytes + [ByteRange.last]
  }
}
