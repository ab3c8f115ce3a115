/// Parses requests (arrays of bulk strings) into views of their arguments.
///
/// Source: https://redis.io/docs/latest/develop/reference/protocol-spec/#sending-commands-to-a-redis-server; limits and
/// error texts are those of redis-server 7.0.
package enum RequestParser {
  package struct Limits: Sendable {
    var arguments: Int
    var bulkBytes: Int
    package static func authenticated(bulkBytes: Int) -> Limits {
      Limits(arguments: Int(Int32.max), bulkBytes: bulkBytes)
    }
    /// Before AUTH, so that a stranger cannot make the server hold much.
    static let unauthenticated = Limits(arguments: 10, bulkBytes: 16384)
  }

  package static let inlineBytesMax = 64 << 10
  /// The arguments do not fit the room that was given.
  static let noRoom = -2
  /// Not whole yet, malformed, or over a limit: `PartialRequest` finds out which.
  static let irregular = -1

  /// Parses one request at `start`. `next` is the position after it, or one of the codes above; `count` may be 0 for an
  /// empty array.
  @inline(__always)
  package static func parse(
    _ base: UnsafeRawPointer, _ start: Int, _ end: Int, into arguments: UnsafeMutablePointer<ArgumentView>,
    capacity: Int, limits: Limits
  ) -> (next: Int, count: Int) {
    var position = start
    guard let count = header(UInt8(ascii: "*"), base, &position, end) else { return (irregular, 0) }
    if count > capacity { return (count <= Round.argumentsMax ? noRoom : irregular, 0) }
    if count > limits.arguments { return (irregular, 0) }
    var i = 0
    while i < count {
      guard let bytes = header(UInt8(ascii: "$"), base, &position, end), bytes <= limits.bulkBytes,
        end &- position >= bytes &+ 2
      else {
        return (irregular, 0)
      }
      arguments[i] = ArgumentView(base + position, bytes)
      position &+= bytes &+ 2
      i &+= 1
    }
    return (position, count)
  }

  /// Parses a type's letter, and digits up to CRLF without sign or leading zero, and moves `position` after the CRLF.
  /// Returns nil if that is not there, or incomplete.
  @inline(__always)
  private static func header(_ type: UInt8, _ base: UnsafeRawPointer, _ position: inout Int, _ end: Int) -> Int? {
    // Nearly all have one or two digits, which are read with a single load: they remain when the letter, zeros and CRLF
    // are subtracted.
    if end &- position >= 8 {
      let word = load8(base, position)
      let one = UInt32(truncatingIfNeeded: word) &- (0x0a0d_3000 | UInt32(type))
      let first = one &>> 8 | one &<< 24
      if first <= 9 {
        position &+= 4
        return Int(first)
      }
      let two = (word & 0xff_ffff_ffff) &- (0x0a_0d30_3000 | UInt64(type))
      let tens = two &>> 8 & 0xff
      if two & 0xff == 0, tens &- 1 < 9, two &>> 16 <= 9 {
        position &+= 5
        return Int(tens &* 10 &+ two &>> 16)
      }
    }
    guard position < end, base.load(fromByteOffset: position, as: UInt8.self) == type else { return nil }
    let (value, next) = longNumber(base, position &+ 1, end)
    guard next > 0 else { return nil }
    position = next
    return value
  }

  /// As above; `next` is 0 for nil.
  @inline(never)
  private static func longNumber(_ base: UnsafeRawPointer, _ start: Int, _ end: Int) -> (value: Int, next: Int) {
    var value = 0
    var position = start
    while position < end {
      let byte = base.load(fromByteOffset: position, as: UInt8.self)
      if byte == 13 {
        let digits = position &- start
        guard digits > 0, digits <= 10, digits == 1 || base.load(fromByteOffset: start, as: UInt8.self) != 48,
          position &+ 1 < end
        else {
          break
        }
        return (value, position &+ 2)
      }
      let digit = byte &- 48
      guard digit <= 9, position &- start < 10 else { break }
      value = value &* 10 &+ Int(digit)
      position &+= 1
    }
    return (0, 0)
  }
}
