internal import TernEngine
internal import TernNode
internal import TernSharding

/// The state that all phases of a mirror share: the node, the connections to the target, and the status that INFO
/// shows.
final class MirrorContext: @unchecked Sendable {
  let environment: any MirrorEnvironment
  let limits: MirrorLimits
  let pool: ServerPool
  var status: MirrorStatus = MirrorStatus()
  private(set) var targetKeys: TargetKeys = TargetKeys()
  /// Whether the mirror writes records into their buckets. If false, records are copied like any other key, and the
  /// first client moves them into their buckets.
  var putsRecordsInBuckets: Bool = true
  var knownServers: KnownServers = KnownServers()
  /// The `maxmemory_policy` of each server.
  private var policies: [ServerAddress: String] = [:]
  private var notedAt: Int64 = 0
  private var loggedProblem: String?
  private var nextLog: Int64 = 0
  private var copyBegan: Int64?

  init(_ environment: any MirrorEnvironment, _ targets: [ServerAddress], _ limits: MirrorLimits) {
    self.environment = environment
    self.limits = limits
    pool = ServerPool(environment.network, targets)
    status.target = targets.map(\.description).joined(separator: " ")
  }

  /// Monotonic, in nanoseconds.
  var now: Int64 { pool.network.monotonicNanoseconds }
  var wallMilliseconds: Int64 { environment.wallMilliseconds }
  var isRedisCluster: Bool { pool.map?.isRedisCluster == true }
  var primaries: [ServerAddress] { pool.map?.shards.map(\.primary) ?? [] }
  var replicas: [ServerAddress] { pool.map?.shards.flatMap(\.replicas) ?? [] }

  func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value { try environment.withCore(body) }

  func select(_ database: Int) -> [[String]] { isRedisCluster ? [] : [["SELECT", "\(database)"]] }

  /// Looks for collections that the program has declared. Returns whether records belong elsewhere than before.
  @discardableResult
  func reviewCollections() -> Bool {
    let former: String = targetKeys.signature
    targetKeys =
      putsRecordsInBuckets ? withCore { TargetKeys($0.engine, isRedisCluster: isRedisCluster) } : TargetKeys()
    return targetKeys.signature != former
  }

  func log(_ level: LogLevel, _ text: String) { environment.log(level, "Mirror to \(status.target): \(text)") }

  /// Why clients could not come back after a switch.
  var returnObstacle: String? {
    status.forbidden.first { $0.hasPrefix("CLIENT") }.map {
      "the target forbids \($0), so after a switch only RETURN FORCE leads back"
    }
  }

  /// Every policy but one evicts, at least locks and other keys that expire. A limit of 0 is no excuse: it may be set
  /// at any time.
  func notePolicy(of server: ServerAddress, in facts: InfoText) {
    policies[server] = facts["maxmemory_policy"] ?? policies[server]
    status.obstacles = (primaries + replicas).compactMap { server in
      guard let policy: String = policies[server], policy != "noeviction" else { return nil }
      return "\(server) evicts keys when it is full: its maxmemory-policy is \(policy) instead of noeviction"
    }
  }

  /// Something is wrong, but the mirror continues.
  func note(_ problem: String) {
    status.problem = problem
    notedAt = now
  }

  func forgetOldProblem() { if now - notedAt > 3_000_000_000 { status.problem = nil } }

  /// Hands the status to the node.
  func publish() {
    let now: Int64 = self.now
    copyBegan = status.phase == .copying ? copyBegan ?? now : nil
    status.secondsLeft = copyBegan.map {
      Int(
        Double(now - $0) / 1e9 / Double(max(1, status.keysCopied))
          * Double(max(0, status.keysTotal - status.keysCopied)))
    }
    withCore { core in
      core.program.isTargetUnsharded = pool.map.map { !$0.isRedisCluster }
      core.mirror = status
    }
    // The time limit keeps problems that alternate with each other from filling the log.
    guard let problem = status.problem, problem != loggedProblem, now >= nextLog else { return }
    log(.warning, problem)
    loggedProblem = problem
    nextLog = now + 5_000_000_000
  }
}

extension InfoText {
  /// The databases that have keys, in ascending order.
  var databases: [Int] {
    Set(fields.compactMap { $0.name.hasPrefix("db") ? Int($0.name.dropFirst(2)) : nil }).filter {
      (0..<(1 << 20)).contains($0)
    }.sorted()
  }

  /// The sum over lines such as `db0:keys=3,expires=0,avg_ttl=0`. Whatever a server claims, it does not overflow.
  var keyCount: Int {
    databases.reduce(0) { $0 + max(0, min(Int(Self.parts(self["db\($1)"] ?? "")["keys"] ?? "") ?? 0, 1 << 30)) }
  }
}

/// Calls its body after this number of steps, or at once if that is 0. The body takes the first problem that a step has
/// named.
final class Countdown: @unchecked Sendable {
  private var left: Int
  private var problem: String?
  private let body: @Sendable (String?) -> Void

  init(_ count: Int, _ body: @escaping @Sendable (String?) -> Void) {
    left = count
    self.body = body
    if count == 0 { body(nil) }
  }

  func step(problem: String? = nil) {
    self.problem = self.problem ?? problem
    left -= 1
    if left == 0 { body(self.problem) }
  }
}
