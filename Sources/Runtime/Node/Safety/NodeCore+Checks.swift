package import TernEngine
import TernQuorum
internal import TernReplication

/// Connects the checks to the log and the quorum.
extension NodeCore {
  static let checkChannel: String = "__tern:check"

  /// Called at each tick.
  func advanceChecks() {
    if let reason = checks.takeOutvoting() { stepQuorum { $0.leaveHistory(reason) } }
    concludeComparisonIfDue()
    if checks.isDue(every: configuration.ternCheckInterval) { beginCheck(bytesPerSecond: configuration.ternCheckRate) }
    program.auditor?.advance(in: engine, now: steadyTime, isAsked: false)
  }

  /// Precedes a diagnosis, so that it covers the present records unless there are many.
  package func auditRecords() { if loading == nil { program.auditor?.advance(in: engine, now: steadyTime, isAsked: true) } }

  func beginCheck(bytesPerSecond: Int) {
    guard checks.begin(bytesPerSecond: bytesPerSecond), leads else { return }
    engine.effects.commit()
    checks.beginComparison(id: engine.log.endOffset)
    appendMessage("digest \(engine.log.endOffset)", on: Self.checkChannel)
  }

  /// The data in memory were intact when they were loaded, so new files repair the damage.
  ///
  /// - Parameters:
  ///   - log: the damage in the append-only file
  ///   - snapshot: that in the RDB file
  ///   - failure: why the check could not be completed
  package func filesChecked(log damagedLog: String?, snapshot: String?, failure: String?, now: Int64) {
    setTime(now)
    checks.filesRead(problems: [damagedLog, snapshot, failure].compactMap(\.self), areRewritten: failure == nil)
    if damagedLog != nil, aof.isOn { aof.rewriting.isScheduled = true }
    if snapshot != nil { persistence.isScheduled = true }
    checks.endIfComplete(now: now)
    afterEvent()
  }

  /// - Parameter digest: nil if it was not completed
  package func dataDigested(id: Int64, _ snapshot: Snapshot, digest: UInt64?, now: Int64) {
    setTime(now)
    engine.release(snapshot)
    if let own = quorum?.configuration.own, checks.noteOwn(digest, id: id, as: own) {
      concludeComparisonIfDue()
    } else if let digest, upstream.isConnected {
      effects.append(.sendPrimary(link: upstream.link, RESPCommand.encode("REPLCONF", "tern-digest", "\(id)", "\(digest)")))
    }
    afterEvent()
  }

  private func concludeComparisonIfDue() {
    guard let quorum, let different = checks.conclude(in: quorum, leads: leads) else { return }
    for name in different {
      engine.effects.commit()
      appendMessage("differs \(name)", on: Self.checkChannel)
    }
    checks.endIfComplete(now: now)
  }
}
