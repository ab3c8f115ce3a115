internal import Synchronization
internal import TernLua

/// Events of a script that has been running for longer than `busy-reply-threshold`.
package enum LongScriptPhase {
  /// With a line for the log.
  case begins(String)
  /// Sent about every millisecond while the script runs. The driver can then answer other clients with
  /// `Engine.executeBesideScript`.
  case goesOn
  case ends
}

/// Stops a script from another thread.
package final class ScriptStopRequest: Sendable {
  package enum Reason: UInt8, Sendable {
    case none, killed
    /// Only stops a script that has been running for longer than `busy-reply-threshold`.
    case shutdown
  }
  private let value = Atomic(Reason.none.rawValue)
  package init() {}
  package var reason: Reason {
    get { Reason(rawValue: value.load(ordering: .relaxed)) ?? .none }
    set { value.store(newValue.rawValue, ordering: .relaxed) }
  }
}

/// Handling of long scripts. Every 65 536 steps, the interpreter checks whether to continue. Slow commands of scripts
/// check it, too.
extension Scripts {
  /// No check is necessary before a script's commands have taken this long.
  private static let commandNanosecondsMax: Int64 = 1_000_000
  static let killedText = "ERR Script killed by user with SCRIPT KILL..."
  static let shutdownText = "ERR the server shuts down, and has ended the script"

  func pause() -> LuaPause {
    self.run?.pauses += 1
    guard let run else { return .goOn }
    if stopReason == nil { look(at: run, milliseconds: run.milliseconds(engine)) }
    return stopReason == nil ? .goOn : .stop
  }

  private func look(at run: ScriptRun, milliseconds: Int) {
    // Scripts from the primary or the log must run completely, however long it takes.
    if !run.isReplayed, let reason = reasonToStop(run, milliseconds) { return stop(reason) }
    let scripting = engine.scripting
    let threshold = scripting.settings.busyMilliseconds
    guard threshold > 0, milliseconds >= threshold else { return }
    if run.isBusy {
      scripting.onLongScript?(.goesOn)
    } else {
      self.run?.isBusy = true
      let command = run.isFunction ? "FUNCTION KILL" : "SCRIPT KILL"
      scripting.onLongScript?(
        .begins(
          "Slow script detected: still in execution after \(milliseconds) milliseconds. You can try killing the "
            + "script using the \(command) command. Script name is: \(name(of: run))."))
    }
  }

  private func reasonToStop(_ run: ScriptRun, _ milliseconds: Int) -> String? {
    let settings = engine.scripting.settings
    if let limit = settings.millisecondsMax, milliseconds >= limit {
      return "ERR the script has taken longer than tern-script-time-limit allows"
    }
    if let limit = settings.blockingMillisecondsMax, milliseconds >= limit {
      return
        """
        ERR the script has blocked the cluster for \(limit) ms, and is undone. Split it, or raise \
        tern-script-time-limit
        """
    }
    switch engine.scripting.stopRequest.reason {
    case .killed: return Self.killedText
    case .shutdown
    where milliseconds
      >= (settings.busyMilliseconds > 0 ? settings.busyMilliseconds : ScriptSettings().busyMilliseconds):
      return Self.shutdownText
    default: break
    }
    guard milliseconds >= Self.readMillisecondsMax, mayLeave(run) else { return nil }
    isLeaving = true
    return "ERR the script has begun again"
  }

  func stop(_ reason: String) { if run != nil { stopReason = reason } }

  /// Called after each command of a script, as 65 536 slow commands would take too long.
  @inline(__always)
  func pauseBehindCommand() throws(LuaError) {
    if engine.round.scriptedNanoseconds > Self.commandNanosecondsMax { try pauseBehindSlowCommands() }
  }

  @inline(never)
  private func pauseBehindSlowCommands() throws(LuaError) {
    engine.round.scriptedNanoseconds = 0
    if case .stop = pause() { throw .stopped }
  }
}

