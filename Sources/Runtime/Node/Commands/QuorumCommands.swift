internal import TernEngine
import TernQuorum
internal import TernReplication

/// The TERN command, with which sentinels and operators fence, promote and direct the members of a quorum, and the
/// handshake between members.
enum QuorumCommands {
  private static let flags: CommandFlags = [.admin, .noScript, .stale, .noMulti, .noAsyncLoading]
  private static let epoch = CommandArgument("epoch", .integer)

  static let all: [CommandSpec] = [
    CommandSpec(
      "TERN", arity: -2, flags: [], group: .server, since: "7.0.0",
      summary: "Holds the commands of clusters and of groups that sentinels watch.",
      complexity: "Depends on subcommand.",
      subcommands: [
        CommandSpec(
          "FENCE", arity: -3, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
          summary: "Promises not to follow a leader of a lower epoch, and returns the position of the data.",
          complexity: "O(1)",
          arguments: [epoch, CommandArgument("released", .integer, token: "RELEASED", optional: true)], handler: fence),
        CommandSpec(
          "PREPARE", arity: -3, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
          summary: "Stores the epoch of a planned failover in advance.", complexity: "O(1)",
          arguments: [epoch, CommandArgument("renew", .pureToken, token: "RENEW", optional: true)], handler: prepare),
        CommandSpec(
          "PROMOTE", arity: -6, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
          summary: "Makes this member the leader of the epoch.", complexity: "O(1)",
          arguments: [
            epoch, CommandArgument("history-epoch", .integer), CommandArgument("offset", .integer),
            CommandArgument("boots", .integer), CommandArgument("members", .string, optional: true),
          ], handler: promote),
        CommandSpec(
          "FOLLOW", arity: 5, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
          summary: "Follows the leader of the epoch.", complexity: "O(1)",
          arguments: [epoch, CommandArgument("host", .string), CommandArgument("port", .integer)], handler: follow),
        CommandSpec(
          "MEMBERS", arity: -2, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
          summary: "Lists the members, or makes the leader change them by one.",
          complexity: "O(N) with N being the number of members",
          arguments: [
            CommandArgument(
              "change",
              .oneOf([
                CommandArgument(
                  "add",
                  .block([CommandArgument("add", .pureToken, token: "ADD"), CommandArgument("member", .string)])),
                CommandArgument(
                  "remove",
                  .block([CommandArgument("remove", .pureToken, token: "REMOVE"), CommandArgument("member", .string)])),
              ]), optional: true)
          ], handler: members),
        CommandSpec(
          "MEMBER", arity: 2, flags: [.admin, .noScript, .stale, .loading], group: .server, since: "7.0.0",
          summary: "Does nothing. The right to call it is the right to speak as a member.", complexity: "O(1)",
          handler: { call throws(CommandError) in call.reply.ok() }),
        MirrorCommand.spec,
        CommandSpec(
          "STATUS", arity: 2, flags: [.noScript, .stale, .loading], group: .server, since: "7.0.0",
          summary: "Returns this member's role, position and promise.", complexity: "O(1)", handler: status),
        CommandSpec(
          "HELP", arity: 2, flags: [.loading, .stale], group: .server, since: "7.0.0",
          summary: "Lists the subcommands.",
          complexity: "O(1)", handler: help),
      ] + WatchCommands.specs + ClusterCommands.specs + SafetyCommands.specs)
  ]

  static func prepare(_ call: Call) throws(CommandError) {
    try call.node.checkElectionOrder(from: call.session)
    let epoch: UInt64 = try number(call, 2, "epoch", min: 1)
    guard call.count > 3 else { return try enqueue(call, .prepare(epoch)) }
    guard call.count == 4, call.is(3, "RENEW"), call.node.isWatchedMember else { throw .syntax }
    try enqueue(call, .prepareRenewal(epoch))
  }

