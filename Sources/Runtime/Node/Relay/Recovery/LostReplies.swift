internal import TernEngine
internal import TernQuorum

/// Finds the outcome of forwarded commands whose leader has not answered, so that workers outlive it.
/// `Deferral.claimReceipt` chooses them.
///
/// The leader logs the reply together with the effects (`WriteSignature`). When the reply is lost, the follower catches
/// up with a leader, as for a read. By then the command is either in its committed log, or will never be: a new leader
/// has fenced the old one, and the same leader has superseded the old link (rule 14). So the client gets the reply from
/// the receipt, and without a receipt the command is sent again.
///
/// If no leader is found in time, or the log does not tell, the client gets UNCERTAIN.
final class LostReplies: NodePart {
  private struct Doubt {
    let run: RelayLink.Run
    /// Counts the doubts, from 1.
    let number: Int
    let deadline: Int64
  }

  private static let pauseMilliseconds: Int64 = 10
  private static let deposedPrefix: [UInt8] = Array("-UNCERTAIN this node is no longer the leader".utf8)

  private unowned let follower: RelayFollower<NodeCore>
  /// The links whose leaders write receipts and know TERN-HANGUP.
  private var capableLinks: [Int] = []
  /// By client.
  private var doubts: [Int64: Doubt] = [:]
  private var doubtCount: Int = 0
  /// The log is final for the doubts up to this number.
  private var decidedCount: Int = 0
  /// `.max` while a question is open.
  private var asksAt: Int64 = .min

  init(_ follower: RelayFollower<NodeCore>) {
    self.follower = follower
    super.init(follower.engine, follower.effects)
  }

  var isEmpty: Bool { doubts.isEmpty }
  private var timeout: Int64 { follower.member.quorum?.timeout(at: steadyTime) ?? 0 }

  func noteCapable(_ link: RelayLink) {
    capableLinks = follower.links.filter { $0 === link || isCapable($0) }.map(\.id)
  }
  func isCapable(_ link: RelayLink) -> Bool { capableLinks.contains(link.id) }

  // MARK: evidence

  /// A message on `WriteSignature.receiptChannel`.
  func noteReceipt(_ message: UnsafeRawBufferPointer) {
    guard message.starts(with: follower.member.runID.utf8) else { return }
    let fields: [[UInt8]] = message.split(separator: UInt8(ascii: " "), maxSplits: 4, omittingEmptySubsequences: false)
      .map { Array($0) }
    guard fields.count == 5, let client: Int64 = Decimal.parse(fields[1]),
      let database: Int64 = Decimal.parse(fields[3]),
      let run: RelayLink.Run = doubts[client]?.run ?? follower.links.compactMap({ $0.runs[client] }).first,
      let receipt: ExpectedReceipt = run.receipt, receipt.ticket == fields[2], case .absent = receipt.evidence
    else { return }
    let isWhole: Bool = database >= 0 && fields[4].withUnsafeBytes { ReplyScan.end(of: $0, from: 0) == $0.count }
    receipt.evidence = isWhole ? .applied(reply: fields[4], database: Int(database)) : .inconclusive
  }

  /// A full sync may have skipped receipts, and a cut may have undone some.
  func logWasReplaced() {
    for run in doubts.values.map(\.run) + follower.links.flatMap(\.runs.values) {
      run.receipt?.evidence = .inconclusive
    }
  }

  // MARK: doubts

  /// The leader will not answer the client. Returns false if there is no way to learn the outcome.
  func adopt(_ client: Int64, from link: RelayLink) -> Bool {
    guard isCapable(link), let run: RelayLink.Run = link.runs[client], run.receipt != nil else { return false }
    // A receipt does not bring the script, which the client will call by its hash from now on.
    if run.session.deferral?.hasScripts == true { follower.keepScripts(of: run.session, isNews: true) }
    link.runs[client] = nil
    doubtCount += 1
    doubts[client] = Doubt(run: run, number: doubtCount, deadline: steadyTime + timeout)
    return true
  }

  /// Likewise, if the output only says that the leader was deposed before the commit.
  func adopt(_ client: Int64, from link: RelayLink, output: [UInt8]) -> Bool {
    if output.starts(with: Self.deposedPrefix), adopt(client, from: link) { return true }
    if output.starts(with: "-UNCERTAIN".utf8), let session: Session = link.runs[client]?.session {
      follower.noteFailure(of: session)
    }
    return false
  }

  /// Returns whether the follower has new work.
  func advance() -> Bool {
    guard !doubts.isEmpty else { return false }
    let clock: Int64 = steadyTime
    let due: [Doubt] = doubts.values.filter { $0.number <= decidedCount || clock > $0.deadline }
    for doubt in due.sorted(by: { $0.number < $1.number }) { end(doubt) }
    guard !doubts.isEmpty, clock >= asksAt else { return !due.isEmpty }
    catchUp()
    return true
  }

  private func catchUp() {
    asksAt = .max
    let completion: (Bool) -> Void = { [weak self, doubtCount] hasCaughtUp in
      guard let self else { return }
      if hasCaughtUp { decidedCount = doubtCount }
      asksAt = hasCaughtUp ? .min : steadyTime + Self.pauseMilliseconds
    }
    if follower.member.leads {
      // Until this member has committed something, another one can still be elected with the rest of the old leader's
      // log.
      follower.member.confirmPosition { _, isCommitted in completion(isCommitted) }
    } else {
      follower.begin(
        ProgramCall(.catchUp(behind: 0), withinMilliseconds: timeout) { completion((try? $0.get()) != nil) })
    }
  }

  /// Ends the run as the leader's own frame would have.
  private func end(_ doubt: Doubt) {
    let client: Int64 = doubt.run.session.id
    doubts[client] = nil
    guard !doubt.run.session.gates.contains(.closing) else { return }
    let link: RelayLink = RelayLink(id: 0, stream: 0)
    link.phase = .retired
    link.runs[client] = doubt.run
    link.runs[client]?.skips = 0
    switch doubt.number <= decidedCount ? doubt.run.receipt?.evidence : nil {
    case .absent?: follower.retry(client, on: link)
    case .applied(let reply, let database)?: follower.takeOutput(reply, of: client, database: database, link)
    case .inconclusive?, nil: follower.lose(client, on: link)
    }
  }
}
