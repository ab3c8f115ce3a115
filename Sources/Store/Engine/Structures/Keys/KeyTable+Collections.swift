/// Collections in entries: a pointer to a block that contains the type's own structure.
extension KeyTable {
  /// Adds a key that is not in the table.
  @inline(__always)
  func insertCollection(_ key: KeyView, _ value: CollectionValue, expiry: Int64? = nil, access: UInt32) {
    insert(newCollectionEntry(key, value, expiry: expiry, access: access), key.hash)
  }

  @inline(__always)
  private func newCollectionEntry(_ key: KeyView, _ value: CollectionValue, expiry: Int64?, access: UInt32) -> Entry {
    let entry = Entry(heap, key, value.type, value.layout, valueArea: 8, expiry: expiry, access: access)
    entry.setValueBlock(value.block)
    return entry
  }

  /// Sets the block and layout of the collection at `position`. Does not discard the old block: the editing function
  /// has done that, or it is the same one. The expiry stays. The position may be invalid afterwards.
  @inline(__always)
  func setCollection(_ key: KeyView, at position: Position, _ layout: ValueLayout, _ block: Block, access: UInt32) {
    let entry = position.entry
    if !heap.isFrozen(entry.block) {
      entry.setValueBlock(block)
      if entry.layout != layout {
        // A hash is timed while one of its fields has an expiry.
        let wasTimed = entry.holdsTimedFields
        entry.setLayout(layout)
        if wasTimed != entry.holdsTimedFields { state.pointee.timedHashCount &+= wasTimed ? -1 : 1 }
      }
      entry.access = access
      return
    }
    if entry.valueBlock == block, entry.layout == layout { return }
    let value = CollectionValue(entry.type, layout, block)
    replace(position, key.hash, with: newCollectionEntry(key, value, expiry: entry.expiry, access: access))
  }

  /// Replaces the value of `key` by a collection; `position` is nil for a new key.
  func putCollection(_ key: KeyView, at position: Position?, _ value: CollectionValue, expiry: Int64?, access: UInt32) {
    guard let position else { return insertCollection(key, value, expiry: expiry, access: access) }
    discardValue(of: position.entry)
    replace(position, key.hash, with: newCollectionEntry(key, value, expiry: expiry, access: access))
  }
}
