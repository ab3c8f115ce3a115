internal import TernDrivers
package import TernEngine
internal import TernNode

// The path of a read-only command that the program calls on a follower, such as `store.scan(…)`:
//
// 1. `CommandRead` decides whether a local snapshot can answer the command. That requires a command to which all
//    members give the same reply. SCAN is not such a command, so it must run on the leader.
// 2. `Forwarding` encodes the commands for the leader, and they become a `ProgramCall`. A local read that must first
//    wait for the leader's position uses a `ProgramCall`, too.
// 3. The follower's relay gives the call a session (`RelayFollower+Program.swift`). From there on, the call takes the
//    same steps as the command of a Redis client, which `RelayFollower.swift` describes.
// 4. If an attempt fails, `LeaderAttempts` decides whether to try again.
//
// A primary that has no relay, such as a Redis server, is reached over a separate connection instead
// (`LeaderLink.swift`). Simulated instances use the same `CommandRead`, `Forwarding` and `LeaderAttempts` as real
// instances, so the simulator tests these decisions.

/// Writes go through the commit queue. Reads that no snapshot serves find the leader here, and are simply repeated.
extension Leader {
  /// Where a follower sends its calls.
  struct Route: Sendable {
    let address: ServerAddress
    /// Otherwise the leader has no relay for them, and gets them over a connection of their own.
    let isRelayed: Bool
  }

  func perform(_ batch: ForwardedBatch) async throws -> ForwardedBatch.Outcome {
    if let invalid = batch.invalid { throw invalid }
    return batch.writes ? try await write(batch) : try await read(batch)
  }

  private func write(_ batch: ForwardedBatch) async throws -> ForwardedBatch.Outcome {
    guard node.closures.slotCheck != .off else { return try await commit(CommandWrite(batch, options: commitOptions)) }
    try node.checkSlots(batch.commands)
    // Only the leader can also check the keys that a script does not name.
    var replies: [Result<Reply, TernError>] = []
    var outcome: ForwardedBatch.Outcome = try await commit(
      CommandWrite(batch, options: commitOptions) { replies = try run(batch, in: $0) })
    if outcome.replies.isEmpty { outcome.replies = replies }
    return outcome
  }

  private func read(_ batch: ForwardedBatch) async throws -> ForwardedBatch.Outcome {
    let end: ContinuousClock.Instant = node.clock.after(limit)
    var read = CommandRead(batch, node.host.commandTable)
    if read.triesOwnData,
      let replies: [Result<Reply, TernError>] = try await readHere({ batch.commands.replies(in: $0) })
    {
      return ForwardedBatch.Outcome(replies: replies, token: nil)
    }
    read.willAskLeader(node.commands.commits.state, durability: durability)
    let outcome: ForwardedBatch.Outcome = try await attempt(wantsToken: batch.wantsToken, until: end) { end in
      try await here(batch, until: end)
    } there: { route, end in
      try node.checkSlots(batch.commands)
      return try await there(batch, route, until: end)
    }
    read.take(outcome)
    return outcome
  }

  /// A linearizable read of this instance's data. Returns nil if the caller should ask the leader, since this instance
  /// is not up to date, or the leader must see each command.
  package nonisolated(nonsending) func readHere<Value>(_ body: (borrowing Reader) throws -> Value) async throws
    -> Value?
  {
    let board: SnapshotBoard = node.reads.context.board
    guard !node.isStarting, CommandRead.mayUse(board, durability: durability, checksSlots: checksSlots) else {
      return nil
    }
    var value: Value?
    var call: ReadCall = node.reads.begin(.leader, within: limit, target: ReadTarget(database: database))
    call.mayDecline = true
    do {
      if try !node.reads.finishAtOnce(&call, { value = try body($0) }) {
        try await node.reads.finish(&call, on: node) { value = try body($0) }
      }
    } catch let error as TernError where error.code == .stale || error.code == .moved {
      return nil
    }
    return call.hasDeclined ? nil : value
  }

