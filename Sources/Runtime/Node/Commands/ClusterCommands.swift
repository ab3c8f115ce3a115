internal import TernEngine
internal import TernQuorum

/// The subcommands of TERN with which people and probes look at a cluster, and move its leader.
enum ClusterCommands {
  static let specs: [CommandSpec] = [
    CommandSpec(
      "NODES", arity: 2, flags: [.noScript, .stale, .loading], group: .server, since: "7.0.0",
      summary: "Lists the instances of the cluster with their roles.",
      complexity: "O(N) with N being the number of instances",
      handler: nodes),
    CommandSpec(
      "HANDOVER", arity: -2, flags: [.admin, .noScript, .stale, .noMulti, .noAsyncLoading], categories: [.dangerous],
      group: .server,
      since: "7.0.0", summary: "Makes another voter the leader.", complexity: "O(1)",
      arguments: [CommandArgument("member", .string, optional: true)], handler: handOver),
    CommandSpec(
      "DOCTOR", arity: 2, flags: [.noScript, .stale, .loading], group: .server, since: "7.0.0",
      summary: "Says whether the cluster is safe, and what to do if not.",
      complexity: "O(N) with N being the number of instances",
      handler: doctor),
    CommandSpec(
      "READY", arity: -2, flags: [.noScript, .stale, .loading, .fast], group: .server, since: "7.0.0",
      summary: "Fails unless this node has caught up with its leader.", complexity: "O(1)",
      arguments: [CommandArgument("strict", .pureToken, token: "STRICT", optional: true)], handler: ready),
    CommandSpec(
      "IDENTIFY", arity: 2, flags: [.noScript, .stale, .loading, .fast, .noAuth, .allowBusy], group: .server,
      since: "7.0.0", summary: "Says that this is Tern. Members ask this before they send their password.",
      complexity: "O(1)", handler: identify),
  ]

  private static func identify(_ call: Call) throws(CommandError) { call.reply.simple("TERN") }

  static let help: [String] = [
    "NODES", "    List the instances with their ids, addresses, zones and roles.", "HANDOVER [<id-or-address>]",
    "    Make another voter the leader. No write is lost.", "DOCTOR",
    "    Say whether the cluster is safe, and what to do if not.",
    "IDENTIFY", "    Say that this is Tern. It needs no login.",
    "READY [STRICT]",
    """
        For probes: fails while this node loads, catches up or stops. STRICT: also while it waits for other \
    instances to start.
    """,
  ]

  private static func nodes(_ call: Call) throws(CommandError) {
    guard let members = call.node.clusterReport?.members else {
      throw CommandError(
        "ERR the members of this node do not elect by themselves; TERN MEMBERS lists those of a quorum")
    }
    call.reply.array(members.count)
    for member in members {
      let fields: [(String, String)] = [
        ("id", member.name), ("address", member.address?.description ?? ""), ("zone", member.zone),
        ("role", member.role.rawValue),
        ("up", member.isUp ? "1" : "0"),
      ]
      call.reply.fields(fields)
    }
  }

  private static func handOver(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .syntax }
    try QuorumCommands.enqueue(
      call, .order(.handOver(to: call.count == 3 ? try QuorumCommands.memberText(call, 2) : nil)))
  }

  private static func doctor(_ call: Call) throws(CommandError) {
    call.node.auditRecords()
    call.reply.lines(call.node.status.diagnosis)
  }

  private static func ready(_ call: Call) throws(CommandError) {
    guard call.count == 2 || call.count == 3 && call.is(2, "STRICT") else { throw .syntax }
    if let reason = call.node.status.unreadiness(isStrict: call.count == 3) {
      throw CommandError("NOTREADY \(oneLine(reason))")
    }
    call.reply.ok()
  }

  /// `REPLCONF TERN-PEER key=value …`. The reply comes after the next step.
  static func takeStatus(_ call: Call) throws(CommandError) {
    guard call.node.configuration.isMember else {
      throw CommandError("ERR this node has no tern-join")
    }
    guard let coordination = call.node.coordination, call.node.quorum?.isReady == true else {
      throw CommandError("LOADING this member is starting")
    }
    let ownHost: String = ServerAddress(call.session.localAddress)?.host ?? "127.0.0.1"
    call.session.isAsynchronous = true
    if call.count > 3, call.is(2, "TRY") { return try dryRun(call) }
    coordination.nextStep = .min
    if let run = BusySignal.run(in: call) {
      if coordination.coordinator.noteBusy(run: run) { call.node.quorum?.busyTime.noteSign(now: call.node.steadyTime) }
      return call.reply.ok()
    }
    let words: [String] = (2..<call.count).map { call.text($0) }
    if let error = coordination.coordinator.received(words, from: call.session.peerHost, at: ownHost) {
      throw CommandError(error)
    }
    try QuorumCommands.enqueue(call, .status)
  }

  /// `REPLCONF TERN-PEER TRY command …`: whether the other member would be allowed that command.
  private static func dryRun(_ call: Call) throws(CommandError) {
    let count: Int = call.count - 3
    guard let command = call.engine.table.find(call.arguments + 3, count) else {
      throw CommandError("ERR unknown command '\(printable(call[3].buffer))'")
    }
    let arity: Int = command.pointee.arity
    guard arity > 0 ? count == arity : count >= -arity else { throw .wrongArity(command.pointee.fullName) }
    guard call.session.user?.denial(of: call.inner(command, from: 3)) == nil else {
      throw CommandError("NOPERM this user may not run '\(command.pointee.fullName)'")
    }
    call.reply.ok()
  }
}
