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
  /// After a switch: what clients have written to the target is here, so that they can return.
  package var canReturn = false
  /// Commands that the target refuses, and that the mirror works without.
  package var forbidden: [String] = []
  /// How long writes were paused by the last switch, or by the last return.
  package var pauseMilliseconds: Int64?

  package init() {}

  /// The target has everything that is here.
  package var isInStep: Bool { phase == .following && lagBytes == 0 && keysWaiting == 0 && keysRefused == 0 && commandsOpen == 0 }

  package var fields: [(name: String, value: String)] {
    var fields = [
      ("state", phase.rawValue), ("target", target), ("keys_copied", "\(keysCopied)"), ("keys_total", "\(keysTotal)"),
      ("seconds_left", "\(secondsLeft ?? (phase == .copying || phase == .connecting ? -1 : 0))"), ("lag_bytes", "\(lagBytes)"),
      ("keys_waiting", "\(keysWaiting)"), ("commands_open", "\(commandsOpen)"), ("commands_sent", "\(commandsSent)"),
      ("keys_refused", "\(keysRefused)"),
    ]
    if !forbidden.isEmpty { fields.append(("forbidden", forbidden.joined(separator: ","))) }
    if phase == .switched { fields.append(("can_return", canReturn ? "1" : "0")) }
    if let pauseMilliseconds { fields.append(("last_pause_milliseconds", "\(pauseMilliseconds)")) }
    if let problem { fields.append(("problem", String(problem.map { $0.isNewline ? " " : $0 }))) }
    return fields.map { (name: $0.0, value: $0.1) }
  }
}
