internal import TernBackup
internal import TernDrivers
internal import TernEngine
internal import TernFormats

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A store for backups that your program implements, for destinations other than a folder or an rclone remote. See
/// <doc:Backups>.
///
/// Objects have plain ASCII names without slashes, and are a few megabytes large. They never change, except that a
/// node overwrites a `.token` that it cannot remove. Calls come from several tasks, and no client waits for them. After
/// an error, or 30 seconds without an answer, the node raises an alarm and tries again. A call's task is cancelled
/// after five minutes.
public protocol BackupStore: Sendable {
  /// Returns the size in bytes of every object, by name. The result must include every object whose `write` has
  /// returned.
  func list() async throws -> [String: Int]
  /// Returns the bytes of the object called `name`.
  func read(_ name: String) async throws -> [UInt8]
  /// Stores an object durably. The object must appear completely or not at all.
  func write(_ name: String, _ bytes: [UInt8]) async throws
  /// Removes the object called `name`.
  func remove(_ name: String) async throws
}

/// Where a backup is stored: in a folder, on an rclone remote, or in a store that the program implements.
public struct BackupLocation: Sendable {
  /// A span of time within which the backup can restore the data as of any moment.
  public struct Period: Hashable, Sendable {
    /// The moments that can be restored, from a snapshot to the last change that was backed up after it.
    public let moments: ClosedRange<Date>
    /// The name of the timeline that the period belongs to. Pass it as ``Node/Configuration/Restore/timeline`` if
    /// several timelines contain the same moment.
    public let timeline: String
  }

  /// An rclone remote may contain the keys of its store.
  private let concealedPath: Concealed<String>
  var path: String { concealedPath.value }
  let store: (any ObjectStore)?

  init(path: String, store: (any ObjectStore)?) {
    concealedPath = Concealed(path)
    self.store = store
  }

  /// Returns the location of a folder, which is best kept on another disk. For a restore, the path may also name an RDB
  /// file, or a copy of a node's directory.
  public static func folder(_ path: String) -> BackupLocation { BackupLocation(path: path, store: nil) }

  /// Returns the location of an rclone remote with a path, such as `s3:my-bucket/shop`. A `crypt` remote encrypts the
  /// backup. The node starts the program `rclone`, which must be in the `PATH`. See
  /// <doc:Backups#Object-stores-and-encryption>.
  ///
  /// The remote can be defined by environment variables, or in rclone's configuration file. Under load, expect four
  /// requests a second to the store.
  ///
  /// The node starts rclone for each transfer, through `/bin/sh`, so your program may handle or ignore `SIGCHLD`. If it
  /// does, a transfer needs that shell, and variables whose names have only letters, digits and underscores. Otherwise
  /// the transfer fails. Objects pass through unencrypted temporary files that only the node's user can read. These
  /// files are in the data directory, or in `TMPDIR` for a node without persistence.
  ///
  /// rclone gets only the variables that configure a remote. So an option for another use of rclone, such as
  /// `RCLONE_EXCLUDE` or `RCLONE_DRY_RUN`, cannot hide the backup or stop its uploads. These variables are passed on:
  ///
  /// - rclone's configuration: `RCLONE_CONFIG`, `RCLONE_CONFIG_…` and `RCLONE_PASSWORD_COMMAND`
  /// - the options of a kind of remote, such as `RCLONE_S3_REGION`, unless they select old or deleted files, as
  ///   `RCLONE_S3_VERSION_AT` does
  /// - the settings of connections, such as `RCLONE_CA_CERT`, `RCLONE_HEADER`, `HTTPS_PROXY` and `SSL_CERT_FILE`
  /// - the credentials of clouds: `AWS_…`, `AZURE_…`, `GOOGLE_…`, `OS_…`, `OCI_…` and `SSH_AUTH_SOCK`
  /// - `PATH`, `HOME`, `TMPDIR` and `XDG_…`
  /// - the variables that `TERN_RCLONE_VARIABLES` names, as in `TERN_RCLONE_VARIABLES=VAULT_ADDR,RCLONE_BWLIMIT`
  public static func rclone(_ remote: String) -> BackupLocation { BackupLocation(path: "rclone:" + remote, store: nil) }

