internal import CTern
internal import TernEngine
internal import TernIndex
internal import TernVectors

/// All state of an index that rollbacks and snapshots must include. Each document has a *slot*, a small number that the
/// other parts use in place of its key.
struct SearchRoot: HeapValue, @unchecked Sendable {
  struct Document {
    /// nil for a free slot.
    var block: ValueBlock?
    /// The upper half of `KeyOrder.head`. It decides most ties without a look at the record.
    var keyHead: UInt32
    /// Of its most frequent word, with the weights of the fields.
    var frequencyMax: Float
  }

  /// All zero bytes are an empty index.
  struct Header {
    var fieldCount: Int
    /// The number of fields for which all keys were visited. The build goes on while that is less than `fieldCount`.
    var readyFields: Int
    /// The least hash of a key that the build has not visited.
    var position: UInt64
    var slots: SlotTable
    var documents: PagedArray<Document>
    /// See `expiryKey`.
    var expiries: ValueColumn
    /// Only with SCORE_FIELD.
    var scores: PagedArray<Float>
    var terms: TermTable
    var oversized: OversizedKeys
    var totalLength: LengthSum
    var recordBytes: Int
    /// The number of writes, for FT.INFO.
    var sequence: UInt32
  }

  struct Field {
    var column: ValueColumn
    var vectors: VectorIndex
    var sorted: SortOrder
  }

  let block: ValueBlock

  init(_ block: ValueBlock) { self.block = block }

  /// A root for more fields, whose build begins. It replaces `old`.
  init(fields: Int, replacing old: SearchRoot?, _ heap: ValueHeap) {
    block = heap.allocate(MemoryLayout<Header>.stride + fields * MemoryLayout<Field>.stride)
    if let old {
      UnsafeMutableRawPointer(header).copyMemory(
        from: old.header, byteCount: ValueHeap.byteCount(old.block) - ValueHeap.headerBytes)
      heap.discard(old.block)
    }
    (header.pointee.fieldCount, header.pointee.position) = (fields, 0)
  }

  var header: UnsafeMutablePointer<Header> { (block + ValueHeap.headerBytes).assumingMemoryBound(to: Header.self) }
  var fields: UnsafeMutablePointer<Field> { UnsafeMutableRawPointer(header + 1).assumingMemoryBound(to: Field.self) }
  var count: Int { header.pointee.slots.count }
  var isBuilt: Bool { header.pointee.readyFields == header.pointee.fieldCount }
  /// From 0 to 1.
  var progress: Double { isBuilt ? 1 : Double(header.pointee.position >> 48) / 65536 }

  @inline(__always) func document(_ slot: UInt32) -> Document? { header.pointee.documents.address(Int(slot))?.pointee }
  @inline(__always) func record(_ slot: UInt32) -> DocumentRecord? { document(slot)?.block.map(DocumentRecord.init) }
  @inline(__always) func key(_ slot: UInt32) -> RawBytes { record(slot)?.key ?? RawBytes(start: nil, count: 0) }

  /// For milliseconds since 1970. It is neither of the special `ValueKey`s.
  @inline(__always) static func expiryKey(_ time: Int64) -> UInt64 { UInt64(max(time, 0)) &+ 2 }

  /// Lets the cache misses of several documents overlap.
  func prefetch(_ slots: ArraySlice<UInt32>, withRecords: Bool) {
    for slot in slots { tern_prefetch(header.pointee.documents.address(Int(slot))) }
    if withRecords { for slot in slots { tern_prefetch(document(slot)?.block) } }
  }

  func slot(of key: RawBytes, hash: UInt32) -> UInt32? {
    header.pointee.slots.find(hash) { record($0)?.key.isEqual(to: key) == true }
  }

  /// In ascending order.
  var allSlots: [UInt32] {
    var slots: [UInt32] = []
    slots.reserveCapacity(count)
    let width: Int = PagedArray<Document>.pageCount
    for first in stride(from: 0, through: header.pointee.slots.last, by: width) {
      guard let page: UnsafePointer<Document> = header.pointee.documents.address(first) else { continue }
      for i in 0..<width where page[i].block != nil { slots.append(UInt32(truncatingIfNeeded: first &+ i)) }
    }
    return slots
  }

  // MARK: freeing

  private static let sharedParts: Int = 11

  /// The cursor is the number of a part in 20 bits, and the part's own cursor in 44.
  static func free(_ block: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    let root: SearchRoot = SearchRoot(block)
    let parts: Int = sharedParts + 4 * root.header.pointee.fieldCount
    var (part, done, left): (Int, Int, Int) = (Int((cursor ?? 0) >> 44), Int((cursor ?? 0) & (1 << 44 - 1)), steps)
    while part < parts, left > 0 { if root.discard(part, &done, &left, heap) { (part, done) = (part + 1, 0) } }
    cursor = part < parts ? UInt64(part << 44 | done) : nil
    if cursor == nil { heap.discard(block) }
    return steps - left
  }

  /// Returns whether the part is gone.
  @_optimize(none)
  private func discard(_ part: Int, _ done: inout Int, _ steps: inout Int, _ heap: ValueHeap) -> Bool {
    let header: Header = header.pointee
    let tree: ByteTree
    switch part {
    case 0, 1: return [header.slots, header.terms.numbers][part].heads.discard(from: &done, steps: &steps, heap)
    case 2, 3: return [header.slots, header.terms.numbers][part - 2].links.discard(from: &done, steps: &steps, heap)
    case 4: return header.expiries.values.discard(from: &done, steps: &steps, heap)
    case 5: return header.scores.discard(from: &done, steps: &steps, heap)
    case 6: return header.documents.discard(from: &done, steps: &steps, heap) { $1 -= Self.discard($0, heap) }
    case 7: return header.terms.terms.discard(from: &done, steps: &steps, heap) { $1 -= Self.discard($0, heap) }
    case 8: tree = header.terms.order
    case 9: tree = header.oversized.entries
    case 10: tree = header.expiries.order
    default:
      let (number, piece): (Int, Int) = (part - Self.sharedParts).quotientAndRemainder(dividingBy: 4)
      let field: Field = fields[number]
      if piece == 0 { return field.vectors.discard(from: &done, steps: &steps, heap) }
      if piece == 1 { return field.column.values.discard(from: &done, steps: &steps, heap) }
      tree = piece == 2 ? field.column.order : field.sorted.entries
    }
    tree.discard(from: &done, steps: &steps, heap)
    return done == tree.count
  }

  private static func discard(_ documents: UnsafeBufferPointer<Document>, _ heap: ValueHeap) -> Int {
    for document in documents { document.block.map(heap.discard) }
    return documents.count
  }

  private static func discard(_ terms: UnsafeBufferPointer<TermTable.Term>, _ heap: ValueHeap) -> Int {
    terms.reduce(0) { $0 + $1.discard(heap) }
  }
}
