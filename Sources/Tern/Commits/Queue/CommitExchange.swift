internal import TernEngine
internal import TernNode

/// Encodes a flight as a request in the `Dialect` of a remote leader, and interprets that leader's reply. The value is
/// immutable, so any thread may use it.
///
/// A `Flight` is a batch of entries from the time it is sent until its outcome is known. A *verdict* is the leader's
/// decision about one entry. A *receipt* is a key in which the leader stores a batch's verdicts, and an *inquiry* asks
/// for the receipt after an answer was lost.
struct CommitExchange: Sendable {
  private enum Form {
    case batch
    // The remaining forms are for a leader that does not support batches. Each flight to such a leader has one entry.
    case commands
    case increments
    /// An inquiry in the form of a plain GET of the receipt. A read is sufficient, because the leader runs the lost
    /// request either before the GET or not at all (rule 14 in QuorumRules.md).
    case inquiry(Receipt)
  }

  private let form: Form
  private let forwarding: Forwarding
  /// Whether the request includes an extra command that asks for the position of the leader's log.
  let asksForPosition: Bool

  init(
    _ departure: Flight.Departure, dialect: Dialect, isRelayed: Bool, withinMilliseconds limit: Int64,
    table: CommandTable
  ) {
    var batch: ForwardedBatch
    let entry: CommitEntry? = departure.batch.entries.first
    switch (dialect, entry?.work, entry?.forwarded, departure.batch.receipt) {
    case (_, _, let commands?, _) where dialect != .batches:
      form = .commands
      batch = commands
      batch.wantsToken = departure.wantsToken || isRelayed || commands.wantsToken
    case (_, .ids(let requests)?, _, _) where dialect != .batches:
      form = .increments
      batch = ForwardedBatch(requests.map { KeyspaceRequest("INCRBY").value($0.counter).value($0.count) }, table)
    case (_, nil, _, let receipt?) where dialect != .batches:
      form = .inquiry(receipt)
      batch = ForwardedBatch([KeyspaceRequest("GET").value(receipt.key)], table)
      batch.wantsToken = true
    default:
      form = .batch
      batch = ForwardedBatch([CommitCommand.request(for: departure.batch)], table)
    }
    // Marking the batch as repeatable makes `Forwarding` report a lost reply instead of throwing an error. The commit
    // queue then decides whether the entries can safely be sent again.
    batch.isRepeatable = true
    asksForPosition = batch.wantsToken
    let kind: Flight.Kind = departure.flight.kind
    forwarding = Forwarding(
      batch, isRelayed: isRelayed, database: kind.database, durability: kind.durability, withinMilliseconds: limit)
  }

  var commands: ForwardedCommands { forwarding.commands }

  /// Translates the leader's replies, or the failure of the link, into an answer for the commit queue.
  ///
  /// - Parameters:
  ///   - result: what the link to the leader has returned
  ///   - noteRefusal: called with the leader's error if that error shows that the leader needs plain commands
  func answer(to result: Result<[RESPValue], LeaderLinkFailure>, noteRefusal: (TernError) -> Void) -> Flight.Answer {
    if let refusal: TernError = dialectRefusal(in: result) {
      noteRefusal(refusal)
      return .misunderstood
    }
    do {
      switch try forwarding.verdict(on: result) {
      case .done(let outcome): return try answer(in: outcome)
      case .again(let reason): return .notTaken(reason)
      case .unclear(let reason): return .lost(reason)
      }
    } catch {
      return .failed(error as? TernError ?? TernError(ofCommand: error).after(write: true))
    }
  }

  /// Returns the leader's error if the leader has rejected a batch because it needs plain commands, and otherwise nil.
  private func dialectRefusal(in result: Result<[RESPValue], LeaderLinkFailure>) -> TernError? {
    guard case .batch = form, case .success(let replies) = result else { return nil }
    guard case .error(let line)? = replies.first else { return nil }
    let refusal = TernError(line: String(Bytes(line)))
    return Dialect(refusing: refusal) == nil ? nil : refusal
  }

  private func answer(in outcome: ForwardedBatch.Outcome) throws -> Flight.Answer {
    let position: HistoryPosition? = outcome.token?.position
    func first() throws -> Reply { try outcome.replies.first?.get() ?? .null }
    switch form {
    case .batch: return try CommitCommand.answer(in: first())
    case .commands: return .replies(outcome.replies, position)
    case .increments: return .verdicts([.ids(try outcome.replies.compactMap { try $0.get().integer }, term: 0)], nil)
    case .inquiry(let receipt):
      if try first().bytes == nil { try receipt.checkAbsence() }
      return .verdicts(try receipt.verdicts(in: first().bytes?.array) ?? [], position)
    }
  }
}