  /// Returns a location that keeps the backup in a store that your program implements.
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

  /// Returns the periods that can be restored from this location, oldest first.
  ///
  /// - Throws: ``TernError/Code/storage`` if the location's contents cannot be listed.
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
  /// The settings of a continuous backup, which consists of snapshots and the log after them. Give all members of a
  /// cluster the same settings. See <doc:Backups>.
  ///
  /// About ten seconds after the last write, the backup becomes idle. It saves one more daily snapshot, and then
  /// uploads nothing until the next write.
  ///
  /// If the backup's location was unreachable for a while, the node uploads the missing writes from its memory or its
  /// append-only file. If neither has those writes, the node uploads a new snapshot, and the backup has a gap.
  ///
  /// To verify the backup, the node loads every key from it and replays its log. If the verification fails, the node
  /// uploads a new snapshot, and does not remove any older history.
  ///
  /// Only one node writes a backup at a time, and another takes over only after that node has stopped. Without a
  /// quorum, seven seconds of silence count as a stop, and a promoted replica may take over without the last writes. A
  /// node that takes over wakes an idle writer by deleting the writer's `.token` object, so it needs the permission to
  /// delete that object.
  public struct Backup: Sendable {
    /// Where the backup is written.
    public var location: BackupLocation
    /// How far back the data can be restored, in whole seconds. Zero means no limit.
    public var keep: Duration
    /// The maximum size of the backup in bytes, or nil for no limit. Beyond this size, the oldest data are deleted.
    public var byteLimit: Int?
    /// Whether a node that starts empty restores the latest state from this backup, unless its cluster is running.
    /// This is the default. ``Node/Configuration/restore`` overrides this setting.
    public var restoresWhenEmpty: Bool

    /// Creates the settings of a backup to `location`. By default it keeps seven days, and has no size limit.
    public init(
      to location: BackupLocation, keep: Duration = .seconds(7 * 86_400), byteLimit: Int? = nil,
      restoresWhenEmpty: Bool = true
    ) {
      self.location = location
      self.keep = keep
      self.byteLimit = byteLimit
      self.restoresWhenEmpty = restoresWhenEmpty
    }
  }

  /// The settings for restoring a node's initial data from a backup. They apply only if the node has no files, and no
  /// member of its cluster has data.
  ///
  /// If a snapshot is damaged, the node uses an earlier snapshot, provided that the log continues from it. If the
  /// backup has been idle since before the requested moment, the node restores the last state. It then warns that any
  /// writes made during an outage of the store would be missing.
  public struct Restore: Sendable {
    /// The location of the backup to restore from.
    public var location: BackupLocation
    /// The moment whose data are restored, or nil for the latest state. The times in a backup come from the leader's
    /// clock.
    public var moment: Date?
    /// The timeline to restore from. It is needed only if several timelines contain the moment, and
    /// ``BackupLocation/periods()`` lists them.
    public var timeline: String?
    /// Whether the node only serves the restored data for reading. It then refuses writes, and ignores its directory,
    /// its persistence and its backup, so it can run beside the node that writes the backup. See
    /// <doc:Backups#Undo-a-mistake>.
    public var isReadOnly: Bool = false

    /// Creates settings that restore the data in `location` as of `moment`, or the latest state if `moment` is nil.
    public init(from location: BackupLocation, at moment: Date? = nil, timeline: String? = nil) {
      self.location = location
      self.moment = moment
      self.timeline = timeline
    }

    /// Returns settings that restore the data in `location` as of `moment` for reading only, with ``isReadOnly`` set.
    ///
    /// For example, to look at the data of ten minutes ago, set ``Node/Configuration/restore`` to
    /// `.readOnly(from: location, at: Date(timeIntervalSinceNow: -600))`.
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
      if !backup.restoresWhenEmpty { directives.append(("tern-restore", "")) }
    }
    if let restoreTime { directives.append(("tern-restore-to", restoreTime)) }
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
    { [backup = backup?.location, restore = restore?.location] path in
      path == Self.restoreStore ? restore?.store : path == backup?.path ? backup?.store : nil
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
