// The invariants of `QuorumMachine` that must hold after every event. Only builds with planted bugs check them. An
// invariant that concerns a single transition is stated in the method that makes the transition.

#if TERN_PLANTED_BUGS
  import TernQuorum

  extension QuorumMachine {
    /// The machine's state before an event, kept so that `checkInvariants` can verify that no epoch, offset or
    /// membership version has moved backwards.
    package struct Marks {
      fileprivate let role: Role
      fileprivate let promised: UInt64
      fileprivate let stored: UInt64
      fileprivate let point: CommitPoint
      fileprivate let members: QuorumMembership.Version
    }

    package var marks: Marks {
      Marks(role: role, promised: promise.epoch, stored: disk.storedEpoch, point: point, members: membership.version)
    }

    package func checkInvariants(since before: Marks) {
      invariant(promise.epoch >= before.promised, "the promise never decreases")
      invariant(disk.storedEpoch >= before.stored, "the promise on disk never decreases")
      point.checkInvariants(leadingSince: isLeading && role == before.role ? before.point : nil)
      let isMajority: Bool = membership.names.isEmpty || 2 * membership.copies > membership.names.count
      invariant(isMajority || configuration.isWatched, "a quorum is a majority")
      guard case .leading(let epoch, let markerEnd) = role else { return }
      invariant(epoch == promise.epoch, "a leader's epoch equals its promise")
      invariant(markerEnd == nil || historyEpoch == epoch, "a leader's data are of its epoch")
      invariant(point.committed <= holders.received, "each holder of a read lease has received what is committed")
      invariant(committed ?? .max >= markerEnd ?? .max, "nothing is committed before the marker")
      invariant(
        leadership.progress.values.allSatisfy { $0.acknowledged <= logEnd },
        "no member acknowledges more than the leader has")
      guard case .leading(epoch, _) = before.role else { return }
      invariant(membership.version >= before.members, "a leader never returns to earlier members")
    }
  }
#endif
