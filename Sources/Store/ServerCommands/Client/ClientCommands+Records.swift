internal import TernEngine

/// CLIENT FORCE-RECORDS: exempts a connection from `RecordChecks`.
extension ClientCommands {
  /// It is not in the category `connection`, which ordinary users have.
  static let forceRecordsSpec = CommandSpec(
    "FORCE-RECORDS", arity: 3, flags: [.admin, .noScript, .noMulti, .loading, .stale], categories: [.dangerous],
    group: .connection,
    since: "7.0.0", summary: "Says whether this connection may break the rules of records.",
    complexity: "O(1)",
    arguments: [
      CommandArgument(
        "enabled",
        .oneOf([CommandArgument("on", .pureToken, token: "ON"), CommandArgument("off", .pureToken, token: "OFF")]))
    ],
    handler: forceRecords)

  static func forceRecords(_ call: Call) throws(CommandError) {
    guard call.is(2, "ON") || call.is(2, "OFF") else { throw .syntax }
    if call.is(2, "ON") { call.session.gates.insert(.forcesRecords) } else { call.session.gates.remove(.forcesRecords) }
    call.reply.ok()
  }
}
