/// Commands about the server that need nothing but the engine.
package enum ServerCommands {
  package static let all: [CommandSpec] = [
    CommandSpec(
      "TIME", arity: 1, flags: [.loading, .stale, .fast],
      group: .server, since: "2.6.0", summary: "Answers the time of day.",
      complexity: "O(1)",
      tips: ["nondeterministic_output"],
      handler: time),
    CommandSpec(
      "MONITOR", arity: 1, flags: [.admin, .noScript, .loading, .stale],
      group: .server, since: "1.0.0", summary: "Shows every command that the server executes from now on.",
      complexity: "",
      handler: monitor),
  ]
}
