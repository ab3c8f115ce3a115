import CTern

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Writes the signal and a stack trace to the log when the server crashes. The handler must not allocate, so everything that it needs is
/// prepared here. The signal's default action follows, which writes a core file where those are enabled.
enum CrashReport {
  nonisolated(unsafe) private static var path: UnsafeMutablePointer<CChar>?

  static func install(_ logPath: String) {
    path = logPath.isEmpty ? nil : strdup(logPath)
    // The first call loads the unwinder.
    tern_write_stack(-1)
    for number in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP] {
      var action = sigaction()
      #if canImport(Darwin)
        action.__sigaction_u.__sa_handler = { CrashReport.report($0) }
        action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND) | UInt32(SA_NODEFER))
      #elseif canImport(Musl)
        action.__sa_handler.sa_handler = { CrashReport.report($0) }
        action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND)) | SA_NODEFER
      #else
        action.__sigaction_handler.sa_handler = { CrashReport.report($0) }
        action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND)) | SA_NODEFER
      #endif
      sigaction(number, &action, nil)
    }
    installAlarm()
  }

  // MARK: SIGALRM

  /// The event loop's thread. The others are idle most of the time.
  nonisolated(unsafe) private static var watchedThread: pthread_t?
  nonisolated(unsafe) private static var isOverdue = false
  nonisolated(unsafe) private static var isTimed = false

  /// SIGALRM and the watchdog write the calling thread's stack from now on.
  static func watchThisThread() { watchedThread = pthread_self() }

  /// `watchdog-period`: writes a stack trace unless this is called again in time. 0 stops the watchdog.
  static func restartWatchdog(milliseconds period: Int) {
    guard period > 0 || isTimed else { return }
    isTimed = period > 0
    // As Redis: twice the time between two calls.
    let milliseconds = period > 0 ? max(200, period) : 0
    var timer = itimerval()
    timer.it_value.tv_sec = .init(milliseconds / 1000)
    timer.it_value.tv_usec = .init(milliseconds % 1000 * 1000)
    #if canImport(Glibc)
      setitimer(__itimer_which_t(ITIMER_REAL.rawValue), &timer, nil)
    #else
      setitimer(ITIMER_REAL, &timer, nil)
    #endif
  }

  /// A stack trace without a crash: an administrator sends SIGALRM to a server that does not answer, and the watchdog uses it too.
  private static func installAlarm() {
    var action = sigaction()
    #if canImport(Darwin)
      action.__sigaction_u.__sa_sigaction = { _, information, _ in CrashReport.alarm(information?.pointee.si_code ?? 0) }
    #elseif canImport(Musl)
      action.__sa_handler.sa_sigaction = { _, information, _ in CrashReport.alarm(information?.pointee.si_code ?? 0) }
    #else
      action.__sigaction_handler.sa_sigaction = { _, information, _ in CrashReport.alarm(information?.pointee.si_code ?? 0) }
    #endif
    action.sa_flags = SA_SIGINFO | SA_RESTART
    sigaction(SIGALRM, &action, nil)
  }

  private static func alarm(_ code: Int32) {
    let error = errno
    defer { errno = error }
    guard let watchedThread else { return }
    // The system may deliver the signal to any thread.
    guard pthread_equal(watchedThread, pthread_self()) != 0 else {
      isOverdue = code > 0
      pthread_kill(watchedThread, SIGALRM)
      return
    }
    let descriptor = openLog()
    put(isOverdue || code > 0 ? "\n--- WATCHDOG TIMER EXPIRED ---\n" : "\nReceived SIGALRM\n", descriptor)
    isOverdue = false
    writeStack(descriptor)
    if path != nil { _ = close(descriptor) }
  }

  // MARK: writing

  private static func openLog() -> Int32 {
    guard let path else { return STDOUT_FILENO }
    let descriptor = posixOpenC(path, O_WRONLY | O_APPEND | O_CREAT, 0o644)
    return descriptor < 0 ? dup(STDERR_FILENO) : descriptor
  }

  private static func writeStack(_ descriptor: Int32) {
    put("\n------ STACK TRACE ------\n", descriptor)
    tern_write_stack(descriptor)
    put("\n------ STACK TRACE DONE ------\n", descriptor)
  }

  private static func report(_ number: Int32) {
    let descriptor = openLog()
    put("\n=== TERN BUG REPORT START: Cut & paste starting from here ===\nTern crashed by signal: ", descriptor)
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 2) { digits in
      digits[0] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: number / 10 % 10)
      digits[1] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: number % 10)
      _ = write(descriptor, digits.baseAddress, 2)
    }
    put("\n", descriptor)
    writeStack(descriptor)
    put("\n=== TERN BUG REPORT END. ===\n", descriptor)
    raise(number)
    // Process 1 survives a signal that it sends itself.
    if getpid() == 1 { _exit(128 + number) }
  }

  private static func put(_ text: StaticString, _ descriptor: Int32) { _ = write(descriptor, text.utf8Start, text.utf8CodeUnitCount) }
}

private func posixOpenC(_ path: UnsafePointer<CChar>, _ flags: Int32, _ mode: mode_t) -> Int32 { open(path, flags, mode) }
