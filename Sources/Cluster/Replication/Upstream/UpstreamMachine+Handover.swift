import TernWire

/// FAILOVER, on the side of the primary that goes.
///
///     prepareHandover ─▶ preparing ─▶ ready ── replicate ──▶ asking ─▶ asked ─┬─▶ accepted
///                            └──────────┴─▶ refused (link lost)               └─▶ refused
///
/// The way to the primary-to-be is made while this node still takes writes: they have to wait for two round trips then,
/// that of the last acknowledgement and that of the request, and not for a connection and a handshake as well.
extension UpstreamMachine {
  /// Connects and performs the handshake up to PSYNC. `handover` shows when it is complete; `replicate` then uses this
  /// link.
  package mutating func prepareHandover(_ host: String, _ port: Int, now: Int64) -> [UpstreamAction] {
    guard primary == nil else { return [] }
    let actions = dropPreparation(now: now)
    handover = .preparing
    link += 1
    state = .connecting(since: now)
    return actions + [
      .log(.notice, "Connecting to failover target \(host):\(port)"), .connect(link: link, host: host, port: port),
    ]
  }

  /// This node stays the primary: a link that was made for the occasion is closed.
  package mutating func dropPreparation(now: Int64) -> [UpstreamAction] {
    guard primary == nil else { return [] }
    defer {
      state = .none
      if handover == .preparing || handover == .ready { handover = .none }
    }
    switch state {
    case .none: return []
    default: return tearDown(now: now)
    }
  }

  /// Whether the PSYNC that is about to leave is to carry the request, which is noted as sent.
  mutating func asksToTakeOver() -> Bool {
    switch handover {
    case .asking: handover = .asked(isRepeated: false)
    case .asked: handover = .asked(isRepeated: true)
    default: return false
    }
    return true
  }
}
