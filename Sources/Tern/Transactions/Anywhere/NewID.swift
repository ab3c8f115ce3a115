internal import TernEngine

/// An id that a counter has given.
///
/// Taking it waits for neither the quorum nor the disk, so a failover can undo that. The transaction that uses the id therefore raises the
/// counter to it on the leader, without causing a conflict. An insert then waits once, and a committed id is not reused.
struct NewID {
  let counter: Bytes
  let number: Int

  /// A repeated request only leaves a gap.
  static nonisolated(nonsending) func take(from counter: Bytes, step: Int, on leader: any KeyspaceLeading) async throws -> NewID {
    let command: KeyspaceCommand<Int> = .incrby(counter, increment: step)
    guard let host: any TransactionHost = leader as? any TransactionHost else {
      return NewID(counter: counter, number: try await leader.run(command))
    }
    let start: Duration = host.uptime
    while true {
      do {
        return NewID(counter: counter, number: try await host.runAtOnce(command, within: host.timeLimit - (host.uptime - start)))
      } catch let error as TernError where error.code == .outcomeUnknown {
        try await host.pause(for: .milliseconds(10))
        guard host.uptime - start < host.timeLimit else {
          throw TernError(.unavailable, "no leader gave an id within \(host.timeLimit), and nothing was applied")
        }
      }
    }
  }

  func keep(in db: borrowing Writer) throws(TernError) {
    if try db.get(counter, as: Int.self) ?? 0 < number { try db.set(counter, number) }
  }
}
