/// Copies of keys before their change, with which a few short changes can be undone.
///
/// A savepoint makes the whole keyspace undoable, but costs some microseconds, as the next writes copy their blocks,
/// segments and directories. Most scripts and closures only change a few short values. Their keys are copied here, and
/// a savepoint is opened only for a command that changes several keys or a long value.
///
/// ```
/// record   database UInt32 │ key's length UInt32 │ entry's length UInt32 │ value block's length UInt32
///          key, or the entry's block, then the block that it points to │ up to a multiple of 8 │ the record's length
/// ```
///
/// Records are read from the end. If a key occurs twice, the older copy counts.
struct KeyJournal {
  private static let capacity = 16 << 10
  /// For longer values, a savepoint is opened.
  private static let valueBytesMax = 1024
  private static let headerBytes = 16

  /// Allocated at the first change.
  private var memory: UnsafeMutableRawPointer?
  private var used = 0

  var isEmpty: Bool { used == 0 }

  func destroy() { memory?.deallocate() }

  mutating func removeAll() { used = 0 }

  /// Saves the present state of the key. Returns false if its value is too long, or the journal is full.
  @inline(__always)
  mutating func note(_ key: KeyView, in table: KeyTable, database: Int) -> Bool {
    let entry = table.locate(key.hash, key.bytes, key.count)?.entry
    var entryBytes = 0
    var valueBytes = 0
    if let entry {
      entryBytes = entry.byteCount
      if entry.hasValueBlock {
        guard let block = entry.shortValueBlock else { return false }
        valueBytes = Heap.sizedBytes(block)
      }
    }
    let content = entry == nil ? key.count : entryBytes &+ valueBytes
    let length = (Self.headerBytes &+ content &+ 7) & ~7 &+ 8
    guard content <= 2 &* Self.valueBytesMax, used &+ length <= Self.capacity else { return false }
    let start = room + used
    start.storeBytes(of: UInt32(truncatingIfNeeded: database), as: UInt32.self)
    start.storeBytes(of: UInt32(truncatingIfNeeded: key.count), toByteOffset: 4, as: UInt32.self)
    start.storeBytes(of: UInt32(truncatingIfNeeded: entryBytes), toByteOffset: 8, as: UInt32.self)
    start.storeBytes(of: UInt32(truncatingIfNeeded: valueBytes), toByteOffset: 12, as: UInt32.self)
    if let entry {
      (start + Self.headerBytes).copyMemory(from: entry.block, byteCount: entryBytes)
      if valueBytes > 0 {
        (start + (Self.headerBytes &+ entryBytes)).copyMemory(from: entry.valueBlock, byteCount: valueBytes)
      }
    } else {
      (start + Self.headerBytes).copyMemory(from: key.bytes, byteCount: key.count)
    }
    (start + (length &- 8)).storeBytes(of: length, as: Int.self)
    used &+= length
    return true
  }

  private var room: UnsafeMutableRawPointer {
    mutating get {
      if let memory { return memory }
      let new = UnsafeMutableRawPointer.allocate(byteCount: Self.capacity, alignment: 16)
      memory = new
      return new
    }
  }

  /// Restores all keys, and empties the journal.
  mutating func undo(in tables: UnsafeMutableBufferPointer<KeyTable>, _ derived: DerivedData) {
    guard let memory else { return }
    while used > 0 {
      used -= (memory + (used - 8)).load(as: Int.self)
      let start = memory + used
      let content = start + Self.headerBytes
      let entryBytes = Int(start.load(fromByteOffset: 8, as: UInt32.self))
      let valueBytes = Int(start.load(fromByteOffset: 12, as: UInt32.self))
      let database: Int = Int(start.load(as: UInt32.self))
      let table = tables[database]
      let key = entryBytes > 0 ? UnsafeRawPointer(Entry(content).key) : UnsafeRawPointer(content)
      let keyCount = Int(start.load(fromByteOffset: 4, as: UInt32.self))
      let view: KeyView = KeyView(bytes: key, count: keyCount, hash: table.hash(key, keyCount))
      table.putBack(
        view, entry: UnsafeRawBufferPointer(start: content, count: entryBytes),
        value: UnsafeRawBufferPointer(start: content + entryBytes, count: valueBytes))
      if database == 0 { derived.follow(view) }
    }
  }
}

/// The argument with the key that a command changes, if it changes no other.
struct ChangedKey {
  private let index: Int
  /// More arguments would mean more keys.
  private let countMax: Int

  init?(_ spec: CommandSpec) {
    guard spec.flags.contains(.write), spec.keys.count == 1, let key = spec.keys.first,
      case .index(let index) = key.begin,
      case .range(let last, let step, limit: 0) = key.find, key.flags.isDisjoint(with: [.notKey, .incomplete]),
      abs(spec.arity) > index,
      // It also changes the same key in another database.
      "\(spec.name)" != "MOVE"
    else { return nil }
    switch last {
    case 0: countMax = .max
    case -1: countMax = index + step
    default: return nil
    }
    self.index = index
  }

  @inline(__always)
  func index(_ count: Int) -> Int? { count <= countMax ? index : nil }
}

extension Entry {
  /// The block of a small collection, which contains no pointers.
  fileprivate var shortValueBlock: Block? {
    guard layout == .flat || layout == .flatLarge || layout == .integers && type == .set,
      Heap.sizedBytes(valueBlock) <= 1024
    else {
      return nil
    }
    return valueBlock
  }
}

extension KeyTable {
  /// Restores the key's entry from copies of its blocks. Without an entry, the key did not exist.
  fileprivate func putBack(_ key: KeyView, entry old: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    if let position = locate(key.hash, key.bytes, key.count) { removeKey(position, key.hash) }
    guard let source = old.baseAddress, !old.isEmpty else { return }
    let block = heap.allocate(old.count)
    block.copyMemory(from: source, byteCount: old.count)
    block.storeBytes(of: heap.birthStamp, as: UInt32.self)
    let entry = Entry(block)
    if let source = value.baseAddress, !value.isEmpty {
      let copy = heap.allocateSized(value.count)
      (copy + 8).copyMemory(from: source + 8, byteCount: value.count - 8)
      entry.setValueBlock(copy)
    }
    insert(entry, key.hash)
  }
}
