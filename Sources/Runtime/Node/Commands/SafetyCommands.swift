internal import TernEngine

/// The subcommands of TERN for damaged and lost data.
enum SafetyCommands {
  private static let flags: CommandFlags = [.admin, .noScript, .stale, .noMulti, .noAsyncLoading]

  static let specs: [CommandSpec] = [
    CommandSpec(
      "CHECK", arity: 2, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Verifies this node's files, and has the members of its cluster compare their data.",
      complexity: "O(N) with N being the size of the data",
      handler: check),
    CommandSpec(
      "RECOVER", arity: -2, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Says what continuing the cluster from this member alone may lose, or does it.", complexity: "O(1)",
      arguments: [CommandArgument("force", .pureToken, token: "FORCE", optional: true)], handler: recover),
    CommandSpec(
      "DISCARD", arity: 2, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Sets aside the data of a member with an alarm, and copies its leader's.", complexity: "O(1)",
      handler: { call throws(CommandError) in try QuorumCommands.enqueue(call, .discard) }),
  ]

  static let help: [String] = [
    "CHECK", "    Verify the files, compare the members' data, repair what differs, and return the result.",
    "RECOVER [FORCE]",
    "    After the majority is lost for good: say what may be lost. FORCE continues with this member alone.", "DISCARD",
    "    On a member with tern_alarm: set its data aside, and follow the leader.",
  ]

  private static func check(_ call: Call) throws(CommandError) {
    call.node.check(for: call.session)
  }

  private static func recover(_ call: Call) throws(CommandError) {
    guard call.count == 2 || call.count == 3 && call.is(2, "FORCE") else { throw .syntax }
    guard call.count == 2 else { return try QuorumCommands.enqueue(call, .recover) }
    call.reply.lines(try call.node.status.recoveryReport())
  }
}
