internal import TernEngine
internal import TernNode
internal import TernQuorum

/// A group of nodes that replicate, and the sentinels that monitor them, as far as one of them knows.
struct Cluster: Sendable {
  enum Role: String { case primary, replica, unknown }
  enum Condition: String { case up, down, connecting, syncing, loading }

  struct Node: Sendable {
    var address: String
    var role = Role.unknown
    var condition = Condition.up
    var isSelf = false
    var offset: Int64?
    /// Bytes that it has not received or acknowledged.
    var lag: Int64?
    /// Seconds since its last sign of life.
    var delay: Double?
    var epoch: Int64?
    /// Why it does not serve as it should.
    var waiting: String?
    /// The address of its own console.
    var page: String?
    /// Whether it is a member of the quorum of a group that sentinels watch. nil in any other cluster.
    var isMember: Bool?
  }

  struct Sentinel: Sendable {
    var address: String
    var isUp = true
    var isSelf = false
    var epoch: Int64?
  }

  var name: String?
  /// `async`, `quorum`, or `auto` for a quorum whose members follow the primary's replicas.
  var durability = "async"
  var epoch: Int64?
  var waiting: String?
  var nodes: [Node] = []
  var sentinels: [Sentinel] = []

  func json(_ failovers: [Journal.Failover]) -> JSON {
    [
      "name": JSON(name), "durability": .string(durability), "epoch": JSON(epoch), "waiting": JSON(waiting),
      "nodes": .array(nodes.map(\.json)), "sentinels": .array(sentinels.map(\.json)),
      "failovers": .array(failovers.map(\.json)),
    ]
  }
}

extension Cluster.Node {
  var json: JSON {
    [
      "address": .string(address), "role": .string(role.rawValue), "state": .string(condition.rawValue),
      "isSelf": .bool(isSelf),
      "offset": JSON(offset), "lag": JSON(lag), "delay": delay.map { .double($0) } ?? .null, "epoch": JSON(epoch),
      "waiting": JSON(waiting),
      "page": JSON(page), "isMember": isMember.map { .bool($0) } ?? .null,
    ]
  }
}

extension Cluster.Sentinel {
  var json: JSON {
    ["address": .string(address), "state": isUp ? "up" : "down", "isSelf": .bool(isSelf), "epoch": JSON(epoch)]
  }
}

// MARK: what a node knows

extension Cluster {
  /// - Parameters:
  ///   - own: the node's address
  ///   - greetings: the latest message of each sentinel
  init(node info: InfoText, own: String, greetings: [Greeting], now: Int64) {
    let isPrimary = info["role"] == "master"
    var ownNode = Node(
      address: own, role: isPrimary ? .primary : .replica, isSelf: true, epoch: info.integer("tern_epoch"))
    ownNode.offset = info.integer(isPrimary ? "master_repl_offset" : "slave_repl_offset")
    ownNode.waiting = info["tern_refusal"] ?? info["tern_cluster_wait"]
    if info["loading"] == "1" { ownNode.condition = .loading }
    // A node with `auto` has a state only while it has a quorum.
    durability = info["tern_state"] == nil ? "async" : info["tern_durability"] ?? "async"
    epoch = ownNode.epoch
    waiting = ownNode.waiting

    if isPrimary {
      nodes = [ownNode]
      for field in info.section("replication") where field.name.isReplicaField {
        nodes.append(Node(replica: InfoText.parts(field.value), primaryOffset: ownNode.offset))
      }
    } else {
      let isLinked = info["master_link_status"] == "up"
      if ownNode.condition == .up, !isLinked {
        ownNode.condition = info["master_sync_in_progress"] == "1" ? .syncing : .connecting
      }
      if let host = info["master_host"], let port = info["master_port"], port != "0" {
        var primary = Node(address: "\(host):\(port)", role: .primary, condition: isLinked ? .up : .down)
        primary.delay = info.number("master_last_io_seconds_ago").flatMap { $0 < 0 ? nil : $0 }
        nodes.append(primary)
      }
      nodes.append(ownNode)
    }
    let ownName: String? = info["tern_member"]
    let names: [String] = info["tern_members"]?.split(separator: ",").map(String.init) ?? []
    let known: KnownNodes = KnownNodes(text: info["tern_nodes"] ?? "")
    let listed: [String] = names.filter { $0 != ownName }.compactMap {
      durability == "auto" ? known.address(of: $0)?.description : $0
    }
    for other in listed.map({ Node(address: $0, condition: isPrimary ? .down : .up) }) {
      if !nodes.contains(where: { $0.address == other.address }) { nodes.append(other) }
    }
    for i in nodes.indices where durability == "auto" {
      nodes[i].isMember = nodes[i].isSelf ? names.contains(ownName ?? "") : listed.contains(nodes[i].address)
    }
    for greeting in greetings {
      name = name ?? greeting.group
      if epoch == nil { epoch = greeting.epoch }
      sentinels.append(Sentinel(address: greeting.address, isUp: now - greeting.time < 8000, epoch: greeting.epoch))
    }
  }

