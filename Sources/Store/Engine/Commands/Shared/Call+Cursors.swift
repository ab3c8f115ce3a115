/// The cursors of SCAN, HSCAN, SSCAN and ZSCAN.
///
/// A cursor is a position in the order of a hash function, and each process has a secret function of its own. So on a
/// member of a cluster, cursors carry a tag of that function. The leader begins again when it gets another one: a scan
/// may return a key twice, but must not miss one. A follower refuses it, since a scan that began again on every member
/// would never end.
extension Call {
  /// Bits of the hash prefix that only a table of more than 2^28 segments would use. They survive in a client's
  /// floating-point number.
  private static let cursorTagBits: UInt64 = 0xf_ffff << 11

  private var cursorTag: UInt64 { max(engine.hash(emptyBytes, 0) & Self.cursorTagBits, 1 << 11) }

  func cursor(_ index: Int) throws(CommandError) -> UInt64 {
    let cursor: UInt64 = try Self.parseCursor(self[index].buffer)
    guard engine.settings.offersQuorum, cursor != 0 else { return cursor }
    if cursor & Self.cursorTagBits == cursorTag { return cursor & ~Self.cursorTagBits }
    guard engine.gates.contains(.readOnlyReplica) else { return 0 }
    throw CommandError(
      "ERR invalid cursor: it is from another member, or from before a restart; begin again with cursor 0")
  }

  func writeCursor(_ cursor: UInt64) {
    reply.bulk(String(engine.settings.offersQuorum && cursor != 0 ? cursor & ~Self.cursorTagBits | cursorTag : cursor))
  }

  /// Parses like strtoul, as Redis does, but refuses negative numbers: a plus sign is allowed, and an empty text is 0.
  private static func parseCursor(_ text: UnsafeRawBufferPointer) throws(CommandError) -> UInt64 {
    // strtoul stops at a zero byte.
    let text = UnsafeRawBufferPointer(rebasing: text.prefix { $0 != 0 })
    var digits = text[...]
    if digits.first == UInt8(ascii: "+") { digits = digits.dropFirst() }
    // strtoul does not accept a sign without digits.
    if digits.isEmpty, !text.isEmpty { throw CommandError("ERR invalid cursor") }
    var value: UInt64 = 0
    for byte in digits {
      let (product, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, carry) = product.addingReportingOverflow(UInt64(byte &- 48))
      guard byte &- 48 <= 9, !overflow, !carry else { throw CommandError("ERR invalid cursor") }
      value = sum
    }
    return value
  }
}
