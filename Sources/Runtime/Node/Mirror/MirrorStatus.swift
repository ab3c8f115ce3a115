internal import TernEngine

/// How far the mirror to another server or a cluster is. INFO shows it with `tern_mirror_` before each name.
package struct MirrorStatus: Hashable, Sendable {
  package enum Phase: String, Sendable {
    /// This node follows another one, whose mirror it would continue.
    case idle
    /// Looks for the target, and checks what it can hold.
    case connecting
    /// Copies a snapshot.
    case copying
    /// Sends what changes.
    case following
    /// Writes are paused until the target has everything.
    case switching
    /// Clients are sent to the target.
    case switched
    /// The target cannot take the data. `problem` says why.
    case refused
  }

  /// What the last switch or return has left.
  package struct Handover: Hashable, Sendable {
    /// How long writes were paused.
    package var pauseMilliseconds: Int64?
    /// What clients have written to the target is here, so that they can return.
    package var canReturn: Bool = false
    /// Why the target may have lost data since the switch.
    package var dataLoss: String?
    /// The path and the host of the file with the data of the switch.
    package var snapshot: String?

    package init() {}
  }

  package var phase = Phase.connecting
  package var target = ""
  /// The last thing that went wrong, while it matters.
  package var problem: String?
  package var keysCopied = 0
  package var keysTotal = 0
  /// The log was read up to here.
  package var readOffset: Int64?
  /// Bytes of the log that were not read yet.
  package internal(set) var lagBytes: Int64 = 0
  /// Keys that are to be copied again.
  package var keysWaiting = 0
  /// Commands without a reply, or without the confirmation of the target's replicas.
  package var commandsOpen = 0
  /// Until the snapshot is copied.
  package var secondsLeft: Int?
  package var commandsSent = 0
  /// Keys that the target refuses.
  package var keysRefused = 0
  /// Commands that the target refuses, and that the mirror works without.
  package var forbidden: [String] = []
  /// Why a switch must be forced. The mirror names the target's obstacles, and `NodeCore.mirrorStatus` adds the
  /// program's.
  package var obstacles: [String] = []
  package var handover: Handover = Handover()

  package init() {}

  /// The target has everything that is here.
  package var isInStep: Bool {
    phase == .following && lagBytes == 0 && keysWaiting == 0 && keysRefused == 0 && commandsOpen == 0
  }

  package var fields: [(name: String, value: String)] {
    var fields: [(String, String)] = [
      ("state", phase.rawValue), ("target", target), ("keys_copied", "\(keysCopied)"), ("keys_total", "\(keysTotal)"),
      ("seconds_left", "\(secondsLeft ?? (phase == .copying || phase == .connecting ? -1 : 0))"),
      ("lag_bytes", "\(lagBytes)"),
      ("keys_waiting", "\(keysWaiting)"), ("commands_open", "\(commandsOpen)"), ("commands_sent", "\(commandsSent)"),
      ("keys_refused", "\(keysRefused)"), ("obstacles", "\(obstacles.count)"),
    ]
    for (number, obstacle) in obstacles.enumerated() { fields.append(("obstacle\(number)", obstacle)) }
    if !forbidden.isEmpty { fields.append(("forbidden", forbidden.joined(separator: ","))) }
    if phase == .switched { fields.append(("can_return", handover.canReturn ? "1" : "0")) }
    if let loss: String = handover.dataLoss { fields.append(("data_loss", loss)) }
    if let snapshot: String = handover.snapshot { fields.append(("switch_snapshot", snapshot)) }
    if let pause: Int64 = handover.pauseMilliseconds { fields.append(("last_pause_milliseconds", "\(pause)")) }
    if let problem { fields.append(("problem", problem)) }
    return fields.map { name, value in (name: name, value: String(value.map { $0.isNewline ? " " : $0 })) }
  }
}
