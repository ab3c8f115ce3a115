internal import TernEngine
internal import TernReplication

/// REPLICAOF, PSYNC and related commands.
enum ReplicationCommands {
  private static let addressOrNobody = [
    CommandArgument(
      "args",
      .oneOf([
        CommandArgument("host-port", .block([CommandArgument("host", .string), CommandArgument("port", .integer)])),
        CommandArgument(
          "no-one",
          .block([CommandArgument("no", .pureToken, token: "NO"), CommandArgument("one", .pureToken, token: "ONE")])),
      ]))
  ]

  static let all: [CommandSpec] = [
    CommandSpec(
      "REPLICAOF", arity: 3, flags: [.admin, .noScript, .stale, .noAsyncLoading], categories: [.dangerous],
      group: .server,
      since: "5.0.0", summary: "Makes this node a replica of another, or a primary again (NO ONE).", complexity: "O(1)",
      arguments: addressOrNobody, handler: replicaOf),
    CommandSpec(
      "SLAVEOF", arity: 3, flags: [.admin, .noScript, .stale, .noAsyncLoading], categories: [.dangerous],
      group: .server,
      since: "1.0.0", summary: "The old spelling of REPLICAOF.", complexity: "O(1)",
      deprecated: .init(since: "5.0.0", replacedBy: "`REPLICAOF`"),
      arguments: addressOrNobody, handler: replicaOf),
    CommandSpec(
      "REPLCONF", arity: -1, flags: [.admin, .noScript, .loading, .stale, .allowBusy, .systemCommand], group: .server,
      since: "3.0.0",
      summary: "Reports a replica's properties and position to its primary.", complexity: "O(1)", handler: replconf),
    CommandSpec(
      "PSYNC", arity: -3, flags: [.admin, .noScript, .noAsyncLoading, .noMulti], group: .server, since: "2.8.0",
      summary: "Asks for the stream of writes from an offset on.", complexity: "",
      arguments: [CommandArgument("replicationid", .string), CommandArgument("offset", .integer)], handler: psync),
    CommandSpec(
      "SYNC", arity: 1, flags: [.admin, .noScript, .noAsyncLoading, .noMulti], group: .server, since: "1.0.0",
      summary: "Requests all data, followed by the stream of writes.", complexity: "", handler: sync),
    CommandSpec(
      "ROLE", arity: 1, flags: [.noScript, .loading, .stale, .fast, .sentinel], categories: [.admin, .dangerous],
      group: .server,
      since: "2.8.12", summary: "Returns the node's replication role and its counterparts.", complexity: "O(1)",
      handler: role),
    CommandSpec(
      "WAIT", arity: 3, flags: [.blocking], categories: [.connection], group: .generic, since: "3.0.0",
      summary: "Waits until replicas hold the writes made so far.", complexity: "O(1)",
      tips: ["request_policy:all_shards", "response_policy:agg_min"],
      arguments: [CommandArgument("numreplicas", .integer), CommandArgument("timeout", .integer)], handler: wait),
    CommandSpec(
      "WAITAOF", arity: 4, flags: [.blocking], categories: [.connection], group: .generic, since: "7.2.0",
      summary: "Waits until the append-only files of this node and of replicas hold the writes made so far on disk.",
      complexity: "O(1)",
      tips: ["request_policy:all_shards", "response_policy:agg_min"],
      arguments: [
        CommandArgument("numlocal", .integer), CommandArgument("numreplicas", .integer),
        CommandArgument("timeout", .integer),
      ], handler: waitAOF),
    failoverSpec,
  ]

  static func replicaOf(_ call: Call) throws(CommandError) {
    let node = call.node
    guard node.failover == nil else { throw CommandError("ERR REPLICAOF not allowed while failing over.") }
    guard ReplicationSource.isHost(call.text(1)) else { throw CommandError("ERR Invalid master host") }
    if node.quorum != nil { return try QuorumCommands.replicaOf(call) }
    if call.is(1, "NO"), call.is(2, "ONE") {
      guard node.isReplica else { return call.reply.ok() }
      node.becomePrimary(requestedBy: call.clientDescription)
      return node.confirmNewRole(to: call)
    }
    let invalidPort = CommandError("ERR Invalid master port")
    let port = try call.integer(2, or: invalidPort)
    guard (0...65535).contains(port) else { throw invalidPort }
    let host = call.text(1)
    if node.replicas.contains(call.session), node.downstream.replica(Int(call.session.id)) != nil {
      throw CommandError("ERR Command is not valid when client is a replica.")
    }
    let isSame: Bool = node.upstream.isReplica(of: host, Int(port))
    node.replicate(host, Int(port), requestedBy: call.clientDescription, now: node.now)
    guard !isSame else { return call.reply.simple("OK Already connected to specified master") }
    node.confirmNewRole(to: call)
  }

