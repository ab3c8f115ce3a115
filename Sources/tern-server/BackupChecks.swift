import TernBackup
import TernDrivers
import TernEngine
import TernFormats
import TernNode

/// `--restore-list` and `--restore-check`. Neither changes the backup. Both return the exit status.
enum BackupChecks {
  static func list(_ arguments: [String]) -> Int32 {
    report { () throws(BackupError) in
      guard arguments.count == 1, let location = arguments.first else {
        throw BackupError("Usage: tern-server --restore-list FOLDER")
      }
      let lines: [String] = try BackupRunner(try store(at: location)).surveyPeriods().periodLines
      guard !lines.isEmpty else { throw BackupError("There is no complete backup in \(location)") }
      lines.forEach(say)
    }
  }

  static func check(_ configuration: Configuration) -> Int32 {
    report { () throws(BackupError) in
      do throws(BackupError) {
        let check: RestoreCheck = RestoreCheck(databases: configuration.databases, modules: ServerProgram.modules)
        let target: RestoreTarget = try configuration.backup.target(now: HostClock.system.wallMilliseconds())
        let outcome: BackupReader.Outcome = try BackupRunner(try store(at: configuration.backup.restore)).read(
          target, into: check, say: { say($1) })
        say("The backup can be restored. Its last change is from \(Moment.text(outcome.time)).")
      } catch {
        throw BackupError("The backup in \(configuration.backup.restore) cannot be restored: \(error)")
      }
    }
  }

  static func store(at location: String) throws(BackupError) -> any ObjectStore {
    let temporary: String = CurrentProcess.variable("TMPDIR") ?? "/tmp"
    if let remote = RcloneStore(location, PosixFileSystem(), temporaryDirectory: temporary) { return remote }
    return try FolderStore(PosixFileSystem(), typed: location, relativeTo: ".")
  }

  private static func report(_ body: () throws(BackupError) -> Void) -> Int32 {
    do throws(BackupError) {
      try body()
      return 0
    } catch {
      ProcessLog.write(Credentials.hidden(in: error.description) + "\n", to: Descriptor.standardError)
      return 1
    }
  }

  private static func say(_ line: String) { ProcessLog.write(line + "\n", to: Descriptor.standardOutput) }
}
