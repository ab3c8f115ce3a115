/// XNACK of Redis 8.8: a consumer gives pending entries back, so that another one can claim them at once.
extension StreamCommands {
  static let xnackSpec: CommandSpec = CommandSpec(
    "XNACK", arity: -7, flags: [.write, .fast], keys: [.one([.readWrite, .update])], categories: [.stream],
    group: .stream, since: "8.8.0",
    summary: "Gives pending entries back to their group.", complexity: "O(log N) an id, N pending in the group",
    arguments: [
      .key, CommandArgument("group", .string),
      CommandArgument(
        "mode",
        .oneOf([
          CommandArgument("silent", .pureToken, token: "SILENT"), CommandArgument("fail", .pureToken, token: "FAIL"),
          CommandArgument("fatal", .pureToken, token: "FATAL"),
        ])),
      countedIDs, CommandArgument("count", .integer, token: "RETRYCOUNT", optional: true),
      CommandArgument("force", .pureToken, token: "FORCE", optional: true),
    ], handler: release)

  private static func release(_ call: Call) throws(CommandError) {
    let (key, group) = (call.key(1), call[2].buffer)
    guard try call.database.existingStream(key)?.group(group) != nil else { throw .noGroup(key, group) }
    let (isSilent, isFatal): (Bool, Bool) = (call.is(3, "SILENT"), call.is(3, "FATAL"))
    guard isSilent || isFatal || call.is(3, "FAIL") else {
      throw CommandError("ERR mode must be SILENT, FAIL, or FATAL")
    }
    var deliveries: UInt64? = isFatal ? UInt64(Int64.max) : nil
    var isForced: Bool = false
    var places: Range<Int> = 0..<0
    var i: Int = 4
    while i < call.count {
      let hasMore: Bool = i + 1 < call.count
      if call.is(i, "FORCE") {
        isForced = true
      } else if hasMore, call.is(i, "RETRYCOUNT") {
        i += 1
        deliveries = UInt64(
          try call.integer(i, in: 0...Int64.max, or: CommandError("ERR Invalid RETRYCOUNT value, must be >= 0")))
      } else if hasMore, call.is(i, "IDS") {
        let wrong: CommandError = CommandError("ERR numids must be a positive integer")
        let count: Int64 = try call.integer(i + 1, or: wrong)
        guard count > 0 else { throw wrong }
        guard count <= call.count - i - 2 else { throw CommandError("ERR number of IDs doesn't match numids") }
        places = i + 2..<i + 2 + Int(count)
        i = places.upperBound - 1
      } else {
        throw CommandError("ERR Unrecognized XNACK option '\(printable(call[i].buffer.prefix(128)))'")
      }
      i += 1
    }
    guard !places.isEmpty else { throw CommandError("ERR syntax error, expected IDS keyword") }
    var ids: [StreamID] = []
    for place in places { ids.append(try id(call, place)) }
    let isReplayed: Bool = !call.session.gates.isDisjoint(with: [.primaryLink, .loader])
    let count: Int = try call.database.releaseFromStream(key, group, ids, isForced: isForced, keepsDeleted: isReplayed)
    { before in
      deliveries ?? (isSilent && before > 0 ? before - 1 : before)
    }
    call.reply.integer(count)
  }
}
