internal import TernEngine

/// Records why and for how long the `MemoryBudget` has made writers wait, for INFO, the metrics and TERN DOCTOR.
///
/// Times are milliseconds of the steady clock. The node's lock guards this state.
struct WriterWaits {
  /// How long after its end a pause is still reported to the doctor. Pauses tend to be short and repeated, and the
  /// doctor would otherwise miss those that fall between two of its checks.
  private static let recentMilliseconds: Int64 = 2000

  /// Why writers are waiting now, or nil if they are not.
  private(set) var reason: MemoryBudget.Reason?
  /// The most recent time at which writers were known to be waiting, and the reason at that time.
  private var latest: (reason: MemoryBudget.Reason, at: Int64)?
  /// The total time that writers have waited since the node started, for each reason.
  private(set) var milliseconds: [MemoryBudget.Reason: Int64] = [:]

  /// Adds the time since the last call to the total of the current reason, and makes `next` the current reason. Pass
  /// nil if writers are not waiting. Called at each tick, and when a pause begins.
  mutating func note(_ next: MemoryBudget.Reason?, now: Int64) {
    if let reason, let latest { milliseconds[reason, default: 0] += now - latest.at }
    if let known: MemoryBudget.Reason = next ?? reason { latest = (known, now) }
    reason = next
  }

  /// Describes a current or recent pause for TERN DOCTOR, as a phrase that follows the node's name. Returns nil if
  /// there was no such pause.
  func finding(now: Int64) -> String? {
    guard let latest, now - latest.at <= Self.recentMilliseconds else { return nil }
    return "makes writers wait, since \(latest.reason.explanation)"
  }

  /// Adds the INFO fields that say why writers are paused now, and how long they have waited for each reason.
  func tell(of pause: Pause, to info: inout InfoBuilder) {
    let purpose: Pause.Purpose? = Pause.Purpose.allCases.first(where: pause.isOn)
    let name: String? = purpose == .budget ? reason?.rawValue : purpose.map { "\($0)" }
    info.field("tern_writers_wait", name ?? "no")
    for reason in MemoryBudget.Reason.allCases {
      info.field(reason.infoField, decimals: Double(milliseconds[reason] ?? 0) / 1000)
    }
  }
}

extension MemoryBudget.Reason {
  /// The name of the INFO field that reports the total time for which writers have waited for this reason.
  package var infoField: String { "tern_waited_\(rawValue)_seconds" }

  /// The reason in words, which completes the sentence "This member makes writers wait, since …".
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
