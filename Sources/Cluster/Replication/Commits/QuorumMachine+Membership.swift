package import TernQuorum
import TernWire

/// Changes of the members while the group is running (rule 9).
extension QuorumMachine {
  /// Leader: the members after this change, or the reason why it is refused now. The marker of this leadership and the
  /// previous change must be committed, and enough members must follow closely to acknowledge writes after the change.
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
    if let changeEnd = leadership.changeEnd, changeEnd > committed {
      return .failure(.init("ERR the previous change (\(membership.version)) is not acknowledged by a quorum yet"))
    }
    // Members that have not received the change elect with redis.conf's number of copies. Their answers must still meet
    // every majority.
    if membership.version == .configured, membership.names.count - membership.copies + 1 <= membership.names.count / 2 {
      return .failure(
        .init(
          """
          ERR members cannot be changed while \(membership.copies) copies of \(membership.names.count) are \
          configured; an odd number with a majority can
          """
        ))
    }
    var names = membership.names
    switch change {
    case .add(let name):
      guard !names.contains(name) else { return .failure(.init("ERR \(name) is a member already")) }
      guard names.count < MemberNames.countMax else {
        return .failure(.init("ERR more than \(MemberNames.countMax) members"))
      }
      guard followsClosely(name, from: markerEnd, now: now) else {
        let advice: String =
          """
          If sentinels hold the elections, send it TERN FENCE \(epoch) and TERN FOLLOW \(epoch) HOST PORT (of this \
          leader)
          """
        return .failure(
          .init("ERR \(name) does not follow this leader closely: start it, and wait until it has the data. \(advice)"))
      }
      names.append(name)
    case .remove(let name):
      guard names.contains(name) else { return .failure(.init("ERR \(name) is not a member")) }
      guard name != configuration.own else {
        return .failure(.init("ERR the leader cannot be removed: hand over first"))
      }
      names.removeAll { $0 == name }
    }
    // Keeps the difference between the copies and a majority.
    let more = membership.copies - (membership.names.count / 2 + 1)
    let new = QuorumMembership(
      version: .init(epoch: epoch, number: membership.version.number + 1), names: names,
      copies: names.count / 2 + 1 + more)
    let close = names.filter { $0 == configuration.own || followsClosely($0, from: markerEnd, now: now) }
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

  /// A disk that has stored nothing new for this long counts as hanging.
  private static let slowSyncMillisecondsMax: Int64 = 5000

  /// Whether the member has a recent state of the log. If all disks are slow, no member has. Then it is enough that the
  /// member answers, and has as much of the log as the quorum.
  private func followsClosely(_ name: MemberName, from markerEnd: Int64, now: Int64) -> Bool {
    guard let state = leadership.progress[name], state.acknowledged >= markerEnd else { return false }
    let lease: Int64 = configuration.leaseMilliseconds + configuration.graceMilliseconds
    let window: Int64 = 2 * (lease + configuration.roundTrip)
    if state.confirmedAt >= now - window { return true }
    guard state.heardAt >= now - window else { return false }
    let isLevelWithQuorum: Bool = state.acknowledged >= leadership.stored
    return now - state.keptUpAt <= (isLevelWithQuorum ? Self.slowSyncMillisecondsMax : window)
  }

  /// Leader: the entry is in the log, ends at `end`, and counts from now on.
  package mutating func membershipAppended(_ new: QuorumMembership, end: Int64, now: Int64) -> [QuorumAction] {
    guard isLeading else { return [] }
    invariant(
      Set(new.names).symmetricDifference(membership.names).count <= 1 || new.names == [configuration.own],
      "the members change by one at a time, except in a recovery")
    invariant(
      leadership.changeEnd ?? -1 <= committed ?? -1, "a change of the members waits for the commit of the previous one")
    membership = new
    noteCounted()
    leadership.changeEnd = end
    return logAdvanced(to: end, now: now)
  }

  /// The stream contained an entry.
  package mutating func membershipApplied(_ new: QuorumMembership) -> [QuorumAction] {
    guard new.version > membership.version else { return [] }
    let was = isMember
    membership = new
    noteCounted()
    guard was != isMember else { return [] }
    return [
      .log(.warning, "\(configuration.own) is \(isMember ? "a member now" : "no longer a member, and is not counted")")
    ]
  }

  /// After a change that includes this node, its answers count in elections.
  mutating func noteCounted() {
    if promise.roster != membership, configuration.members.isEmpty, !configuration.keepsData,
      membership.version > .configured
    {
      (promise.roster, disk.unpersisted) = (membership, true)
    }
    guard promise.isLearner, isMember, membership.version > .configured else { return }
    promise.isLearner = false
    disk.unpersisted = true
  }

  /// Sets the members of a node whose data have none. They reach the disk with the next promise.
  package mutating func adopt(roster: QuorumMembership) {
    (membership, promise.roster, disk.unpersisted) = (roster, roster, true)
    noteCounted()
  }

  /// `TERN RECOVER` on a node that is not a member. The entry that makes it the only one comes next.
  package mutating func joinForRecovery() {
    membership = QuorumMembership(version: membership.version, names: [configuration.own], copies: 1)
  }

  /// Leader: its marker and its latest change of the members are committed.
  package var mayChangeMembers: Bool { committed.map { $0 >= leadership.changeEnd ?? 0 } ?? false }

  /// Leader: the nodes that have acknowledged lately, and those that have acknowledged the whole log.
  package func followers(now: Int64) -> (close: Set<MemberName>, level: Set<MemberName>) {
    guard case .leading(_, let markerEnd?) = role else { return ([], []) }
    let close: [MemberName] = leadership.progress.keys.filter { followsClosely($0, from: markerEnd, now: now) }
    return (Set(close), Set(close.filter { leadership.progress[$0]?.acknowledged == logEnd }))
  }

  /// Leader: forgets learners that have gone. There is a limit to their number.
  package mutating func forgetLearners(besides connected: Set<MemberName>) {
    leadership.progress = leadership.progress.filter { connected.contains($0.key) || membership.names.contains($0.key) }
  }

  /// Nodes that follow without being members.
  package var learners: [MemberName] { leadership.progress.keys.filter { !membership.names.contains($0) }.sorted() }
}