  static let notMember: CommandError = CommandError(
    "NOPERM only this node's masteruser, or a user with +tern|member, may speak as a member")

  static func replconf(_ call: Call) throws(CommandError) {
    let node = call.node
    if call.count == 3, call.is(1, ComparisonMessage.option), node.quorum != nil {
      return try node.takeComparisonMessage(call)
    }
    if call.session.gates.contains(.primaryLink) {
      // GETACK follows the writes that it asks about in the stream. It is answered after the whole batch is counted.
      if call.count >= 2, call.is(1, "GETACK") { node.stream.needsAcknowledgement = true }
      if call.count == 6, call.is(1, "TERN-BEAT") { try node.answerHeartbeat(call) }
      if call.count >= 6, call.is(1, "TERN-HOLD") { try node.readLeaseNotice(call) }
      return
    }
    if call.session.gates.contains(.loader) { return }
    if call.count == 5, call.is(1, "TERN-BEAT"), node.quorum != nil { return try node.takeHeartbeatAnswer(call) }
    if call.count >= 4, call.is(1, "TERN-HOLD"), node.quorum != nil { return try node.takeHolderMessage(call) }
    if call.count == 3, call.is(1, "TERN-SEAT"), node.quorum != nil { return try node.takeSeatMessage(call) }
    let id = Int(call.session.id)
    let isOwnOption: Bool =
      node.quorum != nil && call.count > 1 && call[1].count > 5 && !call.session.gates.contains(.replica)
    if isOwnOption, try node.relay?.leader.take(call) == true { return }
    if isOwnOption, call.count == 3, call.is(1, "TERN-USERS"), let users = node.users {
      return try users.takeFile(call)
    }
    let isStatus: Bool = isOwnOption && call.is(1, "TERN-PEER")
    let isLease: Bool = isOwnOption && call.is(1, "TERN-LEASE")
    // A plain node, too, answers the members of a watched group.
    let hearsMember: Bool = node.quorum != nil || call.count == 7 && call.is(5, "WATCHED")
    let speaksAsMember: Bool = hearsMember && call.count > 1 && call.is(1, "TERN-MEMBER")
    if speaksAsMember || isStatus || isLease, !call.engine.access.isMember(call.session) { throw notMember }
    if speaksAsMember || isStatus || isLease { node.clientLimit.noteMember(call.session) }
    if speaksAsMember || isStatus && call.count > 2 && call.is(2, "TRY"), let name: [UInt8] = call.session.user?.name {
      node.users?.memberLogins.note(name, at: node.steadyTime)
    }
    if isLease { return try node.grantBusyLease(call) }
    if isStatus { return try ClusterCommands.takeStatus(call) }
    node.replicas.add(call.session)
    if speaksAsMember { return try QuorumCommands.member(call) }
    let arguments: [[UInt8]] = (1..<call.count).map { call.bytes($0) }
    node.perform(
      node.downstream.replconf(id, arguments, joining: node.joining(for: call.session), now: node.steadyTime))
    if node.quorum != nil { node.noteAcknowledgement(id) }
    node.checkWaits()
    node.advanceFailover()
  }

  static func psync(_ call: Call) throws(CommandError) {
    let arguments = (1..<call.count).map { call.bytes($0) }
    if let refusal = call.node.safeStartRefusal(arguments, of: call.session) { throw refusal }
    if call.count > 3, call.is(3, "FAILOVER"), call.node.offersQuorum {
      throw CommandError(
        "ERR PSYNC FAILOVER changes the primary without a vote, which a quorum does not allow")
    }
    func ask(_ words: [[UInt8]]) -> [DownstreamAction] {
      begin(call) { node, id, pending in
        node.downstream.psync(
          id, words, address: call.session.peerHost, hasPendingOutput: pending, history: &node.history,
          log: node.logBounds,
          now: node.steadyTime)
      }
    }
    // After a promotion at the primary's request, the rest is an ordinary handshake.
    if call.count > 3, call.is(3, "FAILOVER"),
      !ask(arguments).contains(where: { if case .promote = $0 { true } else { false } })
    {
      return
    }
    let offset: Int64 = max(0, Decimal.parse(call.bytes(2)) ?? 0) - 1
    let mayContinue: Bool =
      try admit(call, offset: offset) && call.node.users?.mayContinue(Int(call.session.id), from: offset) != false
    // A member knows more former ids of its log than Redis's one.
    let isFormerID: Bool = call.node.quorum?.ancestry.continues(ReplicationID(arguments[0]), upTo: offset) == true
    _ = ask(
      mayContinue
        ? [isFormerID ? call.node.history.replid.utf8 : arguments[0], arguments[1]]
        : [Array("?".utf8), Array("-1".utf8)])
  }

  private static func admit(_ call: Call, offset: Int64) throws(CommandError) -> Bool {
    call.engine.effects.commit()
    return try call.node.modulePeers.admit(call.session, offset: offset, call.node.downstream)
  }

