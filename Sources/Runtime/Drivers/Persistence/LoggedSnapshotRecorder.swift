internal import Synchronization
internal import TernEngine
internal import TernFormats
internal import TernNode

/// Keeps `LoggedSnapshots` up to date, for the thread that saves snapshots and the one that writes the log. All calls
/// block.
///
/// A log that was just switched on does not count until its first base is complete. Until then the directory may still
/// have the log of an earlier time, which lacks the data of later snapshots.
final class LoggedSnapshotRecorder: Sendable {
  private let core: CoreAccess
  private let fileSystem: any FileSystem
  private let fileLock: Mutex<Void> = Mutex(())

  init(_ core: CoreAccess, _ fileSystem: any FileSystem) {
    self.core = core
    self.fileSystem = fileSystem
  }

  private var isLogOn: Bool { core.get(false) { $0.configuration.appendonly && $0.aof.isOn } }

  /// Call this before the snapshot of `job` replaces the present one.
  func announce(_ job: RDBJob) throws(FileSystemError) { if isLogOn { try write(next: job) } }

  func recordIfLogIsOn() { if isLogOn { record() } }

  /// Call this only if the log has the data of the present snapshot, or later ones.
  func record() {
    do throws(FileSystemError) {
      try write(next: nil)
    } catch {
      core.log(.warning, "Cannot record that the log has the data of the snapshot: \(error)")
    }
  }

  private func write(next job: RDBJob?) throws(FileSystemError) {
    let configuration: Configuration = core.get(Configuration()) { $0.configuration }
    try fileLock.withLock { _ throws(FileSystemError) in
      try LoggedSnapshots(fileSystem, configuration).record(next: job)
    }
  }
}
