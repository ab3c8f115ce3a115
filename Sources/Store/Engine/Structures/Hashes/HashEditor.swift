/// A hash that is being changed, with its current layout and block. The caller stores both in the entry afterwards.
///
/// A few fields form a listpack, anything else a table; a table never turns back. The first expiry of a field changes
/// to a timed layout.
struct HashEditor {
  /// How setting a field's value affects its expiry.
  enum Expiry {
    case clear, keep
    case at(Int64)
  }

  let heap: Heap
  let hash: ByteHash
  /// hash-max-listpack-entries, hash-max-listpack-value.
  let entriesMax: Int
  fileprivate(set) var valueBytesMax: Int
  private(set) var layout: ValueLayout
  private(set) var block: Block

  @inline(__always)
  init(_ heap: Heap, _ hash: ByteHash, _ limits: EncodingLimits, _ entry: Entry) {
    self.heap = heap
    self.hash = hash
    entriesMax = limits.hashEntries
    valueBytesMax = limits.hashValueBytes
    layout = entry.layout
    block = entry.valueBlock
  }

  /// A new one.
  init(_ heap: Heap, _ hash: ByteHash, _ limits: EncodingLimits) {
    self.heap = heap
    self.hash = hash
    entriesMax = limits.hashEntries
    valueBytesMax = limits.hashValueBytes
    layout = .flat
    block = ListpackBlock.create(heap).block
  }

  @inline(__always) var view: HashView { HashView(layout, block) }
  @inline(__always) var count: Int { view.count }
  @inline(__always) private var pack: ListpackBlock { ListpackBlock(block) }
  var value: CollectionValue { CollectionValue(.hash, layout, block) }

