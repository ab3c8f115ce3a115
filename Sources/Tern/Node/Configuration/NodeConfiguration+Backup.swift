internal import TernBackup
internal import TernDrivers
internal import TernEngine
internal import TernFormats

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A place for backups that is neither a folder nor a remote of rclone. See <doc:Backups>.
///
/// Objects have plain ASCII names without slashes, are a few megabytes large, and never change. Calls come from several
/// tasks, and no client waits for them. After an error, or 30 seconds without an answer, the node raises an alarm and
/// tries again. A call's task is cancelled after five minutes.
public protocol BackupStore: Sendable {
  /// The sizes of all objects in bytes, by name. It must include every object whose `write` has returned.
  func list() async throws -> [String: Int]
  /// The bytes of an object.
  func read(_ name: String) async throws -> [UInt8]
  /// Stores an object durably. It must appear whole or not at all.
  func write(_ name: String, _ bytes: [UInt8]) async throws
  /// Removes an object.
  func remove(_ name: String) async throws
}

/// Where a backup is.
public struct BackupLocation: Sendable {
  /// A time in which every moment can be restored.
  public struct Period: Hashable, Sendable {
    /// From a snapshot to the last change after it.
    public let moments: ClosedRange<Date>
    /// For ``Node/Configuration/Restore/timeline``.
    public let timeline: String
  }

  let path: String
  let store: (any ObjectStore)?

  /// A folder, best on another disk. For a restore it may also be an RDB file, or a copy of a node's directory.
  public static func folder(_ path: String) -> BackupLocation { BackupLocation(path: path, store: nil) }

  /// A remote of rclone with a path, such as `s3:my-bucket/shop`. A `crypt` remote encrypts the backup. The node starts
  /// the program `rclone`, which must be in the `PATH`. See <doc:Backups#Object-stores-and-encryption>.
  public static func rclone(_ remote: String) -> BackupLocation { BackupLocation(path: "rclone:" + remote, store: nil) }

  /// A store that the program implements.
  public static func store(_ store: some BackupStore) -> BackupLocation {
    BackupLocation(path: "store:program", store: BlockingStore(store: store))
  }

  private var objectStore: any ObjectStore {
    if let store { return store }
    if let remote = RcloneStore(
      path, PosixFileSystem(), temporaryDirectory: RcloneStore.sharedTemporaryDirectory ?? ".")
    {
      return remote
    }
    return FolderStore(PosixFileSystem(), path)
  }

  /// The periods that can be restored, oldest first.
  ///
  /// - Throws: ``TernError/Code/storage`` if the place cannot be listed.
  public func periods() async throws -> [Period] {
    let catalog: BackupCatalog = try await withCheckedThrowingContinuation { continuation in
      let isRunning: Bool = BackgroundThread.run {
        do throws(BackupError) {
          continuation.resume(returning: try BackupRunner(objectStore).surveyPeriods())
        } catch {
          continuation.resume(throwing: TernError(.storage, error.description))
        }
      }
      if !isRunning { continuation.resume(throwing: TernError(.storage, "the system has no more threads")) }
    }
    func date(_ milliseconds: Int64) -> Date { Date(timeIntervalSince1970: Double(milliseconds) / 1000) }
    return catalog.timelines.flatMap { timeline in
      timeline.periods.map { Period(moments: date($0.lowerBound)...date($0.upperBound), timeline: timeline.name) }
    }
  }
}

extension Node.Configuration {
  /// A continuous backup: snapshots and the log since then. Give all members of a cluster the same one. See
  /// <doc:Backups>.
  public struct Backup: Sendable {
    /// Where it is written.
    public var location: BackupLocation
    /// Every moment of this time can be restored. In whole seconds; zero is no limit.
    public var keep: Duration
    /// Beyond this many bytes the oldest moments are given up; nil: no limit.
    public var byteLimit: Int?
    /// Whether an empty node restores the latest state from here, unless its cluster is alive.
    /// ``Node/Configuration/restore`` overrides it.
    public var restoresWhenEmpty: Bool

