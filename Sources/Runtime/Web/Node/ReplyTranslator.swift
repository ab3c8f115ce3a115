internal import TernEngine

/// Translates the node's replies to JSON while they arrive, so that its memory is bounded whatever a command returns.
///
/// Strings are cut after `stringBytesMax` bytes. When the text has reached `textBytesMax`, the remaining elements of
/// arrays and maps are only counted: `{"omitted": 7}`.
struct ReplyTranslator: ReplyReader {
  struct Limits: Sendable {
    var stringBytesMax = 256 << 10
    var textBytesMax = 4 << 20
    var depthMax = 128
  }

  /// An element of the result.
  enum Element: Sendable {
    case reply
    /// No command was sent for it.
    case fixed(JSON)
    /// The reply to a command that prepares the connection. An error ends the exchange.
    case preparation

    var isReply: Bool { if case .reply = self { true } else { false } }
  }

  /// The node refused a command that prepares the connection.
  struct Refusal: Error { var text: String }
  struct Malformed: Error { var text: String }

  private struct Frame {
    enum Kind { case elements, array, map }
    var kind: Kind
    var left: Int
    var index = 0
    var shown = 0
    var omitted = 0
    /// Nothing in it is written.
    var isHidden: Bool
    /// The present key of a map was omitted, and so is its value.
    var isKeyOmitted = false
  }

  private struct PendingString {
    enum Kind { case bulk, verbatim, error }
    var kind: Kind
    var count: Int
    var received = 0
    var kept: [UInt8] = []
    var isHidden: Bool
  }

  /// An array with the elements.
  private(set) var json: [UInt8] = [UInt8(ascii: "[")]
  private let limits: Limits
  private let elements: [Element]
  private var line: [UInt8] = []
  private var string: PendingString?
  private var frames: [Frame]

  init(_ elements: [Element], limits: Limits = Limits()) {
    self.elements = elements
    self.limits = limits
    frames = [Frame(kind: .elements, left: elements.count, isHidden: false)]
    writeFixed()
  }

  mutating func take(_ bytes: UnsafeRawBufferPointer) throws -> Bool {
    var offset = 0
    while offset < bytes.count, !frames.isEmpty {
      if string != nil {
        offset += takeString(UnsafeRawBufferPointer(rebasing: bytes[offset...]))
      } else if let end = bytes[offset...].firstIndex(of: UInt8(ascii: "\n")) {
        line += bytes[offset..<end]
        offset = end + 1
        if line.last == UInt8(ascii: "\r") { line.removeLast() }
        try takeLine()
        line.removeAll(keepingCapacity: true)
      } else {
        line += bytes[offset...]
        guard line.count <= 1 << 20 else { throw Malformed(text: "a line of more than 1 MB") }
        break
      }
    }
    return frames.isEmpty
  }

  // MARK: reading

  private mutating func takeLine() throws {
    guard let type = line.first else { throw Malformed(text: "an empty line") }
    let rest = line.dropFirst()
    switch type {
    case UInt8(ascii: "+"):
      write { JSON.object([.init(name: "status", value: .string(Self.text(rest)))]).write(to: &$0) }
    case UInt8(ascii: "-"):
      if case .preparation? = currentElement { throw Refusal(text: Self.text(rest)) }
      write { JSON.object([.init(name: "error", value: .string(Self.text(rest)))]).write(to: &$0) }
    case UInt8(ascii: ":"), UInt8(ascii: "("): write { Self.write(integer: rest, to: &$0) }
    case UInt8(ascii: ","):
      write { JSON.object([.init(name: "double", value: .string(Self.text(rest)))]).write(to: &$0) }
    case UInt8(ascii: "#"): write { JSON.bool(rest.first == UInt8(ascii: "t")).write(to: &$0) }
    case UInt8(ascii: "_"): write { JSON.null.write(to: &$0) }
    case UInt8(ascii: "$"): try beginString(.bulk, rest)
    case UInt8(ascii: "="): try beginString(.verbatim, rest)
    case UInt8(ascii: "!"): try beginString(.error, rest)
    case UInt8(ascii: "*"), UInt8(ascii: "~"), UInt8(ascii: ">"): try begin(.array, rest)
    case UInt8(ascii: "%"): try begin(.map, rest)
    default: throw Malformed(text: "unknown type '\(printable([type]))'")
    }
  }

  private static func text(_ bytes: some Collection<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }

  private static func write(integer digits: ArraySlice<UInt8>, to json: inout [UInt8]) {
    // JavaScript's numbers are exact up to 2^53.
    if let value = Int64(String(decoding: digits, as: UTF8.self)), value.magnitude <= 1 << 53 {
      json += digits
    } else {
      json += "{\"int\":\"".utf8
      json += digits
      json += "\"}".utf8
    }
  }

  /// Nil for -1.
  private func count(_ digits: ArraySlice<UInt8>) throws -> Int? {
    guard let count = Int(Self.text(digits)), count >= -1 else {
      throw Malformed(text: "invalid length '\(printable(digits))'")
    }
    return count < 0 ? nil : count
  }

