internal import TernEngine
internal import TernNode

/// Sends replies to the client, and limits unsent output (`client-output-buffer-limit`).
extension ClientConnection {
  /// Takes replies that were held and may now be sent. The session's newer replies follow them. Called under the lock.
  func takeReleased(_ session: Session, _ core: NodeCore) {
    let bytes = core.takeReleased(of: session)
    core.engine.noteTimeSlices(reads: 0, writes: 0, bytes: bytes.count)
    taken.raw(bytes)
  }

  /// Sends the session's replies, unless they wait for durability.
  func flushReplies() {
    guard let session else { return }
    let answered: Int64 = collectReplies(session)
    // Another loop may have added replies since the main loop wrote the log for them.
    if host.loops.count > 1, taken.count > 0 { host.writeLog(upTo: answered) }
    flush()
  }

  /// Returns the offset up to which the log must be written before they are sent.
  @discardableResult
  func collectReplies(_ session: Session) -> Int64 {
    host.lock.lock()
    if session.held != nil { takeReleased(session, host.core) }
    let bytes = session.held == nil ? session.reply.move(to: taken) : 0
    loop.noteTraffic(host.core.engine, reads: 0, writes: bytes > 0 ? 1 : 0, bytes: bytes)
    let answered: Int64 = host.core.answeredOffset
    host.lock.unlock()
    // The connection was woken without output because the client is quiet: see `ClientMemory.shrinkBuffers`.
    if taken.count == 0 { taken.removeAll(keeping: Session.quietReplyBytesMax) }
    return answered
  }

  func flush() {
    if hasInputEnded, !isOpen { taken.removeAll() }
    if taken.count > 0 {
      if taken.count &+ unsentBytes > host.limits.outputBytes, isOverLimit() { return }
      send(taken)
      if unsentBytes > 0 { outputKept() }
    }
    if hasInputEnded { closeIfAnswered() }
    guard isClosing else { return }
    guard isOpen else { return closeSession() }
    // The last reply is sent first.
    if unsentBytes == 0 { end(nil) } else { updateReadInterest() }
  }

  /// Closes the connection now. Unsent output is lost.
  func close() {
    isClosing = true
    flushReplies()
    end(nil)
  }

  // MARK: client-output-buffer-limit

  /// Whether these replies and the unsent output exceed the client's limits. Then the connection closes, and none of
  /// them is sent.
  private func isOverLimit() -> Bool {
    guard let session, let limit = host.lock.withLock({ host.core.outputLimit(of: session) }), limit.hardBytes > 0
    else { return false }
    let bytes = taken.count + unsentBytes
    guard bytes > limit.hardBytes else { return false }
    taken.removeAll()
    closeOverLimit(session, bytes)
    return true
  }

  /// Compares the unsent output with the limits if it has grown much.
  func measureOutput() {
    if outputTask == nil || unsentBytes >= measuredBytes + 16 << 10 { checkOutput() }
  }

  private func checkOutput() {
    guard unsentBytes > 0 || measuredBytes > 0 else { return }
    measuredBytes = unsentBytes
    noteBuffers()
    guard isOpen, let session else { return }
    if let limit = host.lock.withLock({ host.core.outputLimit(of: session) }) {
      if limit.hardBytes > 0, unsentBytes > limit.hardBytes { return closeOverLimit(session, unsentBytes) }
      if limit.softBytes > 0, unsentBytes > limit.softBytes {
        let now = host.clock.monotonicNanoseconds() / 1_000_000
        let since = overSoftLimitSince ?? now
        overSoftLimitSince = since
        if now - since > Int64(limit.softSeconds) * 1000 { return closeOverLimit(session, unsentBytes) }
      } else {
        overSoftLimitSince = nil
      }
    }
    // Without new replies, only a timer notices whether the client catches up.
    guard unsentBytes > 0, outputTask == nil else { return }
    outputTask = reactor.schedule(inMilliseconds: 100) { [weak self] in
      self?.outputTask = nil
      self?.lookAtPace()
      self?.checkOutput()
    }
  }

  private func closeOverLimit(_ session: Session, _ bytes: Int) {
    host.log(.warning, NodeCore.overLimitText(session, bytes))
    host.soon { $0.engine.statistics.outputLimitDisconnections += 1 }
    end(nil)
  }
}
