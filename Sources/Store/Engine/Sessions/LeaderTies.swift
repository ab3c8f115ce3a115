/// The state of a connection that exists only on one leader. A connection to Redis ends with its server, so clients do
/// not expect to lose it.
package struct LeaderTies {
  /// A marker of the log names no more epochs than this, so the fate of older writes is unknown anyway.
  private static let epochsMax: Int = 16
  /// An idle cursor does not live longer.
  private static let cursorMilliseconds: Int64 = 300_000

  /// The leader has this session's watches.
  package var watchesKeys: Bool = false
  /// One of the deferred commands is a WAIT, or may use a cursor of a search.
  package internal(set) var areNeeded: Bool = false
  /// The leader tracks keys that the client may have cached.
  package var tracksKeys: Bool = false
  /// For each epoch, the end of the last write that was answered before its commit.
  private var unawaited: [(epoch: UInt64, offset: Int64)] = []
  /// The leadership with the client's latest cursor of a search.
  private var cursor: (epoch: UInt64, usedAt: Int64)?

  package mutating func noteUnawaitedWrite(epoch: UInt64, offset: Int64) {
    if unawaited.last?.epoch == epoch || unawaited.count > Self.epochsMax { unawaited.removeLast() }
    unawaited.append((epoch, offset))
  }

  /// Whether WAIT under the leader of `epoch` would vouch for a write that this leader may lack.
  package mutating func hasLostWrites(in epoch: UInt64, isKept: (_ epoch: UInt64, _ offset: Int64) -> Bool) -> Bool {
    unawaited.removeAll { $0.epoch != epoch && isKept($0.epoch, $0.offset) }
    return unawaited.contains { $0.epoch != epoch }
  }

  /// Notes a command that the leader of `epoch` is about to run. Returns false if it continues a cursor of an earlier
  /// leader.
  package mutating func keepsCursor(for call: Call, in epoch: UInt64) -> Bool {
    guard call.movesCursor || call.opensCursor else { return true }
    let now: Int64 = call.engine.steadyTime
    if call.movesCursor, let cursor, cursor.epoch != epoch, now - cursor.usedAt <= Self.cursorMilliseconds {
      return false
    }
    cursor = (epoch, now)
    return true
  }
}

extension Call {
  /// For the commands that open or continue a cursor. Returns false if it has closed the connection.
  package func keepsCursor() throws(CommandError) -> Bool {
    guard let epoch: UInt64 = engine.deferring.leadingEpoch,
      session.deferral?.ties.keepsCursor(for: self, in: epoch) == false
    else {
      return true
    }
    try closeForLostState()
    return false
  }

  /// Closes the connection without a reply. Within EXEC, whose reply must be complete, it also throws.
  package func closeForLostState() throws(CommandError) {
    session.gates.insert(.closing)
    if engine.isExecutingTransaction {
      throw CommandError("ERR the state of this connection was lost with the previous leader")
    }
  }
}
