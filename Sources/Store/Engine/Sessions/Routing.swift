/// Decides where a client's command runs in a cluster: here, here after the leader has named its position, or on the
/// leader.
package struct Routing {
  unowned(unsafe) let engine: Engine

  private var rules: DeferralRules { engine.deferring }

  private static let neverDeferred: Session.Gates = [
    .unauthenticated, .subscribed, .replica, .primaryLink, .undeferred, .superseded,
  ]
  /// Besides data commands and scripts, these need the leader's state.
  private static let leadersCommands: Set<String> = [
    "watch", "wait", "waitaof", "script|load", "script|exists", "script|flush", "script|show",
  ]
  /// These may be part of a forwarded transaction.
  private static let harmlessCommands: Set<String> = ["multi", "exec", "unwatch", "select", "ping", "echo", "time"]

  /// Whether this node sends the client to its primary while it is a replica. A member that forwards keeps the client
  /// instead: valkey-swift would use only the primary's address from then on, also after that server has died.
  func redirects(_ session: Session) -> Bool { session.referral.isWanted && !rules.writes }

  /// Sets the command aside if it needs the leader. Returns false if it is executed or refused as usual.
  func defers(_ call: Call) -> Bool {
    let session: Session = call.session
    guard let deferral = session.deferral, !engine.gates.contains(.busy) else { return false }
    let kind: Deferral.Kind? =
      session.gates.isDisjoint(with: Self.neverDeferred) && !isBarred(call) ? kind(of: call, deferral) : nil
    let flags: CommandFlags = call.command.pointee.flags
    let isQueued: Bool = session.gates.contains(.inMulti) && !flags.contains(.notQueued)
    if session.gates.contains(.confirmed) {
      let onlyReads: Bool =
        session.gates.contains(.inMulti) ? session.transaction.commonFlags.contains(.readonly) : !call.movesCursor
      deferral.note(kind != .read || isQueued ? .final : onlyReads ? .reads : .readsAndMore, from: session.reply.count)
    }
    if session.gates.contains(.undeferred), !isQueued {
      if call.command.pointee.fullName == "exec" {
        forEachQueued(of: session, keepScript)
      } else {
        keepScript(of: call)
      }
    }
    guard let kind, !engine.belongsToPrimary(call, engine.flags(of: call).any), !engine.gates.contains(.moved) else {
      return false
    }
    guard !isQueued || !flags.contains(.noMulti),
      !session.gates.contains(.restricted) || engine.isAllowed(session, call.command, call.arguments, call.count)
    else { return false }
    if isQueued {
      engine.queue(call)
      return true
    }
    guard kind != .read || !session.gates.contains(.confirmed) else { return false }
    let expectsDebugger: Bool = session.gates.contains(.expectsDebugger)
    if expectsDebugger, flags.contains(.runsScript) {
      refuseDebugged(call)
      return true
    }
    (deferral.kind, deferral.count, deferral.isMuted) = (kind, 1, session.gates.contains(.replySkipped))
    if kind != .read {
      let name: String = call.command.pointee.fullName
      (deferral.watches, deferral.blocks) = (name == "watch", flags.contains(.blocking))
      describe(call, in: deferral)
      deferral.isOpen = kind == .forward && Self.joinsRun(flags) && !deferral.isMuted && !expectsDebugger
    }
    Self.encode(call.arguments, call.count, into: &deferral.run)
    session.gates.insert(.deferring)
    engine.deferring.arrivals.append(session)
    return true
  }

  /// Notes what the leader is about to run: the call, or its transaction.
  private func describe(_ call: Call, in deferral: Deferral) {
    deferral.flags = []
    deferral.writes = false
    deferral.ties.areNeeded = false
    guard deferral.kind == .transaction else { return Self.add(call.command, to: deferral) }
    for item in call.session.transaction.queued { Self.add(item.command, to: deferral) }
  }

  private static func add(_ record: UnsafeMutablePointer<CommandRecord>, to deferral: Deferral) {
    let flags: CommandFlags = record.pointee.flags
    deferral.flags.formUnion(flags)
    guard flags.isDisjoint(with: [.write, .mayReplicate, .admin]) else {
      deferral.writes = true
      return
    }
    guard flags.contains(.prefersLeader) || !flags.contains(.readonly) else { return }
    let name: String = record.pointee.fullName
    if name == "ft.cursor|read" || name == "script|flush" { deferral.writes = true }
    if name.hasPrefix("ft.") || name.hasPrefix("wait") { deferral.ties.areNeeded = true }
  }

  /// Whether the mode of the connection forbids the command on any member. That error must not be hidden by one about
  /// the leader.
  func isBarred(_ call: Call) -> Bool {
    let gates: Session.Gates = call.session.gates
    return gates.contains(.subscribed)
      || gates.contains(.monitor) && !engine.flags(of: call).any.isDisjoint(with: [.write, .readonly, .mayReplicate])
  }

  /// Answers the script after SCRIPT DEBUG. The leader has not seen that command, and would run it.
  func refuseDebugged(_ call: Call) {
    call.session.gates.remove(.expectsDebugger)
    engine.fail(call, .noDebugger)
  }

  /// For a command that fails for lack of a leader.
  private func keepScript(of call: Call) {
    let session: Session = call.session
    guard rules.writes, call.command.pointee.flags.contains(.runsScript), !session.gates.contains(.unauthenticated),
      !session.gates.contains(.restricted) || engine.isAllowed(session, call.command, call.arguments, call.count)
    else { return }
    engine.scripting.learn(from: call)
  }

  /// For an EXEC whose watches have ended with their leader.
  func keepScripts(ofOutdated session: Session) {
    if session.deferral?.ties.watchesKeys == true || engine.gates.contains(.notLeader) {
      forEachQueued(of: session, keepScript)
    }
  }

  /// Whether a transaction without writes has a command that would go to the leader by itself.
  private func queuePrefersLeader(of session: Session, _ deferral: Deferral) -> Bool {
    guard session.transaction.flags.contains(.prefersLeader) || !session.transaction.commonFlags.contains(.readonly)
    else { return false }
    var (prefers, isSeparable): (Bool, Bool) = (false, true)
    forEachQueued(of: session) { call in
      if kind(of: call, deferral) == .forward { prefers = true }
      if ForwardedTransaction.isInseparable(call) { isSeparable = false }
    }
    return prefers && isSeparable
  }

  private func kind(of call: Call, _ deferral: Deferral) -> Deferral.Kind? {
    let session: Session = call.session
    let record: UnsafeMutablePointer<CommandRecord> = call.command
    let read: Deferral.Kind? = rules.reads && !session.isAsynchronous ? .read : nil
    let flags: CommandFlags = record.pointee.flags
    if flags.contains(.runsScript) {
      // The leader has the right error for a function that may write.
      let onlyReads: Bool = record.pointee.fullName == "fcall_ro" && !engine.flags(of: call).any.contains(.write)
      return rules.writes && !onlyReads ? .forward : read
    }
    if flags.contains(.write) { return rules.writes ? .forward : nil }
    if !flags.isDisjoint(with: .touchesData) {
      return read != nil && rules.writes && call.prefersLeader ? .forward : read
    }
    if call.countsSubscribers { return rules.writes && rules.subscribers ? .forward : nil }
    if flags.contains(.mayReplicate) { return rules.writes && !call.isSentinelHello ? .forward : nil }
    if flags.contains(.admin) { return rules.reads && call.isOrder ? .forward : nil }
    guard session.gates.contains(.inMulti), flags.contains(.notQueued) else {
      return rules.writes && Self.leadersCommands.contains(record.pointee.fullName) ? .forward : nil
    }
    guard record.pointee.fullName == "exec" else { return nil }
    let queued: CommandFlags = session.transaction.flags
    let mustForward: Bool = deferral.ties.watchesKeys || !queued.isDisjoint(with: [.write, .mayReplicate, .runsScript])
    if rules.writes, mustForward || queuePrefersLeader(of: session, deferral) {
      // Watches from the time when this node led are unknown to the leader.
      if session.transaction.watchCount > 0 { session.gates.insert(.watchBroken) }
      if session.gates.isDisjoint(with: [.watchBroken, .execAborted]) { return .transaction }
      // It fails without running anything.
      session.transaction.flags = []
      return read
    }
    return !queued.isDisjoint(with: [.touchesData, .runsScript]) || session.transaction.watchCount > 0 ? read : nil
  }

  /// For a command that has waited in vain for a leader. This member's own answer would be partial, or an error that
  /// clients do not retry.
  func needsLeader(_ call: Call) -> Bool {
    let (session, flags): (Session, CommandFlags) = (call.session, call.command.pointee.flags)
    guard let deferral = session.deferral, !flags.contains(.admin) else { return false }
    let isInMulti: Bool = session.gates.contains(.inMulti)
    let onlyReads: Bool = (isInMulti ? session.transaction.commonFlags : flags).contains(.readonly)
    return !(session.isAsynchronous && onlyReads) && kind(of: call, deferral) == (isInMulti ? .transaction : .forward)
  }

  private static func joinsRun(_ flags: CommandFlags) -> Bool {
    !flags.isDisjoint(with: [.touchesData, .runsScript, .mayReplicate]) && flags.isDisjoint(with: [.blocking, .admin])
  }

  /// Takes a command that has arrived after a deferred one.
  @inline(never)
  func setAside(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int
  ) {
    guard let deferral = session.deferral else { return }
    // CLIENT CACHING applies to one command, and keys that are tracked here survive a change of the leader.
    if deferral.isOpen, let record, Self.joinsRun(record.pointee.flags), !record.pointee.hasSubcommands,
      record.pointee.flags.contains(.write) || !session.gates.contains(.tracking),
      record.pointee.arity > 0 ? count == record.pointee.arity : count >= 0 - record.pointee.arity,
      !session.gates.contains(.restricted) || engine.isAllowed(session, record, arguments, count)
    {
      deferral.count += 1
      Self.add(record, to: deferral)
      return Self.encode(arguments, count, into: &deferral.run)
    }
    deferral.isOpen = false
    Self.encode(arguments, count, into: &deferral.later)
  }

  /// Only whole requests are set aside. Anything else stays with the driver until the deferred commands have run: they
  /// must not meet the parser's state of a later request, and a protocol error must follow their replies.
  static func beginsWithWholeRequest(_ input: UnsafeRawBufferPointer, limits: RequestParser.Limits) -> Bool {
    guard input.first == UInt8(ascii: "*") else {
      guard let newline: Int = input.firstIndex(of: 10), newline <= RequestParser.inlineBytesMax else { return false }
      return QuotedArguments.split(input[..<(newline > 0 && input[newline - 1] == 13 ? newline - 1 : newline)]) != nil
    }
    var request: PartialRequest = PartialRequest()
    if case .complete = request.resume(input, limits: limits, bulkBytesMax: limits.bulkBytes) { return true }
    return false
  }

  static func encode(_ arguments: UnsafePointer<ArgumentView>, _ count: Int, into bytes: inout [UInt8]) {
    bytes.reserveCapacity(max(bytes.count, 112))
    RESPCommand.header("*", count, into: &bytes)
    for i in 0..<count { RESPCommand.bulk(arguments[i].buffer, into: &bytes) }
  }

  /// The leader has changed. Returns whether a client that waits for keys goes on: a reader here, and any other at the
  /// next leader, as it has taken nothing so far.
  func continues(_ wait: KeyWait) -> Bool {
    let session: Session = wait.session
    if session.gates.contains(.deferring) { return true }
    guard rules.writes, engine.gates.contains(.notLeader), let deferral = session.deferral, let command = wait.command,
      let arguments = wait.arguments, session.gates.isDisjoint(with: Self.neverDeferred)
    else { return false }
    guard command.pointee.flags.contains(.write) else {
      if !session.isAsynchronous { deferral.note(.reads, from: session.reply.count) }
      return true
    }
    arguments.withCall(of: engine, session, command) { Self.encode($0.arguments, $0.count, into: &deferral.run) }
    if let deadline: Int64 = wait.deadline { deferral.changeTimeout { _ in deadline - engine.steadyTime } }
    engine.abandonWait(of: session)
    session.unfinished = nil
    session.onWake = nil
    session.gates.insert(.deferring)
    engine.deferring.arrivals.append(session)
    return true
  }

  // MARK: on the leader

  /// Gives a forwarded session the rights of its client's user. Without that user here, it has none.
  ///
  /// - Parameters:
  ///   - name: nil for the other server itself
  ///   - foreign: that user on the other server, if it is restricted there
  package func impersonate(_ name: [UInt8]?, foreign: User?, in session: Session) {
    let isKnown: Bool =
      session.user?.name == name && session.gates.intersection([.forwarded, .unauthenticated]) == .forwarded
    if isKnown, foreign == nil, session.secondUser == nil { return }
    session.gates.insert(.forwarded)
    // `off` only prevents new logins, and the client's member has checked that of a shared user by the same rules.
    let isShared: Bool = engine.access.authority != nil && name.map(engine.access.isPerMember) == false
    if !isKnown { engine.logIn(session, asFirstOf: [name ?? AccessControl.defaultName], evenIfOff: isShared) }
    session.secondUser = foreign?.limits == session.user?.limits ? nil : foreign
    engine.updateAccess(of: session)
    if session.user?.name != name ?? AccessControl.defaultName
      || !isKnown && !isShared && session.user?.rights.isOn != true
    {
      session.gates.insert(.unauthenticated)
    }
  }

  /// A member vouches for the names of its clients' users. That must not give it the leader's administration.
  func refusal(ofForwarded call: Call) -> CommandError? {
    // A program's calls run as the member's own user.
    guard !call.session.gates.contains(.program), !call.changesSharedUsers else { return nil }
    let flags: CommandFlags = call.command.pointee.flags
    if Self.joinsRun(flags.subtracting(.blocking)) {
      return rules.writes ? nil : CommandError("READONLY The leader does not have 'tern-forward yes'.")
    }
    let name: String = call.command.pointee.fullName
    if call.isOrder || call.countsSubscribers || Self.leadersCommands.contains(name)
      || Self.harmlessCommands.contains(name)
    {
      return nil
    }
    if ForwardedTransaction.setsMode(call) { return nil }
    return CommandError("ERR '\(name)' cannot be forwarded to the leader")
  }
}

extension Call {
  fileprivate var countsSubscribers: Bool {
    command.pointee.flags.contains(.pubsub) && command.pointee.fullName.utf8.starts(with: "pubsub|".utf8)
  }

  /// The server keeps this cursor, so a second attempt would skip rows.
  var movesCursor: Bool {
    command.pointee.flags.contains(.prefersLeader) && command.pointee.fullName == "ft.cursor|read"
  }

  var opensCursor: Bool { command.pointee.fullName == "ft.aggregate" && prefersLeader }
  package var awaitsCopies: Bool { command.pointee.fullName == "wait" || command.pointee.fullName == "waitaof" }

  /// FT.AGGREGATE opens a cursor only on request.
  fileprivate var prefersLeader: Bool {
    command.pointee.flags.contains(.prefersLeader)
      && (command.pointee.fullName != "ft.aggregate" || (1..<count).contains { self.is($0, "WITHCURSOR") })
  }

  /// A change of the members or of the leader.
  fileprivate var isOrder: Bool {
    command.pointee.fullName == "tern|handover" || command.pointee.fullName == "tern|members" && count > 2
  }
}
