internal import TernEngine

/// Work on the data's safety that the driver does on another thread.
package enum Inspection: Sendable {
  /// Keep the present files in `tern-aside`, before they are replaced.
  case setAside(reason: String)
  /// The same for the end of the log, from this offset on.
  case setAsideTail(from: Int64)
  /// Verify the files, at most this fast (0: no limit), then call `filesChecked`.
  case files(bytesPerSecond: Int)
  /// Run the job within 2 % of a core, then call `digestEnded`.
  case digest(DigestJob)
}

/// The periodic checks of the files and the directory, and the clients of TERN CHECK. These clients also wait for a
/// comparison of the members.
final class Checks: NodePart {
  var directory: DirectoryWatch = DirectoryWatch()
  /// Steady time.
  private var startedAt: Int64?
  private var isReadingFiles: Bool = false
  /// The sessions of TERN CHECK that only wait for the files.
  private var waiting: [Int64] = []
  /// The latest result: `ok`, or the problem.
  private var files: String?
  /// Milliseconds since 1970.
  private var endedAt: Int64?
  private var problems: Int = 0

  /// Called at each tick.
  func isDue(every seconds: Int) -> Bool {
    let since: Int64 = startedAt ?? steadyTime
    startedAt = since
    return seconds > 0 && (steadyTime - since) / 1000 >= Int64(seconds)
  }

  /// Does nothing if a check is running.
  func begin(bytesPerSecond: Int) {
    guard !isReadingFiles else { return }
    startedAt = steadyTime
    isReadingFiles = true
    effects.append(.inspect(.files(bytesPerSecond: bytesPerSecond)))
  }

  func filesRead(problems: [String], areRewritten: Bool) {
    isReadingFiles = false
    endedAt = engine.now
    files = problems.isEmpty ? "ok" : problems.joined(separator: "; ")
    guard !problems.isEmpty else { return }
    self.problems += 1
    let remedy: String = areRewritten ? ". They are written again from memory." : ""
    log(.warning, "The check of the files has failed: \(files ?? "")\(remedy)")
  }

  /// This blocked session needs nothing more than the check of the files.
  func awaitFiles(sessionID: Int64) { waiting.append(sessionID) }

  func answerIfComplete(with comparison: ComparisonFindings?) {
    guard !isReadingFiles else { return }
    for session in exchange(&waiting, with: []).compactMap({ engine.sessions[$0] }) {
      engine.unblock(session) { $0.fields(fields(with: comparison)) }
    }
  }

  /// The reply of TERN CHECK, and fields of INFO (with the prefix `tern_check_`). Empty before the first result.
  func fields(with comparison: ComparisonFindings?) -> [(String, String)] {
    guard let time: Int64 = [endedAt, comparison?.latestTime].compactMap(\.self).max() else { return [] }
    let isSound: Bool = files ?? "ok" == "ok" && comparison?.alarm == nil
    var fields: [(String, String)] = [
      ("status", isSound ? "ok" : "err"), ("problems", "\(problems + (comparison?.alarmCount ?? 0))"),
      ("time", "\(time / 1000)"),
    ]
    if let files { fields.append(("files", oneLine(files))) }
    return fields + (comparison?.fields ?? [])
  }
}
