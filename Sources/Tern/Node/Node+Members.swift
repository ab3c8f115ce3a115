internal import TernDrivers
internal import TernEngine
package import TernNode
internal import TernQuorum

extension Node {
  /// One instance of the cluster, as this node sees it.
  public struct Member: Hashable, Sendable {
    /// The member's id. It is stored in the member's directory, so the member's address may change. A copy of a running
    /// member's directory gets a new id.
    public let id: String
    /// The member's latest known address, or nil if none is known.
    public let endpoint: Configuration.Endpoint?
    /// The member's availability zone, as set by ``Configuration/Cluster/zone``, or nil if it has none.
    public let zone: String?
    /// Whether the member is the cluster's leader.
    public let isLeader: Bool
    /// Whether the member counts towards the quorum. A member that does not count is a stand-by, is catching up, or
    /// never votes.
    public let isVoter: Bool
    /// Whether the member is currently working, as the leader or as a follower.
    public let isUp: Bool
  }

  /// The state of the cluster in plain words, as `tern-server --doctor` prints it.
  public struct Health: Hashable, Sendable {
    /// How many more voters may fail before writes stop; nil if they have stopped, or if this instance cannot know. It
    /// is 0 while the doctor reports a danger to the data, such as members whose data differ.
    public let tolerance: Int?
    /// Whether this instance has caught up, for a readiness probe. A single node is not ready while its disk refuses
    /// writes.
    ///
    /// An instance that has started empty is ready only inside a working cluster, once all voters work and can reach
    /// it. So a deploy never goes on to discard the last copy of the data. An instance that has started with its data
    /// is also ready while it waits for the others to start, because some platforms start the second instance only
    /// after the first is ready.
    ///
    /// An instance that is cut off or has lost the majority becomes unready within about two seconds. The failure of
    /// one of three voters does not make the other two unready.
    ///
    /// While a long script or closure runs, readiness stays as it was before, for as long as ``Node/isAlive`` is true.
    public let isReady: Bool
    /// Whether this instance is ready inside a working cluster. Unlike ``isReady``, it is also false while an instance
    /// with data waits for the others. Use it to wait for the end of a restart of the whole cluster.
    public let isStrictlyReady: Bool
    /// The report as lines of text: the overall result first, and then one line for each finding.
    public let lines: [String]
    /// The bytes that the data may take: `maxmemory`, or else the limit that the node has derived from the size of its
    /// memory. It is nil without a limit, and while the state is unknown. See <doc:Sizing>.
    public let memoryLimit: Int?
  }

  /// The instances of the cluster as this node sees them, voters first. The array is empty unless the node is in a
  /// cluster with a quorum.
  ///
  /// - Throws: ``TernError/Code/reentrant``, ``TernError/Code/notRunning``.
  public var members: [Member] {
    get throws(TernError) { try enterCoreTyped(refuses: false) { Member.all(of: $0) } }
  }

  /// The state of the cluster as this node sees it, for probes and dashboards.
  ///
  /// The property does not wait for a long script or closure. It returns the state from just before the script or
  /// closure began. On the first call, or once ``isAlive`` has become false, a node that is busy in this way counts as
  /// not ready.
  ///
  /// The result is `SAFE` only if acknowledged writes survive the loss of all processes. A single node judges its disk,
  /// its memory and its backup.
  ///
  /// Each instance of a cluster checks the following without writing anything:
  ///
  /// - A new connection to each voter, every five seconds. The check fails if a password, a right, a certificate or a
  ///   firewall would keep the instance from following that voter.
  /// - Its directory. The check fails if the directory, the file of election promises or the log's manifest is gone, or
  ///   if the disk is read-only, full or unresponsive.
  /// - Its limits if it became the leader. The check fails if `min-replicas-to-write` would stop writes, or if
  ///   `maxmemory` would refuse writes or evict keys that the present leader keeps.
  /// - The memory of its machine or container. The check fails if the data take more than 75 % of it, or the process
  ///   more than 90 %.
  /// - Its collections. The check fails if the instance cannot read a record, a final version, or a version that
  ///   another instance stores. It also fails if the instance lacks a type with references that another instance has.
  ///
  /// Each instance checks its own copy of the records. If there are more than 1000 records, the report does not wait
  /// for this check. It says that the check is still running, and gives the findings of the last complete check, with
  /// their age.
  ///
  /// The report also lists these findings, which do not change the overall result:
  ///
  /// - A failing backup. It appears on the same line as the overall result.
  /// - Settings that differ between instances and matter after a failover: limits, timeouts, persistence,
  ///   notifications, modules, the users' rights, and whether there is a backup or a mirror. The passwords of your
  ///   clients are not compared.
  /// - Voters and stand-bys that lack a collection or command that another instance has. This is normal during some
  ///   deploys.
  /// - An id counter that is lower than the highest id in its collection.
  ///
  /// - Throws: ``TernError/Code/reentrant``, ``TernError/Code/notRunning``.
  public var health: Health {
    get throws(TernError) {
      try check(HostThread.current)
      return healthProbe.value(of: host) ?? .busy
    }
  }

  /// Whether the node is responsive, for a liveness probe. It is false if the node has been unresponsive for five
  /// seconds. Reading it never waits, and does not depend on other instances.
  public var isAlive: Bool { host.effects.ticker.isAlive }
}

