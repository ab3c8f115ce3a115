internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The follower's end of the relay. It blocks the sessions whose commands need the leader, forwards their writes, and
/// runs their reads once the follower has caught up. Each call of the embedding program is such a session, too.
///
/// Reads are linearizable (rule 14). After a read has arrived, the follower asks the leader for its position in the
/// log, and runs the read when its own log has reached that position. A follower applies writes before they are
/// committed, so the reply may then have to wait until the leader reports a later position as committed.
///
/// ## How a follower handles `GET k` and `SET k v`
///
/// 1. `Routing`, in the engine, *defers* the command: it stores the command in the session's `Deferral` instead of
///    executing it, together with all complete requests that have arrived after it.
/// 2. For SET, `serveDeferred` forwards the command to the leader. For GET, `askQuestions` in
///    RelayFollower+Questions.swift asks for the leader's position.
/// 3. On the leader, `RelayLeader` answers with its position, or runs the write in a session that it keeps for the
///    client.
/// 4. The follower *replays* the client's remaining deferred commands, which means that it passes them to its own
///    engine again. `HeldReads` holds the reply to GET until everything that the read may have seen is committed,
///    unless `RecentChanges` knows that `k` has no uncommitted change.
/// 5. If the leader fails before it answers a blocking command or a transaction, `LostReplies` looks for the reply in
///    the log.
///
/// `Relay` describes the protocol and defines the terms *link*, *stream*, *run* and *frame*. The node's lock guards all
/// state of this class.
final class RelayFollower<Member: FollowerContext>: NodePart {
  unowned(unsafe) let member: Member
  private let holding: Holding
  private let subscribers: SubscriberReports
  let program: ProgramCalls
  var memberLogin: [[UInt8]]?
  var forwardsWrites: Bool = false
  /// The open links, oldest first. Only the last link can be in use. The others are retired, and only wait for their
  /// last replies.
  @exclusivity(unchecked) private(set) var links: [RelayLink] = []
  private var nextLinkID: Int = 1
  /// Whether a link was abandoned before its handshake finished. The leader may merely be slow, so later links get the
  /// full timeout until a handshake succeeds.
  private var hasGreetingStalled: Bool = false
  /// The earliest times of the steady clock at which the next link may be opened. `urgent` applies while clients are
  /// waiting for the leader, and `idle` applies otherwise.
  private var opensAt: (urgent: Int64, idle: Int64) = (.min, .min)
  /// The ID of a replication stream whose leader has refused the link. No further link is opened while that stream
  /// lasts.
  private(set) var refusedStream: Int?
  /// The ID of the replication stream during which a failure of the relay was last logged. Only the first failure of
  /// each stream is logged.
  private var streamWithLoggedFailure: Int?
  /// The blocked sessions for which neither commands nor a question have been sent to the leader yet.
  var waiting: [Session] = []
  /// The replies to reads that may have seen log entries after the offset `committed`.
  let held: HeldReads
  /// The offset up to which the log must be committed before pending pub/sub messages can be delivered to the embedding
  /// program. It is nil if no message is pending.
  var awaitedOffset: Int64?
  var counts: (reads: Int, forwards: Int) = (0, 0)

  init(_ member: Member, holding: Holding) {
    self.member = member
    self.holding = holding
    held = HeldReads(holding)
    subscribers = SubscriberReports(holding)
    program = ProgramCalls(holding.engine, holding.effects)
    super.init(holding.engine, holding.effects)
  }

