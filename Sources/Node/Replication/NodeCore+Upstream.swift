internal import TernEngine
internal import TernPersistence
import TernQuorum
internal import TernReplication

/// Reads the primary's live stream with a session of its own.
struct PrimaryStream {
  var session: Session?
  var pending: [UInt8] = []
  /// Commands of a MULTI without EXEC so far. They are logged with the EXEC, so that after a broken link the stream resumes before the
  /// transaction.
  var unlogged: [UInt8] = []
  /// A REPLCONF GETACK is answered after the batch that contains it.
  var owesAcknowledgement = false
  /// Input during a pause.
  var held = HeldStream()
  var databaseIndex: Int { session.map { $0.missingDatabase ?? $0.databaseIndex } ?? 0 }
  /// Of the present link; the stream may come compressed.
  var expander = LinkExpander(.stream)
  /// Bytes of the link that may be the beginning of a compressed envelope.
  var heldWireBytes = 0
  /// Errors that were not logged, since another one was logged shortly before.
  var unloggedErrors = 0
  var errorLoggedAt: Int64 = .min / 2
}

/// The link to this node's primary.
extension NodeCore {
  func closeStream() {
    if let session = stream.session { engine.closeSession(session) }
    stream = PrimaryStream()
  }

  // MARK: reports from the driver

