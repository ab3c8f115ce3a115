/// Bugs that can be planted on purpose in the fast paths that bypass the state machines for reads and commits.
/// `ShortcutTests` must detect each of them. They exist only in a build with `TERN_PLANTED_BUGS`. The instruction
/// budget measures that build, so call `has` only in branches that the common case does not take.
///
/// A snapshot is *settled* if a read may decode from it directly, without a `ReadCall` (see `ReadHost.settled`).
package enum ShortcutPlants {
  package enum Plant: CaseIterable, Sendable {
    /// A read uses a snapshot directly even though the snapshot contains uncommitted changes.
    case settlesUncommitted
    /// A read uses a snapshot directly even though an earlier write of this instance has an unknown outcome, and may be
    /// missing from the snapshot.
    case settlesDespiteOpenOutcomes
    /// A read that uses a snapshot directly ignores that the leader's clock may be ahead, and so returns keys that have
    /// expired on the leader.
    case ignoresClockMargin
    /// A linearizable `get` reports a record as missing because it has expired in the snapshot, although a later write
    /// may have extended its lifetime before it expired.
    case getHidesExpired
    /// A linearizable query leaves a record out of its page because the record has expired in the snapshot, although a
    /// later write may have extended its lifetime before it expired.
    case pageHidesExpired
    /// A read runs its closure without waiting for the leader's log, even though an earlier write of this instance has
    /// an unknown outcome.
    case startsDespiteOpenOutcomes
    /// A read on the fast path returns right after its closure has run, even if the closure saw uncommitted data or
    /// expired keys.
    case endsBeforeCommit
    /// A follower's read uses the leader's answer to a question that was sent before the read began.
    case joinsOpenQuestion
    /// A follower itself answers a command that was meant for the leader, even if the command asks about the server
    /// rather than about keys.
    case answersAnyCommand
    /// A write closure that runs on the leader and writes nothing returns before the data that it read are committed.
    case leaderReturnsUncommitted
    /// The leader accepts an id that the id counter had skipped, although somebody has changed the counter since then.
    case ignoresChangedCounter
    /// Ids that a transaction skipped are still treated as free after that transaction was rolled back.
    case keepsUndoneSkips
    /// A follower chooses a new id as if it held a read lease, although it holds none.
    case choosesWithoutLease
    /// A session's lifetime is never renewed if the session was found in this instance's local data.
    case sessionSkipsRenewal
    /// A cached value is served although one of its tags was invalidated.
    case cacheIgnoresTags
    /// An attempt to take a lock is refused without asking the leader, because this instance's possibly outdated data
    /// show a holder.
    case lockTrustsOwnData
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    @inline(never) package static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    @inlinable @inline(__always) package static func has(_ plant: Plant) -> Bool { false }
  #endif
}
