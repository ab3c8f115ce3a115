internal import TernBackup
package import TernEngine
internal import TernFormats
internal import TernQuorum
internal import TernReplication

/// The links to this node's replicas.
extension NodeCore {
  /// Carries out the machine's actions.
  func perform(_ actions: [DownstreamAction]) {
    for action in actions { perform(action) }
  }

  private func perform(_ action: DownstreamAction) {
    switch action {
    case .log(let level, let text): log(level, text)
    case .send(let id, let bytes): replicas.send(bytes, to: id)
    case .close(let id): replicas.close(id)
    // The machine has already given the log a new name.
    case .startLogging: startLogging(isNamed: true)
    case .releaseBacklog:
      stopLoggingIfUnused()
      trimLog()
    case .takeSnapshot(let group, let framing, let filter): takeSnapshot(for: group, framing, filter)
    case .transfer(let id, let group, let preamble, let trailer):
      guard let session = replicas[id], let job = persistence.snapshots.use(group) else { return }
      effects.append(.transfer(.init(session: session, group: group, job: job, preamble: preamble, trailer: trailer)))
    case .releaseSnapshot(let group): release(persistence.snapshots.end(group))
    case .logAvailable(let id): if let session = replicas[id] { effects.append(.pump(session)) }
    case .append(let bytes):
      // The last snapshot must be the end of the log. Otherwise replicas and the backup are ahead of it at the next
      // start.
      guard !shutdown.isLastSave else { return }
      engine.effects.commit()
      let start = engine.log.endOffset
      engine.log.append(bytes)
      holding.ownTail =
        (holding.ownTail.upperBound == start ? holding.ownTail.lowerBound : start)..<engine.log.endOffset
      logGrew()
    case .promote(let id): becomePrimary(requestedBy: replicas[id].map { $0.address } ?? "failover")
    }
  }

  /// Lets replicas outside the quorum have the part of the log that neither a failover nor a restart can undo.
  func releaseToReplicas() {
    let end: Int64 = quorum?.point.committed ?? holding.releasedOffset
    // This runs for each batch of writes, so the clock is read only after a change.
    guard end != inPlace(&downstream, { $0.releasedEnd }) else { return }
    perform(downstream.release(upTo: end, now: steadyTime))
  }

  /// Starts the log. Earlier writes have no offset, so the log gets a new name. Otherwise replicas might ask for bytes
  /// that it never had. `isNamed` means that the name already belongs to this position.
  package func startLogging(isNamed: Bool = false) {
    signHistory()
    guard !engine.log.isActive else { return }
    if !isNamed, !isReplica, persistence.loaded.resumePoint == nil, quorum == nil { renewHistory() }
    engine.log.isActive = true
    engine.effects.forgetDatabase()
  }

  /// Stops the log if nothing needs it.
  func stopLoggingIfUnused() {
    if aof.phase == .off, !downstream.backlogIsActive, quorum == nil, !program.needsLog, !backup.isOn {
      engine.log.isActive = false
    }
  }

  func renewHistory() {
    history.renew(newReplicationID())
    quorum?.ancestry.replids = [:]
  }

  func newReplicationID() -> ReplicationID {
    var random = SplitMix64(seed: engine.random.next())
    return .random(using: &random)
  }

  private func takeSnapshot(for group: Int, _ framing: SnapshotFraming, _ filter: SnapshotFilter) {
    engine.effects.commit()
    afterCommands()
    // The data are older than the log, which is still empty. A replica at offset 0 would look like an empty one if this
    // node lost its data later (`safeStartRefusal`), and so would an offset that is a multiple of a keepalive's
    // length.
    if engine.log.endOffset == 0, !isReplica, !holdsNothing {
      engine.log.append(RESPCommand.encode("PING", "data"))
      logGrew()
    }
    var job = makeJob(isAOFBase: false, excludesData: filter.excludesData)
    job.isCompressed = filter.isCompressed
    if !filter.includesUsers { job.users = nil }
    job.fieldExpiries = .init(filter.fieldExpiries)
    job.declaresFieldExpiries = filter.declaresFieldExpiries
    persistence.snapshots.open(group, job)
    releaseToReplicas()
    perform(
      downstream.snapshotTaken(
        group: group, offset: job.snapshot.logOffset, holdsFieldExpiries: job.hasFormatOfFieldExpiries,
        history: history, now: steadyTime
      ))
    if framing == .length, persistence.snapshots.use(group) != nil { effects.append(.measure(group: group, job)) }
  }

