internal import TernEngine

extension CommitBatch {
  /// Nobody reads a rate limiter's keys but this command, which runs on the leader.
  private static let exemptName: [UInt8] = Array("\n$9\r\nRATE.TAKE\r\n".utf8)

  /// Whether its writes may return before the holders of read leases have them (rule 20).
  var keepsLeases: Bool {
    entries.allSatisfy { entry in
      entry.isEmpty
        || entry.commands.withUnsafeBytes {
          $0.drop { $0 != 10 }.starts(with: Self.exemptName) && ReplyScan.end(of: $0, from: 0) == $0.count
        }
    }
  }
}
