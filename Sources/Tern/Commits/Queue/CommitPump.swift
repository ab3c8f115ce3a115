internal import TernDrivers
internal import TernEngine
package import TernNode

/// Connects a queue with its node, for one turn of the node's lock.
package struct CommitPump {
  /// How long a write waits for a slow disk or replica.
  private static let lagMillisecondsMax: Int64 = Int64(NodeHost.lagPauses.reduce(0, +))

  let driver: any CommitDriver
  let core: NodeCore
  /// Milliseconds since 1970.
  let time: Int64

  package init(_ driver: any CommitDriver, _ core: NodeCore, time: Int64) {
    self.driver = driver
    self.core = core
    self.time = time
  }

  func observeLeader() -> (leader: LeaderView, sender: Int) {
    driver.withQueue { queue in
      queue.leader.observe(core, assuming: driver.firstDialect, now: queue.now)
      return (queue.leader, queue.sender)
    }
  }

  /// Sends the ready entries. Returns the calls for `CommitQueue.release`.
  ///
  /// - Parameters:
  ///   - obstacle: why the node takes no writes
  ///   - allowsScripts: false on the thread of a task, which a script could hold beyond its deadline
  ///   - expectsMore: tasks are building entries, and another run follows, so only a full batch leaves
  package func run(unless obstacle: String? = nil, allowsScripts: Bool = true, expectsMore: Bool = false)
    -> [CommitCall]
  {
    let (departures, leader): ([Flight.Departure], LeaderView) = driver.withQueue { queue in
      queue.leader.observe(core, assuming: driver.firstDialect, now: queue.now)
      queue.readReceipts(logEnd: core.engine.log.endOffset, storedVerdicts)
      queue.rerunAfterChanges(logEnd: core.engine.log.endOffset) {
        $1 < core.engine.databaseCount ? core.engine.database($1).valueHash($0) : nil
      }
      queue.endPauses(logEnd: core.engine.log.endOffset)
      let returnedTurns: Flight.Departure? = queue.reviewTurns()
      let mayLeave: Bool = allowsScripts || !queue.ready.contains { $0.entry?.forwarded?.runsScripts == true }
      var departures: [Flight.Departure] =
        mayLeave && (!expectsMore || queue.hasFullBatch) ? queue.takeDepartures(holds) : []
      if let returnedTurns { departures.insert(returnedTurns, at: 0) }
      return (departures, queue.leader)
    }
    for departure in departures {
      switch obstacle.map(NodeCore.LeaderAddress.unknown) ?? leader.place {
      case .here: judge(departure)
      case .at(let host, let port): send(departure, to: ServerAddress(host: host, port: port), leader)
      case .unknown(let reason): driver.receive(.notTaken(reason), for: departure.flight)
      }
    }
    // The relay sends them now.
    if !departures.isEmpty, !leader.isHere { core.endHostOperation() }
    return driver.withQueue { $0.takeCaughtUp(includes) }
  }

  /// After a full sync or two failovers, the position's replication id is no longer known. The current history
  /// continues it.
  private func includes(_ position: HistoryPosition) -> Bool {
    core.isConnectedToPrimary && core.engine.log.endOffset >= position.offset || core.leaderAddress == .here
      || core.includes(position)
  }

  func holds(_ key: Bytes, database: Int) -> Bool {
    database < core.engine.databaseCount && core.engine.database(database).peek(key) != nil
  }

  // MARK: another node leads

  private func storedVerdicts(of receipt: Receipt, in database: Int) -> [Verdict]? {
    guard core.isConnectedToPrimary, database < core.engine.databaseCount else { return nil }
    return try? receipt.verdicts(in: core.engine.database(database))
  }

  private func send(_ departure: Flight.Departure, to address: ServerAddress, _ leader: LeaderView) {
    let (driver, flight): (any CommitDriver, Flight) = (driver, departure.flight)
    let relay: Relay? = core.relay?.carriesProgram == true ? core.relay : nil
    let limit: Int64 = max(1, departure.times.deadline - driver.now)
    let exchange = CommitExchange(
      departure, leader.dialect, isRelayed: relay != nil, withinMilliseconds: limit, core.engine.table)
    // The name of an older leader's history is not final until its first follower connects.
    guard !exchange.asksForPosition || core.leaderLogs else {
      return driver.receive(.notTaken("this node is not connected to its leader"), for: flight)
    }
    let finish: @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void = { [link = leader.link] outcome in
      let answer: Flight.Answer = exchange.answer(to: outcome) { refusal in
        let isNews: Bool = driver.withQueue { $0.leader.link == link && $0.leader.note(refusal, now: $0.now) }
        guard isNews else { return }
        driver.soon {
          $0.engine.delegate?.report(
            .log(.warning, "Transactions fail, and a failover leaves writes with an unknown outcome: \(refusal)"))
        }
      }
      driver.receive(answer, for: flight)
      driver.wake()
    }
    let giveUp: CommitDriver.GiveUp
    if let relay {
      let call = ProgramCall(.commands(exchange.commands), withinMilliseconds: limit) {
        finish(ProgramCall.replies(in: $0))
      }
      relay.begin(call)
      giveUp = { reason in driver.soon { $0.relay?.giveUp(call, reason: reason) } }
    } else {
      giveUp = driver.forward(exchange.commands, to: address, withinMilliseconds: limit, finish)
    }
    driver.state.locked { if !flight.calls.isEmpty, flight.inquiryTime == nil { flight.giveUp = giveUp } }
  }

  // MARK: this node leads

  private func judge(_ departure: Flight.Departure) {
    let flight: Flight = departure.flight
    // Ids need no lease, since the commit that uses them checks their term.
    let durability: Node.Durability? = flight.kind.asksForIDs ? nil : flight.kind.durability
    if let reason: String = delay(durability, since: departure.times.began) {
      return driver.receive(.notTaken(reason), for: flight)
    }
    do {
      let (verdicts, hasWritten): ([Verdict], Bool) = try transact(durability) {
        let db = try Writer(core.engine, flight.kind.database, coder: driver.coder)
        let referee: Referee = Referee.of(core)
        referee.session.databaseIndex = flight.kind.database
        return try referee.judge(departure.batch, from: referee.session, in: db)
      }
      driver.withQueue { $0.judged(flight, verdicts, hasWritten: hasWritten, logEnd: core.engine.log.endOffset) }
      guard verdicts.isEmpty || verdicts.contains(where: \.isFinal) else {
        return driver.receive(.verdicts(verdicts, nil), for: flight)
      }
      awaitCommit(of: departure, verdicts, keepsLeases: durability == .async && departure.batch.keepsLeases)
    } catch {
      driver.receive(NotLeading.isSaid(by: error.message) ? .notTaken(error.message) : .failed(error), for: flight)
    }
  }

  private func awaitsQuorum(_ durability: Node.Durability?) -> Bool {
    durability == .quorum || durability != .async && core.offersQuorum
  }

  /// Why a call that began at this time should wait for a moment; nil if it can write.
  func delay(_ durability: Node.Durability?, since began: Int64) -> String? {
    guard core.engine.mayDelayWriters, !core.engine.pause.isOn(.turn), driver.now - began < Self.lagMillisecondsMax
    else { return nil }
    return core.delaysWriters(awaitingQuorum: durability != .async) ? "the disk or the replicas are behind" : nil
  }

  /// Runs `body` as one unit of the log, if this node can promise the durability. `body` undoes its own failures, and
  /// guards the memory.
  func transact<Value>(_ durability: Node.Durability?, _ body: () throws -> Value) throws(TernError) -> Value {
    if awaitsQuorum(durability), let refusal: CommandError = core.quorumRefusal {
      throw refusal.code == "NOLEADER" ? TernError(.readOnly, refusal.line) : Node.noQuorum
    }
    if durability == .disk, let refusal: CommandError = core.diskRefusal { throw TernError(.refused, refusal.line) }
    do {
      return try core.transact(
        writes: true, isUndoable: false, awaitsQuorum: awaitsQuorum(durability), needsMemory: false, now: time
      ) {
        _ in
        try body()
      }
    } catch {
      throw error as? TernError ?? TernError(ofCommand: error)
    }
  }

  /// Passes the verdicts to the queue when all that the batch has read and written is durable.
  func awaitCommit(
    of departure: Flight.Departure, _ verdicts: [Verdict], keepsLeases: Bool = false, diskMillisecondsMax: Int64 = .max
  ) {
    let (driver, flight): (any CommitDriver, Flight) = (driver, departure.flight)
    let durability: Node.Durability? = flight.kind.durability
    let answer: Flight.Answer = .verdicts(verdicts, departure.wantsToken ? core.notePosition() : nil)
    // With `appendfsync always`, writes are acknowledged only when they are on the disk. A quorum sees to that itself.
    let awaitsDisk: Bool = durability == .disk || durability != .async && core.syncsAlways && !core.offersQuorum
    if durability == .async, !keepsLeases, !flight.kind.asksForIDs, core.recallLeases() {
      return core.awaitHolders { finish(answer) }
    }
    if durability == .async || !awaitsDisk && !core.offersQuorum && core.releasedOffset == .max {
      return driver.receive(answer, for: flight)
    }
    func finish(_ answer: Flight.Answer) {
      driver.receive(answer, for: flight)
      driver.wake()
    }
    // The end of the transaction may have served a fence.
    guard core.leaderAddress == .here else { return finish(.lost("this node no longer leads")) }
    let diskDeadline: Int64 = core.steadyTime + min(departure.times.deadline - driver.now, diskMillisecondsMax)
    let next: (WriteOutcome) -> Void = { [unowned core] outcome in
      if case .uncertain(let line) = outcome { return finish(.lost(line)) }
      guard awaitsDisk else { return finish(answer) }
      core.awaitDisk(until: diskDeadline) {
        if case .uncertain(let line) = $0 { finish(.failed(.uncertain(line))) } else { finish(answer) }
      }
    }
    if awaitsDisk, !core.offersQuorum { next(.durable) } else { core.awaitDurability(next) }
  }
}
