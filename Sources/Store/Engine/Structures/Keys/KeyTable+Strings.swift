/// Strings in entries: where their bytes are, and how to set and edit them.
extension KeyTable {
  /// Longer values are in a separate block, so that a change of the expiry or the key does not copy them.
  static let inlineBytesMax = 1024

  /// A string value in place.
  enum StringValue {
    case bytes(UnsafeRawBufferPointer)
    case integer(Int64)
  }

  @inline(__always)
  static func string(_ entry: Entry) -> StringValue {
    switch entry.layout {
    case .inlineRaw where entry.type != .string, .block where entry.type != .string:
      return .bytes(UnsafeRawBufferPointer(start: nil, count: 0))
    case .inline, .inlineRaw: return .bytes(UnsafeRawBufferPointer(start: entry.valueArea, count: entry.valueAreaCount))
    case .integer: return .integer(entry.integer)
    case .block:
      let block = StringBlock(entry.valueBlock)
      return .bytes(UnsafeRawBufferPointer(start: block.bytes, count: block.count))
    case .flat, .flatLarge, .integers, .tree:
      // Not a string: a caller that did not check the type gets no bytes, never those of a collection.
      return .bytes(UnsafeRawBufferPointer(start: nil, count: 0))
    }
  }

  // MARK: making entries

  private func newStringBlock(count: Int, capacity: Int) -> StringBlock {
    let block = StringBlock(heap.allocateSized(StringBlock.headerBytes + capacity))
    block.setCount(count)
    return block
  }

  @inline(never)
  private func newStringEntry(
    _ key: KeyView, _ value: UnsafeRawBufferPointer, raw: Bool, expiry: Int64?, access: UInt32?
  ) -> Entry {
    guard value.count <= Self.inlineBytesMax else {
      let block = newStringBlock(count: value.count, capacity: value.count)
      if let base = value.baseAddress { block.bytes.copyMemory(from: base, byteCount: value.count) }
      let entry = Entry(heap, key, .string, .block, valueArea: 8, expiry: expiry, access: access)
      entry.valueArea.storeBytes(of: block.block, as: Block.self)
      return entry
    }
    let entry = Entry(
      heap, key, .string, raw ? .inlineRaw : .inline, valueArea: value.count, expiry: expiry, access: access)
    if let base = value.baseAddress { entry.valueArea.copyMemory(from: base, byteCount: value.count) }
    return entry
  }

  @inline(never)
  private func newIntegerEntry(_ key: KeyView, _ value: Int64, expiry: Int64?, access: UInt32?) -> Entry {
    let entry = Entry(heap, key, .string, .integer, valueArea: 8, expiry: expiry, access: access)
    entry.setInteger(value)
    return entry
  }

  /// Releases the block that the entry points to, but not the entry.
  @inline(__always)
  func discardValue(of entry: Entry) {
    if entry.hasValueBlock { discardBlock(of: entry) }
  }

  @inline(never)
  private func discardBlock(of entry: Entry) {
    if entry.type == .string {
      heap.discard(entry.valueBlock, .sized)
    } else {
      heap.discardCollection(entry.type, entry.layout, entry.valueBlock)
    }
  }

  // MARK: whole values

  /// Sets `key` to a string, or to an integer if the bytes are its canonical form. `position` is the key's present
  /// position, nil for a new key. `access` must be nil for the field of a hash, and only then.
  @_transparent
  func setString(
    _ key: KeyView, at position: Position?, _ value: UnsafeRawBufferPointer, expiry: Int64?, access: UInt32?
  ) {
    if value.count <= 20, let base = value.baseAddress, let integer = Decimal.parse(base, value.count) {
      return setInteger(key, at: position, integer, expiry: expiry, access: access)
    }
    if expiry == nil, let entry: Entry = position?.entry, overwrite(entry, keyCount: key.count, value, access: access) {
      return
    }
    put(newStringEntry(key, value, raw: false, expiry: expiry, access: access), key, at: position)
  }

  /// Replaces a string without an expiry in place, if the block fits. The value must not be an integer.
  @inline(__always)
  private func overwrite(_ entry: Entry, keyCount: Int, _ value: UnsafeRawBufferPointer, access: UInt32?) -> Bool {
    guard entry.isPlainInline, !entry.hasExpiry, !heap.isFrozen(entry.block), entry.resizeValueArea(to: value.count)
    else { return false }
    if let access { entry.access = access }
    if let base = value.baseAddress { (entry.key + keyCount).copyMemory(from: base, byteCount: value.count) }
    return true
  }

  /// Whether the entry is an integer that can be changed in place.
  @inline(__always)
  func isCounter(_ entry: Entry) -> Bool { entry.isInteger && !heap.isFrozen(entry.block) }

  /// Changes a counter. Its expiry stays.
  @inline(__always)
  func count(_ counter: Entry, _ value: Int64, access: UInt32?) {
    counter.setInteger(value)
    if let access { counter.access = access }
  }

  @inline(__always)
  func setInteger(_ key: KeyView, at position: Position?, _ value: Int64, expiry: Int64?, access: UInt32?) {
    if let entry = position?.entry, isCounter(entry), entry.expiry == expiry {
      return count(entry, value, access: access)
    }
    put(newIntegerEntry(key, value, expiry: expiry, access: access), key, at: position)
  }

  /// Bytes that stay bytes, even if they look like an integer: the result of SETRANGE (raw) and of INCRBYFLOAT.
  func setByteString(
    _ key: KeyView, at position: Position?, _ value: UnsafeRawBufferPointer, isRaw: Bool, expiry: Int64?, access: UInt32
  ) {
    put(newStringEntry(key, value, raw: isRaw, expiry: expiry, access: access), key, at: position)
  }