    /// A backup to `location`.
    public init(
      to location: BackupLocation, keep: Duration = .seconds(7 * 86_400), byteLimit: Int? = nil,
      restoresWhenEmpty: Bool = false
    ) {
      self.location = location
      self.keep = keep
      self.byteLimit = byteLimit
      self.restoresWhenEmpty = restoresWhenEmpty
    }
  }

  /// Data to start from. They are only used if the node has no files, and no member of its cluster has data.
  public struct Restore: Sendable {
    /// Where they are.
    public var location: BackupLocation
    /// nil: the latest state.
    public var moment: Date?
    /// Needed only if several timelines contain the moment: ``BackupLocation/periods()``.
    public var timeline: String?
    /// Whether the node only shows that state. It then refuses writes, and ignores its directory, its persistence and
    /// its backup, so it can run beside the node that writes the backup. See <doc:Backups#Undo-a-mistake>.
    public var isReadOnly: Bool = false

    /// The state of `location` at `moment`.
    public init(from location: BackupLocation, at moment: Date? = nil, timeline: String? = nil) {
      self.location = location
      self.moment = moment
      self.timeline = timeline
    }

    /// The state of `location` at `moment`, with ``isReadOnly`` set.
    public static func readOnly(from location: BackupLocation, at moment: Date? = nil, timeline: String? = nil)
      -> Restore
    {
      var restore: Restore = Restore(from: location, at: moment, timeline: timeline)
      restore.isReadOnly = true
      return restore
    }
  }

  private static let restoreStore: String = "store:restore"

  /// Directives with their values.
  var backupDirectives: [(name: String, value: String)] {
    var directives: [(name: String, value: String)] = []
    if let backup {
      directives += [
        ("tern-backup-dir", backup.location.path),
        (
          "tern-backup-keep",
          "\(backup.keep > .zero ? max(1, backup.keep.components.seconds) : backup.keep.components.seconds)"
        ),
        ("tern-backup-size", "\(backup.byteLimit ?? 0)"),
      ]
      if backup.restoresWhenEmpty { directives.append(("tern-restore", backup.location.path)) }
    }
    guard let restore else { return directives }
    directives.append(("tern-restore", restore.location.store == nil ? restore.location.path : Self.restoreStore))
    if let moment = restore.moment {
      directives.append(
        (
          "tern-restore-to",
          Int64(exactly: (moment.timeIntervalSince1970 * 1000 + 0.001).rounded(.down)).map(Moment.text) ?? "not a date"
        ))
    }
    if let timeline = restore.timeline { directives.append(("tern-restore-timeline", timeline)) }
    if restore.isReadOnly { directives.append(("tern-restore-read-only", "yes")) }
    return directives
  }

  var storeFinder: StoreFinder {
    { [backup = backup?.location, restore = restore?.location] place in
      place == Self.restoreStore ? restore?.store : place == backup?.path ? backup?.store : nil
    }
  }
}

/// Lets the backup's own threads wait for a program's store.
private struct BlockingStore: ObjectStore {
  let store: any BackupStore

  func list() throws(BackupError) -> [String: Int] { try wait("list the backup") { try await store.list() } }
  func read(_ name: String) throws(BackupError) -> [UInt8] { try wait("read \(name)") { try await store.read(name) } }
  func write(_ name: String, _ bytes: [UInt8]) throws(BackupError) {
    try wait("write \(name)") { try await store.write(name, bytes) }
  }
  func remove(_ name: String) throws(BackupError) {
    try removeIfPresent(name) { () throws(BackupError) in try wait("remove \(name)") { try await store.remove(name) } }
  }

  private func wait<Value: Sendable>(_ action: String, _ body: @escaping @Sendable () async throws -> Value)
    throws(BackupError) -> Value
  {
    let result: Result<Value, BackupError>? = WaitingExecutor.wait(milliseconds: 300_000) {
      do { return .success(try await body()) } catch { return .failure(BackupError("Can't \(action): \(error)")) }
    }
    return try (result ?? .failure(BackupError("Can't \(action): the store does not answer"))).get()
  }
}
