internal import TernEngine
internal import TernFormats
import TernQuorum
internal import TernReplication

/// The link to this node's primary.
extension NodeCore {
  func closeStream() {
    if let session = stream.session { engine.closeSession(session) }
    stream = PrimaryStream()
  }

  /// Also ends the link. After a divergence, the next one begins with a full sync.
  private func closeStream(because reason: String) {
    closeStream()
    perform(upstream.streamFailed(link: upstream.link, reason: reason, now: steadyTime))
  }

  // MARK: reports from the driver

  package func primaryConnected(link: Int, now: Int64) {
    setTime(now)
    describeDataToPrimary()
    watch.hasOfferedToJoin = upstream.configuration.offersToJoin
    watch.hasAskedForRedisRules = upstream.configuration.needsRedisRules
    perform(upstream.connected(link: link, now: steadyTime))
    afterLinkEvent()
  }

  package func primaryFailed(link: Int, reason: String, now: Int64) {
    setTime(now)
    perform(upstream.connectFailed(link: link, reason: reason, now: steadyTime))
    afterLinkEvent()
  }

  package func primaryDisconnected(link: Int, reason: String?, now: Int64) {
    setTime(now)
    perform(upstream.disconnected(link: link, reason: reason, now: steadyTime))
    afterLinkEvent()
  }

  package func primaryReceived(link: Int, _ bytes: UnsafeRawBufferPointer, now: Int64) {
    setTime(now)
    var actions: [UpstreamAction] = []
    upstream.received(bytes, link: link, now: steadyTime, into: &actions)
    // This precedes the new primary's stream, which must not serve the clients that FAILOVER has left blocked.
    if failover != nil, upstream.handover == .accepted { engine.referBlocked() }
    perform(actions, bytes)
    afterLinkEvent()
  }

  /// Compressed input is applied in steps, as it may expand 255-fold. The driver calls `continueInput` while this is
  /// true, and serves clients in between. It passes no further input meanwhile.
  package var hasUnappliedInput: Bool {
    data.sync?.hasMore ?? (stream.hasMore && inPlace(&upstream) { $0.isConnected })
  }

  package func continueInput(now: Int64) {
    guard hasUnappliedInput else { return }
    setTime(now)
    let nothing: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
    if data.sync != nil { load(nothing) } else { apply(nothing) }
    afterLinkEvent()
  }

  private func afterLinkEvent() {
    updateSource()
    updateGates()
    advanceReclaim()
    if !inPlace(&upstream, { $0.isConnected }) { coordination?.nextStep = .min }
    advanceFailover()
    advanceShutdown()
    afterEvent()
  }

  func perform(
    _ actions: [UpstreamAction], _ bytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
  ) {
    for action in actions { perform(action, bytes) }
  }

  private func perform(_ action: UpstreamAction, _ bytes: UnsafeRawBufferPointer) {
    switch action {
    case .log(let level, let text): log(level, text)
    case .connect(let link, let host, let port): effects.append(.connectPrimary(link: link, host: host, port: port))
    case .close(let link):
      endReadLease()
      effects.append(.closePrimary(link: link))
    case .send(let link, let bytes): effects.append(.sendPrimary(link: link, bytes))
    case .pauseReading(let link): effects.append(.pausePrimary(link: link))
    case .resumeReading(let link): effects.append(.resumePrimary(link: link))
    case .beginLoad(_, _, let replid, let offset): beginLoad(replid, offset)
    case .loadBytes(let range): load(UnsafeRawBufferPointer(rebasing: bytes[range]))
    case .loadHeldBytes(let held): held.withUnsafeBytes { load($0) }
    case .endLoad(let link): finishLoad(link: link)
    case .abortLoad: abandonLoad()
    case .continued(let replid):
      if let divergence = syncs.divergence { return closeStream(because: divergence) }
      openStream()
      stream.begin()
      // Nothing was logged since a restart. This node's own replicas continue from here.
      startLogging()
      if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
      guard history.adoptContinue(replid, at: engine.log.endOffset) else { return }
      if !offersQuorum { program.subscriptions.noteFailover() }
      perform(downstream.disconnectAll(now: steadyTime))
    case .stream(let range): apply(UnsafeRawBufferPointer(rebasing: bytes[range]))
    case .streamBytes(let bytes): bytes.withUnsafeBytes { apply($0) }
    case .primarySharesUsers(let isSharing): users?.isLeaderSharing = isSharing
    case .introduceMember(let link): quorum?.introduce(on: link, source: watch.source)
    case .invited(let link): takeInvitation(on: link)
    case .welcomed(let link, let epoch, let end, let lease, let isLearner, let lineage):
      welcomed(
        on: link, epoch: epoch, leaderEnd: end, leaseMilliseconds: lease, isLearner: isLearner,
        lineage: Lineage(lineage))
    case .metStranger(let link, let reply): metStranger(on: link, reply: reply)
    case .metOutdatedLeader(let link): refuseOutdatedLeader(on: link)
    case .acknowledge(let link, let offset):
      quorum?.acknowledge(offset, synced: upstream.fsyncedOffset, on: link)
    case .discardPartialCommand: stream.discardPartialCommand(engine)
    }
  }

