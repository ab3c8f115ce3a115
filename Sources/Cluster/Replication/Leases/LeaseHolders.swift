import TernQuorum

/// The read leases that a leader has granted (rule 19), without I/O. `ReadLease` is the follower's end. Times are
/// steady milliseconds.
///
/// ```
/// asking ── grant ─▶ holding ── recall ─▶ recalled
///    ▲─── returned, or run out ──┴────────────┘
/// ```
///
/// Safety rests on two values. Nothing is committed or published beyond `received`, and the leader lets nobody succeed
/// it before `end`. Both count a holder until it has returned its lease or that has run out, whatever happens to its
/// link or to the leadership. Everything else only decides who is worth a lease.
///
/// A holder is a link, not a member: a late message on a former link must not end the lease of the present one.
package struct LeaseHolders {
  /// A longer `tern-lease` does not make a dead holder more expensive.
  package static let millisecondsMax: Int64 = 200
  /// A follower that has not asked for this long is forgotten.
  private static let askingMilliseconds: Int64 = 1000
  /// Leases stay off for this long after a write that returns before its commit.
  private static let unawaitedMilliseconds: Int64 = 1000
  /// A member is distant if it answers this many heartbeats in a row late.
  private static let lateBeatsMax: Int = 8
  /// Heartbeats are more frequent than this. So a leader without an event for this long was busy or suspended.
  private static let idleMillisecondsMax: Int64 = millisecondsMax / 2

  private struct Holder {
    let link: Int
    let name: MemberName
    var votes: Bool = true
    var choosesIDs: Bool = false
    /// nil without a lease.
    var end: Int64?
    var isRecalled: Bool = false
    var received: Int64 = -1
    /// A quorum has had this offset since that time, and this member lacks it.
    var lag: (offset: Int64, since: Int64)?
    var lateBeats: Int = LeaseHolders.lateBeatsMax
    var askedAt: Int64
    /// Its own time, in a request without an answer.
    var request: Int64?
    var standing: LeaseStanding = .unasked
    var toldCommit: Int64 = -1
    var isNoticeDue: Bool = false

    mutating func endLease() {
      end = nil
      isRecalled = false
    }
  }

  private var holders: [Holder] = []
  private var records: [MemberName: HolderRecord] = [:]
  /// Stand-bys come and go under new names, and can be many. So one that stalls the writers pauses the leases of all.
  private var standBys: HolderRecord = HolderRecord()
  private var unawaitedUntil: Int64 = .min
  /// Why the leader grants nothing at present.
  private var obstacle: LeaseStanding?
  private var activeAt: Int64 = .min / 2
  /// How many leases have run out while commits waited for their holders.
  package private(set) var stallCount: Int = 0

  package var isEmpty: Bool { holders.isEmpty }
  /// All holders have the log up to here; `.max` without any.
  package var received: Int64 { holders.reduce(.max) { $1.end == nil ? $0 : min($0, $1.received) } }
  /// When the last lease runs out; nil without any.
  package var end: Int64? { holders.lazy.compactMap(\.end).max() }
  /// The leader's ids have the remainder 0, and those of holder n have n + 1.
  package var leadersIDClass: IDClass { IDClass(member: 0, of: holders.count + 1) }
  var nextDeadline: Int64? { holders.lazy.compactMap(\.end).min() }

  private func refusal(of holder: Holder, now: Int64) -> LeaseStanding? {
    if let obstacle { return obstacle }
    if now < unawaitedUntil { return .unawaitedWrites }
    if holder.lateBeats >= Self.lateBeatsMax { return .distant }
    return (records.isEmpty ? nil : records[holder.name]?.refusal(now: now))
      ?? (holder.votes ? nil : standBys.refusal(now: now))
  }

  private func index(of link: Int) -> Int? { holders.firstIndex { $0.link == link } }

  // MARK: events

  /// - Parameter isPrompt: it has answered the latest heartbeat about as fast as the quorum
  mutating func ask(
    on link: Int, by name: MemberName, votes: Bool, choosesIDs: Bool, isPrompt: Bool, at theirTime: Int64, now: Int64
  ) {
    let place: Int = index(of: link) ?? holders.count
    if place == holders.count { holders.append(Holder(link: link, name: name, askedAt: now)) }
    holders[place].votes = votes
    holders[place].choosesIDs = choosesIDs
    holders[place].askedAt = now
    holders[place].request = theirTime
    holders[place].lateBeats = isPrompt ? 0 : holders[place].lateBeats + 1
  }

  mutating func note(received offset: Int64, on link: Int) {
    if let place: Int = index(of: link) { holders[place].received = max(holders[place].received, offset) }
  }

  mutating func takeBack(from link: Int) {
    guard let place: Int = index(of: link) else { return }
    guard holders[place].isRecalled else {
      _ = holders.remove(at: place)
      return
    }
    holders[place].endLease()
    holders[place].request = nil
  }

  package mutating func noteUnawaitedWrite(now: Int64) { unawaitedUntil = now + Self.unawaitedMilliseconds }

  /// Returns whether a lease has run out, and a message for the log about each one that commits have waited for.
  mutating func expire(now: Int64) -> (hasExpired: Bool, stalls: [String]) {
    noteActivity(now: now)
    var hasExpired: Bool = false
    var stalls: [String] = []
    for place in holders.indices where now >= holders[place].end ?? .max {
      holders[place].endLease()
      hasExpired = true
      guard let lag = holders[place].lag, now - lag.since > HolderRecord.toleratedDelay else { continue }
      reach(LeaseStanding.silent)
      stallCount += 1
      stalls.append(
        "\(holders[place].name) was silent, so commits waited \(now - lag.since) ms for the end of its read lease")
      records[holders[place].name, default: HolderRecord()].suspend(because: .silent, now: now)
      if !holders[place].votes { standBys.suspend(because: .silentStandBy, now: now) }
    }
    holders.removeAll { $0.end == nil && now - $0.askedAt > Self.askingMilliseconds }
    if records.values.contains(where: { $0.isForgiven(now: now) }) {
      records = records.filter { !$0.value.isForgiven(now: now) }
    }
    return (hasExpired, stalls)
  }

  /// Only the leases remain, until they run out.
  mutating func endLeadership() {
    holders.removeAll { $0.end == nil }
    for place in holders.indices { (holders[place].lag, holders[place].request) = (nil, nil) }
  }

  // MARK: decisions

  /// Call this after each event of a leader. Returns the links for which a notice has become due.
  ///
  /// - Parameter stored: a quorum has the log up to here
  mutating func review(stored: Int64, committed: Int64, obstacle: LeaseStanding?, now: Int64) -> [Int] {
    self.obstacle = obstacle
    noteActivity(now: now)
    var links: [Int] = []
    for place in holders.indices {
      measureLag(at: place, behind: stored, now: now)
      guard !holders[place].isNoticeDue else { continue }
      let holds: Bool = holders[place].end != nil && !holders[place].isRecalled
      let hasNews: Bool =
        holds && (holders[place].toldCommit < committed || refusal(of: holders[place], now: now) != nil)
      guard hasNews || holders[place].request != nil else { continue }
      holders[place].isNoticeDue = true
      links.append(holders[place].link)
    }
    return links
  }

  /// The leader's own pause is not a holder's fault: its answer may have waited in the socket.
  private mutating func noteActivity(now: Int64) {
    guard now - exchange(&activeAt, with: now) > Self.idleMillisecondsMax else { return }
    for place in holders.indices { holders[place].lag?.since = now }
  }

  private mutating func measureLag(at place: Int, behind stored: Int64, now: Int64) {
    if let lag = holders[place].lag, holders[place].received >= lag.offset {
      holders[place].lag = nil
      if now - lag.since > HolderRecord.toleratedDelay {
        records[holders[place].name, default: HolderRecord()].charge(
          delay: now - lag.since, holders: holders.count, now: now)
      }
    }
    if holders[place].lag == nil, holders[place].received < stored { holders[place].lag = (stored, now) }
  }

  func hasNotice(for link: Int) -> Bool { holders.contains { $0.link == link && $0.isNoticeDue } }

  /// Call this only when the link has been given the whole log.
  ///
  /// - Parameter leaseEnd: that of the leader's own lease, which no grant may outlast
  mutating func takeNotice(for link: Int, _ point: CommitPoint, leaseEnd: Int64, now: Int64, _ plants: QuorumPlants)
    -> LeaseNotice?
  {
    guard let place: Int = index(of: link) else { return nil }
    var holder: Holder = holders[place]
    defer { holders[place] = holder }
    (holder.isNoticeDue, holder.toldCommit) = (false, point.committed)
    var order: LeaseNotice.Order = .none
    var idClass: IDClass?
    let request: Int64? = holder.request.take()
    if let refusal: LeaseStanding = refusal(of: holder, now: now) {
      holder.standing = refusal
      if holder.end != nil, !exchange(&holder.isRecalled, with: true) { order = .recall }
    } else if let request, !holder.isRecalled {
      let end: Int64 = min(max(leaseEnd, now), now + QuorumMachine.lessMargin(Self.millisecondsMax))
      let milliseconds: Int64 = QuorumMachine.lessMargin(end - now)
      holder.standing = milliseconds > 0 ? .held : .unsteadyLeader
      if milliseconds > 0 {
        // It cannot use a new lease before it has all that precedes the grant.
        if holder.end == nil { holder.received = point.received }
        if holder.votes || !plants.has(.forgetsStandBy) { holder.end = max(holder.end ?? end, end) }
        order = .grant(askedAt: request, milliseconds: milliseconds)
        if holder.choosesIDs { idClass = IDClass(member: place + 1, of: holders.count + 1) }
      }
    }
    if holder.standing != holders[place].standing { reach(holder.standing) }
    return LeaseNotice(committed: point.committed, standing: holder.standing, order: order, idClass: idClass)
  }
}
