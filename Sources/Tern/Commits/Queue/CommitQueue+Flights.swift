internal import TernEngine
internal import TernNode
internal import TernQuorum

/// Batches, their answers, and the inquiry after a lost one.
extension CommitQueue {
  /// With these, a batch holds the leader's lock for about a millisecond.
  private static let entriesMax: Int = 128
  private static let bytesMax: Int = 256 << 10
  /// After this time without a leader, a closure runs again, since it has used the time and has set lifetimes.
  private static let rehearsalAgeMax: Int64 = 1000
  /// An entry that waits for another's turn asks again when the log grows, or after this time.
  private static let pollDelay: Int64 = 2
  /// The same for one that waits until its key changes, which the other may not do.
  private static let changeDelay: Int64 = 4
  private static let inquiryDelay: Int64 = 10
  /// The leader keeps a turn for three times as long as an attempt has taken, and for this long besides.
  private static let turnMargin: Int64 = 200
  /// A receipt with longer replies is erased after use, to free its memory.
  private static let keptReplyBytesMax: Int = 4096
  private static let erasingMillisecondsMax: Int64 = 30_000

  // MARK: departures

  /// Inquiries that are due, and all ready entries.
  mutating func takeDepartures(_ holds: ReceiptPool.Lookup = { _, _ in false }) -> [Flight.Departure] {
    var due: [Flight] = []
    for flight in flights where flight.inquiryTime ?? .max <= now {
      // Its callers have given up, so the size of its receipt is unknown.
      if flight.waitingCalls.isEmpty, flight.erasesUntil == nil { erase(flight) }
      if now < flight.erasesUntil ?? .max, flight.erasesUntil == nil || leader.dialect == .batches && !isClosed {
        due.append(flight)
      } else {
        land(flight)
      }
    }
    let inquiries: Int = due.count
    turns.isAwaited = false
    while !ready.isEmpty {
      for call in exchange(&ready, with: []) {
        guard case .ready = call.stage, let entry: CommitEntry = call.entry else { continue }
        guard leader.takes(entry) else {
          call.outcome = .unsupported
          resume(call)
          continue
        }
        if let refusal: CommandError = leader.writeLimit.refusal(of: entry.commands.count) {
          fail(call, TernError(refusal))
        } else if mayHaveOutlivedOnceRecord(call, entry) {
          fail(call, call.failure)
        } else {
          board(call, entry, &due, from: inquiries)
        }
      }
    }
    invariant(inquiries == 0 || hasDistinctReceipts, "no other batch can overwrite the receipt of an inquiry")
    return due.map { departure(of: $0, holds) }
  }

  /// Without a receipt, only its `OnceRecord` keeps a call from running twice after a lost answer.
  private func mayHaveOutlivedOnceRecord(_ call: CommitCall, _ entry: CommitEntry) -> Bool {
    guard case .doubt = call.obstacle, let lifetime: Duration = entry.forwarded?.onceLifetime else { return false }
    return (now - call.times.began) &+ (leader.clock.total &- call.leader.clock.total) >= lifetime.wholeMilliseconds
  }

  private mutating func board(_ call: CommitCall, _ entry: CommitEntry, _ due: inout [Flight], from first: Int) {
    let kind = Flight.Kind(
      database: call.options.database, durability: entry.asksForIDs ? .async : call.options.durability,
      asksForIDs: entry.asksForIDs)
    var open: Flight? = leader.dialect == .batches ? due[first...].last { $0.kind == kind } : nil
    if let full: Flight = open, full.calls.count >= Self.entriesMax || full.byteCount >= Self.bytesMax {
      if call.line == nil || full.calls.last??.line != call.line { open = nil }
    }
    let flight: Flight = open ?? Flight(kind)
    if open == nil {
      due.append(flight)
      flights.append(flight)
    }
    entry.claim.milliseconds =
      Int(Self.turnMargin + 3 * (entry.buildTime + roundTrip)) << min(max(0, call.counts.conflicts - 2), 4)
    call.stage = .sent
    if !entry.asksForIDs { turns.use(for: call) }
    flight.calls.append(call)
    flight.byteCount += entry.commands.count
    if !entry.commands.isEmpty || entry.localWork != nil { flight.hasEffects = true }
  }

  private mutating func departure(of flight: Flight, _ holds: ReceiptPool.Lookup) -> Flight.Departure {
    var batch = CommitBatch(sender: sender, entries: [])
    var times: (began: Int64, deadline: Int64) = (now, flight.erasesUntil ?? now)
    var wantsToken: Bool = false
    for case let call? in flight.calls where call.isSent {
      if flight.doubt == nil, let entry: CommitEntry = call.entry { batch.entries.append(entry) }
      times = (min(times.began, call.times.began), max(times.deadline, call.times.deadline))
      if call.options.wantsToken { wantsToken = true }
    }
    invariant(
      batch.entries.isEmpty || batch.entries.count == flight.calls.count, "a batch has one entry for each of its calls")
    invariant(batch.entries.isEmpty || flight.receipt == nil, "a batch that may have been applied does not leave again")
    invariant(flight.doubt == nil || flight.receipt != nil, "an inquiry has a receipt to ask for")
    if let entry: CommitEntry = batch.entries.first, leader.keepsReceipt(for: entry), !flight.kind.asksForIDs {
      flight.receipt = receipts.take(isSingle: leader.dialect != .batches, database: flight.kind.database, holds)
    }
    flight.awaitsReceipt =
      !leader.isHere && leader.hasQuorum && leader.dialect == .batches
      && batch.entries.contains { !$0.footprint.keys.isEmpty }
    batch.receipt = flight.receipt
    flight.inquiryTime = nil
    if flight.doubt == nil { flight.sentAt = now }
    return Flight.Departure(flight: flight, batch: batch, wantsToken: wantsToken, times: times)
  }

