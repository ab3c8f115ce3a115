internal import TernEngine

/// Runs the checks of the files and of the records, and TERN CHECK.
extension NodeCore {
  /// Called at each tick.
  func advanceChecks() {
    if checks.isDue(every: configuration.ternCheckInterval) {
      checks.begin(bytesPerSecond: configuration.ternCheckRate)
    }
    checks.answerIfComplete(with: quorum?.comparison.findings)
    program.auditor?.advance(in: engine, now: steadyTime, isAsked: false)
    // A member's `Preflight` does this.
    if quorum == nil, aof.isOn { watchDirectory() }
  }

  func watchDirectory() {
    if checks.directory.takeDueCheck(now: steadyTime) { order(.peer(.checkDirectory(DirectoryCheck(self)))) }
  }

  /// Precedes a diagnosis, so that it covers the present records unless there are many.
  package func auditRecords() {
    if loading == nil { program.auditor?.advance(in: engine, now: steadyTime, isAsked: true) }
  }

  /// TERN CHECK: blocks the session until the files are checked, and the members are compared.
  func check(for session: Session) {
    engine.block(session, .host("tern"))
    checks.begin(bytesPerSecond: 0)
    let isComparing: Bool = requestComparison { [checks, id = session.id] _ in checks.awaitFiles(sessionID: id) }
    if !isComparing { checks.awaitFiles(sessionID: session.id) }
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
    checks.answerIfComplete(with: quorum?.comparison.findings)
    afterEvent()
  }
}