  // MARK: live stream

  func openStream() {
    guard stream.session == nil else { return }
    let source = configuration.replicaof.address.map { "\($0.host):\($0.port)" }
    let session = engine.openOwnSession(address: source ?? "master")
    session.gates = [.primaryLink]
    session.reply.isMuted = true
    stream.session = session
  }

  /// Takes input from the link, compressed or not.
  func apply(_ bytes: UnsafeRawBufferPointer) {
    // Input that arrived together with the answer to PSYNC, for a link that was given up.
    if syncs.divergence != nil, !upstream.isConnected { return }
    if isStreamPaused || !stream.held.pieces.isEmpty {
      if stream.held.add(bytes, isMemoryShort: isMemoryShort) { effects.append(.pausePrimary(link: upstream.link)) }
      return
    }
    let expander = stream.expander
    var wire = bytes.count + stream.heldWireBytes
    var hasBegun = false
    do throws(LinkExpander.Malformed) {
      try expander.expand(bytes) { piece in
        hasBegun = true
        if expander.isCompressed {
          upstream.streamExpanded(wire: wire, raw: piece.count, link: upstream.link)
          wire = 0
        }
        applyCommands(piece)
        // A command may have closed or replaced the link.
        return !expander.isCompressed && stream.expander === expander && stream.session != nil
      }
    } catch {
      return closeStream(because: "malformed compressed stream from the primary: \(error)")
    }
    guard stream.expander === expander else { return }
    if expander.isCompressed {
      if wire > 0 { upstream.streamExpanded(wire: wire, raw: 0, link: upstream.link) }
      stream.heldWireBytes = 0
    } else {
      stream.heldWireBytes = hasBegun ? 0 : stream.heldWireBytes + bytes.count
    }
  }

  /// Executes the complete commands, and copies their bytes to the log.
  private func applyCommands(_ bytes: UnsafeRawBufferPointer) {
    openStream()
    guard let session = stream.session else { return }
    if stream.pending.isEmpty {
      let consumed = execute(session, bytes)
      if consumed < bytes.count { stream.pending = Array(bytes[consumed...]) }
    } else {
      stream.pending.append(contentsOf: bytes)
      guard stream.pending.count >= session.neededBytes else { return }
      var pending = stream.pending
      stream.pending = []
      let consumed = pending.withUnsafeBytes { execute(session, $0) }
      pending.removeFirst(min(consumed, pending.count))
      // An idle replica must not keep the space of a large value.
      stream.pending = consumed > 4 << 20 ? pending.withUnsafeBytes { Array($0) } : pending
    }
    if quorum != nil, let divergence = syncs.divergence {
      closeStream(because: divergence)
    } else if session.gates.contains(.closing) {
      let said =
        String(decoding: session.reply.bytes, as: UTF8.self).split(separator: "\r\n").last
        ?? "the stream's session was closed"
      // The commands before the error have run without being logged. A member would rejoin at its log's end, and run
      // them again.
      if quorum != nil, said.contains("Protocol error") { diverge(because: "the primary's stream was malformed") }
      closeStream(because: String(said).replacing("-ERR ", with: "", maxReplacements: 1))
    }
  }

  private func execute(_ session: Session, _ bytes: UnsafeRawBufferPointer) -> Int {
    let start: Int64 = engine.log.endOffset
    let changeCount: Int64 = persistence.changeCount
    var consumed: Int = 0
    var end: Int = 0
    // The commit offset may stop at any of the leader's batches. With a snapshot at each, reads need not wait for a
    // later commit.
    var stopsLeft: Int = program.snapshots.isPublishing ? 16 : 0
    repeat {
      end = stopsLeft > 0 ? CommandScan.likelyTransactionEnd(in: bytes, from: end) : bytes.count
      stopsLeft -= 1
      consumed += executeAndLog(session, UnsafeRawBufferPointer(rebasing: bytes[consumed..<end]))
    } while end < bytes.count && isIntact(session)
    guard engine.log.endOffset != start else { return consumed }
    if persistence.changeCount == changeCount, start < engine.log.endOffset {
      stream.noteIdle(start..<engine.log.endOffset)
    }
    perform(upstream.applied(to: engine.log.endOffset, link: upstream.link, now: steadyTime))
    if stream.needsAcknowledgement {
      stream.needsAcknowledgement = false
      perform(upstream.acknowledgementRequested(link: upstream.link, now: steadyTime))
    }
    return consumed
  }

  private func isIntact(_ session: Session) -> Bool {
    !session.gates.contains(.closing) && (quorum == nil || syncs.divergence == nil)
  }