extension ScriptRun {
  var isReplayed: Bool { !call.session.gates.isDisjoint(with: [.primaryLink, .loader]) }
  var isFunction: Bool { call.command.pointee.fullName.hasPrefix("fcall") }
  /// In the simulator, time does not pass while a script runs, but scripts must be stopped there, too. So each check
  /// counts for this time at least, which 65 536 steps take.
  private static let nanosecondsPerPause: Int64 = 50_000

  func milliseconds(_ engine: Engine) -> Int {
    Int(max(engine.monotonicNanoseconds() &- startedAt, pauses &* Self.nanosecondsPerPause)) / 1_000_000
  }
}

extension Scripting {
  /// The error for refused commands while a script runs.
  package var busyError: CommandError {
    let command = scripts?.run?.isFunction ?? false ? "FUNCTION" : "SCRIPT"
    return CommandError("BUSY Redis is busy running a script. You can only call \(command) KILL or SHUTDOWN NOSAVE.")
  }

  /// SHUTDOWN NOSAVE while a script runs. The script is stopped, and the shutdown follows. A script from the primary
  /// must not be stopped, as the node would continue after it when it restarts.
  package func shutDownBesideScript() throws(CommandError) {
    if scripts?.run?.isReplayed ?? false { throw busyError }
    scripts?.stop(Scripts.shutdownText)
    leavesRequest = true
  }

  /// SCRIPT KILL and FUNCTION KILL.
  func kill(isFunction: Bool) throws(CommandError) {
    guard let scripts, let run = scripts.run else {
      guard let read = longReads.first(where: { $0.isFunction == isFunction }) else {
        throw CommandError("NOTBUSY No scripts in execution right now.")
      }
      read.stopRequest.reason = .killed
      return
    }
    if run.isReplayed {
      throw CommandError(
        """
        UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be \
        sessions.killed.
        """
      )
    }
    guard run.isFunction == isFunction else { throw busyError }
    scripts.stop(Scripts.killedText)
  }
}

extension Engine {
  /// Executes the first request of `input` while a script runs, if it is allowed then (`CommandFlags.allowBusy`).
  /// Otherwise it writes an error. Call this from `Scripting.onLongScript`. Returns the number of consumed bytes, or 0
  /// if the request is incomplete or must be repeated after the script.
  ///
  /// The script's transaction is open, so the time does not change, no waiting client is served, and the buffers of the
  /// round are in use.
  package func executeBesideScript(_ session: Session, _ input: UnsafeRawBufferPointer) -> Int {
    let tracker = tracking.tracker
    let accessMode = hot.pointee.accessMode
    gates.insert(.busy)
    scripting.leavesRequest = false
    let consumed = executeIrregular(session, input)
    gates.remove(.busy)
    tracking.tracker = tracker
    hot.pointee.accessMode = accessMode
    guard consumed > 0 else {
      if !session.skipsInput { session.partial = nil }
      session.neededBytes = 0
      return 0
    }
    return scripting.leavesRequest ? 0 : consumed
  }

  /// Executes requests that were read together with the script. They are not executed again.
  ///
  /// Returns false if the session must not be answered, because it has called the script or is blocked.
  package func executeBesideScript(_ input: UnsafeMutablePointer<Input>) -> Bool {
    let session = input.pointee.session
    guard scripting.scripts?.run?.call.session !== session,
      session.gates.isDisjoint(with: [.blocked, .closing, .replica, .monitor, .primaryLink, .loader])
    else { return false }
    while input.pointee.consumed < input.pointee.count, !session.gates.contains(.closing) {
      let at = input.pointee.consumed
      let consumed = executeBesideScript(
        session, UnsafeRawBufferPointer(start: input.pointee.bytes + at, count: input.pointee.count - at))
      if consumed == 0 { break }
      input.pointee.consumed += consumed
    }
    return true
  }
}