  static func fence(_ call: Call) throws(CommandError) {
    try call.node.checkElectionOrder(from: call.session)
    guard call.count == 3 || call.count == 5 && call.is(3, "RELEASED") else { throw .syntax }
    let released = call.count == 5 ? try number(call, 4, "released epoch", min: 1) : nil
    let epoch: UInt64 = try number(call, 2, "epoch", min: 1)
    // The sentinels are replacing this primary. If it knows nothing of their quorum, it has lost its directory.
    let knowsNoQuorum: Bool = call.node.quorum == nil && call.node.watch.leftEpoch == nil
    if knowsNoQuorum, !call.node.isReplica, call.session.isSentinel { call.node.beginJoining(for: .waiting) }
    try enqueue(call, .fence(epoch, released: released))
  }

  static func promote(_ call: Call) throws(CommandError) {
    try call.node.checkElectionOrder(from: call.session)
    let position = QuorumPosition(
      historyEpoch: try number(call, 3, "history epoch"), offset: Int64(clamping: try number(call, 4, "offset")))
    let epoch: UInt64 = try number(call, 2, "epoch", min: 1)
    let members: QuorumMembership? =
      call.count == 7 ? QuorumMembership(version: .init(epoch: epoch, number: 0), copies: 0, list: call.text(6)) : nil
    guard call.count == 6 || members != nil else { throw .syntax }
    try enqueue(call, .promote(epoch, position, boots: try number(call, 5, "boots"), members: members))
  }

  static func follow(_ call: Call) throws(CommandError) {
    try call.node.checkElectionOrder(from: call.session)
    let epoch = try number(call, 2, "epoch", min: 1)
    let port = try call.integer(4, in: 1...65535, or: CommandError("ERR Invalid master port"))
    try enqueue(call, .follow(epoch, host: call.text(3), port: Int(port)))
  }

  static func members(_ call: Call) throws(CommandError) {
    guard let quorum = call.node.quorum else { throw asynchronous }
    if call.count == 2 {
      return call.reply.lines(quorum.machine?.membership.names ?? [])
    }
    guard call.count == 4, call.is(2, "ADD") || call.is(2, "REMOVE") else { throw .syntax }
    let name: String = try memberText(call, 3)
    try enqueue(call, .order(call.is(2, "ADD") ? .add(name) : .remove(name)))
  }

  /// An id or an address.
  static func memberText(_ call: Call, _ index: Int) throws(CommandError) -> String {
    let text: String = call.text(index).lowercased()
    if MemberNames.isID(text) { return text }
    do throws(ConfigurationReason) { return try MemberAddress.checked(Array(text.utf8)) } catch {
      throw CommandError("ERR \(error)")
    }
  }

  static func status(_ call: Call) throws(CommandError) {
    guard call.node.quorum != nil else { throw asynchronous }
    call.reply.fields(call.node.status.quorumFields)
  }

  static func help(_ call: Call) throws(CommandError) {
    let lines: [String] =
      [
        "TERN <subcommand> [<arg> [value] [opt] ...]. Subcommands are:", "PREPARE <epoch> [RENEW]",
        "    Store the epoch, so that a later FENCE or RENEW need not wait for the disk. This changes nothing else.",
        "FENCE <epoch> [RELEASED <led-epoch>]",
        "    Promise the epoch, stop leading or following, and return the position of the data. RELEASED: the leader",
        "    of that epoch has given up its role, so there is no need to wait until its lease expires.",
        "PROMOTE <epoch> <history-epoch> <offset> <boots> [<members>]",
        "    Lead the epoch, if the data have not changed since FENCE.",
        "FOLLOW <epoch> <host> <port>", "    Follow the leader of the epoch.", "MEMBERS [ADD|REMOVE <id-or-address>]",
        "    Who the members are; the leader adds one that follows it, or removes one, and answers when",
        "    enough of the new members have the change.",
        "MEMBER", "    Does nothing. A user who may call it may join as a member, like the user in 'masteruser'.",
        "MIRROR [SWITCH [TIMEOUT <milliseconds>] [FORCE]|RETURN [HOLD <milliseconds>] [ACCEPTLOSS]|RETURN FORCE]",
        """
            Shows the progress of the copy on another server or a cluster ('mirror-to'). SWITCH pauses writes, \
        sends the
        """,
        """
            rest, compares both sides, and redirects clients; FORCE ignores the obstacles in the status. RETURN \
        serves
        """,
        """
            clients here again, with what they have written there; for HOLD, writes there wait. It needs \
        ACCEPTLOSS if
        """,
        "    the target may have lost data. RETURN FORCE does without the target, which is lost, and ends the mirror.",
        "STATUS", "    Returns this member's role, position and promise.",
        "    (PREPARE, FENCE, PROMOTE and FOLLOW are for sentinels. Members that elect refuse them from others.)",
      ] + WatchCommands.help + ClusterCommands.help + SafetyCommands.help + ["HELP", "    Prints this help."]
    call.reply.array(lines.count)
    for line in lines { call.reply.simple(line) }
  }

