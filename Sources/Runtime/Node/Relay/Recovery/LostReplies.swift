internal import TernEngine
internal import TernQuorum

/// Finds the outcome of forwarded commands that the leader has not answered, so that clients such as job workers
/// survive a failover without an error. `Deferral.claimReceipt` decides which commands get this protection.
///
/// For such a command, the leader writes a *receipt*: a log entry with the reply, appended atomically with the
/// command's effects (`WriteSignature`). When the reply is lost, the follower catches up with a leader, as it does for
/// a read. After that, the command is either in the follower's committed log or will never be applied. The reason is
/// that either a new leader has *fenced* the old leader, which ends its ability to commit, or the same leader has
/// stopped accepting commands from the old link (rule 14). If the log has a receipt, the client gets the reply from it.
/// Otherwise the command is sent again.
///
/// A receipt adds about 130 bytes and the reply to the log. It has the form of a published message, so a redis-server
/// that follows the cluster publishes it on the channel `__tern:reply`.
///
/// The client gets UNCERTAIN if no leader is found in time, or if the log cannot supply the reply. The log cannot
/// supply it in these cases:
///
/// - This member needs a full sync, or has to undo writes that the new leader lacks.
/// - The command was applied, and its reply is longer than 4 KB, or 64 KB for a blocking command.
/// - The transaction has a command with a cursor, or a command that administers the server.
///
/// The node's lock guards this state.
final class LostReplies: NodePart {
  /// A forwarded command or transaction whose reply was lost, and which may or may not have been applied.
  private struct UnknownOutcome {
    let run: RelayLink.Run
    /// A sequence number, starting at 1, in the order in which the replies were lost.
    let number: Int
    /// When the client gets UNCERTAIN if the outcome is still unknown, in milliseconds of the steady clock.
    let deadline: Int64
  }

  private static let retryDelayMilliseconds: Int64 = 10
  private static let deposedPrefix: [UInt8] = Array("-UNCERTAIN this node is no longer the leader".utf8)

  private unowned let follower: RelayFollower<NodeCore>
  /// The commands whose outcome is still being determined, by client ID.
  private var unknownOutcomes: [Int64: UnknownOutcome] = [:]
  private var lastNumber: Int = 0
  /// The highest `UnknownOutcome.number` for which the follower has caught up with a leader. For commands up to this
  /// number, a missing receipt proves that the command was not applied.
  private var lastDecidedNumber: Int = 0
  /// The earliest time of the steady clock for the next attempt to catch up with a leader. It is `.max` while an
  /// attempt is in progress.
  private var nextCatchUpAt: Int64 = .min

  init(_ follower: RelayFollower<NodeCore>) {
    self.follower = follower
    super.init(follower.engine, follower.effects)
  }

  var isEmpty: Bool { unknownOutcomes.isEmpty }
  private var timeout: Int64 { follower.member.quorum?.timeout(at: steadyTime) ?? 0 }

  // MARK: evidence

  /// Takes a receipt from the replication stream, and records it if it belongs to a command that this member has
  /// forwarded. `message` was published on `WriteSignature.receiptChannel`, and has the form
  /// `runID client ticket database reply`.
  func noteReceipt(_ message: UnsafeRawBufferPointer) {
    guard message.starts(with: follower.member.runID.utf8) else { return }
    let fields: [[UInt8]] = message.split(separator: UInt8(ascii: " "), maxSplits: 4, omittingEmptySubsequences: false)
      .map { Array($0) }
    guard fields.count == 5, let client: Int64 = Decimal.parse(fields[1]),
      let database: Int64 = Decimal.parse(fields[3])
    else { return }
    let run: RelayLink.Run? = unknownOutcomes[client]?.run ?? follower.links.compactMap { $0.runs[client] }.first
    guard let receipt: ExpectedReceipt = run?.receipt, receipt.ticket == fields[2] else { return }
    guard case .absent = receipt.evidence else { return }
    let hasCompleteReply: Bool =
      database >= 0 && fields[4].withUnsafeBytes { ReplyScan.end(of: $0, from: 0) == $0.count }
    receipt.evidence = hasCompleteReply ? .applied(reply: fields[4], database: Int(database)) : .inconclusive
  }

