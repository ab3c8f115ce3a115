/// Mistakes in the shortcuts beside the machines of reads and commits, which `ShortcutTests` must find. Only a build
/// with `TERN_PLANTED_BUGS` has them. Ask outside the fast path, since the instruction budget measures that build.
package enum ShortcutPlants {
  package enum Plant: CaseIterable, Sendable {
    /// A snapshot with uncommitted changes counts as settled.
    case settlesUncommitted
    /// A snapshot counts as settled after a write of this instance has ended with an unknown outcome.
    case settlesDespiteOpenOutcomes
    /// A settled snapshot ignores that the leader's clock may be ahead.
    case ignoresClockMargin
    /// A linearizable `get` takes an expired record for missing, although a later write may have prolonged it in time.
    case getHidesExpired
    /// A linearizable page leaves out an expired record, although a later write may have prolonged it in time.
    case pageHidesExpired
    /// A read starts at once after a write of this instance has ended with an unknown outcome.
    case startsDespiteOpenOutcomes
    /// A read that has started at once ends after its run, whatever that has seen.
    case endsBeforeCommit
    /// A read takes the answer to a question that was sent before it began.
    case joinsOpenQuestion
    /// A follower answers a command for its leader that is about the node, and not about its keys.
    case answersAnyCommand
    /// The reply to a read that has not waited for the leader's log settles unknown outcomes.
    case anyReplySettles
    /// A closure that runs on the leader and writes nothing returns before the commit of what it has read.
    case leaderReturnsUncommitted
    /// The leader accepts a skipped id although somebody has changed the counter since.
    case ignoresChangedCounter
    /// The ids that an undone transaction has skipped still count as free.
    case keepsUndoneSkips
    /// A follower chooses an id as under a lease, although it has none.
    case choosesWithoutLease
    /// A session that is found in this instance's data is never renewed.
    case sessionSkipsRenewal
    /// A cached value is served although one of its tags was invalidated.
    case cacheIgnoresTags
    /// A lock is refused because this instance's own data show a holder.
    case lockTrustsOwnData
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    @inline(never) package static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    @inlinable @inline(__always) package static func has(_ plant: Plant) -> Bool { false }
  #endif
}
