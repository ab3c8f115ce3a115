internal import CTernSystem
internal import Synchronization

/// Starts programs. A child inherits no open file.
package enum ChildProcess {
  /// Children of `spawn` whose status has not been read.
  private static let own: Mutex<Set<Int32>> = Mutex([])

  /// - Parameters:
  ///   - arguments: the program's name first
  ///   - variables: its environment, as `NAME=VALUE`; nil for that of this process
  ///   - input: for the standard input; nil for /dev/null. With it, this blocks until the child has read enough, and
  ///     the process ignores SIGPIPE from then on.
  ///   - outputs: the files for the standard output and the standard error
  package static func spawn(
    _ path: String, arguments: [String], variables: [String]? = nil, input: [UInt8]? = nil,
    outputs: (String, String) = ("/dev/null", "/dev/null"), newSession: Bool = false
  ) throws(SystemError) -> Int32 {
    var ends: [Int32] = [-1, -1]
    if input != nil { try checked(tern_pipe(&ends, true, true)) }
    defer { if input != nil { Descriptor.close(ends[1]) } }
    // Under the lock, so that `reapOrphans` can't take the status of a child that ends at once.
    let process: Int32 = own.withLock { own in
      let process: Int32 = tern_spawn(
        path, joined(arguments), Int32(arguments.count), joined(variables ?? []), Int32(variables?.count ?? -1),
        ends[0], outputs.0, outputs.1, newSession)
      if process > 0 { own.insert(process) }
      return process
    }
    guard let input else { return try checked(process) }
    Descriptor.close(ends[0])
    try checked(process)
    tern_ignore_broken_pipes()
    try Descriptor.writeAll(ends[1], input)
    return process
  }

  /// Runs a program instead of this one. `input` must fit into a pipe.
  package static func replaceThisProcess(by path: String, arguments: [String], input: [UInt8]?) throws(SystemError)
    -> Never
  {
    var ends: [Int32] = [-1, -1]
    if let input {
      // Nobody reads yet, so the writing end must not block.
      try checked(tern_pipe(&ends, true, false))
      try Descriptor.writeAll(ends[1], input)
    }
    throw SystemError(-tern_execute(path, joined(arguments), Int32(arguments.count), ends[0]))
  }

  private static func joined(_ arguments: [String]) -> [CChar] {
    arguments.flatMap { $0.utf8CString.prefix { $0 != 0 } + [0] }
  }

  /// The status of a child, as waitpid(2) reports it; nil while the child runs. Its id may be reused afterwards.
  ///
  /// - Parameter blocks: waits for the end
  package static func status(of process: Int32, blocks: Bool = false) -> Int32? {
    do { return try knownStatus(of: process, blocks: blocks) } catch { return 0 }
  }

  /// Like `status`, but throws if other code of this process has taken the status, or has told the system to discard
  /// it.
  package static func knownStatus(of process: Int32, blocks: Bool = false) throws(SystemError) -> Int32? {
    let status: Int32 = tern_child_status(process, blocks)
    guard status != -Errno.again else { return nil }
    own.withLock { _ = $0.remove(process) }
    return try checked(status)
  }

  /// SIGKILL. Call this before `status` has reported the end.
  package static func kill(_ process: Int32) { tern_kill(process) }

  /// Like `kill`, for a child with a session of its own. Also ends the processes that the child has started.
  package static func killGroup(of process: Int32) { tern_kill(-process) }

  /// Reaps ended processes that this one has inherited. The system gives every process whose parent has ended to
  /// process 1, which in a container is the server. Children that `spawn` has started keep their status until `status`
  /// reads it.
  ///
  /// - Returns: whether such a child has ended. It hides those that ended later, so call this again soon.
  static func reapOrphans() -> Bool {
    while case let process = tern_ended_child(), process > 0 {
      if own.withLock({ $0.contains(process) }) { return true }
      _ = tern_child_status(process, false)
    }
    return false
  }
}
