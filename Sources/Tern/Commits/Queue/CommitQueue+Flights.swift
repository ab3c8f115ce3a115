internal import TernEngine
internal import TernNode
internal import TernQuorum

// Packs ready entries into batches, handles the leader's answers, and recovers when an answer is lost.
//
// A `Flight` is a batch from the time it is sent until its outcome is known. A *verdict* is the leader's decision about
// one entry. The leader stores the verdicts of a batch in a key called its *receipt*. After a lost answer, the queue
// does not simply resend the batch, which might apply it twice. It sends an *inquiry*, which asks for the receipt. A
// *reservation* is the priority on contended keys that the leader grants to a call after a conflict. An entry's
// *footprint* lists what its call has read.
//
// All methods run under the lock of `CommitState`. Times are milliseconds on the steady clock.
extension CommitQueue {
  /// A batch is full at this many entries. Together with `bytesMax`, the limit keeps a batch from holding the leader's
  /// lock for more than about a millisecond.
  private static let entriesMax: Int = 128
  /// A batch is full once its commands have this many bytes.
  private static let bytesMax: Int = 256 << 10
  /// If no leader has accepted a closure's entry within this many milliseconds, the entry is discarded and the closure
  /// runs again. The entry would be out of date, because the closure may have read the clock and set expiry times.
  private static let rehearsalAgeMax: Int64 = 1000
  /// The retry delay, in milliseconds, for an entry that must wait for another call's reservation. The entry is sent
  /// again sooner if the log grows.
  private static let pollDelay: Int64 = 2
  /// The retry delay, in milliseconds, for an entry that waits for its key to change. It is a fallback in case the call
  /// that has the reservation never writes the key.
  private static let changeDelay: Int64 = 4
  /// The delay, in milliseconds, before a failed inquiry is repeated.
  private static let inquiryDelay: Int64 = 10
  /// An entry asks the leader to keep its reservation for three times the duration of an attempt, plus this many
  /// milliseconds.
  private static let reservationMargin: Int64 = 200
  /// If the replies in a receipt exceed this many bytes, the receipt is erased once the answer has arrived, to free its
  /// memory.
  private static let keptReplyBytesMax: Int = 4096
  /// How many milliseconds the queue keeps trying to erase a receipt.
  private static let erasingMillisecondsMax: Int64 = 30_000

  // MARK: sending batches

  /// Returns the requests to send now: first the inquiries that are due, then new batches with all ready entries.
  mutating func takeDepartures(_ lookup: ReceiptPool.Lookup = { _, _ in nil }) -> [Flight.Departure] {
    var due: [Flight] = []
    for flight in flights where flight.inquiryTime ?? .max <= now {
      // If all calls of the flight have given up, nobody needs its receipt. The receipt might be large, so erase it.
      if flight.waitingCalls.isEmpty, flight.erasesUntil == nil { erase(flight) }
      if shouldSendInquiry(for: flight) {
        due.append(flight)
      } else {
        retire(flight)
      }
    }
    let inquiryCount: Int = due.count
    reservations.isAwaited = false
    while !ready.isEmpty {
      for call in exchange(&ready, with: []) {
        guard case .ready = call.stage, let entry: CommitEntry = call.entry else { continue }
        guard leader.takes(entry) else {
          call.outcome = .unsupported
          resume(call)
          continue
        }
        if let refusal: CommandError = leader.writeLimit.refusal(of: entry.commands.count) {
          fail(call, with: TernError(refusal))
        } else if mayHaveOutlivedOnceRecord(call, entry: entry) {
          fail(call, with: call.failure)
        } else {
          addToFlight(call, entry: entry, due: &due, firstNewFlight: inquiryCount)
        }
      }
    }
    invariant(inquiryCount == 0 || hasDistinctReceipts, "no other batch can overwrite the receipt of an inquiry")
    return due.map { departure(of: $0, lookup: lookup) }
  }

  /// Returns whether a due inquiry is still worth sending. An inquiry that only erases a receipt is dropped when its
  /// time is up, when the leader does not support batches, or when the queue is closed.
  private func shouldSendInquiry(for flight: Flight) -> Bool {
    guard let erasingDeadline: Int64 = flight.erasesUntil else { return true }
    return now < erasingDeadline && leader.dialect == .batches && !isClosed
  }

