internal import TernEngine

/// Finds the documents of a range of an index.
extension IndexView {
  /// A document that a source has found. The bytes are valid only while it is being visited.
  package struct Hit {
    package let id: RawBytes
    /// The values of the order's fields, and the id; nil if the source has another order, or the entry was cut.
    package let sortKey: RawBytes?
    /// The beginning of the entry's values if they were cut. Entries that share it follow each other in no order.
    package let cut: RawBytes?
    package let value: RawBytes
  }

  /// Visits the documents of a source in its order, until `body` returns false.
  ///
  /// - Parameter batch: how many the caller probably wants. Their keys are looked up together
  package func walk(_ source: Plan.Source, batch: Int, _ body: (Hit) -> Bool) {
    var pending = PendingHits(source, capacity: max(1, min(batch, 32)))
    defer { pending.deallocate() }
    var last: RawBytes?
    // The tree would copy the view and the source at each of its levels if the closure captured them.
    withUnsafePointer(to: self) { [set] view in
      _ = tree(source.tree).walk(source.range, isDescending: source.isDescending) { key in
        pending.add(key, of: set)
        guard pending.isFull else { return true }
        let count: Int = pending.count
        last = view.pointee.visit(&pending, body)
        return last == nil && view.pointee.notes?.proceeds(after: count) != false
      }
    }
    if last == nil { last = visit(&pending, body) }
    guard let reads else { return }
    var visited: ByteRange = source.range
    if let last { if source.isDescending { visited.lower = Array(last) } else { visited.upper = Array(last) + [0] } }
    reads.note(set, tree: source.tree, visited)
  }

  /// Empties the batch. Returns the key in the tree at which `body` has ended the walk; it is valid until the next
  /// `add`.
  private func visit(_ pending: inout PendingHits, _ body: (Hit) -> Bool) -> RawBytes? {
    let batch: PendingHits = pending
    pending.removeAll()
    keys.forEachEntry(batch.count, { batch.name($0) }) { i, entry in
      guard isLive(entry) else { return }
      entry.stringBytes.prefetch()
      batch.items[i].entry = entry
    }
    let isIndex: Bool = batch.tree != IndexRoot.documents
    for i in 0..<batch.count {
      guard let entry: Entry = batch.items[i].entry else { continue }
      let key: RawBytes = batch.key(i)
      let id: RawBytes = key.id(inTree: batch.tree)
      let cut: RawBytes? =
        isIndex && key.count - 1 - id.count > DocumentLayout.entryBytesMax
        ? key.first(DocumentLayout.entryBytesMax) : nil
      var sortKey: RawBytes?
      if let start: Int = batch.sortKeyStart, cut == nil, start < key.count {
        sortKey = isIndex ? key.first(key.count - 1).after(start) : id
      }
      let goesOn: Bool =
        if case .bytes(let value)? = entry.string {
          body(Hit(id: id, sortKey: sortKey, cut: cut, value: value))
        } else {
          entry.withStringBytes { body(Hit(id: id, sortKey: sortKey, cut: cut, value: $0)) }
        }
      guard goesOn else { return key }
    }
    return nil
  }
}

/// Keys of a tree, each followed by the name of its document. The documents are looked up together, so that their cache
/// misses overlap.
private struct PendingHits {
  struct Item {
    let key: Range<Int>
    let nameEnd: Int
    var entry: Entry?
  }

  let tree: Int
  let sortKeyStart: Int?
  let items: UnsafeMutableBufferPointer<Item>
  private(set) var count: Int = 0
  private var room: Int = 1000
  private var writer: ByteWriter

  init(_ source: Plan.Source, capacity: Int) {
    tree = source.tree
    sortKeyStart = source.sortKeyStart
    items = .allocate(capacity: capacity)
    writer = ByteWriter(.allocate(byteCount: room, alignment: 1))
  }

  func deallocate() {
    items.deallocate()
    writer.start.deallocate()
  }

  var isFull: Bool { count == items.count }
  func key(_ i: Int) -> RawBytes { RawBytes(rebasing: writer.bytes[items[i].key]) }
  func name(_ i: Int) -> RawBytes { RawBytes(rebasing: writer.bytes[items[i].key.upperBound..<items[i].nameEnd]) }

  @inline(__always)
  mutating func add(_ key: RawBytes, of set: IndexSet) {
    let id: RawBytes = key.id(inTree: tree)
    let nameBytesMax: Int = set.layout.prefix.count + IDFormat.nameBytesMax(of: id)
    let place: Range<Int> = writer.count..<writer.count + key.count
    if place.upperBound + nameBytesMax > room { grow(to: 2 * (place.upperBound + nameBytesMax)) }
    writer.append(key)
    set.layout.appendKey(of: id, to: &writer)
    items.initializeElement(at: count, to: Item(key: place, nameEnd: writer.count))
    count += 1
  }

  private mutating func grow(to bytes: Int) {
    let old: ByteWriter = exchange(&writer, with: ByteWriter(.allocate(byteCount: bytes, alignment: 1)))
    writer.append(old.bytes)
    old.start.deallocate()
    room = bytes
  }

  mutating func removeAll() {
    count = 0
    writer = ByteWriter(writer.start)
  }
}

extension Entry {
  /// Empty unless it is a string that is stored as bytes.
  fileprivate var stringBytes: RawBytes {
    if case .bytes(let bytes)? = string { bytes } else { RawBytes(start: nil, count: 0) }
  }
}
