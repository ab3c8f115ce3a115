package import Tern

/// A worker's right to run a suspect: a job that was running when its process died.
///
///     idle → seeking → granted → running → over → idle
///
/// From `granted` to `over`, the worker holds a lock that all queues share. The lock of a dead process outlasts the
/// detection of that failure, so its next holder knows whether the cluster can lose another instance.
package struct SuspectPermit: Sendable {
  package static let lock: Bytes = "tern:suspect"
  /// For leading tasks, while a long job holds the first.
  static let secondLock: Bytes = "tern:suspect:task"
  /// How long a granted permit stays valid. After this time, the view of the cluster that justified it is too old.
  private static let validity: Duration = .seconds(3)

  private enum Phase: Equatable {
    case idle(until: Duration)
    case seeking
    case granted(until: Duration)
    case running(id: Int)
    case over
  }
  private var phase: Phase = .idle(until: .zero)
  /// The queue had a suspect for this worker.
  var isWanted: Bool = false

  package var isIdle: Bool { if case .idle = phase { true } else { false } }
  var isSeeking: Bool { phase == .seeking }

  func isGranted(at now: Duration) -> Bool { if case .granted(let end) = phase { now < end } else { false } }

  package func needsLock(at now: Duration) -> Bool { if case .running = phase { true } else { isGranted(at: now) } }

  mutating func seek(at now: Duration) -> Bool {
    guard isWanted, case .idle(let start) = phase, now >= start else { return false }
    phase = .seeking
    return true
  }

  /// - Parameter expendability: as found after the lock was taken
  package mutating func lockTaken(_ expendability: Expendability, at now: Duration) {
    if isSeeking, expendability != .needed { phase = .granted(until: now + Self.validity) }
  }

  /// The lock was freed, lost or refused.
  package mutating func lockEnded(at now: Duration) {
    if phase != .over { isWanted = false }
    phase = .idle(until: phase == .over ? now : now + .milliseconds(500))
  }

  /// Returns whether the suspect may run.
  mutating func admit(_ id: Int, at now: Duration) -> Bool {
    guard isGranted(at: now) else { return false }
    phase = .running(id: id)
    return true
  }

  mutating func ended(_ id: Int) { if phase == .running(id: id) { phase = .over } }

  mutating func giveUp() {
    isWanted = false
    if !isIdle { phase = .over }
  }
}
