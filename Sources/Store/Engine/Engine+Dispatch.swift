/// Checks a parsed request against the gates, and calls its handler.
extension Engine {
  /// Returns whether the command took the fast path. In this case the caller measures its time.
  @inline(__always)
  func dispatch(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int,
    _ hash: UInt64
  ) -> Bool {
    if let record, gates.isEmpty, record.pointee.flags.contains(.direct),
      record.pointee.arity > 0 ? count == record.pointee.arity : count >= 0 &- record.pointee.arity,
      session.gates.isEmpty || mayTakeShortWay(session, record, arguments, count)
    {
      let call = Call(
        engine: self, session: session, command: record, arguments: arguments, count: count, firstHash: hash,
        reply: session.reply)
      session.lastCommand = record
      session.hot.pointee.commandFlags |= record.pointee.flags.rawValue
      record.pointee.calls &+= 1
      hot.pointee.commands &+= 1
      do throws(CommandError) { try record.pointee.handler(call) } catch { fail(call, error) }
      endUnit()
      return true
    }
    dispatchThroughGates(session, record, arguments, count, hash)
    return false
  }

  @inline(never)
  private func dispatchThroughGates(
    _ session: Session, _ found: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int,
    _ hash: UInt64
  ) {
    if let found, found.pointee.flags.contains(.runsScript), gates.isEmpty, count >= 0 &- found.pointee.arity,
      session.gates.isEmpty || session.gates == .restricted && isAllowed(session, found, arguments, count)
    {
      return performScript(
        session,
        Call(
          engine: self, session: session, command: found, arguments: arguments, count: count, firstHash: hash,
          reply: session.reply))
    }
    if session.gates.contains(.deferring) { return routing.setAside(session, found, arguments, count) }
    if session.gates.contains(.surplus), SurplusSession.refuses(session, found, arguments, count) { return }
    let wasSkipped = session.gates.contains(.replySkipped)
    defer { endCommandOfSkippedReply(session, wasSkipped: wasSkipped) }
    var found = found
    if table.hasRenamed, !session.gates.isDisjoint(with: [.primaryLink, .loader]) {
      found = table.find(declared: arguments[0].buffer)
    }
    var record = found
    var error: CommandError?
    if let parent = found, parent.pointee.hasSubcommands, count > 1 {
      record = table.find(subcommand: arguments[1].bytes, arguments[1].count, of: parent.pointee.id)
      if record == nil {
        error = .unknownSubcommand(parent.pointee.spec.name, arguments[1])
      }
    }
    if session.gates.contains(.replica), !isOfReplicas(record ?? found) {
      return refuseReplica(session, record ?? found, arguments, count)
    }
    guard let record, error == nil else {
      if found == nil, isHTTP(arguments[0]) { return rejectHTTP(session) }
      // As in Redis 7, this comes before NOAUTH.
      return reject(session, nil, error ?? unknownCommand(arguments, count))
    }
    let call = Call(
      engine: self, session: session, command: record, arguments: arguments, count: count, firstHash: hash,
      reply: session.reply)
    let arity = record.pointee.arity
    guard arity > 0 ? count == arity : count >= 0 - arity else {
      return reject(session, record, .wrongArity(record.pointee.fullName))
    }
    if record.pointee.flags.contains(.protected), !settings.debugCommand.isAllowed(to: session) {
      return reject(session, record, .debugNotAllowed)
    }
    if gates.contains(.notLeader), UserRouting(engine: self).defers(call) || routing.defers(call) { return }
    // While a script runs, nothing is postponed, since it would be executed in the middle of the script.
    let isPaused = gates.contains(.paused) && !gates.contains(.busy)
    let awaitsSuccessor = isPaused && pause.isOn(.failover) && belongsToPrimary(call, flags(of: call).any)
    if !awaitsSuccessor, let refusal = currentRefusal({ refusal(call) }) { return reject(session, record, refusal) }
    if isPaused, awaitsSuccessor || holdsBack(call) {
      session.gates.insert(.blocked)
      session.blocked = .paused
      pause.waiting.append((session, call.copiedArguments))
      return
    }
    if session.gates.contains(.inMulti), !record.pointee.flags.contains(.notQueued) {
      queue(call)
      return
    }
    perform(call)
  }

  /// Replicas only send acknowledgements. A reply to any other command would appear in their stream.
  private func isOfReplicas(_ record: UnsafeMutablePointer<CommandRecord>?) -> Bool {
    guard let record else { return false }
    return ["replconf", "psync", "sync"].contains(record.pointee.fullName)
  }

  private func refuseReplica(
    _ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ arguments: UnsafePointer<ArgumentView>,
    _ count: Int
  ) {
    var error: CommandError?
    if let record {
      let isOfData = !record.pointee.flags.isDisjoint(with: [.write, .readonly, .mayReplicate])
      if isOfData { error = CommandError("ERR Replica can't interact with the keyspace") }
    } else {
      error = unknownCommand(arguments, count)
    }
    delegate?.report(.replicaCommand(session, command: record?.pointee.fullName ?? "<unknown>", error: error))
  }

