internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The follower's end of the relay. It blocks sessions whose commands wait for the leader, and forwards their writes.
/// The embedding program's calls are such sessions, too.
///
/// Reads are linearizable (rule 14). A read runs when the log has reached a position that the leader has named after
/// its arrival. A follower applies writes before they are committed, so the reply may have to wait for a later
/// position.
final class RelayFollower<Member: FollowerContext>: NodePart {
  unowned(unsafe) let member: Member
  private let holding: Holding
  private let subscribers: SubscriberReports
  let program: ProgramCalls
  var memberLogin: [[UInt8]]?
  var forwardsWrites: Bool = false
  /// The present one comes last, if there is one. The others only wait for their last replies.
  @exclusivity(unchecked) private(set) var links: [RelayLink] = []
  private var nextLink: Int = 1
  /// A link was given up before its greeting. The leader may just be slow, so the next ones get the whole timeout.
  private var hasGreetingStalled: Bool = false
  /// The earliest times for the next link, with and without clients that wait for it.
  private var opensAt: (urgent: Int64, idle: Int64) = (.min, .min)
  /// The links of two streams: the one whose leader does not relay, because it is of an earlier release or refuses this
  /// member, and the one for which a failure of the relay was logged.
  private(set) var streams: (refused: Int?, logged: Int?)
  /// Blocked sessions for which nothing has been sent.
  var waiting: [Session] = []
  /// Replies that have seen more of the log than `committed`.
  let held: HeldReads
  /// Messages for the embedding program wait until the log is committed up to here.
  var awaitedOffset: Int64?
  var counts: (reads: Int, forwards: Int) = (0, 0)

  init(_ member: Member, _ holding: Holding) {
    (self.member, self.holding) = (member, holding)
    (held, subscribers) = (HeldReads(holding), SubscriberReports(holding))
    program = ProgramCalls(holding.engine, holding.effects)
    super.init(holding.engine, holding.effects)
  }

  var current: RelayLink? { links.last.flatMap { $0.phase == .retired ? nil : $0 } }
  /// The log is known to be committed up to here.
  var committed: Int64 { member.quorum?.point.confirmed ?? -1 }
  var awaitsCommit: Bool { !held.isEmpty || holdsMessages || awaitedOffset ?? .min > committed }
  private var holdsMessages: Bool { !holding.queue.isEmpty && !member.leads && !member.isMixed }
  var isBusy: Bool {
    !links.isEmpty || !engine.deferring.arrivals.isEmpty || !waiting.isEmpty || awaitsCommit
      || member.isConnectedToPrimary
      || !program.isEmpty
  }
  /// During a full sync, clients wait for its end, but the program can already write.
  private var needsLink: Bool { member.isConnectedToPrimary || member.isSyncing && !program.isEmpty }
  /// By the steady clock.
  var nextDeadline: Int64? {
    guard current == nil, !waiting.isEmpty, needsLink else { return program.nextDeadline }
    return min(max(opensAt.urgent, steadyTime + 1), program.nextDeadline ?? .max)
  }
  private func timeout(at clock: Int64) -> Int64 { member.quorum?.timeout(at: clock) ?? 0 }

  func plants(_ plant: Plant) -> Bool { member.quorum?.plants.has(plant) ?? false }

  func updateDeferralRules() {
    engine.deferring.leadingEpoch = member.leadingEpoch
    if !member.leads { engine.scripting.known.wasFlushed = false }
    let isRefused: Bool = streams.refused == member.streamLink
    engine.deferring.writes = forwardsWrites && (!isRefused || member.leads)
    engine.deferring.reads = !isRefused && (engine.deferring.writes || member.isConnectedToPrimary)
  }

  func forget(_ session: Session) {
    if session.deferral != nil { session.onWake = nil }
    for link in links where link.clients.removeValue(forKey: session.id) != nil {
      link.runs[session.id] = nil
      link.output += RESPCommand.encode("REPLCONF", "TERN-END", "\(session.id)")
    }
  }

  /// The rights of users have changed, which also concerns commands that wait on the leader.
  func reportLimits() {
    for link in links {
      for (_, run) in link.runs.sorted(by: { $0.key < $1.key }) { link.reportLimits(of: run.session) }
    }
  }

