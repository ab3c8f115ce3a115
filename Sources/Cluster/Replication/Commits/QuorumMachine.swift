package import TernQuorum
import TernWire

/// The state machine of one member in a group that acknowledges writes by quorum. It implements rules 1 to 7 and 9 of
/// Sources/Cluster/QuorumRules.md without I/O: each event is a method that returns the actions for the node to carry
/// out.
///
///     idle ── follow E ──▶ following E ─┐
///      ▲  └── promote E ─▶ leading E ───┤
///      └──────── fence E' > E ──────────┘      (also: restart, a peer's higher promise)
///
/// - An *epoch* is the number of a leadership.
/// - A member's *promise* is the highest epoch that it has agreed to. A request that changes the promise is answered
///   only after the new promise is on disk.
/// - A *fence* is the request to promise a new epoch. It makes the member stop leading or following.
/// - A *marker* is the first log entry of an epoch.
/// - A *lease* is a period for which a follower has agreed not to help elect another leader.
/// - A member is *trusted* if it certainly still has everything that it has acknowledged.
///
/// Times are milliseconds of a monotonic clock. The node's lock guards the machine.
package struct QuorumMachine {
  package var configuration: QuorumConfiguration
  package internal(set) var promise: QuorumPromise
  package internal(set) var role: Role = .idle
  /// The epoch of the newest marker in this member's data; 0 if the data belong to no epoch.
  package private(set) var historyEpoch: UInt64
  package internal(set) var trust: Trust
  /// The members whose acknowledgements count towards commits and leases.
  package internal(set) var membership: QuorumMembership
  package var point: CommitPoint
  package var plants: QuorumPlants = []
  /// Whether the disk held a promise when this node started.
  private let hadStoredPromise: Bool
  /// The newest epoch that this process has led and no longer leads.
  private var lastLed: UInt64?
  var leadership: Leadership = Leadership()
  var disk: Disk = Disk()
  var grant: Grant = Grant()
  /// The followers to which this member, as the leader, has granted read leases (rule 19).
  package var holders: LeaseHolders = LeaseHolders()
  /// The answers to fences that are held back until a lease granted by this member ends, each with the time at which it
  /// is due.
  private var delayedAnswers: [DelayedAnswer] = []

  /// The offset up to which this leader has committed the log. It is nil if this member does not lead, or if its marker
  /// is not committed yet.
  package var committed: Int64? { isLeading && point.committed >= 0 ? point.committed : nil }
  package var logEnd: Int64 { point.received }

  /// The state that only a leader needs. It is reset with each leadership.
  struct Leadership {
    /// The acknowledged offset and the times of the latest contact for each follower, including learners.
    var progress: [MemberName: Progress] = [:]
    /// Recent samples of the log's end offset and the time at which the log had that length, oldest first. The leader
    /// uses the samples to convert an acknowledged offset into a time at which the follower was up to date. At most 64
    /// samples are kept.
    var timeline: [(offset: Int64, at: Int64)] = []
    /// The offset up to which a quorum has acknowledged the log. It can be ahead of the commit offset, which also waits
    /// for the holders of read leases.
    var stored: Int64 = -1
    /// The offset at which this leader's newest membership entry ends; nil if the leader has appended none.
    var changeEnd: Int64?
    /// When the leader last ordered heartbeats to be sent.
    var lastHeartbeatAt: Int64?
    var upkeep: Upkeep = Upkeep()
  }

  /// The lease that this member has granted to its leader.
  struct Grant {
    /// The time at which the lease ends. The member delays its answer to a fence until then.
    var until: Int64 = .min
    /// The epoch of the leader that holds the lease. It is nil after a restart, because it is not stored on disk.
    var epoch: UInt64?
    /// The duration of each lease, as settled in the handshake with the leader.
    var milliseconds: Int64 = 0
  }

  private struct DelayedAnswer {
    let request: QuorumRequest
    let epoch: UInt64
    let dueAt: Int64
  }

  package enum Role: Hashable, Sendable {
    case idle
    case following(epoch: UInt64)
    /// `markerEnd` is the offset at which this epoch's marker ends. It is nil until the marker has been appended.
    case leading(epoch: UInt64, markerEnd: Int64?)
  }

  package enum Trust: Hashable, Sendable {
    case trusted
    /// This node may have lost writes that it has acknowledged. It is trusted again when its log reaches the offset
    /// `until`, which is nil until a leader has said where the leader's log ends.
    case untrusted(until: Int64?)
  }

  /// A request that can be completed only after the promise is on disk.
  enum Awaiting {
    case preparation(QuorumRequest, epoch: UInt64)
    case fence(QuorumRequest, epoch: UInt64)
    case follow(QuorumRequest?, epoch: UInt64, host: String, port: Int)
    case handshake(QuorumRequest, epoch: UInt64)
    case watched(WatchedStep)
    case nothing
  }

  /// Creates an idle member, and decides whether the data that it has loaded can be trusted (rule 6).
  ///
  /// - Parameters:
  ///   - stored: The promise read from disk, or nil if there is none. A node without a stored promise is not trusted.
  ///   - replid: The replication id of the loaded data.
  ///   - position: The position at which the loaded data end.
  ///   - membership: The newest membership entry in the loaded data, if there is one.
  package init(
    configuration: QuorumConfiguration, stored: QuorumPromise?, replid: ReplicationID, position: QuorumPosition,
    membership: QuorumMembership? = nil, plants: QuorumPlants = []
  ) {
    self.configuration = configuration
    self.membership = membership ?? stored?.roster ?? .unknown
    self.plants = plants
    promise = stored ?? QuorumPromise()
    historyEpoch = position.historyEpoch
    point = CommitPoint(loadedUpTo: position.offset)
    let endedCleanly: Bool = stored?.cleanEnd?.matches(replid: replid, end: position.offset) ?? false
    // If the previous run synced every write before acknowledging it, the data loaded from disk include every
    // acknowledged write.
    let isOnDisk: Bool = stored?.acknowledgesDisk == true && configuration.acknowledgesDisk
    hadStoredPromise = stored != nil
    trust = endedCleanly || isOnDisk ? .trusted : .untrusted(until: nil)
    let expectedEnd: QuorumPromise.CleanEnd? = configuration.keepsData ? stored?.cleanEnd : nil
    if let expectedEnd, expectedEnd.offset > position.offset {
      trust = .untrusted(until: nil)
      promise.owe(QuorumPosition(historyEpoch: promise.epoch, offset: expectedEnd.offset))
    }
    promise.boots &+= 1
    promise.cleanEnd = nil
    // The flag stays false while this node is untrusted. Otherwise the next start would trust the files, although they
    // may still lack writes that an earlier run has lost.
    let hasAllData: Bool = trust == .trusted || plants.has(.forgetsDistrust)
    promise.acknowledgesDisk = configuration.acknowledgesDisk && hasAllData
  }

  package var position: QuorumPosition { QuorumPosition(historyEpoch: historyEpoch, offset: logEnd) }
  package var isTrusted: Bool {
    guard !promise.isLearner else { return false }
    if trust == .trusted || plants.has(.trustsAmnesiac) { return true }
    return !hadStoredPromise && plants.has(.trustsBlank)
  }
  /// The epoch that this member leads or follows, or its promised epoch while it is idle.
  package var epoch: UInt64 {
    switch role {
    case .idle: promise.epoch
    case .following(let epoch), .leading(let epoch, _): epoch
    }
  }
  /// Whether this node counts towards the quorum. A node that is not a member may still follow as a learner, so that it
  /// can be added later.
  package var isMember: Bool { membership.names.contains(configuration.own) }
  package var isLeading: Bool { if case .leading = role { true } else { false } }

  /// Call this before any other event. It records on disk that the node is running, so that a later crash is not
  /// mistaken for a clean shutdown.
  ///
  /// A lease that this member granted just before a restart is still binding. Leases are not stored on disk, so the
  /// member assumes that it has granted one at `now`. The assumed lease includes the grace period, which errs on the
  /// safe side.
  package mutating func started(now: Int64? = nil) -> [QuorumAction] {
    let mayHaveGrantedLease: Bool = promise.epoch > 0 && !plants.has(.restartVotesAtOnce)
    if let now, mayHaveGrantedLease {
      grant.until = now + Self.withMargin(configuration.leaseMilliseconds + configuration.graceMilliseconds)
    }
    return persist(then: .nothing)
  }

  /// Runs `event` on the machine, and returns the resulting actions. Builds with planted bugs check the invariants
  /// afterwards.
  @inlinable @inline(__always)
  package mutating func step(_ event: (inout QuorumMachine) -> [QuorumAction]) -> [QuorumAction] {
    #if TERN_PLANTED_BUGS
      let before: Marks = marks
      defer { checkInvariants(since: before) }
    #endif
    return event(&self)
  }

  // MARK: fence, promote, follow

  /// Handles `TERN PREPARE epoch`, which announces that a planned failover will fence the members into this epoch. The
  /// member stores the epoch while the leader still leads, so that no client has to wait for the disk during the fence.
  /// A prepared epoch is not binding yet, but after a restart the member treats it as a promise.
  package mutating func prepare(_ epoch: UInt64, request: QuorumRequest) -> [QuorumAction] {
    guard epoch > promise.epoch else {
      return refuse(request, with: "STALEEPOCH prepare \(epoch): promise is \(promise.epoch)")
    }
    noteFirstPromise(epoch)
    disk.preparedEpoch = max(disk.preparedEpoch, epoch)
    return disk.storedEpoch >= epoch ? [.accept(request)] : persist(then: .preparation(request, epoch: epoch))
  }

  /// Handles `TERN FENCE epoch [RELEASED led]`: promises the epoch, and stops leading or following (rule 3). The answer
  /// is sent when the promise is on disk and all leases that this member has granted have ended.
  ///
  /// - Parameter released: An epoch whose leader has confirmed that it no longer leads or serves reads, so that a lease
  ///   granted to that leader is void. The leases of all earlier leaders had already expired, or were void, before that
  ///   leader was promoted.
  package mutating func fence(_ epoch: UInt64, released: UInt64? = nil, now: Int64, request: QuorumRequest)
    -> [QuorumAction]
  {
    guard epoch > promise.epoch else {
      return refuse(request, with: "STALEEPOCH fence \(epoch): promise is \(promise.epoch)")
    }
    noteFirstPromise(epoch)
    promise.epoch = epoch
    if let released, grant.epoch == released { grant.until = .min }
    var actions: [QuorumAction] = []
    // Stand down before answering, because the member must not acknowledge anything beyond the position that its answer
    // reports.
    if !plants.has(.skipsFence) { actions = standDown("fenced into epoch \(epoch)") }
    if plants.has(.answersBeforeDisk) {
      return actions + reply(toFence: request, epoch: epoch) + persist(then: .nothing)
    }
    if disk.storedEpoch >= epoch { return actions + answer(toFence: request, epoch: epoch, now: now) }
    return actions + persist(then: .fence(request, epoch: epoch))
  }

  /// If this is the first epoch that an empty member with persistence hears of, records that the member owes the start
  /// of that epoch (rule 12).
  ///
  /// The directory may be empty only because the member's volume is not mounted. Any data on that volume are from an
  /// earlier epoch, unless this request was delayed. Only `Election` can judge whether it was, from the answers of the
  /// other members.
  private mutating func noteFirstPromise(_ epoch: UInt64) {
    let knowsNoEpoch: Bool = promise.epoch == 0 && historyEpoch == 0 && disk.preparedEpoch == 0
    // In a watched group, an empty node has a new id, so no election takes it for the member that it once was.
    guard configuration.keepsData, knowsNoEpoch, !configuration.isWatched else { return }
    promise.owe(QuorumPosition(historyEpoch: epoch, offset: 0))
  }

  /// Handles `TERN PROMOTE epoch history offset boots`, which makes this member the leader (rule 5). The arguments
  /// repeat the answer with which the member won the election, and the member refuses if that answer is out of date.
  ///
  /// - Parameters:
  ///   - members: In a watched group, the members with which the epoch begins (rule 27).
  ///   - isLoading: Whether the data are currently only in the files and not in memory. Such a member is not promoted
  ///     (rule 17).
  package mutating func promote(
    _ epoch: UInt64, answered: QuorumPosition, boots: UInt64, members: QuorumMembership? = nil, isLoading: Bool = false,
    request: QuorumRequest
  ) -> [QuorumAction] {
    guard epoch == promise.epoch else {
      return refuse(request, with: "STALEEPOCH promote \(epoch): promise is \(promise.epoch)")
    }
    // This member already leads the epoch, so the request is a retry after a lost reply.
    if case .leading(epoch, _) = role { return [.accept(request)] }
    guard role == .idle || plants.has(.skipsFence) else {
      return refuse(request, with: "ERR promote \(epoch): this member is not idle")
    }
    guard configuration.isWatched == (members != nil) else {
      return refuse(request, with: "ERR promote \(epoch): this node's group has other rules of election")
    }
    guard (members ?? membership).names.contains(configuration.own) else {
      return refuse(
        request, with: "ERR promote \(epoch): this node is not a member (\(membership.names.joined(separator: " ")))")
    }
    // A watched node also writes its promise for facts that no election depends on.
    let isStored: Bool = configuration.isWatched ? disk.storedEpoch >= epoch : !disk.isPersisting && !disk.needsWrite
    guard isStored else {
      return refuse(request, with: "ERR promote \(epoch): the promise is not on disk")
    }
    guard !isLoading else { return refuse(request, with: "ERR promote \(epoch): this member is loading its data") }
    guard boots == promise.boots || plants.has(.promotesRestarted) else {
      return refuse(request, with: "ERR promote \(epoch): this member has restarted since it answered")
    }
    guard answered == position || plants.has(.promotesRestarted) else {
      return refuse(request, with: "ERR promote \(epoch): the data have changed since they were reported")
    }
    guard holders.end == nil else {
      return refuse(request, with: "ERR promote \(epoch): the read leases of its last epoch have not run out")
    }
    invariant(epoch > lastLed ?? 0, "a member leads an epoch only once")
    invariant(epoch > historyEpoch, "a new epoch is later than that of the leader's data")
    invariant(disk.storedEpoch >= epoch, "a leader's promise is on disk")
    return beginLeading(epoch, members: members) + [.lead(epoch: epoch), .accept(request)]
  }

  /// Makes this member the leader of `epoch`, whose marker must be appended next.
  ///
  /// - Parameter members: The members that the marker names, or nil if they stay the same.
  mutating func beginLeading(_ epoch: UInt64, members: QuorumMembership?) -> [QuorumAction] {
    role = .leading(epoch: epoch, markerEnd: nil)
    becomeTrusted()
    leadership = Leadership(progress: plants.has(.keepsProgress) ? leadership.progress : [:])
    point.endTerm(plants)
    if let members {
      membership = members
      updatePromiseForMembership()
    }
    return [.log(.notice, "Leader of epoch \(epoch) from offset \(logEnd)")]
  }

  /// Call this after the marker of this leadership has been appended to the log. The marker ends at the offset `end`.
  package mutating func markerAppended(end: Int64, now: Int64) -> [QuorumAction] {
    guard case .leading(let epoch, nil) = role else { return [] }
    role = .leading(epoch: epoch, markerEnd: end)
    historyEpoch = epoch
    return logAdvanced(to: end, now: now)
  }

  /// Handles `TERN FOLLOW epoch host port`: promises the epoch if necessary, and then connects to the leader at that
  /// address.
  package mutating func follow(_ epoch: UInt64, host: String, port: Int, request: QuorumRequest?) -> [QuorumAction] {
    guard epoch >= promise.epoch || plants.has(.followsLower) else {
      return request.map { refuse($0, with: "STALEEPOCH follow \(epoch): promise is \(promise.epoch)") } ?? []
    }
    guard !isUnfenced else { return request.map { refuse($0, with: Self.unfencedText) } ?? [] }
    if case .leading(epoch, _) = role {
      return request.map { refuse($0, with: "ERR follow \(epoch): this member leads that epoch") } ?? []
    }
    guard epoch > promise.epoch else { return accepted(.follow(request, epoch: epoch, host: host, port: port)) }
    promise.epoch = epoch
    return standDown("ordered to follow \(host):\(port) in epoch \(epoch)")
      + persist(then: .follow(request, epoch: epoch, host: host, port: port))
  }

  /// Whether this member has never promised an epoch, and so must be fenced before it may follow.
  ///
  /// Such a member is new, or has lost its disk and may have forgotten a promise. If it could follow at once, a deposed
  /// leader that is unaware of its successor could form a quorum with it. An election that includes the member uses an
  /// epoch higher than any that the member can have promised. In a watched group, a lost disk takes the id with it.
  private var isUnfenced: Bool { promise.epoch == 0 && !configuration.isWatched && !plants.has(.followsUnfenced) }
  private static let unfencedText: String =
    """
    UNFENCED this member has not promised an epoch: it is new or has lost its disk, and must be fenced before it \
    can follow
    """

  // MARK: handshake

  /// A leader's answer to the handshake of a node that wants to follow it.
  package enum Hello: Hashable, Sendable {
    /// The node may follow. If `isLearner` is true, the leader does not count the node as a member.
    case welcome(epoch: UInt64, logEnd: Int64, leaseMilliseconds: Int64, isLearner: Bool)
    case refused(String)
  }

  /// Handles the handshake of a node that wants to follow this leader. Returns the answer for that node, and the
  /// actions for this node.
  ///
  /// - Parameters:
  ///   - theirPromise: The highest epoch that the arriving node has promised.
  ///   - list: The members that the arriving node has from the fixed list of release 0.7, or else nil.
  package mutating func memberArrived(
    _ member: MemberName, promise theirPromise: UInt64, list: QuorumMembership? = nil
  ) -> (Hello, [QuorumAction]) {
    guard case .leading(let epoch, _) = role else {
      return (.refused("NOLEADER this member does not lead an epoch"), [])
    }
    guard theirPromise <= epoch || plants.has(.followsLower) else {
      // A member with a higher promise shows that an election to replace this leader has begun, so the leader stands
      // down. The promise of a non-member proves nothing, because that node may belong to another group. A watched
      // leader keeps its clients, and asks the sentinels for a later epoch.
      leadership.upkeep.highestPromise = max(leadership.upkeep.highestPromise, theirPromise)
      guard membership.names.contains(member), !configuration.isWatched else {
        return (.refused("STALEEPOCH epoch is \(epoch), your promise \(theirPromise)"), [])
      }
      return (
        .refused("STALEEPOCH epoch is \(epoch), your promise \(theirPromise)"),
        standDown("\(member) has promised epoch \(theirPromise)")
      )
    }
    // Nodes that are not members are admitted as learners, up to a limit. A learner receives the data, but does not
    // count towards the quorum until it is added.
    let isAdmitted: Bool =
      membership.names.contains(member) || leadership.progress[member] != nil
      || leadership.progress.count < 2 * MemberNames.countMax
    guard member != configuration.own, isAdmitted else {
      return (
        .refused("NOMEMBER \(member) is not another member of this group (\(membership.names.joined(separator: " ")))"),
        []
      )
    }
    let isNamed: Bool = membership.names.contains(member)
    // The quorums of two different configured lists need not overlap, so a member that is configured with a different
    // list must not count here. Nor is it admitted as a learner, because its own group may still need its vote.
    let mustHaveSameList: Bool = isNamed && membership.version == .configured
    if mustHaveSameList, let list, !list.counts(as: membership) {
      return (
        .refused(
          "NOMEMBER \(member) counts by other members (\(list.names.joined(separator: " ")), \(list.copies) copies) "
            + "than this leader "
              + """
              (\(membership.names.joined(separator: " ")), \(membership.copies)): start all with one list
              """
        ), []
      )
    }
    leadership.progress[member] = leadership.progress[member] ?? Progress()
    return (
      .welcome(epoch: epoch, logEnd: logEnd, leaseMilliseconds: configuration.leaseMilliseconds, isLearner: !isNamed),
      []
    )
  }

  /// Handles the leader's welcome on a follower. The follower may send PSYNC after the action `accept(request)`, which
  /// is returned once the promise is on disk.
  package mutating func welcomed(
    epoch: UInt64, leaderEnd: Int64, leaseMilliseconds: Int64 = 0, isLearner: Bool = false, request: QuorumRequest
  ) -> [QuorumAction] {
    guard epoch >= promise.epoch || plants.has(.followsLower) else {
      return refuse(request, with: "STALEEPOCH the primary leads epoch \(epoch), the promise here is \(promise.epoch)")
    }
    guard !isUnfenced else { return refuse(request, with: Self.unfencedText) }
    if isLeading { return refuse(request, with: "ERR this member leads epoch \(self.epoch)") }
    if case .untrusted = trust { trust = .untrusted(until: leaderEnd) }
    // The leader relies on its own `tern-lease`, which may be longer than this member's, so the longer lease is
    // granted.
    grant.milliseconds = max(
      configuration.leaseMilliseconds, min(leaseMilliseconds, QuorumConfiguration.leaseMillisecondsMax))
    // The epoch on disk is checked too, because a fence may have raised the promise in memory while its write is still
    // in progress.
    guard epoch > min(promise.epoch, disk.storedEpoch) || isLearner != promise.isLearner else {
      return accepted(.handshake(request, epoch: epoch))
    }
    promise.epoch = max(promise.epoch, epoch)
    promise.isLearner = isLearner
    return persist(then: .handshake(request, epoch: epoch))
  }

  // MARK: the log

  /// Call this when the log has grown, or has been replaced by a full sync. The log now ends at the offset `end`.
  package mutating func logAdvanced(to end: Int64, now: Int64) -> [QuorumAction] {
    point.receive(upTo: end)
    if isLeading {
      recordInTimeline(logEnd: end, at: now)
      return commit()
    }
    regainTrust()
    return []
  }

  /// Call this when the log has been synced to disk up to the offset `end`.
  package mutating func logSynced(to end: Int64) -> [QuorumAction] {
    point.store(upTo: end)
    regainTrust()
    let isCatchingUpOnDisk: Bool = promise.owed != nil && trust == .trusted
    if isCatchingUpOnDisk, point.stored >= disk.clearsOwedAt ?? .max {
      promise.owed = nil
      disk.needsWrite = true
    }
    return configuration.acknowledgesDisk && isLeading ? commit() : []
  }

  /// Call this when a full sync or a cut of the log has replaced a follower's data. The new data do not count as being
  /// on disk yet.
  package mutating func dataReplaced(_ position: QuorumPosition, membership replaced: QuorumMembership? = nil) {
    membership = replaced ?? promise.roster ?? .unknown
    updatePromiseForMembership()
    historyEpoch = position.historyEpoch
    point.replaceLog(end: position.offset)
    regainTrust()
  }

  /// Call this when the replication stream or the loaded data contain the marker of `epoch`.
  package mutating func markerApplied(_ epoch: UInt64) { historyEpoch = max(historyEpoch, epoch) }

  // MARK: trust

  /// Records that the data no longer belong to any epoch, and stops leading or following. This happens when they are
  /// wrong or were discarded. Such data cannot be compared with the data of other members, so the node is not trusted
  /// until a leader has replaced them.
  package mutating func leaveHistory(_ reason: String) -> [QuorumAction] {
    historyEpoch = 0
    trust = .untrusted(until: nil)
    return standDown(reason)
  }

  /// Records that the data have been dropped from memory, and that the files do not hold all of them.
  ///
  /// - Parameter offset: The log offset at which the member will be trusted again, or nil if the end of the leader's
  ///   log is not known.
  package mutating func dataDropped(trustedAgainAt offset: Int64?) {
    if configuration.keepsData { promise.owe(position) }
    disk.needsWrite = true
    historyEpoch = 0
    trust = .untrusted(until: offset)
  }

  /// Makes an untrusted follower trusted again, once it has caught up with its leader (rule 6).
  private mutating func regainTrust() {
    guard case .untrusted(let until?) = trust, case .following(let epoch) = role else { return }
    if plants.has(.regainsTrustEarly) { return becomeTrusted() }
    // Reaching the offset is not enough. Until the log contains the current leader's marker, it may be a different
    // history that merely has the same length.
    if historyEpoch >= epoch, (configuration.acknowledgesDisk ? point.stored : logEnd) >= until { becomeTrusted() }
  }

  private mutating func becomeTrusted() {
    trust = .trusted
    // A new leader is about to append its marker. The extra byte keeps `promise.owed` set until the marker is on disk.
    disk.clearsOwedAt = logEnd + (isLeading ? 1 : 0)
    guard configuration.acknowledgesDisk, !promise.acknowledgesDisk else { return }
    promise.acknowledgesDisk = true
    disk.needsWrite = true
  }

  // MARK: time

  /// The milliseconds between heartbeats: a third of the leader's lease, or of a read lease if one is shorter and in
  /// use.
  private var heartbeatPeriod: Int64 {
    max(1, min(configuration.leaseMilliseconds, holders.isEmpty ? .max : LeaseHolders.millisecondsMax) / 3)
  }

  package mutating func tick(now: Int64) -> [QuorumAction] {
    let (hasExpired, stalls): (Bool, [String]) = holders.expire(now: now)
    var actions: [QuorumAction] = hasExpired ? commit() + stalls.map { .log(.notice, $0) } : []
    if isLeading, leadership.lastHeartbeatAt.map({ now - $0 >= heartbeatPeriod }) ?? true {
      leadership.lastHeartbeatAt = now
      actions.append(.sendHeartbeats)
    }
    let due: [DelayedAnswer] = delayedAnswers.filter { $0.dueAt <= now }
    delayedAnswers.removeAll { $0.dueAt <= now }
    for answer in due { actions += reply(toFence: answer.request, epoch: answer.epoch) }
    if disk.needsWrite, !disk.isPersisting { actions += persist(then: .nothing) }
    return actions
  }

  /// The time by which `tick` must be called next, or nil if no timer is running.
  package var nextDeadline: Int64? {
    var next: Int64? = delayedAnswers.map(\.dueAt).min()
    if isLeading, let lastHeartbeatAt = leadership.lastHeartbeatAt {
      next = min(next ?? .max, lastHeartbeatAt + heartbeatPeriod)
    }
    if let end: Int64 = holders.nextDeadline { next = min(next ?? .max, end) }
    return next
  }

  #if TERN_PLANTED_BUGS
    /// Implements the planted bug `resumesLeadership`: the node continues to lead its epoch after a restart, which rule
    /// 6 forbids.
    package mutating func resumeLeadership(_ epoch: UInt64) -> [QuorumAction] {
      guard promise.epoch <= epoch else { return [] }
      role = .leading(epoch: epoch, markerEnd: nil)
      trust = .trusted
      return [.lead(epoch: epoch)]
    }
  #endif

  // MARK: answers

  /// Completes a follow or handshake request that no longer has to wait for the disk.
  mutating func accepted(_ item: Awaiting) -> [QuorumAction] {
    switch item {
    case .follow(let request, _, let host, let port):
      return [.follow(host: host, port: port)] + (request.map { [.accept($0)] } ?? [])
    case .handshake(let request, let epoch):
      invariant(epoch == promise.epoch, "a member follows only the epoch that it has promised")
      invariant(disk.storedEpoch >= epoch, "a member follows an epoch after its promise is on disk")
      role = .following(epoch: epoch)
      if plants.has(.raisesHistoryEarly) { historyEpoch = max(historyEpoch, epoch) }
      regainTrust()
      return [.accept(request)]
    case .preparation, .fence, .watched, .nothing: return []
    }
  }

  /// Answers a fence whose promise is already on disk. The answer lets another leader be elected, so it is delayed
  /// until all leases that this member has granted have expired (rules 7 and 19).
  mutating func answer(toFence request: QuorumRequest, epoch: UInt64, now: Int64) -> [QuorumAction] {
    _ = holders.expire(now: now)
    let leasesEnd: Int64 = plants.has(.leaderVotesAtOnce) ? grant.until : max(grant.until, holders.end ?? .min)
    let isBoundByLease: Bool = leasesEnd > now && !plants.has(.answersWithinLease)
    guard epoch >= promise.epoch, isBoundByLease else {
      return reply(toFence: request, epoch: epoch)
    }
    delayedAnswers.append(DelayedAnswer(request: request, epoch: epoch, dueAt: leasesEnd))
    return []
  }

  private mutating func reply(toFence request: QuorumRequest, epoch: UInt64) -> [QuorumAction] {
    guard epoch == promise.epoch else {
      return refuse(request, with: "STALEEPOCH fence \(epoch): promise is \(promise.epoch)")
    }
    invariant(disk.storedEpoch >= epoch, "a fence is answered after the promise is on disk")
    invariant(role == .idle || self.epoch == epoch, "a fenced member has left all earlier epochs")
    return [.answer(request, report)]
  }

  /// The answer that this member would give to a fence at this moment.
  package var report: FenceAnswer {
    // `lastLed` tells the other members that they need not wait for the leases of that epoch. So it is withheld while
    // followers may still hold read leases from this member.
    let released: UInt64? = holders.end == nil ? lastLed : nil
    var answer = FenceAnswer(
      position: position, isTrusted: isTrusted, boots: promise.boots, membership: membership, lastLed: released)
    answer.owed = promise.owed
    if configuration.isWatched {
      answer.member = configuration.own
      answer.latestWinner = promise.watch?.latestWinner
      answer.roster = promise.roster
    }
    return answer
  }

  /// Gives this node a new name, because its directory turned out to be a copy of another member's directory. The node
  /// keeps its data, and continues as an untrusted learner.
  package mutating func rename(_ name: MemberName) -> [QuorumAction] {
    configuration.own = name
    promise.isLearner = true
    trust = .untrusted(until: nil)
    return standDown("it has a new id") + persist(then: .nothing)
  }

  func refuse(_ request: QuorumRequest, with text: String) -> [QuorumAction] { [.refuse(request, text)] }

  /// Stops leading or following on the node's own initiative, for example because it shuts down, or begins to follow a
  /// primary that does not use epochs.
  package mutating func resign(_ reason: String) -> [QuorumAction] { standDown(reason) }

  /// Stops leading or following. A leader also fails the replies that were waiting for a commit.
  private mutating func standDown(_ reason: String) -> [QuorumAction] {
    defer {
      role = .idle
      let progress: [MemberName: Progress] = leadership.progress
      leadership = Leadership()
      if plants.has(.keepsProgress) { leadership.progress = progress }
    }
    switch role {
    case .idle: return []
    case .following: return [.standDown(reason: reason)]
    case .leading(let epoch, _):
      lastLed = epoch
      holders.endLeadership()
      return [
        .log(.warning, "No longer the leader of epoch \(epoch): \(reason)"), .standDown(reason: reason),
        .failHeld(reason: "UNCERTAIN this node is no longer the leader (\(reason)); the write may or may not survive"),
      ]
    }
  }
}