  /// Returns whether resending is unsafe because the call's `OnceRecord` may have expired. If an answer was lost and
  /// there is no receipt, only that record keeps the leader from running the call twice.
  private func mayHaveOutlivedOnceRecord(_ call: CommitCall, entry: CommitEntry) -> Bool {
    guard case .unknownOutcome = call.blocker, let lifetime: Duration = entry.forwarded?.onceLifetime else {
      return false
    }
    let elapsed: Int64 = now - call.times.began
    let clockSteps: Int64 = leader.clock.total &- call.leader.clock.total
    return elapsed &+ clockSteps >= lifetime.wholeMilliseconds
  }

  /// Adds the call to the last suitable flight in `due[firstNewFlight...]`, or appends a new flight for it.
  private mutating func addToFlight(_ call: CommitCall, entry: CommitEntry, due: inout [Flight], firstNewFlight: Int) {
    let kind = Flight.Kind(
      database: call.options.database, durability: entry.asksForIDs ? .async : call.options.durability,
      asksForIDs: entry.asksForIDs)
    var open: Flight? = leader.dialect == .batches ? due[firstNewFlight...].last { $0.kind == kind } : nil
    if let full: Flight = open, full.calls.count >= Self.entriesMax || full.byteCount >= Self.bytesMax {
      // A full batch still takes the remaining entries of a contended key's group, because they build on each other.
      let continuesGroup: Bool = call.contendedKey != nil && full.calls.last??.contendedKey == call.contendedKey
      if !continuesGroup { open = nil }
    }
    let flight: Flight = open ?? Flight(kind)
    if open == nil {
      due.append(flight)
      flights.append(flight)
    }
    let reservationMilliseconds: Int64 = Self.reservationMargin + 3 * (entry.buildTime + roundTrip)
    let doublings: Int = min(max(0, call.counts.conflicts - 2), 4)
    entry.claim.milliseconds = Int(reservationMilliseconds) << doublings
    call.stage = .sent
    if !entry.asksForIDs { reservations.use(for: call) }
    flight.calls.append(call)
    flight.byteCount += entry.commands.count
    if !entry.commands.isEmpty || entry.localWork != nil { flight.hasEffects = true }
  }

  /// Builds the next request of a flight: its batch of entries, or an inquiry if the batch's answer was lost.
  private mutating func departure(of flight: Flight, lookup: ReceiptPool.Lookup) -> Flight.Departure {
    var batch = CommitBatch(sender: sender, entries: [])
    var times: (began: Int64, deadline: Int64) = (now, flight.erasesUntil ?? now)
    var wantsToken: Bool = false
    for case let call? in flight.calls where call.isSent {
      if flight.lossReason == nil, let entry: CommitEntry = call.entry { batch.entries.append(entry) }
      times.began = min(times.began, call.times.began)
      times.deadline = max(times.deadline, call.times.deadline)
      if call.options.wantsToken { wantsToken = true }
    }
    invariant(
      batch.entries.isEmpty || batch.entries.count == flight.calls.count, "a batch has one entry for each of its calls")
    invariant(batch.entries.isEmpty || flight.receipt == nil, "a batch that may have been applied does not leave again")
    invariant(flight.lossReason == nil || flight.receipt != nil, "an inquiry has a receipt to ask for")
    if !batch.entries.isEmpty, leader.keepsReceipts, !flight.kind.asksForIDs {
      flight.receipt = receipts.take(database: flight.kind.database, lookup: lookup)
    }
    let getsReceiptBeforeAnswer: Bool = !leader.isHere && leader.hasQuorum && leader.dialect == .batches
    flight.awaitsReceipt = getsReceiptBeforeAnswer && batch.entries.contains { !$0.footprint.keys.isEmpty }
    batch.receipt = flight.receipt
    flight.inquiryTime = nil
    if flight.lossReason == nil { flight.sentAt = now }
    return Flight.Departure(flight: flight, batch: batch, wantsToken: wantsToken, times: times)
  }

  private var hasDistinctReceipts: Bool {
    let keys: [Bytes] = flights.compactMap { $0.receipt?.key } + receipts.idleKeys
    return Set(keys).count == keys.count
  }

  /// Creates a flight for a closure that has just run directly on this leader, so that the call waits for its commit
  /// like a call whose entry was sent. The caller must write the flight's receipt in the closure's transaction.
  mutating func adopt(_ call: CommitCall, hasEffects: Bool, lookup: ReceiptPool.Lookup) -> Flight.Departure {
    let flight = Flight(
      Flight.Kind(database: call.options.database, durability: call.options.durability, asksForIDs: false))
    invariant(call.isRunning, "a closure does not run while its entry is under way")
    call.stage = .sent
    call.entry = nil
    call.outcome = .none
    flight.calls = [call]
    flight.hasEffects = hasEffects
    let needsReceipt: Bool = hasEffects && leader.hasQuorum
    if needsReceipt {
      flight.receipt = receipts.take(database: flight.kind.database, lookup: lookup)
    }
    flights.append(flight)
    reservations.use(for: call)
    leaveKeyQueue(call)
    return departure(of: flight, lookup: lookup)
  }

