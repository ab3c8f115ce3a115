import CTernSystem
import Foundation
import Synchronization
import TernSystem

/// Starts programs, and ends them when this process ends, even by `kill -9`.
///
/// A shell in its own process group reads the pids of running programs from a pipe. Only this process holds the other
/// end. When this process ends, the kernel closes the pipe, the shell reads end-of-file and ends the remaining pids:
/// SIGTERM first, so that servers can save, and SIGKILL two seconds later.
///
/// Linux's PR_SET_PDEATHSIG was the alternative. It is bound to the *thread* that started the child, which for a Swift
/// task is a pool thread that may end at any time. It also has to be set between fork and exec, and is not available on
/// other systems.
final class Watchdog: Sendable {
  static let shared = Watchdog()

  private enum State {
    case notStarted
    /// `pipe` is the writing end.
    case watching(pipe: Int32)
  }

  /// Held while a program is started, so that the shell receives a pid before the message that it has ended.
  private let state = Mutex(State.notStarted)

  private static let script = """
    trap '' INT TERM HUP QUIT
    pids=
    while read -r word pid; do
      case $word in
      start) pids="$pids $pid" ;;
      end)
        kept=
        for p in $pids; do [ "$p" = "$pid" ] || kept="$kept $p"; done
        pids=$kept ;;
      esac
    done
    [ -n "$pids" ] || exit 0
    kill -TERM $pids 2>/dev/null
    i=0
    while [ $i -lt 20 ] && kill -0 $pids 2>/dev/null; do sleep 0.1; i=$((i + 1)); done
    kill -KILL $pids 2>/dev/null
    exit 0
    """

  /// `output` and `errors` are files to append to. The program has nothing to read.
  func spawn(
    executable: String, arguments: [String], output: String, errors: String
  ) throws(ChildProcess.LaunchError) -> Int32 {
    let result: Result<Int32, ChildProcess.LaunchError> = state.withLock { state in
      Result { () throws(ChildProcess.LaunchError) in
        if case .notStarted = state { state = .watching(pipe: try Self.start()) }
        let pid = try Self.posixSpawn(executable, arguments, input: nil, output: output, errors: errors)
        if case .watching(let pipe) = state { Self.tell(pipe, "start \(pid)\n") }
        return pid
      }
    }
    return try result.get()
  }

  func forget(_ pid: Int32) {
    state.withLock { state in
      if case .watching(let pipe) = state { Self.tell(pipe, "end \(pid)\n") }
    }
  }

  private static func tell(_ pipe: Int32, _ line: String) {
    // Shorter than PIPE_BUF, so the write is atomic. If the shell was killed, the children are simply no longer
    // watched.
    _ = Array(line.utf8).withUnsafeBytes { write(pipe, $0.baseAddress, $0.count) }
  }

  private static func start() throws(ChildProcess.LaunchError) -> Int32 {
    // A write to a pipe whose reader is gone must be an error here, not the end of this process.
    signal(SIGPIPE, SIG_IGN)
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else {
      throw ChildProcess.LaunchError("cannot make a pipe: \(String(cString: strerror(errno)))")
    }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    defer { close(ends[0]) }
    do throws(ChildProcess.LaunchError) {
      _ = try posixSpawn("/bin/sh", ["-c", script], input: ends[0], output: "/dev/null", errors: "/dev/null")
    } catch {
      close(ends[1])
      throw error
    }
    return ends[1]
  }

  private static func posixSpawn(
    _ executable: String, _ arguments: [String], input: Int32?, output: String, errors: String
  ) throws(ChildProcess.LaunchError) -> Int32 {
    do throws(SystemError) {
      Descriptor.close(try SystemFile.open(output, .append))
      // The shell appends, where `tern_spawn` would empty the log of a program that starts again.
      let script: String = #"errors=$1; shift; exec "$@" >>"$0" 2>>"$errors""#
      let words: [String] = ["sh", "-c", script, output, errors, executable] + arguments
      let pid: Int32 = tern_spawn(
        "/bin/sh", words.joined(separator: "\0"), Int32(words.count), nil, -1, input ?? -1,
        "/dev/null", "/dev/null", true)
      guard pid > 0 else { throw SystemError(-pid) }
      return pid
    } catch {
      throw ChildProcess.LaunchError("cannot start '\(executable)' (output to '\(output)'): \(error)")
    }
  }
}
