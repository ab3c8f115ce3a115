internal import TernEngine
internal import TernNode
internal import TernSharding

/// Finds keys in the target that were removed here without the target being told.
final class Sweep: @unchecked Sendable {
  private let context: MirrorContext
  private let ledger: MirrorLedger
  private let servers: TargetServers
  /// A sweep counts as a pending write of this generation until it has succeeded.
  private var generation: Int?
  /// Servers that are being scanned.
  private var scans: Int = 0
  private var hasFailed: Bool = false

  init(_ context: MirrorContext, _ ledger: MirrorLedger, _ servers: TargetServers) {
    self.context = context
    self.ledger = ledger
    self.servers = servers
  }

  var isPending: Bool { generation != nil }

  func request() { generation = generation ?? ledger.open() }

  func startIfPending() {
    guard isPending, scans == 0, servers.areConnected else { return }
    hasFailed = false
    scans = context.primaries.count
    for server in context.primaries { scan(servers.pipeline(to: server), cursor: "0") }
  }

  private func scan(_ pipeline: Pipeline, cursor: String) {
    pipeline.ask(["SCAN", cursor, "COUNT", "1000"].map { Array($0.utf8) }, in: 0) { [self] reply in
      guard let parts = reply?.elements, parts.count == 2, let next = parts[0].text else {
        hasFailed = true
        return endScan()
      }
      let keys: [MirrorKey] = (parts[1].elements ?? []).compactMap(\.bytes).filter { $0 != Checkpoint.key }.map { MirrorKey($0) }
      for key in context.withCore({ core in keys.filter { $0.entry(in: core) == nil } }) { ledger.doubt(key) }
      if next == "0" { endScan() } else { scan(pipeline, cursor: next) }
    }
  }

  /// Only a whole sweep counts; otherwise the next tick begins another.
  private func endScan() {
    scans -= 1
    if scans == 0, !hasFailed, let generation = generation.take() { ledger.settle(generation) }
  }
}
