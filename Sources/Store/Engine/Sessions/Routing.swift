/// Decides where a client's command runs in a cluster: here, here after the leader has named its position, or on the leader.
package struct Routing {
  unowned(unsafe) let engine: Engine

  private var rules: DeferralRules { engine.deferring }

  private static let neverDeferred: Session.Gates = [
    .unauthenticated, .subscribed, .monitor, .replica, .primaryLink, .undeferred, .superseded,
  ]
  /// Besides data commands and scripts, these need the leader's state.
  private static let leadersCommands: Set<String> = ["watch", "wait", "waitaof", "script|load", "script|exists", "script|flush"]
  /// These may be part of a forwarded transaction.
  private static let harmlessCommands: Set<String> = ["multi", "exec", "unwatch", "select", "ping", "echo", "time"]

  /// Sets the command aside if it needs the leader. Returns false if it is executed or refused as usual.
  func defers(_ call: Call) -> Bool {
    let session: Session = call.session
    guard let deferral = session.deferral, !engine.gates.contains(.busy) else { return false }
    let kind: Deferral.Kind? = session.gates.isDisjoint(with: Self.neverDeferred) ? kind(of: call, deferral) : nil
    let flags: CommandFlags = call.command.pointee.flags
    let isQueued: Bool = session.gates.contains(.inMulti) && !flags.contains(.notQueued)
    if session.gates.contains(.confirmed) {
      let onlyReads: Bool = session.gates.contains(.inMulti) ? session.transaction.commonFlags.contains(.readonly) : !call.movesCursor
      deferral.note(kind != .read || isQueued ? .final : onlyReads ? .reads : .readsAndMore, from: session.reply.count)
    }
    guard let kind, !engine.belongsToPrimary(call, engine.flags(of: call).any), !engine.gates.contains(.moved) else { return false }
    guard !isQueued || !flags.contains(.noMulti),
      !session.gates.contains(.restricted) || engine.isAllowed(session, call.command, call.arguments, call.count)
    else { return false }
    if isQueued {
      engine.queue(call)
      return true
    }
    guard kind != .read || !session.gates.contains(.confirmed) else { return false }
    (deferral.kind, deferral.count, deferral.isMuted) = (kind, 1, session.gates.contains(.replySkipped))
    if kind != .read {
      let name: String = call.command.pointee.fullName
      (deferral.watches, deferral.blocks) = (name == "watch", flags.contains(.blocking) || name.hasPrefix("wait"))
      deferral.writes =
        !deferral.watches && !call.countsSubscribers && (!flags.contains(.readonly) || flags.contains(.write) || call.movesCursor)
      deferral.isOpen = kind == .forward && Self.joinsRun(flags) && !deferral.isMuted
    }
    Self.encode(call.arguments, call.count, into: &deferral.run)
    session.gates.insert(.deferring)
    engine.deferring.arrivals.append(session)
    return true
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
    if !flags.isDisjoint(with: .touchesData) { return read != nil && rules.writes && call.prefersLeader ? .forward : read }
    if call.countsSubscribers { return rules.writes && rules.subscribers ? .forward : nil }
    if flags.contains(.mayReplicate) { return rules.writes && !call.isSentinelHello ? .forward : nil }
    if flags.contains(.admin) { return rules.reads && call.isOrder ? .forward : nil }
    guard session.gates.contains(.inMulti), flags.contains(.notQueued) else {
      return rules.writes && Self.leadersCommands.contains(record.pointee.fullName) ? .forward : nil
    }
    guard record.pointee.fullName == "exec" else { return nil }
    let queued: CommandFlags = session.transaction.flags
    // The leader would refuse some commands that a follower can run, and does not know which keys a client tracks.
    let prefersLeader: Bool =
      read != nil && queued.contains(.prefersLeader) && session.transaction.commonFlags.contains(.readonly)
      && !session.gates.contains(.tracking) && session.transaction.watchCount == 0
    if rules.writes, prefersLeader || deferral.watchesAtLeader || !queued.isDisjoint(with: [.write, .mayReplicate, .runsScript]) {
      // Watches from the time when this node led are unknown to the leader.
      if session.transaction.watchCount > 0 { session.gates.insert(.watchBroken) }
      if session.gates.isDisjoint(with: [.watchBroken, .execAborted]) { return .transaction }
      // It fails without running anything.
      session.transaction.flags = []
      return read
    }
    return !queued.isDisjoint(with: [.touchesData, .runsScript]) || session.transaction.watchCount > 0 ? read : nil
  }

  /// For a command that has waited in vain for a leader. This member's own answer would be partial, or an error that clients do not retry.
  func needsLeader(_ call: Call) -> Bool {
    let (session, flags): (Session, CommandFlags) = (call.session, call.command.pointee.flags)
    guard let deferral = session.deferral, !session.gates.contains(.inMulti), !flags.contains(.admin) else { return false }
    return !(session.isAsynchronous && flags.contains(.readonly)) && kind(of: call, deferral) == .forward
  }

  private static func joinsRun(_ flags: CommandFlags) -> Bool {
    !flags.isDisjoint(with: [.touchesData, .runsScript, .mayReplicate]) && flags.isDisjoint(with: [.blocking, .admin])
  }

  /// Takes a command that has arrived after a deferred one.
  @inline(never)
  func setAside(_ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
  {
    guard let deferral = session.deferral else { return }
    // The leader does not know which keys a client tracks.
    if deferral.isOpen, let record, Self.joinsRun(record.pointee.flags), !record.pointee.hasSubcommands,
      record.pointee.flags.contains(.write) || !session.gates.contains(.tracking),
      record.pointee.arity > 0 ? count == record.pointee.arity : count >= 0 - record.pointee.arity,
      !session.gates.contains(.restricted) || engine.isAllowed(session, record, arguments, count)
    {
      deferral.count += 1
      if !record.pointee.flags.contains(.readonly) || record.pointee.flags.contains(.write) { deferral.writes = true }
      return Self.encode(arguments, count, into: &deferral.run)
    }
    deferral.isOpen = false
    Self.encode(arguments, count, into: &deferral.later)
  }

  /// Only whole requests are set aside. Anything else stays with the driver until the deferred commands have run: they must not meet the
  /// parser's state of a later request, and a protocol error must follow their replies.
  static func beginsWithWholeRequest(_ input: UnsafeRawBufferPointer, limits: RequestParser.Limits) -> Bool {
    guard input.first == UInt8(ascii: "*") else {
      guard let newline: Int = input.firstIndex(of: 10), newline <= RequestParser.inlineBytesMax else { return false }
      return QuotedArguments.split(input[..<(newline > 0 && input[newline - 1] == 13 ? newline - 1 : newline)]) != nil
    }
    var request: PartialRequest = PartialRequest()
    if case .complete = request.resume(input, limits: limits, bulkBytesMax: limits.bulkBytes) { return true }
    return false
  }

  /// The session's transaction from MULTI to EXEC.
  package func encodedTransaction(of session: Session) -> [UInt8] {
    var bytes: [UInt8] = RESPCommand.encode("MULTI")
    for item in session.transaction.queued {
      let words: [[UInt8]] = item.arguments.map { Array(item.bytes[$0.offset..<$0.offset + $0.count]) }
      RESPCommand.encode(UserRouting.hashingPasswords(words, of: item.command), into: &bytes)
    }
    return bytes + RESPCommand.encode("EXEC")
  }

  private static func encode(_ arguments: UnsafePointer<ArgumentView>, _ count: Int, into bytes: inout [UInt8]) {
    bytes.reserveCapacity(max(bytes.count, 112))
    RESPCommand.header("*", count, into: &bytes)
    for i in 0..<count { RESPCommand.bulk(arguments[i].buffer, into: &bytes) }
  }

  /// The leader has changed. Returns whether a client that waits for keys goes on: a reader here, and any other at the next leader, as it
  /// has taken nothing so far.
  func continues(_ wait: KeyWait) -> Bool {
    let session: Session = wait.session
    if session.gates.contains(.deferring) { return true }
    guard rules.writes, engine.gates.contains(.notLeader), let deferral = session.deferral, let command = wait.command,
      let arguments = wait.arguments, session.gates.isDisjoint(with: Self.neverDeferred), !session.referral.isWanted
    else { return false }
    guard command.pointee.flags.contains(.write) else {
      if !session.isAsynchronous { deferral.note(.reads, from: session.reply.count) }
      return true
    }
    arguments.withCall(of: engine, session, command) { Self.encode($0.arguments, $0.count, into: &deferral.run) }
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
    let isKnown: Bool = session.user?.name == name && session.gates.intersection([.forwarded, .unauthenticated]) == .forwarded
    if isKnown, foreign == nil, session.secondUser == nil { return }
    session.gates.insert(.forwarded)
    if !isKnown { engine.logIn(session, asFirstOf: [name ?? AccessControl.defaultName]) }
    session.secondUser = foreign?.limits == session.user?.limits ? nil : foreign
    engine.updateAccess(of: session)
    if session.user?.name != name ?? AccessControl.defaultName || !isKnown && session.user?.rights.isOn != true {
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
    if call.isOrder || call.countsSubscribers || Self.leadersCommands.contains(name) || Self.harmlessCommands.contains(name) { return nil }
    return CommandError("ERR '\(name)' cannot be forwarded to the leader")
  }
}

extension Call {
  fileprivate var countsSubscribers: Bool {
    command.pointee.flags.contains(.pubsub) && command.pointee.fullName.utf8.starts(with: "pubsub|".utf8)
  }

  /// The server keeps this cursor, so a second attempt would skip rows.
  fileprivate var movesCursor: Bool { command.pointee.flags.contains(.prefersLeader) && command.pointee.fullName == "ft.cursor|read" }

  /// FT.AGGREGATE opens a cursor only on request.
  fileprivate var prefersLeader: Bool {
    command.pointee.flags.contains(.prefersLeader)
      && (command.pointee.fullName != "ft.aggregate" || (1..<count).contains { self.is($0, "WITHCURSOR") })
  }

  /// A change of the members or of the leader.
  fileprivate var isOrder: Bool { command.pointee.fullName == "tern|handover" || command.pointee.fullName == "tern|members" && count > 2 }
}
