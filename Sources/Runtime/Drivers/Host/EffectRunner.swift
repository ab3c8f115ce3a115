internal import TernEngine
internal import TernNode

/// Carries out the core's effects, and owns the links and queues that they need. Used on the main loop and without the
/// lock; the constant parts state their own rules.
package final class EffectRunner: @unchecked Sendable {
  private unowned let host: NodeHost
  package let ticker: Ticker
  let threads: ThreadPool = ThreadPool(threadsMax: 4)
  let quorumStore: QuorumStore = QuorumStore()
  let roleFile: RoleFile = RoleFile()
  let readers: SnapshotReaders = SnapshotReaders()
  /// Connections to the leader, for forwarded commands.
  let leaderLinks: LeaderLinks = LeaderLinks()
  package let peers: PeerLinks = PeerLinks()
  let idleMigrations: IdleMigrationConnections = IdleMigrationConnections()
  private var primaryLink: PrimaryLink?
  /// The present full syncs, by group.
  private var snapshotPieces: [Int: WeakSnapshotPieces] = [:]
  private var isDraining: Bool = false
  private var hasNewEffects: Bool = false
  /// Answers commands that the command table leaves to the host. Set it before the first connection.
  var onCommand: ((_ sessionID: Int64, _ arguments: [[UInt8]]) -> Void)?
  /// Set it before the start.
  var onUsersChanged: (() -> Void)?

  init(_ host: NodeHost) {
    self.host = host
    ticker = Ticker(host)
  }

  /// Carries out all effects, and serves the sessions that have output, are to be closed or may continue. On the main
  /// loop only, which keeps the effects in order.
  func drain() {
    // An effect may cause others. The outermost call carries them out after the earlier ones.
    guard !isDraining else {
      hasNewEffects = true
      return
    }
    isDraining = true
    defer { isDraining = false }
    let (host, core): (NodeHost, NodeCore) = (host, host.core)
    while true {
      host.lock.lock()
      host.isDrainScheduled = false
      let effects = core.takeEffects()
      let touched = core.engine.sessions.touched.isEmpty ? [] : core.engine.takeTouched().compactMap(\.connection)
      let killed = core.engine.sessions.killed.compactMap(\.connection)
      let cutsPrimary = core.engine.sessions.killed.contains { $0.gates.contains(.primaryLink) }
      core.engine.sessions.killed.removeAll(keepingCapacity: true)
      let resumed = core.engine.sessions.resumed.compactMap(\.connection)
      core.engine.sessions.resumed.removeAll(keepingCapacity: true)
      let deadline = core.nextDeadline
      let isReplica = core.isReplica
      let answered = core.answeredOffset
      host.lock.unlock()
      host.limits.isReplica = isReplica
      if let deadline { ticker.schedule(atLatest: deadline) }
      if effects.isEmpty, touched.isEmpty, killed.isEmpty, resumed.isEmpty, !cutsPrimary { return }
      for effect in effects { perform(effect) }
      peers.flush()
      host.writeLog(upTo: answered)
      for client in touched { client.onLoop { $0.flushReplies() } }
      for client in killed { client.onLoop { $0.close() } }
      if cutsPrimary { primaryLink?.cut() }
      for client in resumed { client.onLoop { $0.resume() } }
    }
  }

  /// Runs `body`, which writes the log on this thread, and only then carries out the effects that it causes.
  package func postponed(_ body: () -> Void) {
    guard !isDraining else { return body() }
    (isDraining, hasNewEffects) = (true, false)
    body()
    isDraining = false
    if hasNewEffects { drain() }
  }

  /// Ends the ticks and the links.
  func stop() {
    ticker.stop()
    primaryLink.take()?.close()
    leaderLinks.closeAll()
    peers.closeAll()
  }

  private func perform(_ effect: NodeEffect) {
    if host.persistence?.handle(effect) == true { return }
    switch effect {
    case .log(let level, let text): host.log(level, text)

    case .connectPrimary(let link, let name, let port):
      primaryLink?.close()
      primaryLink = PrimaryLink(host, link: link, host: name, port: port)
      primaryLink?.connect()
    case .closePrimary(let link):
      guard let current = primaryLink, current.link == link else { return }
      primaryLink = nil
      current.close()
    case .sendPrimary(let link, let bytes): if primaryLink?.link == link { primaryLink?.send(bytes) }
    case .pausePrimary(let link): if primaryLink?.link == link { primaryLink?.setReading(false) }
    case .resumePrimary(let link): if primaryLink?.link == link { primaryLink?.setReading(true) }
    case .peer(let effect): peers.perform(effect, host)

    case .pump(let session): client(of: session)?.onLoop { $0.pump() }
    case .transfer(let transfer): start(transfer)
    case .measure(let group, let job): measure(group: group, job)
    case .storeQuorumState(let bytes): host.storeQuorumState(bytes)
    case .rewriteConfiguration(let session): host.rewriteConfiguration(for: session)
    case .saveRole: roleFile.saveSoon(host)
    case .configurationChanged(let names): adoptConfiguration(names)
    case .listen(let relisten): host.listeners.relisten(relisten)

    case .command(let sessionID, let arguments): onCommand?(sessionID, arguments)

    case .migrate(let migration): host.migrate(migration)
    case .mirror(let sessionID, let words): host.companions.mirror.perform(words, for: sessionID, host)
    case .readOnSnapshot(let read): readers.submit(read, host)
    case .shutdown(let status): host.options.onShutdown(status)
    case .sleep(let milliseconds): sleep(milliseconds)
    case .crash(let reason): crash(reason)
    case .restart(let milliseconds, let isClean): host.options.onRestart(milliseconds, isClean)

    case .save(let job):
      let now = host.clock.wallMilliseconds()
      host.withCore { $0.saveFinished(job, keys: 0, failure: "this node has no files", now: now) }
    case .startAOF, .stopAOF, .rewriteAOF, .reloadLog, .aofSettingsChanged:
      host.log(.warning, "This node has no append-only file.")
    case .inspect: break
    case .reload(let session, _):
      let now = host.clock.wallMilliseconds()
      host.withCore { $0.completeHostWait(session, failure: "ERR This node has no files to load from", now: now) }
    }
  }

  private func client(of session: Session) -> ClientConnection? {
    host.lock.withLock { session.connection }
  }

  /// Counts the bytes of an RDB, for replicas that need the length first.
  private func measure(group: Int, _ job: RDBJob) {
    host.inBackground { [host] in
      var encoder = RDBEncoder(job, version: host.options.identity.compatibleVersion)
      var bytes: Int64 = 0
      while !encoder.isFinished {
        // The replicas may have disconnected. A peer that reconnects a thousand times a second must not occupy the
        // threads.
        guard host.withCore({ $0.isSnapshotWanted(group: group) }) else { break }
        encoder.next(atLeast: 256 << 10) { bytes += Int64($0.count) }
      }
      let now = host.clock.wallMilliseconds()
      let total = bytes
      host.withCore { $0.snapshotSized(group: group, bytes: total, now: now) }
    }
  }

  private func start(_ transfer: NodeEffect.Transfer) {
    guard let client = client(of: transfer.session) else {
      let now = host.clock.wallMilliseconds()
      host.withCore {
        $0.transferCompleted(transfer.session, group: transfer.group, failure: SystemError.closed.description, now: now)
      }
      return
    }
    let (delay, room): (Int, Int) = host.withCore {
      ($0.configuration.rdbKeySaveDelay, $0.memoryBudget.syncPieceBytesMax)
    }
    snapshotPieces = snapshotPieces.filter { $0.value.pieces != nil }
    let pieces =
      snapshotPieces[transfer.group]?.pieces
      ?? SnapshotPieces(host, transfer.job, group: transfer.group, delayMicroseconds: delay, keptBytesMax: room)
    snapshotPieces[transfer.group] = WeakSnapshotPieces(pieces: pieces)
    ReplicaTransfer(host, client, transfer, pieces).start()
  }

  /// DEBUG SLEEP: a server becomes unresponsive, like a busy Redis. An embedded node only delays the client, as it must
  /// not block the program.
  func installDebugHooks() {
    let isServerProcess = host.options.isServerProcess
    host.core.engine.settings.sleepStandsStill = isServerProcess
    host.core.engine.settings.debugSleep = { [unowned host] engine, session, microseconds in
      if isServerProcess {
        engine.standStill(nanoseconds: microseconds * 1000)
        return host.core.order(.sleep(milliseconds: (microseconds + 999) / 1000))
      }
      session.gates.insert(.blocked)
      session.blocked = .host("sleep")
      let id = session.id
      host.mainLoop.schedule(inMilliseconds: (microseconds + 999) / 1000) { [weak host, clock = host.clock] in
        let now = clock.wallMilliseconds()
        host?.withCore { core in core.completeHostWait(sessionID: id, now: now) { $0.ok() } }
      }
    }
  }

  private func sleep(_ milliseconds: Int64) {
    guard host.options.isServerProcess else { return }
    // Other loops would go on answering.
    if host.loops.count > 1 { host.lock.lock() }
    HostThread.sleep(microseconds: min(milliseconds, .max / 1000) * 1000)
    if host.loops.count > 1 { host.lock.unlock() }
  }

  private func crash(_ reason: String) {
    if reason == "DEBUG ASSERT" { host.log(.warning, "=== ASSERTION FAILED ===") }
    let prefix =
      host.options.isServerProcess ? "The process ends" : "Ignored, since the node is embedded in another program"
    host.log(.warning, "\(prefix): \(reason)")
    guard host.options.isServerProcess else { return }
    let isFault: Bool = reason == "DEBUG SEGFAULT"
    if !isFault, host.withCore({ $0.configuration.useExitOnPanic }) { CurrentProcess.exitAtOnce(1) }
    CurrentProcess.crash(bySegmentationFault: isFault)
  }

  private func adoptConfiguration(_ names: [String]) {
    host.companions.cluster?.shareAccess()
    if names == ["user"] { return onUsersChanged?() ?? () }
    let configuration = host.withCore { $0.configuration }
    host.limits.adopt(configuration)
    peers.updateBusySignaller(host)
    host.withCore { $0.engine.setTimeSliceReplyBytesMax(host.limits.replyBytesPerLockHold) }
    if names.contains("tcp-keepalive") {
      for client in host.connections { client.onLoop { $0.setKeepalive() } }
    }
    // The next command may be the one that takes too long.
    if names.contains("watchdog-period") { host.options.restartWatchdog(configuration.watchdogPeriod) }
    if names.contains(where: { $0.hasPrefix("mirror-") }) {
      host.elsewhere { [host] in host.companions.mirror.update(host) }
    }
    if names.contains("maxclients") { DescriptorLimit.raise(for: configuration.maxclients, loops: host.loops.count) }
  }
}