  /// The link that is in use or being opened, or nil if all links are retired.
  var current: RelayLink? { links.last.flatMap { $0.phase == .retired ? nil : $0 } }
  /// The current link, if its handshake has finished.
  var readyLink: RelayLink? { links.last.flatMap { $0.phase == .ready ? $0 : nil } }
  /// The offset up to which the log is known to be committed, or -1 if no such offset is known.
  var committed: Int64 { member.quorum?.point.confirmed ?? -1 }
  var awaitsCommit: Bool { !held.isEmpty || holdsMessages || awaitedOffset ?? .min > committed }
  private var holdsMessages: Bool { !holding.queue.isEmpty && !member.leads }
  private var hasWaitingSessions: Bool { !engine.deferring.arrivals.isEmpty || !waiting.isEmpty }
  /// Whether `serveDeferred` may have work to do.
  var isBusy: Bool {
    !links.isEmpty || hasWaitingSessions || awaitsCommit || member.isConnectedToPrimary || !program.isEmpty
  }
  /// Whether the follower should have a link to its leader. During a full sync, only the program's calls need a link:
  /// they can already write, whereas network clients wait until the sync has finished.
  private var needsLink: Bool { member.isConnectedToPrimary || member.isSyncing && !program.isEmpty }
  /// When the follower next needs to run in order to open a link or time out a call, in milliseconds of the steady
  /// clock.
  var nextDeadline: Int64? {
    let sessionsAwaitLink: Bool = current == nil && !waiting.isEmpty && needsLink
    guard sessionsAwaitLink else { return program.nextDeadline }
    return min(max(opensAt.urgent, steadyTime + 1), program.nextDeadline ?? .max)
  }

  private func timeout(at clock: Int64) -> Int64 { member.quorum?.timeout(at: clock) ?? 0 }

  /// Whether the simulator has switched on this deliberate bug.
  func plants(_ plant: Plant) -> Bool { member.quorum?.plants.has(plant) ?? false }