  /// Takes a snapshot for a job. The next effect in the log selects its database, since replicas and loaders do not
  /// know the present one. `isForked`: Redis would fork for it, so INFO counts it.
  package func makeJob(isAOFBase: Bool, excludesData: Bool = false, isForked: Bool = true) -> RDBJob {
    let streamDatabase = engine.effects.selectedDatabase
    if !isReplica { engine.effects.forgetDatabase() }
    let isUnderOffset = engine.log.isActive || isReplica || quorum != nil
    return RDBJob(
      id: persistence.snapshots.next(isForked: isForked), snapshot: engine.takeSnapshot(),
      replicationID: isUnderOffset ? "\(history.replid)" : nil,
      streamDatabase: isReplica ? stream.databaseIndex : max(0, streamDatabase),
      usedMemoryBytes: Int64(engine.usedBytes),
      isAOFBase: isAOFBase, checksum: configuration.rdbchecksum,
      compression: configuration.rdbcompression.compressesStrings,
      excludesData: excludesData,
      functions: functions, modules: modules.all, access: KeyAccessForm(configuration),
      historyEpoch: quorum?.historyEpoch ?? 0,
      membership: quorum?.membershipText, ancestry: quorum?.ancestryText, users: users?.snapshot,
      formerHistories: isUnderOffset && quorum == nil ? history.ancestors : [])
  }

  private func release(_ snapshot: Snapshot?) { if let snapshot { engine.release(snapshot) } }

  /// Whether a replica still needs the snapshot of this group.
  package func isSnapshotWanted(group: Int) -> Bool { persistence.snapshots.isWanted(group) }

  /// Replicas only send acknowledgements. Any other command is a mistake, or the client is not a replica.
  func replicaSent(_ session: Session, _ command: String, _ error: CommandError?) {
    perform(downstream.replyGenerated(Int(session.id), command: command, now: steadyTime))
    guard let error else { return }
    let reason = LoggedCommand.logText(error.line)
    log(
      .warning,
      """
      == CRITICAL == This master is sending an error to its replica: '\(reason)' after processing the command \
      '\(command)'
      """
    )
  }

  // MARK: reports from the driver

  package func snapshotSized(group: Int, bytes: Int64?, reason: String = "", now: Int64) {
    setTime(now)
    release(persistence.snapshots.endUse(group))
    if let bytes {
      perform(downstream.snapshotSized(group: group, bytes: bytes, now: steadyTime))
    } else {
      perform(downstream.snapshotFailed(group: group, reason: reason, now: steadyTime))
    }
    afterEvent()
  }

  /// The shared RDB of the group is completely encoded. Some replicas may still be receiving it.
  package func snapshotDrained(group: Int) { perform(downstream.snapshotDrained(group: group)) }

  package func transferMoved(_ session: Session, now: Int64) {
    setTime(now)
    downstream.transferMoved(Int(session.id), now: steadyTime)
  }

  /// The RDB was sent completely, or (`failure`) the transfer failed, which closes the connection.
  ///
  /// - Parameter encoder: as it was after the last piece
  package func transferCompleted(
    _ session: Session, group: Int, failure: String? = nil, encoder: RDBEncoder? = nil, now: Int64
  ) {
    setTime(now)
    if let omittedFieldExpiries = encoder?.omittedFieldExpiries, omittedFieldExpiries > 0, failure == nil {
      log(
        .warning,
        """
        \(omittedFieldExpiries) hashes have expiring fields, which the replica \(session.address) is too old to \
        support: it received them without expiry times. Each field is deleted there when it expires here, but \
        would remain after a promotion of that replica.
        """
      )
    }
    release(persistence.snapshots.endUse(group))
    if let failure {
      log(.warning, "Diskless rdb transfer to \(session.address) failed: \(failure)")
      if replicas.remove(session) {
        replicas.disconnect(session)
        perform(downstream.disconnected(Int(session.id), now: steadyTime))
      }
    } else {
      perform(downstream.transferCompleted(Int(session.id), now: steadyTime))
    }
    modulePeers.noteTransfer(to: session, encoder, isComplete: failure == nil, self)
    afterEvent()
  }

