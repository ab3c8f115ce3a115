import TernQuorum
import TernWire

/// The sentinels' records of elections (rule 28). An elected sentinel *recalls* those of its voters, and has the new
/// one stored before the winner may lead. `Recording` has the order of those steps.
///
///     SENTINEL TERN-RECORD name epoch candidate RECALL      ◀─ the record, or null
///     SENTINEL TERN-RECORD name epoch candidate CONFIRM     ◀─ +OK
///     SENTINEL TERN-RECORD name epoch candidate <record>    ◀─ +OK, when it is on disk
///
/// A sentinel answers only the candidate of its latest vote. After a restart it refuses the last two forms, because it
/// may have lost its state and voted twice.
extension Guardian {
  var sentinelMajority: Int { (group.sentinels.count + 1) / 2 + 1 }

  // MARK: answering

  /// - Parameter words: the epoch, the candidate and the request
  mutating func answerRecordRequest(_ words: [String], _ context: inout SentinelContext) -> RESPValue {
    guard let epoch: UInt64 = SentinelEpoch.parse(words[0]), SentinelCore.isIdentifier(words[1]) else {
      return SentinelCore.error("syntax error")
    }
    group.touch()
    let isRecall: Bool = words[2].uppercased() == "RECALL"
    if isRecall { _ = group.vote(in: epoch, for: words[1], &context) }
    guard hasVote(for: words[1], in: epoch, context), isRecall || group.watch.recalledEpoch == epoch else {
      return SentinelCore.error("the latest vote is not for this election")
    }
    if isRecall {
      group.watch.recalledEpoch = epoch
      return group.watch.record.map { SentinelCore.bulk("\($0)") } ?? .null
    }
    guard words[2].uppercased() != "CONFIRM" else { return SentinelCore.ok }
    guard let record = ElectionRecord(words[2]), record.latest.epoch == epoch else {
      return SentinelCore.error("syntax error")
    }
    store(record, &context)
    return SentinelCore.ok
  }

  private func hasVote(for candidate: String, in epoch: UInt64, _ context: SentinelContext) -> Bool {
    group.election.leader == candidate && group.election.leaderEpoch == epoch && !context.isStateUnsaved
  }

  // MARK: recalling

  mutating func beginRecall(_ context: inout SentinelContext) {
    guard let epoch: UInt64 = group.failover?.epoch else { return }
    group.failover?.recollection.add(group.watch.record)
    var poll = Poll()
    let running: [InstanceID] = group.sentinels.filter { !$0.isSubjectivelyDown }.map(\.id)
    ask(running, "RECALL", in: &poll, epoch: epoch, &context)
    group.enter(.recall(poll), context)
  }

  mutating func awaitRecollections(_ poll: Poll, _ failover: Failover, _ context: inout SentinelContext) {
    // The remaining sentinels matter only if they could complete the record.
    let isSettled: Bool = failover.recollection.knowingCount >= sentinelMajority || poll.awaited.isEmpty
    guard isSettled || context.now - failover.phaseSince > SentinelTiming.recordTimeout else { return }
    guard poll.agreed.count + 1 >= sentinelMajority || failover.mode == .forced else {
      return group.abortFailover(
        "-failover-abort-not-elected", because: "too few sentinels have sent their records", &context)
    }
    group.failover?.recollection.voters = group.sentinels.map(\.id).filter(poll.agreed.contains)
    if failover.mode == .renewal { return prepareRenewal(failover, &context) }
    group.beginFence(failover, &context)
  }

  private func ask(
    _ voters: [InstanceID], _ request: String, in poll: inout Poll, epoch: UInt64, _ context: inout SentinelContext
  ) {
    let words: [String] = ["SENTINEL", "TERN-RECORD", group.name, "\(epoch)", context.settings.myID, request]
    ask(voters, words: words, in: &poll, epoch: epoch, &context)
  }

  private func ask(
    _ instances: [InstanceID], words: [String], in poll: inout Poll, epoch: UInt64, _ context: inout SentinelContext
  ) {
    for id in instances {
      poll.noteAsked(id)
      if let ref: InstanceRef = group.ref(of: id) { Self.logIn(to: ref, of: group, &context) }
      let purpose: PendingReply.Purpose = .record(epoch: epoch, step: group.failover?.pollNumber ?? 0)
      if group.ref(of: id).map({ group.send(words, to: $0, purpose, &context) }) != true {
        poll.noteAnswer(of: id, agrees: false)
      }
    }
  }

  /// - Parameter value: nil if the connection has ended
  mutating func takeRecordReply(_ value: RESPValue?, of id: InstanceID, epoch: UInt64, step: Int) {
    guard group.failover?.epoch == epoch, group.failover?.pollNumber == step else { return }
    let agrees: Bool = value?.isError == false
    switch group.failover?.phase {
    case .recall(var poll)?:
      guard poll.noteAnswer(of: id, agrees: agrees) else { return }
      group.failover?.phase = .recall(poll)
      if agrees { group.failover?.recollection.add(value?.text.flatMap { ElectionRecord($0) }) }
    case .recording(var recording)?:
      recording.poll.noteAnswer(of: id, agrees: agrees)
      group.failover?.phase = .recording(recording)
    default: break
    }
  }

  // MARK: recording

  /// Sends the requests of the recording's present step.
  mutating func beginStep(of recording: Recording, _ failover: Failover, _ context: inout SentinelContext) {
    guard hasVote(for: context.settings.myID, in: failover.epoch, context) else {
      return group.abortFailover("-failover-abort-not-elected", because: "a later election has begun", &context)
    }
    var recording: Recording = recording
    recording.poll = Poll()
    group.failover?.pollNumber += 1
    let voters: [InstanceID] = failover.recollection.voters
    switch recording.step {
    case .confirmation: ask(voters, "CONFIRM", in: &recording.poll, epoch: failover.epoch, &context)
    case .nodes:
      let words: [String] = ["TERN", "RECORD", "\(recording.record.latest)"]
      ask(recording.witnesses, words: words, in: &recording.poll, epoch: failover.epoch, &context)
    case .sentinels:
      store(recording.record, &context)
      ask(voters, "\(recording.record)", in: &recording.poll, epoch: failover.epoch, &context)
    }
    group.enter(.recording(recording), context)
  }

  mutating func awaitStep(of recording: Recording, _ failover: Failover, _ context: inout SentinelContext) {
    let poll: Poll = recording.poll
    let isDone: Bool =
      recording.step == .sentinels
      ? poll.agreed.count + 1 >= sentinelMajority && !context.isStateUnsaved : poll.agreed == poll.asked
    let isOver: Bool = poll.awaited.isEmpty || context.now - failover.phaseSince > SentinelTiming.recordTimeout
    guard isDone || isOver else { return }
    guard isDone || failover.mode == .forced, let winner: InstanceRef = group.ref(of: recording.winner) else {
      let reason: String = "a sentinel or a node has not stored the winner of epoch \(failover.epoch)"
      return group.abortFailover("-failover-abort-no-quorum", because: reason, isShown: true, &context)
    }
    guard let next: Recording.Step = Recording.Step(rawValue: recording.step.rawValue + 1) else {
      return orderToLead(winner, by: recording.order, failover, &context)
    }
    var recording: Recording = recording
    recording.step = next
    beginStep(of: recording, failover, &context)
  }
}
