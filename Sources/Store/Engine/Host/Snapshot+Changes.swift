/// Finds the keys that have changed since a snapshot. Unchanged parts of a table are shared, and are skipped.
extension Snapshot {
  /// Visits the keys of one database that were added, removed or written, until `body` returns false. A key that was
  /// written may still have the same value.
  ///
  /// - Returns: whether all of them were visited
  func forEachTouchedKey(of database: Int, in engine: Engine, _ body: (_ old: Entry?, _ new: Entry?) -> Bool) -> Bool {
    let old: KeyReader = reader(of: database)
    let new: KeyReader = KeyReader(tree: engine.tables[database].tree, hash: hash, now: 0)
    guard old.tree.root != new.tree.root else { return true }
    let hasVisitedOld: Bool = Self.forEachUnsharedEntry(of: old.tree, beside: new.tree) { entry in
      let counterpart: Entry? = new.entry(entry.keyBytes)
      return counterpart == entry || body(entry, counterpart)
    }
    guard hasVisitedOld else { return false }
    return Self.forEachUnsharedEntry(of: new.tree, beside: old.tree) { entry in
      old.entry(entry.keyBytes) != nil || body(nil, entry)
    }
  }

  private static func forEachUnsharedEntry(of tree: KeyTree, beside other: KeyTree, _ body: (Entry) -> Bool) -> Bool {
    var goesOn: Bool = true
    var next: UInt64? = 0
    while goesOn, let position: UInt64 = next, let found: (segment: Block, next: UInt64?) = tree.segment(at: position) {
      next = found.next
      guard found.segment != other.segment(at: position)?.segment else { continue }
      KeyTable.forEachEntry(in: found.segment) { goesOn = goesOn && body($0) }
    }
    return goesOn
  }

  /// A key that the engine has added or removed, or that has another value or expiry there; nil if there is none.
  package func firstChangedKey(in engine: Engine) -> [UInt8]? {
    var changed: [UInt8]?
    for database in databases.indices where changed == nil {
      _ = forEachTouchedKey(of: database, in: engine) { old, new in
        if old?.expiry == new?.expiry, old?.valueDigest == new?.valueDigest { return true }
        changed = (old ?? new).map { Array($0.keyBytes) }
        return false
      }
    }
    return changed
  }
}
