/// A transaction of the embedding program that runs on a follower, and takes effect on the leader.
package enum Rehearsal {
  /// Runs `body` as a primary would, and undoes it. Returns its effects as encoded commands.
  ///
  /// - Parameter removesExpiredOnRead: a planted bug, for the tests that must find it
  package static func run(
    in engine: Engine, database: Int, removesExpiredOnRead: Bool = false, _ body: () -> Void
  ) -> [UInt8] {
    let wasReadOnly: Bool = engine.gates.contains(.readOnlyReplica)
    let wasExpiring: Bool = engine.expiresKeys
    engine.gates.remove(.readOnlyReplica)
    engine.expiresKeys = true
    engine.beginHostTransaction(isUndoable: true)
    engine.hostTransaction.isRehearsal = !removesExpiredOnRead
    defer {
      engine.hostTransaction.isRehearsal = false
      engine.expiresKeys = wasExpiring
      if wasReadOnly { engine.gates.insert(.readOnlyReplica) }
    }
    return engine.effects.capture(inDatabase: database, body) { engine.rollBackHostTransaction() }
  }

  package static func isRunning(in engine: Engine) -> Bool { engine.hostTransaction.isRehearsal }

  /// Runs `body` at the time of the rehearsal, so that no key expires between its effects.
  package static func replay<Value>(in engine: Engine, at time: Int64, _ body: () throws -> Value) rethrows -> Value {
    let present: Int64 = engine.hot.pointee.now
    engine.hot.pointee.now = min(max(0, time), present)
    defer { engine.hot.pointee.now = present }
    return try body()
  }
}
