internal import TernEngine

/// The unanswered questions on one link, with the sessions whose reads wait for them.
///
/// A *question* asks the leader how much of the log a linearizable read must see. It is either TERN-READ or
/// TERN-COMMITTED. Each `askedAt` is in milliseconds of the steady clock.
///
/// For these reads, the follower judges expiry as of the leader's answer. A read therefore never misses a key whose
/// lifetime was extended in time, but may show a key that expired while the read was under way.
struct ReadQuestions {
  /// Which kind of question the leader has answered. `leaderTime` is the leader's clock when it took the position, in
  /// milliseconds since 1970.
  enum Answer {
    /// An answer to TERN-COMMITTED. It is sufficient only for reads that depend on nothing but the keys that they name
    /// (`PlainReads`).
    case plain(leaderTime: Int64)
    /// An answer to TERN-READ, which is sufficient for any read.
    case position(leaderTime: Int64)
  }

  /// The open TERN-READ, which the leader answers only after its log is committed. At most one is open at a time, and
  /// all reads that arrive in the meantime share the next TERN-READ.
  var position: (readers: [Session], askedAt: Int64)?
  /// The open TERN-COMMITTED questions for plain reads, oldest first. The leader answers these immediately. They are
  /// numbered in one sequence with the questions for snapshots (`SnapshotPublisher.counts`).
  var plain: [(number: Int64, readers: [Session], askedAt: Int64)] = []
  /// The IDs of the waiting sessions for which TERN-COMMITTED is not enough, so that they need the next TERN-READ.
  var needingPosition: Set<Int64> = []

  var readers: [Session] { (position?.readers ?? []) + plain.flatMap(\.readers) }

  /// When the oldest open question was asked, or nil if no question is open.
  var waitingSince: Int64? { plain.first.map { min($0.askedAt, position?.askedAt ?? .max) } ?? position?.askedAt }

  /// Whether another TERN-COMMITTED may be sent at `time`. At most two open questions may date from the same
  /// millisecond, which makes the readers of a busy follower share questions.
  func allowsPlain(at time: Int64) -> Bool { plain.count < 2 || plain[plain.count - 2].askedAt < time }
}
