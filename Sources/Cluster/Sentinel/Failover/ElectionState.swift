/// This sentinel's vote, and the conditions for its own candidacy.
struct ElectionState: Sendable {
  /// The candidate of the latest vote. Invariant: it is on disk before the vote is sent.
  var leader: String?
  var leaderEpoch: UInt64 = 0
  /// The latest failover attempt, by this sentinel or by one that it has voted for. The next one must keep a distance.
  /// nil if it need not.
  var latestAttempt: Int64?
  var delayLoggedFor: Int64?
  /// When this sentinel becomes a candidate. Chosen when all other conditions are met.
  var candidacy: Int64?
  /// The number of consecutive elections without a winner.
  var splitVotes: Int64 = 0
  /// When this sentinel last voted for another one, and so left a failover to it.
  var votedForOtherAt: Int64?
  /// When the primary's address last changed.
  var switchedAt: Int64?
  /// The instance that was the primary until then.
  var deposed: InstanceID?

  /// Keeps the epoch of the latest vote, which must stay valid.
  mutating func reset() {
    leader = nil
    latestAttempt = nil
    candidacy = nil
    splitVotes = 0
  }
}
