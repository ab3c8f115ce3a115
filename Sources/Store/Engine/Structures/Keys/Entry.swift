/// The types of values, with the codes behind the names in TYPE, RDB and OBJECT.
package enum ValueType: UInt8, Sendable, CaseIterable {
  case string = 0
  case list = 1
  case set = 2
  case sortedSet = 3
  case hash = 4
  case stream = 5
  /// A `DataType`, which the root of the value names. Its layout is `tree`.
  case module = 6

  package var name: StaticString {
    switch self {
    case .string: "string"
    case .list: "list"
    case .set: "set"
    case .sortedSet: "zset"
    case .hash: "hash"
    case .stream: "stream"
    case .module: "module"
    }
  }
}

/// How an entry stores its value.
package enum ValueLayout: UInt8, Sendable {
  /// Bytes after the key; `embstr` in OBJECT ENCODING.
  case inline = 0
  /// An Int64 after the key.
  case integer = 1
  /// Bytes after the key that were once edited in place; `raw` in OBJECT ENCODING. For a hash: a pointer to a
  /// `ListpackBlock` of fields with their times (`HashView`).
  case inlineRaw = 2
  /// For a string: a pointer to a block of the `sized` kind. For a hash: a pointer to a `FieldTable` whose fields may
  /// expire.
  case block = 3
  /// A pointer to a `ListpackBlock`; OBJECT ENCODING says `listpack`.
  case flat = 4
  /// A pointer to a `ListpackBlock` that has had a long element. Commands and files show the large form, which Redis
  /// would have taken.
  case flatLarge = 5
  /// A pointer to an `IntsetBlock`. For a hash: as `flatLarge`, with the times of its fields.
  case integers = 6
  /// A pointer to the root block of the type's large structure.
  case tree = 7
}

