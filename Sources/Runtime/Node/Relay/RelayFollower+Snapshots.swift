internal import TernEngine
internal import TernQuorum
internal import TernReplication

// Asks the leader which snapshot the embedding program may use for a linearizable read (rule 15). The request is
// TERN-COMMITTED, which, unlike TERN-READ, does not wait for the commit of writes that are in flight.
extension RelayFollower {
  var snapshots: SnapshotPublisher { member.program.snapshots }
  var canAskForSnapshot: Bool { readyLink != nil }

  func askForSnapshot(_ completion: @escaping SnapshotPublisher.Completion) {
    guard canAskForSnapshot, snapshots.isPublishing, let link: RelayLink = current else { return completion(nil) }
    snapshots.expectAnswer(completion)
    counts.reads += 1
    effects.append(.peer(.send(link: .relay(link.id), Relay.commitQuestion)))
  }

  /// Handles the leader's answer to TERN-COMMITTED, whose fields from index 1 are the epoch, the commit offset, the
  /// offset that a read must include, the leader's time and the end of the data.
  ///
  /// - Parameter number: Returns the integer at the given index of the answer.
  func takeCommitReport(
    fieldCount: Int, number: (Int) throws(RESPReplyParser.Malformed) -> Int64, on link: RelayLink
  ) throws(RESPReplyParser.Malformed) {
    guard link.phase == .ready else { return }
    var required: Int64?
    var dataEnd: (offset: Int64, time: Int64)?
    if fieldCount > 1, follows(epoch: UInt64(try number(1)), on: link) {
      required = plants(.readsBehindLeader) ? 0 : try number(3)
      dataEnd = (offset: try number(5), time: try number(4))
    }
    let askedAt: Int64? = snapshots.takeAnswer(required: required) ?? takePlainAnswer(dataEnd: dataEnd, on: link)
    guard let askedAt, required != nil else { return }
    takeLeaderTime(try number(4), askedAt: askedAt)
    confirm(upTo: try number(2))
  }

  /// Handles the commit offset that a leader reports from another thread while a long command holds its lock
  /// (`BusyLease`, rule 16). The report answers all questions for snapshots up to the number `questions`.
  func takeBusyReport(epoch: UInt64, committed: Int64, required: Int64, answering questions: Int64) {
    guard let link: RelayLink = readyLink, follows(epoch: epoch, on: link) else { return }
    snapshots.answerQuestions(upTo: questions, required: required)
    confirm(upTo: committed)
  }
}