  private var hasDistinctReceipts: Bool {
    let keys: [Bytes] = flights.compactMap { $0.receipt?.key } + receipts.idleKeys
    return Set(keys).count == keys.count
  }

  /// A closure has run on the leader. The caller writes the receipt in the same transaction.
  mutating func adopt(_ call: CommitCall, hasEffects: Bool, _ holds: ReceiptPool.Lookup) -> Flight.Departure {
    let flight = Flight(
      Flight.Kind(database: call.options.database, durability: call.options.durability, asksForIDs: false))
    invariant(call.isRunning, "a closure does not run while its entry is under way")
    call.stage = .sent
    call.entry = nil
    call.outcome = .none
    flight.calls = [call]
    flight.hasEffects = hasEffects || call.options.runsOnce
    if hasEffects, leader.hasQuorum, !call.options.runsOnce {
      flight.receipt = receipts.take(isSingle: false, database: flight.kind.database, holds)
    }
    flights.append(flight)
    turns.use(for: call)
    leaveLine(call)
    return departure(of: flight, holds)
  }

  // MARK: answers

  /// A follower gets a receipt with the log, and the answer only after the commit. Meanwhile a call with a conflict
  /// would hold its turn.
  mutating func readReceipts(logEnd: Int64, _ stored: (Receipt, _ database: Int) -> [Verdict]?) {
    for flight in flights where flight.awaitsReceipt {
      guard let receipt: Receipt = flight.receipt, let verdicts: [Verdict] = stored(receipt, flight.kind.database)
      else { continue }
      flight.awaitsReceipt = false
      if verdicts.count == flight.calls.count { judged(flight, verdicts, hasWritten: true, logEnd: logEnd) }
    }
  }

  /// The batch is judged, and this instance has its effects. The next calls see its changes, so they need not wait for
  /// the commit.
  mutating func judged(_ flight: Flight, _ verdicts: [Verdict], hasWritten: Bool, logEnd: Int64) {
    guard flight.doubt == nil else { return }
    flight.hasEffects = hasWritten && flight.hasEffects
    for (index, verdict) in zip(flight.calls.indices, verdicts) {
      guard let call: CommitCall = flight.calls[index] else { continue }
      if verdict.isFinal {
        if call.isSent { leaveLine(call) }
      } else {
        flight.calls[index] = nil
        take(verdict, for: call, at: nil, logEnd: logEnd)
      }
    }
  }

  mutating func receive(_ answer: Flight.Answer, for flight: Flight) {
    flight.giveUp = nil
    switch (answer, flight.doubt) {
    case (.verdicts(let verdicts, let position), _) where verdicts.count == flight.calls.count:
      if flight.doubt == nil { roundTrip = now - flight.sentAt }
      // For the next batch with this key. Other answers do not wait for a commit.
      if flight.kind.durability != .async, verdicts.isEmpty || verdicts.contains(where: \.isFinal) {
        flight.receipt?.replacesEarlier = true
      }
      for case (let call?, let verdict) in zip(flight.calls, verdicts) {
        take(verdict, for: call, at: position, logEnd: position?.offset ?? .max)
      }
      if flight.receipt != nil, verdicts.reduce(0, { $0 + $1.replyByteCount }) > Self.keptReplyBytesMax {
        return erase(flight)
      }
    case (.verdicts, let doubt?) where now - flight.sentAt > ReceiptSweeper.safeMilliseconds:
      for call in flight.waitingCalls {
        fail(call, TernError.uncertain("\(doubt), and its receipt may have been removed since"))
      }
    case (.verdicts, let doubt): repeatAll(of: flight, after: doubt ?? "the batch has arrived late")
    case (.replies(let replies, let position), _):
      for call in flight.waitingCalls { catchUp(call, with: .replies(replies), at: position) }
    case (.failed(let error), let doubt?) where !error.mayPass:
      let failure: TernError = .uncertain("\(doubt), and its receipt cannot be read: \(error.after(write: true))")
      for call in flight.waitingCalls { fail(call, failure) }
    case (_, _?):
      flight.inquiryTime = now + Self.inquiryDelay
      return
    case (.lost(let reason), nil) where flight.hasEffects && !TransactionPlants.has(.repeatsLostBatches):
      if lose(flight, reason) { return }
    case (.lost(let reason), nil), (.notTaken(let reason), nil): repeatAll(of: flight, after: reason)
    case (.failed(let error), nil):
      if error.mayPass { roundTrip = now - flight.sentAt }
      for call in flight.waitingCalls { refuse(call, error) }
    case (.misunderstood, nil):
      for call in flight.waitingCalls { pause(call, for: 0) }
    }
    land(flight)
  }