  /// Whether Redis would add them to the listpack.
  @inline(__always)
  private func areShort(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool {
    field.count <= valueBytesMax && value.count <= valueBytesMax && pack.hasRoom(field.count &+ value.count &+ 48)
  }

  // MARK: values

  /// Returns whether the field is new.
  @inline(__always)
  mutating func set(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ expiry: Expiry = .clear) -> Bool
  {
    if layout == .flat, case .clear = expiry { return setFlat(field, value) }
    if layout == .tree, case .clear = expiry { return setInTable(field, value, nil) }
    return setInAnyLayout(field, value, expiry)
  }

  /// - Parameter mayExist: false saves the search for a field that is known to be new
  @inline(__always)
  fileprivate mutating func setFlat(
    _ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, mayExist: Bool = true
  ) -> Bool {
    guard areShort(field, value) else { return setInAnyLayout(field, value, .clear) }
    let isNew: Bool = setInPack(field, value, mayExist: mayExist)
    if isNew, pack.listpack.count / 2 > entriesMax { makeTable() }
    return isNew
  }

  @inline(__always)
  private mutating func setInPack(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, mayExist: Bool)
    -> Bool
  {
    let listpack = pack.listpack
    if mayExist, let offset = listpack.find(field.baseAddress ?? emptyBytes, field.count, skip: 1) {
      block = pack.replacing(heap, at: listpack.behind(offset), ListpackValue(value)).block
      return false
    }
    block = pack.appending(heap, ListpackValue(field), ListpackValue(value)).block
    return true
  }

  @inline(__always)
  private mutating func setInTable(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ expiry: Int64?)
    -> Bool
  {
    let base = field.baseAddress ?? emptyBytes
    let key = KeyView(bytes: base, count: field.count, hash: hash(base, field.count))
    let root = FieldTable(block).writable(heap)
    block = root.root
    let position = root.table.locate(key.hash, key.bytes, key.count)
    root.table.setString(key, at: position, value, expiry: expiry, access: nil)
    return position == nil
  }

  @inline(never)
  private mutating func setInAnyLayout(
    _ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ expiry: Expiry
  ) -> Bool {
    let time: Int64? =
      switch expiry {
      case .clear: nil
      case .keep: view.field(field)?.expiry
      case .at(let time): time
      }
    if time != nil { makeTimed() }
    if !view.isTree, !areShort(field, value) { makeLarge(for: field.count + value.count) }
    if view.isTree {
      let isNew = setInTable(field, value, time)
      if let time { noteExpiry(time) }
      return isNew
    }
    let isNew: Bool
    if view.isTimed {
      // Moves the triple to the position that its expiry requires.
      isNew = !remove(field)
      insertTriple(field, value, time)
    } else {
      isNew = setInPack(field, value, mayExist: true)
    }
    if count > entriesMax
      || view.isLargePack && !ListpackBlock.suitsLongElements(count: count, bytes: pack.listpack.byteCount)
    {
      makeTable()
    }
    return isNew
  }

  /// Returns false if it is not there.
  @inline(__always)
  mutating func remove(_ field: UnsafeRawBufferPointer) -> Bool {
    let base = field.baseAddress ?? emptyBytes
    if view.isTree {
      let hash = hash(base, field.count)
      guard let position = FieldTable(block).table.locate(hash, base, field.count) else { return false }
      let root = FieldTable(block).writable(heap)
      block = root.root
      root.table.removeKey(position, hash)
      return true
    }
    guard let offset = pack.listpack.find(base, field.count, skip: view.step - 1) else { return false }
    block = pack.removing(heap, at: offset, count: view.step).block
    return true
  }

  // MARK: expiry

  /// Gives a field that is there an expiry, or takes it away.
  mutating func setExpiry(_ field: UnsafeRawBufferPointer, _ time: Int64?) {
    if time != nil { makeTimed() }
    guard view.isTimed, let old = view.field(field), old.expiry != time else { return }
    guard view.isTree else {
      let value = old.value.copy
      _ = remove(field)
      return value.withUnsafeBytes { insertTriple(field, $0, time) }
    }
    let base = field.baseAddress ?? emptyBytes
    let key = KeyView(bytes: base, count: field.count, hash: hash(base, field.count))
    let root = FieldTable(block).writable(heap)
    block = root.root
    guard let position = root.table.locate(key.hash, key.bytes, key.count) else { return }
    root.table.setExpiry(key, at: position, time)
    if let time { noteExpiry(time) }
  }

  /// Removes up to about `limit` fields whose time is `horizon` or earlier, after calling `body` for each. In a table
  /// it visits up to `segments` segments, and the next call continues there. Returns whether more may be due.
  mutating func removeDue(horizon: Int64, limit: Int, segments: Int, _ body: (UnsafeRawBufferPointer) -> Void) -> Bool {
    guard let next = view.nextExpiry, next <= horizon else { return false }
    if view.isTree { return walkTable(horizon: horizon, limit: limit, segments: segments, removes: true, body) }
    var removed = 0
    while let time = view.nextExpiry, time <= horizon, let first = pack.listpack.first {
      if removed == limit { return true }
      pack.listpack.element(at: first).withBytes(body)
      block = pack.removing(heap, at: first, count: 3).block
      removed += 1
    }
    return false
  }

  // MARK: a timed table
  // Extra words: a lower bound of all expiry times; how far a walk for due fields has come (a position in the tree);
  // the least time that this walk has left behind it. When a walk comes to the end that becomes the bound, so that an
  // expiry taken away stops being looked for.

  private mutating func noteExpiry(_ time: Int64) {
    let extra = FieldTable(block).extra
    extra.storeBytes(of: min(time, extra.load(as: Int64.self)), as: Int64.self)
    extra.storeBytes(of: min(time, extra.load(fromByteOffset: 16, as: Int64.self)), toByteOffset: 16, as: Int64.self)
  }

  /// For replicas, which do not remove expired fields themselves: recalculates the bound, a few segments at a time.
  /// With a bound that is too low, every read of the hash would search for expired fields.
  mutating func settleBound(horizon: Int64, segments: Int) {
    guard layout == HashView.timedTree, let next = view.nextExpiry, next <= horizon else { return }
    _ = walkTable(horizon: horizon, limit: .max, segments: segments, removes: false) { _ in }
  }

  private mutating func walkTable(
    horizon: Int64, limit: Int, segments: Int, removes: Bool, _ body: (UnsafeRawBufferPointer) -> Void
  ) -> Bool {
    let root = FieldTable(block).writable(heap)
    block = root.root
    let table = root.table
    var position = root.extra.load(fromByteOffset: 8, as: UInt64.self)
    var least = root.extra.load(fromByteOffset: 16, as: Int64.self)
    var removed = 0
    var segmentsLeft = segments
    while removed < limit, segmentsLeft > 0 {
      segmentsLeft -= 1
      guard table.count > 0, let (segment, next) = table.tree.segment(at: position) else {
        position = 0
        root.extra.storeBytes(of: least, as: Int64.self)
        least = .max
        break
      }
      if KeyTable.expiryCount(segment) > 0, KeyTable.earliestExpiry(segment) <= horizon {
        var due: [Entry] = []
        var earliest = Int64.max
        KeyTable.forEachEntry(in: segment) { entry in
          guard let time = entry.expiry else { return }
          if time <= horizon, removes { due.append(entry) } else { earliest = min(earliest, time) }
        }
        KeyTable.setEarliestExpiry(segment, earliest)
        least = min(least, earliest)
        for entry in due {
          body(entry.keyBytes)
          let hash = hash(entry.key, entry.keyCount)
          if let position = table.locate(hash, entry.key, entry.keyCount) { table.removeKey(position, hash) }
        }
        removed += due.count
      } else if KeyTable.expiryCount(segment) > 0 {
        least = min(least, KeyTable.earliestExpiry(segment))
      }
      guard let next else {
        position = 0
        root.extra.storeBytes(of: least, as: Int64.self)
        least = .max
        break
      }
      position = next
    }
    root.extra.storeBytes(of: position, toByteOffset: 8, as: UInt64.self)
    root.extra.storeBytes(of: least, toByteOffset: 16, as: Int64.self)
    return root.extra.load(as: Int64.self) <= horizon && table.count > 0
  }

  // MARK: a timed listpack

  /// The bytes must not be part of the listpack.
  private mutating func insertTriple(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ time: Int64?) {
    let listpack = pack.listpack
    var place = listpack.end
    if let time {
      var offset = listpack.first
      while let field = offset {
        let expiry = listpack.behind(listpack.behind(field))
        if view.expiry(at: expiry).map({ $0 > time }) ?? true {
          place = field
          break
        }
        offset = listpack.next(expiry)
      }
    }
    let parts = (ListpackValue(field), ListpackValue(value), ListpackValue(time ?? 0))
    let (new, gap) = pack.splice(
      heap, at: place, removing: 0, inserting: parts.0.elementBytes + parts.1.elementBytes + parts.2.elementBytes,
      countChange: 3)
    parts.2.write(to: parts.1.write(to: parts.0.write(to: gap)))
    block = new.block
  }

  // MARK: layouts

  /// Replaces this editor. After the last expiry is gone the layout is plain again, so that files and replicas need no
  /// newer format.
  var withoutUnusedTimes: HashEditor {
    @inline(never) get {
      guard view.isTimed, view.nextExpiry == nil else { return self }
      var editor: HashEditor = self
      editor.layout = view.isTree ? .tree : view.isLargePack ? .flatLarge : .flat
      guard !view.isTree else { return editor }
      var plain: ListpackBlock = ListpackBlock.create(heap, capacity: pack.listpack.byteCount)
      view.forEachWhile { field, value, _ in
        plain = plain.appending(heap, ListpackValue(field), ListpackValue(value))
        return true
      }
      heap.discard(block, .sized)
      editor.block = plain.block
      return editor
    }
  }

  private mutating func makeTimed() {
    switch layout {
    case .tree:
      let root = FieldTable(block).writable(heap)
      root.extra.storeBytes(of: .max, as: Int64.self)
      root.extra.storeBytes(of: 0, toByteOffset: 8, as: UInt64.self)
      root.extra.storeBytes(of: .max, toByteOffset: 16, as: Int64.self)
      block = root.root
      layout = HashView.timedTree
    case .flat, .flatLarge:
      var timed = ListpackBlock.create(heap, capacity: pack.listpack.byteCount + view.count * 2)
      view.forEachWhile { field, value, _ in
        timed = timed.appending(heap, ListpackValue(field), ListpackValue(value)).appending(heap, ListpackValue(0))
        return true
      }
      heap.discard(block, .sized)
      block = timed.block
      layout = layout == .flat ? HashView.timedFlat : HashView.timedFlatLarge
    default: break
    }
  }

  /// Before a long field or value is added to a listpack.
  private mutating func makeLarge(for bytes: Int) {
    guard ListpackBlock.suitsLongElements(count: count, bytes: max(bytes, pack.listpack.byteCount)) else {
      return makeTable()
    }
    layout = view.isTimed ? HashView.timedFlatLarge : .flatLarge
  }

  @inline(never)
  mutating func makeTable() {
    guard !view.isTree else { return }
    let old = view
    let root = FieldTable.create(heap, hash)
    let table = root.table
    var least = Int64.max
    old.forEachWhile { field, value, expiry in
      field.withBytes { field in
        let base = field.baseAddress ?? emptyBytes
        let key = KeyView(bytes: base, count: field.count, hash: hash(base, field.count))
        value.withBytes { table.setString(key, at: nil, $0, expiry: expiry, access: nil) }
      }
      if let expiry { least = min(least, expiry) }
      return true
    }
    if old.isTimed {
      root.extra.storeBytes(of: least, as: Int64.self)
      root.extra.storeBytes(of: .max, toByteOffset: 16, as: Int64.self)
    }
    heap.discard(block, .sized)
    layout = old.isTimed ? HashView.timedTree : .tree
    block = root.root
  }

  func discard() { heap.discardCollection(.hash, layout, block) }
}

/// Builds a hash outside the keyspace, for loading and RESTORE. A later value of the same field replaces the earlier
/// one.
package struct HashBuilder {
  private var editor: HashEditor
  private var isEmpty = true
  /// A bit for the hash value of each field in the listpack. Searching for every new field would take quadratic time.
  private var seen: SIMD16<UInt64> = .zero

  init(heap: Heap, hash: ByteHash, limits: EncodingLimits) {
    editor = HashEditor(heap, hash, limits)
  }

  /// The input was packed, and stays so whatever the lengths of its fields and values, as in Redis.
  package mutating func keepPacked() { editor.valueBytesMax = .max }

  /// `expiry` in ms since 1970. Returns whether the field is new; otherwise it has this value now.
  @discardableResult
  package mutating func append(_ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ expiry: Int64? = nil)
    -> Bool
  {
    isEmpty = false
    guard editor.layout == .flat, expiry == nil else {
      return editor.set(field, value, expiry.map { .at($0) } ?? .clear)
    }
    let hash: UInt64 = editor.hash(field.baseAddress ?? emptyBytes, field.count)
    let (word, bit): (Int, UInt64) = (Int(hash >> 60), 1 &<< hash)
    defer { seen[word] |= bit }
    return editor.setFlat(field, value, mayExist: seen[word] & bit != 0)
  }

  /// Nil when nothing was appended.
  package mutating func finish() -> CollectionValue? {
    if isEmpty {
      editor.discard()
      return nil
    }
    return editor.value
  }

  package mutating func discard() { editor.discard() }
}
