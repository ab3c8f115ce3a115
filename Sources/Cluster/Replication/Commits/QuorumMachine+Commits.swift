// Turns the members' acknowledgements into commits (rule 1), and into the leader's lease (rule 7).
//
// With each acknowledgement, a follower grants a *lease*: for a limited time, the follower will not help to elect
// another leader. While a quorum's leases last, the leader can answer reads without consulting the followers. The
// *marker* is the first log entry of the leader's epoch.
//
// All state is part of the `QuorumMachine`, which the node's lock guards.

package import TernQuorum
import TernWire

extension QuorumMachine {
  /// The upper limit for measured durations, in milliseconds. It also stands for a duration that is not known.
  private static let durationMillisecondsMax: Int64 = 1 << 40

  /// What the leader knows about one follower. Times are milliseconds of the leader's monotonic clock.
  struct Progress {
    /// The highest log offset that the follower has acknowledged.
    var acknowledged: Int64 = 0
    /// The latest time for which the follower has acknowledged everything that the leader's log then contained.
    var confirmedAt: Int64 = .min
    /// When the leader sent the latest heartbeat whose answer renewed the follower's lease. The lease counts from this
    /// time, or from `confirmedAt` if that is later.
    var grantedAt: Int64 = .min
    /// When `acknowledged` last increased.
    var advancedAt: Int64 = .min / 2
    /// When `acknowledged` last increased to at least the offset that a quorum had stored at that moment.
    var keptUpAt: Int64 = .min / 2
    /// When the follower last sent an acknowledgement or answered a heartbeat. A slow disk on the follower does not
    /// delay these messages.
    var heardAt: Int64 = .min / 2
    /// The round-trip time of the latest heartbeat that the follower has answered, in milliseconds.
    var roundTrip: Int64 = QuorumMachine.durationMillisecondsMax
    /// In a watched group, whether the follower wants to be a member; nil until it has said so.
    var wantsSeat: Bool?
  }

  /// Returns the offset that this follower should acknowledge to its leader, and records the lease that the
  /// acknowledgement grants. Returns nil if the member must not acknowledge anything, because it does not follow the
  /// epoch that it has promised.
  package mutating func acknowledgement(now: Int64) -> Int64? {
    guard case .following(let epoch) = role else { return nil }
    guard epoch >= promise.epoch || plants.has(.skipsFence) else { return nil }
    // The follower honours the lease for longer than the leader relies on it. The leader counts from the earlier time
    // at which it asked, and subtracts a margin where the follower adds one.
    grant.until = max(grant.until, now + Self.withMargin(max(grant.milliseconds, configuration.leaseMilliseconds)))
    grant.epoch = epoch
    return acknowledgedEnd
  }

  /// The offset up to which this member may acknowledge the log. With `appendfsync always`, only the part on disk
  /// counts.
  private var acknowledgedEnd: Int64 {
    configuration.acknowledgesDisk && !plants.has(.acknowledgesUnsynced) ? point.stored : logEnd
  }

  /// Records on the leader that `member` has acknowledged the log up to `offset`, and commits what a quorum now has.
  package mutating func acknowledged(_ member: MemberName, upTo offset: Int64, now: Int64) -> [QuorumAction] {
    guard isLeading, offset <= logEnd else { return [] }
    guard member != configuration.own else { return [] }
    let isKnown: Bool = leadership.progress[member] != nil || membership.names.contains(member)
    guard isKnown else { return [] }
    var progress: Progress = leadership.progress[member] ?? Progress()
    if offset > progress.acknowledged {
      progress.advancedAt = now
      if offset >= leadership.stored { progress.keptUpAt = now }
    }
    progress.acknowledged = max(progress.acknowledged, offset)
    progress.heardAt = now
    if let confirmation = leadership.timeline.last(where: { $0.offset <= offset }) {
      progress.confirmedAt = max(progress.confirmedAt, confirmation.at)
    }
    if plants.has(.countsLeaseFromAnswer) { progress.confirmedAt = now + configuration.leaseMilliseconds / 5 }
    leadership.progress[member] = progress
    return commit()
  }

  /// Advances the leader's commit offset as far as a quorum has acknowledged the log and every holder of a read lease
  /// has received it (rules 1 and 19). Nothing is committed before the marker is (rule 5).
  mutating func commit() -> [QuorumAction] {
    guard case .leading(_, let markerEnd?) = role else { return [] }
    func held(by name: MemberName) -> Int64 { leadership.progress[name]?.acknowledged ?? 0 }
    let counted: QuorumMembership = plants.has(.countsByOldMembership) ? promise.roster ?? membership : membership
    guard var stored: Int64 = quorumValue(in: counted, own: acknowledgedEnd, others: held) else { return [] }
    // An election relies on the answer of a watched primary alone, so it must be one of the copies (rule 25).
    if configuration.isWatched, !plants.has(.commitsWithoutPrimary) { stored = min(stored, acknowledgedEnd) }
    leadership.stored = stored
    let upTo: Int64 =
      plants.has(.acknowledgesBeforeQuorum)
      ? logEnd : plants.has(.commitSkipsHolders) ? stored : min(stored, holders.received)
    guard upTo >= markerEnd || plants.has(.commitsBeforeMarker) else { return [] }
    guard upTo > committed ?? -1 else { return [] }
    invariant(
      counted.names.count { $0 != configuration.own && held(by: $0) >= upTo } + (acknowledgedEnd >= upTo ? 1 : 0)
        >= membership.copies,
      "a quorum has everything that is committed")
    point.commit(upTo: upTo)
    return [.release(upTo: upTo)]
  }

