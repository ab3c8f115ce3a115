#if TERN_PLANTED_BUGS
  import TernQuorum

  /// The invariants that hold after every event. Those of a single transition stand where it happens.
  extension QuorumMachine {
    /// The values that may only grow.
    package struct Marks {
      fileprivate let role: Role
      fileprivate let promised: UInt64
      fileprivate let stored: UInt64
      fileprivate let logEnd: Int64
      fileprivate let committed: Int64?
      fileprivate let members: QuorumMembership.Version
    }

    package var marks: Marks {
      Marks(
        role: role, promised: promise.epoch, stored: disk.storedEpoch, logEnd: logEnd, committed: committed, members: membership.version)
    }

    package func checkInvariants(since before: Marks) {
      invariant(promise.epoch >= before.promised, "the promise never decreases")
      invariant(disk.storedEpoch >= before.stored, "the promise on disk never decreases")
      invariant(syncedEnd <= logEnd, "the synced part of the log is within the log")
      invariant(membership.names.isEmpty || 2 * membership.copies > membership.names.count, "a quorum is a majority")
      guard case .leading(let epoch, let markerEnd) = role else { return invariant(committed == nil, "only a leader commits") }
      invariant(epoch == promise.epoch, "a leader's epoch equals its promise")
      invariant(markerEnd == nil || historyEpoch == epoch, "a leader's data are of its epoch")
      invariant(committed ?? 0 <= logEnd, "the commit offset is within the log")
      invariant(committed ?? .max >= markerEnd ?? .max, "nothing is committed before the marker")
      invariant(leadership.progress.values.allSatisfy { $0.acknowledged <= logEnd }, "no member acknowledges more than the leader has")
      guard case .leading(epoch, _) = before.role else { return }
      invariant(logEnd >= before.logEnd, "a leader's log never shrinks")
      invariant(committed ?? -1 >= before.committed ?? -1, "the commit offset never decreases within a leadership")
      invariant(membership.version >= before.members, "a leader never returns to earlier members")
    }
  }
#endif
