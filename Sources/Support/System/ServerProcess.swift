internal import CTernSystem

// Settings of the whole process, for tern-server. An embedded node leaves them to its program.

/// The main thread receives signals one by one, so no code runs in a signal handler.
package enum ServerSignals {
  package enum Signal: String, Sendable {
    case interrupt = "SIGINT"
    case terminate = "SIGTERM"
  }

  /// Call this before the first thread is started: all threads inherit the mask.
  package static func prepare() { tern_signals_prepare() }

  /// While it waits, process 1 also reaps the children that it inherits.
  package static func next() -> Signal {
    while true {
      switch Int(tern_signals_next(CurrentProcess.id == 1 && ChildProcess.reapOrphans())) {
      case TERN_SIGNAL_INTERRUPT: return .interrupt
      case TERN_SIGNAL_TERMINATE: return .terminate
      default: continue
      }
    }
  }

  /// Stops the process until it gets SIGCONT.
  package static func suspend() { tern_suspend() }
}

/// Writes the signal and a stack trace to the log when the server crashes, or gets SIGALRM.
package enum CrashReport {
  /// - Parameter logPath: empty for the standard output
  package static func install(_ logPath: String) { tern_crash_report_install(logPath) }

  /// SIGALRM and the watchdog write the calling thread's stack from now on.
  package static func monitorThisThread() { tern_crash_report_watch_thread() }

  /// Used on the event loop.
  nonisolated(unsafe) private static var isTimed: Bool = false

  /// `watchdog-period`: writes a stack trace unless this is called again in time. 0 stops the watchdog.
  package static func restartWatchdog(milliseconds period: Int) {
    guard period > 0 || isTimed else { return }
    isTimed = period > 0
    // As in Redis: at least twice the time between two calls.
    tern_set_alarm(isTimed ? Int64(max(200, period)) : 0)
  }
}

/// syslog(3), which adds the process id and the time itself.
package enum SystemLog {
  package enum Severity: Int32, Sendable { case debug, information, notice, warning }

  /// - Parameter local: the number of a local facility; nil for that of users
  package static func open(name: String, local: Int?) { tern_system_log_open(name, Int32(local ?? -1)) }

  package static func write(_ severity: Severity, _ text: String) { tern_system_log(severity.rawValue, text) }
}
