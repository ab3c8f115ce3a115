internal import TernEngine

// Decides what a missing receipt proves. A receipt is the key in which the leader stores the outcome of a batch, and a
// sender asks for it after a lost answer. Receipts neither expire nor are evicted, but a flush or SWAPDB can
// remove them. So a missing receipt does not always mean that the batch was not applied.

extension Receipt {
  /// How many bytes at the end of the log are searched for a removed receipt: 4 MB. The limit keeps the search, which
  /// holds the leader's lock, to a few milliseconds.
  private static let searchedBytesMax: Int64 = 4 << 20

  /// Looks in the log for the batch's decisions, when the receipt's key does not hold them. Returns an empty array if
  /// the batch was not applied.
  ///
  /// - Throws: an error if the key has been removed and the log no longer shows its value, so that the outcome is
  ///   unknown
  func recoverVerdicts(in database: TernEngine.Database) throws(CommandError) -> [Verdict] {
    guard !TransactionPlants.has(.expiresReceipts) else { return [] }
    if let value: [UInt8] = lastValue(in: database.engine.log) { return try verdicts(in: value) ?? [] }
    guard database.peek(key) == nil else { return [] }
    try checkAbsence()
    // A flush may have removed the very first receipt under this key.
    if let flush: Int64 = Self.number(at: Bytes(OwnKey.flushMark), in: database), flush != lastFlush {
      throw CommandError("ERR a flush may have removed '\(key)'")
    }
    return []
  }

  /// Call this when the leader lacks the receipt's key. Throws if the key is known to have existed, because its absence
  /// then does not prove that the batch was not applied.
  func checkAbsence() throws(CommandError) {
    if replacesEarlier { throw CommandError("ERR '\(key)' has been removed") }
  }

  /// Returns the value in the last SET of the receipt's key, or nil if there is none in the last `searchedBytesMax`
  /// bytes of the log.
  private func lastValue(in log: Log) -> [UInt8]? {
    let head: [UInt8] = Array("\r\nSET\r\n$\(key.count)\r\n".utf8) + key.array + Array("\r\n".utf8)
    guard let tail: [UInt8] = log.bytes(from: max(log.startOffset, log.endOffset - Self.searchedBytesMax)) else {
      return nil
    }
    var start: Int = tail.count - head.count
    while start >= 0 {
      // Testing the S of SET first rejects most positions cheaply.
      let isMatch: Bool = tail[start + 2] == UInt8(ascii: "S") && tail[start...].starts(with: head)
      if isMatch { break }
      start -= 1
    }
    guard start >= 0 else { return nil }
    var parser = RESPReplyParser(limits: .trusted)
    parser.append(tail[(start + head.count)...])
    return try? parser.next()?.bytes
  }
}
