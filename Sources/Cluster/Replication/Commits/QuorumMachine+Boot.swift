import TernQuorum
import TernWire

/// The state of a member's boot record.
///
///     absent ─▶ awaited ─▶ present ─▶ removing ─▶ absent
struct BootRecording {
  enum Phase: Equatable {
    case absent
    /// Earlier acknowledgements went up to here, which must be written first.
    case awaited(Int64)
    case present
    case removing
  }

  var phase: Phase = .absent
  /// The append-only file has the log up to here; nil if it does not have the present data.
  var writtenEnd: Int64?
  /// The end of the log at some time, until it is written.
  var target: (offset: Int64, at: Int64) = (0, .min / 2)
  /// After a slow write, there is no record before this time. Each pause is longer than the last.
  var resumesAt: Int64 = .min
  var pause: Int64 = 1000

  init(isPresent: Bool = false, writtenEnd: Int64? = nil) {
    if isPresent { (phase, self.writtenEnd) = (.present, writtenEnd) }
  }
}

/// Lets a member stay trusted when only its process has crashed (rule 6).
///
/// While a *boot record* may exist in its directory, a member acknowledges only what it has written to its append-only file. The kernel
/// keeps that whatever becomes of the process. The record names the present boot of the system, so it is void after a power failure.
///
/// A slow disk must not delay acknowledgements for long. The member then removes the record, and acknowledges what it has received.
extension QuorumMachine {
  private static let writeMillisecondsMax: Int64 = 50
  private static let pauseMillisecondsMax: Int64 = 30_000

  /// Whether acknowledgements wait for the append-only file.
  package var awaitsFile: Bool {
    configuration.acknowledgesDisk || disk.boot.phase != .absent && !plants.has(.acknowledgesUnwritten)
  }

  /// - Parameter end: nil if the append-only file is off, fails, or has other data
  package mutating func logWritten(to end: Int64?) -> [QuorumAction] {
    disk.boot.writtenEnd = end
    return isLeading && awaitsFile ? commit() : []
  }

  /// The result of `.storeBootRecord(nil)`.
  package mutating func bootRecordRemoved(succeeded: Bool) -> [QuorumAction] {
    guard disk.boot.phase == .removing else { return [] }
    disk.boot.phase = succeeded ? .absent : .present
    return isLeading ? commit() : []
  }

  /// Called at each tick.
  mutating func reviewBootRecord(now: Int64) -> [QuorumAction] {
    let written: Int64? = disk.boot.writtenEnd
    if written.map({ $0 >= min(disk.boot.target.offset, logEnd) }) ?? true { disk.boot.target = (logEnd, now) }
    // With `appendfsync always`, acknowledgements wait for the disk anyway.
    let isSlow: Bool = !configuration.acknowledgesDisk && now - disk.boot.target.at > Self.writeMillisecondsMax
    guard trust == .trusted, let written, !isSlow else {
      if isSlow, disk.boot.phase != .absent, now >= disk.boot.resumesAt {
        disk.boot.resumesAt = now + disk.boot.pause
        disk.boot.pause = min(2 * disk.boot.pause, Self.pauseMillisecondsMax)
      }
      return removeBootRecord()
    }
    if disk.boot.phase == .absent, now >= disk.boot.resumesAt { disk.boot.phase = .awaited(logEnd) }
    guard case .awaited(let end) = disk.boot.phase, written >= end else { return [] }
    disk.boot.phase = .present
    return [.storeBootRecord(boots: promise.boots)]
  }

  mutating func removeBootRecord() -> [QuorumAction] {
    switch disk.boot.phase {
    case .absent, .removing: return []
    case .awaited:
      disk.boot.phase = .absent
      return isLeading ? commit() : []
    case .present:
      disk.boot.phase = .removing
      return [.storeBootRecord(boots: nil)]
    }
  }
}
