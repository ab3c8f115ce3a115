/// Arguments and replies that sets and hashes share.
extension Call {
  /// The count of SPOP.
  func positiveCount(_ index: Int) throws(CommandError) -> Int {
    let argument = self[index]
    guard let value = Decimal.parse(argument.bytes, argument.count), value >= 0 else {
      throw CommandError("ERR value is out of range, must be positive")
    }
    return Int(value)
  }

  /// The count of SRANDMEMBER and HRANDFIELD, which must have a positive counterpart.
  func randomCount(_ index: Int) throws(CommandError) -> Int {
    let value = try integer(index)
    guard value != .min else {
      throw CommandError("ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807")
    }
    return Int(value)
  }

  /// The maximum size of a reply with repeated elements. The client chooses their number, which could exceed the
  /// memory.
  static let repeatedReplyBytesMax = 256 << 20

  /// Throws if this number of elements cannot fit, as each one takes at least six bytes (`$0`, an empty one). This
  /// check comes first, since a muted reply does not grow, and the loop might never end.
  func checkRepeatedCount(_ count: Int) throws(CommandError) {
    guard count <= Call.repeatedReplyBytesMax / 6 else { throw tooLarge(from: reply.count) }
  }

  /// Throws, and removes the reply, if it has become too large. A reply that was muted meanwhile was also too large.
  @inline(__always)
  func checkReplySize(from start: Int) throws(CommandError) {
    if reply.count &- start > Call.repeatedReplyBytesMax || reply.isMuted { throw tooLarge(from: start) }
  }

  @inline(never)
  private func tooLarge(from start: Int) -> CommandError {
    reply.truncate(to: start)
    if engine.delegate?.cutsOff(session, replyOf: Call.repeatedReplyBytesMax) == true { reply.isMuted = true }
    return CommandError("ERR the reply to so large a count would take more than \(Call.repeatedReplyBytesMax) bytes")
  }

  struct MemberScanOptions {
    var count = 10
    var pattern: UnsafeRawBufferPointer?
    var omitsValues = false

    func matches(_ member: ListpackElement) -> Bool {
      guard let pattern else { return true }
      return member.withBytes { Glob.matches(pattern, $0, ignoringCase: false) }
    }
  }

  /// Options of SSCAN and HSCAN.
  func scanOptions(from first: Int, allowsNoValues: Bool = false) throws(CommandError) -> MemberScanOptions {
    var options = MemberScanOptions()
    var i = first
    while i < count {
      if allowsNoValues, self.is(i, "NOVALUES") {
        options.omitsValues = true
        i += 1
        continue
      }
      guard i + 1 < count else { throw .syntax }
      if self.is(i, "MATCH") {
        let pattern = self[i + 1].buffer
        options.pattern = pattern.count == 1 && pattern[0] == UInt8(ascii: "*") ? nil : pattern
      } else if self.is(i, "COUNT") {
        options.count = Int(try integer(i + 1))
        guard options.count >= 1 else { throw .syntax }
      } else {
        throw .syntax
      }
      i += 2
    }
    return options
  }
}

extension ReplyBuffer {
  func emptyScan() {
    array(2)
    bulk("0" as StaticString)
    array(0)
  }
}
