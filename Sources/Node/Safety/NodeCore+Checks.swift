package import TernEngine
internal import TernPersistence
import TernQuorum
internal import TernReplication

/// Work on the data's safety that the driver does on another thread.
package enum Inspection: Sendable {
  /// Keep the present files in `tern-aside`, before they are replaced.
  case setAside(reason: String)
  /// Verify the files, at most this fast (0: no limit), then call `filesChecked`.
  case files(bytesPerSecond: Int)
  /// Compute `Snapshot.digest`, then call `dataDigested`.
  case digest(id: Int64, Snapshot)
}

/// The periodic check of the files, and the comparison of the members' data.
struct Checks {
  /// The members' digests at one marker of the log, while the leader collects them.
  struct Comparison {
    let id: Int64
    /// Steady time, like `deadline`.
    let startedAt: Int64
    /// Set when the leader's own digest is known.
    var deadline: Int64 = .max
    var digests: [MemberName: UInt64] = [:]
  }

  /// Steady time.
  var startedAt: Int64?
  var isReadingFiles: Bool = false
  var comparison: Comparison?
  /// Sessions of TERN CHECK.
  var waiting: [Int64] = []
  /// The latest results: `ok`, or the problem.
  var files: String?
  var members: String?
  /// Milliseconds since 1970.
  var endedAt: Int64?
  var isSound: Bool = true
  var problems: Int = 0
  /// The leader has found that this member differs.
  var isOutvoted: Bool = false
}

extension NodeCore {
  static let checkChannel: String = "__tern:check"

  /// Each tick.
  func advanceChecks() {
    let clock: Int64 = steadyTime
    if checks.isOutvoted { giveUpDifferentData() }
    if checks.comparison != nil { concludeComparisonIfDue() }
    let startedAt: Int64 = checks.startedAt ?? clock
    checks.startedAt = startedAt
    guard configuration.ternCheckInterval > 0, (clock - startedAt) / 1000 >= Int64(configuration.ternCheckInterval) else { return }
    beginCheck(bytesPerSecond: configuration.ternCheckRate)
  }

  /// Does nothing if one is running.
  func beginCheck(bytesPerSecond: Int) {
    guard !checks.isReadingFiles, checks.comparison == nil else { return }
    checks.startedAt = steadyTime
    checks.isSound = true
    checks.isReadingFiles = true
    effects.append(.inspect(.files(bytesPerSecond: bytesPerSecond)))
    guard leads else { return }
    appendCheckMessage("digest \(engine.log.endOffset)") { [self] id in
      checks.comparison = Checks.Comparison(id: id, startedAt: steadyTime)
      effects.append(.inspect(.digest(id: id, engine.takeSnapshot())))
    }
  }

  /// - Parameter before: takes the offset of the message
  private func appendCheckMessage(_ text: @autoclosure () -> String, before: (Int64) -> Void = { _ in }) {
    engine.effects.commit()
    before(engine.log.endOffset)
    engine.log.append(RESPCommand.encode("PUBLISH", Self.checkChannel, text()))
    logGrew()
  }

  // MARK: files

  /// The data in memory were intact when they were loaded, so new files repair the damage.
  ///
  /// - Parameters:
  ///   - log: the damage in the append-only file
  ///   - snapshot: that in the RDB file
  ///   - failure: why the check could not be completed
  package func filesChecked(log damagedLog: String?, snapshot: String?, failure: String?, now: Int64) {
    setTime(now)
    checks.isReadingFiles = false
    let problems: [String] = [damagedLog, snapshot, failure].compactMap(\.self)
    checks.files = problems.isEmpty ? "ok" : problems.joined(separator: "; ")
    if !problems.isEmpty {
      noteProblem(
        "The check of the files has failed: \(checks.files ?? "")" + (failure == nil ? ". They are written again from memory." : ""))
    }
    if damagedLog != nil, aof.isOn { aof.rewriting.isScheduled = true }
    if snapshot != nil { persistence.isScheduled = true }
    endCheckIfComplete()
    afterEvent()
  }

  private func noteProblem(_ text: String) {
    checks.isSound = false
    checks.problems += 1
    log(.warning, text)
  }

  // MARK: members

  /// A message of the leader, in the stream.
  func noteCheckMessage(_ message: String) {
    let words: [Substring] = message.split(separator: " ")
    guard words.count == 2, !isMixed else { return }
    if words[0] == "digest", let id = Int64(words[1]) { effects.append(.inspect(.digest(id: id, engine.takeSnapshot()))) }
    if words[0] == "differs", String(words[1]) == quorum?.configuration.own { checks.isOutvoted = true }
  }

