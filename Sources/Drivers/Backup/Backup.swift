internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernPersistence

/// The continuous backup of a node. One thread ships the log (`BackupShipper`); another writes snapshots, verifies, and removes what is old
/// (`BackupKeeper`). Both only read from the node, so a slow or failing store delays no client.
final class Backup: Sendable {
  /// This node's present run.
  struct Session: Sendable {
    let run: BackupObject.Run
    let turn: Int
    var hasSnapshot: Bool
    /// The store has the log up to here.
    var cursor: Int64
    /// Another node has begun a later run, and is still writing.
    var isSuperseded: Bool = false
  }

  let core: CoreAccess
  let store: any ObjectStore
  let session: Mutex<Session?> = Mutex(nil)
  /// Raised when the node no longer waits for the threads.
  let isAbandoned: Flag = Flag()
  /// True ends the thread after one more round.
  let keeperOrders: Mailbox<Bool> = Mailbox()
  private let shipperOrders: Mailbox<Bool> = Mailbox()
  private let endings: Mailbox<Bool> = Mailbox()

  /// How long a node that stops waits for its store.
  private static let endMilliseconds: Int64 = 5000

  init(_ core: CoreAccess, _ store: any ObjectStore) {
    self.core = core
    self.store = store
  }

  /// Returns false if the system has no more threads.
  func start(_ identity: BackupIdentity, index: AOFLogIndex?) -> Bool {
    core { $0.startBackup(now: core.now()) }
    let isShipping: Bool = BackgroundThread.run { [self] in
      let shipper: BackupShipper = BackupShipper(self, identity, index)
      repeatedly(shipperOrders, every: 100, \.shippingError, pauseMax: 5000) { isLast throws(BackupError) in
        try shipper.step(isLast: isLast)
      }
    }
    return isShipping
      && BackgroundThread.run(yields: true) { [self] in
        let keeper: BackupKeeper = BackupKeeper(self)
        repeatedly(keeperOrders, every: 500, \.upkeepError, pauseMax: 600_000) { isLast throws(BackupError) in
          try keeper.step(isLast: isLast)
        }
      }
  }

  /// Writes the rest, and ends the threads. Blocks for a few seconds at most.
  func end() {
    let deadline: Int64 = Self.steady + Self.endMilliseconds
    var isInTime: Bool = true
    for orders in [shipperOrders, keeperOrders] {
      orders.post(true)
      if endings.wait(milliseconds: max(0, deadline - Self.steady)).isEmpty { isInTime = false }
    }
    isAbandoned.raise()
    if !isInTime { core.log(.warning, "The backup's store is too slow: the last writes may not be in it") }
  }

  static var steady: Int64 { FileClock.monotonicNanoseconds() / 1_000_000 }

  /// After a failure the pauses grow. Each new reason is logged once.
  private func repeatedly(
    _ orders: Mailbox<Bool>, every period: Int64, _ report: WritableKeyPath<BackupState.Status, String?>, pauseMax: Int64,
    _ step: (_ isLast: Bool) throws(BackupError) -> Void
  ) {
    var pause: Int64 = 0
    var failure: String?
    var isLast: Bool = false
    while !isLast {
      isLast = orders.wait(milliseconds: max(period, pause)).contains(true)
      guard !isAbandoned.isUp else { break }
      let before: String? = failure
      do throws(BackupError) {
        try step(isLast)
        (failure, pause) = (nil, 0)
      } catch {
        (failure, pause) = (error.description, min(pauseMax, max(500, 2 * pause)))
      }
      guard failure != before, !isAbandoned.isUp else { continue }
      core { $0.backup.status[keyPath: report] = failure }
      if before == nil, let failure { core.log(.warning, "ALARM: the backup fails: \(failure)") }
      if failure == nil { core.log(.notice, "The backup works again") }
    }
    endings.post(true)
  }
}

/// The name under which this node's data are backed up. A node only writes to a store that is empty, has this name, or has a log that the node
/// continues. So an empty or foreign node cannot bury a backup.
struct BackupIdentity: Sendable {
  private(set) var source: String?
  private let fileSystem: any FileSystem
  /// nil for a node without persistence, whose data end with the process.
  private let path: String?

  init(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    self.fileSystem = fileSystem
    path = configuration.keepsData ? FilePaths.join(configuration.dataDirectory, ".\(configuration.dbfilename).backup") : nil
    let bytes: [UInt8]? = path.flatMap { try? fileSystem.contents(of: $0, byteCountMax: 16) }
    source = bytes.map { String(decoding: $0, as: UTF8.self) }.flatMap { $0.count == 16 && $0.allSatisfy(\.isHexDigit) ? $0 : nil }
  }

  mutating func adopt(_ new: String) throws(BackupError) {
    if let path, new != source {
      try FolderStore.fs { () throws(FileSystemError) in
        _ = try fileSystem.replaceContents(of: path, with: Array(new.utf8), temporary: path + ".tmp")
      }
    }
    source = new
  }

  static func randomName() -> String { String(UInt64.random(in: 1 << 60 ... .max), radix: 16) }
}
