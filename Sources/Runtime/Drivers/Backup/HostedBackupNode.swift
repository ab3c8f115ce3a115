internal import TernBackup
internal import TernEngine
internal import TernFormats
internal import TernNode

/// A running node, as its backup sees it.
final class HostedBackupNode: BackupNode {
  private let core: CoreAccess
  private let claimsFile: BackupClaimsFile
  private let index: AOFLogIndex?

  init(_ core: CoreAccess, _ claimsFile: BackupClaimsFile, _ index: AOFLogIndex?) {
    self.core = core
    self.claimsFile = claimsFile
    self.index = index
  }

  func leadership() -> BackupLeadership? {
    core.get(nil) { (node: NodeCore) -> BackupLeadership? in
      // Both clocks are read under the lock. Otherwise the wait for a long script would look like a step of the wall
      // clock.
      let steady: Int64 = FileClock.monotonicMilliseconds
      var leadership: BackupLeadership? = node.backupLeadership(now: core.now())
      leadership?.steady = steady
      return leadership
    }
  }

  func journal<Value>(_ body: (inout BackupJournal) -> Value) -> Value? { core.get(nil) { .some(body(&$0.backup)) } }
  func relation(to tip: BackupObject, origin: BackupOrigin) -> BackupRelation {
    core.get(.unrelated) { BackupView($0).relation(to: tip, origin) }
  }
  func store(_ claims: BackupClaims) throws(BackupError) {
    journal { $0.restorePoint = claims.restorePoint }
    try claimsFile.write(claims)
  }

  func say(_ text: String, isWarning: Bool) { core.log(isWarning ? .warning : .notice, text) }

  /// Reads a range of the log from memory, one megabyte for each hold of the node's lock, or from the append-only file.
  func log(_ range: Range<Int64>) -> [UInt8]? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(range.count)
    while bytes.count < range.count {
      let (offset, before): (Int64, Int) = (range.lowerBound + Int64(bytes.count), bytes.count)
      let limit: Int = min(1 << 20, range.count - bytes.count)
      core { $0.engine.log.withBytes(from: offset, limit: limit) { bytes.append(contentsOf: $0) } }
      if bytes.count == before { bytes += (try? index?.read(from: offset, limit: limit)) ?? [] }
      guard bytes.count > before else { return nil }
    }
    return bytes
  }

  func changesNothing(_ log: [UInt8]) -> Bool {
    guard log.count < 64 << 10 else { return false }
    var parser: AOFParser = AOFParser()
    parser.append(log)
    while let event = try? parser.next() {
      guard case .command(let words) = event,
        let name = words.first.map({ String(decoding: $0, as: UTF8.self).uppercased() }),
        ["PUBLISH", "PING", "SELECT", "REPLCONF"].contains(name),
        words.dropFirst().first != Array(UserChange.channel.utf8)
      else { return false }
    }
    return parser.validByteCount == log.count
  }

  func beginSnapshot() -> (any BackupSnapshot)? {
    let begun: (job: RDBJob, version: String)? = core.get(nil) { node in
      guard node.backupLeadership(now: core.now()) != nil else { return nil }
      return (node.beginBackupSnapshot(now: core.now()), node.process.identity.compatibleVersion)
    }
    return begun.map { EncodedSnapshot($0.job, version: $0.version, core) }
  }

  func beginCheck() -> any RestoreSink {
    let (databases, modules): (Int, NodeModules) = core.get((16, NodeModules())) {
      ($0.configuration.databases, $0.modules)
    }
    return RestoreCheck(databases: databases, modules: modules)
  }
}

/// One thread at a time uses it.
private final class EncodedSnapshot: BackupSnapshot, @unchecked Sendable {
  let mark: LogMark
  private let core: CoreAccess
  private let snapshot: Snapshot
  private var encoder: RDBEncoder?

  /// Writing or verifying a piece needs several copies of it.
  private static var pieceBytes: Int { ProcessUsage.budget.backupPieceBytes }

  init(_ job: RDBJob, version: String, _ core: CoreAccess) {
    self.core = core
    snapshot = job.snapshot
    mark = LogMark(offset: job.snapshot.logOffset, time: job.snapshot.time)
    encoder = RDBEncoder(job, version: version, isWrapped: true)
  }

  deinit {
    encoder = nil
    core { [snapshot] in $0.engine.release(snapshot) }
  }

  func nextPiece() -> [UInt8]? {
    var bytes: [UInt8] = []
    while encoder?.isFinished == false, bytes.count < Self.pieceBytes {
      encoder?.next(atLeast: 256 << 10) { bytes.append(contentsOf: $0) }
    }
    return bytes.isEmpty ? nil : bytes
  }
}
