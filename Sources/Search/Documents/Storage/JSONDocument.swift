internal import TernEngine

/// The value of a key. Its root has a stored value (`DocumentEditor`), and zeros up to the block's end. So a small
/// document is one block of canonical text: writing it is one pass that checks it, and reading it is one copy.
///
/// Files have RedisJSON's version 3: one string with the text.
enum JSONDocument: DataType {
  static var name: StaticString { "ReJSON-RL" }
  static var version: Int { 3 }
  static var summaryCommand: String { "JSON.GET" }

  /// The text must fit into one argument, as which a rewritten log and a mirror have it.
  static var textBytesMax: Int { 512 << 20 }
  static var tooLarge: CommandError { CommandError("ERR the document would be larger than 512 MB") }

  static func view(_ root: ValueBlock) -> JSONView {
    let start: Bytes = Bytes((root + ValueHeap.rootHeaderBytes).assumingMemoryBound(to: UInt8.self))
    let room: Int = ValueHeap.byteCount(root) &- ValueHeap.rootHeaderBytes
    return JSONView(start, room &- Scan.word(start + (room &- 8)).leadingZeroBitCount &>> 3)
  }

  /// A new root with a stored value.
  static func root(_ stored: JSONView, in heap: ValueHeap) -> ValueBlock {
    let root: ValueBlock = heap.allocateRoot(of: Self.self, stored.count, isZeroed: false)
    (root + (ValueHeap.byteCount(root) &- 8)).storeBytes(of: 0, as: UInt64.self)
    (root + ValueHeap.rootHeaderBytes).copyMemory(from: stored.start, byteCount: stored.count)
    return root
  }

  /// Replaces or creates a whole document.
  static func root(text: JSONView, replacing old: ValueBlock?, in heap: ValueHeap) -> ValueBlock {
    if let old {
      DocumentHeap(base: heap).discard(view(old))
      heap.discard(old)
    }
    if text.count <= LargeValue.inlineBytesMax { return root(text, in: heap) }
    return DocumentEditor(heap).stored(text).withView { root($0, in: heap) }
  }

  static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    var taken: Int = 1
    if let large: LargeValue = view(root).large {
      taken = LargeValue.free(large.block, in: heap, from: &cursor, steps: steps)
    } else {
      cursor = nil
    }
    if cursor == nil { heap.discard(root) }
    return taken
  }

  static func copy(_ root: ValueBlock, in heap: ValueHeap) -> ValueBlock {
    let copy: ValueBlock = heap.copy(root)
    if view(copy).large != nil { LargeValue.copy(at: copy + ValueHeap.rootHeaderBytes + 1, in: heap) }
    return copy
  }

  static func byteCount(_ root: ValueBlock) -> Int {
    ValueHeap.byteCount(root) + (view(root).large == nil ? 0 : byteCount(of: view(root)))
  }

  /// An estimate, which counts the slots of the top level only.
  static func byteCount(of value: JSONView) -> Int {
    guard let large: LargeValue = value.large else { return value.count }
    return 64 + large.textByteCount * 17 / 16 + (large.isObject ? 30 * large.fields.count : 0)
  }

  static func items(_ root: ValueBlock) -> any IteratorProtocol<ValueItem> {
    Items(count: view(root).textByteCount, pieces: TextPieces(view(root)))
  }

  static func loader(in heap: ValueHeap) -> any ValueLoader { Loader(heap: heap) }

  static func commands(_ root: ValueBlock, _ body: (StaticString, [[UInt8]]) -> Void) {
    body("JSON.SET", [[UInt8(ascii: "$")], view(root).text])
  }

  private struct Items: IteratorProtocol {
    /// nil after the first item.
    var count: Int?
    var pieces: TextPieces

    mutating func next() -> ValueItem? {
      if let count: Int = count.take() { return .string(count: count) }
      return pieces.next().map(ValueItem.piece)
    }
  }

  private struct Loader: ValueLoader {
    let heap: ValueHeap
    var count: Int?
    var text: [UInt8] = []

    mutating func append(_ item: ValueItem) -> Bool {
      switch item {
      case .string(let bytes) where count == nil && bytes <= textBytesMax: count = bytes
      case .piece(let bytes) where text.count + bytes.count <= count ?? -1:
        if text.isEmpty { text = bytes } else { text += bytes }
      default: return false
      }
      return true
    }

    mutating func finish() -> ValueBlock? {
      guard text.count == count else { return nil }
      return text.withUnsafeBytes { JSONView.with(text: $0) { root(text: $0, replacing: nil, in: heap) } }
    }

    mutating func discard() {}
  }
}
