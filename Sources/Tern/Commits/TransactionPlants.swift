/// Deliberate bugs that tests switch on, to prove that the tests of transactions can detect them. They are only
/// compiled into builds with `TERN_PLANTED_BUGS`.
package enum TransactionPlants {
  package enum Plant: CaseIterable, Sendable {
    /// The leader's conflict check misses a record that has entered a query's range, or has changed within it.
    case ignoresPhantoms
    /// The leader's conflict check misses a record that has left a query's range.
    case ignoresRemovals
    /// The leader's conflict check misses a record that has expired within a query's range.
    case ignoresExpiry
    /// The leader's conflict check misses the changes made by earlier entries of the same batch.
    case ignoresOwnBatch
    /// After a lost answer, the key that stores the batch's outcome (its `Receipt`) is ignored, so an applied batch
    /// looks as if it had never arrived.
    case ignoresReceipts
    /// The key that stores a batch's outcome (its `Receipt`) expires by the wall clock, and a missing key is taken as
    /// proof that the batch was not applied.
    case expiresReceipts
    /// An update is sent without the condition that the key still holds the value that the update has read.
    case ignoresOldValues
    /// After a lost answer, the commit queue sends the batch again without asking whether it was already applied.
    case repeatsLostBatches
    /// The commit queue lets a call return before its write is visible in this instance's data.
    case returnsEarly
    /// The leader accepts ids that it has not granted, without checking that they are unused.
    case trustsIDs
    /// A follower throws a closure's error without having the leader confirm that the closure saw current data.
    case trustsErrors
    /// A query silently leaves out the records that its instance cannot decode, instead of failing.
    case skipsUnreadable
    /// A closure that reads an expired key on a follower removes the key, although the leader may have extended its
    /// lifetime.
    case expiresOnFollower
  }

  /// The bug that is switched on for the current task, if any.
  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    package static let areCompiledIn: Bool = true
    static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    package static let areCompiledIn: Bool = false
    @inline(__always) static func has(_ plant: Plant) -> Bool { false }
  #endif
}