  /// Returns at most `limit` bytes of the log for a replica, or a heartbeat, and the offset after them; nil if there
  /// are none.
  package func takeStream(for session: Session, limit: Int) -> (bytes: [UInt8], upTo: Int64)? {
    guard let range = downstream.takeRange(for: Int(session.id), bytesMax: limit) else {
      return takeUnlogged(for: Int(session.id))
    }
    guard var bytes = engine.log.bytes(from: range.lowerBound, limit: Int(range.upperBound - range.lowerBound)) else {
      // The log keeps everything that replicas need. If bytes are missing nevertheless, the replica must not get a
      // stream with a gap.
      log(
        .warning,
        "Replica \(session.address): the log no longer has offset \(range.lowerBound); the connection is closed")
      replicas.disconnect(session)
      return nil
    }
    return adapt(&bytes, from: range.lowerBound, for: Int(session.id)) ? (bytes, range.upperBound) : nil
  }

  /// Replaces what the replica may not see or cannot apply. Returns false if the replica was disconnected instead.
  private func adapt(_ bytes: inout [UInt8], from start: Int64, for id: Int) -> Bool {
    users?.conceal(&bytes, from: start, for: id)
    let disconnection: [DownstreamAction] = downstream.filterFieldExpiries(in: &bytes, for: id, now: steadyTime)
    perform(disconnection)
    return disconnection.isEmpty
  }

  /// The next message in a replica's stream that is not part of the log, if one is due.
  private func takeUnlogged(for id: Int) -> (bytes: [UInt8], upTo: Int64)? {
    downstream.takeInsert(for: id) ?? takeHeartbeat(for: id)
  }

  /// The next part of a replica's stream.
  package enum StreamPart {
    /// The log's bytes up to that offset.
    case bytes([UInt8], upTo: Int64, isCompressed: Bool)
    /// The bytes are no longer in memory. Read them from the append-only file, outside the lock, and call
    /// `tookFromDisk`.
    case disk(from: Int64)
  }

  /// Like `takeStream`, for drivers that can read the append-only file.
  package func nextStream(for session: Session, limit: Int) -> StreamPart? {
    let id = Int(session.id)
    guard let position = inPlace(&downstream, { $0.nextPosition(for: id) }) else {
      return takeUnlogged(for: id).map { .bytes($0.bytes, upTo: $0.upTo, isCompressed: downstream.isCompressed(id)) }
    }
    if quorum?.plants.has(.grantOvertakesLog) == true, case let notice = takeLeaseNotice(for: id), !notice.isEmpty {
      return .bytes(notice, upTo: position, isCompressed: downstream.isCompressed(id))
    }
    if position < engine.log.startOffset, let onDisk = downstream.onDisk, onDisk.start <= position {
      return .disk(from: position)
    }
    let isCompressed = inPlace(&downstream) { $0.isCompressed(id) }
    return takeStream(for: session, limit: limit).map { .bytes($0.bytes, upTo: $0.upTo, isCompressed: isCompressed) }
  }

  /// Reports that bytes of the log were read for this replica, and blanks those that it may not see. Returns nil if
  /// they must not be sent, and otherwise whether the link is compressed. The bytes are shortened if they pass the
  /// position of an insert.
  package func tookFromDisk(_ session: Session, _ bytes: inout [UInt8], from start: Int64) -> Bool? {
    let excess: Int64 = start + Int64(bytes.count) - downstream.streamEnd(for: Int(session.id))
    if excess > 0, excess < bytes.count { bytes.removeLast(Int(excess)) }
    guard downstream.tookFromDisk(Int(session.id), start..<start + Int64(bytes.count)) else { return nil }
    guard adapt(&bytes, from: start, for: Int(session.id)) else { return nil }
    return downstream.isCompressed(Int(session.id))
  }

  /// The append-only file does not contain the expected bytes. The replica reconnects, and the node decides again how
  /// to serve it.
  package func diskReadFailed(_ session: Session, from position: Int64, _ reason: String, now: Int64) {
    setTime(now)
    log(
      .warning,
      """
      Replica \(session.address): offset \(position) cannot be read from the append only file (\(reason)); the \
      connection is closed
      """
    )
    replicas.disconnect(session)
    afterEvent()
  }

