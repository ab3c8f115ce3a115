internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Tells which trees of a collection have the same entries on two instances, as far as declarations show.
///
/// A region of a `Footprint` has the fingerprint of all indexes, and a *label* for each tree that it uses. With labels,
/// a leader whose other indexes differ can still check the ranges. A label travels as an empty range, with the tree's
/// fingerprint as its lower bound, so a leader of an older release finds no entry in it.
struct IndexFingerprints: Sendable {
  /// Older releases compute the same.
  let whole: Int64
  /// By the number of the tree.
  private let labels: [ByteRange]

  /// - Parameter type: the collection's name, the type of its ids, and its version
  init(of type: String, _ fields: [FieldIdentity], _ indexes: [DocumentLayout.Index]) {
    func hash(_ text: String) -> UInt64 { "\(type) \(text)".withKeyspaceBytes { XXH3.hash($0) } }
    whole = Int64(truncatingIfNeeded: hash("\(fields.map { $0.stored.entries + $0.code }) \(indexes.map(\.fields))"))
    let builtIn: [String] = (0..<DocumentLayout.tree(ofIndex: 0)).map { "tree \($0)" }
    let declared: [String] = indexes.map { index in index.fields.map { fields[$0].entries }.joined(separator: ", ") }
    labels = (builtIn + declared).map {
      ByteRange(lower: withUnsafeBytes(of: hash($0).littleEndian) { Array($0) }, upper: [])
    }
  }

  func addLabels(to ranges: inout [Footprint.TreeRange]) {
    for tree in labels.indices where ranges.contains(where: { $0.tree == tree }) {
      ranges.append((tree, labels[tree], 0))
    }
  }

  /// Another instance's ranges with the numbers of this one's trees; nil if one of them is missing here, or has no
  /// label.
  func translate(_ ranges: [Footprint.TreeRange]) -> [Footprint.TreeRange]? {
    var trees: [Int: Int] = [:]
    for range in ranges where range.bounds.upper.isEmpty { trees[range.tree] = labels.firstIndex(of: range.bounds) }
    let translated: [Footprint.TreeRange] = ranges.compactMap { range in
      trees[range.tree].map { ($0, range.bounds, range.entries) }
    }
    return translated.count == ranges.count ? translated : nil
  }
}