  static func sync(_ call: Call) throws(CommandError) {
    _ = try admit(call, offset: -1)
    begin(call) { node, id, pending in
      node.downstream.sync(
        id, address: call.session.peerHost, hasPendingOutput: pending, history: &node.history, log: node.logBounds,
        now: node.steadyTime)
    }
  }

  @discardableResult
  private static func begin(_ call: Call, _ ask: (NodeCore, Int, Bool) -> [DownstreamAction]) -> [DownstreamAction] {
    let node = call.node
    let id = Int(call.session.id)
    node.replicas.add(call.session)
    // A replica that has loaded a snapshot has no log yet. The machine would rename its history, as if the data had no
    // position, and a primary that takes them back could not recognize its own replica.
    if node.isReplica, node.upstream.resume != nil { node.startLogging() }
    call.engine.effects.commit()
    // Other clients may have written during this hold of the node's lock. Notify everything that waits for the log to
    // grow before the machine learns the new end.
    node.afterCommands()
    let actions = ask(node, id, call.reply.count > 0)
    if let replica = node.downstream.replica(id) {
      node.safeStart.noteServed(replica.name)
      if !replica.isOnline { node.modulePeers.noteFullSync(of: call.session) }
      call.session.gates.insert(.replica)
      call.reply.isMuted = true
      if node.leads { node.quorum?.noteReplica(id, replica: replica) }
    }
    node.perform(actions)
    if let replica = node.downstream.replica(id) { node.users?.noteReplica(id, continues: replica.isOnline) }
    return actions
  }

  static func role(_ call: Call) throws(CommandError) {
    let configuration: Configuration = call.node.configuration
    if call.session.referral.isWanted, configuration.membership.forwards, configuration.ternDurability == .quorum {
      // Such a client moves to any server that the reply names. This member serves all its commands, so it names none.
      let offset: Int64 = call.engine.log.endOffset
      return call.reply.value(.array([.bulkString(Array("master".utf8)), .integer(offset), .array([])]))
    }
    call.reply.value(call.node.status.replicationInfo.role(call.node.downstream, call.node.upstream))
  }

  static func wait(_ call: Call) throws(CommandError) {
    if call.node.isReplica {
      throw CommandError(
        """
        ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is \
        configured to be writable (which is not the default) writes to replicas are just local and are not \
        propagated.
        """
      )
    }
    let replicas = Int(try call.integer(1, or: .notInteger))
    try wait(call, local: nil, replicas: replicas, deadline: try call.deadline(milliseconds: 2))
  }

  static func waitAOF(_ call: Call) throws(CommandError) {
    let local = try call.integer(1, or: .notInteger)
    guard local >= 0, local <= 1 else { throw CommandError("ERR value is out of range, value must between 0 and 1") }
    let isNegative = CommandError("ERR value is out of range, must be positive")
    let replicas = Int(try call.integer(2, or: isNegative))
    if replicas < 0 { throw isNegative }
    let deadline = try call.deadline(milliseconds: 3)
    if call.node.isReplica {
      throw CommandError(
        """
        ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local \
        and are not propagated.
        """
      )
    }
    if local > 0, !call.node.configuration.appendonly { throw CommandError(ClientWaits.waitsWithoutFile) }
    try wait(call, local: Int(local), replicas: replicas, deadline: deadline)
  }

  private static func wait(_ call: Call, local: Int?, replicas: Int, deadline: Int64?) throws(CommandError) {
    let node = call.node
    if let epoch = node.leadingEpoch,
      call.session.deferral?.ties.hasLostWrites(in: epoch, lineage: node.quorum?.ancestry.lineage) == true
    {
      return try call.closeForLostState()
    }
    // Within EXEC, all effects stay one unit.
    if !call.engine.isExecutingTransaction { call.engine.effects.commit() }
    // Ignores a GETACK that an earlier call has appended, so that the answer to that call stays true.
    let offset = node.dataEnd
    let copies: Copies = node.copies(upTo: offset, onDisk: local != nil)
    if copies.reach(local: local, replicas: replicas) || call.session.gates.contains(.inMulti) || !call.mayBlock {
      return copies.write(to: call.reply)
    }
    call.session.gates.insert(.blocked)
    call.session.blocked = .wait(offset: offset, local: local, replicas: replicas, deadline: deadline)
    node.waits.add(call.session)
    if replicas > 0 { node.perform(node.downstream.requestAcknowledgements()) }
  }
}

extension Call {
  /// The client, as log lines show it.
  var clientDescription: String { "id=\(session.id) addr=\(session.address) laddr=\(session.localAddress)" }
}

extension Session {
  /// The address without its port.
  var peerHost: String {
    guard !isUnixSocket, let colon = address.lastIndex(of: ":") else { return "127.0.0.1" }
    let host = address[..<colon]
    return host.first == "[" ? String(host.dropFirst().dropLast()) : String(host)
  }
}