  /// - Parameter digest: nil if it was not completed
  package func dataDigested(id: Int64, _ snapshot: Snapshot, digest: UInt64?, now: Int64) {
    setTime(now)
    engine.release(snapshot)
    if let comparison = checks.comparison, comparison.id == id, let own = quorum?.configuration.own {
      checks.comparison?.digests[own] = digest
      checks.comparison?.deadline = steadyTime + 10_000 + 3 * (steadyTime - comparison.startedAt)
      concludeComparisonIfDue()
    } else if let digest, upstream.isConnected {
      effects.append(.sendPrimary(link: upstream.link, RESPCommand.encode("REPLCONF", "tern-digest", "\(id)", "\(digest)")))
    }
    afterEvent()
  }

  /// `REPLCONF tern-digest <id> <digest>`. The next tick concludes.
  func noteDigest(_ digest: UInt64?, id: Int64?, from session: Session) {
    guard let name = quorum?.leadership.members[Int(session.id)], id == checks.comparison?.id else { return }
    checks.comparison?.digests[name] = digest
  }

  private func concludeComparisonIfDue() {
    guard let comparison = checks.comparison, let quorum, let names = quorum.machine?.membership.names else { return }
    let isComplete: Bool = quorum.leadership.members.values.allSatisfy { comparison.digests[$0] != nil }
    guard !leads || comparison.deadline < .max && (isComplete || steadyTime >= comparison.deadline) else { return }
    checks.comparison = nil
    defer { endCheckIfComplete() }
    guard leads else { return checks.members = "not compared: this member no longer leads" }
    let digests: [UInt64] = names.compactMap { comparison.digests[$0] }
    let silent: [MemberName] = names.filter { comparison.digests[$0] == nil }
    let absence: String = silent.isEmpty ? "" : " (no answer from \(silent.joined(separator: " ")))"
    guard Set(digests).count > 1 else { return checks.members = (digests.count > 1 || silent.isEmpty ? "ok" : "not compared") + absence }
    guard let common = digests.first(where: { digest in digests.count { $0 == digest } > names.count / 2 }) else {
      checks.members = "the members differ, and no majority agrees" + absence
      return noteProblem("At offset \(comparison.id) \(checks.members ?? "")")
    }
    let different: [MemberName] = names.filter { comparison.digests[$0] ?? common != common }
    checks.members = "\(different.joined(separator: " ")) differed from the majority, and will be replaced" + absence
    noteProblem("At offset \(comparison.id) \(checks.members ?? "")")
    for name in different {
      if name == quorum.configuration.own { checks.isOutvoted = true } else { appendCheckMessage("differs \(name)") }
    }
  }

  private func giveUpDifferentData() {
    checks.isOutvoted = false
    let reason: String = "its data differ from those of the majority"
    noteProblem("This member will get a full sync: \(reason)")
    obey { $0.leaveHistory(reason) }
  }

  // MARK: results

  private func endCheckIfComplete() {
    guard !checks.isReadingFiles, checks.comparison == nil else { return }
    checks.endedAt = now
    for session in checks.waiting.compactMap({ engine.sessions[$0] }) {
      engine.unblock(session) { reply in
        reply.map(checkFields.count)
        for (name, value) in checkFields {
          reply.bulk(name)
          reply.bulk(value)
        }
      }
    }
    checks.waiting = []
  }

  /// The reply of TERN CHECK, and fields of INFO (with the prefix `tern_check_`). Empty before the first result.
  var checkFields: [(String, String)] {
    guard checks.endedAt != nil || checks.problems > 0 else { return [] }
    var fields: [(String, String)] = [("status", checks.isSound ? "ok" : "err"), ("problems", "\(checks.problems)")]
    if let endedAt = checks.endedAt { fields.append(("time", "\(endedAt / 1000)")) }
    if let files = checks.files { fields.append(("files", Self.oneLine(files))) }
    if let members = checks.members { fields.append(("members", members)) }
    return fields
  }
}

extension Snapshot {
  /// Equal for equal keys and values, in whatever order. On any thread. Returns nil if `goesOn` says so.
  package func digest(goesOn: () -> Bool = { true }) -> UInt64? {
    var total: UInt64 = 0
    for (index, tree) in databases.enumerated() {
      var walk: TableWalk = TableWalk(tree)
      while let entry = walk.next() {
        guard goesOn() else { return nil }
        var sum: CRC64 = CRC64(value: UInt64(index) + 1)
        sum.update(entry.valueDigest + Array(entry.keyBytes))
        // A CRC is linear: two keys that swap their values must not cancel out.
        var mixer: SplitMix64 = SplitMix64(seed: sum.value)
        total &+= mixer.next()
      }
    }
    return total
  }
}