  /// The node that was judging or carrying the batches has ended.
  package mutating func loseFlights(_ reason: String) {
    turns.removeAll()
    for flight in flights where flight.inquiryTime == nil {
      // A copy goes on, so that a late answer finds no calls.
      let copy = Flight(flight.kind)
      copy.calls = flight.calls
      copy.receipt = flight.receipt.take()
      copy.hasEffects = flight.hasEffects
      copy.doubt = flight.doubt
      copy.sentAt = flight.sentAt
      flight.giveUp = nil
      land(flight)
      flights.append(copy)
      receive(.lost(reason), for: copy)
    }
  }

  /// Returns whether an inquiry follows.
  private mutating func lose(_ flight: Flight, _ reason: String) -> Bool {
    guard flight.receipt == nil || isClosed else {
      flight.doubt = reason
      flight.inquiryTime = now
      return true
    }
    for call in flight.waitingCalls {
      call.note(.doubt(reason))
      if call.entry?.forwarded?.isRepeatable == true { retry(call, after: reason) } else { fail(call, call.failure) }
    }
    return false
  }

  /// An inquiry about the next number replaces the verdicts in the receipt.
  private mutating func erase(_ flight: Flight) {
    flight.calls = []
    flight.receipt?.number += 1
    flight.receipt?.replacesEarlier = false
    flight.doubt = "the receipt is no longer needed"
    flight.inquiryTime = now
    flight.erasesUntil = now + Self.erasingMillisecondsMax
  }

  private mutating func land(_ flight: Flight) {
    guard let index: Int = flights.firstIndex(where: { $0 === flight }) else { return }
    flights.remove(at: index)
    flight.calls = []
    if let receipt: Receipt = flight.receipt.take() { receipts.giveBack(receipt, afterInquiry: flight.doubt != nil) }
  }

  private mutating func repeatAll(of flight: Flight, after reason: String) {
    for call in flight.waitingCalls {
      if call.entry?.footprint.rehearsal != nil, now - call.times.resumed > Self.rehearsalAgeMax { call.entry = nil }
      retry(call, after: reason)
    }
  }

  private mutating func refuse(_ call: CommitCall, _ error: TernError) {
    // A leader without a quorum says this to all its connections.
    let lacksQuorum: Bool =
      error.serverCode == "NOREPLICAS" && leader.hasQuorum && !leader.isHere && !error.isOutcomeUnknown
    if lacksQuorum || error.passes(for: call.options) || leader.awaitsSuccessor(after: error, call.options) {
      retry(call, after: error.message)
    } else {
      fail(call, error)
    }
  }

  private mutating func take(_ verdict: Verdict, for call: CommitCall, at position: HistoryPosition?, logEnd: Int64) {
    turns.note(verdict, of: call, now: now)
    guard call.isSent else { return }
    switch verdict {
    case .applied: catchUp(call, with: .verdict(verdict), at: position)
    case .failed(let error):
      if error.serverCode == NotLeading.indexing {
        retry(call, after: error.message)
      } else {
        catchUp(call, with: .failed(error), at: position)
      }
    case .wait(let key, let value):
      if call.counts.conflicts == 0 {
        let mayConflict: Bool = !key.isEmpty && call.entry?.forwarded == nil
        call.note(mayConflict ? .conflict(key) : .unavailable("a transaction that has had conflicts goes first"))
      }
      if call.chains, call.line == key, lines[key]?.awaitChange(of: value, from: logEnd) == true {
        return pause(call, for: Self.changeDelay)
      }
      pause(call, for: Self.pollDelay, orBeyond: logEnd)
    case .conflict(let key, _):
      call.note(.conflict(key))
      guard mayRetry(call, after: 0) else { return }
      if case .effects? = call.entry?.work {
        call.counts.conflicts += 1
        call.line = call.line ?? contendedLine(for: call) ?? key
      }
      catchUp(call, with: .verdict(verdict), at: position)
    case .ids, .staleIDs, .unchecked:
      guard mayRetry(call, after: 0) else { return }
      call.outcome = .verdict(verdict)
      resume(call)
    }
  }

  private mutating func catchUp(_ call: CommitCall, with outcome: CommitCall.Outcome, at position: HistoryPosition?) {
    call.outcome = outcome
    call.position = position
    call.stage = .catchingUp
    catchingUp.append(call)
  }
}

extension TernError {
  /// Whether a call tries again after this refusal of a node.
  func passes(for options: CommitOptions) -> Bool {
    !options.runsOnce && !isOutcomeUnknown
      && (code == .loading || NotLeading.isSaid(by: message) || mayPass && options.outwaitsRefusals)
  }
}
