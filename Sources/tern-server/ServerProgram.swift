import TernDocuments
import TernDrivers
import TernEngine
import TernFormats
import TernNode
import TernQueryEngine

/// `tern-server`: a replacement for redis-server and redis-sentinel, with their arguments, output and exit codes.
enum ServerProgram {
  static let version = TernVersion.current
  static let compatibleVersion = CompatibleVersion.redis
  static var product: String { "Tern \(version)" }
  /// Those of the data node. A sentinel has none.
  static let modules: NodeModules = NodeModules([{ JSONCommands.all }, { SearchCommands.make() }])

  /// - Parameter arguments: the program's name first
  static func run(_ arguments: [String]) -> Never {
    for position in SecretArguments.positions(in: arguments) { CurrentProcess.hideArgument(at: position) }
    if let tool: String = arguments.dropFirst().first, tool == "--import" || tool == "--export" {
      CurrentProcess.exit(Transfers.run(isImport: tool == "--import", Array(arguments.dropFirst(2))))
    }
    var environment = ConfigurationFiles.environment(product: product, modules: modules)
    let readStandardInput = environment.readStandardInput
    environment.readStandardInput = { isSentinel throws(ConfigurationReason) in
      // Otherwise a server that waits for input from a terminal would seem to hang.
      ProcessLog(path: "").log(.warning, isSentinel ? .sentinel : .child, "Reading config from stdin")
      return try readStandardInput(isSentinel)
    }
    let launch: LaunchArguments
    do throws(ConfigurationError) {
      launch = try LaunchArguments(arguments, environment: environment)
    } catch {
      refuse(error)
    }
    switch launch.mode {
    case .server, .sentinel:
      let supervisor = Supervisor(launch.configuration.supervised)
      // A supervisor monitors the process that it started, so a supervised server must not detach.
      if supervisor.kind == .none { Daemon.detachIfAsked(launch, arguments) }
      let run = ServerRun(launch, environment, supervisor, arguments)
      if launch.mode == .sentinel { run.runSentinel() } else { run.run() }
    case .version:
      ProcessLog.write(
        "Tern server v=\(compatibleVersion) sha=00000000:0 malloc=tern bits=\(Int.bitWidth) build=\(version) "
          + "(Tern \(version), compatible with Redis \(compatibleVersion))\n", to: Descriptor.standardOutput)
      CurrentProcess.exit(0)
    case .help:
      ProcessLog.write(usage, to: Descriptor.standardError)
      CurrentProcess.exit(1)
    case .checkSystem:
      ProcessLog.write(
        "[tern] nothing to check: no fork, no overcommit, no huge pages\n", to: Descriptor.standardOutput)
      CurrentProcess.exit(0)
    case .testMemory:
      ProcessLog.write(
        "tern-server has no memory test. Use a tool such as memtest86 instead.\n", to: Descriptor.standardError)
      CurrentProcess.exit(1)
    case .checkRDB(let arguments): CurrentProcess.exit(FileChecks.rdb(arguments))
    case .checkAOF(let arguments): CurrentProcess.exit(FileChecks.aof(arguments))
    case .examine(let question, let arguments): CurrentProcess.exit(Examination.run(question, arguments))
    case .listRestorable(let arguments): CurrentProcess.exit(BackupChecks.list(arguments))
    case .checkRestore: CurrentProcess.exit(BackupChecks.check(launch.configuration))
    }
  }

  private static func refuse(_ error: ConfigurationError) -> Never {
    switch error.report {
    case .fatal, .usage: ProcessLog.write(error.description + directoryAdvice(for: error), to: Descriptor.standardError)
    case .log: ProcessLog(path: "").log(.warning, .child, error.description)
    }
    CurrentProcess.exit(1)
  }

  /// A line with the remedy for a `dir` that cannot be entered; empty for other errors.
  private static func directoryAdvice(for error: ConfigurationError) -> String {
    guard case .fatal(let line?, let reason) = error.report else { return "" }
    guard let words: [[UInt8]] = QuotedArguments.split(line.text), words.count == 2 else { return "" }
    guard String(decoding: words[0], as: UTF8.self).lowercased() == "dir" else { return "" }
    let advice = DirectoryAdvice(setting: Configuration().directorySetting)
    let path: String = String(decoding: words[1], as: UTF8.self)
    let isForbidden: Bool = reason == SystemError(Errno.access).description
    return (isForbidden ? advice.whenForbidden(path) : advice.whenMissing) + ".\n"
  }

  private static let usage = """
    Usage: tern-server [FILE] [--DIRECTIVE VALUE]... [-]

    A server for Redis clients. It reads the configuration and the data files of redis-server.

    Start a server:
      tern-server                                   on port 6379, with a synced log in this directory
      tern-server --save ''                         in memory only
      tern-server --port 6380 --dir /var/lib/tern   every directive of redis.conf is an option
      tern-server redis.conf --loglevel verbose     options override the file
      tern-server --port 6381 --replicaof 127.0.0.1 6380
      echo 'maxmemory 128mb' | tern-server -        - reads directives from standard input
      tern-server --console 8080                    with a web page; the log has its link

    Start a sentinel, which replaces a primary that fails:
      tern-server sentinel.conf --sentinel

    Back up continuously, and restore into an empty directory:
      tern-server --tern-backup-dir /mnt/backup     a folder, or rclone:REMOTE:PATH
      tern-server --restore /mnt/backup [--restore-to 2026-12-26T10:00:00Z]
      tern-server --restore-list /mnt/backup        the moments that can be restored
      tern-server --restore-check /mnt/backup       tries a restore, in little memory
      tern-server --port 6380 --restore /mnt/backup --restore-to '10m ago' --restore-read-only

    Run a cluster, with the same command on every machine:
      tern-server --tern-join NAME --requirepass SECRET
      tern-server --doctor HOST[:PORT]              says whether it is safe; the password is in REDISCLI_AUTH
      tern-server --ready HOST[:PORT]               for probes: fails while that instance catches up
      tern-server --ready-strict HOST[:PORT]        also fails while it waits for other instances to start
      tern-server --alive HOST[:PORT]               fails only if the process hangs

    Move the records of a Swift program, as CSV or JSON lines (--import alone lists the options):
      tern-server --import user users.csv --to HOST[:PORT]
      tern-server --export user users.jsonl --from HOST[:PORT]
      tern-server --export user - --id 7 --restore /mnt/backup --restore-to '10m ago'

    Check files, also those of redis-server:
      tern-server --check-rdb dump.rdb
      tern-server --check-aof [--fix | --truncate-to-timestamp SECONDS] appendonlydir/appendonly.aof.manifest

    Other options:
      -v, --version    the version, and the version of Redis that it is compatible with
      -h, --help       this text
      --check-system   accepted for scripts that use it; does nothing

    Then try: redis-cli -p 6379 ping
    A link to this program with the name redis-server, redis-sentinel, redis-check-rdb or redis-check-aof behaves \
    like that program.

    """
}
