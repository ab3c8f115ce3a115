package import TernEngine
internal import TernReplication

/// Limits on the memory that clients use.
extension NodeCore {
  /// The limit for unsent output of this client. It is nil for replicas, whose lag in the log is limited by `downstream`.
  package func outputLimit(of session: Session) -> OutputBufferLimits.Limit? {
    if session.gates.contains(.replica) { return nil }
    let limits = configuration.clientOutputBufferLimits
    return session.subscriptions.isEmpty ? limits.normal : limits.pubsub
  }

  /// The log line for a client whose output exceeds its limit.
  package static func overLimitText(_ session: Session, _ bytes: Int) -> String {
    "Client id=\(session.id) addr=\(session.address) laddr=\(session.localAddress) omem=\(bytes) "
      + "scheduled to be closed ASAP for overcoming of output buffer limits."
  }

  package func replyBytesMax(of session: Session) -> Int {
    let hardBytes: Int = outputLimit(of: session).map { Int(clamping: $0.hardBytes) } ?? 0
    // `Int.max` stands for a reply that the system has no memory for.
    return min(hardBytes > 0 ? hardBytes : .max, engine.replyBytesMax(of: session) ?? .max, .max - 1)
  }

  package func cutsOff(_ session: Session, replyOf bytes: Int) -> Bool {
    guard bytes > replyBytesMax(of: session) else { return false }
    if session.gates.contains(.closing) { return true }
    guard bytes != .max else {
      log(.warning, "Client id=\(session.id) addr=\(session.address) is disconnected: the system has no memory for its reply.")
      engine.kill(session)
      return true
    }
    let exceedsOwnLimit: Bool = outputLimit(of: session).map { $0.hardBytes > 0 && bytes > $0.hardBytes } ?? false
    if !exceedsOwnLimit, engine.evicts(session, forReplyOf: bytes) { return true }
    log(.warning, Self.overLimitText(session, bytes))
    engine.statistics.outputLimitDisconnections += 1
    engine.kill(session)
    return true
  }

  package func unsentLog(of session: Session?) -> Int {
    guard let session else { return Int(clamping: downstream.lagBytesMax) }
    return downstream.replica(Int(session.id)).map { Int(clamping: downstream.logEnd - $0.sent) } ?? 0
  }
}

extension Configuration {
  /// `maxmemory-clients` in bytes, or 0 for no limit. A percentage refers to `maxmemory`.
  package var clientMemoryMax: Int {
    let percentage = maxmemory.multipliedReportingOverflow(by: UInt64(maxmemoryClients.magnitude)).partialValue / 100
    let bytes = maxmemoryClients >= 0 ? maxmemoryClients : Int(clamping: percentage)
    // As in Redis: with a lower limit, no client could correct the setting.
    return bytes > 0 ? max(bytes, 128 << 10) : 0
  }
}
