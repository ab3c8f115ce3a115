package import TernEngine

/// The keys and index ranges on which the result of a read depends.
package struct ReadFootprint: Equatable, @unchecked Sendable {
  /// As in `ChangeSet`.
  package var keys: Set<UInt64> = []
  package var ranges: [RangeReads.Read] = []
  /// The read has used keys that it did not name, as SCAN does.
  package var isUnbounded: Bool = false

  package init() {}

  /// Whether the read could have another result before the changes, or at any time between them.
  package func isTouched(by changes: ChangeSet) -> Bool {
    guard !changes.isEmpty else { return false }
    if isUnbounded || changes.isUnbounded || !keys.isEmpty && changes.keys.contains(where: keys.contains) {
      return true
    }
    guard !ranges.isEmpty, !changes.entries.isEmpty else { return false }
    let unions: [Int: RangeUnion] = Dictionary(grouping: ranges, by: \.owner).mapValues {
      RangeUnion($0.map { ($0.observedTree, $0.range) })
    }
    var isTouched: Bool = false
    changes.forEachEntry { owner, bytes in
      guard !isTouched, let union: RangeUnion = unions[owner] else { return }
      RawPostings(bytes: bytes).forEachKey { tree, key in if union.contains(key, inTree: tree) { isTouched = true } }
    }
    return isTouched
  }
}

extension RangeReads.Read {
  /// As in `ChangeSet`.
  var owner: Int { Int(bitPattern: ObjectIdentifier(set)) }
  var observedTree: Int { tree ?? IndexRoot.documents }
}

extension RawPostings {
  /// Visits the document's key in each tree.
  @inline(__always)
  func forEachKey(_ body: (_ tree: Int, RawBytes) -> Void) {
    let id: RawBytes = bytes.id(inTree: IndexRoot.documents)
    body(IndexRoot.documents, bytes)
    forEach { posting in posting.withKey(id) { body(posting.tree, $0) } }
  }
}
