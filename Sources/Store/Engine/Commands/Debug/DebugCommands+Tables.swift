/// The subcommands of DEBUG about the representation of data. The first lines are redis-server's, since test suites
/// parse them.
extension DebugCommands {
  /// Returns false for other subcommands.
  static func inspectTables(_ call: Call) throws(CommandError) -> Bool {
    if call.is(1, "HTSTATS"), call.count == 3 || call.count == 4 {
      let index = try call.integer(2)
      guard index >= 0, index < call.engine.databaseCount else { throw CommandError("ERR Out of range database") }
      let table = call.engine.database(Int(index)).table
      // Expiry times are part of the entries, so there is no second table.
      call.reply.verbatim(
        """
        [Dictionary HT]\n\(statistics(slots: slots(table), count: table.count))[Expires HT]\n number of elements: \
        \(table.expiryCount)\n
        """
      )
    } else if call.is(1, "HTSTATS-KEY"), call.count == 3 || call.count == 4 {
      guard let entry = call.database.peek(call.key(2)) else { throw .noSuchKey }
      guard ["hashtable", "skiplist"].contains("\(KeyCommands.encoding(entry))") else {
        throw CommandError("ERR The value stored at the specified key is not represented using an hash table")
      }
      let count = entry.partCount
      call.reply.verbatim(statistics(slots: table(of: entry).map(slots) ?? count, count: count))
    } else if call.is(1, "SDSLEN"), call.count == 3 {
      guard let entry = call.database.peek(call.key(2)) else { throw .noSuchKey }
      guard case .bytes(let value)? = entry.string else { throw CommandError("ERR Not an sds encoded string.") }
      // The key and a small value are in the same block as the entry.
      let bytes = call.database.memoryUsage(of: entry, samples: 0)
      call.reply.simple(
        "key_sds_len:\(entry.keyCount), key_sds_avail:0, key_zmalloc: \(entry.keyCount), val_sds_len:\(value.count), "
          + "val_sds_avail:0, val_zmalloc: \(bytes - entry.keyCount)")
    } else if call.is(1, "QUICKLIST"), call.count == 3 || call.count == 4 {
      guard let entry = call.database.peek(call.key(2)) else { throw .noSuchKey }
      guard "\(KeyCommands.encoding(entry))" == "quicklist" else {
        throw CommandError("ERR Not a quicklist encoded object.")
      }
      call.reply.simple("Quicklist structure printed on stdout")
    } else {
      return false
    }
    return true
  }

  private static func table(of entry: Entry) -> KeyTable? {
    switch (entry.type, entry.layout) {
    case (.set, .tree), (.hash, .tree), (.hash, HashView.timedTree), (.sortedSet, .tree):
      FieldTable(entry.valueBlock).table
    default: nil
    }
  }

  private static func slots(_ table: KeyTable) -> Int {
    table.state.pointee.segmentCount * KeyTable.slotsPerSegment
  }

  private static func statistics(slots: Int, count: Int) -> String {
    "Hash table 0 stats (main hash table):\n table size: \(slots)\n number of elements: \(count)\n"
  }
}
