// Changes the members of a group while the group is running (rule 9).
//
// A membership change is a log entry that adds or removes one member, and takes effect as soon as it is appended. A
// *learner* is a node that follows the leader without counting towards the quorum. The *marker* is the first log entry
// of the leader's epoch, and the *promise* is the election state that a member keeps on disk.
//
// All state is part of the `QuorumMachine`, which the node's lock guards.

package import TernQuorum
import TernWire

extension QuorumMachine {
  /// Returns the membership that would result from `change`, or the reason why the change is refused for now. This node
  /// must be the leader, its marker and the previous change must be committed, and enough members must follow closely
  /// to acknowledge writes after the change.
  ///
  /// - Complexity: O(members).
  package func membership(
    after change: QuorumMembership.Change, now: Int64
  ) -> Result<QuorumMembership, MembershipRefusal> {
    guard case .leading(let epoch, let markerEnd?) = role, let committed else {
      return .failure(
        .init(
          isLeading ? "ERR this leadership is not acknowledged by a quorum yet" : "NOLEADER this member does not lead"))
    }
    guard !configuration.isWatched else {
      return .failure(.init("ERR the members follow the replicas here: use REPLICAOF, or replica-priority 0"))
    }
    if let changeEnd = leadership.changeEnd, changeEnd > committed {
      return .failure(.init("ERR the previous change (\(membership.version)) is not acknowledged by a quorum yet"))
    }
    var names: [MemberName] = membership.names
    switch change {
    case .add(let name):
      guard !names.contains(name) else { return .failure(.init("ERR \(name) is a member already")) }
      guard names.count < MemberNames.countMax else {
        return .failure(.init("ERR more than \(MemberNames.countMax) members"))
      }
      guard followsClosely(name, from: markerEnd, now: now) else {
        return .failure(
          .init("ERR \(name) does not follow this leader closely: start it, and wait until it has the data"))
      }
      names.append(name)
    case .remove(let name):
      guard names.contains(name) else { return .failure(.init("ERR \(name) is not a member")) }
      guard name != configuration.own else {
        return .failure(.init("ERR the leader cannot be removed: hand over first"))
      }
      names.removeAll { $0 == name }
    }
    let new = QuorumMembership(
      version: .init(epoch: epoch, number: membership.version.number + 1), names: names,
      copies: names.count / 2 + 1)
    let close: [MemberName] = names.filter { $0 == configuration.own || followsClosely($0, from: markerEnd, now: now) }
    guard close.count >= new.copies else {
      return .failure(
        .init(
          """
          ERR only \(close.count) of the \(names.count) members would acknowledge \
          (\(close.joined(separator: " "))), \(new.copies) are needed
          """
        ))
    }
    return .success(new)
  }

  /// A follower's disk counts as hanging if it has stored nothing new for this long.
  private static let slowSyncMillisecondsMax: Int64 = 5000

  /// Whether the node has acknowledged the marker and a recent state of the leader's log.
  ///
  /// If all disks are slow, no follower has acknowledged a recent state. So a node also qualifies if it still answers,
  /// and has recently acknowledged as much of the log as the quorum had stored.
  private func followsClosely(_ name: MemberName, from markerEnd: Int64, now: Int64) -> Bool {
    guard let progress = leadership.progress[name], progress.acknowledged >= markerEnd else { return false }
    let lease: Int64 = configuration.leaseMilliseconds + configuration.graceMilliseconds
    let window: Int64 = 2 * (lease + configuration.roundTrip)
    if progress.confirmedAt >= now - window { return true }
    guard progress.heardAt >= now - window else { return false }
    let isLevelWithQuorum: Bool = progress.acknowledged >= leadership.stored
    return now - progress.keptUpAt <= (isLevelWithQuorum ? Self.slowSyncMillisecondsMax : window)
  }

  /// Call this on the leader after it has appended a membership entry that ends at the offset `end`. The new membership
  /// takes effect at once.
  package mutating func membershipAppended(_ new: QuorumMembership, end: Int64, now: Int64) -> [QuorumAction] {
    guard isLeading else { return [] }
    let isSmallChange: Bool = Set(new.names).symmetricDifference(membership.names).count <= 1
    invariant(
      isSmallChange || new.names == [configuration.own] || configuration.isWatched,
      "the members change by one at a time, except in a recovery")
    invariant(
      leadership.changeEnd ?? -1 <= committed ?? -1, "a change of the members waits for the commit of the previous one")
    membership = new
    updatePromiseForMembership()
    leadership.changeEnd = end
    return logAdvanced(to: end, now: now)
  }

  /// Call this when the replication stream contains a membership entry. The entry is ignored unless it is newer than
  /// the current membership.
  package mutating func membershipApplied(_ new: QuorumMembership) -> [QuorumAction] {
    guard new.version > membership.version else { return [] }
    let wasMember: Bool = isMember
    membership = new
    updatePromiseForMembership()
    guard wasMember != isMember else { return [] }
    let level: LogLevel = configuration.isWatched ? .notice : .warning
    return [
      .log(level, "\(configuration.own) is \(isMember ? "a member now" : "no longer a member, and is not counted")")
    ]
  }

  /// Updates the promise after the membership has changed. A learner that the log now names as a member stops being a
  /// learner, so that its answers count in elections.
  mutating func updatePromiseForMembership() {
    guard membership.version > .configured else { return }
    // Without persistence, only the promise can carry the membership across a restart.
    let needsRoster: Bool = configuration.isWatched || !configuration.keepsData
    if needsRoster, promise.roster != membership {
      promise.roster = membership
      disk.needsWrite = true
    }
    guard promise.isLearner, isMember else { return }
    promise.isLearner = false
    disk.needsWrite = true
  }

  /// Sets the membership of a node whose data contain no membership entry. The membership is written to disk with the
  /// next write of the promise.
  package mutating func adopt(roster: QuorumMembership) {
    membership = roster
    promise.roster = roster
    disk.needsWrite = true
    updatePromiseForMembership()
  }

  /// Makes this node the only member, so that `TERN RECOVER` can promote a node that was not a member. The log entry
  /// that records this membership is appended after the promotion.
  package mutating func joinForRecovery() {
    membership = QuorumMembership(version: membership.version, names: [configuration.own], copies: 1)
  }

  /// Whether this node leads, and both its marker and its latest membership change are committed.
  package var mayChangeMembers: Bool { committed.map { $0 >= leadership.changeEnd ?? 0 } ?? false }

  /// Returns the nodes that follow this leader closely (`close`), and the subset of them that has acknowledged the
  /// whole log (`level`). Both sets are empty on a node that does not lead.
  package func followers(now: Int64) -> (close: Set<MemberName>, level: Set<MemberName>) {
    guard case .leading(_, let markerEnd?) = role else { return ([], []) }
    let close: [MemberName] = leadership.progress.keys.filter { followsClosely($0, from: markerEnd, now: now) }
    return (Set(close), Set(close.filter { leadership.progress[$0]?.acknowledged == logEnd }))
  }

  /// Makes the leader forget the learners that are no longer connected. The leader admits only a limited number of
  /// learners, so departed learners would otherwise keep new ones out.
  package mutating func forgetLearners(besides connected: Set<MemberName>) {
    leadership.progress = leadership.progress.filter { connected.contains($0.key) || membership.names.contains($0.key) }
  }

  /// The sorted names of the nodes that follow this leader without being members.
  package var learners: [MemberName] { leadership.progress.keys.filter { !membership.names.contains($0) }.sorted() }
}
