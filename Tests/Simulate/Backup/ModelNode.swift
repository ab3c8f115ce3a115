import TernBackup

/// A node whose data are simply all that has ever been written to it: transactions such as `17xxx;`, and heartbeats
/// `.;`.
final class ModelNode: BackupNode {
  /// What a node's files have.
  struct Data {
    /// The data at offset 0.
    var base: [UInt8] = []
    var log: [UInt8] = []
    var replid: String
  }

  private final class Snapshot: BackupSnapshot, @unchecked Sendable {
    let mark: LogMark
    private var rest: ArraySlice<UInt8>

    init(_ bytes: [UInt8], at mark: LogMark) {
      self.mark = mark
      rest = bytes[...]
    }

    func nextPiece() -> [UInt8]? {
      defer { rest = rest.dropFirst(3000) }
      return rest.isEmpty ? nil : Array(rest.prefix(3000))
    }
  }

  unowned let world: BackupWorld
  let name: String
  var data: Data
  var former: (replid: String, end: Int64)?
  /// The log before it is gone.
  var logStart: Int64 = 0
  var committed: Int64 = 0
  /// 0 without a quorum.
  var epoch: Int64 = 0
  var isLeading = false
  var record = BackupJournal()
  var machine: BackupMachine?
  var files: Data?
  var claimsFile = ""
  var clockOffset: Int64 = 0
  var replaces = ""
  var affordsSnapshot = true
  var freeBytes = Int.max
  private(set) weak var openSnapshot: AnyObject?
  /// The folder under a volume that is not mounted yet.
  var mountPoint: ModelStore?

  init(_ name: String, in world: BackupWorld) {
    self.world = world
    self.name = name
    data = Data(replid: world.newName())
  }

  var now: Int64 { BackupWorld.beginning + world.time + clockOffset }
  var logEnd: Int64 { Int64(data.log.count) }

  func start(_ claims: BackupClaims) {
    claimsFile = claims.text
    record = BackupJournal()
    mark()
    machine = BackupMachine(self, claims: claims, seed: world.random.next(), steady: world.time, plants: world.plants)
  }

  func kill() {
    machine?.calls.close()
    machine = nil
    isLeading = false
  }

  func becomes(leading: Bool) {
    record.roleChanged(isReplica: !leading, logEnd: logEnd, committed: isLeading && epoch > 0 ? committed : nil)
    isLeading = leading
  }

  func mark() {
    _ = record.mark(logEnd, now: now, isReplica: !isLeading, hasQuorum: world.hasQuorum && !name.hasPrefix("stranger"))
  }

  /// Replaces the data, as a full sync does.
  func sync(from leader: ModelNode) {
    data = leader.data
    data.log.removeLast(Int(leader.logEnd - leader.committed))
    (logStart, committed) = (logEnd, logEnd)
    record.interrupt(isReplica: true)
  }

  // MARK: BackupNode

  func leadership() -> BackupLeadership? {
    guard isLeading else { return nil }
    if !record.hasMarks { mark() }
    var rules = world.rules
    rules.replaces = replaces
    let origin = BackupOrigin(replid: data.replid, cluster: epoch > 0 ? "c105c105c105c105" : "-")
    var turn = BackupLeadership(number: record.leadershipNumber, origin: origin, logEnd: logEnd, now: now, rules: rules)
    (turn.epoch, turn.committed, turn.formerReplid) = (epoch, committed, former?.replid ?? "")
    turn.affordsSnapshot = affordsSnapshot
    turn.freeBytes = freeBytes
    turn.steady = world.time
    return turn
  }

  func journal<Value>(_ body: (inout BackupJournal) -> Value) -> Value? { body(&record) }

  func log(_ range: Range<Int64>) -> [UInt8]? {
    range.lowerBound >= logStart && range.upperBound <= logEnd
      ? Array(data.log[Int(range.lowerBound)..<Int(range.upperBound)]) : nil
  }

  func changesNothing(_ log: [UInt8]) -> Bool {
    log.first == UInt8(ascii: ".") && log.allSatisfy { ".;".utf8.contains($0) }
  }

  func relation(to tip: BackupObject, origin: BackupOrigin) -> BackupRelation {
    let isCurrent = epoch > 0 ? origin.cluster != "-" : origin.replid == data.replid
    guard let end = isCurrent ? logEnd : former?.replid == origin.replid ? former?.end : nil else { return .unrelated }
    return tip.end > end || tip.run.epoch > epoch ? .behind : tip.end >= logStart ? .continues : .ahead
  }

  func beginSnapshot() -> (any BackupSnapshot)? {
    let snapshot = Snapshot(Array(".;".utf8) + data.base + data.log, at: LogMark(offset: logEnd, time: now))
    openSnapshot = snapshot
    return snapshot
  }
  func beginCheck() -> any RestoreSink { Restored(refusesPoison: true) }
  func store(_ claims: BackupClaims) { claimsFile = claims.text }
  func say(_ text: String, isWarning: Bool) { world.note("\(name): \(text)") }
}
