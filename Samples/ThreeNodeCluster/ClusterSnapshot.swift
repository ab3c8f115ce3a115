import SampleSupport
import TernWire

/// The status of all six members at (about) the same time.
struct ClusterSnapshot: Sendable {
  struct Row<Status: Sendable>: Sendable {
    var member: ClusterLayout.Member
    var pid: Int32?
    var answer: Result<Status, RedisClientError>
    var status: Status? { try? answer.get() }
  }

  var redis: [Row<RedisStatus>] = []
  var sentinels: [Row<SentinelStatus>] = []

  /// The master that all three sentinels name; nil when they differ, or when one does not answer.
  var agreedMaster: ServerAddress? {
    let named = Set(sentinels.map { $0.status?.master })
    return named.count == 1 ? named.first ?? nil : nil
  }

  /// The data server that reports itself as master, if there is exactly one.
  var master: Row<RedisStatus>? {
    let masters = redis.filter { $0.status?.role == "master" }
    return masters.count == 1 ? masters.first : nil
  }

  /// Why the cluster is not complete yet, or nil if it is. A complete cluster has one master that all members agree on,
  /// two connected replicas that have finished loading and syncing, and three sentinels that know all of them.
  var missing: String? {
    for row in redis {
      if case .failure(let error) = row.answer { return "\(row.member.name): \(error)" }
      if row.status?.isLoading == true { return "\(row.member.name) is still loading its data" }
    }
    for row in sentinels {
      switch row.answer {
      case .failure(let error): return "\(row.member.name): \(error)"
      case .success(let status):
        if status.flags != ["master"] {
          return "\(row.member.name) sees the master as \(status.flags.sorted().joined(separator: ","))"
        }
        if status.replicaCount != redis.count - 1 { return "\(row.member.name) knows \(status.replicaCount) replicas" }
        if status.otherSentinelCount != sentinels.count - 1 {
          return "\(row.member.name) knows \(status.otherSentinelCount) other sentinels"
        }
      }
    }
    guard let agreed = agreedMaster else {
      return "the sentinels name different masters: "
        + sentinels.map { "\($0.member.name) \($0.status?.master.description ?? "none")" }.joined(separator: ", ")
    }
    let masters = redis.filter { $0.status?.role == "master" }
    guard masters.count == 1, let master = masters.first, let status = master.status else {
      return "\(masters.count) servers report that they are the master"
        + (masters.isEmpty ? "" : ": " + masters.map(\.member.name).joined(separator: ", "))
    }
    guard master.member.port == agreed.port else {
      return "the sentinels name \(agreed), but the master is \(master.member.name)"
    }
    for row in redis where row.member != master.member {
      guard let replica = row.status else { continue }
      if replica.masterPort != agreed.port {
        // Sentinels redirect a replica that has missed a failover only after their failover-timeout.
        let port: Int = replica.masterPort ?? 0
        return "\(row.member.name) follows \(port), not \(agreed.port), for up to --failover-timeout"
      }
      if !replica.masterLinkIsUp || replica.syncInProgress {
        return "\(row.member.name) is not yet in sync with its master"
      }
      guard status.replicas.contains(where: { $0.port == row.member.port && $0.state == "online" }) else {
        return "the master does not list \(row.member.name) as online"
      }
    }
    return nil
  }

  /// The master that a majority of the sentinels name.
  private var electedMaster: ServerAddress? {
    let named: [ServerAddress] = sentinels.compactMap { $0.status?.master }
    return named.first { master in named.count(where: { $0 == master }) >= ClusterLayout.quorum }
  }

  /// Describes the member's role if it agrees with the sentinels' majority, whatever the other members do; else nil.
  func settledRole(of member: ClusterLayout.Member) -> String? {
    guard let elected: ServerAddress = electedMaster else { return nil }
    let masterName: String = redis.first { $0.member.port == elected.port }?.member.name ?? elected.description
    if member.kind == .sentinel {
      let named: ServerAddress? = sentinels.first { $0.member == member }?.status?.master
      return named == elected ? "a sentinel, and names \(masterName) as the master" : nil
    }
    guard let status: RedisStatus = redis.first(where: { $0.member == member })?.status, !status.isLoading else {
      return nil
    }
    if member.port == elected.port { return status.role == "master" ? "the master" : nil }
    let isInSync: Bool = status.masterLinkIsUp && !status.syncInProgress
    return isInSync && status.masterPort == elected.port ? "a replica of \(masterName)" : nil
  }

  /// All three data servers are at the same offset of the stream.
  var offsetsAreEqual: Bool { Set(redis.map { $0.status?.offset }).count == 1 && redis.allSatisfy { $0.status != nil } }

  /// The bytes of the stream that `row` has not acknowledged to the master; nil if unknown.
  func lag(of row: Row<RedisStatus>) -> Int64? {
    guard let master = master?.status, let replica = master.replicas.first(where: { $0.port == row.member.port }) else {
      return nil
    }
    return max(0, master.offset - replica.offset)
  }
}