  // MARK: REPLCONF tern-member, REPLICAOF

  /// `REPLCONF tern-member <name> promise <epoch> [list <copies> <name,name…> | watched <source>]`.
  static func member(_ call: Call) throws(CommandError) {
    guard [5, 7, 8].contains(call.count), call.is(3, "PROMISE") else { throw .syntax }
    let name = call.text(2).lowercased()
    if call.count == 7 {
      guard let source = SentinelWatch.Source(rawValue: call.text(6)), MemberNames.isID(name) else { throw .syntax }
      try call.node.checkWatchedFollower(name, source: source, on: call.session)
    } else if call.node.isWatchedMember {
      throw CommandError("ERR sentinels watch this node, so it is no member of a cluster")
    }
    var list: QuorumMembership?
    if call.count == 8 {
      guard call.is(5, "LIST") else { throw .syntax }
      let names = call.text(7).lowercased().split(separator: ",").map(String.init)
      let copies = try number(call, 6, "copies")
      guard (1...MemberNames.countMax).contains(names.count), copies <= UInt64(names.count) else { throw .syntax }
      list = QuorumMembership(names: names, copies: Int(copies))
    }
    try enqueue(call, .memberArrived(name, promise: try number(call, 4, "promise"), list: list))
  }

  /// REPLICAOF for a member. Where sentinels elect, it works as in Redis (rule 30). In a transaction, as real Sentinels
  /// send it, the reply comes first.
  static func replicaOf(_ call: Call) throws(CommandError) {
    try call.node.checkReplicaOf()
    if call.is(1, "NO"), call.is(2, "ONE") {
      // A watched primary that can neither commit nor get a new epoch has no other way out.
      let isStuck: Bool = call.node.isWatchedMember && call.node.lacksLease(call.node.steadyTime)
      guard call.node.isReplica || isStuck else { return call.reply.ok() }
      return try enqueue(call, .replicaOfNobody, isTransactional: true)
    }
    let port = try call.integer(2, in: 0...65535, or: CommandError("ERR Invalid master port"))
    try enqueue(call, .replicaOf(host: call.text(1), port: Int(port)), isTransactional: true)
  }

  // MARK: parts

  static let asynchronous = CommandError(
    "ERR this node is not a member of a cluster, or its tern-durability is async")

  /// Runs the command after the current batch: see `QuorumRequests.commands`.
  static func enqueue(
    _ call: Call, _ command: QuorumRequests.Command, isTransactional: Bool = false
  ) throws(CommandError) {
    guard let quorum = call.node.quorum else { throw asynchronous }
    guard quorum.isReady else { throw CommandError("LOADING this member's start is not on its disk yet") }
    let isInTransaction = call.engine.isExecutingTransaction
    guard !isInTransaction || isTransactional else {
      throw CommandError("ERR Command not allowed inside a transaction")
    }
    if isInTransaction { call.reply.ok() } else { call.engine.block(call.session, .host("tern")) }
    quorum.requests.commands.append((call.session.id, command, isAnswered: isInTransaction))
  }

  static func number(_ call: Call, _ index: Int, _ name: String, min: Int64 = 0) throws(CommandError) -> UInt64 {
    let error = CommandError("ERR \(name) is not an integer or out of range")
    let value = try call.integer(index, or: error)
    guard value >= min else { throw error }
    return UInt64(value)
  }
}
