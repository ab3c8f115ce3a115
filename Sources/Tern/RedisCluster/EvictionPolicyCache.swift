internal import Logging
internal import Synchronization
internal import TernEngine
internal import TernSharding

/// Knows which keys the servers may remove when their memory is full.
///
/// It asks INFO, since managed services forbid CONFIG. The policy counts even without a `maxmemory`, which may be set
/// at any time.
final class EvictionPolicyCache: Sendable {
  enum Policy: Comparable {
    case keepsKeys
    /// Keys with a lifetime may go early.
    case evictsExpiring
    case evictsAny
  }

  private struct State {
    var policy: Policy = .keepsKeys
    var nextCheck: Duration?
    var warning: String?
  }

  /// An operator may change the policy while the program runs.
  private static let interval: Duration = .seconds(60)

  private let state: Mutex<State> = Mutex(State())
  private let warn: @Sendable (String) -> Void

  init(warn: (@Sendable (String) -> Void)?) { self.warn = warn ?? { Logger(label: "tern").warning("\($0)") } }

  /// The worst policy of all shards. One caller a minute asks the servers.
  func policy(of cluster: RedisClusterKeyspace) async -> Policy {
    let now: Duration = cluster.uptime
    let known: Policy? = state.withLock { state in
      if let next: Duration = state.nextCheck, now < next { return state.policy }
      state.nextCheck = now + Self.interval
      return nil
    }
    if let known { return known }
    let names: [String?] = await Self.policyNames(of: cluster)
    let worst: String? = names.compactMap { $0 }.max { Self.policy(named: $0) < Self.policy(named: $1) }
    let found: Policy = worst.map(Self.policy(named:)) ?? .keepsKeys
    let warning: String? = found == .keepsKeys ? nil : worst.map(Self.warning(about:))
    let (policy, isNew): (Policy, Bool) = state.withLock { state in
      // A server that has not answered may still evict.
      state.policy = names.contains(nil) ? max(found, state.policy) : found
      return (state.policy, exchange(&state.warning, with: warning) != warning)
    }
    if isNew, let warning { warn(warning) }
    return policy
  }

  private static func policy(named name: String) -> Policy {
    name == "noeviction" ? .keepsKeys : name.hasPrefix("volatile-") ? .evictsExpiring : .evictsAny
  }

  private static func warning(about name: String) -> String {
    let loss: String =
      policy(named: name) == .evictsAny ? "records, jobs and locks" : "locks, and records that have a lifetime"
    return "The Redis Cluster has 'maxmemory-policy \(name)', so a full server removes \(loss). Set it to noeviction."
  }

  /// nil for a shard that does not tell.
  private static func policyNames(of cluster: RedisClusterKeyspace) async -> [String?] {
    guard case .success(let map) = await cluster.refresh() else { return [nil] }
    let end: Duration = cluster.deadline(after: .seconds(2))
    let names: [String?]? = try? await Array(map.shards.indices).concurrentMap { shard -> String? in
      let batch = ForwardedBatch([KeyspaceRequest("INFO").word("memory")], cluster.table)
      let text: String? = try? await cluster.perform(batch, at: .shard(shard), until: end).first?.get().string
      return text.flatMap { InfoText($0)["maxmemory_policy"] }
    }
    return names ?? [nil]
  }
}
