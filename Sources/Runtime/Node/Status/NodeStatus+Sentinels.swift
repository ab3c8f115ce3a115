internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Describes a node's place in a group that sentinels watch, to those sentinels and to people.
extension NodeStatus {
  /// The fields of INFO that only sentinels need, without the prefix `tern_`. A field without a value is left out.
  var sentinelFields: [(String, String)] {
    let machine: QuorumMachine? = node.isWatchedMember ? node.quorum?.machine : nil
    let nodes = KnownNodes(node.watch.recentVisitors + (machine?.promise.watch?.nodes.entries ?? []))
    let fields: [(String, String?)] = [
      ("member_sets", machine?.membership.list), ("highest_epoch", machine.map { "\($0.highestKnownEpoch)" }),
      ("left_epoch", node.watch.leftEpoch.map { "\($0)" }), ("request", node.sentinelRequest?.rawValue),
      ("sentinels", node.sentinelRequest == .founding ? "\(node.watch.subscribedSentinelCount)" : nil),
      ("successor", node.watch.handover?.successor), ("nodes", nodes.description),
      ("syncs_each_write", machine != nil && node.configuration.acknowledgesDisk ? "1" : nil),
    ]
    return fields.compactMap { name, value in value.flatMap { $0.isEmpty ? nil : (name, $0) } }
  }

  /// The doctor's verdict on a member of a watched group, and then one line for each finding.
  func diagnosis(ofWatched machine: QuorumMachine) -> [String] {
    let nodes: KnownNodes = machine.promise.watch?.nodes ?? KnownNodes()
    let members: [MemberName] = machine.membership.names
    let sentinelCount: Int = node.watch.sentinelCount
    guard node.leads || node.isConnectedToPrimary else {
      return [
        node.watch.isFormerPrimary
          ? "DOWN: this node takes no writes until the sentinels have chosen a primary."
          : "UNKNOWN: this replica is not connected to a primary. Ask a sentinel.",
        "\(sentinelCount) of Tern's sentinels are connected. \(Self.wayOut)",
      ]
    }
    if node.leads, node.lacksLease(node.steadyTime) {
      let silent: String = members.filter { $0 != machine.configuration.own }.map(nodes.describe).joined(
        separator: ", ")
      return [
        "DOWN: this primary answers no write, because its replicas (\(silent)) do not confirm it.",
        "It goes on alone as soon as a majority of the sentinels agrees; \(sentinelCount) are connected. "
          + Self.wayOut,
      ]
    }
    var risks: [String] = []
    if members.count < 2 {
      risks.append("only the primary has all writes, so its failure stops the group until it returns. Start a replica")
    }
    if sentinelCount < 3 {
      risks.append("fewer than three sentinels are connected to this node. Run three, on different machines")
    }
    if !node.configuration.acknowledgesDisk {
      risks.append("a crash of all members can lose the latest writes. Set 'appendonly yes' and 'appendfsync always'")
    }
    let survived: String = members.count > 2 ? "any one node, and later of another" : "any one node"
    let safe: String = "SAFE: a failover loses no acknowledged write. The group survives the failure of \(survived)."
    let verdict: String = risks.first.map { "AT RISK: \($0)." } ?? safe
    let assurance: [String] = risks.isEmpty ? [] : ["A failover loses no acknowledged write."]
    return [verdict] + risks.dropFirst().map { "Also, \($0)." } + assurance
      + ["The members are \(members.map(nodes.describe).joined(separator: ", "))."]
  }

  static let wayOut: String =
    "If this lasts and the group has a primary elsewhere, name it with REPLICAOF. If the sentinels are gone for good, "
    + "REPLICAOF NO ONE makes this node a primary, which may lose writes."

  /// Why a plain node in a group has no quorum, as a predicate that follows "This node".
  var reasonForNoQuorum: String {
    if node.configuration.ternDurability == .async { return "has tern-durability async" }
    if node.watch.statePath == nil { return "has no directory for the state of a quorum" }
    if node.watch.scansWithForeignSentinel > 0 { return "has a sentinel that runs Redis or an earlier release of Tern" }
    if node.isReplica {
      return node.configuration.mayFollowAsMember
        ? "follows a primary without a quorum" : "has priority 0, takes writes of its own, or evicts keys itself"
    }
    return node.watch.sentinelCount == 0
      ? "is watched by none of Tern's sentinels" : "has no replica that can be a member"
  }
}