  private func executeAndLog(_ session: Session, _ bytes: UnsafeRawBufferPointer) -> Int {
    engine.effects.isSuspended = true
    let consumed = engine.execute(session, bytes, now: now)
    engine.effects.isSuspended = false
    // A malformed rest counts as consumed, but must not be logged.
    guard isIntact(session) else { return consumed }
    guard consumed > 0 else { return 0 }
    let whole = min(session.committedBytes, consumed)
    guard whole > 0 else {
      stream.unlogged.append(contentsOf: bytes[..<consumed])
      return consumed
    }
    if exchange(&stream.hasHeartbeats, with: false) {
      stream.unlogged.append(contentsOf: bytes[..<whole])
      exchange(&stream.unlogged, with: []).withUnsafeBytes { logWithoutHeartbeats($0) }
    } else {
      if !stream.unlogged.isEmpty { engine.log.append(exchange(&stream.unlogged, with: [])) }
      engine.log.append(UnsafeRawBufferPointer(rebasing: bytes[..<whole]))
    }
    if whole < consumed { stream.unlogged.append(contentsOf: bytes[whole..<consumed]) }
    engine.effects.setSelectedDatabase(session.databaseIndex)
    afterCommands()
    if quorum != nil { holdMessages() }
    return consumed
  }

  // MARK: CLIENT PAUSE, and short memory

  private var isStreamPaused: Bool {
    engine.gates.contains(.paused) && engine.pause.isOn(.client) || holdsStreamForMemory
  }

  /// Executes the held input when the pause is over.
  func releaseStream() {
    guard !stream.held.pieces.isEmpty else { return }
    guard !isStreamPaused else {
      // Reading has stopped, so a silent link is not an error.
      if stream.held.isFull { upstream.isHeldBack(now: steadyTime) }
      return
    }
    let link = upstream.link
    var held: HeldStream = stream.held
    stream.held = HeldStream()
    var bytes = 0
    var next = 0
    while next < held.pieces.count, bytes < HeldStream.stepBytes, upstream.link == link, upstream.isConnected,
      !isStreamPaused
    {
      let piece: [UInt8] = exchange(&held.pieces[next], with: [])
      piece.withUnsafeBytes { apply($0) }
      held.byteCount -= piece.count
      bytes += stream.expander.hasMore ? LinkExpander.pieceBytes : piece.count
      if !stream.expander.hasMore { next += 1 }
    }
    // The held input may have closed the link.
    guard upstream.link == link, upstream.isConnected else { return }
    stream.held.pieces = Array(held.pieces[next...])
    stream.held.byteCount = held.byteCount
    stream.held.isFull = held.isFull && next < held.pieces.count
    if held.isFull, !stream.held.isFull { effects.append(.resumePrimary(link: link)) }
  }

  /// More input can be executed at once.
  var releasesStream: Bool { !stream.held.pieces.isEmpty && !isStreamPaused }

  // MARK: divergence

  /// A command of the stream has failed, so the data differ from the primary's. As in Redis, this is logged, and
  /// `propagation-error-behavior` decides whether the node continues.
  ///
  /// The replica says so everywhere and is not promoted, until a full sync has replaced its data.
  ///
  /// It goes on following, as the same command may come again, and the primary's snapshot may be unreadable, too. But
  /// it never continues over a new link. A member of a quorum must not acknowledge what it lacks, so it asks for a full
  /// sync at once.
  func streamCommandFailed(_ command: String, _ error: String) {
    noteDivergence(command, error)
    let panics = configuration.propagationErrorBehavior != .ignore && configuration.replicaReadOnly
    if let more = stream.noteError(now: steadyTime, isLogged: panics) {
      log(
        .warning,
        """
        == CRITICAL == This replica is sending an error to its master: '\(LoggedCommand.logText(error))' after \
        processing the command '\(command)'\(more)
        """
      )
    }
    guard panics else { return }
    effects.append(
      .crash(
        """
        This replica panicked sending an error to its master after processing the command '\(command)' \
        ('propagation-error-behavior' is '\(configuration.propagationErrorBehavior.rawValue)')
        """
      ))
  }

  private func noteDivergence(_ command: String, _ error: String) {
    // Redis before 7.0 sends the script itself, even if it has failed there.
    guard syncs.divergence == nil, !command.hasPrefix("eval") || error.hasPrefix("NOSCRIPT") else { return }
    // The error about an unknown command also quotes its arguments.
    let name: String = command.isEmpty ? String(error.split(separator: "'").dropFirst().first ?? "") : command
    let reason: String =
      "the command '\(printable(name.utf8.prefix(64)))' of the primary could not be applied"
      + (command.isEmpty ? MissingModule.remark(onCommand: name) : "")
    diverge(because: reason)
  }

  func diverge(because reason: String) {
    syncs.divergence = reason
    log(.warning, "This replica has diverged: \(reason). It is not promoted before a full sync has replaced its data.")
    // Its files must not claim the primary's history: after a restart it would continue from them.
    renewHistory()
  }
}