/// One key and its value, one block:
///
/// ```
///  0  birth epoch            UInt32
///  4  key length             UInt16   65535: the length is the note of the block, a large one
///  6  value length           11 bits  bytes of the value area after the key (8 for integers and pointers)
///     header length          5 bits   9, 12 or 20
///  8  type | layout | expiry 4 + 3 + 1 bits
///  9  access                 24 bits  LRU clock (seconds, wraps) or LFU (minutes 16, counter 8);
///                                     not in members of collections
/// 12  expiry time            Int64, ms since 1970; only with the expiry bit
///  .  key
///  .  value area
/// ```
///
/// A reference without ownership of the block.
package struct Entry {
  let block: Block

  @inline(__always) init(_ block: Block) { self.block = block }

  /// A new entry. The caller fills the value area, which has at most `KeyTable.inlineBytesMax` bytes.
  ///
  /// - Parameter access: nil for a member of a collection
  @inline(__always)
  init(
    _ heap: Heap, _ key: KeyView, _ type: ValueType, _ layout: ValueLayout, valueArea: Int, expiry: Int64?,
    access: UInt32?
  ) {
    let header: Int = expiry != nil ? 20 : access != nil ? 12 : 9
    block = heap.allocate(Self.rounded(header &+ key.count &+ valueArea))
    block.storeBytes(of: heap.birthStamp, as: UInt32.self)
    block.storeBytes(of: UInt16(truncatingIfNeeded: key.count), toByteOffset: 4, as: UInt16.self)
    if _slowPath(key.count >= UInt16.max) {
      block.storeBytes(of: .max, toByteOffset: 4, as: UInt16.self)
      LargeBlocks.setNote(of: block, key.count)
    }
    block.storeBytes(of: UInt16(truncatingIfNeeded: header &<< 11 | valueArea), toByteOffset: 6, as: UInt16.self)
    let tag: UInt8 = type.rawValue | layout.rawValue &<< 4 | (expiry != nil ? 0x80 : 0)
    block.storeBytes(of: (access ?? 0) &<< 8 | UInt32(tag), toByteOffset: 8, as: UInt32.self)
    if let expiry { setExpiry(expiry) }
    copyBytes(to: block + header, from: key.bytes, key.count)
  }

  @inline(__always) private static func rounded(_ bytes: Int) -> Int { (bytes &+ 3) & ~3 }

  @inline(__always) package var keyCount: Int {
    let count: UInt16 = block.load(fromByteOffset: 4, as: UInt16.self)
    return _fastPath(count != .max) ? Int(count) : LargeBlocks.note(of: block)
  }
  @inline(__always) private var lengths: Int { Int(block.load(fromByteOffset: 6, as: UInt16.self)) }
  @inline(__always) private var headerBytes: Int { lengths &>> 11 }
  @inline(__always) var valueAreaCount: Int { lengths & 0x7ff }
  @inline(__always) private var tag: UInt8 { block.load(fromByteOffset: 8, as: UInt8.self) }

  @inline(__always) package var type: ValueType { ValueType(rawValue: tag & 0x0f) ?? .string }
  @inline(__always) package var layout: ValueLayout { ValueLayout(rawValue: (tag &>> 4) & 7) ?? .inline }
  @inline(__always) package var hasExpiry: Bool { tag & 0x80 != 0 }
  @inline(__always) var isPlainInline: Bool { tag & 0x7f == 0 }
  /// A string that is stored as an integer.
  @inline(__always) var isInteger: Bool { tag & 0x7f == ValueLayout.integer.rawValue &<< 4 }
  /// A hash in one of the layouts whose fields may expire.
  @inline(__always) var holdsTimedFields: Bool { tag & 0x2f == ValueType.hash.rawValue | 0x20 && layout != .tree }

  /// A hash, set or sorted set in a listpack, which Redis would keep in a table.
  @inline(__always) package var isLargePack: Bool {
    layout == .flatLarge || type == .hash && layout == HashView.timedFlatLarge
  }

  /// The value area has the address of a `sized` block.
  @inline(__always) var hasValueBlock: Bool {
    layout.rawValue >= ValueLayout.block.rawValue || (layout == .inlineRaw && type != .string)
  }

  /// A large hash, set or sorted set, whose members are in a `FieldTable`.
  @inline(__always) var holdsFieldTable: Bool {
    let (type, layout) = (type, layout)
    return layout == .tree && (type == .hash || type == .set || type == .sortedSet) || layout == .block && type == .hash
  }

  /// Milliseconds since 1970; nil without an expiry.
  @inline(__always) package var expiry: Int64? {
    hasExpiry ? block.loadUnaligned(fromByteOffset: 12, as: Int64.self) : nil
  }

  @inline(__always) package func isExpired(at now: Int64) -> Bool {
    hasExpiry && block.loadUnaligned(fromByteOffset: 12, as: Int64.self) <= now
  }

  @inline(__always) package var key: UnsafeMutableRawPointer { block + headerBytes }
  @inline(__always) package var keyBytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: key, count: keyCount) }
  @inline(__always) var valueArea: Block { key + keyCount }
  /// The size of the block.
  @inline(__always) var byteCount: Int { Self.rounded(headerBytes &+ keyCount &+ valueAreaCount) }

  /// 24 bits, whose meaning depends on the eviction policy. Only for the keys of a database.
  @inline(__always) package var access: UInt32 {
    get { block.load(fromByteOffset: 8, as: UInt32.self) &>> 8 }
    nonmutating set {
      // Readers of a snapshot may be loading the tag beside it.
      block.storeBytes(of: UInt8(truncatingIfNeeded: newValue), toByteOffset: 9, as: UInt8.self)
      block.storeBytes(of: UInt16(truncatingIfNeeded: newValue &>> 8), toByteOffset: 10, as: UInt16.self)
    }
  }

  @inline(__always) func setLayout(_ layout: ValueLayout) {
    block.storeBytes(of: (tag & 0x8f) | (layout.rawValue &<< 4), toByteOffset: 8, as: UInt8.self)
  }
  /// Returns false, and changes nothing, if the block would need another size.
  @inline(__always) func resizeValueArea(to count: Int) -> Bool {
    if count == valueAreaCount { return true }
    guard count <= KeyTable.inlineBytesMax, Self.rounded(headerBytes &+ keyCount &+ count) == byteCount else {
      return false
    }
    block.storeBytes(of: UInt16(truncatingIfNeeded: headerBytes &<< 11 | count), toByteOffset: 6, as: UInt16.self)
    return true
  }

  /// A new entry with the same value area and access time.
  func copy(_ heap: Heap, key: KeyView, expiry: Int64?) -> Entry {
    let new: Entry = Entry(
      heap, key, type, layout, valueArea: valueAreaCount, expiry: expiry, access: headerBytes > 9 ? access : nil)
    new.valueArea.copyMemory(from: valueArea, byteCount: valueAreaCount)
    return new
  }

  @inline(__always) func setExpiry(_ time: Int64) { block.storeBytes(of: time, toByteOffset: 12, as: Int64.self) }

  @inline(__always) var integer: Int64 { valueArea.loadUnaligned(as: Int64.self) }
  @inline(__always) func setInteger(_ value: Int64) { valueArea.storeBytes(of: value, as: Int64.self) }
  @inline(__always) var valueBlock: Block { valueArea.loadUnaligned(as: Block.self) }
  @inline(__always) func setValueBlock(_ block: Block) { valueArea.storeBytes(of: block, as: Block.self) }
}

/// A long string's block: the sized header, then the length (UInt64), then the bytes and some room to grow.
struct StringBlock {
  static let headerBytes = 16
  let block: Block
  @inline(__always) init(_ block: Block) { self.block = block }
  @inline(__always) var count: Int { Int(block.load(fromByteOffset: 8, as: UInt64.self)) }
  @inline(__always) var bytes: Block { block + StringBlock.headerBytes }
  @inline(__always) var capacity: Int { Heap.sizedBytes(block) - StringBlock.headerBytes }
  @inline(__always) func setCount(_ count: Int) {
    block.storeBytes(of: UInt64(count), toByteOffset: 8, as: UInt64.self)
  }
}
