internal import TernEngine
internal import TernNode
internal import TernSentinel

/// The command table of a sentinel: the engine's commands about connections and pub/sub, and those that `SentinelCore`
/// answers.
enum SentinelCommands {
  static let all: [CommandSpec] = {
    // `SentinelCore` answers these: they mean something else on a data node.
    let own: Set<String> = ["PUBLISH", "ROLE", "INFO", "SENTINEL", "TERN"]
    return NodeCommands.ofSentinels.filter { !own.contains("\($0.name)") } + [sentinel, publish, role, info, tern]
  }()

  static let forward: CommandSpec.Handler = { call throws(CommandError) in NodeCore.forward(call) }

  /// Drops the hello message of a client that lacks the group's password. The reply is a success, because
  /// redis-sentinel would retry ten times a second after an error. It also publishes on the group's nodes.
  private static func takeHello(_ call: Call) throws(CommandError) {
    if let policy = call.engine.access.remotePolicy as? SentinelAccessPolicy, let hello = HelloMessage(call.bytes(2)),
      !policy.trusts(call.session, asSentinelOf: hello.group)
    {
      return call.reply.integer(1)
    }
    NodeCore.forward(call)
  }

  private static let sentinel = CommandSpec(
    "SENTINEL", arity: -2, flags: [.admin, .sentinel, .onlySentinel], group: .sentinel, since: "2.8.4",
    summary: "Queries and controls a sentinel.", complexity: "Depends on subcommand.",
    subcommands: SentinelSubcommands.all)
  private static let tern: CommandSpec = CommandSpec(
    "TERN", arity: -2, flags: [.sentinel], group: .server, since: "7.0.0", summary: "Holds Tern's own commands.",
    complexity: "Depends on subcommand.",
    subcommands: [
      CommandSpec(
        "DOCTOR", arity: 2, flags: [.noScript, .stale, .loading, .sentinel], group: .server, since: "7.0.0",
        summary: "Says whether a failover would lose writes, and what to do if so.",
        complexity: "O(N) with N being the number of instances", handler: forward)
    ])
  private static let publish = CommandSpec(
    "PUBLISH", arity: 3, flags: [.pubsub, .loading, .stale, .fast, .sentinel], group: .pubsub, since: "2.0.0",
    summary: "Accepts a hello message of another sentinel.", complexity: "O(1)",
    arguments: [CommandArgument("channel", .string), CommandArgument("message", .string)], handler: takeHello)
  private static let role = CommandSpec(
    "ROLE", arity: 1, flags: [.noScript, .loading, .stale, .fast, .sentinel], categories: [.admin, .dangerous],
    group: .server,
    since: "2.8.12", summary: "Shows that this is a sentinel, and the masters that it monitors.", complexity: "O(N)",
    handler: forward)
  private static let info = CommandSpec(
    "INFO", arity: -1, flags: [.loading, .stale, .sentinel], categories: [.dangerous], group: .server, since: "1.0.0",
    summary: "Shows statistics of this sentinel, by section.", complexity: "O(1)",
    arguments: [CommandArgument("section", .string, optional: true, multiple: true)], handler: forward)
}
