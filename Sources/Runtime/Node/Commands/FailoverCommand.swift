internal import TernEngine
internal import TernReplication

extension ReplicationCommands {
  static let failoverSpec = CommandSpec(
    "FAILOVER", arity: -1, flags: [.admin, .noScript, .stale], group: .server, since: "6.2.0",
    summary: "Hands the primary's role to one of its replicas.", complexity: "O(1)",
    arguments: [
      CommandArgument(
        "target",
        .block([
          CommandArgument("host", .string), CommandArgument("port", .integer),
          CommandArgument("force", .pureToken, token: "FORCE", optional: true),
        ]), token: "TO", optional: true),
      CommandArgument("abort", .pureToken, token: "ABORT", optional: true),
      CommandArgument("milliseconds", .integer, token: "TIMEOUT", optional: true),
    ],
    handler: failover)

  static func failover(_ call: Call) throws(CommandError) {
    let node = call.node
    if call.count == 2, call.is(1, "ABORT") {
      guard node.watch.handover == nil else {
        throw CommandError("ERR the sentinels run this failover, so it cannot be aborted. It loses no write")
      }
      guard node.failover != nil else { throw CommandError("ERR No failover in progress.") }
      node.abortFailover("Failover manually aborted")
      return call.reply.ok()
    }
    var timeout: Int64?
    var target: ServerAddress?
    var isForced = false
    var i = 1
    while i < call.count {
      if call.is(i, "TIMEOUT"), i + 1 < call.count, timeout == nil {
        let value = try call.integer(i + 1)
        guard value > 0 else { throw CommandError("ERR FAILOVER timeout must be greater than 0") }
        timeout = value
        i += 1
      } else if call.is(i, "TO"), i + 2 < call.count, target == nil {
        target = .init(host: call.text(i + 1), port: Int(try call.integer(i + 2)))
        i += 2
      } else if call.is(i, "FORCE"), !isForced {
        isForced = true
      } else {
        throw .syntax
      }
      i += 1
    }
    guard node.failover == nil, node.watch.handover == nil else {
      throw CommandError("ERR FAILOVER already in progress.")
    }
    guard !node.offersQuorum || node.isWatchedMember else {
      throw CommandError(
        "ERR FAILOVER changes the primary without a vote, which 'tern-join' does not allow; "
          + "use \(node.handoverCommand).")
    }
    guard !node.isReplica else { throw CommandError("ERR FAILOVER is not valid when server is a replica.") }
    guard !node.downstream.replicas.isEmpty else { throw CommandError("ERR FAILOVER requires connected replicas.") }
    guard !isForced || timeout != nil && target != nil else {
      throw CommandError("ERR FAILOVER with force option requires both a timeout and target HOST and IP.")
    }
    let replica: DownstreamMachine.Replica? = node.downstream.replicas.first {
      $0.shownAddress == target?.host && $0.listeningPort == target?.port
    }
    if target != nil {
      guard let replica else { throw CommandError("ERR FAILOVER target HOST and PORT is not a replica.") }
      guard replica.isOnline else { throw CommandError("ERR FAILOVER target replica is not online.") }
    }
    if node.isWatchedMember {
      try node.requestHandover(to: replica, timeout: timeout)
      return call.reply.ok()
    }
    call.reply.ok()
    // A client that follows redirections expects its next write to reach the new primary, as with Valkey.
    node.beginFailover(to: target, timeout: timeout, isForced: isForced, pausesAtOnce: call.session.referral.isWanted)
  }
}