  package func streamCompressed(_ session: Session, raw: Int, wire: Int, bypassed: Int) {
    downstream.compressed(Int(session.id), raw: raw, wire: wire, bypassed: bypassed)
  }

  /// The present name of the log in the append-only file (`AOFLogScan.line`).
  package var logID: String {
    quorum.map { "\(history.replid):\($0.historyEpoch(at: aof.cursor))" } ?? "\(history.replid)"
  }

  /// Takes the part of the log that the append-only files contain. Returns how much of them to keep: the bytes for
  /// future replicas, and the offset of the slowest present one.
  package func noteDiskLog(_ bounds: (start: Int64, listedStart: Int64, end: Int64)?) -> (
    bytesMax: Int64, cursor: Int64?
  ) {
    let size = Int64(clamping: configuration.ternReplDiskBacklogSize)
    let isUsable = aof.isFollowing && size > 0
    downstream.onDisk =
      isUsable ? bounds.map { DiskLog(start: $0.start, listedStart: $0.listedStart, end: $0.end) } : nil
    // 0 is from `serveLaggingReplicasFromDisk`.
    if downstream.configuration.memoryLagBytesMax > 0 {
      downstream.configuration.memoryLagBytesMax = Int64(MemoryBudget(process: process.memory).replicaLogBytesMax)
    }
    return (size, inPlace(&downstream) { $0.lowestCursor })
  }

  /// For the simulator, whose replicas never lag by megabytes: the memory keeps only the backlog.
  package func serveLaggingReplicasFromDisk() { downstream.configuration.memoryLagBytesMax = 0 }

  package func streamSent(_ session: Session, upTo offset: Int64, now: Int64) {
    downstream.sent(Int(session.id), upTo: offset)
    if replicas.backpressure.since != nil {
      setTime(now)
      checkBackpressure()
    }
  }

  /// Called when the log grows or a replica has read.
  @inline(__always)
  func checkBackpressure() {
    guard replicas.backpressure.limit > 0 || replicas.backpressure.since != nil else { return }
    let applies: Bool = replicas.backpressure.limit > 0 && !isReplica
    let clock: Int64 = steadyTime
    replicas.backpressure.review(applies ? downstream.backpressureLag(now: clock) : .init(), now: clock)
  }

  var logBounds: LogBounds? {
    guard engine.log.isActive else { return nil }
    var bounds = LogBounds(start: engine.log.startOffset, end: engine.log.endOffset)
    // The files are usable only if they reach the part of the log that is in memory.
    if let onDisk = downstream.onDisk, onDisk.end >= bounds.start { bounds.diskStart = onDisk.start }
    return bounds
  }

  /// Frees the part of the log that no cursor needs.
  package func trimLog() {
    let end: Int64 = engine.log.endOffset
    var wanted: Int64 = program.feeds.retained(end: end) ?? .max
    if backup.isOn { wanted = min(wanted, backup.trim(logEnd: end)) }
    // These readers can continue from the append-only file, or from a snapshot.
    if let bytes: Int = MemoryBudget(process: process.memory).readerLogBytesMax {
      wanted = max(wanted, end - Int64(bytes))
    }
    let unwritten: Int64 = pendingTruncation?.end.offset ?? aof.neededFrom
    let keep: Int64 = min(wanted, downstream.retainFrom, syncs.rejoining.checkpoints.start, unwritten)
    program.willTrimLog?(keep)
    users?.willTrimLog()
    engine.log.trim(to: keep)
  }

  // MARK: WAIT

  func copies(upTo offset: Int64, onDisk: Bool) -> Copies {
    let needed: Int64 = offsetThatSurvivesFailover(offset)
    let count: Int = inPlace(&downstream) { onDisk ? $0.replicasSynced(needed) : $0.replicasAcknowledged(needed) }
    return Copies(isOnDisk: onDisk ? offset <= aof.durableOffset ?? .min : nil, replicas: count)
  }

  func checkWaits() { waits.check(hasFile: configuration.appendonly, copies: copies) }
}

extension RDBWriter.FieldExpiries {
  init(_ form: FieldExpiryForm) {
    switch form {
    case .omitted: self = .omitted
    case .redis: self = .redis
    case .valkey: self = .valkey
    }
  }
}