  /// Tries `here` or `there`, depending on who leads, until one of them is done or the time is over.
  func attempt<Value>(
    wantsToken: Bool = false, until deadline: ContinuousClock.Instant? = nil,
    here: (ContinuousClock.Instant) async throws -> LeaderAttempt<Value>,
    there: (Route, ContinuousClock.Instant) async throws -> LeaderAttempt<Value>
  ) async throws -> Value {
    var attempts: LeaderAttempts = try LeaderAttempts(within: limit, database: database)
    let end: ContinuousClock.Instant = deadline ?? node.clock.after(limit)
    while true {
      try Task.checkCancellation()
      let outcome: LeaderAttempt<Value>
      switch try await node.whenUnlocked(until: end, { try findLeader(wantsToken: wantsToken) }) {
      case (.here, _): outcome = try await here(end)
      case (.at(let host, let port), let isRelayed):
        outcome = try await there(Route(address: ServerAddress(host: host, port: port), isRelayed: isRelayed), end)
      case (.unknown(let reason), _): outcome = .again(reason)
      }
      switch try attempts.step(after: outcome, timeLeft: end - node.clock.now) {
      case .done(let value): return value
      case .pause(let duration): try? await node.clock.sleep(for: duration)
      }
    }
  }

  private func findLeader(wantsToken: Bool) throws(TernError) -> (address: NodeCore.LeaderAddress, isRelayed: Bool) {
    try node.enterCoreTyped(refuses: false) { core in
      let address = core.leaderAddress
      // The position of its log is not final until the first follower connects.
      if wantsToken, case .at = address, !core.leaderLogs {
        return (.unknown("this node is not connected to its leader"), false)
      }
      return (address, core.relay?.carriesProgram == true)
    }
  }

  // MARK: this node leads

  private func here(_ batch: ForwardedBatch, until end: ContinuousClock.Instant) async throws -> LeaderAttempt<
    ForwardedBatch.Outcome
  > {
    do {
      let outcome: ForwardedBatch.Outcome = try await node.readDurably(durability, until: end) { core, now in
        let replies: [Result<Reply, TernError>] = try core.transact(writes: false, isUndoable: false, now: now) {
          try run(batch, in: $0)
        }
        return ForwardedBatch.Outcome(
          replies: replies, token: batch.wantsToken ? ConsistencyToken(core.notePosition()) : nil)
      }
      if !batch.isTransaction, case .failure(let error)? = outcome.replies.first,
        error.serverCode == NotLeading.indexing
      {
        return .again(error.message)
      }
      return .done(outcome)
    } catch let error as TernError {
      if NotLeading.isSaid(by: error.message), !error.isOutcomeUnknown { return .again(error.message) }
      // An unconfirmed read has changed nothing.
      if error.isOutcomeUnknown, !batch.hasEffects { return .again(error.message) }
      throw error
    }
  }

  private func run(_ batch: ForwardedBatch, in engine: Engine) throws -> [Result<Reply, TernError>] {
    // Checks the number.
    _ = try Reader(engine, database, coder: node.coder)
    return try node.closures.checkingSlots(of: .requests(batch.commands)) { tracker in
      batch.commands.map { command in
        let changes: Int64 = engine.dirty
        do throws(TernError) {
          return .success(try command.run(engine, database: database, mayWrite: batch.writes, tracker: tracker))
        } catch {
          return .failure(error.after(write: engine.dirty != changes))
        }
      }
    }
  }

  // MARK: another node leads

  private func there(_ batch: ForwardedBatch, _ route: Route, until end: ContinuousClock.Instant) async throws
    -> LeaderAttempt<ForwardedBatch.Outcome>
  {
    try await node.withForwardSpan(batch, route.address.host, route.address.port) {
      let left: Int64 = max(1, (end - node.clock.now).wholeMilliseconds)
      let forwarding: Forwarding = Forwarding(
        batch, isRelayed: route.isRelayed, database: database, durability: durability, withinMilliseconds: left)
      return try forwarding.verdict(
        on: await PendingCall.forward(forwarding.commands, route, from: node, withinMilliseconds: left))
    }
  }
}

extension KeyspaceRequest {
  package func isSameOnAllMembers(_ table: CommandTable) -> Bool {
    withViews { SnapshotViewer.isSameOnAllMembers($0, in: table) } || ["KEYS", "SORT_RO"].contains(name)
      || (name.hasPrefix("JSON.") || name.hasPrefix("BF.")) && !keys(in: table).0.isEmpty
  }
}

extension [KeyspaceRequest] {
  package func replies(in db: borrowing Reader) -> [Result<Reply, TernError>] {
    var replies: [Result<Reply, TernError>] = []
    for request in self {
      do { replies.append(.success(try db.execute(request))) } catch { replies.append(.failure(error)) }
    }
    return replies
  }
}