  /// The hello message of a sentinel.
  struct Greeting: Sendable {
    var address: String
    var group: String
    var epoch: Int64
    var time: Int64
  }
}

extension Cluster.Node {
  /// The missing bytes. nil if an offset is unknown or invalid: replicas report any number.
  fileprivate static func lag(_ offset: Int64?, of end: Int64?) -> Int64? {
    guard let offset, let end, offset >= 0, end >= 0 else { return nil }
    return max(0, end - offset)
  }

  /// `ip=127.0.0.1,port=6380,state=online,offset=42,lag=0`
  fileprivate init(replica fields: [String: String], primaryOffset: Int64?) {
    self.init(address: "\(fields["ip"] ?? "?"):\(fields["port"] ?? "?")", role: .replica)
    condition = fields["state"] == "online" ? .up : .syncing
    offset = fields["offset"].flatMap { Int64($0) }
    if condition == .up { lag = Self.lag(offset, of: primaryOffset) }
    delay = fields["lag"].flatMap { Double($0) }
  }
}

// MARK: what the members tell each other

extension Cluster {
  /// Replaces the nodes with the instances of a cluster whose members elect. A follower's INFO names only its leader.
  ///
  /// - Parameter ownName: the id of this member
  mutating func show(_ members: [ClusterReport.Member], ownName: String?) {
    let end: Int64? = members.first { $0.role == .leader }?.offset
    let leads: Bool = members.contains { $0.role == .leader && $0.name == ownName }
    nodes = members.map { member in
      let isSelf: Bool = member.name == ownName
      let address: String = member.address?.bracketed ?? member.name
      let known: Node? = nodes.first {
        isSelf ? $0.isSelf : !$0.isSelf && [address, member.address?.description].contains($0.address)
      }
      var node: Node = known ?? Node(address: address, isSelf: isSelf)
      node.address = address
      node.role = member.role == .leader ? .primary : .replica
      node.waiting = node.waiting ?? member.problem.map { "It \($0)." }
      if member.offset == nil {
        node.condition = .down
      } else if node.condition != .syncing, node.condition != .loading {
        node.condition = member.isUp ? .up : .connecting
      }
      // The leader's own figures are more recent than the statuses.
      guard !leads || node.offset == nil else { return node }
      // The leader's status may be older than those of its followers.
      node.offset = node.role == .primary ? members.filter(\.isUp).compactMap(\.offset).max() ?? end : member.offset
      node.lag = node.role == .replica && node.condition == .up ? Node.lag(member.offset, of: end) : nil
      return node
    }
  }
}

// MARK: what a sentinel knows

extension Cluster {
  /// Entries of SENTINEL MASTERS, REPLICAS and SENTINELS.
  typealias Report = [String: String]

