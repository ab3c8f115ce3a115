/// Decides whether the rest of a pipeline waits until its client has read some of the replies.
///
/// A client that reads while it sends is served as fast as it reads, so that few of its replies are in memory. But a
/// client may also send all its requests before it reads the first reply. If the server waited for such a client, both
/// would wait for ever. So once a client has read nothing for a while, all its requests are executed until it catches
/// up. Then only `client-output-buffer-limit` and `maxmemory-clients` limit its replies.
struct ReadingPace {
  /// The pipeline waits when this many bytes of replies are unsent. Requests need less memory.
  static let unsentBytesMax = 2 << 20
  /// The number of checks without progress before the client counts as one that reads later; see
  /// `ClientConnection.checkOutput`.
  static let looksMax = 2

  private enum State {
    case keepsUp
    /// The unsent bytes at the last check, and the number of checks in a row with the same result.
    case waits(unsent: Int, looks: Int)
    case readsLater
  }
  private var state = State.keepsUp

  var isWaiting: Bool { if case .waits = state { true } else { false } }

  /// The system has not accepted all replies.
  mutating func kept(_ unsent: Int) {
    if case .keepsUp = state, unsent >= Self.unsentBytesMax { state = .waits(unsent: unsent, looks: 0) }
  }

  /// The system has accepted some of them.
  mutating func sent(leaving unsent: Int) {
    if unsent <= Self.unsentBytesMax / 2 { state = .keepsUp }
  }

  /// Some time has passed.
  mutating func look(_ unsent: Int, looksMax: Int = ReadingPace.looksMax) {
    guard case .waits(let before, let looks) = state else { return }
    if unsent < before {
      state = .waits(unsent: unsent, looks: 0)
    } else {
      state = looks + 1 < looksMax ? .waits(unsent: unsent, looks: looks + 1) : .readsLater
    }
  }
}
