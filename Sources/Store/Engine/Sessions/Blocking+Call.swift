/// Functions for the handlers of blocking commands.
extension Call {
  /// Within EXEC, the primary's stream and a file, blocking commands return an empty reply at once.
  package var mayBlock: Bool {
    !engine.isExecutingTransaction && session.gates.isDisjoint(with: [.primaryLink, .loader])
  }

  /// The statistics count the blocked command as rejected, and not as a call.
  func rejectAfterWait(_ error: CommandError) -> CommandError {
    command.pointee.rejected &+= 1
    session.unfinished = nil
    return error
  }

  /// If this call is another attempt of a blocked command, lets its wait continue and returns true.
  func keepsWaiting() -> Bool {
    if engine.blocking.isTryingAgain { engine.blocking.mustWaitOn = true }
    return engine.blocking.isTryingAgain
  }

  /// Blocks the session until one of `keys` has a value of `type` and `attempt` succeeds, or until `deadline`, which
  /// gives a null reply. Before, the handler must have tried once, and checked `mayBlock`. It writes no reply itself.
  ///
  /// - Parameters:
  ///   - nextTry: see `KeyWait.nextTry`
  ///   - attempt: see `KeyWait.Attempt`; the calls that both closures get have the same arguments, session and reply as
  ///     this one
  package func block(
    on keys: some Sequence<KeyView>, for type: ValueType, wakesOnRemoval: Bool = false, deadline: Int64?,
    nextTry: ((_ call: Call) -> Int64?)? = nil,
    attempt: @escaping (_ call: Call, _ ready: KeyView) throws(CommandError) -> Bool
  ) {
    if keepsWaiting() { return }
    let engine = self.engine
    let owned = OwnedArguments(self)
    let session = self.session
    let command = self.command
    let ownNextTry: (() -> Int64?)? = nextTry.map { nextTry in
      { [unowned engine, unowned session] in owned.withCall(of: engine, session, command) { nextTry($0) } }
    }
    engine.block(
      session, on: Array(keys), in: session.databaseIndex, for: type, wakesOnRemoval: wakesOnRemoval,
      deadline: deadline, command: command,
      arguments: owned, nextTry: ownNextTry
    ) { [unowned engine, unowned session] (ready: KeyView) throws(CommandError) -> Bool in
      try owned.withCall(of: engine, session, command) { (call: Call) throws(CommandError) -> Bool in
        try attempt(call, ready)
      }
    }
  }

  /// Converts a timeout in seconds, with fractions, to a deadline in `Engine.steadyTime`; nil for 0, which means no
  /// timeout. Rounds up, so that a short timeout does not become 0.
  package func deadline(seconds index: Int) throws(CommandError) -> Int64? {
    guard self[index].count <= 255, let seconds: ExtendedFloat = ExtendedFloat(self[index].buffer) else {
      throw CommandError("ERR timeout is not a float or out of range")
    }
    guard let milliseconds: Int64 = seconds.milliseconds else { throw CommandError("ERR timeout is out of range") }
    return try deadline(in: milliseconds)
  }

  /// Converts a timeout in milliseconds to a deadline.
  package func deadline(milliseconds index: Int) throws(CommandError) -> Int64? {
    try deadline(in: try integer(index, or: CommandError("ERR timeout is not an integer or out of range")))
  }

  private func deadline(in milliseconds: Int64) throws(CommandError) -> Int64? {
    guard milliseconds >= 0 else { throw CommandError("ERR timeout is negative") }
    guard milliseconds > 0 else { return nil }
    return try steadyTime(after: milliseconds)
  }

  /// The end of a timeout that is not negative, in `Engine.steadyTime`.
  package func steadyTime(after milliseconds: Int64) throws(CommandError) -> Int64 {
    // Redis adds the timeout to the time of day, and refuses a sum that overflows.
    guard !engine.now.addingReportingOverflow(milliseconds).overflow else {
      throw CommandError("ERR timeout is out of range")
    }
    return engine.steadyTime + min(milliseconds, .max / 2)
  }
}

/// Copies of a call's arguments, in the form that the handler needs for each attempt. So a client that waits for
/// thousands of keys can be woken without visiting all of them.
package final class OwnedArguments {
  private let bytes: UnsafeMutableRawPointer
  private let views: UnsafeMutablePointer<ArgumentView>
  private let count: Int
  private let firstHash: UInt64

  init(_ call: Call) {
    var total = 0
    for i in 0..<call.count { total += call[i].count }
    bytes = .allocate(byteCount: max(1, total), alignment: 1)
    count = call.count
    views = .allocate(capacity: call.count)
    var offset = 0
    for i in 0..<call.count {
      let argument = call[i]
      (bytes + offset).copyMemory(from: argument.bytes, byteCount: argument.count)
      (views + i).initialize(to: ArgumentView(bytes + offset, argument.count))
      offset += argument.count
    }
    firstHash = call.firstHash
  }

  deinit {
    bytes.deallocate()
    views.deallocate()
  }

  func withCall<R, Failure: Error>(
    of engine: Engine, _ session: Session, _ command: UnsafeMutablePointer<CommandRecord>,
    _ body: (Call) throws(Failure) -> R
  ) throws(Failure) -> R {
    try body(
      Call(
        engine: engine, session: session, command: command, arguments: views, count: count, firstHash: firstHash,
        reply: session.reply))
  }
}
