package import TernQuorum
import TernWire

/// Acknowledgements (rule 1) and the leases that come with them (rule 7).
extension QuorumMachine {
  struct Progress {
    var acknowledged: Int64 = 0
    /// It has acknowledged the log as it was at this time.
    var confirmedAt: Int64 = .min
    /// Its latest lease counts from this time, or from `confirmedAt` if that is later.
    var grantedAt: Int64 = .min
    /// When `acknowledged` has last grown.
    var advancedAt: Int64 = .min / 2
    /// When `acknowledged` has last grown to at least what a quorum had stored.
    var keptUpAt: Int64 = .min / 2
    /// When it has last acknowledged anything. A slow disk does not delay this.
    var heardAt: Int64 = .min / 2
    /// That of the latest heartbeat.
    var roundTrip: Int64 = 1 << 40
  }

  /// Follower: the offset to acknowledge to its leader, which also grants a lease. nil: it must not acknowledge
  /// anything.
  package mutating func acknowledgement(now: Int64) -> Int64? {
    guard case .following(let epoch) = role, epoch >= promise.epoch || plants.has(.skipsFence) else { return nil }
    // The leader's lease is shorter: it begins when the leader asked, and has a margin.
    grant.until = max(grant.until, now + Self.withMargin(max(grant.milliseconds, configuration.leaseMilliseconds)))
    grant.epoch = epoch
    return acknowledgedEnd
  }

  /// The part of the log that this member may acknowledge.
  private var acknowledgedEnd: Int64 {
    configuration.acknowledgesDisk && !plants.has(.acknowledgesUnsynced) ? point.stored : logEnd
  }

  /// Leader: a member has acknowledged the log up to `offset`.
  package mutating func acknowledged(_ member: MemberName, _ offset: Int64, now: Int64) -> [QuorumAction] {
    guard isLeading, member != configuration.own, offset <= logEnd,
      leadership.progress[member] != nil || membership.names.contains(member)
    else { return [] }
    var state = leadership.progress[member] ?? Progress()
    if offset > state.acknowledged {
      state.advancedAt = now
      if offset >= leadership.stored { state.keptUpAt = now }
    }
    (state.acknowledged, state.heardAt) = (max(state.acknowledged, offset), now)
    if let confirmation = leadership.timeline.last(where: { $0.offset <= offset }) {
      state.confirmedAt = max(state.confirmedAt, confirmation.at)
    }
    if plants.has(.countsLeaseFromAnswer) { state.confirmedAt = now + configuration.leaseMilliseconds / 5 }
    leadership.progress[member] = state
    return commit()
  }

  mutating func commit() -> [QuorumAction] {
    guard case .leading(_, let markerEnd?) = role else { return [] }
    func held(by name: MemberName) -> Int64 { leadership.progress[name]?.acknowledged ?? 0 }
    let counted: QuorumMembership = plants.has(.countsByOldMembership) ? QuorumMembership(configuration) : membership
    guard let stored: Int64 = quorumValue(in: counted, own: acknowledgedEnd, others: held) else { return [] }
    leadership.stored = stored
    let upTo: Int64 =
      plants.has(.acknowledgesBeforeQuorum)
      ? logEnd : plants.has(.commitSkipsHolders) ? stored : min(stored, holders.received)
    guard upTo >= markerEnd || plants.has(.commitsBeforeMarker), upTo > committed ?? -1 else { return [] }
    invariant(
      counted.names.count { $0 != configuration.own && held(by: $0) >= upTo } + (acknowledgedEnd >= upTo ? 1 : 0)
        >= membership.copies,
      "a quorum has everything that is committed")
    point.commit(upTo: upTo)
    return [.release(upTo: upTo)]
  }

  /// The greatest value that a quorum has reached; nil with too few members. It allocates nothing, since each
  /// acknowledgement needs it.
  @inline(__always)
  func quorumValue(in members: QuorumMembership, own: Int64, others: (MemberName) -> Int64) -> Int64? {
    withUnsafeTemporaryAllocation(of: Int64.self, capacity: members.names.count + 1) { descending in
      descending[0] = own
      var count: Int = 1
      for name in members.names where name != configuration.own {
        descending[count] = others(name)
        for index in (0..<count).reversed() where descending[index] < descending[index + 1] {
          descending.swapAt(index, index + 1)
        }
        count += 1
      }
      return members.copies <= count ? descending[max(1, members.copies) - 1] : nil
    }
  }

  /// How far each other member has acknowledged, for log messages.
  package var progressText: String {
    membership.names.filter { $0 != configuration.own }.map { name in
      "\(name) \(leadership.progress[name].map { "\($0.acknowledged)" } ?? "(not connected)")"
    }.joined(separator: ", ")
  }

  // MARK: leases

  /// A member whose sync takes longer renews no lease. So a leader that cannot commit stops taking its program's
  /// writes.
  private static let syncMillisecondsMax: Int64 = 1000

  /// Leader: a member has answered the heartbeat that was sent when the log ended at `end`.
  package mutating func heartbeatAnswered(by member: MemberName, sentAt: Int64, logEnd end: Int64, now: Int64) {
    guard isLeading, sentAt <= now, var state: Progress = leadership.progress[member] else { return }
    (state.heardAt, state.roundTrip) = (now, now - max(sentAt, now - 1 << 40))
    if state.acknowledged >= end { state.confirmedAt = max(state.confirmedAt, sentAt) }
    if sentAt <= max(state.confirmedAt, state.advancedAt) + Self.syncMillisecondsMax {
      state.grantedAt = max(state.grantedAt, sentAt)
    }
    leadership.progress[member] = state
  }

  mutating func note(_ end: Int64, at now: Int64) {
    // A sixteenth of the lease is precise enough.
    if let last = leadership.timeline.last, now - last.at < max(1, configuration.leaseMilliseconds / 16) { return }
    leadership.timeline.append((end, now))
    if leadership.timeline.count > 64 { leadership.timeline.removeFirst(leadership.timeline.count - 32) }
  }

  /// Before this time no other leader can exist, since a quorum (including this node) has recently confirmed that it
  /// follows.
  package func leaseEnd() -> Int64 {
    guard membership.copies > 1 else { return .max }
    let time: Int64? = quorumValue(in: membership, own: .max) {
      leadership.progress[$0].map { max($0.confirmedAt, $0.grantedAt) } ?? .min
    }
    guard let time, time != .min else { return .min }
    return time + Self.lessMargin(configuration.leaseMilliseconds)
  }

  /// Leader: for how long it has not heard from a quorum.
  package func silence(now: Int64) -> Int64 {
    let times: [Int64] = membership.names.map {
      $0 == configuration.own ? now : leadership.progress[$0]?.heardAt ?? .min / 2
    }
    return min(now - (times.sorted(by: >).dropFirst(membership.copies - 1).first ?? .min / 2), 1 << 40)
  }

  /// Whether reads can be answered without asking a quorum.
  package func holdsLease(now: Int64) -> Bool {
    guard isLeading, committed != nil else { return false }
    return plants.has(.servesWithoutLease) || now < leaseEnd()
  }

  /// Clocks may differ in speed by up to a tenth.
  static func withMargin(_ lease: Int64) -> Int64 { lease + lease / 10 + 1 }
  package static func lessMargin(_ lease: Int64) -> Int64 { lease - lease / 10 - 1 }
}
