internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Asks the leader which snapshot the program may read. Unlike TERN-READ, that does not wait for the writes that are
/// under way.
extension RelayFollower {
  var snapshots: SnapshotPublisher { member.program.snapshots }
  var canAskForSnapshot: Bool { current.map { $0.phase == .ready && $0.namesCommits } ?? false }

  func askForSnapshot(_ completion: @escaping SnapshotPublisher.Completion) {
    guard canAskForSnapshot, snapshots.isPublishing, let link: RelayLink = current else { return completion(nil) }
    snapshots.expectAnswer(completion)
    counts.reads += 1
    effects.append(.peer(.send(link: .relay(link.id), Relay.commitQuestion)))
  }

  /// - Parameter number: reads a field of the frame
  func takeCommitReport(fieldCount: Int, _ number: (Int) throws(RESPReplyParser.Malformed) -> Int64, _ link: RelayLink)
    throws(RESPReplyParser.Malformed)
  {
    guard link.phase == .ready else { return }
    var required: Int64?
    var end: (offset: Int64, time: Int64)?
    if fieldCount > 1, follows(epoch: UInt64(try number(1)), link) {
      required = plants(.readsBehindLeader) ? 0 : try number(3)
      if fieldCount > 5 { end = (try number(5), try number(4)) } else { link.questions.leaderNamesDataEnd = false }
    }
    let askedAt: Int64? = snapshots.takeAnswer(required: required) ?? takePlainAnswer(dataEnd: end, link)
    guard let askedAt, required != nil else { return }
    takeLeaderTime(try number(4), askedAt: askedAt)
    confirm(upTo: try number(2))
  }

  /// From a `BusyLease`.
  func takeBusyReport(epoch: UInt64, committed: Int64, required: Int64, answering questions: Int64) {
    guard let link: RelayLink = current, link.phase == .ready, follows(epoch: epoch, link) else { return }
    snapshots.answerQuestions(upTo: questions, required: required)
    confirm(upTo: committed)
  }
}
