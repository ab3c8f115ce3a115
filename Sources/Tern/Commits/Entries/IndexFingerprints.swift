internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Hashes of a collection's index declarations. They show which index trees have the same entries on two instances, as
/// far as declarations can tell.
///
/// A region of a `Footprint`, which lists the index ranges that a call has read, carries the fingerprint of all indexes
/// together. It also carries a *label* for each tree that it uses, which is the fingerprint of that tree alone. With
/// labels, a leader can check the ranges even if its other indexes differ. A label is sent as an empty range with the
/// tree's fingerprint as its lower bound.
struct IndexFingerprints: Sendable {
  /// The fingerprint of all indexes together. Release 0.7.0 computes the same value, so its formula must not change.
  let whole: Int64
  /// The label of each tree, indexed by the tree's number.
  private let labels: [ByteRange]

  /// - Parameter type: a text that contains the collection's name, the type of its ids, and its version
  init(of type: String, fields: [FieldIdentity], indexes: [DocumentLayout.Index]) {
    func hash(_ text: String) -> UInt64 { "\(type) \(text)".withKeyspaceBytes { XXH3.hash($0) } }
    whole = Int64(truncatingIfNeeded: hash("\(fields.map { $0.stored.entries + $0.code }) \(indexes.map(\.fields))"))
    let builtIn: [String] = (0..<DocumentLayout.tree(ofIndex: 0)).map { "tree \($0)" }
    let declared: [String] = indexes.map { index in index.fields.map { fields[$0].entries }.joined(separator: ", ") }
    labels = (builtIn + declared).map {
      ByteRange(lower: withUnsafeBytes(of: hash($0).littleEndian) { Array($0) }, upper: [])
    }
  }

  /// Appends the label of each tree that the ranges refer to.
  func addLabels(to ranges: inout [Footprint.TreeRange]) {
    for tree in labels.indices where ranges.contains(where: { $0.tree == tree }) {
      ranges.append((tree, labels[tree], 0))
    }
  }

  /// Converts ranges from another instance to this instance's tree numbers. Returns nil if a range's tree has no label,
  /// or does not exist on this instance.
  func translate(_ ranges: [Footprint.TreeRange]) -> [Footprint.TreeRange]? {
    var trees: [Int: Int] = [:]
    for range in ranges where range.bounds.upper.isEmpty { trees[range.tree] = labels.firstIndex(of: range.bounds) }
    let translated: [Footprint.TreeRange] = ranges.compactMap { range in
      trees[range.tree].map { ($0, range.bounds, range.entries) }
    }
    return translated.count == ranges.count ? translated : nil
  }
}
