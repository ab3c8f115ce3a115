internal import TernEngine

/// Writes the compact binary format of batches and their answers. An integer is zigzag-encoded and then written as
/// LEB128. A byte string follows its length. An optional value follows a flag that says whether it is present.
struct PackedWriter {
  var bytes: [UInt8] = []

  mutating func add(_ number: Int) {
    var rest = UInt(bitPattern: number &<< 1 ^ number >> 63)
    while rest >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(rest))
  }

  mutating func add(_ string: [UInt8]) {
    add(string.count)
    if !string.isEmpty { bytes += string }
  }

  mutating func add(optional number: Int64?) {
    add(number == nil ? 0 : 1)
    if let number { add(Int(number)) }
  }
}

/// Reads the format that `PackedWriter` writes. The bytes may come from any client, so malformed input throws an error
/// and never traps.
struct PackedReader {
  private let source: [UInt8]
  private var position: Int = 0

  init(_ bytes: [UInt8]) { source = bytes }

  var isAtEnd: Bool { position == source.count }
  var malformed: CommandError {
    CommandError("ERR the batch of \(CommitCommand.name) is malformed at byte \(position)")
  }

  mutating func integer() throws(CommandError) -> Int {
    var bits: UInt = 0
    var shift: UInt = 0
    while position < source.count, shift < 64 {
      let byte: UInt8 = source[position]
      position += 1
      bits |= UInt(byte & 0x7F) &<< shift
      shift += 7
      if byte < 0x80 { return Int(bits >> 1) ^ -Int(bits & 1) }
    }
    throw malformed
  }

  mutating func flag() throws(CommandError) -> Bool { try integer() != 0 }
  mutating func optional() throws(CommandError) -> Int64? { try flag() ? Int64(integer()) : nil }

  /// Reads the number of items that follow. Each item takes at least one byte, so a number above the remaining bytes is
  /// malformed.
  mutating func count() throws(CommandError) -> Int {
    let count: Int = try integer()
    guard count >= 0, count <= source.count - position else { throw malformed }
    return count
  }

  mutating func bytes() throws(CommandError) -> Bytes {
    let count: Int = try count()
    position += count
    return Bytes(count == 0 ? [] : Array(source[position - count..<position]))
  }

  mutating func list<Item>(_ read: (inout PackedReader) throws(CommandError) -> Item) throws(CommandError) -> [Item] {
    var items: [Item] = []
    for _ in 0..<(try count()) { items.append(try read(&self)) }
    return items
  }
}