  // MARK: deferred commands

  func serveDeferred() {
    reviewLinks()
    endOverdueCalls()
    if holdsMessages { holding.release(upTo: committed) }
    if !held.isEmpty, member.quorum?.readLease.link != nil { held.release(upTo: committed) }
    if let link = current {
      while let batch = link.catchingUp.first, batch.offset <= engine.log.endOffset || plants(.readsBehindLeader) {
        link.catchingUp.removeFirst()
        program.freshAt = max(program.freshAt ?? .min, batch.askedAt)
        for session in batch.readers { runReads(of: session, after: batch.answer, on: link) }
      }
    }
    var sessions: [Session] = waiting
    waiting = []
    let clock: Int64 = steadyTime
    repeat {
      for session in sessions { advance(session, clock) }
      blockArrivals()
      (sessions, engine.deferring.arrivals) = (engine.deferring.arrivals, [])
    } while !sessions.isEmpty
    if current == nil { openLink() }
  }

  private func advance(_ session: Session, _ clock: Int64) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    let since: Int64 = deferral.since ?? clock
    deferral.since = since
    let isOutdated: Bool = deferral.kind == .transaction && session.gates.contains(.watchBroken)
    if deferral.kind == .rest || isOutdated || !engine.gates.contains(.notLeader) { return replay(session, with: []) }
    let isProgram: Bool = session.gates.contains(.program)
    // This member would be gone before the answer. A worker's blocking command ends with its connection.
    if engine.gates.contains(.paused), member.shutdown.isUnderWay, deferral.kind != .read {
      return member.shutdown.refusesWrites && !deferral.blocks
        ? replay(session, with: .undeferred) : waiting.append(session)
    }
    // CLIENT PAUSE on this member holds back its clients, and does not count as waiting for a leader.
    if engine.gates.contains(.paused), !isProgram, engine.pause.isOn(.client),
      engine.pause.allCommands || deferral.kind != .read && deferral.writes
    {
      deferral.since = nil
      return waiting.append(session)
    }
    guard isProgram ? carriesProgram : engine.deferring.reads, clock - since <= timeout(at: clock) else {
      noteFailure(of: session)
      return replay(session, with: .undeferred)
    }
    if deferral.kind == .read, !isProgram, let reads = readsUnderLease(of: session, turnStart: clock) {
      return runReads(of: session, laterByteCount: reads.laterByteCount)
    }
    guard deferral.kind != .read, let link = current, link.phase == .ready, isProgram || member.isConnectedToPrimary
    else {
      return waiting.append(session)
    }
    if isProgram { reportVersions(on: link) }
    guard keepsTies(session, deferral, on: link) else { return disconnect(session) }
    link.forward(session, deferral, engine, epoch: followedEpoch)
    counts.forwards += deferral.count
  }

  /// The input of these sessions has ended, so they wait from here on.
  func blockArrivals() {
    if inPlace(&engine.pubsub, { $0.hasChanges }), let link = current { subscribers.reportChanges(on: link) }
    if !engine.tracking.newBroadcasters.isEmpty { holdNewBroadcasters() }
    for session in engine.deferring.arrivals where session.gates.contains(.deferring) {
      session.gates.remove(.deferring)
      engine.block(
        session,
        .host(session.deferral?.blocks == true && session.deferral?.kind == .forward ? Relay.endlessWait : "relay"))
    }
  }

  /// Executes the session's deferred commands, until one of them must wait.
  ///
  /// - Parameter postponedByteCount: the commands in this many bytes at the end do not run now, but are routed again
  private func replay(_ session: Session, with gates: Session.Gates, postponedByteCount: Int = 0) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    if session.gates.contains(.program) { return resumeProgram(session, deferral, with: gates) }
    invariant(session.neededBytes == 0, "deferred commands meet the parser's state of a later request")
    invariant(
      links.allSatisfy { $0.runs[session.id] == nil }, "a client's commands run while the leader has earlier ones")
    let bytes: [UInt8] = deferral.take()
    if !gates.isEmpty { deferral.since = nil }
    deferral.note(.final, from: session.reply.count)
    session.blocked = nil
    session.gates = session.gates.subtracting(.blocked).union(gates)
    // The rest of a long pipeline asks for the position again, and other clients run meanwhile.
    let isTimed: Bool = gates.contains(.confirmed)
    let due: ArraySlice<UInt8> = bytes.dropLast(postponedByteCount)
    let consumed: Int =
      due.isEmpty ? 0 : due.withUnsafeBytes { engine.execute(session, $0, now: member.now, isTimed: isTimed) }
    session.gates.subtract(gates)
    if !session.gates.contains(.blocked) { deferral.note(.final, from: session.reply.count) }
    engine.sessions.touch(session)
    deferral.later += bytes[consumed...]
    if session.gates.contains(.closing) { return engine.sessions.killed.append(session) }
    guard !session.gates.contains(.deferring) else { return }
    deferral.since = nil
    deferral.wasSplit = !deferral.later.isEmpty && (deferral.wasSplit || postponedByteCount > 0)
    let goOn: () -> Void = { [unowned self, unowned session] in
      // A command that CLIENT PAUSE has held back may have been deferred again.
      guard session.gates.insert(.deferring).inserted else { return }
      engine.deferring.arrivals.append(session)
      engine.sessions.touch(session)
    }
    if session.gates.contains(.blocked) {
      // The driver must not pass on newer commands before these.
      if !deferral.later.isEmpty { session.onWake = goOn }
    } else if deferral.later.isEmpty {
      engine.sessions.resumed.append(session)
    } else {
      goOn()
    }
  }

  // MARK: reads

  private func runReads(of session: Session, after answer: ReadQuestions.Answer, on link: RelayLink) {
    let wholeCount: Int = session.deferral?.later.count ?? 0
    switch answer {
    case .plain(let leaderTime):
      guard let reads: PlainReads.DeferredReads = readsOfLiveKeys(of: session, since: leaderTime) else {
        return awaitPosition([session], on: link)
      }
      runReads(of: session, laterByteCount: reads.laterByteCount)
    case .position(let leaderTime?) where !session.gates.contains(.program):
      // The keys of a scan are unknown. If one has expired since the answer, a later write may have prolonged it.
      withClock(setBackTo: leaderTime, ownTime: member.now) { runReads(of: session, laterByteCount: wholeCount) }
    case .position: runReads(of: session, laterByteCount: wholeCount)
    }
    counts.reads += 1
  }

  /// - Parameter laterByteCount: the reads end after this part of `Deferral.later`
  private func runReads(of session: Session, laterByteCount: Int) {
    let isFinal: Bool = avoidsUncommitted(session, laterByteCount: laterByteCount)
    replay(session, with: .confirmed, postponedByteCount: (session.deferral?.later.count ?? 0) - laterByteCount)
    if isFinal, !session.gates.contains(.blocked) { session.deferral?.stretches.removeAll(keepingCapacity: true) }
  }

  func follows(epoch: UInt64, _ link: RelayLink) -> Bool {
    member.quorum?.machine?.role == .following(epoch: epoch) && member.isConnectedToPrimary
      && member.streamLink == link.stream
  }

  /// The present leader has committed its log up to `offset`.
  func confirm(upTo offset: Int64) {
    member.quorum?.point.confirm(upTo: offset)
    held.release(upTo: offset)
    member.publishStanding()
  }

  /// Holds the replies of reads that have seen more than is known to be committed.
  func holdReads() {
    guard !engine.sessions.touched.isEmpty else { return }
    held.hold(isCommitted: member.leads || engine.log.endOffset <= committed || plants(.showsUncommitted))
  }

  /// The data were replaced, or belong to no epoch any more.
  func failReads() {
    member.quorum?.point.forgetConfirmations()
    held.expire(since: .max - 1)
  }

  /// Corrects the time by which keys expire, if it disagrees with the leader's. The leader has read its clock since
  /// `askedAt`.
  func takeLeaderTime(_ time: Int64, askedAt: Int64) {
    let least: Int64 = time &- member.now
    // Both clocks have whole milliseconds.
    let uncertainty: Int64 = steadyTime &- askedAt &+ 2
    let excess: Int64 = engine.leaderClockOffset &- least
    if excess < 0 || excess > uncertainty, !member.leads { engine.leaderClockOffset = least }
    member.quorum?.readLease.clockMargin = max(0, least &+ uncertainty &- 2 &- engine.leaderClockOffset)
  }

  // MARK: the link

  private func openLink() {
    guard needsLink, !member.isMixed, streams.refused != member.streamLink, let leader = member.primaryEndpoint,
      steadyTime >= (waiting.isEmpty && !awaitsCommit ? opensAt.idle : opensAt.urgent)
    else { return }
    links.append(RelayLink(id: nextLink, stream: member.streamLink))
    effects.append(.peer(.open(link: .relay(nextLink), ServerAddress(host: leader.host, port: leader.port))))
    nextLink += 1
    subscribers.begin()
  }

  /// Retires the link to a former leader, and closes those that have got their last reply.
  private func reviewLinks() {
    let clock: Int64 = steadyTime
    let timeout: Int64 = timeout(at: clock)
    if let link = current,
      !member.isConnectedToPrimary && !member.isSyncing || link.stream != member.streamLink
        || clock - min(link.questions.waitingSince ?? clock, snapshots.waitingSince ?? clock) > timeout
    {
      retire(link)
    }
    for link in links where link.phase == .retired && link.runs.isEmpty { close(link) }
    held.expire(since: clock - timeout)
  }

  /// Sends a sign of life, and gives up silent links. If the whole leader is silent, an election decides whether to
  /// wait for it.
  ///
  /// - Parameter replacedTicksMax: the limit for the link to a leader whose successor works. The calls on that link
  ///   are repeated only when it is closed.
  func tick(hasStreamMoved: Bool, silentTicksMax: Int, replacedTicksMax: Int) {
    let timeout: Int64 = timeout(at: steadyTime)
    if let link = current, link.phase == .ready { reportVersions(on: link) }
    for link in links {
      link.silence.ticks += 1
      if hasStreamMoved { link.silence.besideStream += 1 }
      let isOverdue: Bool =
        Int64(link.silence.ticks) * Relay.tickMilliseconds > timeout && link.silence.ticks >= silentTicksMax
      switch link.phase {
      case .connecting, .greeting:
        guard isOverdue || !hasGreetingStalled && link.silence.besideStream > silentTicksMax else { continue }
        hasGreetingStalled = true
        retire(link)
      case .ready where link.isLegacy: link.silence = RelayLink.Silence()
      case .ready:
        if isOverdue || link.silence.besideStream > silentTicksMax / 2 {
          retire(link)
        } else {
          link.ping(at: steadyTime)
        }
      case .retired:
        let isReplaced: Bool = member.leads || member.isConnectedToPrimary && link.stream != member.streamLink
        if link.silence.ticks >= (isReplaced ? replacedTicksMax : silentTicksMax) { close(link) }
      }
    }
  }

  private func retire(_ link: RelayLink) {
    guard link.phase != .retired else { return }
    let clock: Int64 = steadyTime
    opensAt = (urgent: clock + 10, idle: clock + (link.phase == .ready ? 10 : 1000))
    link.phase = .retired
    // A read that follows an unknown outcome must find out about it.
    member.endReadLease()
    member.quorum?.readLease.clockMargin = nil
    member.quorum?.point.forgetConfirmations()
    waiting += link.questions.readers + link.catchingUp.flatMap(\.readers)
    link.questions = ReadQuestions()
    link.catchingUp = []
    snapshots.failQuestions()
    for id in link.clients.keys { if let session = engine.sessions[id] { loseWatches(of: session) } }
    subscribers.end(committed: committed)
  }

  private func close(_ link: RelayLink) {
    effects.append(.peer(.close(link: .relay(link.id))))
    linkEnded(link.id)
  }

  func flush() {
    if let link = current, link.phase == .ready { askQuestions(on: link) }
    // A retired link still reports clients that have gone.
    for link in links where !link.output.isEmpty {
      effects.append(.peer(.send(link: .relay(link.id), link.output)))
      link.output = []
    }
  }

  // MARK: events

  func linkOpened(_ id: Int) {
    guard let link = current, link.id == id else { return }
    let login: [UInt8] = memberLogin.map { RESPCommand.encode([Array("AUTH".utf8)] + $0) } ?? []
    link.phase = .greeting(login.isEmpty ? 2 : 3)
    let origin: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-FROM", member.runID, String(id))
    effects.append(.peer(.send(link: .relay(id), login + origin + RESPCommand.encode("REPLCONF", "TERN-RELAY"))))
  }

  func linkEnded(_ id: Int) {
    guard let link = links.first(where: { $0.id == id }) else { return }
    retire(link)
    links.removeAll { $0 === link }
    for client in link.runs.keys.sorted() { recover(client, on: link) }
  }

  func linkReceived(_ id: Int, _ bytes: UnsafeRawBufferPointer) {
    guard let link = links.first(where: { $0.id == id }) else { return }
    link.parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let frame = try link.parser.next() {
        if case .greeting(let count) = link.phase {
          try takeGreeting(frame, left: count - 1, link)
        } else {
          try take(frame, link)
        }
      }
      // A long reply is under way.
      if link.parser.bufferedByteCount > 0 { link.silence = RelayLink.Silence() }
    } catch {
      if streams.logged != link.stream {
        log(.notice, "The leader does not relay the commands of this member's clients: \(error)")
      }
      streams.logged = link.stream
      close(link)
      opensAt.urgent = steadyTime + 50
    }
  }

  /// - Parameter left: the number of replies after this one
  private func takeGreeting(_ reply: RESPValue, left: Int, _ link: RelayLink) throws(RESPReplyParser.Malformed) {
    if reply.isError {
      let text: String = printable((reply.text ?? "").utf8, count: 120)
      if ["NOLEADER", "LOADING", "BUSY", "ERR max number"].contains(where: { text.hasPrefix($0) }) {
        throw .init(text)
      }
      guard left == 1 else {
        // Other errors will not end before the stream does.
        streams.refused = link.stream
        updateDeferralRules()
        throw .init(text)
      }
      link.release = .first
    }
    if left == 1, !reply.isError { link.release = RelayLink.Release(reply: reply.text ?? "") }
    link.silence = RelayLink.Silence()
    link.phase = left > 0 ? .greeting(left) : .ready
    guard left == 0 else { return }
    hasGreetingStalled = false
    link.takesPrograms = reply.text == Relay.greeting
    if !link.takesPrograms { program.refusedStream = link.stream }
    engine.deferring.subscribers = !link.isLegacy
    if link.isLegacy { subscribers.end(committed: committed) } else { subscribers.reportAll(on: link) }
  }

  private func take(_ frame: RESPValue, _ link: RelayLink) throws(RESPReplyParser.Malformed) {
    if frame.isError { throw .init(printable((frame.text ?? "").utf8, count: 120)) }
    guard let fields = frame.elements, let kind = fields.first?.integerValue.flatMap({ Relay.Frame(rawValue: $0) })
    else {
      throw .init("a malformed reply")
    }
    func number(_ index: Int) throws(RESPReplyParser.Malformed) -> Int64 {
      guard index < fields.count, case .integer(let value) = fields[index], value >= 0 else {
        throw .init("a malformed reply")
      }
      return value
    }
    // These also come from a leader that cannot hear this member.
    if kind != .superseded, kind != .retry, kind != .script { link.silence = RelayLink.Silence() }
    switch kind {
    case .position:
      let time: Int64? = fields.count > 4 ? try number(4) : nil
      if let time, let question = link.questions.position { takeLeaderTime(time, askedAt: question.at) }
      let epoch = UInt64(try number(1))
      takePosition(epoch: epoch, dataEnd: try number(2), logEnd: try number(3), leaderTime: time, on: link)
    case .committed: try takeCommitReport(fieldCount: fields.count, number, link)
    case .pong:
      guard link.phase == .ready else { return }
      takeLeaderTime(try number(3), askedAt: try number(2))
      subscribers.release(upTo: try number(1), committed: committed)
    case .beat:
      if fields.count > 1 { member.relay?.lostReplies.noteCapable(link) }
      if fields.count > 2 { link.offersLeases = true }
    case .noPosition: retire(link)
    case .script: try scripts?.take(fields, from: link, leads: member.leads)
    case .output:
      let bytes: [UInt8] = fields.last?.bytes ?? []
      if bytes.first == UInt8(ascii: "-"),
        member.relay?.lostReplies.adopt(try number(1), from: link, output: bytes) == true
      {
        return
      }
      let offset: Int64? = fields.count > 4 ? try number(3) : nil
      takeOutput(bytes, of: try number(1), database: Int(try number(2)), offset: offset, link)
    case .lost: if fields.count > 2 { refuse(try number(1), on: link) } else { lose(try number(1), on: link) }
    case .refused:
      if let session = link.runs[try number(1)]?.session {
        endCall(of: session, failure: .refused(fields.last?.text ?? ""))
      }
    case .retry:
      retire(link)
      retry(try number(1), on: link)
    case .superseded:
      retire(link)
      let arrived: Int64 = try number(1)
      for client in link.runs.filter({ $0.value.number > arrived }).keys.sorted() { retry(client, on: link) }
    }
  }

  // MARK: forwarded commands

  func takeOutput(_ bytes: [UInt8], of client: Int64, database: Int, offset: Int64? = nil, _ link: RelayLink) {
    guard var run = link.runs[client], let deferral = run.session.deferral else {
      return takeInvalidations(bytes[...], of: client)
    }
    let last: Range<Int>? = bytes.withUnsafeBytes { run.take($0, isMuted: deferral.isMuted, engine) }
    if !run.session.gates.contains(.program) { engine.sessions.touch(run.session) }
    link.runs[client] = last == nil ? run : nil
    if let last, let transaction = run.transaction {
      bytes[last].withUnsafeBytes { transaction.finish($0, for: run.session, engine) }
    }
    noteTies(after: run, deferral, offset: offset)
    guard let last else { return }
    if last.upperBound < bytes.count { takeInvalidations(bytes[last.upperBound...], of: client) }
    // The transaction may have had a SELECT.
    if database < engine.databaseCount { run.session.databaseIndex = database }
    if deferral.kind == .forward, deferral.watches, bytes[last.lowerBound] == UInt8(ascii: "+") {
      deferral.ties.watchesKeys = true
    }
    if link.phase == .retired { loseWatches(of: run.session) }
    endRun(of: run.session, deferral)
  }

  /// The outcome of the client's commands will not become known. Writes are never sent again.
  func lose(_ client: Int64, on link: RelayLink) {
    guard !closesHungUp(client, on: link) else { return }
    if let session = engine.sessions[client] { loseWatches(of: session) }
    guard let run = link.runs.removeValue(forKey: client), let deferral = run.session.deferral else { return }
    guard deferral.writes || run.missing < deferral.count, !plants(.repeatsForwarded) else {
      return waiting.append(run.session)
    }
    if run.session.gates.contains(.program) {
      return endCall(of: run.session, failure: .lost("the leader did not answer"))
    }
    member.endReadLease()
    if deferral.hasScripts { keepScripts(of: run.session, isNews: true) }
    noteFailure(of: run.session)
    for _ in 0..<run.missing where !deferral.isMuted {
      run.session.reply.error("UNCERTAIN the leader did not answer; the command may or may not have been applied")
      engine.statistics.noteError("UNCERTAIN")
    }
    endRun(of: run.session, deferral)
  }

  /// The leader has no room for the client, and has executed nothing.
  private func refuse(_ client: Int64, on link: RelayLink) {
    link.clients[client] = nil
    guard let session = link.runs.removeValue(forKey: client)?.session else { return }
    session.reply.error(SurplusSession.refusal)
    engine.statistics.connectionsRejected += 1
    disconnect(session)
  }

  private func endRun(of session: Session, _ deferral: Deferral) {
    if deferral.kind == .transaction { engine.abandonTransaction(session) }
    // CLIENT CACHING was meant for this command.
    if session.gates.contains(.tracking) { session.tracking?.isCachingGiven = false }
    deferral.run = []
    deferral.isMuted = false
    deferral.since = nil
    replay(session, with: [])
  }
}
