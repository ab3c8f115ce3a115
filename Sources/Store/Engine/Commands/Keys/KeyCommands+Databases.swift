/// Commands about whole databases.
extension KeyCommands {
  static func size(_ call: Call) throws(CommandError) { call.reply.integer(call.database.checked.listedCount) }

  static func select(_ call: Call) throws(CommandError) {
    let session = call.session
    if session.gates.contains(.primaryLink) {
      session.selectStreamed((try? call.int32(1)) ?? -1, of: call.engine.databaseCount)
      guard session.missingDatabase == nil else { throw .databaseOutOfRange }
    } else {
      session.databaseIndex = try call.database(numbered: 1).index
    }
    call.reply.ok()
  }

  /// ASYNC and SYNC do the same: emptying is O(1), and memory is freed in steps. Only the statistics in INFO differ.
  private static func isLazyFlush(_ call: Call) throws(CommandError) -> Bool {
    if call.count == 1 { return call.engine.settings.flushesLazily }
    guard call.count == 2, call.is(1, "ASYNC") || call.is(1, "SYNC") else { throw .syntax }
    return call.is(1, "ASYNC")
  }

  static func flushDatabase(_ call: Call) throws(CommandError) {
    let isLazy: Bool = try isLazyFlush(call)
    call.engine.derived.checks.keepingOwnKeys(of: [call.database.index], for: call, in: call.engine) {
      call.database.removeAll(isLazy: isLazy)
    }
    call.reply.ok()
  }

  static func flushAll(_ call: Call) throws(CommandError) {
    let isLazy: Bool = try isLazyFlush(call)
    call.engine.derived.checks.keepingOwnKeys(of: 0..<call.engine.databaseCount, for: call, in: call.engine) {
      call.engine.removeAll(from: call.database, isLazy: isLazy)
    }
    call.reply.ok()
    call.engine.delegate?.report(.flushedAll(call.session))
  }

  static func swapDatabases(_ call: Call) throws(CommandError) {
    let first = try number(call, 1, "first")
    let second = try number(call, 2, "second")
    let range = 0..<call.engine.databaseCount
    guard range.contains(first), range.contains(second) else { throw .databaseOutOfRange }
    if first != second, min(first, second) == 0 {
      try call.engine.derived.checks.checkSwap(bringing: call.engine.database(max(first, second)), by: call)
    }
    call.engine.derived.checks.keepingOwnKeys(of: first == second ? [] : [first, second], for: call, in: call.engine) {
      call.engine.swap(first, second, from: call.database)
    }
    call.reply.ok()
  }

  private static func number(_ call: Call, _ index: Int, _ which: StaticString) throws(CommandError) -> Int {
    guard let value = Decimal.parse(call[index].bytes, call[index].count), let number = Int32(exactly: value) else {
      throw CommandError("ERR invalid \(which) DB index")
    }
    return Int(number)
  }
}
