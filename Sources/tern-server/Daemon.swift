import TernDrivers
import TernFormats
import TernNode

/// `daemonize yes`: the program starts itself again in a new session without a terminal, and this process ends. A fork
/// without exec would leave the child with locks that other threads held.
enum Daemon {
  private static let mark = "TERN_DAEMONIZED"

  static func detachIfAsked(_ launch: LaunchArguments, _ arguments: [String]) {
    guard launch.configuration.daemonize else { return }
    guard CurrentProcess.variable(mark) == nil else {
      // The server's own children must not inherit this.
      CurrentProcess.setVariable(mark, to: nil)
      // The system has named the process after the resolved path. Scripts that started it as `redis-server` look for
      // that name.
      if let path = arguments.first { CurrentProcess.setName(FilePaths.name(of: path)) }
      return
    }
    CurrentProcess.setVariable(mark, to: "1")
    do throws(SystemError) {
      // The new process must read the same configuration. Otherwise it would run with the defaults, open to everyone.
      _ = try ChildProcess.spawn(
        program(arguments), arguments: arguments, input: launch.standardInput, newSession: true)
    } catch {
      ProcessLog.write("Can't start in the background: \(error)\n", to: Descriptor.standardError)
      CurrentProcess.exit(1)
    }
    CurrentProcess.exit(0)
  }

  private static func program(_ arguments: [String]) -> String {
    CurrentProcess.executablePath ?? arguments.first ?? "tern-server"
  }

  /// Replaces this process with a new run of the same program. Returns only if that fails, with the reason.
  /// - Parameters:
  ///   - standardInput: the text that this process read there, and that the new one reads again
  ///   - isDetached: this process was started by `detachIfAsked`
  static func startAnew(_ arguments: [String], standardInput: [UInt8]?, isDetached: Bool) -> String {
    if isDetached { CurrentProcess.setVariable(mark, to: "1") }
    do throws(SystemError) {
      try ChildProcess.replaceThisProcess(by: program(arguments), arguments: arguments, input: standardInput)
    } catch {
      return error.description
    }
  }
}
