import TernEngine
import TernNode

/// A primary of the modelled cluster, which is a real `NodeCore`, and its replica, which is the part of the primary's
/// log that it has received. A restart or a failover replays a part of that log into a new core.
final class ModelShard {
  private let time: Timeline
  private(set) var address: ServerAddress
  /// Nil while the primary is down.
  private(set) var core: NodeCore?
  /// The primary is down, and will come back without some of its writes.
  private(set) var isLosingData: Bool = false
  /// The addresses of its servers that have crashed.
  private var crashed: Set<ServerAddress> = []
  var replica: ServerAddress?
  var replicaLag: Int64 = 1
  var replicaPolicy: String = "noeviction"
  var connections: [ModelConnection] = []
  private var feed: Int = 0
  private var log: [(time: Int64, bytes: [UInt8])] = []
  /// The number of the log's entries that the replica has, whatever its lag is.
  private var confirmed: Int = 0

  init(_ time: Timeline, host: String, hasReplica: Bool) {
    self.time = time
    address = ServerAddress(host: host, port: 1)
    replica = hasReplica ? ServerAddress(host: host, port: 2) : nil
    start()
  }

  private func start() {
    let core: NodeCore = time.makeCore()
    let loader: Session = core.engine.openSession(address: "loader", localAddress: "")
    loader.gates.insert(.loader)
    for (time, bytes) in log { _ = bytes.withUnsafeBytes { core.receive(loader, $0, now: time) } }
    core.closeSession(loader, now: time.now)
    feed = core.openFeed(from: nil, now: time.now)?.id ?? 0
    self.core = core
    isLosingData = false
  }

  /// Collects the log, and sends replies and invalidations.
  func settle() {
    guard let core else { return }
    _ = (core.takeEffects(), core.engine.takeTouched())
    if case .bytes(let bytes, _, _) = core.readFeed(feed, limit: 1 << 30) { log.append((time.now, bytes)) }
    let killed: [Session] = core.engine.sessions.killed
    (core.engine.sessions.killed, core.engine.sessions.resumed) = ([], [])
    for connection in connections {
      if killed.contains(where: { $0 === connection.session }) {
        connection.endAtServer()
      } else {
        connection.sendOutput()
      }
    }
  }

  @discardableResult
  func call(_ commands: [[[UInt8]]]) -> [RESPValue] {
    defer { settle() }
    return core?.call(commands, now: time.now) ?? []
  }

  func has(_ key: [UInt8]) -> Bool {
    guard let database = core?.engine.database(0) else { return false }
    return key.withUnsafeBytes { database.peek(database.key($0))?.isExpired(at: time.now) == false }
  }

  func keys(in slot: Int? = nil) -> [[UInt8]] {
    guard let engine: Engine = core?.engine else { return [] }
    let snapshot: Snapshot = engine.takeSnapshot()
    defer { engine.release(snapshot) }
    var keys: [[UInt8]] = []
    var walk: TableWalk = TableWalk(snapshot.databases[0])
    while let entry = walk.next() {
      if slot == nil || HashSlot.of(entry.keyBytes) == slot { keys.append(Array(entry.keyBytes)) }
    }
    return keys
  }

  /// The milliseconds until the replica has everything; nil without a replica.
  var replicaDelay: Int64? {
    replica == nil ? nil : confirmed == log.count ? 0 : max(0, (log.last?.time ?? 0) + replicaLag - time.now)
  }

  func replicateAll() { confirmed = log.count }

  var hasRestarted: Bool { crashed.contains(address) }

  func forgetCrashes() { crashed = [] }

  enum Crash: CaseIterable { case failover, restart, restartWithoutTail, restartEmpty }

  /// Returns whether writes were lost.
  @discardableResult
  func crash(_ kind: Crash) -> Bool {
    for connection in connections { connection.endAtServer() }
    core = nil
    let safe: Int = max(confirmed, log.count { $0.time + replicaLag <= time.now })
    let lost: Int = kind == .restart ? 0 : kind == .restartEmpty ? log.count : log.count - safe
    time.note("\(address): \(kind), which loses \(lost) entries of the log")
    log.removeLast(lost)
    isLosingData = lost > 0
    crashed.insert(address)
    replicateAll()
    time.after(time.pick(50...600)) { [self] in
      if kind == .failover, let successor = replica.take() {
        // The former primary comes back as a replica.
        time.after(time.pick(100...2000)) { [self, address] in
          replica = address
          replicateAll()
        }
        address = successor
      }
      start()
    }
    return lost > 0
  }
}
