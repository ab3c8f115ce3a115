#if canImport(Glibc)
  import Glibc
#else
  import Darwin
#endif

/// Ends the program with a report if a seed takes too long. A node that loops inside one event never returns to the
/// simulator, so only a signal can interrupt it. The limit is processor time, which a busy machine does not use up.
enum Watchdog {
  /// Prepared in advance, since a signal handler must not allocate.
  private nonisolated(unsafe) static var report: UnsafeMutablePointer<CChar>?

  static func watch<Result>(seconds: Int, report text: String, _ body: () -> Result) -> Result {
    flush()
    report = strdup(text + "\n")
    signal(SIGVTALRM) { _ in
      if let report = Watchdog.report { _ = write(STDOUT_FILENO, report, strlen(report)) }
      _exit(1)
    }
    setTimer(seconds: seconds)
    defer {
      setTimer(seconds: 0)
      free(report)
    }
    return body()
  }

  private static func setTimer(seconds: Int) {
    var timer: itimerval = itimerval(it_interval: timeval(), it_value: timeval(tv_sec: seconds, tv_usec: 0))
    #if canImport(Glibc)
      setitimer(__itimer_which_t(ITIMER_VIRTUAL.rawValue), &timer, nil)
    #else
      setitimer(ITIMER_VIRTUAL, &timer, nil)
    #endif
  }
}
