internal import TernEngine

/// `TERN MIRROR`: the copy of the data on another server or a cluster.
enum MirrorCommand {
  static let spec = CommandSpec(
    "MIRROR", arity: -2, flags: [.admin, .noScript, .stale, .noMulti, .noAsyncLoading], categories: [.dangerous], group: .server,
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
            ])),
          CommandArgument(
            "return",
            .block([
              CommandArgument("return", .pureToken, token: "RETURN"),
              CommandArgument(
                "after",
                .oneOf([
                  CommandArgument("hold", .integer, token: "HOLD"), CommandArgument("force", .pureToken, token: "FORCE"),
                ]), optional: true),
            ])),
        ]), optional: true)
    ], handler: mirror)

  static func mirror(_ call: Call) throws(CommandError) {
    let node = call.node
    guard let status = node.mirrorStatus else { throw CommandError("ERR there is no mirror: CONFIG SET mirror-to host:port") }
    guard call.count > 2 else { return call.reply.fields(status.fields) }
    let isSwitch = call.is(2, "SWITCH") && (call.count == 3 || call.count == 5 && call.is(3, "TIMEOUT"))
    let isReturn =
      call.is(2, "RETURN") && (call.count == 3 || call.count == 4 && call.is(3, "FORCE") || call.count == 5 && call.is(3, "HOLD"))
    guard isSwitch || isReturn else { throw .syntax }
    if call.count == 5 {
      let limits: ClosedRange<Int64> = isSwitch ? 1...3_600_000 : 0...3_600_000
      _ = try call.integer(4, in: limits, or: CommandError("ERR timeout is not an integer or out of range"))
    }
    guard !call.engine.isExecutingTransaction else { throw CommandError("ERR Command not allowed inside a transaction") }
    call.engine.block(call.session, .host("mirror"))
    node.order(.mirror(sessionID: call.session.id, (2..<call.count).map { call.bytes($0) }))
  }
}
