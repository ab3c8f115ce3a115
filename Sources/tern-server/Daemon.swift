import CTern
import TernDrivers
import TernNode
import TernPersistence

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// `daemonize yes`: the program starts itself again in a new session without a terminal, and this process ends. A fork without exec would
/// leave the child with locks that other threads held.
enum Daemon {
  private static let mark = "TERN_DAEMONIZED"

  static func detachIfAsked(_ launch: LaunchArguments, _ arguments: [String]) {
    guard launch.configuration.daemonize else { return }
    guard getenv(mark) == nil else {
      // The server's own children must not inherit this.
      unsetenv(mark)
      // The system has named the process after the resolved path. Scripts that started it as `redis-server` look for that name.
      if let path = arguments.first { tern_name_process(FilePaths.name(of: path)) }
      return
    }
    setenv(mark, "1", 1)
    do throws(SpawnError) {
      let program = ProcessIdentity.executablePath ?? arguments.first ?? "tern-server"
      if let text = launch.standardInput {
        try spawn(program, arguments, reading: text)
      } else {
        _ = try ChildProcess.spawn(program, arguments: arguments, newSession: true)
      }
    } catch {
      ProcessLog.write("Can't start in the background: \(error.reason)\n", to: STDERR_FILENO)
      exit(1)
    }
    exit(0)
  }

  /// The new process must read the same configuration. Otherwise it would run with the defaults, open to everyone.
  private static func spawn(_ program: String, _ arguments: [String], reading text: [UInt8]) throws(SpawnError) {
    var ends: [Int32] = [-1, -1]
    guard tern_pipe(&ends) == 0 else { throw SpawnError(SystemError(errno).description) }
    // Both ends of the pipe block.
    for end in ends { _ = fcntl(end, F_SETFL, 0) }
    signal(SIGPIPE, SIG_IGN)
    _ = try ChildProcess.spawn(program, arguments: arguments, standardInput: ends[0], newSession: true)
    _ = close(ends[0])
    let error = write(text, to: ends[1])
    _ = close(ends[1])
    if let error { throw SpawnError("the configuration can't be handed on: \(error)") }
  }

  private static func write(_ text: [UInt8], to descriptor: Int32) -> SystemError? {
    var rest = text[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { posixWrite(descriptor, $0) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return SystemError(errno) }
      rest = rest.dropFirst(count)
    }
    return nil
  }

  /// Replaces this process with a new run of the same program. Returns only if that fails, with the reason.
  /// - Parameters:
  ///   - standardInput: the text that this process read there, and that the new one reads again
  ///   - isDetached: this process was started by `detachIfAsked`
  static func startAnew(_ arguments: [String], standardInput: [UInt8]?, isDetached: Bool) -> String {
    if let text = standardInput {
      var ends: [Int32] = [-1, -1]
      guard tern_pipe(&ends) == 0 else { return SystemError(errno).description }
      // This process is the pipe's only writer and will not run on, so the writing end does not block.
      _ = fcntl(ends[0], F_SETFL, 0)
      if let error = write(text, to: ends[1]) { return "the configuration can't be handed on: \(error)" }
      guard dup2(ends[0], STDIN_FILENO) >= 0 else { return SystemError(errno).description }
    }
    if isDetached { setenv(mark, "1", 1) }
    // Other threads still use the descriptors, so they are not closed here.
    let end = Int32(clamping: max(3, min(sysconf(Int32(_SC_OPEN_MAX)), 100_000)))
    for descriptor in 3..<end { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
    var words: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) }
    words.append(nil)
    execv(ProcessIdentity.executablePath ?? arguments.first ?? "tern-server", words)
    return SystemError(errno).description
  }
}

private func posixWrite(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Int {
  write(descriptor, bytes.baseAddress, bytes.count)
}
