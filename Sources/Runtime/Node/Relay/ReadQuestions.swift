internal import TernEngine

/// The open questions on a link for which readers wait. Times are those of the steady clock.
struct ReadQuestions {
  /// The question that the leader has answered, with the time at which it did, in its milliseconds since 1970.
  enum Answer {
    /// It serves only `PlainReads`.
    case plain(leaderTime: Int64)
    /// It serves any read. The leader of an earlier release names no time.
    case position(leaderTime: Int64?)
  }

  /// TERN-READ, which is answered after a commit. One is open at a time, and all reads that arrive meanwhile share the
  /// next.
  var position: (readers: [Session], at: Int64)?
  /// TERN-COMMITTED, which is answered at once, for `PlainReads`. The numbers are those of `SnapshotPublisher.counts`.
  var plain: [(number: Int64, readers: [Session], at: Int64)] = []
  /// The ids of waiting readers that are known to need the next TERN-READ.
  var needingPosition: Set<Int64> = []
  /// False once an answer to TERN-COMMITTED has shown that the leader is of an earlier release.
  var leaderNamesDataEnd: Bool = true

  var readers: [Session] { (position?.readers ?? []) + plain.flatMap(\.readers) }

  var waitingSince: Int64? { plain.first.map { min($0.at, position?.at ?? .max) } ?? position?.at }

  /// At most two open questions are of the same millisecond, so that the readers of a busy follower share them.
  func allowsPlain(at time: Int64) -> Bool { plain.count < 2 || plain[plain.count - 2].at < time }
}