  /// Runs a handler that may be slow, with its time, SLOWLOG and MONITOR.
  func perform(_ call: Call) {
    let record = call.command
    let session = call.session
    let flags = record.pointee.flags
    session.lastCommand = record
    session.hot.pointee.commandFlags |= flags.rawValue
    let errorsBefore = session.reply.errorCount
    let isOutermost = session.beginAnswer()
    let spared = hot.pointee.sparesExpired
    hot.pointee.sparesExpired = !session.gates.isDisjoint(with: [.primaryLink, .loader])
    let isSpecial = !session.gates.isDisjoint(with: .special)
    if isSpecial { tracking.beginSpecial(call) }
    let isObservedReplay: Bool =
      hot.pointee.isObservedByClients && session.gates.contains(.primaryLink) && effects.marksEvents
    if isObservedReplay { effects.replay(EventMark.find(for: call)) }
    let started = monotonicNanoseconds()
    round.startedAt = started
    do throws(CommandError) {
      if session.missingDatabase != nil, flags.contains(.write), !Self.concernsAllDatabases(record) {
        throw .databaseOutOfRange
      }
      try record.pointee.handler(call)
    } catch {
      fail(call, error)
    }
    hot.pointee.sparesExpired = spared
    if isObservedReplay {
      effects.replay(nil)
      if !isInTransaction { tracking.endReplay(of: call) }
    }
    if gates.contains(.localWrites), flags.contains(.write) { expiry.noteLocalWrite(call) }
    var elapsed = monotonicNanoseconds() &- started
    if isSpecial { tracking.endSpecial(call, isInTransaction: isInTransaction) }
    // Comes after the command, so that a client that monitors itself gets the reply first, and does not see its own
    // MONITOR.
    if gates.contains(.monitors), flags.isDisjoint(with: [.skipMonitor, .admin]), !session.gates.contains(.loader) {
      call.feedMonitors()
    }
    if isOutermost { session.endAnswer() }
    if session.reply.errorCount > errorsBefore, session.gates.contains(.primaryLink) { noteStreamError(call) }
    if isInTransaction {
      round.scriptedNanoseconds &+= elapsed
    } else {
      round.timedNanoseconds &+= elapsed
      letTimePass(elapsed)
    }
    if round.owedNanoseconds > 0 {
      elapsed &+= round.owedNanoseconds
      round.owedNanoseconds = 0
    }
    if session.gates.contains(.blocked) {
      keepUnfinished(call, elapsed)
    } else {
      account(for: call, nanoseconds: elapsed)
    }
    // Comes after the statistics, as clients that this command unblocks finish after it.
    if !isInTransaction { endUnit() }
  }

  /// Runs a script if all gates are open. Most scripts are hardly slower than reading the clock. So only one in eight
  /// is measured, and represents the next ones. Slow scripts measure themselves.
  private func performScript(_ session: Session, _ call: Call) {
    let record = call.command
    session.lastCommand = record
    session.hot.pointee.commandFlags |= record.pointee.flags.rawValue
    let isOutermost = session.beginAnswer()
    let isTimed = record.pointee.calls & 7 == 0
    let started = isTimed ? monotonicNanoseconds() : round.lastReading
    round.startedAt = started
    scripting.tookLong = false
    do throws(CommandError) { try record.pointee.handler(call) } catch { fail(call, error) }
    if isOutermost { session.endAnswer() }
    if isTimed || scripting.tookLong {
      round.lastReading = monotonicNanoseconds()
      let elapsed = round.lastReading &- started
      record.pointee.sampledNanoseconds = elapsed
      round.timedNanoseconds &+= elapsed
      letTimePass(elapsed)
      if session.gates.contains(.blocked) {
        keepUnfinished(call, elapsed)
      } else {
        account(for: call, nanoseconds: elapsed)
      }
    } else {
      noteBrief(record)
      round.timedNanoseconds &+= record.pointee.sampledNanoseconds
    }
    endUnit()
  }

  @inline(__always)
  private func noteBrief(_ record: UnsafeMutablePointer<CommandRecord>) {
    record.pointee.calls &+= 1
    hot.pointee.commands &+= 1
    record.pointee.noteTime(record.pointee.sampledNanoseconds, inHistogram: hot.pointee.tracksLatency)
  }

