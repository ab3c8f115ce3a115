package import TernBackup
internal import TernEngine
internal import TernFormats
package import TernNode

/// Tries whether a backup can be restored: it loads every key and runs every command in a scratch node. Whenever that
/// has grown too large, it goes on with an empty one. From then on, a command may fail for want of its key, which would
/// not stop a restore either.
package final class RestoreCheck: RestoreSink, @unchecked Sendable {
  /// One thread at a time uses it.
  private final class Scratch: @unchecked Sendable {
    let node: NodeCore
    let session: Session

    init(_ configuration: Configuration, _ modules: NodeModules) {
      let now: Int64 = HostClock.system.wallMilliseconds()
      node = NodeCore(
        configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)),
        modules: modules.renewed(),
        random: SystemRandomNumberGenerator(), now: now, monotonicNanoseconds: { FileClock.monotonicNanoseconds() })
      node.beginLoading(totalBytes: 0, now: now)
      session = node.openLoader()
    }

    deinit { node.closeLoader(session) }
  }

  private let modules: NodeModules
  private let keepsKeys: Bool
  private var configuration: Configuration = Configuration()
  private var parser: AOFParser = AOFParser()
  private var scratch: Scratch?
  /// While the snapshot is being read.
  private var keys: LoadingKeys?
  private var snapshotDatabase: Int = 0

  private static var usedBytesMax: Int { ProcessUsage.budget.restoreCheckBytesMax }

  /// - Parameter keepsKeys: never empties the node, so that an export can read it
  package init(databases: Int, modules: NodeModules, keepsKeys: Bool = false) {
    self.keepsKeys = keepsKeys
    self.modules = modules
    configuration.savePoints = SavePoints([])
    configuration.databases = databases
  }

  deinit { keys?.discard() }

  package func begin() {
    parser = AOFParser(rdbOptions: .init(stringBytesMax: Engine.valueBytesMax))
    configuration.propagationErrorBehavior = .panic
    renew(isInSnapshot: true)
  }

  package func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError) {
    bytes.withUnsafeBytes { parser.append($0) }
    do {
      while let event = try parser.next() {
        switch event {
        case .rdb(let event): try load(event)
        case .command(let command): try run(command)
        case .transaction(let commands): for command in commands { try run(command) }
        case .keys, .timestamp, .annotation: break
        }
      }
    } catch {
      let reason: String? = (error as? AOFParser.Malformed)?.reason ?? (error as? LoadingKeys.Failure)?.reason
      throw BackupError("\(object.name): \(reason ?? "\(error)")")
    }
  }

  package func finish() throws(BackupError) {
    guard keys == nil, (try? parser.finish()) == .complete else {
      throw BackupError("the snapshot or the log is incomplete")
    }
    if !keepsKeys { scratch = nil }
  }

  /// Database 0 after `finish`. It is valid as long as this object.
  var keptKeys: KeyTree? {
    guard let engine: Engine = scratch?.node.engine else { return nil }
    let snapshot: Snapshot = engine.takeSnapshot()
    // Nothing writes any more.
    defer { engine.release(snapshot) }
    return snapshot.databases.first
  }

  private func load(_ event: RDBEvent) throws(LoadingKeys.Failure) {
    try keys?.take(event, offset: 0)
    switch event {
    case .selectDB(let index): snapshotDatabase = index
    case .end: keys.take()?.finish()
    case .key(let key) where key.isLast && isFull:
      renew(isInSnapshot: true)
      try keys?.take(.selectDB(snapshotDatabase), offset: 0)
    default: break
    }
  }

  private func run(_ command: [[UInt8]]) throws(BackupError) {
    guard let scratch else { return }
    if let reason = scratch.node.load(command, scratch.session, file: "of the backup") { throw BackupError(reason) }
    _ = scratch.node.takeEffects()
    guard isFull else { return }
    renew(isInSnapshot: false)
    self.scratch?.session.databaseIndex = scratch.session.databaseIndex
  }

  private var isFull: Bool {
    guard !keepsKeys, scratch?.node.engine.usedBytes ?? 0 > Self.usedBytesMax else { return false }
    configuration.propagationErrorBehavior = .ignore
    return true
  }

  private func renew(isInSnapshot: Bool) {
    keys.take()?.discard()
    let new: Scratch = Scratch(configuration, modules)
    scratch = new
    let access: CoreAccess = CoreAccess({ $0(new.node) }, log: { _, _ in }, clock: .system, now: nil)
    if isInSnapshot { keys = LoadingKeys(access, .logBase, byteCount: 1 << 20) }
  }
}
