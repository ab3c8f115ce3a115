internal import Logging
internal import TernDrivers
package import TernEngine
internal import TernNode

/// The steps of a keyspace's calls on a real node. Node+CommitHost.swift has those of writes.
extension Node: Instance {
  package var commandTable: CommandTable { host.commandTable }
  package var feedHost: any FeedHost { NodeFeedHost(node: self) }
  package func recordHost(timeLimit: Duration?) -> any RecordHost { NodeRecordHost(node: self, limit: timeLimit) }

  package var expendability: Expendability {
    (try? enterCoreTyped(refuses: false) { Expendability(of: $0) }) ?? .needed
  }

  package var defaultTimeLimit: Duration { leaderTimeout }
  package var uptime: Duration { clock.uptime }
  package func sleep(for duration: Duration) async throws { try await clock.sleep(for: duration) }

  // MARK: the program's commands

  package func register(_ command: any CustomCommand.Type) {
    host.withCore { core in _ = try? core.engine.register(OnceRecord.definition(for: commands)) }
    types.warn(command.nearMisses)
    // Before the start, `start()` throws the problem.
    guard let problem: TernError = commands.add(command), host.isServing else { return }
    closures.logger.error("\(problem.message)")
  }

  package func declare(_ procedure: ProcedureDefinition) -> TernError? { commands.add(procedure) }

  package func runner<Command: CustomCommand>(for type: Command.Type) throws -> CustomCommandRunner<Command> {
    let record: UnsafeMutablePointer<CommandRecord> = try commands.record(of: type)
    return { [commands] command, engine, database, once in
      do {
        guard let once else {
          return .output(try command.perform(in: engine, database: database, record, for: commands))
        }
        return .output(try command.perform(in: engine, database: database, record, for: commands, once))
      } catch {
        throw TernError(ofCommand: error)
      }
    }
  }

  // MARK: reading this node's data

  package nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration?, target: ReadTarget,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    var room = ResultRoom<Value>()
    defer { room.deallocate() }
    var call: ReadCall = reads.begin(consistency, within: limit, target: target)
    if try !reads.finishAtOnce(&call, { try room.fill(from: $0, body) }) {
      try await reads.finish(&call, on: self) { try room.fill(from: $0, body) }
    }
    return try room.take()
  }

  package nonisolated(nonsending) func readHere<Value>(
    database: Int, within limit: Duration, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value? {
    guard !isStarting, CommandRead.mayUse(reads.context.board, checksSlots: checksSlots) else { return nil }
    var value: Value?
    var call: ReadCall = reads.begin(.leader, within: limit, target: ReadTarget(database: database))
    call.mayDecline = true
    do {
      if try !reads.finishAtOnce(&call, { value = try body($0) }) {
        try await reads.finish(&call, on: self) { value = try body($0) }
      }
    } catch let error as TernError where error.code == .stale || error.code == .moved {
      return nil
    }
    return call.hasDeclined ? nil : value
  }

  package func readAtOnce(database: Int, _ body: (borrowing Reader) throws -> Void) -> Bool {
    guard host.isServing, CommandRead.mayUse(reads.context.board, checksSlots: checksSlots) else { return false }
    var call: ReadCall = reads.begin(.leader, within: nil, target: ReadTarget(database: database))
    return (try? reads.finishAtOnce(&call, body)) ?? false
  }

  // MARK: reading on the leader

  package var commitState: CommitState? { commands.commits.state }

  package func findLeader(wantsToken: Bool, within limit: Duration) async throws -> LeaderLocation {
    try await whenUnlocked(until: clock.after(limit)) {
      try enterCoreTyped(refuses: false) { core -> LeaderLocation in
        switch core.leaderAddress {
        case .here: return .here
        case .unknown(let reason): return .unknown(reason: reason)
        case .at(let name, let port):
          // The position of the leader's log is not final until the first follower connects.
          if wantsToken, !core.leaderLogs { return .unknown(reason: "this node is not connected to its leader") }
          let address = ServerAddress(host: name, port: port)
          return .remote(RemoteLeader(address: address, isRelayed: core.relay?.carriesProgram == true))
        }
      }
    }
  }

  package func readAsLeader(
    wantsToken: Bool, within limit: Duration, _ body: (Engine) throws -> [Result<Reply, TernError>]
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    let outcome: ForwardedBatch.Outcome = try await readDurably(until: clock.after(limit)) { core, now in
      let replies: [Result<Reply, TernError>] = try core.transact(writes: false, isUndoable: false, now: now, body)
      return ForwardedBatch.Outcome(replies: replies, token: wantsToken ? ConsistencyToken(core.notePosition()) : nil)
    }
    return .done(outcome)
  }

  package func forward(
    _ forwarding: Forwarding, to leader: RemoteLeader, within limit: Duration
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    try await withForwardSpan(forwarding.batch, leader.address.host, leader.address.port) {
      let answer: Result<[RESPValue], LeaderLinkFailure> = await PendingCall.forward(
        forwarding.commands, leader, from: self, withinMilliseconds: max(1, limit.wholeMilliseconds))
      return try forwarding.verdict(on: answer)
    }
  }

  // MARK: the slot check

  package func checkSlots(_ commands: [KeyspaceRequest]) throws(TernError) {
    try closures.slotCheck.check(commands, in: host.commandTable, warn: { closures.tell($0) })
  }

  package func checkingSlots<Value>(
    of commands: [KeyspaceRequest], body: (KeyTracker?) throws -> Value
  ) throws -> Value {
    try closures.checkingSlots(of: .requests(commands), body)
  }
}
