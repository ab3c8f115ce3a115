internal import TernBackup
internal import TernEngine
package import TernNode

/// Starts and stops the host.
extension NodeHost {
  /// Opens the listeners and starts the clock. Until `load` has finished, clients get -LOADING. Blocks.
  package func start() throws(ListenError) {
    let configuration = withCore { $0.configuration }
    if let failure = mainLoop.failure { throw ListenError(.port(configuration.port, address: "*"), failure) }
    // This must precede the first client. Otherwise a client that connects before `load` would see an empty dataset,
    // and its writes would be lost.
    if persistence != nil { withCore { $0.beginLoading(totalBytes: 0, now: clock.wallMilliseconds()) } }
    DescriptorLimit.raiseToUsualDefault()
    companions.begin()
    if options.encryption.shared == nil, let problem = security.load(configuration) {
      throw ListenError(.certificates, SystemError(problem))
    }
    try listeners.listen(configuration)
    if let warning = withCore(\.status.openPortWarning) { log(.warning, warning) }
    mainLoop.execute {
      self.effects.ticker.schedule(atLatest: self.clock.wallMilliseconds() + Ticker.periodMilliseconds)
    }
  }

  /// Loads the data from disk. Then the node follows its primary, if it has one. Blocks.
  package func load() throws(StartError) {
    try effects.roleFile.restore(self)
    let configuration: Configuration = withCore { $0.configuration }
    try refuseMemberDirectory(configuration)
    prepareToJoin(configuration)
    let backupStore: (any ObjectStore)? = try backupStore(configuration)
    let claims: BackupClaims? = try persistence?.loadAtStart(restoring: try restoration(configuration))
    effects.roleFile.removeIfOutdated(self)
    try removeUnusedPromise(configuration)
    try startQuorum()
    try enterCluster()
    if let backupStore, let claims { try startBackup(to: backupStore, claims, configuration) }
    companions.mirror.update(self)
  }

  /// Handles SIGTERM and similar signals. If `save` is nil, the save points decide. A second signal changes nothing,
  /// unless it `insists`.
  package func requestShutdown(save: Bool?, now skipsWait: Bool, force: Bool, insists: Bool = false) {
    let now = clock.wallMilliseconds()
    withoutLongScripts {
      $0.beginShutdown(save: save, now: skipsWait, force: force, insists: insists, session: nil, at: now)
    }
  }

  /// Like `withCore`, but stops a script that has been running for long instead of waiting for it.
  package func withoutLongScripts(_ body: (NodeCore) -> Void) {
    let request = engine._withUnsafeGuaranteedRef { $0.scripting.stopRequest }
    request.reason = .shutdown
    defer { request.reason = .none }
    withCore(body)
  }

  /// Closes all listeners, connections and files, and ends all threads. Blocks. The host cannot be started again.
  package func stop() {
    guard companions.stopOnce() else { return }
    withoutLongScripts { $0.engine.scripting.stopLongReads() }
    companions.mirror.stop()
    companions.stopCluster()
    listeners.closeAll()
    LastReplies.send(of: self)
    for client in connections { client.onLoop { $0.close() } }
    effects.readers.stop()
    mainLoop.executeAndWait { self.effects.stop() }
    // They may be waiting for the main loop, so they end first.
    for loop in loops where !loop.isMain { loop.reactor.stop() }
    closeFiles()
    effects.threads.end()
    mainLoop.stop()
  }

  /// The process is about to end. Sends the last replies, and writes the rest of the log to its files. Blocks.
  package func endFiles() {
    LastReplies.send(of: self)
    closeFiles()
  }

  private func closeFiles() {
    effects.roleFile.close(self)
    companions.endBackup()
    withCore { $0.resignFromQuorum() }
    persistence?.shutdown()
    withCore { $0.endPositionWaits() }
    endQuorum()
  }

  /// Like `stop`, on a separate thread, for callers on one of the host's threads.
  package func stopElsewhere() {
    guard !companions.hasStopped else { return }
    BackgroundThread.run { self.stop() }
  }

  /// Work of the embedding program may have added to the log.
  package func logAdvanced() { persistence?.logAdvanced() }
  package func requestSync() { persistence?.requestSync() }

  /// Runs a blocking operation on its own thread.
  package func onThread(_ body: @escaping @Sendable () throws -> Void) async throws {
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
      let isRunning = BackgroundThread.run { continuation.resume(with: Result { try body() }) }
      if !isRunning { continuation.resume(throwing: StartError("the system has no more threads")) }
    }
  }
}

/// An event that happens once, and for which threads can wait.
package final class EndSignal: Sendable {
  private let outcome = Outcome<Bool>()
  package init() {}
  package func set() { outcome.set(true) }
  package var isSet: Bool { outcome.poll != nil }
  package func wait() { _ = outcome.wait() }
}