  @inline(__always)
  func put(_ entry: Entry, _ key: KeyView, at position: Position?) {
    guard let position else { return insert(entry, key.hash) }
    discardValue(of: position.entry)
    replace(position, key.hash, with: entry)
  }

  // MARK: editing

  /// Returns the string's bytes for writing, `count` long, after extending it with zeros or converting it; the value at
  /// `position` must be a string. Small blocks double and large ones grow by a megabyte, so that APPEND in a loop
  /// copies little. An empty string gets exactly the room that it needs: SETRANGE and SETBIT create keys like this, and
  /// most of them do not grow.
  func editableString(_ key: KeyView, at position: Position, count: Int, access: UInt32)
    -> UnsafeMutableRawBufferPointer
  {
    let entry = position.entry
    if entry.layout == .block {
      let block = StringBlock(entry.valueBlock)
      if !heap.isFrozen(block.block), !heap.isFrozen(entry.block), block.capacity >= count {
        if count > block.count {
          (block.bytes + block.count).initializeMemory(as: UInt8.self, repeating: 0, count: count - block.count)
        }
        block.setCount(count)
        entry.access = access
        return UnsafeMutableRawBufferPointer(start: block.bytes, count: count)
      }
    } else if entry.layout == .inlineRaw, entry.valueAreaCount == count, !heap.isFrozen(entry.block) {
      entry.access = access
      return UnsafeMutableRawBufferPointer(start: entry.valueArea, count: count)
    }
    return convertedString(key, at: position, count: count, access: access)
  }

  private func convertedString(_ key: KeyView, at position: Position, count: Int, access: UInt32)
    -> UnsafeMutableRawBufferPointer
  {
    let old = position.entry
    let new: Entry
    let bytes: UnsafeMutableRawPointer
    if count <= Self.inlineBytesMax {
      new = Entry(heap, key, .string, .inlineRaw, valueArea: count, expiry: old.expiry, access: access)
      bytes = new.valueArea
    } else {
      let capacity = old.layout == .inlineRaw && old.valueAreaCount == 0 ? count : count + min(count, 1 << 20)
      let block = newStringBlock(count: count, capacity: capacity)
      new = Entry(heap, key, .string, .block, valueArea: 8, expiry: old.expiry, access: access)
      new.valueArea.storeBytes(of: block.block, as: Block.self)
      bytes = block.bytes
    }
    bytes.initializeMemory(as: UInt8.self, repeating: 0, count: count)
    switch Self.string(old) {
    case .bytes(let value):
      if let base = value.baseAddress { bytes.copyMemory(from: base, byteCount: min(count, value.count)) }
    case .integer(let value):
      withUnsafeTemporaryAllocation(byteCount: 24, alignment: 8) { digits in
        guard let base = digits.baseAddress else { return }
        bytes.copyMemory(from: base, byteCount: min(count, Decimal.write(value, to: base)))
      }
    }
    put(new, key, at: position)
    return UnsafeMutableRawBufferPointer(start: bytes, count: count)
  }

  // MARK: keys

  /// Takes the key and its value out.
  @inline(__always)
  func removeKey(_ position: Position, _ hash: UInt64) {
    discardValue(of: position.entry)
    remove(position, hash)
  }

  /// Sets or removes the entry's expiry. A value in a separate block is not copied.
  func setExpiry(_ key: KeyView, at position: Position, _ expiry: Int64?) {
    let old = position.entry
    if let expiry, old.hasExpiry, !heap.isFrozen(old.block), !heap.isFrozen(position.segment) {
      return rewriteExpiry(position, expiry)
    }
    if expiry == nil, !old.hasExpiry { return }
    replace(position, key.hash, with: old.copy(heap, key: key, expiry: expiry))
  }

  /// Moves the value at `source` (the position of `key` in `other`) to `destination`, with its expiry, and removes the
  /// source's key. `destination` must not exist in this table.
  func adopt(_ destination: KeyView, from source: Position, _ sourceHash: UInt64, of other: KeyTable) {
    let old = source.entry
    let new: Entry = old.copy(heap, key: destination, expiry: old.expiry)
    other.remove(source, sourceHash)
    insert(new, destination.hash)
  }

  /// A copy of `entry`'s value under another key, which must not exist in this table.
  func insertCopy(_ destination: KeyView, of entry: Entry, access: UInt32?) {
    guard entry.type == .string else {
      return insertCollection(destination, copiedCollection(entry), expiry: entry.expiry, access: access ?? 0)
    }
    let copy: Entry
    switch Self.string(entry) {
    case .integer(let value): copy = newIntegerEntry(destination, value, expiry: entry.expiry, access: access)
    case .bytes(let bytes):
      copy = newStringEntry(destination, bytes, raw: entry.layout == .inlineRaw, expiry: entry.expiry, access: access)
    }
    insert(copy, destination.hash)
  }

  /// Frees one segment, with its entries, of a tree that was taken away; at the end (`position` becomes nil) the
  /// directories.
  func dismantle(_ tree: KeyTree, from position: inout UInt64?) {
    guard let at = position, let (segment, next) = tree.segment(at: at) else {
      position = nil
      return
    }
    if !heap.isRestored(segment) {
      Self.forEachEntry(in: segment) { entry in
        guard !heap.isRestored(entry.block) else { return }
        discardValue(of: entry)
        heap.discard(entry.block, .entry)
      }
    }
    // All slots that lead here are below `next`, and are skipped.
    heap.discard(segment, .segment)
    position = next
    if next == nil { tree.forEachDirectory { heap.discard($0, .sized) } }
  }
}
