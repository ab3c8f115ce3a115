/// Finds the end and the parts of a reply without interpreting it.
package enum Frame {
  /// How many bytes the reply at `start` has; nil if it is incomplete.
  package static func length(_ bytes: [UInt8], _ start: Int) -> Int? {
    guard let header = header(bytes, start) else { return nil }
    switch bytes[start] {
    case UInt8(ascii: "$"), UInt8(ascii: "="), UInt8(ascii: "!"):
      let end = header.number < 0 ? header.end : header.end + header.number + 2
      return end <= bytes.count ? end - start : nil
    default:
      var position = header.end
      for _ in 0..<header.parts {
        guard let length = length(bytes, position) else { return nil }
        position += length
      }
      return position - start
    }
  }

  /// The elements of an aggregate as bytes; nil for other replies.
  package static func elements(_ bytes: [UInt8]) -> [[UInt8]]? {
    guard let header = header(bytes, 0), header.isAggregate, header.number >= 0 else { return nil }
    var elements: [[UInt8]] = []
    var position = header.end
    for _ in 0..<header.parts {
      guard let length = length(bytes, position) else { return nil }
      elements.append(Array(bytes[position..<position + length]))
      position += length
    }
    return elements
  }

  /// The complete replies that follow each other in `bytes`.
  package static func split(_ bytes: [UInt8]) -> [[UInt8]] {
    var frames: [[UInt8]] = []
    var position = 0
    while let length = length(bytes, position) {
      frames.append(Array(bytes[position..<position + length]))
      position += length
    }
    return frames
  }

  private static func header(_ bytes: [UInt8], _ start: Int) -> (number: Int, parts: Int, end: Int, isAggregate: Bool)?
  {
    guard start < bytes.count, let newline = bytes[start...].firstIndex(of: 10), newline > start + 1 else { return nil }
    let number = Int(String(decoding: bytes[(start + 1)..<(newline - 1)], as: UTF8.self)) ?? 0
    switch bytes[start] {
    case UInt8(ascii: "*"), UInt8(ascii: "~"), UInt8(ascii: ">"): return (number, max(0, number), newline + 1, true)
    case UInt8(ascii: "%"): return (number, max(0, number) * 2, newline + 1, true)
    // Attributes belong to the reply that follows them.
    case UInt8(ascii: "|"): return (number, max(0, number) * 2 + 1, newline + 1, false)
    default: return (number, 0, newline + 1, false)
    }
  }
}
