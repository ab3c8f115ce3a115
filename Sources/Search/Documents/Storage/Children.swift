/// Visits the elements of an array or the members of an object, in any layout; also the parts of a large string. A
/// scalar has none.
struct Children {
  /// The rest of the text, or of the current leaf.
  private var cursor: Bytes
  private var end: Bytes
  private let large: LargeValue?
  private let isObject: Bool
  /// Of the child that `next` has returned.
  private(set) var position: Int = -1
  /// The same for a member: its name, as a string.
  private(set) var name: JSONView

  init(_ value: JSONView, from first: Int = 0) {
    if let large: LargeValue = value.large {
      self.init(large, from: large.fields.opener == .quote ? large.fields.count : first)
    } else {
      self.init(text: value)
      while position + 1 < first, next() != nil {}
    }
  }

  private init(text: JSONView) {
    (cursor, end) = (text.start + 1, text.start.pointee.isOpener ? text.end - 1 : text.start)
    (large, isObject, name) = (nil, text.start.pointee == .openBrace, text)
  }

  init(_ large: LargeValue, from first: Int = 0) {
    cursor = Bytes(large.block.assumingMemoryBound(to: UInt8.self))
    end = cursor
    self.large = large
    isObject = large.isObject
    position = first - 1
    name = JSONView(cursor, 0)
  }

  mutating func next() -> JSONView? {
    if let large {
      if cursor == end {
        guard position &+ 1 < large.fields.count, let items: ItemNode = large.fields.items else { return nil }
        (cursor, end) = items.seek(position &+ 1)
      }
      let item: JSONView = ItemNode.item(cursor)
      (cursor, position) = (item.end, position &+ 1)
      guard isObject else { return item }
      name = LargeValue.name(of: item)
      return JSONView(name.end + 1, to: item.end)
    }
    guard cursor < end else { return nil }
    if isObject {
      name = JSONView(cursor, to: Scan.string(cursor, end))
      cursor = name.end + 1
    }
    let value: JSONView = JSONView(cursor, to: Scan.value(cursor, end))
    (cursor, position) = (value.end + 1, position &+ 1)
    return value
  }
}

/// Prints a value in pieces, so that a long text needs no buffer.
struct TextPieces {
  private var first: JSONView?
  private var open: [(children: Children, opener: UInt8)] = []

  init(_ value: JSONView) { first = value }

  /// About 16 KB; nil at the end.
  mutating func next() -> [UInt8]? {
    var piece: [UInt8] = []
    append(to: &piece, until: 16 << 10)
    return piece.isEmpty ? nil : piece
  }

  mutating func append(to text: inout [UInt8], until count: Int) {
    if let value: JSONView = first.take() { begin(value, &text) }
    while text.count < count, var (children, opener) = open.popLast() {
      var large: JSONView?
      while large == nil, text.count < count {
        guard let child: JSONView = children.next() else {
          text.append(opener.closer)
          opener = 0
          break
        }
        if children.position > 0, opener != .quote { text.append(.comma) }
        if opener == .openBrace { text += JSONView(children.name.start, to: child.start).bytes }
        if child.large == nil { text += child.bytes } else { large = child }
      }
      if opener != 0 { open.append((children, opener)) }
      if let large { begin(large, &text) }
    }
  }

  private mutating func begin(_ value: JSONView, _ text: inout [UInt8]) {
    guard let large: LargeValue = value.large else {
      text += value.bytes
      return
    }
    text.append(large.fields.opener)
    open.append((Children(large), large.fields.opener))
  }
}
