internal import TernDrivers
internal import TernEngine
package import TernNode

/// Moves work between a `CommitQueue` and its node. It sends ready entries to a remote leader, or has them judged here
/// if this node leads, and it tells the queue how far the node's log has advanced.
///
/// A pump is only valid for one hold of the node's lock. It takes the queue's lock whenever it accesses the queue.
///
/// A `Flight` is a batch of entries from the time it is sent until its outcome is known. The `Referee` is the part of
/// the leader that checks and applies entries, and a *verdict* is its decision about one entry. A *receipt* is a key
/// that stores the verdicts of a batch. A *fence* is a request to accept a new epoch, which ends the old leadership.
package struct CommitPump {
  /// The longest time, in milliseconds, for which a write is held back because the disk or a replica is lagging.
  private static let lagMillisecondsMax: Int64 = Int64(NodeHost.lagPauses.reduce(0, +))

  let driver: any CommitDriver
  let core: NodeCore
  /// The time of day for this hold of the lock, in milliseconds since 1970.
  let time: Int64

  package init(_ driver: any CommitDriver, core: NodeCore, time: Int64) {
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

  /// Brings the queue up to date with the node, and sends the entries that are ready.
  ///
  /// - Parameters:
  ///   - refusalReason: why the node currently accepts no writes, or nil if it accepts them
  ///   - allowsScripts: false when running on a task's thread, because a long script could block that task beyond its
  ///     deadline. Nothing is sent in that case if a ready entry runs a script.
  ///   - expectsMore: true if tasks are still building entries and another run will follow. Entries are then only sent
  ///     if they fill a batch.
  /// - Returns: the answered calls whose data this instance now has. Pass them to `CommitQueue.release`.
  package func run(unless refusalReason: String? = nil, allowsScripts: Bool = true, expectsMore: Bool = false)
    -> [CommitCall]
  {
    let (departures, leader): ([Flight.Departure], LeaderView) = driver.withQueue { queue in
      queue.leader.observe(core, assuming: driver.firstDialect, now: queue.now)
      queue.readReceipts(logEnd: core.engine.log.endOffset, storedVerdicts: storedVerdicts)
      queue.rerunAfterChanges(logEnd: core.engine.log.endOffset) { key, database in
        database < core.engine.databaseCount ? core.engine.database(database).valueHash(key) : nil
      }
      queue.endPauses(logEnd: core.engine.log.endOffset)
      let reservationRelease: Flight.Departure? = queue.reviewReservations()
      let maySend: Bool = allowsScripts || !queue.ready.contains { $0.entry?.forwarded?.runsScripts == true }
      let sendsNow: Bool = maySend && (!expectsMore || queue.hasFullBatch)
      var departures: [Flight.Departure] = sendsNow ? queue.takeDepartures(receiptNumber) : []
      if let reservationRelease { departures.insert(reservationRelease, at: 0) }
      return (departures, queue.leader)
    }
    if refusalReason == nil, case .at(let host, let port) = leader.address,
      let lines: Flight.Departure = catalogLines(for: leader)
    {
      send(lines, to: ServerAddress(host: host, port: port), leader: leader)
      if departures.isEmpty { core.endHostOperation() }
    }
    for departure in departures {
      switch refusalReason.map(NodeCore.LeaderAddress.unknown) ?? leader.address {
      case .here: judge(departure)
      case .at(let host, let port): send(departure, to: ServerAddress(host: host, port: port), leader: leader)
      case .unknown(let reason): driver.receive(.notTaken(reason), for: departure.flight)
      }
    }
    // Ending the operation makes the relay transmit the requests that were just handed to it.
    if !departures.isEmpty, !leader.isHere { core.endHostOperation() }
    return driver.withQueue { $0.takeCaughtUp(includes) }
  }

  /// Returns whether this node's data include everything up to a position in the leader's log.
  ///
  /// `NodeCore.includes` is not enough, because the node forgets the position's replication id after a full sync or two
  /// failovers. The current history still continues the forgotten history, so a connected follower can simply compare
  /// offsets, and a leader always has the data.
  private func includes(_ position: HistoryPosition) -> Bool {
    let hasReplicated: Bool = core.isConnectedToPrimary && core.engine.log.endOffset >= position.offset
    if hasReplicated { return true }
    return core.leaderAddress == .here || core.includes(position)
  }

  /// See `ReceiptPool.Lookup`.
  func receiptNumber(at key: Bytes, database: Int) -> Int64? {
    database < core.engine.databaseCount ? Receipt.number(at: key, in: core.engine.database(database)) : nil
  }

  // MARK: when another node is the leader

  /// The batch that adds this program's types to the catalog; nil if none is needed now. It goes ahead of the writes on
  /// the same link, so that the leader knows their rules even if it lacks the types.
  private func catalogLines(for leader: LeaderView) -> Flight.Departure? {
    guard core.program.catalog?.takeMissingLines(in: core.engine).isEmpty == false, leader.dialect == .batches,
      core.isConnectedToPrimary,
      let entry: CommitEntry = CatalogKeeper.of(core)?.request(on: leader.link, now: driver.now, in: core.engine)
    else { return nil }
    return driver.withQueue { $0.unawaitedDeparture(of: [entry]) }
  }

  private func storedVerdicts(of receipt: Receipt, in database: Int) -> [Verdict]? {
    guard core.isConnectedToPrimary, database < core.engine.databaseCount else { return nil }
    return try? receipt.verdicts(in: core.engine.database(database))
  }

  private func send(_ departure: Flight.Departure, to address: ServerAddress, leader: LeaderView) {
    let driver: any CommitDriver = self.driver
    let flight: Flight = departure.flight
    let relay: Relay? = core.relay?.carriesProgram == true ? core.relay : nil
    let limit: Int64 = max(1, departure.times.deadline - driver.now)
    let exchange = CommitExchange(
      departure, dialect: leader.dialect, isRelayed: relay != nil, withinMilliseconds: limit, table: core.engine.table)
    // A primary that takes only plain commands, such as a Redis, may still change its replication id when its first
    // follower connects. A position that it reported before then would be useless, so the request waits until this node
    // is connected.
    guard !exchange.asksForPosition || core.leaderLogs else {
      return driver.receive(.notTaken("this node is not connected to its leader"), for: flight)
    }
    let finish: @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void = { [link = leader.link] outcome in
      let answer: Flight.Answer = exchange.answer(to: outcome) { refusal in
        let isFirstDenial: Bool = driver.withQueue { $0.leader.link == link && $0.leader.note(refusal, now: $0.now) }
        guard isFirstDenial else { return }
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
      giveUp = driver.forward(exchange.commands, to: address, withinMilliseconds: limit, completion: finish)
    }
    driver.state.locked {
      let isUnanswered: Bool = !flight.calls.isEmpty && flight.inquiryTime == nil
      if isUnanswered { flight.giveUp = giveUp }
    }
  }

  // MARK: when this node is the leader

  private func judge(_ departure: Flight.Departure) {
    let flight: Flight = departure.flight
    // A request for ids is asynchronous, but unlike other asynchronous writes it does not need the leader's lease. The
    // entry that later uses the ids is checked against the leadership that granted them.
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
      driver.withQueue {
        $0.noteJudged(flight, verdicts: verdicts, hasWritten: hasWritten, logEnd: core.engine.log.endOffset)
      }
      guard verdicts.isEmpty || verdicts.contains(where: \.isFinal) else {
        return driver.receive(.verdicts(verdicts, nil), for: flight)
      }
      awaitCommit(of: departure, verdicts: verdicts, keepsLeases: durability == .async && departure.batch.keepsLeases)
    } catch {
      driver.receive(NotLeading.isSaid(by: error.message) ? .notTaken(error.message) : .failed(error), for: flight)
    }
  }

  private func awaitsQuorum(_ durability: Node.Durability?) -> Bool {
    if durability == .quorum { return true }
    return durability != .async && core.offersQuorum
  }

  /// Returns the reason why a write should be held back briefly, or nil if it can proceed. A call that began at the
  /// steady time `began` is held back for at most `lagMillisecondsMax` from then.
  func delay(_ durability: Node.Durability?, since began: Int64) -> String? {
    guard core.engine.mayDelayWriters, !core.engine.pause.isOn(.turn) else { return nil }
    guard driver.now - began < Self.lagMillisecondsMax else { return nil }
    return core.delaysWriters(awaitingQuorum: durability != .async) ? "the disk or the replicas are behind" : nil
  }

  /// Runs `body` as one atomic unit of the log. It throws without running `body` if this node cannot provide the
  /// requested durability.
  ///
  /// The transaction has no rollback and no memory check, so `body` must undo its own failed writes and enforce the
  /// memory limit itself.
  func transact<Value>(_ durability: Node.Durability?, body: () throws -> Value) throws(TernError) -> Value {
    if awaitsQuorum(durability), let refusal: CommandError = core.quorumRefusal {
      throw refusal.code == "NOLEADER" ? TernError(.readOnly, refusal.line) : Node.noQuorum
    }
    if durability == .disk, let refusal: CommandError = core.diskRefusal { throw TernError(.refused, refusal.line) }
    do {
      return try core.transact(
        writes: true, isUndoable: false, awaitsQuorum: awaitsQuorum(durability), needsMemory: false, now: time
      ) { _ in
        try body()
      }
    } catch {
      throw error as? TernError ?? TernError(ofCommand: error)
    }
  }

  /// Passes the verdicts to the queue as soon as everything that the batch has read and written is as durable as its
  /// calls require.
  func awaitCommit(
    of departure: Flight.Departure, verdicts: [Verdict], keepsLeases: Bool = false
  ) {
    let driver: any CommitDriver = self.driver
    let flight: Flight = departure.flight
    let durability: Node.Durability? = flight.kind.durability
    let answer: Flight.Answer = .verdicts(verdicts, departure.wantsToken ? core.notePosition() : nil)
    // With `appendfsync always`, a write may only be acknowledged once it is on disk. A quorum commit already ensures
    // this, so the separate wait for the disk is only needed without a quorum.
    let syncsEachWrite: Bool = durability != .async && core.syncsAlways && !core.offersQuorum
    let awaitsDisk: Bool = durability == .disk || syncsEachWrite
    let mustReachLeaseHolders: Bool = durability == .async && !keepsLeases && !flight.kind.asksForIDs
    if mustReachLeaseHolders, core.recallLeases() {
      return core.awaitHolders { finish(answer) }
    }
    if durability == .async { return driver.receive(answer, for: flight) }
    let hasNothingToAwait: Bool = !awaitsDisk && !core.offersQuorum && core.releasedOffset == .max
    if hasNothingToAwait { return driver.receive(answer, for: flight) }
    func finish(_ answer: Flight.Answer) {
      driver.receive(answer, for: flight)
      driver.wake()
    }
    // When the transaction ended, the node may have handled a pending fence and thereby lost its leadership.
    guard core.leaderAddress == .here else { return finish(.lost("this node no longer leads")) }
    let diskDeadline: Int64 = core.steadyTime + (departure.times.deadline - driver.now)
    let afterCommit: (WriteOutcome) -> Void = { [unowned core] outcome in
      if case .uncertain(let line) = outcome { return finish(.lost(line)) }
      guard awaitsDisk else { return finish(answer) }
      core.awaitDisk(until: diskDeadline) { diskOutcome in
        if case .uncertain(let line) = diskOutcome {
          finish(.failed(.uncertain(line)))
        } else {
          finish(answer)
        }
      }
    }
    if awaitsDisk, !core.offersQuorum {
      afterCommit(.durable)
    } else {
      core.awaitDurability(afterCommit)
    }
  }
}
