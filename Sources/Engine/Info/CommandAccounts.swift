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
    unfinished.arguments.withCall(of: self, session, unfinished.command) { account(for: $0, nanoseconds: unfinished.nanoseconds) }
  }
}
