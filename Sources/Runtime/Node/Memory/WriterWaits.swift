internal import TernEngine

/// Records why the `MemoryBudget` has made writers wait, for INFO, the metrics and the doctor. Times are steady
/// milliseconds.
struct WriterWaits {
  /// Pauses come in series, and the doctor should also see those between two of its rounds.
  private static let recentMilliseconds: Int64 = 2000

  private(set) var reason: MemoryBudget.Reason?
  /// The last time at which writers were known to wait.
  private var latest: (reason: MemoryBudget.Reason, at: Int64)?
  private(set) var milliseconds: [MemoryBudget.Reason: Int64] = [:]

  /// Called at each tick, and when a pause begins.
  mutating func note(_ next: MemoryBudget.Reason?, now: Int64) {
    if let reason, let latest { milliseconds[reason, default: 0] += now - latest.at }
    if let known: MemoryBudget.Reason = next ?? reason { latest = (known, now) }
    reason = next
  }

  /// For the doctor, after the node's name.
  func finding(now: Int64) -> String? {
    guard let latest, now - latest.at <= Self.recentMilliseconds else { return nil }
    return "makes writers wait, since \(latest.reason.explanation)"
  }

  func tell(of pause: Pause, _ info: inout InfoBuilder) {
    let purpose: Pause.Purpose? = Pause.Purpose.allCases.first(where: pause.isOn)
    let name: String? = purpose == .budget ? reason?.rawValue : purpose.map { "\($0)" }
    info.field("tern_writers_wait", name ?? "no")
    for reason in MemoryBudget.Reason.allCases {
      info.field(reason.infoField, decimals: Double(milliseconds[reason] ?? 0) / 1000)
    }
  }
}

extension MemoryBudget.Reason {
  /// The field with the total time.
  package var infoField: String { "tern_waited_\(rawValue)_seconds" }

  package var explanation: String {
    switch self {
    case .fullSync: "a full sync fills its memory"
    case .save: "a save fills its memory"
    case .unwrittenLog: "the log that waits for its disk fills its memory"
    case .followerSave: "a save fills the memory of a follower"
    case .writeRate: "they are too fast for its nearly full memory"
    case .slowDisk: "its disk is too slow"
    }
  }
}
