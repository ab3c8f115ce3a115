/// Mistakes that the tests of transactions must find. Only a build with `TERN_PLANTED_BUGS` has them.
package enum TransactionPlants {
  package enum Plant: CaseIterable, Sendable {
    /// The leader misses a record that has come into a query's range, or has changed within it.
    case ignoresPhantoms
    /// The leader misses a record that has left a query's range.
    case ignoresRemovals
    /// The leader misses a record in a query's range that has expired.
    case ignoresExpiry
    /// The leader misses the changes of earlier entries in the same batch.
    case ignoresOwnBatch
    /// An inquiry does not look at the receipt.
    case ignoresReceipts
    /// Receipts expire by the time of day, and a missing one counts as proof.
    case expiresReceipts
    /// An update has no condition.
    case ignoresOldValues
    /// The queue sends a batch again without an inquiry.
    case repeatsLostBatches
    /// The queue ends a call before this instance shows it.
    case returnsEarly
    /// The leader accepts ids that it has not granted.
    case trustsIDs
    /// A closure's error on a follower is thrown without asking the leader.
    case trustsErrors
    /// A query leaves out the records that its instance cannot read.
    case skipsUnreadable
    /// A closure that reads an expired key on a follower removes it there, although the leader may have prolonged it.
    case expiresOnFollower
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    package static let areCompiledIn: Bool = true
    static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    package static let areCompiledIn: Bool = false
    @inline(__always) static func has(_ plant: Plant) -> Bool { false }
  #endif
}
