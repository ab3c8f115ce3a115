internal import TernEngine

/// COMMANDLOG of Valkey 8.1: slow commands, large requests and large replies.
enum CommandLogCommands {
  private static let flags: CommandFlags = [.admin, .loading, .stale]
  private static let type: CommandArgument = CommandArgument(
    "type",
    .oneOf([
      CommandArgument("slow", .pureToken, token: "SLOW"),
      CommandArgument("large-request", .pureToken, token: "LARGE-REQUEST"),
      CommandArgument("large-reply", .pureToken, token: "LARGE-REPLY"),
    ]))

  static let all: [CommandSpec] = [
    CommandSpec(
      "COMMANDLOG", arity: -2, flags: [], group: .server, since: "8.1.0",
      summary: "Holds the commands about slow and large commands.",
      complexity: "Depends on subcommand.",
      subcommands: [
        CommandSpec(
          "GET", arity: 4, flags: flags, group: .server, since: "8.1.0",
          summary: "Lists the entries of a log, the latest first.",
          complexity: "O(N) in the entries returned", tips: ["request_policy:all_nodes", "nondeterministic_output"],
          arguments: [CommandArgument("count", .integer), type], handler: get),
        CommandSpec(
          "HELP", arity: 2, flags: [.loading, .stale], group: .server, since: "8.1.0",
          summary: "Lists the subcommands.",
          complexity: "O(1)", handler: help),
        CommandSpec(
          "LEN", arity: 3, flags: flags, group: .server, since: "8.1.0", summary: "Counts the entries of a log.",
          complexity: "O(1)",
          tips: ["request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output"], arguments: [type],
          handler: length),
        CommandSpec(
          "RESET", arity: 3, flags: flags, group: .server, since: "8.1.0", summary: "Empties a log.",
          complexity: "O(N) in the entries",
          tips: ["request_policy:all_nodes", "response_policy:all_succeeded"], arguments: [type], handler: reset),
      ])
  ]

  /// The log that the last argument names.
  private static func log(_ call: Call) throws(CommandError) -> WritableKeyPath<CommandLogs, CommandLog> {
    if call.is(call.count - 1, "SLOW") { return \.slow }
    if call.is(call.count - 1, "LARGE-REQUEST") { return \.largeRequests }
    if call.is(call.count - 1, "LARGE-REPLY") { return \.largeReplies }
    throw CommandError("ERR type should be one of the following: slow, large-request, large-reply")
  }

  private static func get(_ call: Call) throws(CommandError) {
    let count: Int64 = try SlowlogCommands.count(call)
    SlowlogCommands.show(call.engine.commandLogs[keyPath: try log(call)], count: count, to: call.reply)
  }

  private static func length(_ call: Call) throws(CommandError) {
    call.reply.integer(call.engine.commandLogs[keyPath: try log(call)].items.count)
  }

  private static func reset(_ call: Call) throws(CommandError) {
    call.engine.commandLogs[keyPath: try log(call)].reset()
    call.reply.ok()
  }

  private static func help(_ call: Call) throws(CommandError) {
    call.reply.help(
      "COMMANDLOG",
      [
        (
          "GET <count> <type>",
          [
            "The latest <count> entries (-1 means all) of the log slow, large-request or large-reply, each with:",
            "id, unix time, microseconds or bytes, the arguments, the client's address, its name.",
          ]
        ),
        ("LEN <type>", ["How many entries that log has."]), ("RESET <type>", ["Empties that log."]),
      ])
  }
}