  static var noBytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: nil, count: 0) }

  package func primaryConnected(link: Int, now: Int64) {
    setTime(now)
    perform(upstream.connected(link: link, now: steadyTime), Self.noBytes)
    afterLinkEvent()
  }

  package func primaryFailed(link: Int, reason: String, now: Int64) {
    setTime(now)
    perform(upstream.connectFailed(link: link, reason: reason, now: steadyTime), Self.noBytes)
    afterLinkEvent()
  }

  package func primaryDisconnected(link: Int, reason: String?, now: Int64) {
    setTime(now)
    perform(upstream.disconnected(link: link, reason: reason, now: steadyTime), Self.noBytes)
    afterLinkEvent()
  }

  package func primaryReceived(link: Int, _ bytes: UnsafeRawBufferPointer, now: Int64) {
    setTime(now)
    var actions: [UpstreamAction] = []
    upstream.received(bytes, link: link, now: steadyTime, into: &actions)
    perform(actions, bytes)
    afterLinkEvent()
  }

  private func afterLinkEvent() {
    updateSource()
    updateGates()
    advanceReclaim()
    if !upstream.isConnected { coordination?.nextStep = .min }
    advanceFailover()
    advanceShutdown()
    afterEvent()
  }

  func perform(_ actions: [UpstreamAction], _ bytes: UnsafeRawBufferPointer) {
    for action in actions { perform(action, bytes) }
  }

  private func perform(_ action: UpstreamAction, _ bytes: UnsafeRawBufferPointer) {
    switch action {
    case .log(let level, let text): log(level, text)
    case .connect(let link, let host, let port): effects.append(.connectPrimary(link: link, host: host, port: port))
    case .close(let link): effects.append(.closePrimary(link: link))
    case .send(let link, let bytes): effects.append(.sendPrimary(link: link, bytes))
    case .pauseReading(let link): effects.append(.pausePrimary(link: link))
    case .resumeReading(let link): effects.append(.resumePrimary(link: link))
    case .beginLoad(_, _, let replid, let offset):
      abandonLoad()
      let load = StagedLoad(
        keyspace: engine.stageKeyspace(),
        reader: RDBReader(options: .init(stringBytesMax: Engine.valueBytesMax, verifiesChecksum: configuration.rdbchecksum)),
        batch: RDBBatch(engine), replid: replid, offset: offset)
      syncs.begin(load, from: upstream.primary, now: now)
      showLoading(isSameHistory: replid == history.replid)
    case .loadBytes(let range): load(UnsafeRawBufferPointer(rebasing: bytes[range]))
    case .loadHeldBytes(let held): held.withUnsafeBytes { load($0) }
    case .endLoad(let link): finishLoad(link: link)
    case .abortLoad: abandonLoad()
    case .continued(let replid):
      if let divergence = syncs.divergence { return syncAgain(after: divergence) }
      openStream()
      beginStream()
      // Nothing was logged since a restart. This node's own replicas continue from here.
      startLogging()
      if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
      if history.adoptContinue(replid, at: engine.log.endOffset) { perform(downstream.disconnectAll(now: steadyTime)) }
    case .stream(let range): apply(UnsafeRawBufferPointer(rebasing: bytes[range]))
    case .streamBytes(let bytes): bytes.withUnsafeBytes { apply($0) }
    case .introduceMember(let link): introduceToLeader(link)
    case .welcomed(let link, let epoch, let end, let lease, let isLearner, let lineage):
      welcomed(link, epoch, end, lease, isLearner: isLearner, Lineage(lineage))
    case .metStranger(let link, let reply): metStranger(link, reply)
    case .acknowledge(let link, let offset): acknowledge(link, offset)
    case .discardPartialCommand:
      stream.held = HeldStream()
      stream.pending = []
      stream.unlogged = []
      if let session = stream.session {
        session.discardPartialRequest()
        engine.abandonTransaction(session)
      }
    }
  }

  // MARK: full sync

  private func load(_ bytes: UnsafeRawBufferPointer) {
    guard var load = syncs.staged else { return }
    // Prevents a copy of the load.
    syncs.staged = nil
    var failure: String?
    do throws(LinkExpander.Malformed) {
      try load.expander.expand(bytes) { piece in
        load.reader.append(piece)
        failure = drain(&load)
        return failure == nil
      }
    } catch {
      failure = "the compressed RDB is malformed: \(error)"
    }
    syncs.staged = load
    if hasMadeRoom { engine.reclaim(steps: 20_000) }
    // Gives up at once, as such an RDB may never end.
    if let failure { giveUpLoad(failure) }
  }

  func giveUpLoad(_ reason: String) {
    abandonLoad()
    let rest = hasMadeRoom ? "The previous data were removed" : "The previous data are kept"
    log(.warning, "Failed trying to load the MASTER synchronization DB: \(reason). \(rest).")
    perform(upstream.loadFailed(link: upstream.link, reason: reason, now: steadyTime), Self.noBytes)
  }

  /// The number of keys that are looked up and inserted together.
  private static let loadGroup = 32

  /// Moves all entries of the reader to the staged keyspace. Returns an error.
  private func drain(_ load: inout StagedLoad) -> String? {
    do throws(RDBError) {
      var hasMore = true
      while hasMore {
        load.batch.removeAll()
        hasMore = try load.reader.fill(load.batch)
        if let failure = takeBatch(of: &load) { return failure }
      }
      return nil
    } catch {
      return error.description
    }
  }

  private func takeBatch(of load: inout StagedLoad) -> String? {
    let batch = load.batch
    let rules = StagedKeyspace.BatchRules(dropsUpTo: nil, replaces: true)
    var progress = StagedKeyspace.BatchProgress()
    while progress.index < batch.count {
      if let event = batch.event(at: progress.index) {
        if let failure = take(event, &load) { return failure }
        progress.index += 1
      } else {
        _ = load.keyspace.insert(batch.keys, &progress, count: Self.loadGroup, rules) { _, _ in }
      }
    }
    return nil
  }

  private func take(_ event: RDBEvent, _ load: inout StagedLoad) -> String? {
    switch event {
    case .aux(let name, let value):
      if name == Array("repl-stream-db".utf8) { load.streamDatabase = Int(Decimal.parse(value) ?? 0) }
      if name == Array("tern-members".utf8) { load.membership = QuorumMembership(text: String(decoding: value, as: UTF8.self)) }
      if name == Array("tern-history-epoch".utf8) { load.historyEpoch = UInt64(String(decoding: value, as: UTF8.self)) ?? 0 }
      if name == Array("tern-lineage".utf8) { load.ancestry = Ancestry(text: String(decoding: value, as: UTF8.self)) }
    case .selectDB(let index):
      guard index < engine.databaseCount else { return "the RDB holds database \(index), this node has \(engine.databaseCount)" }
      load.databaseIndex = index
    case .key(let key):
      switch load.keyspace.insert(key, into: load.databaseIndex) {
      case .inserted, .begun: break
      case .skippedEmpty: log(.warning, "rdbLoadObject skipping empty key: \(printable(key.name))")
      case .corrupt(let reason): return reason
      }
    case .function(let source): load.functions.append(source)
    case .resizeDB, .moduleAux, .end: break
    }
    return nil
  }

  private func abandonLoad() {
    guard let load = syncs.staged else { return }
    engine.discard(load.keyspace)
    syncs.end(now: now)
    endShownLoading()
  }

  private func finishLoad(link: Int) {
    guard var load = syncs.staged else { return }
    var failure: String?
    do throws(LinkExpander.Malformed) {
      try load.expander.finish {
        load.reader.append($0); return true
      }
    } catch {
      failure = "the compressed RDB is malformed: \(error)"
    }
    if failure == nil {
      do throws(RDBError) { try load.reader.finish() } catch { failure = error.description }
    }
    if failure == nil { failure = drain(&load) }
    if let failure { return giveUpLoad(failure) }
    syncs.end(now: now)
    endShownLoading()
    perform(downstream.disconnectAll(now: steadyTime))
    keepDataThatMayBeUnique()
    engine.install(load.keyspace)
    syncs.divergence = nil
    roomIsFilled()
    keepFunctions(load.functions)
    if let replid = load.replid {
      history.adoptFullResync(replid)
    } else {
      renewHistory()
    }
    engine.log.reset(to: load.offset)
    engine.log.isActive = true
    engine.effects.forgetDatabase()
    downstream.logReset(to: load.offset)
    program.feeds.breakAll()
    downstream.activateBacklog(now: steadyTime)
    dataReplaced()
    quorum?.ancestry = isMixed ? Ancestry() : load.ancestry
    quorumDataReplaced(load.historyEpoch, load.membership)
    openStream()
    beginStream()
    stream.session?.selectStreamed(max(0, load.streamDatabase), of: engine.databaseCount)
    // The RDB file has other data, or is missing. With an append-only file, `dataReplaced` has already ordered new files.
    if !configuration.appendonly, !configuration.savePoints.points.isEmpty { persistence.isScheduled = true }
    perform(upstream.loadFinished(link: link, now: steadyTime), Self.noBytes)
  }

  // MARK: live stream

  func openStream() {
    guard stream.session == nil else { return }
    let source = configuration.replicaof.address.map { "\($0.host):\($0.port)" }
    let session = engine.openSession(address: source ?? "master", localAddress: "")
    session.gates = [.primaryLink]
    session.reply.isMuted = true
    stream.session = session
  }

  /// The live stream of a link begins.
  private func beginStream() {
    stream.expander = LinkExpander(.stream)
    stream.heldWireBytes = 0
  }

  /// Takes input from the link, compressed or not.
  func apply(_ bytes: UnsafeRawBufferPointer) {
    // Input that arrived together with the answer to PSYNC, for a link that was given up.
    if syncs.divergence != nil, !upstream.isConnected { return }
    if holdBack(bytes) { return }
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
        return stream.expander === expander && stream.session != nil
      }
    } catch {
      closeStream()
      perform(
        upstream.streamFailed(link: upstream.link, reason: "malformed compressed stream from the primary: \(error)", now: steadyTime),
        Self.noBytes)
      return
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
      stream.pending = pending
    }
    if quorum != nil, let divergence = syncs.divergence {
      syncAgain(after: divergence)
    } else if session.gates.contains(.closing) {
      let said = String(decoding: session.reply.bytes, as: UTF8.self).split(separator: "\r\n").last ?? "the stream's session was closed"
      closeStream()
      let reason = String(said).replacing("-ERR ", with: "", maxReplacements: 1)
      perform(upstream.streamFailed(link: upstream.link, reason: reason, now: steadyTime), Self.noBytes)
    }
  }

  private func execute(_ session: Session, _ bytes: UnsafeRawBufferPointer) -> Int {
    engine.effects.isSuspended = true
    let consumed = engine.execute(session, bytes, now: now)
    engine.effects.isSuspended = false
    // A malformed rest counts as consumed, but must not be logged.
    guard !session.gates.contains(.closing), quorum == nil || syncs.divergence == nil else { return consumed }
    guard consumed > 0 else { return 0 }
    let whole = min(session.committedBytes, consumed)
    guard whole > 0 else {
      stream.unlogged.append(contentsOf: bytes[..<consumed])
      return consumed
    }
    if !stream.unlogged.isEmpty {
      engine.log.append(stream.unlogged)
      stream.unlogged = []
    }
    engine.log.append(UnsafeRawBufferPointer(rebasing: bytes[..<whole]))
    if whole < consumed { stream.unlogged.append(contentsOf: bytes[whole..<consumed]) }
    engine.effects.setSelectedDatabase(session.databaseIndex)
    afterCommands()
    if quorum != nil { holdMessages() }
    perform(upstream.applied(to: engine.log.endOffset, link: upstream.link, now: steadyTime), Self.noBytes)
    if stream.owesAcknowledgement {
      stream.owesAcknowledgement = false
      perform(upstream.acknowledgementRequested(link: upstream.link, now: steadyTime), Self.noBytes)
    }
    return consumed
  }
}
