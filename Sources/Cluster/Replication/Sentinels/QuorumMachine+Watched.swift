// The steps of a node in a group that sentinels watch, apart from the elections that all groups share: it joins and
// leaves the group, stores the winners of elections, and begins an epoch without giving up its role (rules 28 to 30).
//
// All state is part of the `QuorumMachine`, which the node's lock guards.

package import TernQuorum
package import TernWire

extension QuorumMachine {
  /// A step that waits until the promise is on disk.
  enum WatchedStep {
    case record(QuorumRequest, winner: EpochWinner)
    /// The first entry of a change, for which the roster is written first.
    case change(QuorumMembership)
    /// A restarted primary leads again as the only member.
    case resumption(epoch: UInt64)

    func isCovered(by stored: QuorumPromise) -> Bool {
      switch self {
      case .record(_, let winner): stored.watch?.latestWinner?.epoch ?? 0 >= winner.epoch
      case .change(let members): stored.roster?.version ?? .configured >= members.version
      case .resumption(let epoch): stored.epoch >= epoch
      }
    }
  }

  mutating func complete(_ step: WatchedStep) -> [QuorumAction] {
    switch step {
    case .record(let request, _): return [.accept(request)]
    case .change(let members):
      guard leadership.upkeep.pendingChange == members else { return [] }
      leadership.upkeep.pendingChange = nil
      return [.changeMembers(members)]
    case .resumption(let epoch):
      guard role == .idle, promise.epoch == epoch else { return [] }
      return beginLeading(epoch, members: alone(in: epoch)) + [.lead(epoch: epoch)]
    }
  }

  mutating func fail(_ step: WatchedStep, reason: String) -> [QuorumAction] {
    switch step {
    case .record(let request, _): return refuse(request, with: "ERR the promise cannot be stored: \(reason)")
    case .change: leadership.upkeep.pendingChange = nil
    // The next tick writes the promise again.
    case .resumption: disk.awaiting.append(.watched(step))
    }
    return []
  }

  func alone(in epoch: UInt64) -> QuorumMembership {
    QuorumMembership(version: .init(epoch: epoch, number: 0), sets: [[configuration.own]])
  }

  // MARK: beginning an epoch

  /// Call this instead of `started` on a running node that has just stored its first promise.
  package mutating func joined() { disk.storedEpoch = promise.epoch }

  /// Makes a primary without a quorum the only member of a new one. Its stored promise names the epoch.
  package mutating func found() -> [QuorumAction] {
    beginLeading(promise.epoch, members: alone(in: promise.epoch)) + [.renew(epoch: promise.epoch)]
  }

  /// Lets a restarted primary lead again if it was the only member, and no sentinel has fenced it since (rule 29). No
  /// election can do without that member, so none can have chosen another. Call this before `started`.
  package mutating func resumeIfAlone() {
    // If it has lost writes, a former member may have more of them. Only an election can find that out.
    guard isTrusted else { return }
    let wasAlone: Bool = promise.roster?.names == [configuration.own] || plants.has(.resumesWithMembers)
    guard wasAlone, promise.roster?.version.epoch == promise.epoch, promise.epoch < UInt64(Int64.max) else { return }
    promise.epoch += 1
    promise.roster = alone(in: promise.epoch)
    disk.awaiting.append(.watched(.resumption(epoch: promise.epoch)))
  }

  /// Whether `resumeIfAlone` will make this node the leader when its promise is on disk.
  package var isResuming: Bool {
    disk.awaiting.contains { if case .watched(.resumption) = $0 { true } else { false } }
  }

  /// Handles `TERN PREPARE epoch RENEW`, with which a sentinel answers this leader's request for a new epoch.
  package mutating func prepareRenewal(_ epoch: UInt64, request: QuorumRequest) -> [QuorumAction] {
    guard isLeading, wantsRenewal else { return refuse(request, with: "ERR renew \(epoch): no new epoch is needed") }
    guard epoch > highestKnownEpoch else {
      return refuse(request, with: "STALEEPOCH renew \(epoch): promise is \(highestKnownEpoch)")
    }
    return prepare(epoch, request: request)
  }

  /// Handles `TERN RENEW epoch`: the sentinels have recorded that this leader may begin that epoch alone (rule 29). It
  /// keeps its members if they can commit.
  package mutating func renew(_ epoch: UInt64, request: QuorumRequest) -> [QuorumAction] {
    guard isLeading, epoch > promise.epoch, disk.preparedEpoch == epoch, disk.storedEpoch == epoch else {
      return refuse(request, with: "ERR renew \(epoch): this node does not lead, or has not prepared that epoch")
    }
    var members: QuorumMembership = alone(in: epoch)
    if !leadership.upkeep.isStuck { members = QuorumMembership(version: members.version, sets: membership.sets) }
    promise.epoch = epoch
    // The holders of read leases stay, so commits wait until those leases have run out.
    holders.endLeadership()
    return beginLeading(epoch, members: members) + [.renew(epoch: epoch), .accept(request)]
  }

  // MARK: the sentinels' news

  /// Handles `TERN RECORD winner`, which precedes the promotion of that winner (rule 28).
  package mutating func record(_ winner: EpochWinner, request: QuorumRequest) -> [QuorumAction] {
    guard winner.epoch == promise.epoch else {
      return refuse(request, with: "STALEEPOCH record \(winner.epoch): promise is \(promise.epoch)")
    }
    promise.watch?.latestWinner = winner
    return persist(then: .watched(.record(request, winner: winner)))
  }

  /// Takes a sentinel's list of the group's nodes. It reaches the disk with the next tick.
  package mutating func note(_ nodes: KnownNodes) {
    let known: KnownNodes? = promise.watch?.nodes.updated(by: nodes, members: membership.names)
    guard let known, known != promise.watch?.nodes else { return }
    promise.watch?.nodes = known
    disk.needsWrite = true
  }

  /// Records where this node follows an elected primary. It reaches the disk with the next tick.
  package mutating func note(primary address: ServerAddress) {
    guard promise.watch?.primary != address else { return }
    promise.watch?.primary = address
    disk.needsWrite = true
  }

  /// Follows a change of the persistence at run time.
  ///
  /// - Parameter syncsEachWrite: whether acknowledgements are to wait for the disk from now on
  package mutating func note(syncsEachWrite: Bool) {
    disk.stopsAcknowledging = !syncsEachWrite
    guard syncsEachWrite != configuration.acknowledgesDisk else { return }
    // The promise keeps saying that the disk may lack writes, since earlier ones were acknowledged before their sync.
    if syncsEachWrite {
      configuration.acknowledgesDisk = true
      return
    }
    promise.distrustFiles()
    disk.needsWrite = true
  }

  // MARK: leaving

  /// Returns the node to Redis's rules (rule 30). The action `leave` follows when that is on disk. Without the record,
  /// a restart would present writes that no quorum has seen as those of an epoch.
  package mutating func leave() -> [QuorumAction] {
    promise.watch?.hasLeft = true
    return persist(then: .nothing)
  }

  package var isLeaving: Bool { promise.watch?.hasLeft == true }
}
