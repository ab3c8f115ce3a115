internal import TernEngine
internal import TernNode

/// The subcommands of SENTINEL as COMMAND describes them. `SentinelCore` executes them.
enum SentinelSubcommands {
  static let all: [CommandSpec] = [
    subcommand("HELP", arity: 2, flags: [.loading, .stale], since: "6.2.0", summary: "Lists the subcommands."),
    subcommand(
      "CKQUORUM", arity: 3, summary: "Shows whether enough sentinels are usable for a failover.", complexity: "O(N)",
      arguments: [master]),
    subcommand(
      "CONFIG", arity: -4, since: "6.2.0", summary: "Shows or changes settings that apply to all masters.",
      arguments: [
        CommandArgument(
          "set_or_get",
          .oneOf([
            CommandArgument("set_param_value", .block(parameterAndValue), token: "SET", multiple: true),
            CommandArgument("parameter", .string, token: "GET", multiple: true),
          ]))
      ]),
    subcommand(
      "DEBUG", arity: -2, since: "7.0.0", summary: "Shows or changes the periods and timeouts.", complexity: "O(N)",
      arguments: [CommandArgument("parameter_value", .block(parameterAndValue), multiple: true)]),
    subcommand(
      "FAILOVER", arity: -3, summary: "Starts a failover now.", complexity: "O(N)",
      arguments: [
        master,
        CommandArgument(
          "mode",
          .oneOf([
            CommandArgument(
              "planned",
              .block([
                CommandArgument("coordinated", .pureToken, token: "COORDINATED"),
                CommandArgument("milliseconds", .integer, token: "TIMEOUT", optional: true),
              ])), CommandArgument("force", .pureToken, token: "FORCE"),
          ]), optional: true),
      ]),
    subcommand("FLUSHCONFIG", arity: 2, summary: "Saves the configuration and the state now."),
    subcommand(
      "GET-MASTER-ADDR-BY-NAME", arity: 3, summary: "Returns a master's address and port.", arguments: [master]),
    subcommand(
      "GET-PRIMARY-ADDR-BY-NAME", arity: 3, summary: "Returns a master's address and port.", arguments: [primary]),
    subcommand(
      "INFO-CACHE", arity: -3, since: "3.2.0", summary: "Returns the latest INFO of the nodes.", complexity: "O(N)",
      arguments: [CommandArgument("nodename", .string, multiple: true)]),
    subcommand(
      "IS-MASTER-DOWN-BY-ADDR", arity: -6, summary: "Shows whether a master is down, and votes on request.",
      arguments: questionAndVote),
    subcommand(
      "IS-PRIMARY-DOWN-BY-ADDR", arity: -6, summary: "Shows whether a master is down, and votes on request.",
      arguments: questionAndVote),
    subcommand("MASTER", arity: 3, summary: "Describes a master.", arguments: [master]),
    subcommand("MASTERS", arity: 2, summary: "Describes all masters.", complexity: "O(N)"),
    subcommand(
      "MONITOR", arity: 6, summary: "Starts monitoring a master.",
      arguments: [
        CommandArgument("name", .string), CommandArgument("ip", .string), CommandArgument("port", .integer),
        CommandArgument("quorum", .integer),
      ]),
    subcommand("MYID", arity: 2, since: "6.2.0", summary: "Returns this sentinel's id."),
    subcommand("PENDING-SCRIPTS", arity: 2, summary: "Lists the waiting and running scripts.", complexity: "O(N)"),
    subcommand("PRIMARIES", arity: 2, summary: "Describes all masters.", complexity: "O(N)"),
    subcommand("PRIMARY", arity: 3, summary: "Describes a master.", arguments: [primary]),
    subcommand("REMOVE", arity: 3, summary: "Stops monitoring a master.", arguments: [master]),
    subcommand(
      "REPLICAS", arity: 3, since: "5.0.0", summary: "Describes a master's replicas.", complexity: "O(N)",
      arguments: [master]),
    subcommand(
      "RESET", arity: 3, summary: "Forgets everything that was discovered about masters.", complexity: "O(N)",
      arguments: [CommandArgument("pattern", .pattern)]),
    subcommand(
      "SENTINELS", arity: 3, summary: "Describes the other sentinels of a master.", complexity: "O(N)",
      arguments: [master]),
    subcommand(
      "SET", arity: -5, summary: "Changes settings of a master.",
      arguments: [
        master,
        CommandArgument(
          "option_value", .block([CommandArgument("option", .string), CommandArgument("value", .string)]),
          multiple: true),
      ]),
    subcommand(
      "SIMULATE-FAILURE", arity: -3, since: "3.2.0", summary: "Ends this process at a certain point of a failover.",
      arguments: [
        CommandArgument(
          "mode",
          .oneOf([
            CommandArgument("crash-after-election", .pureToken), CommandArgument("crash-after-promotion", .pureToken),
            CommandArgument("help", .pureToken),
          ]), optional: true, multiple: true)
      ]),
    subcommand(
      "SLAVES", arity: 3, since: "2.8.0", summary: "Describes a master's replicas.", complexity: "O(N)",
      arguments: [master],
      deprecated: .init(since: "5.0.0", replacedBy: "`SENTINEL REPLICAS`")),
    subcommand(
      "TERN-RECORD", arity: 6, since: "7.0.0", summary: "Returns or stores the record of a master's elections.",
      arguments: [
        master, CommandArgument("epoch", .integer), CommandArgument("runid", .string),
        CommandArgument("request", .string),
      ]),
  ]

  private static let master = CommandArgument("master-name", .string)
  private static let primary = CommandArgument("primary-name", .string)
  private static let parameterAndValue = [CommandArgument("parameter", .string), CommandArgument("value", .string)]
  private static let questionAndVote = [
    CommandArgument("ip", .string), CommandArgument("port", .integer), CommandArgument("current-epoch", .integer),
    CommandArgument("runid", .string),
  ]

  private static func subcommand(
    _ name: StaticString, arity: Int, flags: CommandFlags = [.admin], since: StaticString = "2.8.4",
    summary: StaticString,
    complexity: StaticString = "O(1)", arguments: [CommandArgument] = [], deprecated: CommandSpec.Deprecation? = nil
  ) -> CommandSpec {
    CommandSpec(
      name, arity: arity, flags: flags.union([.sentinel, .onlySentinel]), group: .sentinel, since: since,
      summary: summary,
      complexity: complexity, deprecated: deprecated, arguments: arguments, handler: SentinelCommands.forward)
  }
}
