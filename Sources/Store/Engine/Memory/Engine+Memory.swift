/// Measures memory, and applies `maxmemory` and `maxmemory-clients`. `MemoryUse` says what counts.
extension Engine {
  /// The `used_memory` of INFO: the heap and everything else.
  package var usedMemory: Int { heap.usedBytes + memory.total }
  /// Dead blocks that snapshots still need.
  package var retiredBytes: Int { heap.usedBytes - heap.liveBytes }
  /// The part of `usedMemory` that does not cause evictions.
  package var uncountedMemory: Int { memory.uncounted + retiredBytes + eviction.exempt.byteCount }

  /// Updates the account, and applies the limits. O(connections). `inParts` is for periodic calls: with many
  /// connections, it only counts some hundreds of them each time.
  package func measureMemory(inParts: Bool = false) {
    clientMemory.countAll(inParts: inParts, now: now)
    delegate?.trimLog()
    let logBytes = Int(log.endOffset - log.startOffset)
    memory.backlog = min(logBytes, settings.memory.backlogBytes)
    memory.lateLog = logBytes - memory.backlog
    memory.replicaLog = min(memory.lateLog, max(0, unsentLog(of: nil) - memory.backlog))
    let channels = pubsub.channelCount + pubsub.shardChannelCount + pubsub.patternCount
    var keptBytes: Int = 0
    for keeper in derived.keepers { keptBytes += keeper.maintain(in: self) }
    memory.tables = tracking.table.memoryBytes + channels * 128 + commandLogs.count * 256 + keptBytes
    measureScripts()
    eviction.exempt.measure(in: databases)
    memory.startup = startupBytes
    applyMemoryLimits()
    memory.peak = max(memory.peak, usedMemory)
  }

  /// The bytes of the log that were not sent to the replica of `session` yet, or to the slowest one.
  func unsentLog(of session: Session?) -> Int { delegate?.unsentLog(of: session) ?? 0 }

  /// While a script runs, the interpreter is in use, so the last measurement stays.
  func measureScripts() { if !scripting.isRunning { memory.scripts = ScriptMemory(scripting) } }

  private var startupBytes: Int {
    table.records.count * (MemoryLayout<CommandRecord>.stride + 64) + (8 << 10) + Round.argumentsMax * 16
      + databaseCount * MemoryLayout<KeyTable.State>.stride
  }

  /// Clients are disconnected before keys are evicted, as this frees memory, too.
  func applyMemoryLimits() {
    let limit = settings.memory
    if limit.clientsBytesMax > 0, clientMemory.total.clients > limit.clientsBytesMax {
      for (session, bytes) in clientMemory.largest() where clientMemory.total.clients > limit.clientsBytesMax {
        evict(session, bytes: bytes)
      }
    }
    memory.sessions = clientMemory.total
    applyHeapLimit()
  }

  func applyHeapLimit() {
    let limit: MemorySettings = settings.memory
    let others: Int = memory.total - memory.uncounted - eviction.exempt.byteCount
    // Negative if the other memory alone exceeds the limit. Then even an empty heap is too large.
    hot.pointee.heapBytesMax = limit.bytesMax == 0 || limit.isIgnored ? .max : min(limit.bytesMax, .max / 2) - others
    if heap.liveBytes <= hot.pointee.heapBytesMax { endExcess() } else { gates.insert(.outOfMemory) }
  }

  /// The settings have changed. With a lower limit, evictions begin at the next tick.
  func adoptMemorySettings() {
    hot.pointee.frequency = AccessFrequency(settings.memory)
    hot.pointee.resetAccessMode()
    eviction.settings = settings.memory
    measureMemory()
    eviction.isRunning = heap.liveBytes > hot.pointee.heapBytesMax
  }

  // MARK: keys

  /// Eviction continues at the next tick.
  package var isEvicting: Bool { eviction.isRunning }

  /// Memory exceeds its limit, and nothing more can be evicted.
  func isOutOfMemory() -> Bool { heap.liveBytes > hot.pointee.heapBytesMax && relieveMemory() == .failed }

  /// Evicts keys until memory is within its limit, or the time limit is reached.
  package func relieveMemory() -> EvictionOutcome {
    let limit = hot.pointee.heapBytesMax
    guard heap.liveBytes > limit else {
      endExcess()
      return .fits
    }
    // As in Redis, the limit is ignored while nothing may change.
    guard !gates.contains(.loading), !holdsStill, !isInTransaction else { return .fits }
    let (outcome, nanoseconds): (EvictionOutcome, Int64) = eviction.run(until: limit)
    latency.note("eviction-cycle", nanoseconds: nanoseconds, now: now)
    eviction.hasFailed = outcome == .failed
    if outcome == .fits { endExcess() }
    return outcome
  }

  private func endExcess() {
    gates.remove(.outOfMemory)
    eviction.hasFailed = false
    eviction.end()
  }

  // MARK: connections

  /// A command has changed the session's memory considerably (MULTI's queue).
  func recount(_ session: Session) {
    clientMemory.count(session)
    applyMemoryLimits()
  }

  /// Reports the size of the driver's buffers for a session.
  ///
  /// - Parameters:
  ///   - input: received bytes that were not consumed; `capacity` is the size of their buffer
  ///   - unsent: bytes of replies that the system has not accepted yet
  package func noteBuffers(of session: Session, input: Int, capacity: Int, unsent: Int) {
    // A client in the middle of a long request is not idle.
    if input > session.inputBytes { session.lastInteraction = now }
    session.inputBytes = input
    session.inputCapacity = capacity
    session.unsentBytes = unsent
    if sessions[session.id] != nil { recount(session) }
  }

  /// Closes the connection if a reply of this size alone exceeds `maxmemory-clients`. Called while the reply is built.
  package func evicts(_ session: Session, forReplyOf bytes: Int) -> Bool {
    guard let limit: Int = replyBytesMax(of: session), bytes > limit else { return false }
    evict(session, bytes: bytes)
    memory.sessions = clientMemory.total
    return true
  }

  /// nil if `maxmemory-clients` does not apply.
  package func replyBytesMax(of session: Session) -> Int? {
    let limit: Int = settings.memory.clientsBytesMax
    return limit > 0 && ClientMemory.isLimited(session) ? limit : nil
  }

  private func evict(_ session: Session, bytes: Int) {
    guard clientMemory.markEvicted(session) else { return }
    statistics.evictedClients += 1
    kill(session)
    delegate?.report(
      .log(
        .notice,
        "Evicting client: id=\(session.id) addr=\(session.address) laddr=\(session.localAddress) tot-mem=\(bytes)"))
  }
}
