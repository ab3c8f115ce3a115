internal import TernBackup
internal import TernEngine
internal import TernFormats
internal import TernNode

/// The thread that steps a node's `BackupMachine`.
final class Backup: Sendable {
  private let core: CoreAccess
  private let runner: BackupRunner
  private let isStopping: Flag = Flag()
  private let ending: Mailbox<Bool> = Mailbox()

  /// How long a node that stops waits for its store.
  private static let endMilliseconds: Int64 = 5000

  init(_ core: CoreAccess, _ store: any ObjectStore) {
    self.core = core
    runner = BackupRunner(store)
  }

  /// Returns false if the system has no more threads.
  func start(_ claims: BackupClaims, _ file: BackupClaimsFile, index: AOFLogIndex?) -> Bool {
    core { $0.startBackup(restorePoint: claims.restorePoint, clock: core.now) }
    return BackgroundThread.run { [self] in
      let machine: BackupMachine = BackupMachine(
        HostedBackupNode(core, file, index), claims: claims, seed: UInt64.random(in: 0 ... .max),
        steady: FileClock.monotonicMilliseconds)
      var deadline: Int64 = .max
      while machine.calls.steady < deadline {
        if deadline == .max, isStopping.isUp {
          deadline = machine.calls.steady + Self.endMilliseconds
          machine.stop()
        }
        machine.step()
        if machine.hasStopped { break }
        runner.serve(machine.calls, yields: true)
      }
      if machine.owesWrites { core.log(.warning, "The last writes may not be in the backup") }
      machine.calls.close()
      ending.post(true)
    }
  }

  /// Writes the rest, and ends the thread. Blocks for a few seconds at most.
  func end() {
    isStopping.raise()
    runner.wake()
    _ = ending.wait(milliseconds: Self.endMilliseconds + 1000)
  }
}

/// Where a node keeps its `BackupClaims`.
struct BackupClaimsFile: Sendable {
  private let fileSystem: any FileSystem
  /// nil for a node without persistence, whose data end with the process.
  let path: String?

  init(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    self.fileSystem = fileSystem
    path =
      configuration.keepsData ? FilePaths.join(configuration.dataDirectory, ".\(configuration.dbfilename).backup") : nil
  }

  func read() -> BackupClaims {
    BackupClaims(
      text: String(decoding: path.flatMap { try? fileSystem.contents(of: $0, byteCountMax: 4096) } ?? [], as: UTF8.self)
    )
  }

  func write(_ claims: BackupClaims) throws(BackupError) {
    guard let path, claims != read() else { return }
    try FolderStore.fs { () throws(FileSystemError) in
      _ = try fileSystem.replaceContents(of: path, with: Array(claims.text.utf8), temporary: path + ".tmp")
    }
  }
}
