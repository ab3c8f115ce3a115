import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The signals of a server process. The main thread receives them one by one, so no code runs in a signal handler.
enum ServerSignals {
  /// True in most containers.
  static let isFirstProcess = getpid() == 1

  private static func set() -> sigset_t {
    var set = sigset_t()
    sigemptyset(&set)
    sigaddset(&set, SIGTERM)
    sigaddset(&set, SIGINT)
    // Only process 1 inherits children that it must reap.
    if isFirstProcess { sigaddset(&set, SIGCHLD) }
    return set
  }

  /// Call this before the first thread is started: all threads inherit the mask.
  static func prepare() {
    signal(SIGPIPE, SIG_IGN)
    signal(SIGHUP, SIG_IGN)
    var set = set()
    pthread_sigmask(SIG_BLOCK, &set, nil)
  }

  /// Waits for SIGTERM or SIGINT. While waiting, process 1 also reaps the children that it inherits.
  static func next() -> Int32 {
    var set = set()
    var number: Int32 = 0
    #if canImport(Glibc)
      while isFirstProcess {
        if ChildProcess.reapOrphans() {
          // A notification script has ended, and the sentinel will read its status soon.
          var pause = timespec(tv_sec: 0, tv_nsec: 50_000_000)
          number = sigtimedwait(&set, nil, &pause)
        } else if sigwait(&set, &number) != 0 {
          continue
        }
        if number == SIGTERM || number == SIGINT { return number }
      }
    #endif
    while sigwait(&set, &number) != 0 {}
    return number
  }
}
