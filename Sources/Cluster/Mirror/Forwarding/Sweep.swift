internal import TernEngine
internal import TernNode
internal import TernSharding

/// Finds keys in the target that were removed here without the target being told.
final class Sweep: @unchecked Sendable {
  private let context: MirrorContext
  private let ledger: MirrorLedger
  private let servers: TargetServers
  /// Servers that are being scanned.
  private var scans: Int = 0
  private var hasFailed: Bool = false
  /// A Redis Cluster is scanned twice: a key may move from a server that is scanned later to one that was scanned
  /// before.
  private var passesLeft: Int = 0
  /// An effect before this offset may create a key whose former value is still in the target, so it must not be
  /// forwarded.
  private(set) var certainFrom: Int64 = 0

  init(_ context: MirrorContext, _ ledger: MirrorLedger, _ servers: TargetServers) {
    self.context = context
    self.ledger = ledger
    self.servers = servers
  }

  /// A sweep counts as a pending write until it has succeeded.
  var isPending: Bool { passesLeft > 0 }

  func request() {
    if !isPending { _ = ledger.open(in: .fullCopy) }
    certainFrom = .max
    passesLeft = context.isRedisCluster ? 2 : 1
    // A scan that is under way has begun too early.
    hasFailed = true
  }

  func startIfPending() {
    guard isPending, scans == 0, servers.areConnected else { return }
    hasFailed = false
    scans = context.primaries.count
    for pipeline in servers.connectAll() {
      pipeline.ask([Array("INFO".utf8), Array("keyspace".utf8)]) { [self] reply in
        guard reply?.isError == false, let text = reply?.text else { return endScan(hasFailed: true) }
        scan(pipeline, InfoText(text).databases[...], cursor: "0")
      }
    }
  }

  private func scan(_ pipeline: Pipeline, _ databases: ArraySlice<Int>, cursor: String) {
    guard let database = databases.first else { return endScan(hasFailed: false) }
    pipeline.ask(["SCAN", cursor, "COUNT", "1000"].map { Array($0.utf8) }, in: database) { [self] reply in
      guard let parts = reply?.elements, parts.count == 2, let next = parts[0].text else {
        return endScan(hasFailed: true)
      }
      let keys: [MirrorKey] = (parts[1].elements ?? []).compactMap(\.bytes).map { MirrorKey($0, database: database) }
      let isSwept: Bool = context.withWanted(keys) { i, _, _, wanted in
        if wanted?.exists == false { ledger.doubt(keys[i], .fullCopy) }
      }
      guard isSwept else { return endScan(hasFailed: true) }
      scan(pipeline, next == "0" ? databases.dropFirst() : databases, cursor: next)
    }
  }

  /// Only a whole sweep counts; otherwise the next tick begins another.
  private func endScan(hasFailed: Bool) {
    if hasFailed { self.hasFailed = true }
    scans -= 1
    guard scans == 0, !self.hasFailed else { return }
    passesLeft -= 1
    guard passesLeft == 0 else { return }
    certainFrom = context.withCore { $0.engine.log.endOffset }
    ledger.settle(.fullCopy)
  }
}
