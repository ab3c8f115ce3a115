/// Builds a long text from short pieces, several times as fast as `String` does.
package struct TextBuilder {
  /// The first `count` bytes are used, and the rest is room.
  private var storage: [UInt8] = []
  private var count: Int = 0

  package init() {}

  package init(capacity: Int) { storage.grow(keeping: 0, roomFor: capacity) }

  package var isEmpty: Bool { count == 0 }
  /// Invalid UTF-8 is replaced.
  package var text: String {
    storage.withUnsafeBytes { String(decoding: UnsafeRawBufferPointer(rebasing: $0[..<count]), as: UTF8.self) }
  }

  /// - Parameter write: gets room for `bytesMax` bytes, and returns how many it has written
  @inline(__always)
  private mutating func append(atMost bytesMax: Int, _ write: (UnsafeMutableRawPointer) -> Int) {
    if storage.count - count < bytesMax { storage.grow(keeping: count, roomFor: bytesMax) }
    let start: Int = count
    count += storage.withUnsafeMutableBytes { room in room.baseAddress.map { write($0 + start) } ?? 0 }
  }

  package mutating func append(_ bytes: UnsafeRawBufferPointer) {
    append(atMost: bytes.count) { room in
      UnsafeMutableRawBufferPointer(start: room, count: bytes.count).copyMemory(from: bytes)
      return bytes.count
    }
  }

  @inline(__always)
  private static func write(_ text: String, to room: UnsafeMutableRawPointer) -> Int {
    var text: String = text
    return text.withUTF8 { bytes in
      UnsafeMutableRawBufferPointer(start: room, count: bytes.count).copyMemory(from: UnsafeRawBufferPointer(bytes))
      return bytes.count
    }
  }

  package mutating func append(_ text: String) { append(atMost: text.utf8.count) { Self.write(text, to: $0) } }

  /// Adds `name:value` and CRLF.
  ///
  /// - Parameter value: gets room for `bytesMax` bytes, and returns how many it has written
  @inline(__always)
  private mutating func appendField(_ name: String, atMost bytesMax: Int, _ value: (UnsafeMutableRawPointer) -> Int) {
    append(atMost: name.utf8.count + bytesMax + 3) { room in
      var count: Int = Self.write(name, to: room)
      room.storeBytes(of: UInt8(ascii: ":"), toByteOffset: count, as: UInt8.self)
      count &+= 1 &+ value(room + (count &+ 1))
      room.storeBytes(of: UInt16(0x0d0a).bigEndian, toByteOffset: count, as: UInt16.self)
      return count &+ 2
    }
  }

  @inline(never)
  package mutating func appendField(_ name: String, _ value: String) {
    appendField(name, atMost: value.utf8.count) { room in
      let written = UnsafeMutableRawBufferPointer(start: room, count: Self.write(value, to: room))
      // A line break in a host's or a file's name would begin another field.
      for index in written.indices where written[index] == 10 || written[index] == 13 { written[index] = 32 }
      return written.count
    }
  }

  @inline(never)
  package mutating func appendField(_ name: String, _ value: Int64) {
    appendField(name, atMost: 20) { Decimal.write(value, to: $0) }
  }

  package mutating func append(_ number: Int64) { append(atMost: 20) { Decimal.write(number, to: $0) } }

  /// A label, followed by its value.
  @inline(never)
  package mutating func append(_ label: String, _ value: String) {
    append(label)
    append(value)
  }

  @inline(never)
  package mutating func append(_ label: String, _ value: Int64) {
    append(label)
    append(value)
  }

  package mutating func append(_ label: String, _ value: Int) { append(label, Int64(value)) }
}
