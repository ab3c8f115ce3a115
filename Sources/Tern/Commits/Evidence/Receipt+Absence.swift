internal import TernEngine

/// An inquiry that finds no verdicts. Receipts neither expire nor are evicted, but a flush, DEL or SWAPDB can remove
/// them.
extension Receipt {
  /// The search holds the leader's lock for a few milliseconds.
  private static let searchedBytesMax: Int64 = 4 << 20

  /// The verdicts of a receipt that has been removed; none if the batch was not applied.
  ///
  /// - Throws: if the key has been removed, and the log no longer tells what it held
  func recoverVerdicts(in database: TernEngine.Database) throws(CommandError) -> [Verdict] {
    guard !TransactionPlants.has(.expiresReceipts) else { return [] }
    if let value: [UInt8] = lastValue(in: database.engine.log) { return try verdicts(in: value) ?? [] }
    if database.peek(key) == nil { try checkAbsence() }
    return []
  }

  /// For a leader that lacks the key.
  func checkAbsence() throws(CommandError) {
    if replacesEarlier { throw CommandError("ERR '\(key)' has been removed") }
  }

  /// The value in the last SET of the key, if that is near the end of the log.
  private func lastValue(in log: Log) -> [UInt8]? {
    let head: [UInt8] = Array("\r\nSET\r\n$\(key.count)\r\n".utf8) + key.array + Array("\r\n".utf8)
    guard let tail: [UInt8] = log.bytes(from: max(log.startOffset, log.endOffset - Self.searchedBytesMax)) else {
      return nil
    }
    var start: Int = tail.count - head.count
    while start >= 0, tail[start + 2] != UInt8(ascii: "S") || !tail[start...].starts(with: head) { start -= 1 }
    guard start >= 0 else { return nil }
    var parser = RESPReplyParser(limits: .trusted)
    parser.append(tail[(start + head.count)...])
    return try? parser.next()?.bytes
  }
}
