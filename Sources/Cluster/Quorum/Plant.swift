/// A planted bug: it breaks a single rule, and the simulator or a test must find it. See Tests/Simulation.md.
package enum Plant: UInt64, CaseIterable, Sendable {
  case acknowledgesBeforeQuorum
  case skipsFence
  case followsLower
  case raisesHistoryEarly
  case forgetsPromise
  /// A fence is answered before the promise is on the disk.
  case answersBeforeDisk
  case trustsAmnesiac
  /// A member without a past vouches for its emptiness.
  case trustsBlank
  /// A member that may have lost data counts as trusted as soon as it follows a leader.
  case regainsTrustEarly
  case resumesLeadership
  case promotesRestarted
  case commitsBeforeMarker
  /// Acknowledgements to an earlier leadership count in the next.
  case keepsProgress
  /// Any connection that acknowledges counts as a member.
  case countsObservers
  /// At the end of a leadership, `CommitPoint` takes the whole log for committed.
  case settlesTail
  /// With `appendfsync always`, received data are acknowledged before they are on disk.
  case acknowledgesUnsynced
  /// Replies that were held when the leadership ended are released, as if their writes had been acknowledged.
  case keepsHeldReplies
  /// A reply that no quorum has acknowledged in time is let go.
  case releasesAtTimeout
  /// Replies to reads are not held, whatever they may have seen.
  case answersReadsAtOnce
  case servesWithoutLease
  /// The lease is counted from when the acknowledgement came, and without a margin.
  case countsLeaseFromAnswer
  case answersWithinLease
  /// Reads are answered by members that do not lead.
  case servesWithoutLeading
  /// A member without a promise follows any order to follow.
  case followsUnfenced
  /// A member that was not trusted is, after another restart.
  case forgetsDistrust
  /// A new leader continues logs that went on beyond its own beginning.
  case continuesForked
  /// The most bytes win, whatever epoch they belong to.
  case choosesByOffset
  /// Accepts one answer less than the number that must intersect every set of acknowledging members.
  case choosesFromMinority
  /// Counts untrusted answers.
  case choosesUntrusted
  /// Claims that the leader has stood down, although it has not said so.
  case claimsRelease
  /// Counts commits by the founding members, and ignores later changes of the members.
  case countsByOldMembership
  /// A member that has cut its damaged log is as trusted as before.
  case trustsRepaired
  /// Elects from members with empty or cut files as soon as all have answered.
  case ignoresLostDisks
  /// A deposed leader cuts its log at its checkpoint, although more is committed.
  case cutsCommitted

  // The following bugs need instances that come and go, or a scenario.

  /// Any `tern-size` instances found a cluster, however many others discovery names.
  case foundsInMinority
  /// Only a leader that has ended is replaced.
  case keepsSilentLeader
  /// Absent voters are never replaced.
  case keepsAbsentVoters
  /// A follower reads without waiting for its leader's position.
  case readsBehindLeader
  /// A follower's replies do not wait until what they have seen is committed.
  case showsUncommitted
  /// A forwarded write without a reply is sent again.
  case repeatsForwarded
  /// After a failed full sync, a member that has freed its data takes its empty memory for them.
  case forgetsFreedData
  /// An empty instance is ready while it waits for others.
  case isReadyWhileWaiting
  /// A leader's signs of life do not count.
  case deposesBusyLeader
  /// Timeouts neither follow the delay of links nor back off.
  case ignoresDelays
  /// A blank instance joins any cluster that contacts it.
  case joinsUnnamed
  /// The doctor counts voters whose disks fail.
  case countsDefectiveVoters
  /// A leader goes on writing while saves overfill its followers.
  case ignoresFullFollowers
  /// An empty instance is ready beside a cluster that has lost its majority.
  case isReadyWhileEmpty
  /// A member that is cut off serves asynchronous reads to all users that it knows.
  case trustsStaleUsers
  /// An instance with another cluster's directory leads beside the cluster that its discovery names.
  case ignoresRivals
  /// A member trusts a leader that a recovery has appointed like one that was elected.
  case trustsRecovery

  // Read leases (rule 19). Tests/Simulation.md describes each one.

  case countsLeaseFromGrant, outlivesLeadersLease, grantOvertakesLog
  case commitSkipsHolders, forgetsStandBy, tellsStoredOffset
  case holderIgnoresChanges, holderShowsUncommitted, overlooksRemovedKeys
  case closedLinkEndsLease, leaderVotesAtOnce, restartVotesAtOnce, handsOverWithoutRecall

  // Groups that sentinels watch (rules 24 to 30).

  /// A primary that cannot commit removes its replicas without asking the sentinels.
  case goesOnAloneUnasked
  /// The sentinels' record does not say that an epoch began alone.
  case forgetsAloneEpoch
  /// A log from before an epoch that began alone can win.
  case ignoresFloor
  /// The answer of any former primary counts like that of the latest one.
  case anyPrimarySuffices
  /// The members change by a single log entry.
  case changesInOneStep
  /// One trusted member decides an election.
  case oneAnswerSuffices
  /// A restarted primary leads alone, although it had replicas.
  case resumesWithMembers
  /// An election relies on the record although most sentinels have lost theirs.
  case trustsForgetfulSentinels
  /// Two replicas commit a write that is not on the primary's disk yet.
  case commitsWithoutPrimary
}

/// The planted bugs of a member, a coordinator or a sentinel. They have an effect only in builds with
/// `TERN_PLANTED_BUGS`.
package struct QuorumPlants: ExpressibleByArrayLiteral, Hashable, Sendable {
  private let bits: UInt128

  package init(arrayLiteral plants: Plant...) { bits = plants.reduce(0) { $0 | 1 << $1.rawValue } }

  #if TERN_PLANTED_BUGS
    package static let areCompiledIn = true
    package func has(_ plant: Plant) -> Bool { bits & 1 << plant.rawValue != 0 }
  #else
    package static let areCompiledIn = false
    /// The optimizer removes what depends on it.
    @inlinable package func has(_ plant: Plant) -> Bool { false }
  #endif
}
