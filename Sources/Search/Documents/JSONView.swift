internal import CTern
package import TernEngine

/// A borrowed JSON value. It is valid until its document changes; in a snapshot, any thread may read it.
package struct JSONView {
  package enum Kind: Sendable { case null, boolean, number, string, array, object }

  /// Canonical text, or a reference to a `LargeValue`.
  let start: Bytes
  let count: Int

  init(_ start: Bytes, _ count: Int) { (self.start, self.count) = (start, count) }
  init(_ start: Bytes, to end: Bytes) { self.init(start, end - start) }

  /// nil for a key of another type.
  package static func document(_ entry: Entry) -> JSONView? {
    entry.value(of: JSONDocument.self).map(JSONDocument.view)
  }

  /// Parses any text; nil if it is not JSON. The view is valid while `body` runs.
  package static func with<R>(text: UnsafeRawBufferPointer, _ body: (JSONView) -> R) -> R? {
    var result: R?
    try? JSONParser.parse(text) { value, _ in result = body(value) }
    return result
  }

  var end: Bytes { start + count }
  var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: count) }

  var large: LargeValue? {
    start.pointee == LargeValue.mark
      ? LargeValue(block: UnsafeRawPointer(start + 1).loadUnaligned(as: ValueBlock.self)) : nil
  }

  func hasSameText(_ other: JSONView) -> Bool { count == other.count && tern_memcmp(start, other.start, count) == 0 }

  package var kind: Kind {
    switch large?.fields.opener ?? start.pointee {
    case .quote: .string
    case .openBracket: .array
    case .openBrace: .object
    case UInt8(ascii: "n"): .null
    case UInt8(ascii: "t"), UInt8(ascii: "f"): .boolean
    default: .number
    }
  }

  // MARK: scalars

  package var boolean: Bool? { kind == .boolean ? start.pointee == UInt8(ascii: "t") : nil }
  package var number: Double? { start.pointee.isDigit || start.pointee == .minus ? NumberText(start, end).double : nil }
  var exactNumber: JSONNumber? { kind == .number ? NumberText(start, end).value : nil }

  /// Passes the content of a string, without escapes. Does nothing for other kinds.
  package func withString(_ body: (UnsafeRawBufferPointer) -> Void) {
    guard start.pointee == .quote else { return kind == .string ? text.withView { $0.withString(body) } : () }
    if !tern_contains_byte(start, .backslash, count) { return body(JSONView(start + 1, to: end - 1).bytes) }
    JSONString.unescaped(start + 1, end - 1).withUnsafeBytes(body)
  }

  var stringByteCount: Int {
    if let large { return large.fields.stringBytes }
    var count: Int = 0
    withString { count = $0.count }
    return count
  }

  // MARK: children

  /// Visits the elements of an array until `body` returns false. Does nothing for other kinds.
  package func forEachElement(_ body: (JSONView) -> Bool) {
    guard kind == .array else { return }
    var children: Children = Children(self)
    while let element: JSONView = children.next(), body(element) {}
  }

  /// Of an array or an object.
  var childCount: Int {
    if let large { return large.fields.count }
    var children: Children = Children(self)
    while children.next() != nil {}
    return children.position + 1
  }

  func child(at position: Int) -> JSONView? {
    var children: Children = Children(self, from: position)
    return children.next()
  }

  /// `name` is canonical text. nil also if this is not an object.
  func member(_ name: JSONView) -> (position: Int, value: JSONView)? {
    guard start.pointee == .openBrace else { return kind == .object ? large?.member(name) : nil }
    var (next, position): (Bytes, Int) = (start + 1, 0)
    while next + 1 < end {
      let colon: Bytes = Scan.string(next, end)
      let after: Bytes = Scan.value(colon + 1, end)
      if colon - next == name.count, next[1] == name.start[1], JSONView(next, to: colon).hasSameText(name) {
        return (position, JSONView(colon + 1, to: after))
      }
      (next, position) = (after + 1, position &+ 1)
    }
    return nil
  }

  /// The order of members does not matter.
  ///
  /// - Parameter isStrict: whether an integer differs from the float of the same value
  func equals(_ other: JSONView, isStrict: Bool) -> Bool {
    // A loop, since filters call this deep in the stack.
    var (pair, pending): ((JSONView, JSONView)?, [(JSONView, JSONView)]) = ((self, other), [])
    while let (a, b) = pair {
      guard a.kind == b.kind else { return false }
      if a.kind == .array || a.kind == .object {
        guard a.childCount == b.childCount else { return false }
        var (mine, theirs): (Children, Children) = (Children(a), Children(b))
        while let child: JSONView = mine.next(), let next: JSONView = theirs.next() {
          guard
            let partner: JSONView = a.kind == .array || mine.name.hasSameText(theirs.name)
              ? next : b.member(mine.name)?.value
          else { return false }
          if !child.hasSameText(partner) { pending.append((child, partner)) }
        }
      } else if !isStrict, let x: JSONNumber = a.exactNumber, let y: JSONNumber = b.exactNumber {
        if x.isLess(than: y) || y.isLess(than: x) { return false }
      } else if !a.hasSameText(b) {
        guard a.large != nil || b.large != nil, a.textByteCount == b.textByteCount, a.text == b.text else {
          return false
        }
      }
      pair = pending.popLast()
    }
    return true
  }

  // MARK: text

  /// The exact length of the text, in O(1).
  package var textByteCount: Int { large?.textByteCount ?? count }

  var text: [UInt8] {
    var text: [UInt8] = []
    text.reserveCapacity(textByteCount)
    appendText(to: &text)
    return text
  }

  /// Appends what JSON.GET prints.
  package func appendText(to text: inout [UInt8]) {
    guard large != nil else {
      text += bytes
      return
    }
    var pieces: TextPieces = TextPieces(self)
    pieces.append(to: &text, until: .max)
  }

  /// Writes what JSON.GET prints, as one bulk string.
  package func writeBulk(to reply: ReplyBuffer) {
    if large == nil { reply.bulk(start, count) } else { writeBulk(to: reply, isInArray: false) }
  }

  func writeBulk(to reply: ReplyBuffer, isInArray: Bool) {
    withUnsafeTemporaryAllocation(byteCount: 24, alignment: 1) { digits in
      guard let base: UnsafeMutableRawPointer = digits.baseAddress else { return }
      reply.raw("$")
      reply.raw(
        UnsafeRawBufferPointer(start: base, count: Decimal.write(Int64(textByteCount + (isInArray ? 2 : 0)), to: base)))
    }
    reply.raw(isInArray ? "\r\n[" as StaticString : "\r\n")
    if large == nil {
      reply.raw(bytes)
    } else {
      var pieces: TextPieces = TextPieces(self)
      while !reply.isMuted, let piece: [UInt8] = pieces.next() { piece.withUnsafeBytes { reply.raw($0) } }
    }
    reply.raw(isInArray ? "]\r\n" as StaticString : "\r\n")
  }
}

extension [UInt8] {
  /// The bytes as a value, which is valid while `body` runs.
  func withView<R>(_ body: (JSONView) -> R) -> R {
    withUnsafeBufferPointer { body(JSONView($0.baseAddress ?? ("" as StaticString).utf8Start, $0.count)) }
  }
}