  private mutating func beginString(_ kind: PendingString.Kind, _ digits: ArraySlice<UInt8>) throws {
    guard let count = try count(digits) else { return write { JSON.null.write(to: &$0) } }
    string = PendingString(kind: kind, count: count, isHidden: !beginValue())
  }

  private mutating func begin(_ kind: Frame.Kind, _ digits: ArraySlice<UInt8>) throws {
    guard let count = try count(digits) else { return write { JSON.null.write(to: &$0) } }
    guard frames.count < limits.depthMax else { throw Malformed(text: "too many levels") }
    let isShown = beginValue()
    if isShown { json += (kind == .map ? "{\"map\":[" : "[").utf8 }
    frames.append(
      Frame(
        kind: kind, left: kind == .map ? count.multipliedReportingOverflow(by: 2).partialValue : count,
        isHidden: !isShown))
    if count == 0 { endFrame() }
  }

  /// Returns how many bytes belong to the string, with the line end after it.
  private mutating func takeString(_ bytes: UnsafeRawBufferPointer) -> Int {
    guard var pending = string else { return 0 }
    string = nil
    let count = min(bytes.count, pending.count + 2 - pending.received)
    if !pending.isHidden {
      let room = min(pending.count, limits.stringBytesMax + 4) - pending.kept.count
      if room > 0 { pending.kept += bytes.prefix(min(room, count)) }
    }
    pending.received += count
    if pending.received == pending.count + 2 { end(pending) } else { string = pending }
    return count
  }

  private mutating func end(_ string: PendingString) {
    if !string.isHidden {
      // Its first four bytes are the format: `txt:`.
      let skipped = string.kind == .verbatim ? 4 : 0
      let kept = string.kept.dropFirst(skipped).prefix(limits.stringBytesMax)
      let total = max(0, string.count - skipped)
      if string.kind == .error {
        JSON.object([.init(name: "error", value: .string(Self.text(kept)))]).write(to: &json)
      } else if total > kept.count {
        json += "{\"cut\":\(total),\"b64\":\"".utf8
        Base64.write(kept, to: &json)
        json += "\"}".utf8
      } else {
        Self.write(kept, to: &json)
      }
    }
    endValue()
  }

  /// A string if the bytes are UTF-8, otherwise `{"b64": "…"}`.
  static func write(_ bytes: ArraySlice<UInt8>, to json: inout [UInt8]) {
    if let text = String(validating: bytes, as: UTF8.self) { return JSON.write(text, to: &json) }
    json += "{\"b64\":\"".utf8
    Base64.write(bytes, to: &json)
    json += "\"}".utf8
  }

  // MARK: writing

  private mutating func write(_ body: (inout [UInt8]) -> Void) {
    if beginValue() { body(&json) }
    endValue()
  }

  private var currentElement: Element? {
    guard frames.count == 1, frames[0].index < elements.count else { return nil }
    return elements[frames[0].index]
  }

  /// Writes what stands before a value. Returns whether the value is to be written.
  private mutating func beginValue() -> Bool {
    guard let top = frames.indices.last, !frames[top].isHidden else { return false }
    let isFull = json.count >= limits.textBytesMax
    switch frames[top].kind {
    case .elements:
      if case .preparation? = currentElement { return false }
      separate(top)
      if isFull { json += "{\"omitted\":1}".utf8 }
      return !isFull
    case .array:
      if isFull { frames[top].omitted += 1 } else { separate(top) }
      return !isFull
    case .map where frames[top].index % 2 == 0:
      frames[top].isKeyOmitted = isFull
      if isFull {
        frames[top].omitted += 1
      } else {
        separate(top)
        json.append(UInt8(ascii: "["))
      }
      return !isFull
    case .map:
      guard !frames[top].isKeyOmitted else { return false }
      json.append(UInt8(ascii: ","))
      return true
    }
  }

  private mutating func separate(_ frame: Int) {
    if frames[frame].shown > 0 { json.append(UInt8(ascii: ",")) }
    frames[frame].shown += 1
  }

  private mutating func endValue() {
    guard let top = frames.indices.last else { return }
    let frame = frames[top]
    if frame.kind == .map, frame.index % 2 == 1, !frame.isHidden, !frame.isKeyOmitted { json.append(UInt8(ascii: "]")) }
    frames[top].index += 1
    frames[top].left -= 1
    if frame.kind == .elements { writeFixed() } else if frame.left == 1 { endFrame() }
  }

  private mutating func endFrame() {
    guard let frame = frames.popLast() else { return }
    if !frame.isHidden {
      if frame.omitted > 0 { json += "\(frame.shown > 0 ? "," : ""){\"omitted\":\(frame.omitted)}".utf8 }
      json += (frame.kind == .map ? "]}" : "]").utf8
    }
    endValue()
  }

  /// Writes the elements up to the next one that has a reply. After the last element the array is complete.
  private mutating func writeFixed() {
    while case .fixed(let value)? = currentElement {
      separate(0)
      value.write(to: &json)
      frames[0].index += 1
      frames[0].left -= 1
    }
    guard frames[0].left == 0 else { return }
    frames.removeAll()
    json.append(UInt8(ascii: "]"))
  }
}
