/// The DEBUG command, with which tests and tools inspect and disturb the server.
package enum DebugCommands {
  package static let all: [CommandSpec] = [
    CommandSpec(
      "DEBUG", arity: -2, flags: [.admin, .noScript, .loading, .stale, .protected, .systemCommand],
      group: .server, since: "1.0.0", summary: "Holds the commands for tests and investigations.",
      complexity: "Depends on subcommand.",
      handler: debug)
  ]
}

extension Call {
  /// Throws on a member of a quorum, for a subcommand of DEBUG that changes data or their history without the log.
  package func refuseOnMember(_ subcommand: String, advice: String) throws(CommandError) {
    guard engine.settings.offersQuorum else { return }
    throw CommandError(
      "ERR DEBUG \(subcommand) is not allowed on a member of a quorum, since the other members would not get the "
        + "change. \(advice)")
  }
}