  /// Returns the greatest value that at least `members.copies` members have reached, or nil if there are fewer members
  /// than that. It avoids heap allocation, because it runs for every acknowledgement.
  ///
  /// - Parameters:
  ///   - own: The value of this member.
  ///   - others: Returns the value of another member.
  @inline(__always)
  func quorumValue(in members: QuorumMembership, own: Int64, others: (MemberName) -> Int64) -> Int64? {
    guard members.sets.isEmpty else { return twoCopyValue(in: members.sets, own: own, others: others) }
    return withUnsafeTemporaryAllocation(of: Int64.self, capacity: members.names.count + 1) { descending in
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

  /// Returns the greatest value that two members of each set have reached, or the only member of a set.
  @inline(__always)
  private func twoCopyValue(in sets: [[MemberName]], own: Int64, others: (MemberName) -> Int64) -> Int64 {
    var result: Int64 = .max
    for set in sets {
      var highest: Int64 = .min
      var second: Int64 = .min
      for name in set {
        let value: Int64 = name == configuration.own ? own : others(name)
        second = max(second, min(highest, value))
        highest = max(highest, value)
      }
      result = min(result, set.count == 1 ? highest : second)
    }
    return result
  }

  /// A list of the other members and the offsets that they have acknowledged, for log messages.
  package var progressText: String {
    membership.names.filter { $0 != configuration.own }.map { name in
      "\(name) \(leadership.progress[name].map { "\($0.acknowledged)" } ?? "(not connected)")"
    }.joined(separator: ", ")
  }

  // MARK: leases

  /// A follower's answers to heartbeats stop renewing the lease if its disk sync holds up its acknowledgements for
  /// longer than this. As a result, a leader that cannot commit loses its lease, and stops accepting writes from the
  /// embedding program.
  private static let syncMillisecondsMax: Int64 = 1000

  /// Records on the leader that `member` has answered a heartbeat. The heartbeat was sent at the time `sentAt`, when
  /// the leader's log ended at the offset `end`.
  package mutating func heartbeatAnswered(by member: MemberName, sentAt: Int64, logEnd end: Int64, now: Int64) {
    guard isLeading, sentAt <= now else { return }
    guard var progress: Progress = leadership.progress[member] else { return }
    progress.heardAt = now
    progress.roundTrip = now - max(sentAt, now - Self.durationMillisecondsMax)
    if progress.acknowledged >= end { progress.confirmedAt = max(progress.confirmedAt, sentAt) }
    if sentAt <= max(progress.confirmedAt, progress.advancedAt) + Self.syncMillisecondsMax {
      progress.grantedAt = max(progress.grantedAt, sentAt)
    }
    leadership.progress[member] = progress
  }

  /// Adds an entry to the leader's timeline, which says that the log ended at the offset `end` at the time `now`.
  mutating func recordInTimeline(logEnd end: Int64, at now: Int64) {
    // One entry for each sixteenth of the lease's duration is precise enough.
    if let last = leadership.timeline.last, now - last.at < max(1, configuration.leaseMilliseconds / 16) { return }
    leadership.timeline.append((end, now))
    if leadership.timeline.count > 64 { leadership.timeline.removeFirst(leadership.timeline.count - 32) }
  }

  /// Returns the time at which the leader's lease ends. No other leader can be elected before that time, because a
  /// quorum, counting this node, has recently confirmed this leadership.
  package func leaseEnd() -> Int64 {
    guard membership.copies > 1 else { return .max }
    let time: Int64? = quorumValue(in: membership, own: .max) {
      leadership.progress[$0].map { max($0.confirmedAt, $0.grantedAt) } ?? .min
    }
    guard let time, time != .min else { return .min }
    return time + Self.lessMargin(configuration.leaseMilliseconds)
  }

  /// Returns the number of milliseconds since the leader last heard from a quorum of the members, counting itself.
  package func silence(now: Int64) -> Int64 {
    let quorumHeardAt: Int64 =
      quorumValue(in: membership, own: now) { leadership.progress[$0]?.heardAt ?? .min / 2 } ?? .min / 2
    return min(now - quorumHeardAt, Self.durationMillisecondsMax)
  }

  /// Whether this node is a leader with a committed marker and a valid lease, and so may answer reads without asking a
  /// quorum.
  package func holdsLease(now: Int64) -> Bool {
    guard isLeading, committed != nil else { return false }
    return plants.has(.servesWithoutLease) || now < leaseEnd()
  }

  /// Lengthens a lease by a tenth, for the side that grants the lease. The members' clocks may differ in speed by up to
  /// a tenth.
  static func withMargin(_ lease: Int64) -> Int64 { lease + lease / 10 + 1 }
  /// Shortens a lease by a tenth, for the side that relies on the lease, in case the members' clocks differ in speed.
  package static func lessMargin(_ lease: Int64) -> Int64 { lease - lease / 10 - 1 }
}
