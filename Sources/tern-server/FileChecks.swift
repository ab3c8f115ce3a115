import TernDrivers
import TernEngine
import TernFormats
import TernNode

/// redis-check-rdb and redis-check-aof: check whether a file can be loaded. Both return the exit status.
enum FileChecks {
  private static var modules: [Module] { ServerProgram.modules.nodeCommands.modules }

  static func rdb(_ arguments: [String]) -> Int32 {
    guard arguments.count == 1, let path = arguments.first else {
      ProcessLog.write("Usage: redis-check-rdb <rdb-file-name>\n", to: Descriptor.standardError)
      return 1
    }
    var check = RDBCheck(modules: modules, now: HostClock.system.wallMilliseconds()) { say($0) }
    return check.check(PosixFileSystem(), path: path) ? 0 : 1
  }

  static func aof(_ arguments: [String]) -> Int32 {
    var repair = AOFCheck.Repair.none
    var path: String?
    switch arguments.first {
    case "--fix":
      repair = .fix
      if arguments.count == 2 { path = arguments[1] }
    case "--truncate-to-timestamp":
      guard arguments.count == 3, let timestamp = Int64(arguments[1]) else { break }
      repair = .truncate(timestamp: timestamp)
      path = arguments[2]
    default:
      if arguments.count == 1 { path = arguments[0] }
      // Redis accepts the option after the file, too.
      if arguments.count == 2, arguments[1] == "--fix" {
        repair = .fix
        path = arguments[0]
      }
    }
    guard let path else {
      say("Usage: redis-check-aof [--fix|--truncate-to-timestamp $timestamp] <file.manifest|file.aof>")
      return 1
    }
    let check = AOFCheck(
      PosixFileSystem(), repair: repair, modules: modules, now: HostClock.system.wallMilliseconds(), confirm: confirm
    ) {
      say($0)
    }
    return check.check(path) ? 0 : 1
  }

  private static func confirm(_ question: String) -> Bool {
    ProcessLog.write(question, to: Descriptor.standardOutput)
    let answer: UInt8? = try? Descriptor.read(Descriptor.standardInput, atMost: 1).first
    return answer == UInt8(ascii: "y") || answer == UInt8(ascii: "Y")
  }

  private static func say(_ line: String) { ProcessLog.write(line + "\n", to: Descriptor.standardOutput) }
}
