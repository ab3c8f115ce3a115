package import TernEngine
internal import TernFormats
import TernQuorum
internal import TernReplication

/// Work on the data's safety that the driver does on another thread.
package enum Inspection: Sendable {
  /// Keep the present files in `tern-aside`, before they are replaced.
  case setAside(reason: String)
  /// The same for the end of the log, from this offset on.
  case setAsideTail(from: Int64)
  /// Verify the files, at most this fast (0: no limit), then call `filesChecked`.
  case files(bytesPerSecond: Int)
  /// Compute `Snapshot.digest`, then call `dataDigested`.
  case digest(id: Int64, Snapshot)
}

/// The periodic check of the files, and the comparison of the members' data.
final class Checks: NodePart {
  /// `different` is nil if no digests differ, and empty if no majority agrees.
  private typealias Verdict = (text: String, different: [MemberName]?)

  /// The members' digests at one marker of the log, while the leader collects them.
  private struct Comparison {
    let id: Int64
    /// Steady time, like `deadline`.
    let startedAt: Int64
    /// Set when the leader's own digest is known.
    var deadline: Int64 = .max
    var digests: [MemberName: UInt64] = [:]

    func verdict(_ names: [MemberName]) -> Verdict {
      let known: [UInt64] = names.compactMap { digests[$0] }
      let silent: [MemberName] = names.filter { digests[$0] == nil }
      let absence: String = silent.isEmpty ? "" : " (no answer from \(silent.joined(separator: " ")))"
      guard Set(known).count > 1 else { return ((known.count > 1 || silent.isEmpty ? "ok" : "not compared") + absence, nil) }
      guard let common = known.first(where: { digest in known.count { $0 == digest } > names.count / 2 }) else {
        return ("the members differ, and no majority agrees" + absence, [])
      }
      let different: [MemberName] = names.filter { digests[$0] ?? common != common }
      return ("\(different.joined(separator: " ")) differed from the majority, and will be replaced" + absence, different)
    }
  }

  /// Steady time.
  private var startedAt: Int64?
  private var isReadingFiles: Bool = false
  private var comparison: Comparison?
  /// Sessions of TERN CHECK.
  private var waiting: [Int64] = []
  /// The latest results: `ok`, or the problem.
  private var files: String?
  private var members: String?
  /// Milliseconds since 1970.
  private var endedAt: Int64?
  private var isSound: Bool = true
  private var problems: Int = 0
  /// The leader has found that this member differs.
  private var isOutvoted: Bool = false

  /// Called at each tick.
  func isDue(every seconds: Int) -> Bool {
    let since: Int64 = startedAt ?? steadyTime
    startedAt = since
    return seconds > 0 && (steadyTime - since) / 1000 >= Int64(seconds)
  }

  /// Returns false if a check is running.
  func begin(bytesPerSecond: Int) -> Bool {
    guard !isReadingFiles, comparison == nil else { return false }
    (startedAt, isSound, isReadingFiles) = (steadyTime, true, true)
    effects.append(.inspect(.files(bytesPerSecond: bytesPerSecond)))
    return true
  }

  /// Blocks a session of TERN CHECK until the check ends.
  func wait(_ session: Session) {
    engine.block(session, .host("tern"))
    waiting.append(session.id)
  }

  func filesRead(problems: [String], areRewritten: Bool) {
    isReadingFiles = false
    files = problems.isEmpty ? "ok" : problems.joined(separator: "; ")
    guard !problems.isEmpty else { return }
    noteProblem("The check of the files has failed: \(files ?? "")" + (areRewritten ? ". They are written again from memory." : ""))
  }

  private func noteProblem(_ text: String) {
    isSound = false
    problems += 1
    log(.warning, text)
  }

  // MARK: members

  /// The leader's part. `id` is the offset of its message.
  func beginComparison(id: Int64) {
    comparison = Comparison(id: id, startedAt: steadyTime)
    effects.append(.inspect(.digest(id: id, engine.takeSnapshot())))
  }

  /// `REPLCONF tern-digest <id> <digest>`. The next tick concludes.
  func note(_ digest: UInt64?, id: Int64?, of member: MemberName?) {
    if let member, id == comparison?.id { comparison?.digests[member] = digest }
  }

  /// Returns false if this node does not collect the digests.
  func noteOwn(_ digest: UInt64?, id: Int64, as member: MemberName) -> Bool {
    guard let startedAt = comparison?.startedAt, comparison?.id == id else { return false }
    comparison?.digests[member] = digest
    comparison?.deadline = steadyTime + 10_000 + 3 * (steadyTime - startedAt)
    return true
  }

  /// A message of the leader, in the stream.
  func note(message: String, as member: MemberName) {
    let words: [Substring] = message.split(separator: " ")
    guard words.count == 2 else { return }
    if words[0] == "digest", let id = Int64(words[1]) { effects.append(.inspect(.digest(id: id, engine.takeSnapshot()))) }
    if words[0] == "differs", String(words[1]) == member { isOutvoted = true }
  }

  /// Returns the other members that differ from the majority; nil if the comparison goes on.
  func conclude(in quorum: QuorumNode, leads: Bool) -> [MemberName]? {
    guard let comparison, let names = quorum.machine?.membership.names else { return nil }
    let isComplete: Bool = quorum.leadership.members.values.allSatisfy { comparison.digests[$0] != nil }
    guard !leads || comparison.deadline < .max && (isComplete || steadyTime >= comparison.deadline) else { return nil }
    self.comparison = nil
    let verdict: Verdict = leads ? comparison.verdict(names) : ("not compared: this member no longer leads", nil)
    members = verdict.text
    guard let different = verdict.different else { return [] }
    noteProblem("At offset \(comparison.id) \(verdict.text)")
    if different.contains(quorum.configuration.own) { isOutvoted = true }
    return different.filter { $0 != quorum.configuration.own }
  }

  /// Returns why this member must give up its data, once after it was outvoted.
  func takeOutvoting() -> String? {
    guard isOutvoted else { return nil }
    isOutvoted = false
    let reason: String = "its data differ from those of the majority"
    noteProblem("This member will get a full sync: \(reason)")
    return reason
  }

  // MARK: results

  func endIfComplete(now: Int64) {
    guard !isReadingFiles, comparison == nil else { return }
    endedAt = now
    for session in waiting.compactMap({ engine.sessions[$0] }) { engine.unblock(session) { $0.fields(fields) } }
    waiting = []
  }

  /// The reply of TERN CHECK, and fields of INFO (with the prefix `tern_check_`). Empty before the first result.
  var fields: [(String, String)] {
    guard endedAt != nil || problems > 0 else { return [] }
    var fields: [(String, String)] = [("status", isSound ? "ok" : "err"), ("problems", "\(problems)")]
    if let endedAt { fields.append(("time", "\(endedAt / 1000)")) }
    if let files { fields.append(("files", oneLine(files))) }
    if let members { fields.append(("members", members)) }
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
