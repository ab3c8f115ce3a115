internal import TernEngine

/// `TERN MIRROR`: the copy of the data on another server or a cluster.
enum MirrorCommand {
  static let spec = CommandSpec(
    "MIRROR", arity: -2, flags: [.admin, .noScript, .stale, .noMulti, .noAsyncLoading], categories: [.dangerous],
    group: .server,
    since: "7.0.0", summary: "Shows how far the mirror is, or switches clients over to its target.",
    complexity: "O(1); SWITCH: O(N) in the keys that changed last",
    arguments: [
      CommandArgument(
        "action",
        .oneOf([
          CommandArgument(
            "switch",
            .block([
              CommandArgument("switch", .pureToken, token: "SWITCH"),
              CommandArgument("milliseconds", .integer, token: "TIMEOUT", optional: true),
              CommandArgument("force", .pureToken, token: "FORCE", optional: true),
            ])),
          CommandArgument(
            "return",
            .block([
              CommandArgument("return", .pureToken, token: "RETURN"),
              CommandArgument(
                "after",
                .oneOf([
                  CommandArgument("hold", .integer, token: "HOLD"),
                  CommandArgument("force", .pureToken, token: "FORCE"),
                ]), optional: true),
              CommandArgument("acceptloss", .pureToken, token: "ACCEPTLOSS", optional: true),
            ])),
        ]), optional: true)
    ], handler: mirror)

  static func mirror(_ call: Call) throws(CommandError) {
    let node = call.node
    let abandons: Bool = call.count == 4 && call.is(2, "RETURN") && call.is(3, "FORCE")
    // Data that were restored from a moment after a switch send clients away, too.
    if !abandons || call.engine.relocation == nil {
      guard let status = node.mirrorStatus else {
        throw CommandError("ERR there is no mirror: CONFIG SET mirror-to host:port")
      }
      guard call.count > 2 else { return call.reply.fields(status.fields) }
    }
    if call.is(2, "SWITCH") {
      try checkOptions(call, flag: "FORCE", time: "TIMEOUT", in: 1...3_600_000)
    } else if !call.is(2, "RETURN") {
      throw .syntax
    } else if !abandons {
      try checkOptions(call, flag: "ACCEPTLOSS", time: "HOLD", in: 0...3_600_000)
    }
    guard !call.engine.isExecutingTransaction else {
      throw CommandError("ERR Command not allowed inside a transaction")
    }
    call.engine.block(call.session, .host("mirror"))
    node.order(.mirror(sessionID: call.session.id, (2..<call.count).map { call.bytes($0) }))
  }

  private static func checkOptions(_ call: Call, flag: StaticString, time: StaticString, in limits: ClosedRange<Int64>)
    throws(CommandError)
  {
    var i: Int = 3
    while i < call.count {
      if !call.is(i, flag) {
        guard call.is(i, time), i + 1 < call.count else { throw .syntax }
        i += 1
        _ = try call.integer(i, in: limits, or: CommandError("ERR timeout is not an integer or out of range"))
      }
      i += 1
    }
  }
}
