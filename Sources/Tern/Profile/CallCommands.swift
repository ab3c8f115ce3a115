internal import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernQuorum

/// RECORDS CALLS and RECORDS RESETCALLS. As with SLOWLOG, they are for administrators, and each member answers for
/// itself.
enum CallCommands {
  private typealias Answers = [(member: String, reply: RESPValue?)]

  private static let defaultLimit: Int = 10

  static var all: [CommandSpec] {
    let cluster = CommandArgument("cluster", .pureToken, token: "CLUSTER", optional: true)
    let flags: CommandFlags = [.admin, .noScript, .loading, .stale]
    return [
      CommandSpec(
        "CALLS", arity: -2, flags: flags, group: .generic, since: "7.0.0",
        summary: "Lists the places in the program's code whose calls take the most time.",
        complexity: "O(N log N) for N places",
        arguments: [cluster, .init("count", .integer, token: "LIMIT", optional: true)], handler: list),
      CommandSpec(
        "RESETCALLS", arity: -2, flags: flags, group: .generic, since: "7.0.0",
        summary: "Clears the figures of RECORDS CALLS.",
        complexity: "O(N) for N places", arguments: [cluster], handler: reset),
    ]
  }

  private static func list(_ call: Call) throws(CommandError) {
    let (asksCluster, limit): (Bool, Int) = try options(call, hasLimit: true)
    let profile: CallProfile = try profile(call)
    guard asksCluster else { return call.reply.value(profile.report.reply(limit: limit)) }
    try askOthers(["RECORDS", "CALLS", "LIMIT", "\(Int32.max)"], for: call, profile) { answers, gaps in
      var report: CallReport = profile.report
      report.missing = gaps
      for (member, reply) in answers { report.add(reply, of: member) }
      return report.reply(limit: limit)
    }
  }

  private static func reset(_ call: Call) throws(CommandError) {
    let profile: CallProfile = try profile(call)
    guard try options(call, hasLimit: false).asksCluster else {
      profile.reset()
      return call.reply.ok()
    }
    try askOthers(["RECORDS", "RESETCALLS"], for: call, profile) { answers, gaps in
      profile.reset()
      let failures: [String] = gaps + answers.compactMap { CallReport.failure(in: $1, of: $0) }
      guard !failures.isEmpty else { return .simpleString(Array("OK".utf8)) }
      return .error("ERR not every instance was reset: \(failures.joined(separator: "; "))".utf8.filter { $0 >= 0x20 })
    }
  }

  private static func profile(_ call: Call) throws(CommandError) -> CallProfile {
    guard let profile: CallProfile = .of(call.engine) else {
      throw CommandError("ERR only a running node counts calls")
    }
    return profile
  }

  private static func options(_ call: Call, hasLimit: Bool) throws(CommandError) -> (asksCluster: Bool, limit: Int) {
    var words: ArraySlice<String> = (2..<call.count).map { call.text($0).uppercased() }[...]
    var options: (asksCluster: Bool, limit: Int) = (false, defaultLimit)
    while let word: String = words.popFirst() {
      switch word {
      case "CLUSTER": options.asksCluster = true
      case "LIMIT" where hasLimit:
        guard let count: Int = words.popFirst().flatMap({ Int($0) }), count > 0 else {
          throw CommandError("ERR LIMIT needs a positive number")
        }
        options.limit = count
      default:
        throw CommandError("ERR syntax error: the options are CLUSTER\(hasLimit ? " and LIMIT <count>" : " or none")")
      }
    }
    return options
  }

  private static func unknownInstances(of core: NodeCore) -> [String] {
    if let cluster: ClusterReport = core.clusterReport {
      return cluster.hasLeader ? [] : ["this instance reaches no leader, so it may not know all others"]
    }
    guard core.isReplica || !core.replicaEndpoints.isEmpty else { return [] }
    return ["the primary and its replicas are not members of a quorum: ask each of them"]
  }

  /// Blocks the client until the other members have answered.
  ///
  /// - Parameter reply: runs without the lock. It also gets a sentence for any instances that cannot be asked.
  private static func askOthers(
    _ words: [String], for call: Call, _ profile: CallProfile,
    reply: @escaping @Sendable (Answers, _ gaps: [String]) -> RESPValue
  ) throws(CommandError) {
    guard call.mayReadOnSnapshot, let host: NodeHost = profile.host, let core = call.engine.delegate as? NodeCore else {
      throw CommandError("ERR CLUSTER waits for the other members: send it from a client, outside of MULTI")
    }
    let gaps: [String] = unknownInstances(of: core)
    call.engine.block(call.session, .host("calls"))
    host.askOtherMembers(words) { [id = call.session.id] answers in
      let value: RESPValue = reply(answers, gaps)
      let now: Int64 = host.clock.wallMilliseconds()
      host.withCore { $0.completeHostWait(sessionID: id, now: now) { $0.value(value) } }
    }
  }
}
