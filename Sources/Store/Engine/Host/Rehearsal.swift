/// A transaction of the embedding program that runs on a follower, and takes effect on the leader.
package enum Rehearsal {
  /// Runs `body` as a primary would, and undoes it. Returns its effects as encoded commands.
  package static func run(in engine: Engine, database: Int, _ body: () -> Void) -> [UInt8] {
    let wasReadOnly: Bool = engine.gates.contains(.readOnlyReplica)
    let wasExpiring: Bool = engine.expiresKeys
    engine.gates.remove(.readOnlyReplica)
    engine.expiresKeys = true
    engine.beginHostTransaction(isUndoable: true)
    defer {
      engine.expiresKeys = wasExpiring
      if wasReadOnly { engine.gates.insert(.readOnlyReplica) }
    }
    return engine.effects.capture(inDatabase: database, body) { engine.rollBackHostTransaction() }
  }

  /// Runs `body` at the time of the rehearsal, so that no key expires between its effects.
  package static func replay(in engine: Engine, at time: Int64, _ body: () throws -> Void) rethrows {
    let present: Int64 = engine.hot.pointee.now
    engine.hot.pointee.now = min(max(0, time), present)
    defer { engine.hot.pointee.now = present }
    try body()
  }

  /// Throws unless these arguments of `call` are a plain write that its user may make.
  package static func checkEffect(in call: Call, at range: Range<Int>) throws(CommandError) {
    let first: UnsafePointer<ArgumentView> = call.arguments + range.lowerBound
    let record: UnsafeMutablePointer<CommandRecord> = try call.engine.table.hostCommand(
      UnsafeBufferPointer(start: first, count: range.count))
    let flags: CommandFlags = record.pointee.flags
    guard !flags.isDisjoint(with: [.write, .mayReplicate]), !flags.contains(.runsScript), record.pointee.custom == nil else {
      throw CommandError("ERR '\(record.pointee.fullName)' cannot be the effect of a transaction")
    }
    let inner: Call = Call(
      engine: call.engine, session: call.session, command: record, arguments: first, count: range.count, firstHash: 0, reply: call.reply)
    if let refusal: CommandError = call.engine.accessRefusal(inner) { throw refusal }
  }
}
