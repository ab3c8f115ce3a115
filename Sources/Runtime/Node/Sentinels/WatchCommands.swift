internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The subcommands of TERN that only the sentinels of a watched group send. `QuorumCommands` has those of the election.
enum WatchCommands {
  private static let flags: CommandFlags = [.admin, .noScript, .stale, .noMulti]

  static let specs: [CommandSpec] = [
    CommandSpec(
      "RECORD", arity: 3, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Stores the winner of the epoch that this member has promised.", complexity: "O(1)",
      arguments: [CommandArgument("winner", .string)], handler: record),
    CommandSpec(
      "RENEW", arity: 3, flags: flags, categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Lets this primary go on in a new epoch, if need be without its replicas.", complexity: "O(1)",
      arguments: [CommandArgument("epoch", .integer)], handler: renew),
    CommandSpec(
      "WATCH", arity: 5, flags: flags.union(.loading), categories: [.dangerous], group: .server, since: "7.0.0",
      summary: "Tells this node that a sentinel watches it, or no longer does.",
      complexity: "O(N) with N being the number of nodes",
      arguments: [
        CommandArgument("sentinel-id", .string),
        CommandArgument(
          "news",
          .oneOf([
            CommandArgument("nodes", .string, token: "NODES"), CommandArgument("others", .string, token: "REMOVED"),
          ])),
      ], handler: watch),
  ]

  static let help: [String] = [
    "RECORD <epoch>:<member>", "    Store the winner of the promised epoch.",
    "RENEW <epoch>", "    Go on as the primary in a new epoch, if need be without the replicas.",
    "WATCH <sentinel-id> NODES <id@host:port,...>|REMOVED <other-sentinel-id,...>",
    "    A sentinel tells the addresses of the group, or that it no longer watches it.",
  ]

  private static func record(_ call: Call) throws(CommandError) {
    guard let winner = EpochWinner(call.text(2)), call.node.isWatchedMember else { throw .syntax }
    try QuorumCommands.enqueue(call, .record(winner))
  }

  private static func renew(_ call: Call) throws(CommandError) {
    let epoch: UInt64 = try QuorumCommands.number(call, 2, "epoch", min: 1)
    let node: NodeCore = call.node
    guard !node.isWatchedMember else { return try QuorumCommands.enqueue(call, .renew(epoch)) }
    guard node.sentinelRequest == .founding else { throw CommandError("ERR renew \(epoch): no new epoch is needed") }
    if let left: UInt64 = node.watch.leftEpoch, epoch <= left {
      throw CommandError("STALEEPOCH renew \(epoch): promise is \(left)")
    }
    guard node.beginJoining(for: .founding(sessionID: call.session.id), epoch: epoch) else {
      throw CommandError("ERR renew \(epoch): this node cannot join a quorum now")
    }
    call.engine.block(call.session, .host("tern"))
  }

  private static func watch(_ call: Call) throws(CommandError) {
    let node: NodeCore = call.node
    guard call[2].count <= 64, call[4].count <= 32 << 10 else { throw .syntax }
    if call.is(3, "NODES") {
      node.watch.note(sentinel: call.text(2), on: call.session)
      node.quorum?.machine?.note(KnownNodes(text: call.text(4)))
    } else if call.is(3, "REMOVED") {
      let others: [String] = call.text(4).split(separator: ",").map(String.init)
      let wasLast: Bool = node.watch.noteRemoval(bySentinel: call.text(2), others: others)
      if wasLast, node.isWatchedMember, node.leads {
        node.quorum?.requests.commands.append((call.session.id, .unwatched, isAnswered: true))
      }
    } else {
      throw .syntax
    }
    call.reply.ok()
  }
}