  /// Marks the evidence for all unanswered commands as inconclusive. A full sync may have skipped their receipts, and
  /// truncating the log may have undone receipts that were already seen.
  func logWasReplaced() {
    for run in unknownOutcomes.values.map(\.run) + follower.links.flatMap(\.runs.values) {
      run.receipt?.evidence = .inconclusive
    }
  }

  // MARK: unknown outcomes

  /// Starts determining the outcome of the client's run, which the leader will not answer.
  ///
  /// - Returns: False if the outcome cannot be determined, because the run has no receipt to look for.
  func adopt(_ client: Int64, from link: RelayLink) -> Bool {
    guard let run: RelayLink.Run = link.runs[client], run.receipt != nil else { return false }
    // A receipt does not contain the script's text. Keep the script here, because the client will call it by its hash
    // from now on.
    if run.session.deferral?.hasScripts == true { follower.keepScripts(of: run.session) }
    link.runs[client] = nil
    lastNumber += 1
    unknownOutcomes[client] = UnknownOutcome(run: run, number: lastNumber, deadline: steadyTime + timeout)
    return true
  }

  /// Starts determining the outcome of the client's run if `output` is the error by which the leader reports that it
  /// lost its leadership before the commit.
  ///
  /// - Returns: False if the caller should pass `output` on to the client as usual.
  func adopt(_ client: Int64, from link: RelayLink, output: [UInt8]) -> Bool {
    if output.starts(with: Self.deposedPrefix), adopt(client, from: link) { return true }
    if output.starts(with: "-UNCERTAIN".utf8), let session: Session = link.runs[client]?.session {
      follower.noteFailure(of: session)
    }
    return false
  }

  /// Finishes the commands whose outcome is decided or whose deadline has passed, and starts catching up with a leader
  /// for the remaining commands.
  ///
  /// - Returns: Whether this may have created new work for `RelayFollower.serveDeferred`.
  func advance() -> Bool {
    guard !unknownOutcomes.isEmpty else { return false }
    let clock: Int64 = steadyTime
    let due: [UnknownOutcome] = unknownOutcomes.values.filter { $0.number <= lastDecidedNumber || clock > $0.deadline }
    for outcome in due.sorted(by: { $0.number < $1.number }) { end(outcome) }
    guard !unknownOutcomes.isEmpty, clock >= nextCatchUpAt else { return !due.isEmpty }
    catchUp()
    return true
  }

  private func catchUp() {
    nextCatchUpAt = .max
    let completion: (Bool) -> Void = { [weak self, lastNumber] hasCaughtUp in
      guard let self else { return }
      if hasCaughtUp { lastDecidedNumber = lastNumber }
      nextCatchUpAt = hasCaughtUp ? .min : steadyTime + Self.retryDelayMilliseconds
    }
    if follower.member.leads {
      // This member has become the leader. Until it has committed an entry, another member that has more of the old
      // leader's log could still be elected, so a missing receipt proves nothing yet.
      follower.member.confirmPosition { _, isCommitted in completion(isCommitted) }
    } else {
      follower.begin(
        ProgramCall(.catchUp(behind: 0), withinMilliseconds: timeout) { completion((try? $0.get()) != nil) })
    }
  }

  /// Finishes the run through the same methods that handle the leader's frames. Those methods need a link, so the run
  /// is put on a temporary link that has no connection.
  private func end(_ outcome: UnknownOutcome) {
    let client: Int64 = outcome.run.session.id
    unknownOutcomes[client] = nil
    guard !outcome.run.session.gates.contains(.closing) else { return }
    let link: RelayLink = RelayLink(id: 0, stream: 0)
    link.phase = .retired
    link.runs[client] = outcome.run
    // A receipt has only the reply to EXEC, without the replies to MULTI and the queued commands.
    link.runs[client]?.repliesToSkip = 0
    let isDecided: Bool = outcome.number <= lastDecidedNumber
    let evidence: ExpectedReceipt.Evidence? = isDecided ? outcome.run.receipt?.evidence : nil
    switch evidence {
    case .absent?: follower.retry(client, on: link)
    case .applied(let reply, let database)?: follower.takeOutput(reply, of: client, database: database, on: link)
    case .inconclusive?, nil: follower.lose(client, on: link)
    }
  }
}
