internal import TernEngine

/// Asks the leader which snapshot the program may read. Unlike TERN-READ, that does not wait for the writes that are under way.
extension RelayFollower {
  var snapshots: SnapshotPublisher { member.program.snapshots }
  var canAskForSnapshot: Bool { current.map { $0.phase == .ready && $0.release == .namingCommits } ?? false }

  func askForSnapshot(_ completion: @escaping SnapshotPublisher.Completion) {
    guard canAskForSnapshot, snapshots.isPublishing, let link: RelayLink = current else { return completion(nil) }
    snapshots.expectAnswer(completion)
    effects.append(.peer(.send(link: .relay(link.id), Relay.commitQuestion)))
  }

  /// - Parameter number: reads a field of the frame
  func takeCommitReport(isEmpty: Bool, _ number: (Int) throws(RESPReplyParser.Malformed) -> Int64, _ link: RelayLink)
    throws(RESPReplyParser.Malformed)
  {
    guard link.phase == .ready, let askedAt: Int64 = snapshots.unansweredSince else { return }
    guard !isEmpty, follows(epoch: UInt64(try number(1)), link) else { return snapshots.takeAnswer(required: nil) }
    takeLeaderTime(try number(4), askedAt: askedAt)
    snapshots.takeAnswer(required: try number(3))
    confirm(upTo: try number(2))
  }
}