  /// Runs a short command of a script if all gates are open. Reading the clock twice would take as long as the command.
  /// So only one in eight is measured, and represents the next ones.
  @inline(__always)
  func performBriefly(_ call: Call) {
    let record = call.command
    let isTimed = record.pointee.calls & 7 == 0
    let started = isTimed ? monotonicNanoseconds() : 0
    do throws(CommandError) { try record.pointee.handler(call) } catch { fail(call, error) }
    if isTimed { record.pointee.sampledNanoseconds = monotonicNanoseconds() &- started }
    noteBrief(record)
    round.scriptedNanoseconds &+= record.pointee.sampledNanoseconds
  }

  /// The clock is read once for a command or an EXEC. Clients that it unblocks are served later, so they must not get
  /// values that have expired meanwhile.
  private func letTimePass(_ elapsed: Int64) {
    let passed = elapsed &+ round.stoodStillNanoseconds
    round.stoodStillNanoseconds = 0
    if passed >= 1_000_000 { hot.pointee.now &+= passed / 1_000_000 }
  }

  /// The host will be unresponsive for this time after it has released the lock (DEBUG SLEEP). The time counts as part
  /// of the present command.
  package func standStill(nanoseconds: Int64) {
    round.owedNanoseconds &+= nanoseconds
    round.stoodStillNanoseconds &+= nanoseconds
  }

  /// How long the host will be unresponsive after the present EXEC.
  package var stoodStillNanoseconds: Int64 { round.stoodStillNanoseconds }

  private static func concernsAllDatabases(_ record: UnsafeMutablePointer<CommandRecord>) -> Bool {
    ["flushall", "swapdb"].contains(record.pointee.fullName)
  }

  @inline(never)
  func fail(_ call: Call, _ error: CommandError) {
    call.command.pointee.failed &+= 1
    if !error.isCounted { statistics.noteError(error.code) }
    if call.session.gates.contains(.primaryLink) { round.streamFailure = error.line }
    call.reply.error(error)
  }

  /// Replies with an error to a command that was not executed.
  func reject(_ session: Session, _ record: UnsafeMutablePointer<CommandRecord>?, _ error: CommandError) {
    record?.pointee.rejected &+= 1
    statistics.noteError(error.code)
    if session.gates.contains(.primaryLink) {
      statistics.unexpectedErrorReplies += 1
      delegate?.report(.streamError(command: record?.pointee.fullName ?? "", error: error.line))
    }
    if session.gates.contains(.inMulti) { session.gates.insert(.execAborted) }
    if let record, record.pointee.fullName == "exec" {
      abandonTransaction(session)
      if error.line.hasPrefix("REDIRECT ") { return session.reply.error(error) }
      let reason = error.line.hasPrefix("ERR ") ? error.line.dropFirst(4) : error.line[...]
      session.reply.error("EXECABORT Transaction discarded because of: \(reason)")
      return
    }
    session.reply.error(error)
  }

  private func isHTTP(_ word: ArgumentView) -> Bool {
    (4...5).contains(word.count)
      && ["POST", "HOST:"].contains(String(decoding: word.buffer, as: UTF8.self).uppercased())
  }

  /// Handles the first word of a POST, or the Host header. A web page can make a browser send such a request to a
  /// server in the visitor's network, with commands in its body. The connection is closed before they are parsed.
  private func rejectHTTP(_ session: Session) {
    delegate?.report(.httpRequest(session))
    kill(session)
  }

  private func unknownCommand(_ arguments: UnsafePointer<ArgumentView>, _ count: Int) -> CommandError {
    let name = UnsafeRawBufferPointer(rebasing: arguments[0].buffer.prefix(128))
    var list: [UInt8] = []
    for i in 1..<max(1, count) where list.count < 128 {
      list += [UInt8(ascii: "'")] + arguments[i].buffer.prefix(128 - list.count).prefix { $0 != 0 } + Array("' ".utf8)
    }
    return list.withUnsafeBytes {
      CommandError("ERR unknown command '", quoting: [name, $0], between: "', with args beginning with: ")
    }
  }

  /// An EXEC is being executed. Its effects are logged together.
  var isInTransaction: Bool { hostTransaction.depth > 0 }

  /// A failed command of the primary means that the data differ. It is counted for INFO.
  func noteStreamError(_ call: Call) {
    // Commands within an EXEC were noted individually.
    guard call.command.pointee.fullName != "exec" else { return }
    statistics.unexpectedErrorReplies += 1
    delegate?.report(.streamError(command: call.command.pointee.fullName, error: round.streamFailure))
  }

  /// CLIENT REPLY SKIP applies to the next command, whether it is executed, queued or refused.
  func endCommandOfSkippedReply(_ session: Session, wasSkipped: Bool) {
    if session.gates.contains(.replySkipArmed) {
      session.gates.remove(.replySkipArmed)
      session.gates.insert(.replySkipped)
      session.reply.isMuted = true
    } else if wasSkipped, !session.gates.contains(.blocked) {
      session.gates.remove(.replySkipped)
      session.reply.isMuted = session.gates.contains(.replyOff)
    }
  }
}
