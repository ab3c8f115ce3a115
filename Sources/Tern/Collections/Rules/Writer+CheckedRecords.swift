internal import TernEngine

/// The writes of records whose type has checked its own rules. They are not checked again as plain writes are, except
/// for what the type cannot know.
extension Writer {
  /// Stores a record, with a new lifetime or none.
  borrowing func storeRecord(_ json: Bytes, at key: Bytes, expiresIn lifetime: Duration?) throws {
    try checkGaps(storing: json, at: key)
    if lifetime != nil { try checkLifetime(of: key) }
    try key.withKeyspaceBytes { name in
      try json.withKeyspaceBytes { try changingChecked(name).set(name, $0, lifetime) }
    }
  }

  /// Stores a record, which keeps its lifetime.
  borrowing func replaceRecord(_ json: Bytes, at key: Bytes) throws {
    try checkGaps(storing: json, at: key)
    try key.withKeyspaceBytes { name in try json.withKeyspaceBytes { try changingChecked(name).replace(name, $0) } }
  }

  /// Removes a record after the caller has dealt with all that refer to it.
  @discardableResult
  borrowing func removeRecord(at key: Bytes) -> Bool { key.withKeyspaceBytes { changingChecked($0).delete($0) } }

  private borrowing func checkGaps(storing json: Bytes, at key: Bytes) throws(TernError) {
    guard !database.engine.derived.checks.gaps.all.isEmpty else { return }
    do throws(CommandError) {
      try database.engine.derived.checks.gaps.check(storingRecord: json.array, at: key.array, in: database.engine)
    } catch {
      throw refusal(error)
    }
  }

  /// A record that others refer to must not expire.
  private borrowing func checkLifetime(of key: Bytes) throws(TernError) {
    let checks: RecordChecks = database.engine.derived.checks
    guard key.withKeyspaceBytes(checks.isTarget), database.peek(key)?.hasExpiry == false else { return }
    // A follower leaves this to the leader, as it does for plain writes.
    guard !Rehearsal.isRunning(in: database.engine) else {
      checks.sawPlainWrite = true
      return
    }
    do throws(CommandError) { try checks.checkRemoval(of: key.array, in: database.engine) } catch {
      throw refusal(error)
    }
  }

  /// An incomplete index says nothing about the data, so the closure must not go on as if it did.
  borrowing func refusal(_ error: CommandError) -> TernError {
    let refusal = TernError(error)
    return refusal.code == .loading ? reader.discardRun(for: refusal) : refusal
  }
}
