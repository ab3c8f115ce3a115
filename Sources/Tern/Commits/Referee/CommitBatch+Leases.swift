internal import TernEngine

// Decides whether an asynchronous batch has to wait for the followers that hold read leases. A *read lease* lets a
// follower answer linearizable reads from its own data, so a write must normally reach every holder before it returns.
extension CommitBatch {
  /// The encoded name of RATE.TAKE, the only command whose writes need not reach the lease holders first. A rate
  /// limiter's keys are read only by this command, which always runs on the leader.
  private static let exemptName: [UInt8] = Array("\n$9\r\nRATE.TAKE\r\n".utf8)

  /// Whether the batch may be acknowledged before the holders of read leases have its writes (rule 20 in
  /// QuorumRules.md). That is the case if every entry is empty or consists of a single RATE.TAKE command.
  var keepsLeases: Bool {
    entries.allSatisfy { entry in
      entry.isEmpty
        || entry.commands.withUnsafeBytes { bytes in
          let beginsWithExemptCommand: Bool = bytes.drop { $0 != UInt8(ascii: "\n") }.starts(with: Self.exemptName)
          return beginsWithExemptCommand && ReplyScan.end(of: bytes, from: 0) == bytes.count
        }
    }
  }
}
