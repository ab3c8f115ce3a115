package import TernEngine
internal import TernNode

/// The `TERN.COMMIT` command, with which an instance sends a batch of entries to the leader. This type has both the
/// sender's encoding and the leader's handler, which runs under the node's lock.
///
/// ```
/// TERN.COMMIT BATCH piece…     ◀─ the verdicts and the leader's position, packed
/// ```
///
/// The pieces, when concatenated, are a packed `CommitBatch`.
///
/// The handler passes the batch to the `Referee`, the part of the leader that checks and applies entries. A *verdict*
/// is the referee's decision about one entry, and a *receipt* is the key in which it stores the verdicts of a batch.
package enum CommitCommand {
  static let name: String = "TERN.COMMIT"
  /// The maximum size in bytes of one piece of a packed batch. It is below the lowest value that `proto-max-bulk-len`
  /// can be set to, so every leader accepts a piece as one argument.
  private static let pieceBytes: Int = 512 << 10

  static func request(for batch: CommitBatch) -> KeyspaceRequest {
    var request: KeyspaceRequest = KeyspaceRequest("TERN.COMMIT").word("BATCH")
    let packed: [UInt8] = batch.packed
    for start in stride(from: 0, to: packed.count, by: pieceBytes) {
      request.add(Bytes(Array(packed[start...].prefix(pieceBytes))))
    }
    return request
  }

  static func answer(in reply: Reply) throws(CommandError) -> Flight.Answer {
    var reader = PackedReader(reply.bytes?.array ?? [])
    return try .verdicts(reader.list(Verdict.init), HistoryPosition(&reader))
  }

  package static func definition(for host: some CommandHost) -> CustomCommandSpec {
    CustomCommandSpec(
      name, summary: "Applies the writes of another instance, unless what they have read has changed.",
      arguments: [.init("argument", "string", isOptional: false)], arity: -3,
      identity: ObjectIdentifier(CommitCommand.self),
      keys: { _ in [] },
      run: { [weak host] (call) throws(CommandError) in
        // The user needs access to all keys. The conditions of entries reveal information about keys that are not
        // declared as the command's key arguments, so the usual check of key patterns would not protect those keys.
        guard call.readableKeys == nil, call.writableKeys == nil else {
          throw CommandError("NOPERM \(name) needs the right to all keys")
        }
        try checkSender(call.session.user, of: name, in: call.engine)
        guard call.is(1, "BATCH") else { throw CommandError.syntax }
        return try CommandError.converting {
          guard let host, let core: NodeCore = call.engine.delegate as? NodeCore else { throw Node.notRunning }
          guard !Referee.of(core).isJudging, call.engine.keepsHostChanges else {
            throw CommandError("ERR \(name) cannot be nested")
          }
          let db = try Writer(call.engine, call.session.databaseIndex, coder: host.coder)
          return try reply(to: call, in: db, of: core)
        }
      })
  }

  /// Throws unless the user may forward the writes of other instances. Without this check, an ordinary application user
  /// could use the command to store records that the validation of its normal writes would reject.
  static func checkSender(_ user: User?, of command: String, in engine: Engine) throws(CommandError) {
    guard let user, !engine.access.mayForwardWrites(user) else { return }
    throw CommandError(
      "NOPERM \(command) carries the writes of other instances, and needs a user that may replicate (+psync)")
  }

  private static func reply(to call: Call, in db: borrowing Writer, of core: NodeCore) throws -> RESPValue {
    var packed: [UInt8] = []
    for index in 2..<call.count { packed += call[index].buffer }
    let batch = try CommitBatch(packed: packed)
    let verdicts: [Verdict] = try judge(batch, for: call, in: db, of: core)
    if !call.engine.isExecutingTransaction {
      call.engine.effects.commit()
      if call.session.isAsynchronous, verdicts.contains(where: \.isFinal) {
        core.noteUnawaitedWrite()
        let mustReachLeaseHolders: Bool = call.session.gates.contains(.program) && !batch.keepsLeases
        if mustReachLeaseHolders, core.recallLeases() {
          core.holdForHolders(call.session)
        }
      }
      // If no verdict is final, the sender will only retry, so the reply need not be held until a commit. The relay
      // resets `isAsynchronous` before the session's next call.
      if call.session.gates.contains(.program) {
        let onlyCausesRetries: Bool = !batch.entries.isEmpty && !verdicts.contains(where: \.isFinal)
        if onlyCausesRetries { call.session.isAsynchronous = true }
      }
    }
    var writer = PackedWriter()
    writer.add(verdicts)
    writer.add(core.position)
    return .bulkString(writer.bytes)
  }

  private static func judge(_ batch: CommitBatch, for call: Call, in db: borrowing Writer, of core: NodeCore) throws
    -> [Verdict]
  {
    if let key: Bytes = batch.receipt?.key, !key.array.starts(with: Receipt.prefix.utf8) {
      throw CommandError("ERR '\(key)' is not the key of a receipt")
    }
    // The sender will wait until it has replicated the log position in the reply. Noting the position starts the log
    // and keeps the position valid, even if the sender is this node's first replica and has not connected yet.
    if !core.offersQuorum { _ = core.notePosition() }
    let referee: Referee = Referee.of(core)
    referee.expectRehearsals()
    core.engine.derived.checks.servesProgram = true
    defer { core.engine.derived.checks.servesProgram = false }
    core.engine.beginHostTransaction(isUndoable: false)
    defer { core.engine.commitHostTransaction() }
    return try referee.judge(batch, from: call.session, in: db).verdicts
  }
}
