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
// (`LeaderLink.swift`).

/// Runs commands in an instance's own cluster. Writes go through the commit queue. Reads that no snapshot serves find
/// the leader here, and are simply repeated.
extension TernKeyspace {
  func perform(_ batch: ForwardedBatch, on instance: any Instance) async throws -> ForwardedBatch.Outcome {
    if let invalid: TernError = batch.invalid { throw invalid }
    return batch.writes ? try await write(batch, on: instance) : try await read(batch, on: instance)
  }

  private func write(_ batch: ForwardedBatch, on instance: any Instance) async throws -> ForwardedBatch.Outcome {
    let options: CommitOptions = commitOptions(on: instance)
    guard instance.checksSlots else { return try await instance.commit(CommandWrite(batch, options: options)) }
    try instance.checkSlots(batch.commands)
    // Only the leader can also check the keys that a script does not name.
    var replies: [Result<Reply, TernError>] = []
    var outcome: ForwardedBatch.Outcome = try await instance.commit(
      CommandWrite(batch, options: options) { replies = try run(batch, in: $0, of: instance) })
    if outcome.replies.isEmpty { outcome.replies = replies }
    return outcome
  }

  private func read(_ batch: ForwardedBatch, on instance: any Instance) async throws -> ForwardedBatch.Outcome {
    let began: Duration = instance.uptime
    var read = CommandRead(batch, instance.commandTable)
    if read.triesOwnData {
      let replies: [Result<Reply, TernError>]? = try await instance.readHere(
        database: database, within: timeLimit(on: instance)
      ) { batch.commands.replies(in: $0) }
      if let replies { return ForwardedBatch.Outcome(replies: replies, token: nil) }
    }
    if let commits: CommitState = instance.commitState { read.willAskLeader(commits) }
    let outcome: ForwardedBatch.Outcome = try await askLeader(of: instance, since: began, wantsToken: batch.wantsToken)
    {
      timeLeft in
      try await readAsLeader(batch, on: instance, within: timeLeft)
    } there: { leader, timeLeft in
      try instance.checkSlots(batch.commands)
      let forwarding = Forwarding(
        batch, isRelayed: leader.isRelayed, database: database, durability: nil,
        withinMilliseconds: max(1, timeLeft.wholeMilliseconds))
      return try await instance.forward(forwarding, to: leader, within: timeLeft)
    }
    read.take(outcome)
    return outcome
  }

  /// Tries `here` or `there`, depending on who leads, until one of them is done or the time limit has passed.
  ///
  /// - Parameter began: the instance's uptime at the start of the call
  func askLeader<Value>(
    of instance: any Instance, since began: Duration, wantsToken: Bool = false,
    here: (_ timeLeft: Duration) async throws -> LeaderAttempt<Value>,
    there: (RemoteLeader, _ timeLeft: Duration) async throws -> LeaderAttempt<Value>
  ) async throws -> Value {
    let limit: Duration = timeLimit(on: instance)
    var attempts: LeaderAttempts = try LeaderAttempts(within: limit, database: database)
    let end: Duration = began + max(.zero, min(limit, .longest))
    while true {
      try Task.checkCancellation()
      let outcome: LeaderAttempt<Value>
      switch try await instance.findLeader(wantsToken: wantsToken, within: end - instance.uptime) {
      case .here: outcome = try await here(end - instance.uptime)
      case .remote(let leader): outcome = try await there(leader, end - instance.uptime)
      case .unknown(let reason): outcome = .again(reason)
      }
      switch try attempts.step(after: outcome, timeLeft: end - instance.uptime) {
      case .done(let value): return value
      case .pause(let duration): try? await instance.sleep(for: duration)
      }
    }
  }

  private func readAsLeader(
    _ batch: ForwardedBatch, on instance: any Instance, within limit: Duration
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    do {
      let attempt: LeaderAttempt<ForwardedBatch.Outcome> = try await instance.readAsLeader(
        wantsToken: batch.wantsToken, within: limit
      ) { try run(batch, in: $0, of: instance) }
      guard !batch.isTransaction, case .done(let outcome) = attempt, case .failure(let error)? = outcome.replies.first
      else { return attempt }
      return error.serverCode == NotLeading.indexing ? .again(error.message) : attempt
    } catch let error as TernError {
      if NotLeading.isSaid(by: error.message), !error.isOutcomeUnknown { return .again(error.message) }
      // An unconfirmed read has changed nothing.
      if error.isOutcomeUnknown, !batch.hasEffects { return .again(error.message) }
      throw error
    }
  }

  private func run(
    _ batch: ForwardedBatch, in engine: Engine, of instance: any Instance
  ) throws -> [Result<Reply, TernError>] {
    // Creating a reader throws if there is no database with this number.
    _ = try Reader(engine, database, coder: instance.coder)
    return try instance.checkingSlots(of: batch.commands) { tracker in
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
}

extension KeyspaceRequest {
  package func isSameOnAllMembers(_ table: CommandTable) -> Bool {
    withViews { SnapshotViewer.isSameOnAllMembers($0, in: table) } || ["KEYS", "SORT_RO"].contains(name)
      || (name.hasPrefix("JSON.") || name.hasPrefix("BF.")) && !keys(in: table).0.isEmpty
  }
}

extension [KeyspaceRequest] {
  func replies(in db: borrowing Reader) -> [Result<Reply, TernError>] {
    var replies: [Result<Reply, TernError>] = []
    for request in self {
      do { replies.append(.success(try db.execute(request))) } catch { replies.append(.failure(error)) }
    }
    return replies
  }
}
