internal import TernEngine
internal import TernReplication

/// CONFIG.
enum ConfigurationCommands {
  private static let flags: CommandFlags = [.admin, .noScript, .loading, .stale]

  static let all: [CommandSpec] = [
    CommandSpec(
      "CONFIG", arity: -2, flags: [], group: .server, since: "2.0.0",
      summary: "A container for configuration commands.",
      complexity: "Depends on subcommand.",
      subcommands: [
        CommandSpec(
          "GET", arity: -3, flags: flags, group: .server, since: "2.0.0",
          summary: "The values of the settings that match.",
          complexity: "O(N) when N is the number of configuration parameters provided",
          history: [.init("7.0.0", "Added the ability to pass multiple pattern parameters in one call")],
          arguments: [CommandArgument("parameter", .string, multiple: true)], handler: get),
        CommandSpec(
          "SET", arity: -4, flags: flags, group: .server, since: "2.0.0",
          summary: "Changes settings, all of them or none.",
          complexity: "O(N) when N is the number of configuration parameters provided",
          history: [.init("7.0.0", "Added the ability to set multiple parameters in one call.")],
          tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
          arguments: [
            CommandArgument(
              "data", .block([CommandArgument("parameter", .string), CommandArgument("value", .string)]), multiple: true
            )
          ], handler: set),
        CommandSpec(
          "REWRITE", arity: 2, flags: flags, group: .server, since: "2.8.0",
          summary: "Brings the configuration file up to date.",
          complexity: "O(1)", tips: ["request_policy:all_nodes", "response_policy:all_succeeded"], handler: rewrite),
        CommandSpec(
          "RESETSTAT", arity: 2, flags: flags, group: .server, since: "2.0.0",
          summary: "Sets the statistics back to zero.",
          complexity: "O(1)", tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
          handler: resetStatistics),
        CommandSpec(
          "HELP", arity: 2, flags: [.loading, .stale], group: .server, since: "5.0.0",
          summary: "Lists the subcommands.",
          complexity: "O(1)",
          handler: help),
      ])
  ]

  static func get(_ call: Call) throws(CommandError) {
    let patterns: [[UInt8]] = (2..<call.count).map { call.bytes($0) }
    let parameters = inPlace(&call.node.configuration) { $0.parameters(matching: patterns) }
    let mayReadSecrets: Bool = call.engine.access.mayReadSecrets(call)
    call.reply.map(parameters.count)
    for parameter in parameters {
      call.reply.bulk(parameter.name)
      call.reply.bulk(mayReadSecrets ? parameter.value : withoutSecrets(parameter))
    }
  }

  private static func withoutSecrets(_ parameter: Configuration.Parameter) -> [UInt8] {
    if Directive.named(parameter.name)?.traits.contains(.password) == true, !parameter.value.isEmpty {
      return Array("(redacted)".utf8)
    }
    // The location of a backup may contain the keys of an object store.
    guard parameter.value.starts(with: "rclone:".utf8) else { return parameter.value }
    return Array(Credentials.hidden(in: String(decoding: parameter.value, as: UTF8.self)).utf8)
  }

  static func set(_ call: Call) throws(CommandError) {
    let node = call.node
    do throws(ConfigurationSetError) {
      let change = try node.configuration.applying(
        (2..<call.count).map { call.bytes($0) }, isLocalClient: call.session.isLocal, isLoading: node.loading != nil,
        environment: node.process.environment)
      if let promise = change.configuration.replicationProblem, change.changes(promise.name) {
        throw ConfigurationSetError.failed(promise.name, promise.reason)
      }
      if node.quorum?.configuration.acknowledgesDisk == true, !change.configuration.acknowledgesDisk {
        let name = change.changes("appendonly") ? "appendonly" : "appendfsync"
        throw ConfigurationSetError.failed(
          name, "this member's acknowledgements mean 'on disk' until it is started without")
      }
      if node.users != nil, change.changes("requirepass"),
        let problem: String = LockoutCheck(access: node.engine.access).problem(
          withPasswordOf: change.configuration, replacing: node.configuration)
      {
        throw ConfigurationSetError.failed("requirepass", problem)
      }
      let waits =
        change.changed.contains { Directive.concernsListeners($0.name) } && !call.engine.isExecutingTransaction
      node.adopt(change.configuration, changed: change.changed.map(\.name), for: waits ? call.session : nil)
      if waits { return call.engine.block(call.session, .host("config set")) }
    } catch {
      throw CommandError(error.description)
    }
    call.reply.ok()
  }

  static func rewrite(_ call: Call) throws(CommandError) {
    let node = call.node
    let hasFile: Bool = !node.process.identity.configurationFile.isEmpty
    // Without a file, the role is still saved. The other settings are not, so the reply is an error in any case.
    guard hasFile || node.process.roleSaves.isOn else { throw CommandError(ConfigurationFile.missingText) }
    node.effects.append(.rewriteConfiguration(call.session))
    // Sentinels send it within MULTI. The file is written after the transaction, and a failure is logged.
    if call.engine.isExecutingTransaction {
      guard hasFile else { throw CommandError(ConfigurationFile.missingText) }
      return call.reply.ok()
    }
    call.session.gates.insert(.blocked)
    call.session.blocked = .host("config rewrite")
  }

  static func resetStatistics(_ call: Call) throws(CommandError) {
    call.node.resetStatistics()
    call.reply.ok()
  }

  static func help(_ call: Call) throws(CommandError) {
    let lines = Configuration.help
    call.reply.array(lines.count)
    for line in lines { call.reply.simple(line) }
  }
}