  // MARK: handling answers

  /// Reads verdicts early from the receipts that this follower has already replicated.
  ///
  /// A receipt arrives with the log, whereas the answer only arrives after the commit. A call with a conflict that
  /// waited for the answer would hold its reservation, and so block other writers, for longer than necessary.
  mutating func readReceipts(logEnd: Int64, storedVerdicts: (Receipt, _ database: Int) -> [Verdict]?) {
    for flight in flights where flight.awaitsReceipt {
      guard let receipt: Receipt = flight.receipt else { continue }
      guard let verdicts: [Verdict] = storedVerdicts(receipt, flight.kind.database) else { continue }
      flight.awaitsReceipt = false
      if verdicts.count == flight.calls.count {
        noteJudged(flight, verdicts: verdicts, hasWritten: true, logEnd: logEnd)
      }
    }
  }

  /// Called when the leader has judged a batch and this instance has the batch's writes, possibly before the commit.
  ///
  /// Calls that need another attempt get their verdicts right away. Calls with a final verdict keep waiting for the
  /// commit, but leave their key queues, because the next calls can already see their writes.
  mutating func noteJudged(_ flight: Flight, verdicts: [Verdict], hasWritten: Bool, logEnd: Int64) {
    guard flight.lossReason == nil else { return }
    flight.hasEffects = hasWritten && flight.hasEffects
    for (index, verdict) in zip(flight.calls.indices, verdicts) {
      guard let call: CommitCall = flight.calls[index] else { continue }
      if verdict.isFinal {
        if call.isSent { leaveKeyQueue(call) }
      } else {
        flight.calls[index] = nil
        take(verdict, for: call, at: nil, logEnd: logEnd)
      }
    }
  }

  mutating func receive(_ answer: Flight.Answer, for flight: Flight) {
    flight.giveUp = nil
    switch (answer, flight.lossReason) {
    case (.verdicts(let verdicts, let position), _) where verdicts.count == flight.calls.count:
      if flight.lossReason == nil { roundTrip = now - flight.sentAt }
      // The next batch that reuses this receipt's key needs to know whether the key is committed. An answer does not
      // prove that if the batch was asynchronous, or if all of its entries need another attempt.
      let followsCommit: Bool =
        flight.kind.durability != .async && (verdicts.isEmpty || verdicts.contains(where: \.isFinal))
      if followsCommit { flight.receipt?.replacesEarlier = true }
      for case (let call?, let verdict) in zip(flight.calls, verdicts) {
        take(verdict, for: call, at: position, logEnd: position?.offset ?? .max)
      }
      if flight.receipt != nil, verdicts.reduce(0, { $0 + $1.replyByteCount }) > Self.keptReplyBytesMax {
        return erase(flight)
      }
    case (.verdicts, let lossReason?) where now - flight.sentAt > ReceiptSweeper.safeMilliseconds:
      for call in flight.waitingCalls {
        fail(call, with: TernError.uncertain("\(lossReason), and its receipt may have been removed since"))
      }
    // The leader has no verdicts for the batch, so it has not applied it and never will.
    case (.verdicts, let lossReason): repeatAll(of: flight, after: lossReason ?? "the batch has arrived late")
    case (.replies(let replies, let position), _):
      for call in flight.waitingCalls { catchUp(call, with: .replies(replies), at: position) }
    case (.failed(let error), let lossReason?) where !error.mayPass:
      let failure: TernError = .uncertain("\(lossReason), and its receipt cannot be read: \(error.after(write: true))")
      for call in flight.waitingCalls { fail(call, with: failure) }
    case (_, _?):
      // The inquiry for the receipt has failed, too. Ask again later.
      flight.inquiryTime = now + Self.inquiryDelay
      return
    case (.lost(let reason), nil) where flight.hasEffects && !TransactionPlants.has(.repeatsLostBatches):
      if handleLostAnswer(of: flight, reason: reason) { return }
    case (.lost(let reason), nil), (.notTaken(let reason), nil): repeatAll(of: flight, after: reason)
    case (.failed(let error), nil):
      if error.mayPass { roundTrip = now - flight.sentAt }
      for call in flight.waitingCalls { retryOrFail(call, after: error) }
    case (.misunderstood, nil):
      for call in flight.waitingCalls { pause(call, for: 0) }
    }
    retire(flight)
  }

