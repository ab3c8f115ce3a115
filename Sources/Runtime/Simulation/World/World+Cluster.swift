internal import TernEngine
package import TernNode
import TernQuorum
internal import TernReplication
internal import TernSentinel

/// The layout that Redis's documentation teaches: data nodes, sentinels, clients.
extension World {
  package var clients: [SimulatedClient] { processes.compactMap { $0 as? SimulatedClient } }
  package var hosts: [Int] { Array(processes.indices) }
  package var faultyHosts: [Int] {
    processes.indices.filter { !(processes[$0] is SimulatedClient || processes[$0] is UntidyClient) }
  }

  /// Starts `nodes` data nodes (the first is the primary), `sentinels`, and `clients` that count.
  package func startCluster(
    nodes: Int = 3, sentinels: Int = 3, clients: Int = 1, downAfter: Int = 1_000, clientPeriod: Int64 = 20,
    adjust: (inout Configuration) -> Void = { _ in }
  ) {
    for i in 0..<nodes {
      var configuration = Configuration()
      configuration.replDisklessSyncDelay = 0
      configuration.replTimeout = 10
      configuration.replPingReplicaPeriod = 1
      configuration.savePoints = SavePoints([.init(seconds: 1, changes: 1)])
      if i > 0 { configuration.replicaof = ReplicationSource(.init(host: World.address(0), port: 6379)) }
      adjust(&configuration)
      processes.append(SimulatedNode(self, host: processes.count, name: "node-\(i)", configuration: configuration))
    }
    for i in 0..<sentinels {
      processes.append(
        SimulatedSentinel(
          self, host: processes.count, name: "sentinel-\(i)",
          directives: [
            "sentinel monitor mymaster \(World.address(0)) 6379 \(sentinels / 2 + 1)",
            "sentinel down-after-milliseconds mymaster \(downAfter)", "sentinel failover-timeout mymaster 6000",
            "sentinel parallel-syncs mymaster 1",
          ]))
    }
    for i in 0..<clients {
      processes.append(SimulatedClient(self, host: processes.count, name: "client-\(i)", period: clientPeriod))
    }
    for process in processes { process.start() }
  }

  /// Adds clients that count; they start at once.
  package func startCounters(_ count: Int, period: Int64 = 20) {
    for i in 0..<count {
      let client = SimulatedClient(self, host: processes.count, name: "client-\(i)", period: period)
      processes.append(client)
      client.start()
    }
  }

  /// The only primary, if all other nodes are online replicas of it; nil while the cluster has not settled.
  package var settledPrimary: SimulatedNode? { soundPrimary.flatMap { obstacles(to: $0).isEmpty ? $0 : nil } }

  /// Describes processes that are down or about to end.
  package var absences: [String] {
    faultyHosts.compactMap { host in
      let process = processes[host]
      if !process.isUp { return "\(process.name) is down" }
      if (process as? SimulatedNode)?.isUnmounted == true { return "\(process.name) waits for its volume" }
      return (process as? SimulatedNode)?.isEnding == true ? "\(process.name) is ending" : nil
    }
  }

  /// The cluster has settled and is complete: a node that waits for a disk would return and change it again.
  package var isWhole: Bool { absences.isEmpty && settledPrimary != nil }

  /// The only primary, whether or not it has replicas.
  private var soundPrimary: SimulatedNode? {
    let primaries = nodes.filter { $0.isUp && $0.core?.isReplica == false }
    return primaries.count == 1 ? primaries.first : nil
  }

  /// Why the cluster does not count as settled under `primary`, in words.
  private func obstacles(to primary: SimulatedNode) -> [String] {
    guard let core = primary.core else { return ["\(primary.name) is down"] }
    let up = nodes.filter(\.isUp)
    func follows(_ replica: SimulatedNode, _ other: SimulatedNode) -> Bool {
      guard let state = replica.core?.upstream else { return false }
      return state.isConnected && state.isReplica(of: other.address, other.port)
    }
    let replicas = up.filter { follows($0, primary) }
    let members = core.quorum?.machine?.membership.names
    func isCounted(_ node: SimulatedNode) -> Bool { node.memberName.map { members?.contains($0) ?? true } ?? false }
    var obstacles: [String] = []
    // A spare node follows no primary until it gets an order. Another replica that is not a member, and has never been
    // connected to the primary, follows its last order. As with Redis, sentinels do not know it.
    for node in up where node !== primary && !follows(node, primary) {
      guard !isCounted(node), node.isMember || replicas.contains(where: { follows(node, $0) }) else {
        obstacles.append("\(node.name) does not follow \(primary.name)")
        continue
      }
    }
    let online = core.downstream.replicas.filter(\.isOnline)
    if online.count != replicas.count {
      let names = online.map { "\($0.shownAddress):\($0.listeningPort)" }
      obstacles.append(
        "\(primary.name) has \(online.count) online replicas (\(names.joined(separator: " "))) of \(replicas.count)")
    }
    for sentinel in sentinels where sentinel.isUp {
      guard let group = sentinel.core?.groups.first, let address = sentinel.primaryAddress else {
        obstacles.append("\(sentinel.name) monitors nothing")
        continue
      }
      if address.host != primary.address { obstacles.append("\(sentinel.name) takes \(address.host) for the primary") }
      if group.replicas.count < replicas.count {
        obstacles.append("\(sentinel.name) knows \(group.replicas.count) replicas of \(replicas.count)")
      }
      if group.sentinels.count < sentinels.count - 1 {
        obstacles.append("\(sentinel.name) knows \(group.sentinels.count) other sentinels of \(sentinels.count - 1)")
      }
      if group.isFailoverInProgress { obstacles.append("\(sentinel.name) is in a failover (\(group.failoverState))") }
    }
    return obstacles
  }

  /// Describes why the cluster has not converged; empty if it has. Call this some time after all faults have ended.
  package func divergences() -> [String] {
    guard let primary = settledPrimary, let core = primary.core else {
      let roles = nodes.map { node in
        "\(node.name): " + (node.core.map { $0.isReplica ? "replica (\($0.upstream.stateName))" : "primary" } ?? "down")
      }
      let views = sentinels.map { "\($0.name) -> \($0.primaryAddress.map { $0.host } ?? "?")" }
      let reasons = soundPrimary.map { obstacles(to: $0) } ?? []
      return ["no settled primary: " + (roles + views).joined(separator: ", ")] + reasons
    }
    var problems: [String] = []
    let digest = primary.digest
    for node in nodes where node.isUp {
      guard let other = node.core else { continue }
      if let name = node.memberName, core.quorum?.machine?.membership.names.contains(name) == false,
        !other.upstream.isReplica(of: primary.address, primary.port)
      {
        continue
      }
      // A leader's beats are always on their way.
      let lag = core.engine.log.endOffset - other.engine.log.endOffset
      let isBehind = node.isMember || primary.isMember ? lag < 0 || lag > 1_000 : lag != 0
      if isBehind {
        let refusal = other.quorum?.refusals.latest.map { ", \($0)" } ?? ""
        problems.append(
          "\(node.name) is at offset \(other.engine.log.endOffset), the primary at \(core.engine.log.endOffset); "
            + "its link: \(other.upstream.stateName)\(refusal)")
      } else if node.digest != digest {
        problems.append("\(node.name) differs from the primary")
      }
      if other.history.replid != core.history.replid {
        problems.append("\(node.name) has replication id \(other.history.replid)")
      }
    }
    return problems
  }
}
