/// Runs the commands inside a commit as EXEC would: in the session that has sent them, and so with its user's rights.
package struct NestedCommands {
  package let engine: Engine
  package let session: Session

  package init(_ engine: Engine, _ session: Session) {
    self.engine = engine
    self.session = session
  }

  /// For the commits of the node's own program, which has all rights.
  package static func programSession() -> Session {
    let session = Session(id: 0, address: "in-process", localAddress: "", now: 0)
    session.reply.isRESP3 = true
    session.isAsynchronous = true
    return session
  }

  /// Throws unless the session may run the command.
  ///
  /// - Parameter isEffect: it comes from a rehearsal, and must be a plain write
  @discardableResult
  package func check(_ arguments: [ArgumentView], isEffect: Bool) throws(CommandError) -> UnsafeMutablePointer<
    CommandRecord
  > {
    try arguments.withUnsafeBufferPointer { (arguments) throws(CommandError) in
      let record: UnsafeMutablePointer<CommandRecord> = try engine.table.hostCommand(arguments)
      let flags: CommandFlags = record.pointee.flags
      if isEffect,
        flags.isDisjoint(with: [.write, .mayReplicate]) || flags.contains(.runsScript) || record.pointee.custom != nil
      {
        throw CommandError("ERR '\(record.pointee.fullName)' cannot be the effect of a transaction")
      }
      guard session.id != 0, let call: Call = call(record, arguments) else { return record }
      // Programs use the declared names. Only members may do that for a renamed command.
      if engine.table.hides(arguments[0].buffer, ifRenamed: session.origin == nil) {
        throw CommandError("ERR unknown command '\(printable(arguments[0].buffer))'")
      }
      if let refusal: CommandError = engine.accessRefusal(call) { throw refusal }
      return record
    }
  }

  /// Whether the command is refused while memory is full. A custom command has a `GrowthGuard` instead.
  package static func needsMemory(_ record: UnsafeMutablePointer<CommandRecord>) -> Bool {
    record.pointee.flags.contains(.denyOOM) && record.pointee.custom == nil
  }

  /// Runs a checked command within a transaction, and appends its reply.
  package func run(
    _ record: UnsafeMutablePointer<CommandRecord>, _ arguments: [ArgumentView], into replies: inout [UInt8]
  ) {
    arguments.withUnsafeBufferPointer { arguments in
      guard let call: Call = call(record, arguments) else { return }
      if record.pointee.flags.contains([.ofScripting, .write]) {
        engine.willChangeLibraries()
      } else {
        engine.willChange(call)
      }
      let start: Int = session.reply.count
      let toldWrites: Bool = exchange(&session.referral.tellsScriptWrites, with: true)
      session.reply.unmuted { engine.perform(call) }
      session.referral.tellsScriptWrites = toldWrites
      replies += UnsafeRawBufferPointer(rebasing: session.reply.bytes.dropFirst(start))
      if start == 0 { session.reply.removeAll() } else { session.reply.truncate(to: start) }
    }
  }

  private func call(_ record: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafeBufferPointer<ArgumentView>)
    -> Call?
  {
    guard let first: UnsafePointer<ArgumentView> = arguments.baseAddress else { return nil }
    let hash: UInt64 = arguments.count > 1 ? engine.hash(arguments[1].bytes, arguments[1].count) : 0
    return Call(
      engine: engine, session: session, command: record, arguments: first, count: arguments.count, firstHash: hash,
      reply: session.reply)
  }
}