  /// Treats the answers to all requests in flight as lost. Call this when the node that was judging or forwarding them
  /// has stopped.
  package mutating func loseFlights(_ reason: String) {
    reservations.removeAll()
    for flight in flights where flight.inquiryTime == nil {
      // The calls move to a copy of the flight, so that a late answer to the original flight cannot affect them.
      let copy = Flight(flight.kind)
      copy.calls = flight.calls
      copy.receipt = flight.receipt.take()
      copy.hasEffects = flight.hasEffects
      copy.lossReason = flight.lossReason
      copy.sentAt = flight.sentAt
      flight.giveUp = nil
      retire(flight)
      flights.append(copy)
      receive(.lost(reason), for: copy)
    }
  }

  /// Schedules an inquiry for a batch whose answer was lost, and returns true. If no inquiry is possible, it returns
  /// false after retrying the calls that are safe to repeat and failing the others with an unknown outcome.
  private mutating func handleLostAnswer(of flight: Flight, reason: String) -> Bool {
    guard flight.receipt == nil || isClosed else {
      flight.lossReason = reason
      flight.inquiryTime = now
      return true
    }
    for call in flight.waitingCalls {
      call.note(.unknownOutcome(reason))
      if call.entry?.forwarded?.isRepeatable == true {
        retry(call, after: reason)
      } else {
        fail(call, with: call.failure)
      }
    }
    return false
  }

  /// Frees the memory of the flight's receipt by scheduling an inquiry with the next receipt number. No batch has that
  /// number, so the leader overwrites the stored verdicts with an empty list.
  private mutating func erase(_ flight: Flight) {
    flight.calls = []
    flight.receipt?.number += 1
    flight.receipt?.replacesEarlier = false
    flight.lossReason = "the receipt is no longer needed"
    flight.inquiryTime = now
    flight.erasesUntil = now + Self.erasingMillisecondsMax
  }

  /// Removes a finished flight, and returns its receipt's key to the pool.
  private mutating func retire(_ flight: Flight) {
    guard let index: Int = flights.firstIndex(where: { $0 === flight }) else { return }
    flights.remove(at: index)
    flight.calls = []
    if let receipt: Receipt = flight.receipt.take() {
      receipts.giveBack(receipt)
    }
  }

  private mutating func repeatAll(of flight: Flight, after reason: String) {
    for call in flight.waitingCalls {
      if call.entry?.footprint.rehearsal != nil, now - call.times.resumed > Self.rehearsalAgeMax { call.entry = nil }
      retry(call, after: reason)
    }
  }

  private mutating func retryOrFail(_ call: CommitCall, after error: TernError) {
    // A leader that has lost its quorum answers writes on all connections with NOREPLICAS, so the error is not specific
    // to this call, and a retry may succeed.
    let lacksQuorum: Bool =
      error.serverCode == "NOREPLICAS" && leader.hasQuorum && !leader.isHere && !error.isOutcomeUnknown
    let isTemporary: Bool =
      lacksQuorum || error.passes(for: call.options) || leader.awaitsSuccessor(after: error)
    if isTemporary {
      retry(call, after: error.message)
    } else {
      fail(call, with: error)
    }
  }

  private mutating func take(_ verdict: Verdict, for call: CommitCall, at position: HistoryPosition?, logEnd: Int64) {
    reservations.note(verdict, of: call, now: now)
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
      let waitsForOwnKey: Bool = call.chains && call.contendedKey == key
      if waitsForOwnKey, keyQueues[key]?.awaitChange(of: value, from: logEnd) == true {
        return pause(call, for: Self.changeDelay)
      }
      pause(call, for: Self.pollDelay, orBeyond: logEnd)
    case .conflict(let key, _):
      call.note(.conflict(key))
      guard mayRetry(call, after: 0) else { return }
      if case .effects? = call.entry?.work {
        call.counts.conflicts += 1
        call.contendedKey = call.contendedKey ?? keyWithPendingWrite(usedBy: call) ?? key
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
  /// Returns whether this error from a node is a temporary refusal, after which a call with these options should retry.
  func passes(for options: CommitOptions) -> Bool {
    guard !isOutcomeUnknown else { return false }
    if code == .loading || NotLeading.isSaid(by: message) { return true }
    return mayPass && options.outwaitsRefusals
  }
}
