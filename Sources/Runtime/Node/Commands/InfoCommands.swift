internal import TernEngine

/// INFO.
enum InfoCommands {
  static let all: [CommandSpec] = [
    CommandSpec(
      "INFO", arity: -1, flags: [.loading, .stale, .sentinel], categories: [.dangerous], group: .server, since: "1.0.0",
      summary: "Figures and facts about this server, by section.", complexity: "O(1)",
      history: [.init("7.0.0", "Added support for taking multiple section arguments.")],
      tips: ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
      arguments: [CommandArgument("section", .string, optional: true, multiple: true)], handler: info)
  ]

  static func info(_ call: Call) throws(CommandError) {
    let sections = InfoSections((1..<max(1, call.count)).map { call.text($0) })
    call.reply.verbatim(call.node.info(sections))
  }
}
