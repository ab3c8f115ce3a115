internal import CTern
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

package struct SpawnError: Error, Sendable {
  package let reason: String
  package init(_ reason: String) { self.reason = reason }
}

/// Starts programs. A child inherits the environment, and no open file.
package enum ChildProcess {
  /// Children of `spawn` whose status has not been read.
  private static let own = Mutex<Set<Int32>>([])

  /// - Parameters:
  ///   - arguments: the program's name first
  ///   - standardInput: a descriptor; nil for /dev/null
  ///   - outputs: the files for the standard output and the standard error
  package static func spawn(
    _ path: String, arguments: [String], standardInput: Int32? = nil, outputs: (String, String) = ("/dev/null", "/dev/null"),
    newSession: Bool = false
  ) throws(SpawnError) -> Int32 {
    #if canImport(Darwin)
      var actions: posix_spawn_file_actions_t?
      var attributes: posix_spawnattr_t?
    #else
      var actions = posix_spawn_file_actions_t()
      var attributes = posix_spawnattr_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    posix_spawnattr_init(&attributes)
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
    }
    if let standardInput {
      posix_spawn_file_actions_adddup2(&actions, standardInput, STDIN_FILENO)
    } else {
      posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    }
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, outputs.0, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, outputs.1, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    #if canImport(Glibc)
      // Some libraries open files without close-on-exec.
      _ = tern_spawn_close_from(&actions, 3)
    #endif
    var flags = Int32(POSIX_SPAWN_SETSIGMASK) | Int32(POSIX_SPAWN_SETSIGDEF)
    #if canImport(Glibc)
      if newSession { flags |= 0x80 }  // POSIX_SPAWN_SETSID, which glibc declares for _GNU_SOURCE only.
    #elseif canImport(Darwin)
      if newSession { flags |= POSIX_SPAWN_SETSID }
      flags |= POSIX_SPAWN_CLOEXEC_DEFAULT
    #endif
    posix_spawnattr_setflags(&attributes, Int16(truncatingIfNeeded: flags))
    var none = sigset_t()
    sigemptyset(&none)
    posix_spawnattr_setsigmask(&attributes, &none)
    var all = sigset_t()
    sigfillset(&all)
    posix_spawnattr_setsigdefault(&attributes, &all)

    var words: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) }
    words.append(nil)
    defer { for word in words { free(word) } }
    var pid = pid_t()
    // Under the lock, so that `reapOrphans` can't take the status of a child that ends at once.
    let result = own.withLock { own in
      let result = posix_spawn(&pid, path, &actions, &attributes, words, environ)
      if result == 0 { own.insert(pid) }
      return result
    }
    guard result == 0 else { throw SpawnError(SystemError(result).description) }
    return pid
  }

  /// The status of a child, as waitpid(2) reports it; nil while the child runs. Its id may be reused afterwards.
  ///
  /// - Parameter blocks: waits for the end
  package static func status(of pid: Int32, blocks: Bool = false) -> Int32? {
    var status: Int32 = 0
    var result: pid_t
    repeat { result = waitpid(pid, &status, blocks ? 0 : WNOHANG) } while result < 0 && errno == EINTR
    guard result != 0 else { return nil }
    own.withLock { _ = $0.remove(pid) }
    return result < 0 ? 0 : status
  }

  #if canImport(Glibc)
    /// Reaps ended processes that this one has inherited. The system gives every process whose parent has ended to process 1, which in a
    /// container is the server. Children that `spawn` has started keep their status until `status` reads it.
    ///
    /// - Returns: whether such a child has ended. It hides those that ended later, so call this again soon.
    package static func reapOrphans() -> Bool {
      while true {
        var information = siginfo_t()
        guard waitid(P_ALL, 0, &information, WEXITED | WNOHANG | WNOWAIT) == 0 else { return false }
        let pid = information._sifields._sigchld.si_pid
        guard pid > 0 else { return false }
        if own.withLock({ $0.contains(pid) }) { return true }
        var status: Int32 = 0
        _ = waitpid(pid, &status, WNOHANG)
      }
    }
  #endif
}
