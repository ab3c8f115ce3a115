/// Chooses the forwarded commands whose reply the leader also writes to its log: see `WriteSignature`.
///
/// A receipt for every write would slow down all of them. Workers need them most, as their libraries end after an
/// unknown error. They wait for a job, and keep their books with transactions and a few single writes in between.
extension Deferral {
  private static let singleWritesMax: Int = 8

  /// Returns whether `run` gets a receipt. Then it may run again if the log has none.
  package func claimReceipt(for session: Session, _ table: CommandTable) -> Bool {
    if kind == .transaction {
      receiptsLeft = Self.singleWritesMax
      // Cursors and the server's administration change without a trace in the log.
      return session.transaction.flags.isDisjoint(with: [.admin, .prefersLeader])
    }
    guard blocks || receiptsLeft > 0, count == 1 else { return false }
    receiptsLeft = blocks ? Self.singleWritesMax : receiptsLeft - 1
    return run.withUnsafeBytes { bytes in
      var scan: CommandScan = CommandScan()
      guard scan.read(bytes, at: 0) != nil, let name: ArgumentView = scan.arguments.first,
        let record = table.find(name.bytes, name.count)
      else { return false }
      // MIGRATE writes after its handler has returned, and the program's own commands may have effects outside of the
      // node.
      return record.pointee.flags.contains(.write) && !record.pointee.spec.keys.isEmpty && record.pointee.custom == nil
        && record.pointee.fullName != "migrate"
    }
  }
}
