/// A blocked command (BLPOP, WAIT …). The statistics count it once, when its wait ends.
struct UnfinishedCommand {
  let command: UnsafeMutablePointer<CommandRecord>
  let arguments: OwnedArguments
  /// The processing time so far, without the wait.
  var nanoseconds: Int64
}

/// Statistics about commands, for INFO, LATENCY and SLOWLOG.
extension Engine {
  func account(for call: Call, nanoseconds: Int64) {
    let record = call.command
    record.pointee.calls &+= 1
    hot.pointee.commands &+= 1
    record.pointee.noteTime(nanoseconds, inHistogram: hot.pointee.tracksLatency)
    if latency.thresholdNanoseconds > 0, nanoseconds >= latency.thresholdNanoseconds { noteLatency(call, nanoseconds) }
    guard settings.slowlogMicroseconds >= 0, nanoseconds >= settings.slowlogMicroseconds &* 1000,
      !record.pointee.flags.contains(.skipSlowlog)
    else { return }
    commandLogs.slow.add(call, amount: nanoseconds / 1000, time: now / 1000, lengthMax: settings.slowlogLengthMax)
  }

  func keepUnfinished(_ call: Call, _ nanoseconds: Int64) {
    var arguments: OwnedArguments?
    if case .keys(let wait)? = call.session.blocked { arguments = wait.arguments }
    call.session.unfinished = UnfinishedCommand(
      command: call.command, arguments: arguments ?? OwnedArguments(call), nanoseconds: nanoseconds)
  }

  /// The wait of `session` has ended.
  func finish(_ session: Session, hasFailed: Bool) {
    guard let unfinished = session.unfinished else { return }
    session.unfinished = nil
    if hasFailed { unfinished.command.pointee.failed &+= 1 }
    unfinished.arguments.withCall(of: self, session, unfinished.command) {
      account(for: $0, nanoseconds: unfinished.nanoseconds)
    }
  }

  /// A command took longer than the threshold.
  @inline(never)
  private func noteLatency(_ call: Call, _ nanoseconds: Int64) {
    // The commands within an EXEC are reported individually.
    guard call.command.pointee.fullName != "exec" else { return }
    latency.note(
      call.command.pointee.flags.contains(.fast) ? "fast-command" : "command", nanoseconds: nanoseconds, now: now)
  }

  // Short commands cannot afford to be measured one by one, so sizes are only worked out when all requests or all
  // replies of a session in a round are large together.

  /// - Parameter start: the size of the session's replies before the first of these commands
  @inline(never)
  func noteLarge(_ commands: Range<Int>, of session: Session, repliesFrom start: Int) {
    var position: Int = start
    for i in commands {
      let command: Round.Parsed = round.commands[i]
      guard command.end <= command.input.pointee.consumed else { return }
      // A command on the fast path has exactly one reply.
      let end: Int =
        (command.record == nil ? command.replyEnd : ReplyScan.end(of: session.reply.bytes, from: position)) ?? position
      noteLarge(round.arguments + command.first, command.count, of: session, replyBytes: end - position)
      position = end
    }
  }

  func noteLarge(_ arguments: UnsafePointer<ArgumentView>, _ count: Int, of session: Session, replyBytes: Int) {
    func lineBytes(_ number: Int) -> Int { Decimal.digitCount(UInt64(number)) + 3 }
    var requestBytes: Int = lineBytes(count)
    for i in 0..<count { requestBytes += lineBytes(arguments[i].count) + arguments[i].count + 2 }
    guard max(requestBytes, replyBytes) >= hot.pointee.largeBytesMin,
      session.gates.isDisjoint(with: [.primaryLink, .loader]),
      let record = table.find(arguments, count), !record.pointee.flags.contains(.skipSlowlog)
    else { return }
    let call = Call(
      engine: self, session: session, command: record, arguments: arguments, count: count, firstHash: 0,
      reply: session.reply)
    if requestBytes >= settings.largeRequests.bytesMin {
      commandLogs.largeRequests.add(
        call, amount: Int64(requestBytes), time: now / 1000, lengthMax: settings.largeRequests.lengthMax)
    }
    if replyBytes >= settings.largeReplies.bytesMin {
      commandLogs.largeReplies.add(
        call, amount: Int64(replyBytes), time: now / 1000, lengthMax: settings.largeReplies.lengthMax)
    }
  }

  /// CONFIG RESETSTAT for the statistics of the engine.
  package func resetStatistics() {
    hot.pointee.hits = 0
    hot.pointee.misses = 0
    hot.pointee.expired = 0
    hot.pointee.commands = 0
    hot.pointee.programCalls = 0
    statistics = EngineStatistics()
    reclaimer.resetStatistics()
    clientMemory.replyBuffers = (0, 0)
    (eviction.evictedKeys, eviction.exceededNanoseconds) = (0, 0)
    for i in table.records.indices {
      table.records[i].histogram?.destroy()
      table.records[i].histogram = nil
      table.records[i].calls = 0
      table.records[i].nanoseconds = 0
      table.records[i].rejected = 0
      table.records[i].failed = 0
    }
  }
}
