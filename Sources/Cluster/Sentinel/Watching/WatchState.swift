import TernQuorum

/// What a sentinel knows about a *guarded* group: one whose primary has a quorum that follows its replicas, so that a
/// failover loses no acknowledged write (rules 24 to 30 of Sources/Cluster/QuorumRules.md).
struct WatchState: Sendable {
  /// Saved before anything depends on it. nil if this sentinel has lost it, or has never had one.
  var record: ElectionRecord?
  /// The newest epoch in the data of any member that has reported to this process, or that another sentinel knows.
  var reportedEpoch: UInt64 = 0
  /// The quorum's epochs up to this one are over, because the group has returned to Redis's rules.
  var endedEpoch: UInt64 = 0
  /// The last known addresses of the members, for messages about those that are missing.
  var nodes: KnownNodes = KnownNodes()
  /// The latest election to which this process has sent its record.
  var recalledEpoch: UInt64?
  var postponed: PostponedFailover?
  /// The time before which this sentinel does not answer the primary's request for an epoch.
  var renewsAfter: Int64 = .min

  var epoch: UInt64 { max(record?.latest.epoch ?? 0, reportedEpoch) }
  var isGuarded: Bool { epoch > endedEpoch }
}

/// A handover that waits until an election has ended, and a replica is a member.
struct PostponedFailover: Sendable {
  /// The member that should take over; nil for any.
  let successor: MemberName?
  /// The requested time for which the primary may hold back writes.
  let pause: Int64?
  let until: Int64
}

/// A request to several instances at once, and their answers.
package struct Poll: Hashable, Sendable {
  private(set) var asked: Set<InstanceID> = []
  private(set) var awaited: Set<InstanceID> = []
  private(set) var agreed: Set<InstanceID> = []

  mutating func noteAsked(_ id: InstanceID) {
    asked.insert(id)
    awaited.insert(id)
  }

  /// Returns false if no answer was expected.
  @discardableResult
  mutating func noteAnswer(of id: InstanceID, agrees: Bool) -> Bool {
    guard awaited.remove(id) != nil else { return false }
    if agrees { agreed.insert(id) }
    return true
  }
}

/// What an elected sentinel has learned from the records of the others.
package struct Recollection: Hashable, Sendable {
  /// The newest facts of all records; nil if no sentinel has one.
  var record: ElectionRecord?
  /// The number of sentinels that have a record, including this one.
  var knowingCount: Int = 0
  /// The other sentinels that have answered.
  var voters: [InstanceID] = []

  mutating func add(_ other: ElectionRecord?) {
    guard let other else { return }
    record = record?.merged(with: other) ?? other
    knowingCount += 1
  }
}

/// The result of an election, on its way to the disks. Each step ends before the next begins; Tests/Models has the
/// losses that any other order allows.
package struct Recording: Hashable, Sendable {
  enum Step: Int, Sendable {
    /// The voters confirm that they have neither restarted nor voted again since before the nodes answered.
    case confirmation
    /// The nodes whose answers were counted store the winner.
    case nodes
    /// A majority of the sentinels stores the record.
    case sentinels
  }

  let record: ElectionRecord
  let winner: InstanceID
  /// The nodes besides the winner whose answers have decided the election.
  let witnesses: [InstanceID]
  /// The command that lets the winner lead.
  let order: [String]
  var step: Step = .confirmation
  var poll: Poll = Poll()
}