  /// - Parameters:
  ///   - ownSentinel: the address of the sentinel that was asked
  ///   - info: the figures of the node in its process, if there is one. They are more recent.
  ///   - consoles: where the nodes' consoles listen, by run id
  init(
    master: Report, replicas: [Report], sentinels others: [Report], ownSentinel: String, info: InfoText?,
    consoles: [String: ServerAddress]
  ) {
    name = master["name"]
    epoch = Self.epoch(master)
    durability = master["tern-durability"].map { ["quorum", "auto"].contains($0) ? $0 : "async" } ?? "async"
    waiting = master["failover-refusal"]
    let runID = info?["run_id"]
    var primary = Node(report: master, role: .primary, runID: runID)
    // The replicas' offsets. The sentinel does not report the primary's own.
    let offsets = replicas.compactMap { $0["slave-repl-offset"].flatMap { Int64($0) } }
    primary.offset = offsets.max()
    nodes = [primary]
    for report in replicas {
      var replica = Node(report: report, role: .replica, runID: runID)
      replica.offset = report["slave-repl-offset"].flatMap { Int64($0) }
      if replica.condition == .up { replica.lag = Node.lag(replica.offset, of: primary.offset) }
      nodes.append(replica)
    }
    for (i, report) in ([master] + replicas).enumerated() {
      nodes[i].page = report["runid"].flatMap { consoles[$0] }?.page(onHostOf: nodes[i].address)
    }
    let members: [String] =
      (master["tern-members"] ?? "").split(separator: " ").compactMap { ServerAddress(String($0))?.bracketed }
    for i in nodes.indices where durability == "auto" { nodes[i].isMember = members.contains(nodes[i].address) }
    if let info { refine(with: info) }
    sentinels = [Sentinel(address: ownSentinel, isSelf: true, epoch: epoch)]
    for report in others {
      let flags = report["flags"] ?? ""
      sentinels.append(
        Sentinel(
          address: Self.address(report), isUp: !flags.contains("s_down") && !flags.contains("disconnected"),
          epoch: Self.epoch(report)))
    }
  }

  static func address(_ report: Report) -> String {
    let host = report["ip"] ?? "?"
    return "\(host.contains(":") ? "[\(host)]" : host):\(report["port"] ?? "?")"
  }

  fileprivate static func epoch(_ report: Report) -> Int64? {
    (report["tern-epoch"] ?? report["config-epoch"] ?? report["voted-leader-epoch"]).flatMap { Int64($0) }
  }

  /// Uses what the node in this process knows first hand: its own position, and those of its replicas.
  private mutating func refine(with info: InfoText) {
    guard let own = nodes.firstIndex(where: \.isSelf) else { return }
    let isPrimary = info["role"] == "master"
    nodes[own].role = isPrimary ? .primary : .replica
    nodes[own].offset = info.integer(isPrimary ? "master_repl_offset" : "slave_repl_offset")
    nodes[own].waiting = info["tern_refusal"] ?? info["tern_cluster_wait"]
    nodes[own].delay = 0
    if info["loading"] == "1" {
      nodes[own].condition = .loading
    } else if !isPrimary {
      let isLinked = info["master_link_status"] == "up"
      nodes[own].condition = isLinked ? .up : info["master_sync_in_progress"] == "1" ? .syncing : .connecting
    } else {
      nodes[own].condition = .up
    }
    if let wait = nodes[own].waiting, waiting == nil { waiting = wait }
    guard isPrimary else { return }
    for field in info.section("replication") where field.name.isReplicaField {
      let replica = Node(replica: InfoText.parts(field.value), primaryOffset: nodes[own].offset)
      guard let i = nodes.firstIndex(where: { $0.address == replica.address && !$0.isSelf }) else { continue }
      (nodes[i].offset, nodes[i].lag, nodes[i].delay, nodes[i].condition) = (
        replica.offset, replica.lag, replica.delay, replica.condition
      )
    }
  }
}

extension Cluster.Node {
  fileprivate init(report: Cluster.Report, role: Cluster.Role, runID: String?) {
    self.init(address: Cluster.address(report), role: role)
    isSelf = runID != nil && report["runid"] == runID
    let flags = report["flags"] ?? ""
    if flags.contains("s_down") || flags.contains("disconnected") {
      condition = .down
    } else if role == .replica, report["master-link-status"] != "ok" {
      condition = .connecting
    }
    delay = report["last-ok-ping-reply"].flatMap { Double($0) }.map { $0 / 1000 }
    epoch = Cluster.epoch(report)
    waiting = report["tern-refusal"]
  }
}

extension ServerAddress {
  /// The console's address for a browser; nil if it serves only its own machine, which is another one.
  func page(onHostOf address: String) -> String? {
    let node = ConsoleSite.hostName(address)
    let host = isLoopback || host == "0.0.0.0" || host == "::" ? node : host
    guard !isLoopback || ServerAddress.isLoopback(node) else { return nil }
    return "http://\(ServerAddress(host: host, port: port).bracketed)/"
  }
}