  /// Tells the engine which kinds of commands it must defer, given this member's current role and settings.
  func updateDeferralRules() {
    engine.deferring.leadingEpoch = member.leadingEpoch
    if !member.leads { engine.scripting.known.wasFlushed = false }
    let isRefused: Bool = refusedStream == member.streamLink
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

  /// Sends changed access rules to the leader for every client with a run in flight. Call this when users' rights have
  /// changed, because the change also applies to commands that are blocked on the leader.
  func reportLimits() {
    for link in links {
      for (_, run) in link.runs.sorted(by: { $0.key < $1.key }) { link.reportLimits(of: run.session) }
    }
  }

  // MARK: deferred commands

  /// Moves every session with deferred commands as far forward as possible: it runs the reads whose position the log
  /// has reached, forwards writes, and fails the commands that have waited too long.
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
      for session in sessions { advance(session, at: clock) }
      blockArrivals()
      sessions = engine.deferring.arrivals
      engine.deferring.arrivals = []
    } while !sessions.isEmpty
    if current == nil { openLink() }
  }

  /// Takes the next step for one session's deferred commands: executes them locally, forwards them, fails them, or puts
  /// the session back in `waiting`.
  private func advance(_ session: Session, at clock: Int64) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    let since: Int64 = deferral.since ?? clock
    deferral.since = since
    let hasBrokenWatch: Bool = deferral.kind == .transaction && session.gates.contains(.watchBroken)
    let isProgram: Bool = session.gates.contains(.program)
    // A watched replica serves its clients without that gate, but its program still needs the leader.
    let follows: Bool =
      engine.gates.contains(.notLeader) || member.quorum?.configuration.isWatched == true && !member.leads
    let needsNoLeader: Bool = deferral.kind == .rest || hasBrokenWatch || !follows
    if needsNoLeader { return replay(session, with: []) }
    let isPausedForShutdown: Bool = engine.gates.contains(.paused) && member.shutdown.isUnderWay
    if isPausedForShutdown, deferral.kind != .read {
      // Nothing is forwarded during a shutdown, because this member would be gone before the answer arrives. A blocking
      // command is not refused either: it keeps waiting, and ends when its connection is closed.
      let isRefused: Bool = member.shutdown.refusesWrites && !deferral.blocks
      return isRefused ? replay(session, with: .undeferred) : waiting.append(session)
    }
    if !isProgram, isHeldByClientPause(deferral) {
      // The time spent in CLIENT PAUSE does not count towards the timeout for reaching a leader.
      deferral.since = nil
      return waiting.append(session)
    }
    let mayWaitForLeader: Bool = isProgram ? carriesProgram : engine.deferring.reads
    guard mayWaitForLeader, clock - since <= timeout(at: clock) else {
      noteFailure(of: session)
      return replay(session, with: .undeferred)
    }
    let isClientRead: Bool = deferral.kind == .read && !isProgram
    if isClientRead, let reads: PlainReads.DeferredReads = readsUnderLease(of: session, servingSince: clock) {
      return runReads(of: session, laterByteCount: reads.laterByteCount)
    }
    // Reads stay in `waiting` until `askQuestions` collects them.
    guard deferral.kind != .read, let link: RelayLink = readyLink else { return waiting.append(session) }
    guard isProgram || member.isConnectedToPrimary else { return waiting.append(session) }
    if isProgram { reportVersions(on: link) }
    guard keepsTies(session, deferral: deferral, on: link) else { return disconnect(session) }
    link.forward(session, deferral: deferral, engine: engine, epoch: followedEpoch)
    counts.forwards += deferral.count
  }

  /// Whether a CLIENT PAUSE on this member applies to the deferred commands.
  private func isHeldByClientPause(_ deferral: Deferral) -> Bool {
    guard engine.gates.contains(.paused), engine.pause.isOn(.client) else { return false }
    let forwardsWrite: Bool = deferral.kind != .read && deferral.writes
    return engine.pause.allCommands || forwardsWrite
  }

  /// Blocks the sessions that have just deferred a command, and holds the replies to new subscriptions. Call this after
  /// the engine has consumed a batch of input, so that each session's whole pipeline has been deferred.
  func blockArrivals() {
    if inPlace(&engine.pubsub, { $0.hasChanges }), let link = current { subscribers.reportChanges(on: link) }
    if !engine.tracking.newBroadcasters.isEmpty { holdNewBroadcasters() }
    for session in engine.deferring.arrivals where session.gates.contains(.deferring) {
      session.gates.remove(.deferring)
      let mayWaitForever: Bool = session.deferral?.blocks == true && session.deferral?.kind == .forward
      engine.block(session, .host(mayWaitForever ? Relay.endlessWait : "relay"))
    }
  }

  /// Passes the session's deferred commands to the local engine, until one of them blocks or is deferred again.
  ///
  /// - Parameters:
  ///   - gates: Set on the session while the commands run. `.confirmed` lets reads run, and `.undeferred` makes
  ///     commands that need a leader fail.
  ///   - postponedByteCount: The commands in this many bytes at the end are not executed now. They stay deferred, and
  ///     are routed again later.
  private func replay(_ session: Session, with gates: Session.Gates, postponedByteCount: Int = 0) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    if session.gates.contains(.program) { return resumeProgram(session, deferral: deferral, with: gates) }
    invariant(session.neededBytes == 0, "deferred commands meet the parser's state of a later request")
    invariant(
      links.allSatisfy { $0.runs[session.id] == nil }, "a client's commands run while the leader has earlier ones")
    let bytes: [UInt8] = deferral.take()
    if !gates.isEmpty { deferral.since = nil }
    deferral.note(.final, from: session.reply.count)
    session.blocked = nil
    session.gates = session.gates.subtracting(.blocked).union(gates)
    // Confirmed reads get a time limit, so that a long pipeline cannot starve other clients. The remainder of the
    // pipeline then asks for the leader's position again.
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
    let queueRemainingCommands: () -> Void = { [unowned self, unowned session] in
      // The session may already be in `arrivals`: a command that CLIENT PAUSE had blocked can be deferred again when it
      // wakes.
      guard session.gates.insert(.deferring).inserted else { return }
      engine.deferring.arrivals.append(session)
      engine.sessions.touch(session)
    }
    if session.gates.contains(.blocked) {
      // Queue the remaining commands as soon as the session wakes, so that the driver cannot pass newer commands to the
      // engine before them.
      if !deferral.later.isEmpty { session.onWake = queueRemainingCommands }
    } else if deferral.later.isEmpty {
      engine.sessions.resumed.append(session)
    } else {
      queueRemainingCommands()
    }
  }

  // MARK: reads

  /// Runs the session's reads, now that the follower's log has reached the position in the leader's answer.
  private func runReads(of session: Session, after answer: ReadQuestions.Answer, on link: RelayLink) {
    let allLaterBytes: Int = session.deferral?.later.count ?? 0
    switch answer {
    case .plain(let leaderTime):
      guard let reads: PlainReads.DeferredReads = readsOfLiveKeys(of: session, since: leaderTime) else {
        return awaitPosition([session], on: link)
      }
      runReads(of: session, laterByteCount: reads.laterByteCount)
    case .position(let leaderTime) where !session.gates.contains(.program):
      // Judge expiry by the time of the leader's answer. A key that has expired here since then may have been extended
      // by a later write on the leader, and the keys of a command such as SCAN cannot be checked in advance.
      withClock(setBackTo: leaderTime, ownTime: member.now) { runReads(of: session, laterByteCount: allLaterBytes) }
    case .position: runReads(of: session, laterByteCount: allLaterBytes)
    }
    counts.reads += 1
  }

  /// Runs the session's deferred reads, and marks their replies for `holdReads` unless they cannot have seen
  /// uncommitted writes.
  ///
  /// - Parameter laterByteCount: How many bytes at the start of `Deferral.later` are executed together with the first
  ///   read.
  private func runReads(of session: Session, laterByteCount: Int) {
    let seesOnlyCommittedData: Bool = avoidsUncommitted(session, laterByteCount: laterByteCount)
    replay(session, with: .confirmed, postponedByteCount: (session.deferral?.later.count ?? 0) - laterByteCount)
    if seesOnlyCommittedData, !session.gates.contains(.blocked) {
      session.deferral?.stretches.removeAll(keepingCapacity: true)
    }
  }

  /// Whether this member currently follows the leader of `epoch`, over the replication stream that `link` belongs to.
  func follows(epoch: UInt64, on link: RelayLink) -> Bool {
    member.quorum?.machine?.role == .following(epoch: epoch) && member.isConnectedToPrimary
      && member.streamLink == link.stream
  }

  /// Records that the current leader has committed its log up to `offset`, and releases the replies that were waiting
  /// for that commit.
  func confirm(upTo offset: Int64) {
    member.quorum?.point.confirm(upTo: offset)
    held.release(upTo: offset)
    member.publishStanding()
  }

  /// Holds the replies to reads that may have seen log entries which are not yet known to be committed.
  func holdReads() {
    guard !engine.sessions.touched.isEmpty else { return }
    let isCommitted: Bool = member.leads || engine.log.endOffset <= committed || plants(.showsUncommitted)
    held.hold(isCommitted: isCommitted)
  }

  /// Replaces all held replies to reads with errors. Call this when no leader can confirm what they have seen, because
  /// the data were replaced or no longer belong to any epoch.
  func failReads() {
    member.quorum?.point.forgetConfirmations()
    held.expire(since: .max - 1)
  }

  /// Corrects the clock by which keys expire on this follower, if it disagrees with the leader's clock by more than the
  /// error of the measurement.
  ///
  /// - Parameters:
  ///   - time: The leader's clock, in milliseconds since 1970. The leader read it between `askedAt` and now.
  ///   - askedAt: When the follower sent the request, in milliseconds of the steady clock.
  func takeLeaderTime(_ time: Int64, askedAt: Int64) {
    let minimumOffset: Int64 = time &- member.now
    // The error is at most the round trip, plus 1 ms for each of the two clocks, which count whole milliseconds.
    let uncertainty: Int64 = steadyTime &- askedAt &+ 2
    let excess: Int64 = engine.leaderClockOffset &- minimumOffset
    let disagreesWithLeader: Bool = excess < 0 || excess > uncertainty
    if disagreesWithLeader, !member.leads { engine.leaderClockOffset = minimumOffset }
    member.quorum?.readLease.clockMargin = max(0, minimumOffset &+ uncertainty &- 2 &- engine.leaderClockOffset)
  }

  // MARK: the link

  private func openLink() {
    let mayRelay: Bool = needsLink && refusedStream != member.streamLink
    guard mayRelay, let leader: (host: String, port: Int) = member.primaryEndpoint else { return }
    let isIdle: Bool = waiting.isEmpty && !awaitsCommit
    guard steadyTime >= (isIdle ? opensAt.idle : opensAt.urgent) else { return }
    links.append(RelayLink(id: nextLinkID, stream: member.streamLink))
    effects.append(.peer(.open(link: .relay(nextLinkID), ServerAddress(host: leader.host, port: leader.port))))
    nextLinkID += 1
    subscribers.begin()
  }

  /// Retires the current link if its replication stream has ended or a question on it has timed out. Also closes the
  /// retired links that have received their last reply, and fails the held reads that have timed out.
  private func reviewLinks() {
    let clock: Int64 = steadyTime
    let timeout: Int64 = timeout(at: clock)
    if let link = current, hasLostStream(link) || longestQuestionWait(on: link, at: clock) > timeout { retire(link) }
    for link in links where link.phase == .retired && link.runs.isEmpty { close(link) }
    held.expire(since: clock - timeout)
  }

  private func hasLostStream(_ link: RelayLink) -> Bool {
    let hasStream: Bool = member.isConnectedToPrimary || member.isSyncing
    return !hasStream || link.stream != member.streamLink
  }

  /// For how many milliseconds the oldest open question to the leader has been waiting, or 0 if there is none.
  private func longestQuestionWait(on link: RelayLink, at clock: Int64) -> Int64 {
    clock - min(link.questions.waitingSince ?? clock, snapshots.waitingSince ?? clock)
  }

  /// Sends a keepalive, and abandons silent links.
  ///
  /// A link that is silent while the replication stream makes progress is abandoned early, because only the link can be
  /// at fault. If the stream is silent too, the link gets the full timeout, and an election decides whether the leader
  /// is replaced.
  ///
  /// - Parameters:
  ///   - silentTicksMax: The number of silent ticks after which a link may be abandoned.
  ///   - replacedTicksMax: The limit for a retired link if a new leader is already working. The commands on such a link
  ///     can be retried only after it is closed.
  func tick(hasStreamMoved: Bool, silentTicksMax: Int, replacedTicksMax: Int) {
    let timeout: Int64 = timeout(at: steadyTime)
    if let link = readyLink { reportVersions(on: link) }
    for link in links {
      link.silence.ticks += 1
      if hasStreamMoved { link.silence.ticksWithLiveStream += 1 }
      let isOverdue: Bool =
        Int64(link.silence.ticks) * Relay.tickMilliseconds > timeout && link.silence.ticks >= silentTicksMax
      switch link.phase {
      case .connecting, .greeting:
        let isFirstStall: Bool = !hasGreetingStalled && link.silence.ticksWithLiveStream > silentTicksMax
        guard isOverdue || isFirstStall else { continue }
        hasGreetingStalled = true
        retire(link)
      case .ready:
        if isOverdue || link.silence.ticksWithLiveStream > silentTicksMax / 2 {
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

  /// Stops sending requests on the link, and puts its readers back in `waiting`. The link stays open for the replies to
  /// its runs.
  private func retire(_ link: RelayLink) {
    guard link.phase != .retired else { return }
    let clock: Int64 = steadyTime
    opensAt = (urgent: clock + 10, idle: clock + (link.phase == .ready ? 10 : 1000))
    link.phase = .retired
    // A write on this link may end with an unknown outcome. Later reads must ask the leader instead of relying on the
    // read lease, so that they see the write if it was applied.
    member.endReadLease()
    member.quorum?.readLease.clockMargin = nil
    member.quorum?.point.forgetConfirmations()
    waiting += link.questions.readers + link.catchingUp.flatMap(\.readers)
    link.questions = ReadQuestions()
    link.catchingUp = []
    snapshots.failQuestions()
    for id in link.clients.keys {
      if let session = engine.sessions[id] { loseWatches(of: session) }
    }
    subscribers.end(committed: committed)
  }

  /// Closes all links, and fails everything that waits for a leader.
  func end(reason: String) {
    for link in links { close(link) }
    failReads()
    for call in program.all { giveUp(call, reason: reason) }
    waiting = []
    awaitedOffset = nil
  }

  private func close(_ link: RelayLink) {
    effects.append(.peer(.close(link: .relay(link.id))))
    linkEnded(link.id)
  }

  /// Asks the questions that waiting readers need, and hands the output of all links to the driver.
  func flush() {
    if let link = readyLink { askQuestions(on: link) }
    // Retired links are included, because they still tell the leader about clients that have disconnected.
    for link in links where !link.output.isEmpty {
      effects.append(.peer(.send(link: .relay(link.id), link.output)))
      link.output = []
    }
  }

  // MARK: events

  func linkOpened(_ id: Int) {
    guard let link = current, link.id == id else { return }
    let login: [UInt8] = memberLogin.map { RESPCommand.encode([Array("AUTH".utf8)] + $0) } ?? []
    link.phase = .greeting(missingReplies: login.isEmpty ? 2 : 3)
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
        if case .greeting(let missingReplies) = link.phase {
          try takeGreeting(frame, repliesLeft: missingReplies - 1, on: link)
        } else {
          try take(frame, on: link)
        }
      }
      // Part of a long reply has arrived, so the link is not silent even though no frame is complete.
      if link.parser.bufferedByteCount > 0 { link.silence = RelayLink.Silence() }
    } catch {
      if streamWithLoggedFailure != link.stream {
        log(.notice, "The leader does not relay the commands of this member's clients: \(error)")
      }
      streamWithLoggedFailure = link.stream
      close(link)
      opensAt.urgent = steadyTime + 50
    }
  }

  /// Handles one reply of the handshake, which consists of an optional AUTH, then TERN-FROM, then TERN-RELAY.
  ///
  /// - Parameter repliesLeft: How many replies of the handshake follow this reply. It is 1 for the reply to TERN-FROM.
  private func takeGreeting(
    _ reply: RESPValue, repliesLeft: Int, on link: RelayLink
  ) throws(RESPReplyParser.Malformed) {
    if reply.isError {
      let text: String = printable((reply.text ?? "").utf8, count: 120)
      let isTemporary: Bool = ["NOLEADER", "LOADING", "BUSY", "ERR max number"].contains { text.hasPrefix($0) }
      if isTemporary { throw .init(text) }
      // The leader has refused the link for a lasting reason, so no further link is tried until the replication stream
      // is replaced.
      refusedStream = link.stream
      updateDeferralRules()
      throw .init(text)
    }
    if repliesLeft == 1 { link.scriptsDigest = String((reply.text ?? "").dropFirst(Relay.originReply.count)) }
    link.silence = RelayLink.Silence()
    link.phase = repliesLeft > 0 ? .greeting(missingReplies: repliesLeft) : .ready
    guard repliesLeft == 0 else { return }
    hasGreetingStalled = false
    engine.deferring.subscribers = true
    subscribers.reportAll(on: link)
  }

  private func take(_ frame: RESPValue, on link: RelayLink) throws(RESPReplyParser.Malformed) {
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
    // A leader sends the three excluded kinds of frames even if it receives nothing from this member, so they do not
    // show that the link works in both directions.
    let showsLeaderReceives: Bool = kind != .superseded && kind != .retry && kind != .script
    if showsLeaderReceives { link.silence = RelayLink.Silence() }
    switch kind {
    case .position:
      let time: Int64 = try number(4)
      if let question = link.questions.position { takeLeaderTime(time, askedAt: question.askedAt) }
      let epoch = UInt64(try number(1))
      takePosition(epoch: epoch, dataEnd: try number(2), logEnd: try number(3), leaderTime: time, on: link)
    case .committed: try takeCommitReport(fieldCount: fields.count, number: number, on: link)
    case .pong:
      guard link.phase == .ready else { return }
      takeLeaderTime(try number(3), askedAt: try number(2))
      subscribers.release(upTo: try number(1), committed: committed)
    case .beat: if fields.count > 3 { link.takesRules = true }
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
      takeOutput(bytes, of: try number(1), database: Int(try number(2)), offset: offset, on: link)
    case .lost where fields.count > 2: refuse(try number(1), on: link)
    case .lost: lose(try number(1), on: link)
    case .refused:
      if let session = link.runs[try number(1)]?.session {
        endCall(of: session, failure: .refused(fields.last?.text ?? ""))
      }
    case .retry:
      retire(link)
      retry(try number(1), on: link)
    case .superseded:
      retire(link)
      let arrivedRunCount: Int64 = try number(1)
      for client in link.runs.filter({ $0.value.number > arrivedRunCount }).keys.sorted() { retry(client, on: link) }
    }
  }

  // MARK: forwarded commands

  /// Passes the leader's output on to a client. After the last reply of the client's run, the client's remaining
  /// commands continue.
  ///
  /// - Parameters:
  ///   - database: The database that the client's session on the leader has selected.
  ///   - offset: The end of the leader's log, which the leader sends only for asynchronous clients.
  func takeOutput(_ bytes: [UInt8], of client: Int64, database: Int, offset: Int64? = nil, on link: RelayLink) {
    guard var run = link.runs[client], let deferral = run.session.deferral else {
      return takeInvalidations(bytes[...], of: client)
    }
    let lastReply: Range<Int>? = bytes.withUnsafeBytes { run.take($0, isMuted: deferral.isMuted, engine: engine) }
    if !run.session.gates.contains(.program) { engine.sessions.touch(run.session) }
    link.runs[client] = lastReply == nil ? run : nil
    if let lastReply, let transaction = run.transaction {
      bytes[lastReply].withUnsafeBytes { transaction.finish($0, for: run.session, engine) }
    }
    noteTies(after: run, deferral: deferral, offset: offset)
    guard let lastReply else { return }
    if lastReply.upperBound < bytes.count { takeInvalidations(bytes[lastReply.upperBound...], of: client) }
    // A forwarded transaction may have contained a SELECT, so adopt the database that is selected on the leader.
    if database < engine.databaseCount { run.session.databaseIndex = database }
    let isWatchCommand: Bool = deferral.kind == .forward && deferral.watches
    if isWatchCommand, bytes[lastReply.lowerBound] == UInt8(ascii: "+") { deferral.ties.watchesKeys = true }
    if link.phase == .retired { loseWatches(of: run.session) }
    endRun(of: run.session, deferral: deferral)
  }

  /// Handles a run whose outcome will never be known. Commands that only read are sent again if none of them has been
  /// answered. Writes are never sent again, and each missing reply becomes an UNCERTAIN error.
  func lose(_ client: Int64, on link: RelayLink) {
    guard !closesHungUp(client, on: link) else { return }
    if let session = engine.sessions[client] { loseWatches(of: session) }
    guard let run = link.runs.removeValue(forKey: client), let deferral = run.session.deferral else { return }
    let isSafeToRepeat: Bool = !deferral.writes && run.missingReplies >= deferral.count
    if isSafeToRepeat || plants(.repeatsForwarded) { return waiting.append(run.session) }
    if run.session.gates.contains(.program) {
      return endCall(of: run.session, failure: .lost("the leader did not answer"))
    }
    member.endReadLease()
    if deferral.hasScripts { keepScripts(of: run.session) }
    noteFailure(of: run.session)
    for _ in 0..<run.missingReplies where !deferral.isMuted {
      run.session.reply.error("UNCERTAIN the leader did not answer; the command may or may not have been applied")
      engine.statistics.noteError("UNCERTAIN")
    }
    endRun(of: run.session, deferral: deferral)
  }

  /// Disconnects a client that the leader has rejected because it has reached `maxclients`. The leader has executed
  /// none of the client's commands.
  private func refuse(_ client: Int64, on link: RelayLink) {
    link.clients[client] = nil
    guard let session = link.runs.removeValue(forKey: client)?.session else { return }
    session.reply.error(SurplusSession.refusal)
    engine.statistics.connectionsRejected += 1
    disconnect(session)
  }

  private func endRun(of session: Session, deferral: Deferral) {
    if deferral.kind == .transaction { engine.abandonTransaction(session) }
    // CLIENT CACHING applies only to the next command, which was the forwarded command.
    if session.gates.contains(.tracking) { session.tracking?.isCachingGiven = false }
    deferral.run = []
    deferral.isMuted = false
    deferral.since = nil
    replay(session, with: [])
  }
}
