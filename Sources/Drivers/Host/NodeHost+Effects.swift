internal import TernEngine
internal import TernNode

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Carries out the core's effects, on the main loop and without the lock.
extension NodeHost {
  func obey(_ effect: NodeEffect) {
    if let persistence, persistence.handle(effect) { return }
    switch effect {
    case .log(let level, let text): log(level, text)

    case .connectPrimary(let link, let host, let port):
      primaryLink?.close()
      primaryLink = PrimaryLink(self, link: link, host: host, port: port)
      primaryLink?.connect()
    case .closePrimary(let link):
      guard let current = primaryLink, current.link == link else { return }
      primaryLink = nil
      current.close()
    case .sendPrimary(let link, let bytes): if primaryLink?.link == link { primaryLink?.send(bytes) }
    case .pausePrimary(let link): if primaryLink?.link == link { primaryLink?.setReading(false) }
    case .resumePrimary(let link): if primaryLink?.link == link { primaryLink?.setReading(true) }
    case .peer(let effect): peers.obey(effect, self)

    case .pump(let session): client(of: session)?.onLoop { $0.pump() }
    case .transfer(let transfer): start(transfer)
    case .measure(let group, let job): measure(group: group, job)
    case .storeQuorumState(let bytes): storeQuorumState(bytes)
    case .rewriteConfiguration(let session): rewriteConfiguration(for: session)
    case .configurationChanged(let names): adoptConfiguration(names)
    case .listen(let relisten): self.relisten(relisten)

    case .command(let sessionID, let arguments): onCommand?(sessionID, arguments)

    case .migrate(let migration): migrate(migration)
    case .mirror(let sessionID, let words): mirror.perform(words, for: sessionID, self)
    case .searchKeys(let search): enqueue(search)
    case .shutdown(let status): options.onShutdown(status)
    case .sleep(let milliseconds): sleep(milliseconds)
    case .crash(let reason): crash(reason)
    case .restart(let milliseconds, let isClean): options.onRestart(milliseconds, isClean)

    case .save(let job):
      let now = clock.wallMilliseconds()
      withCore { $0.saveFinished(job, keys: 0, failure: "this node has no files", now: now) }
    case .startAOF, .stopAOF, .rewriteAOF, .aofSettingsChanged:
      log(.warning, "This node has no append-only file.")
    case .inspect: break
    case .reload(let session, _):
      let now = clock.wallMilliseconds()
      withCore { $0.completeHostWait(session, failure: "ERR This node has no files to load from", now: now) }
    }
  }

  func client(of session: Session) -> ClientConnection? {
    lock.withLock { session.connection }
  }

  private func start(_ transfer: NodeEffect.Transfer) {
    guard let client = client(of: transfer.session) else {
      let now = clock.wallMilliseconds()
      withCore {
        $0.transferCompleted(transfer.session, group: transfer.group, failure: SystemError.closed.description, now: now)
      }
      return
    }
    let delay = withCore { $0.configuration.rdbKeySaveDelay }
    snapshotPieces = snapshotPieces.filter { $0.value.pieces != nil }
    let pieces =
      snapshotPieces[transfer.group]?.pieces ?? SnapshotPieces(self, transfer.job, group: transfer.group, delayMicroseconds: delay)
    snapshotPieces[transfer.group] = WeakSnapshotPieces(pieces: pieces)
    ReplicaTransfer(self, client, transfer, pieces).start()
  }

  /// DEBUG SLEEP: a server becomes unresponsive, like a busy Redis. An embedded node only delays the client, as it must not block the
  /// program.
  func installDebugHooks() {
    let isServerProcess = options.isServerProcess
    core.engine.settings.sleepStandsStill = isServerProcess
    core.engine.settings.debugSleep = { [unowned self] engine, session, microseconds in
      if isServerProcess {
        engine.standStill(nanoseconds: microseconds * 1000)
        return core.order(.sleep(milliseconds: (microseconds + 999) / 1000))
      }
      session.gates.insert(.blocked)
      session.blocked = .host("sleep")
      let id = session.id
      mainLoop.schedule(inMilliseconds: (microseconds + 999) / 1000) { [weak self, clock] in
        let now = clock.wallMilliseconds()
        self?.withCore { core in core.completeHostWait(sessionID: id, now: now) { $0.ok() } }
      }
    }
  }

  private func sleep(_ milliseconds: Int64) {
    guard options.isServerProcess else { return }
    var left = timespec(tv_sec: Int(milliseconds / 1000), tv_nsec: Int(milliseconds % 1000) * 1_000_000)
    var rest = timespec()
    // Other loops would go on answering.
    if loops.count > 1 { lock.lock() }
    while nanosleep(&left, &rest) != 0, errno == EINTR { left = rest }
    if loops.count > 1 { lock.unlock() }
  }

  private func crash(_ reason: String) {
    if reason == "DEBUG ASSERT" { log(.warning, "=== ASSERTION FAILED ===") }
    let prefix = options.isServerProcess ? "The process ends" : "Ignored, since the node is embedded in another program"
    log(.warning, "\(prefix): \(reason)")
    guard options.isServerProcess else { return }
    if reason == "DEBUG SEGFAULT" { raise(SIGSEGV) }
    if withCore({ $0.configuration.useExitOnPanic }) { _exit(1) }
    abort()
  }

  /// Called after a command that may have set a deadline without any effects.
  func checkDeadline() {
    guard mainLoop.isCurrent else { return mainLoop.execute { self.checkDeadline() } }
    if let deadline = lock.withLock({ core.nextDeadline }) { scheduleTick(atLatest: deadline) }
  }

  private func adoptConfiguration(_ names: [String]) {
    listenLock.withLock { cluster }?.shareAccess()
    if names == ["user"] { return onUsersChanged?() ?? () }
    let configuration = withCore { $0.configuration }
    limits.adopt(configuration)
    withCore { $0.engine.setTurnReplyBytesMax(limits.turnReplyBytes) }
    if names.contains("tcp-keepalive") {
      for client in connections { client.onLoop { $0.setKeepalive() } }
    }
    // The next command may be the one that takes too long.
    if names.contains("watchdog-period") { options.restartWatchdog(configuration.watchdogPeriod) }
    if names.contains(where: { $0.hasPrefix("mirror-") }) { elsewhere { self.mirror.update(self) } }
    if names.contains("maxclients") { DescriptorLimit.raise(for: configuration.maxclients, loops: loops.count) }
  }
}
