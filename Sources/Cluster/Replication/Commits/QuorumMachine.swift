package import TernQuorum
import TernWire

/// One member of a group that acknowledges by quorum: rules 1 to 7 and 9 of Sources/Cluster/QuorumRules.md, without
/// I/O.
///
///     idle ── follow E ──▶ following E ─┐
///      ▲  └── promote E ─▶ leading E ───┤
///      └──────── fence E' > E ──────────┘      (also: restart, a peer's higher promise)
///
/// Times are milliseconds of a monotonic clock. Requests that change the promise are answered when it is on disk.
package struct QuorumMachine {
  package var configuration: QuorumConfiguration
  package internal(set) var promise: QuorumPromise
  package private(set) var role: Role = .idle
  /// The epoch of the newest marker in the data.
  package private(set) var historyEpoch: UInt64
  package private(set) var trust: Trust
  /// Commits and leases are counted among these.
  package internal(set) var membership: QuorumMembership
  package var point: CommitPoint
  package var plants: QuorumPlants = []
  /// The disk held a promise when this node started.
  private let hasPast: Bool
  /// The newest epoch that this process has led, and leads no longer.
  private var lastLed: UInt64?
  var leadership = Leadership()
  var disk = Disk()
  var grant = Grant()
  package var holders: LeaseHolders = LeaseHolders()
  /// Answers to fences that wait for the end of a granted lease.
  private var delayedAnswers: [(request: QuorumRequest, epoch: UInt64, at: Int64)] = []

  /// The part of the log that a quorum has acknowledged in this leadership; nil before it includes the marker.
  package var committed: Int64? { isLeading && point.committed >= 0 ? point.committed : nil }
  package var logEnd: Int64 { point.received }

  /// The state of a leader. It starts over with each leadership.
  struct Leadership {
    /// The members' acknowledged offsets, and when they were last known to follow.
    var progress: [MemberName: Progress] = [:]
    /// When the log reached which offset, newest last. This tells how old the state is that an acknowledgement proves.
    /// Bounded.
    var timeline: [(offset: Int64, at: Int64)] = []
    /// A quorum has the log up to here.
    var stored: Int64 = -1
    /// The end of the log after its newest change of the members.
    var changeEnd: Int64?
    var lastPingAt: Int64?
  }

  /// The lease that this member has granted to its leader.
  struct Grant {
    var until: Int64 = .min
    /// The leader's epoch; nil after a restart, which forgets it.
    var epoch: UInt64?
    var milliseconds: Int64 = 0
  }

  package enum Role: Hashable, Sendable {
    case idle
    case following(epoch: UInt64)
    /// `markerEnd` is nil until the marker is in the log.
    case leading(epoch: UInt64, markerEnd: Int64?)
  }

  package enum Trust: Hashable, Sendable {
    case trusted
    /// This node may have forgotten what it acknowledged. It can vouch for its data again when its log has reached
    /// `until`: nil until a leader has said where its log ends.
    case untrusted(until: Int64?)
  }

  /// Actions that wait until the promise is on disk.
  enum Awaiting {
    case preparation(QuorumRequest, epoch: UInt64)
    case fence(QuorumRequest, epoch: UInt64)
    case follow(QuorumRequest?, epoch: UInt64, host: String, port: Int)
    case handshake(QuorumRequest, epoch: UInt64)
    case nothing
  }

  /// - Parameters:
  ///   - stored: from the disk; nil for a node without a past, which vouches for nothing
  ///   - replid: the history of the loaded data
  ///   - position: the end of the loaded data
  ///   - membership: the newest change of the members in these data
  package init(
    configuration: QuorumConfiguration, stored: QuorumPromise?, replid: ReplicationID, position: QuorumPosition,
    membership: QuorumMembership? = nil, plants: QuorumPlants = []
  ) {
    self.configuration = configuration
    self.membership = membership ?? stored?.roster ?? QuorumMembership(configuration)
    self.plants = plants
    promise = stored ?? QuorumPromise()
    historyEpoch = position.historyEpoch
    point = CommitPoint(loadedUpTo: position.offset)
    let endedCleanly = stored?.cleanEnd?.holds(replid, position.offset) ?? false
    // Everything that was acknowledged before is on disk, and the loaded data are those on disk.
    let isOnDisk: Bool = stored?.acknowledgesDisk == true && configuration.acknowledgesDisk
    hasPast = stored != nil
    trust = endedCleanly || isOnDisk ? .trusted : .untrusted(until: nil)
    if configuration.keepsData, let clean = stored?.cleanEnd, clean.offset > position.offset {
      trust = .untrusted(until: nil)
      promise.owe(QuorumPosition(historyEpoch: promise.epoch, offset: clean.offset))
    }
    promise.boots &+= 1
    promise.cleanEnd = nil
    // Not while data may be missing: the next start would trust this one, although an earlier one has forgotten
    // something.
    promise.acknowledgesDisk = configuration.acknowledgesDisk && (trust == .trusted || plants.has(.forgetsDistrust))
  }

  package var position: QuorumPosition { QuorumPosition(historyEpoch: historyEpoch, offset: logEnd) }
  package var isTrusted: Bool {
    !promise.isLearner && (trust == .trusted || plants.has(.trustsAmnesiac) || !hasPast && plants.has(.trustsBlank))
  }
  package var epoch: UInt64 {
    switch role {
    case .idle: promise.epoch
    case .following(let epoch), .leading(let epoch, _): epoch
    }
  }
  /// Whether this node counts. Others may follow as learners, so that they can be added.
  package var isMember: Bool { membership.names.contains(configuration.own) }
  package var isLeading: Bool { if case .leading = role { true } else { false } }

  /// Call this first. It stores that the node is running, so that a crash is not mistaken for a clean end. A lease that
  /// was granted just before a restart is still binding. It is not on disk, so it is assumed to begin now. It includes
  /// the grace, as that is the default lease of a leader that has not been upgraded yet.
  package mutating func started(now: Int64? = nil) -> [QuorumAction] {
    if let now, promise.epoch > 0, !plants.has(.restartVotesAtOnce) {
      grant.until = now + Self.withMargin(configuration.leaseMilliseconds + configuration.graceMilliseconds)
    }
    return persist(.nothing)
  }

  /// Handles one event. Test builds check the invariants afterwards.
  @inlinable @inline(__always)
  package mutating func step(_ event: (inout QuorumMachine) -> [QuorumAction]) -> [QuorumAction] {
    #if TERN_PLANTED_BUGS
      let before: Marks = marks
      defer { checkInvariants(since: before) }
    #endif
    return event(&self)
  }

  // MARK: fence, promote, follow

  /// `TERN PREPARE epoch`: a planned failover will fence into this epoch. Members store it while the leader still
  /// leads, so that no client waits for their disks during the fence. It is not binding yet, although a restart takes
  /// it for a promise.
  package mutating func prepare(_ epoch: UInt64, request: QuorumRequest) -> [QuorumAction] {
    guard epoch > promise.epoch else {
      return refuse(request, "STALEEPOCH prepare \(epoch): promise is \(promise.epoch)")
    }
    noteFirstPromise(epoch)
    disk.preparedEpoch = max(disk.preparedEpoch, epoch)
    return disk.storedEpoch >= epoch ? [.accept(request)] : persist(.preparation(request, epoch: epoch))
  }

  /// `TERN FENCE epoch [RELEASED led]`.
  ///
  /// - Parameter released: the leader of this epoch has confirmed that it no longer leads or serves reads, so its lease
  ///   is void. (Leases of earlier leaders had expired, or were void, before this one was promoted.)
  package mutating func fence(_ epoch: UInt64, released: UInt64? = nil, now: Int64, request: QuorumRequest)
    -> [QuorumAction]
  {
    guard epoch > promise.epoch else {
      return refuse(request, "STALEEPOCH fence \(epoch): promise is \(promise.epoch)")
    }
    noteFirstPromise(epoch)
    promise.epoch = epoch
    if let released, grant.epoch == released { grant.until = .min }
    var actions: [QuorumAction] = []
    // Nothing may be acknowledged after the position for the answer has been read.
    if !plants.has(.skipsFence) { actions = standDown("fenced into epoch \(epoch)") }
    if plants.has(.answersBeforeDisk) { return actions + reply(toFence: request, epoch) + persist(.nothing) }
    if disk.storedEpoch >= epoch { return actions + answer(toFence: request, epoch, now: now) }
    return actions + persist(.fence(request, epoch: epoch))
  }

  /// An empty directory may stand in for a volume that is not mounted. Whatever that has is from an earlier epoch,
  /// unless this request is late. Only `Election` can judge that, from the answers of the others.
  private mutating func noteFirstPromise(_ epoch: UInt64) {
    guard configuration.keepsData, promise.epoch == 0, historyEpoch == 0, disk.preparedEpoch == 0 else { return }
    promise.owe(QuorumPosition(historyEpoch: epoch, offset: 0))
  }

  /// `TERN PROMOTE epoch history offset boots`: the answer that won the election.
  ///
  /// - Parameter isLoading: the data are only in the files (rule 17)
  package mutating func promote(
    _ epoch: UInt64, _ answered: QuorumPosition, boots: UInt64, isLoading: Bool = false, request: QuorumRequest
  ) -> [QuorumAction] {
    guard epoch == promise.epoch else {
      return refuse(request, "STALEEPOCH promote \(epoch): promise is \(promise.epoch)")
    }
    // The first reply was lost.
    if case .leading(epoch, _) = role { return [.accept(request)] }
    guard role == .idle || plants.has(.skipsFence) else {
      return refuse(request, "ERR promote \(epoch): this member is not idle")
    }
    guard isMember else {
      return refuse(
        request, "ERR promote \(epoch): this node is not a member (\(membership.names.joined(separator: " ")))")
    }
    guard !disk.isPersisting, !disk.unpersisted else {
      return refuse(request, "ERR promote \(epoch): the promise is not on disk")
    }
    guard !isLoading else { return refuse(request, "ERR promote \(epoch): this member is loading its data") }
    guard boots == promise.boots || plants.has(.promotesRestarted) else {
      return refuse(request, "ERR promote \(epoch): this member has restarted since it answered")
    }
    guard answered == position || plants.has(.promotesRestarted) else {
      return refuse(request, "ERR promote \(epoch): the data have changed since they were reported")
    }
    guard holders.end == nil else {
      return refuse(request, "ERR promote \(epoch): the read leases of its last epoch have not run out")
    }
    invariant(epoch > lastLed ?? 0, "a member leads an epoch only once")
    invariant(epoch > historyEpoch, "a new epoch is later than that of the leader's data")
    invariant(disk.storedEpoch >= epoch, "a leader's promise is on disk")
    role = .leading(epoch: epoch, markerEnd: nil)
    becomeTrusted()
    if !plants.has(.keepsProgress) { leadership.progress = [:] }
    leadership.timeline = []
    point.endTerm(plants)
    return [.log(.notice, "Leader of epoch \(epoch) from offset \(logEnd)"), .lead(epoch: epoch), .accept(request)]
  }

  /// The marker of this leadership is in the log and ends at `end`.
  package mutating func markerAppended(end: Int64, now: Int64) -> [QuorumAction] {
    guard case .leading(let epoch, nil) = role else { return [] }
    role = .leading(epoch: epoch, markerEnd: end)
    historyEpoch = epoch
    return logAdvanced(to: end, now: now)
  }

  /// `TERN FOLLOW epoch host port`.
  package mutating func follow(_ epoch: UInt64, host: String, port: Int, request: QuorumRequest?) -> [QuorumAction] {
    guard epoch >= promise.epoch || plants.has(.followsLower) else {
      return request.map { refuse($0, "STALEEPOCH follow \(epoch): promise is \(promise.epoch)") } ?? []
    }
    guard !isUnfenced else { return request.map { refuse($0, Self.unfencedText) } ?? [] }
    if case .leading(epoch, _) = role {
      return request.map { refuse($0, "ERR follow \(epoch): this member leads that epoch") } ?? []
    }
    guard epoch > promise.epoch else { return accepted(.follow(request, epoch: epoch, host: host, port: port)) }
    promise.epoch = epoch
    return standDown("ordered to follow \(host):\(port) in epoch \(epoch)")
      + persist(.follow(request, epoch: epoch, host: host, port: port))
  }

  /// A member without a promise is new, or has lost its disk and may have forgotten a promise. A deposed leader that is
  /// not aware of its successor could form a quorum with it. An election that includes it uses an epoch above anything
  /// that it can have promised.
  private var isUnfenced: Bool { promise.epoch == 0 && !plants.has(.followsUnfenced) }
  private static let unfencedText =
    """
    UNFENCED this member has not promised an epoch: it is new or has lost its disk, and must be fenced before it \
    can follow
    """

  // MARK: handshake

  /// A leader's answer to a member that wants to follow it.
  package enum Hello: Hashable, Sendable {
    /// - Parameter isLearner: the leader does not count it as a member.
    case welcome(epoch: UInt64, logEnd: Int64, leaseMilliseconds: Int64, isLearner: Bool)
    case refused(String)
  }

  /// Leader: a member introduces itself, with its promise.
  /// - Parameter list: the members in its own configuration, if it counts by those
  package mutating func memberArrived(
    _ member: MemberName, promise theirs: UInt64, list: QuorumMembership? = nil
  ) -> (Hello, [QuorumAction]) {
    guard case .leading(let epoch, _) = role else {
      return (.refused("NOLEADER this member does not lead an epoch"), [])
    }
    guard theirs <= epoch || plants.has(.followsLower) else {
      // An election over this leader has taken place or is under way, unless the node belongs to another group.
      guard membership.names.contains(member) else {
        return (.refused("STALEEPOCH epoch is \(epoch), your promise \(theirs)"), [])
      }
      return (
        .refused("STALEEPOCH epoch is \(epoch), your promise \(theirs)"),
        standDown("\(member) has promised epoch \(theirs)")
      )
    }
    // Others become learners: they receive the data, and do not count until they are added.
    let isAdmitted =
      membership.names.contains(member) || leadership.progress[member] != nil
      || leadership.progress.count < 2 * MemberNames.countMax
    guard member != configuration.own, isAdmitted else {
      return (
        .refused("NOMEMBER \(member) is not another member of this group (\(membership.names.joined(separator: " ")))"),
        []
      )
    }
    let isNamed = membership.names.contains(member)
    // Quorums of two different configured lists may not intersect. So a member with another list must not count here.
    // It does not become a learner either, since its own group may still need its vote.
    if isNamed, membership.version == .configured, let list, !list.counts(as: membership) {
      return (
        .refused(
          "NOMEMBER \(member) counts by other members (\(list.names.joined(separator: " ")), \(list.copies) copies) "
            + "than this leader "
              + """
              (\(membership.names.joined(separator: " ")), \(membership.copies)): change them with TERN MEMBERS, \
              or start all with one list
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

  /// Follower: the leader's answer. PSYNC may be sent after `accept(request)`, which comes when the promise is on disk.
  package mutating func welcomed(
    epoch: UInt64, leaderEnd: Int64, leaseMilliseconds: Int64 = 0, isLearner: Bool = false, request: QuorumRequest
  ) -> [QuorumAction] {
    guard epoch >= promise.epoch || plants.has(.followsLower) else {
      return refuse(request, "STALEEPOCH the primary leads epoch \(epoch), the promise here is \(promise.epoch)")
    }
    guard !isUnfenced else { return refuse(request, Self.unfencedText) }
    if isLeading { return refuse(request, "ERR this member leads epoch \(self.epoch)") }
    if case .untrusted = trust { trust = .untrusted(until: leaderEnd) }
    // The leader relies on its own setting, which may be longer.
    grant.milliseconds = max(
      configuration.leaseMilliseconds, min(leaseMilliseconds, QuorumConfiguration.leaseMillisecondsMax))
    // A fence may have raised the promise while the disk is still busy.
    guard epoch > min(promise.epoch, disk.storedEpoch) || isLearner != promise.isLearner else {
      return accepted(.handshake(request, epoch: epoch))
    }
    promise.epoch = max(promise.epoch, epoch)
    promise.isLearner = isLearner
    return persist(.handshake(request, epoch: epoch))
  }

  // MARK: the log

  /// The log has grown, or was replaced by a full sync, and now ends at `end`.
  package mutating func logAdvanced(to end: Int64, now: Int64) -> [QuorumAction] {
    point.receive(upTo: end)
    if isLeading {
      note(end, at: now)
      return commit()
    }
    regainTrust()
    return []
  }

  /// The log is on disk up to `end`.
  package mutating func logSynced(to end: Int64) -> [QuorumAction] {
    point.store(upTo: end)
    regainTrust()
    if promise.owed != nil, trust == .trusted, point.stored >= disk.settlesAt ?? .max {
      promise.owed = nil
      disk.unpersisted = true
    }
    return configuration.acknowledgesDisk && isLeading ? commit() : []
  }

  /// A full sync or a cut has replaced a follower's data. They are not on disk yet.
  package mutating func dataReplaced(_ position: QuorumPosition, membership replaced: QuorumMembership? = nil) {
    membership = replaced ?? promise.roster ?? QuorumMembership(configuration)
    noteCounted()
    historyEpoch = position.historyEpoch
    point.replaceLog(end: position.offset)
    regainTrust()
  }

  /// The stream, or the loaded data, contained a marker.
  package mutating func markerApplied(_ epoch: UInt64) { historyEpoch = max(historyEpoch, epoch) }

  // MARK: trust

  /// The data belong to no epoch: this node is in mixed company (rule 11), or they are wrong or were discarded. They
  /// cannot be compared with those of others, so it is not trusted until a leader has replaced them.
  package mutating func leaveHistory(_ reason: String) -> [QuorumAction] {
    historyEpoch = 0
    trust = .untrusted(until: nil)
    return standDown(reason)
  }

  /// The data are gone from memory, and no files have all of them.
  package mutating func dataDropped(trustedAgainAt offset: Int64?) {
    if configuration.keepsData { promise.owe(position) }
    disk.unpersisted = true
    historyEpoch = 0
    trust = .untrusted(until: offset)
  }

  private mutating func regainTrust() {
    guard case .untrusted(let until?) = trust, case .following(let epoch) = role else { return }
    if plants.has(.regainsTrustEarly) { return becomeTrusted() }
    // Without the leader's marker, a long log may be another one.
    if historyEpoch >= epoch, (configuration.acknowledgesDisk ? point.stored : logEnd) >= until { becomeTrusted() }
  }

  private mutating func becomeTrusted() {
    trust = .trusted
    // A leader's marker comes next.
    disk.settlesAt = logEnd + (isLeading ? 1 : 0)
    guard configuration.acknowledgesDisk, !promise.acknowledgesDisk else { return }
    promise.acknowledgesDisk = true
    disk.unpersisted = true
  }

  // MARK: time

  private var pingPeriod: Int64 {
    max(1, min(configuration.leaseMilliseconds, holders.isEmpty ? .max : LeaseHolders.millisecondsMax) / 3)
  }

  package mutating func tick(now: Int64) -> [QuorumAction] {
    let (hasExpired, stalls): (Bool, [String]) = holders.expire(now: now)
    var actions: [QuorumAction] = hasExpired ? commit() + stalls.map { .log(.notice, $0) } : []
    if isLeading, leadership.lastPingAt.map({ now - $0 >= pingPeriod }) ?? true {
      leadership.lastPingAt = now
      actions.append(.sendHeartbeats)
    }
    let due = delayedAnswers.filter { $0.at <= now }
    delayedAnswers.removeAll { $0.at <= now }
    for answer in due { actions += reply(toFence: answer.request, answer.epoch) }
    if disk.unpersisted, !disk.isPersisting { actions += persist(.nothing) }
    return actions
  }

  /// `tick` must be called by then; nil: no timer is running.
  package var nextDeadline: Int64? {
    var next = delayedAnswers.map(\.at).min()
    if isLeading, let lastPingAt = leadership.lastPingAt { next = min(next ?? .max, lastPingAt + pingPeriod) }
    if let end: Int64 = holders.nextDeadline { next = min(next ?? .max, end) }
    return next
  }

  #if TERN_PLANTED_BUGS
    /// `resumesLeadership`: continues to lead after a restart, as if nothing had happened.
    package mutating func resumeLeadership(_ epoch: UInt64) -> [QuorumAction] {
      guard promise.epoch <= epoch else { return [] }
      role = .leading(epoch: epoch, markerEnd: nil)
      trust = .trusted
      return [.lead(epoch: epoch)]
    }
  #endif

  // MARK: answers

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
    case .preparation, .fence, .nothing: return []
    }
  }

  /// The promise is on disk. The answer allows an election, so it waits until all granted leases have expired.
  mutating func answer(toFence request: QuorumRequest, _ epoch: UInt64, now: Int64) -> [QuorumAction] {
    _ = holders.expire(now: now)
    let end: Int64 = plants.has(.leaderVotesAtOnce) ? grant.until : max(grant.until, holders.end ?? .min)
    guard epoch >= promise.epoch, end > now, !plants.has(.answersWithinLease) else {
      return reply(toFence: request, epoch)
    }
    delayedAnswers.append((request, epoch, end))
    return []
  }

  private mutating func reply(toFence request: QuorumRequest, _ epoch: UInt64) -> [QuorumAction] {
    guard epoch == promise.epoch else {
      return refuse(request, "STALEEPOCH fence \(epoch): promise is \(promise.epoch)")
    }
    invariant(disk.storedEpoch >= epoch, "a fence is answered after the promise is on disk")
    invariant(role == .idle || self.epoch == epoch, "a fenced member has left all earlier epochs")
    return [.answer(request, report)]
  }

  /// The answer to a fence, as of now.
  package var report: FenceAnswer {
    // With `lastLed`, the others do not wait for the leases of that epoch.
    let released: UInt64? = holders.end == nil ? lastLed : nil
    var answer = FenceAnswer(
      position: position, isTrusted: isTrusted, boots: promise.boots, membership: membership, lastLed: released)
    answer.owed = promise.owed
    return answer
  }

  /// The directory is a copy of another member's. This node goes on as a learner with its data.
  package mutating func rename(_ name: MemberName) -> [QuorumAction] {
    (configuration.own, promise.isLearner, trust) = (name, true, .untrusted(until: nil))
    return standDown("it has a new id") + persist(.nothing)
  }

  func refuse(_ request: QuorumRequest, _ text: String) -> [QuorumAction] { [.refuse(request, text)] }

  /// The node shuts down, or follows a primary that does not use epochs.
  package mutating func resign(_ reason: String) -> [QuorumAction] { standDown(reason) }

  /// Stops leading or following.
  private mutating func standDown(_ reason: String) -> [QuorumAction] {
    defer {
      role = .idle
      let progress = leadership.progress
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
