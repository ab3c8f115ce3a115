internal import TernWire

// The live stream: progress reports of the owner, and acknowledgements.
extension UpstreamMachine {
  /// The stream has been executed up to `position`, the end of a complete command.
  package mutating func applied(to position: Int64, link: Int, now: Int64) -> [UpstreamAction] {
    guard link == self.link, case .connected(var live) = state, position > live.appliedOffset else { return [] }
    live.appliedOffset = min(position, live.readOffset)
    state = .connected(live)
    resume?.offset = live.appliedOffset
    return configuration.acknowledgesAtOnce ? acknowledge(now: now) : []
  }

  /// `wire` bytes were decompressed to `raw` bytes of the log, which offsets count.
  package mutating func streamExpanded(wire: Int, raw: Int, link: Int) {
    guard link == self.link, case .connected(var live) = state else { return }
    live.readOffset += Int64(raw - wire)
    state = .connected(live)
  }

  /// The host does not read for now, so the primary's silence means nothing.
  package mutating func isHeldBack(now: Int64) {
    guard case .connected(var live) = state else { return }
    live.movedAt = now
    state = .connected(live)
  }

  /// `repl-compression` was changed. A new link is needed, as capabilities are part of the handshake.
  package mutating func renegotiate(now: Int64) -> [UpstreamAction] {
    guard case .connected = state else { return [] }
    return [.log(.notice, "'repl-compression' was changed: the connection to the primary is restarted.")]
      + lose(nil, isClosed: false, now: now)
  }

  /// The stream held `REPLCONF GETACK *`: answer at once.
  package mutating func acknowledgementRequested(link: Int, now: Int64) -> [UpstreamAction] {
    guard link == self.link else { return [] }
    if case .connected(let live) = state { syncOwed = live.appliedOffset }
    return acknowledge(now: now)
  }

  /// The append-only file is on disk up to `offset`; nil without a file. If the primary has asked for more than it got,
  /// it is notified at once, so that its WAITAOF does not wait for the next periodic ACK.
  package mutating func fsynced(to offset: Int64?, now: Int64) -> [UpstreamAction] {
    fsyncedOffset = offset
    guard let syncOwed, let offset, offset >= syncOwed else { return [] }
    return acknowledge(now: now)
  }

  /// The stream is malformed (`reason` has the details). Even the offset is no longer reliable, so the next sync is a
  /// full one.
  package mutating func streamFailed(link: Int, reason: String, now: Int64) -> [UpstreamAction] {
    guard link == self.link, case .connected = state else { return [] }
    return lose(
      """
      WARNING: the stream from master is corrupt: \(reason). Closing the master connection and discarding the \
      cached master.
      """,
      isClosed: false, discardsResume: true, now: now)
  }

  mutating func acknowledge(now: Int64) -> [UpstreamAction] {
    guard case .connected(var live) = state, !live.isPrePSYNC else { return [] }
    live.acknowledgedAt = now
    state = .connected(live)
    if configuration.isMember { return [.acknowledge(link: link, offset: live.appliedOffset)] }
    guard let fsyncedOffset else {
      return [.send(link: link, Self.command(["REPLCONF", "ACK", String(live.appliedOffset)]))]
    }
    let synced = min(fsyncedOffset, live.appliedOffset)
    if let owed = syncOwed, synced >= owed { syncOwed = nil }
    return [.send(link: link, Self.command(["REPLCONF", "ACK", String(live.appliedOffset), "FACK", String(synced)]))]
  }
}
