import TernQuorum

/// The read leases that a leader has granted (rule 19). A follower with such a lease, a *holder*, serves linearizable
/// reads without asking the leader. In return, the leader commits only what every holder has received. `ReadLease` is
/// the follower's side.
///
/// This value does no I/O, and is guarded by the node's lock as part of the `QuorumMachine`. Times are milliseconds on
/// the steady clock.
///
/// ```
/// asking ── grant ─▶ holding ── recall ─▶ recalled
///    ▲─── returned, or expired ──┴────────────┘
/// ```
///
/// Safety depends on two values. Nothing is committed or published beyond `received`, and the leader lets no other
/// member succeed it before `end`. Both values count a holder until it has returned its lease or the lease has expired,
/// whatever happens to its link or to the leadership. The remaining code only decides which followers should get a
/// lease.
///
/// Holders are identified by their link, not by their member name, because a delayed message on an old link must not
/// end a lease that was granted on the current link.
package struct LeaseHolders {
  /// The maximum length of a read lease, however long `tern-lease` is. It bounds how long commits stall when a holder
  /// dies.
  package static let millisecondsMax: Int64 = 200
  /// A follower without a lease is forgotten when it has not asked for one for this long.
  private static let askingMilliseconds: Int64 = 1000
  /// How long the leader grants no leases after a write that returns before its commit.
  private static let unawaitedMilliseconds: Int64 = 1000
  /// A follower that answers this many heartbeats in a row late is considered too distant for a lease.
  private static let lateBeatsMax: Int = 8
  /// The longest normal gap between two events on a leader. Heartbeats are more frequent than this, so a longer gap
  /// means that the leader itself was busy or suspended.
  private static let idleMillisecondsMax: Int64 = millisecondsMax / 2

  /// A follower that holds a lease or has recently asked for one.
  private struct Holder {
    let link: Int
    let name: MemberName
    var votes: Bool = true
    var choosesIDs: Bool = false
    /// When the follower's lease expires, or nil if it has no lease.
    var end: Int64?
    var isRecalled: Bool = false
    var received: Int64 = -1
    /// Set while this follower is behind the quorum: it lacks `offset`, which a quorum has stored since the time
    /// `since`.
    var lag: (offset: Int64, since: Int64)?
    var lateBeats: Int = LeaseHolders.lateBeatsMax
    var askedAt: Int64
    /// The timestamp in the follower's unanswered lease request, on the follower's clock. nil if no request waits for
    /// an answer.
    var requestTime: Int64?
    var standing: LeaseStanding = .unasked
    var notifiedCommit: Int64 = -1
    var isNoticeDue: Bool = false

    mutating func endLease() {
      end = nil
      isRecalled = false
    }
  }

  private var holders: [Holder] = []
  private var records: [MemberName: HolderRecord] = [:]
  /// One shared record for all stand-bys (followers that do not vote). There can be many, and they come and go under
  /// new names, so a record per name would not protect the writers. A stand-by that stalls commits therefore suspends
  /// the leases of all stand-bys.
  private var standBys: HolderRecord = HolderRecord()
  private var unawaitedUntil: Int64 = .min
  /// The reason why the leader currently grants no lease to any follower, or nil if it grants leases.
  private var generalRefusal: LeaseStanding?
  private var activeAt: Int64 = .min / 2
  /// How many leases have expired while commits were waiting for their holders.
  package private(set) var stallCount: Int = 0

  package var isEmpty: Bool { holders.isEmpty }
  /// The log offset that every holder of a lease has received, or `.max` if no lease is out.
  package var received: Int64 { holders.reduce(.max) { $1.end == nil ? $0 : min($0, $1.received) } }
  /// When the last of the granted leases expires, or nil if no lease is out.
  package var end: Int64? { holders.lazy.compactMap(\.end).max() }
  /// The class from which the leader chooses new ids. It has the remainder 0, and the holder at index n gets the
  /// remainder n + 1.
  package var leadersIDClass: IDClass { IDClass(member: 0, of: holders.count + 1) }
  var nextDeadline: Int64? { holders.lazy.compactMap(\.end).min() }

  /// The reason why this follower may not have a lease now, or nil if it may.
  private func refusal(of holder: Holder, now: Int64) -> LeaseStanding? {
    if let generalRefusal { return generalRefusal }
    if now < unawaitedUntil { return .unawaitedWrites }
    if holder.lateBeats >= Self.lateBeatsMax { return .distant }
    return (records.isEmpty ? nil : records[holder.name]?.refusal(now: now))
      ?? (holder.votes ? nil : standBys.refusal(now: now))
  }

  private func holderIndex(of link: Int) -> Int? { holders.firstIndex { $0.link == link } }

  // MARK: events

  /// Records a follower's request for a lease. `takeNotice` answers it later.
  ///
  /// - Parameter isPrompt: whether the follower answered the latest heartbeat about as fast as the quorum did
  mutating func ask(
    on link: Int, by name: MemberName, votes: Bool, choosesIDs: Bool, isPrompt: Bool, at followerTime: Int64, now: Int64
  ) {
    let index: Int = holderIndex(of: link) ?? holders.count
    if index == holders.count { holders.append(Holder(link: link, name: name, askedAt: now)) }
    holders[index].votes = votes
    holders[index].choosesIDs = choosesIDs
    holders[index].askedAt = now
    holders[index].requestTime = followerTime
    holders[index].lateBeats = isPrompt ? 0 : holders[index].lateBeats + 1
  }

  mutating func note(received offset: Int64, on link: Int) {
    if let index: Int = holderIndex(of: link) { holders[index].received = max(holders[index].received, offset) }
  }

  /// Ends the lease that the follower on this link has returned.
  mutating func takeBack(from link: Int) {
    guard let index: Int = holderIndex(of: link) else { return }
    guard holders[index].isRecalled else {
      _ = holders.remove(at: index)
      return
    }
    holders[index].endLease()
    holders[index].requestTime = nil
  }

  package mutating func noteUnawaitedWrite(now: Int64) { unawaitedUntil = now + Self.unawaitedMilliseconds }

  /// Ends the leases whose time is up, and forgets followers and records that are no longer needed. Returns whether any
  /// lease has expired, and a log message for each expired lease that made commits wait.
  mutating func expire(now: Int64) -> (hasExpired: Bool, stalls: [String]) {
    noteActivity(now: now)
    var hasExpired: Bool = false
    var stalls: [String] = []
    for index in holders.indices where now >= holders[index].end ?? .max {
      holders[index].endLease()
      hasExpired = true
      guard let lag = holders[index].lag, now - lag.since > HolderRecord.toleratedDelay else { continue }
      reach(LeaseStanding.silent)
      stallCount += 1
      stalls.append(
        "\(holders[index].name) was silent, so commits waited \(now - lag.since) ms for the end of its read lease")
      records[holders[index].name, default: HolderRecord()].suspend(because: .silent, now: now)
      if !holders[index].votes { standBys.suspend(because: .silentStandBy, now: now) }
    }
    holders.removeAll { $0.end == nil && now - $0.askedAt > Self.askingMilliseconds }
    if records.values.contains(where: { $0.isForgiven(now: now) }) {
      records = records.filter { !$0.value.isForgiven(now: now) }
    }
    return (hasExpired, stalls)
  }

  /// Called when this node stops leading. Drops the open requests, but keeps the granted leases until they expire,
  /// because their holders still rely on them.
  mutating func endLeadership() {
    holders.removeAll { $0.end == nil }
    for index in holders.indices {
      holders[index].lag = nil
      holders[index].requestTime = nil
    }
  }

  // MARK: decisions

  /// Measures how far each follower lags, and returns the links for which a `LeaseNotice` has become due. Call this
  /// after each event on a leader.
  ///
  /// - Parameters:
  ///   - stored: the log offset that a quorum has stored
  ///   - general: the reason why no follower may have a lease now, or nil if there is no such reason
  mutating func review(stored: Int64, committed: Int64, refusal general: LeaseStanding?, now: Int64) -> [Int] {
    generalRefusal = general
    noteActivity(now: now)
    var links: [Int] = []
    for index in holders.indices {
      measureLag(at: index, behind: stored, now: now)
      guard !holders[index].isNoticeDue else { continue }
      let holds: Bool = holders[index].end != nil && !holders[index].isRecalled
      let needsUpdate: Bool = holds && hasNews(for: holders[index], committed: committed, now: now)
      guard needsUpdate || holders[index].requestTime != nil else { continue }
      holders[index].isNoticeDue = true
      links.append(holders[index].link)
    }
    return links
  }

  /// Whether a holder must be told of a new commit offset, or that its lease is recalled.
  private func hasNews(for holder: Holder, committed: Int64, now: Int64) -> Bool {
    holder.notifiedCommit < committed || refusal(of: holder, now: now) != nil
  }

  /// Restarts the measurement of each follower's lag if the leader itself has been stalled. Such a delay is not the
  /// follower's fault, since its answer may have been waiting in the socket.
  private mutating func noteActivity(now: Int64) {
    guard now - exchange(&activeAt, with: now) > Self.idleMillisecondsMax else { return }
    for index in holders.indices { holders[index].lag?.since = now }
  }

  private mutating func measureLag(at index: Int, behind stored: Int64, now: Int64) {
    if let lag = holders[index].lag, holders[index].received >= lag.offset {
      holders[index].lag = nil
      if now - lag.since > HolderRecord.toleratedDelay {
        records[holders[index].name, default: HolderRecord()].charge(
          delay: now - lag.since, holders: holders.count, now: now)
      }
    }
    if holders[index].lag == nil, holders[index].received < stored { holders[index].lag = (stored, now) }
  }

  func hasNotice(for link: Int) -> Bool { holders.contains { $0.link == link && $0.isNoticeDue } }

  /// Decides whether to grant, renew or recall the lease on this link, and returns the notice to send. Call this only
  /// after the whole log has been handed to the link, so that the notice arrives after all earlier writes.
  ///
  /// - Parameter leaseEnd: the end of the leader's own lease, which no read lease may outlast
  mutating func takeNotice(for link: Int, point: CommitPoint, leaseEnd: Int64, now: Int64, plants: QuorumPlants)
    -> LeaseNotice?
  {
    guard let index: Int = holderIndex(of: link) else { return nil }
    var holder: Holder = holders[index]
    defer { holders[index] = holder }
    holder.isNoticeDue = false
    holder.notifiedCommit = point.committed
    var order: LeaseNotice.Order = .none
    var idClass: IDClass?
    let requestTime: Int64? = holder.requestTime.take()
    if let refusal: LeaseStanding = refusal(of: holder, now: now) {
      holder.standing = refusal
      if holder.end != nil, !exchange(&holder.isRecalled, with: true) { order = .recall }
    } else if let requestTime, !holder.isRecalled {
      let end: Int64 = min(max(leaseEnd, now), now + QuorumMachine.lessMargin(Self.millisecondsMax))
      let milliseconds: Int64 = QuorumMachine.lessMargin(end - now)
      holder.standing = milliseconds > 0 ? .held : .unsteadyLeader
      if milliseconds > 0 {
        // A new holder counts as having the whole current log. That is safe because the grant follows the log in the
        // stream, so the follower cannot use the lease any earlier.
        if holder.end == nil { holder.received = point.received }
        if holder.votes || !plants.has(.forgetsStandBy) { holder.end = max(holder.end ?? end, end) }
        order = .grant(askedAt: requestTime, milliseconds: milliseconds)
        if holder.choosesIDs { idClass = IDClass(member: index + 1, of: holders.count + 1) }
      }
    }
    if holder.standing != holders[index].standing { reach(holder.standing) }
    return LeaseNotice(committed: point.committed, standing: holder.standing, order: order, idClass: idClass)
  }
}
