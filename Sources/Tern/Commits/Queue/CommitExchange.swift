internal import TernEngine
internal import TernNode

/// A flight's request to another node, in that node's dialect, and the meaning of the reply.
struct CommitExchange: Sendable {
  private enum Form {
    case batch
    // For a leader that takes no batches. Such a flight has one entry.
    case commands
    case increments
    case singleCommit
    /// The leader runs an earlier request of this instance before this one, or never (rule 14). So reading the receipt
    /// is enough.
    case inquiry(Receipt)
  }

  private let form: Form
  private let forwarding: Forwarding
  /// A further command asks for the leader's position.
  let asksForPosition: Bool

  init(
    _ departure: Flight.Departure, _ dialect: Dialect, isRelayed: Bool, withinMilliseconds limit: Int64,
    _ table: CommandTable
  ) {
    var batch: ForwardedBatch
    let entry: CommitEntry? = departure.batch.entries.first
    switch (dialect, entry?.work, entry?.forwarded, departure.batch.receipt) {
    case (.singleCommits, .effects?, _, let receipt?):
      form = .singleCommit
      batch = ForwardedBatch(departure.batch.entries.map { SingleCommit($0, receipt: receipt).request }, table)
      batch.wantsToken = true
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
    // The queue decides what follows a lost reply.
    batch.isRepeatable = true
    asksForPosition = batch.wantsToken
    let kind: Flight.Kind = departure.flight.kind
    forwarding = Forwarding(
      batch, isRelayed: isRelayed, database: kind.database, durability: kind.durability, withinMilliseconds: limit)
  }

  var commands: ForwardedCommands { forwarding.commands }

  /// - Parameter adopt: gets the error of a leader that speaks an earlier dialect
  func answer(to result: Result<[RESPValue], LeaderLinkFailure>, adopt: (TernError) -> Void) -> Flight.Answer {
    if case .batch = form, case .success(let replies) = result, case .error(let line)? = replies.first,
      case let refusal = TernError(line: String(Bytes(line))), Dialect(refusing: refusal) != nil
    {
      adopt(refusal)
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

  private func answer(in outcome: ForwardedBatch.Outcome) throws -> Flight.Answer {
    let position: HistoryPosition? = outcome.token?.position
    func first() throws -> Reply { try outcome.replies.first?.get() ?? .null }
    switch form {
    case .batch: return try CommitCommand.answer(in: first())
    case .commands: return .replies(outcome.replies, position)
    case .increments: return .verdicts([.ids(try outcome.replies.compactMap { try $0.get().integer }, term: 0)], nil)
    case .singleCommit: return .verdicts([try SingleCommit.verdict(in: first())], position)
    case .inquiry(let receipt):
      if try first().bytes == nil { try receipt.checkAbsence() }
      return .verdicts(try receipt.verdicts(in: first().bytes?.array) ?? [], position)
    }
  }
}