extension Node.Member {
  fileprivate static func all(of core: NodeCore) -> [Node.Member] {
    (core.clusterReport?.members ?? []).map {
      Node.Member(
        id: $0.name, endpoint: $0.address.map { .init(host: $0.host, port: $0.port) },
        zone: $0.zone.isEmpty ? nil : $0.zone,
        isLeader: $0.role == .leader, isVoter: $0.role == .leader || $0.role == .voter, isUp: $0.isUp)
    }
  }
}

extension Node.Health {
  fileprivate static let busy: Node.Health = Node.Health(
    tolerance: nil, isReady: false, isStrictlyReady: false,
    lines: ["UNKNOWN: this node is busy with a long script or closure."], memoryLimit: nil)

  package init(of core: NodeCore) {
    self.init(
      tolerance: core.clusterReport?.tolerance, isReady: core.status.unreadiness == nil,
      isStrictlyReady: core.status.unreadiness(isStrict: true) == nil, lines: core.status.diagnosis,
      memoryLimit: core.memoryLimit.bytes > 0 ? core.memoryLimit.bytes : nil)
  }
}

/// Manual changes to the cluster. They are rarely needed, since the leader replaces missing voters itself.
extension Node {
  /// Makes a follower a voter. Another voter becomes a stand-by if there would otherwise be too many voters.
  ///
  /// - Parameter member: the follower's id, or its address as `host:port`.
  /// - Throws: ``TernError/Code/refused`` with the reason, or the errors of a command.
  public func addMember(_ member: String) async throws {
    try await order(.add(member.lowercased()), ["MEMBERS", "ADD", member])
  }

  /// Removes a member from the voters. If the member is the leader, it hands over its leadership first. If the instance
  /// is still running, it does not become a voter again until it restarts.
  ///
  /// - Throws: the errors of ``addMember(_:)``.
  public func removeMember(_ member: String) async throws {
    try await order(.remove(member.lowercased()), ["MEMBERS", "REMOVE", member])
  }

  /// Makes another voter the leader, without losing a write.
  ///
  /// - Parameter member: the voter that is to lead, or nil for any voter that is up to date.
  /// - Throws: the errors of ``addMember(_:)``.
  public func handOver(to member: String? = nil) async throws {
    try await order(.handOver(to: member?.lowercased()), ["HANDOVER"] + (member.map { [$0] } ?? []))
  }

  private func order(_ order: ClusterOrder, _ words: [String]) async throws {
    func outcome(_ failure: String?) throws(TernError) -> LeaderAttempt<Void> {
      guard let failure else { return .done(()) }
      if failure.hasPrefix("UNCERTAIN") { throw TernError(.outcomeUnknown, failure) }
      guard NotLeading.isSaid(by: failure) else { throw TernError(.refused, failure) }
      return .again(failure)
    }
    try await keyspace.askLeader(of: self, since: uptime) { timeLeft in
      let failure: FirstOutcome<String?> = FirstOutcome()
      try await whenUnlocked(until: clock.after(timeLeft)) {
        try enterCoreTyped(refuses: false) {
          $0.perform(order, now: host.clock.wallMilliseconds()) { failure.finish($0) }
        }
      }
      return try await withTaskCancellationHandler {
        try outcome(await withCheckedContinuation { failure.resume($0) })
      } onCancel: {
        failure.finish("UNCERTAIN the task was cancelled; the change may or may not be made")
      }
    } there: { leader, timeLeft in
      let request: ForwardedCommands = ForwardedCommands(RESPCommand.encode(words: ["TERN"] + words), count: 1)
      switch await PendingCall.forward(
        request, leader, from: self, withinMilliseconds: max(1, timeLeft.wholeMilliseconds))
      {
      case .success(let replies): return try outcome(replies.first { $0.isError }?.text)
      case .failure(.notSent(let reason)): return .again(reason)
      case .failure(.refused(let line)): return try outcome(line)
      case .failure(.lost(let reason)):
        return try outcome("UNCERTAIN \(reason); the change may or may not have been made")
      }
    }
  }
}

extension Node {
  /// Returns a few sentences that say which data ``recoverAlone()`` would keep, and which it may lose. Changes nothing.
  ///
  /// - Throws: ``TernError/Code/refused`` if this node is not a member of a quorum, if it leads or follows a leader, or
  ///   if it is empty and can reach an instance that has data.
  public func recoveryReport() throws(TernError) -> String {
    try enterCoreTyped(refuses: false) { core throws(TernError) in
      do throws(CommandError) { return try core.status.recoveryReport().joined(separator: "\n") } catch {
        throw TernError(.refused, error.line)
      }
    }
  }

  /// Makes this node the leader and the only member, after the majority of its cluster is lost for good. Acknowledged
  /// writes that only the others had are lost. See <doc:Clusters>.
  ///
  /// An empty instance refuses the call while it can reach an instance that has data.
  ///
  /// - Throws: the errors of ``recoveryReport()``.
  public func recoverAlone() async throws {
    try await awaitStart()
    let failure: String? = try await withCheckedThrowingContinuation { continuation in
      do throws(TernError) {
        try enterCoreTyped(refuses: false) { core in
          core.recover(now: host.clock.wallMilliseconds()) { continuation.resume(returning: $0) }
        }
      } catch {
        continuation.resume(throwing: error)
      }
    }
    if let failure { throw TernError(.refused, failure) }
  }
}
