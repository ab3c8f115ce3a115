internal import TernEngine
internal import TernQuorum

/// Keeps members within their memory while they write files. A save or a rewrite holds every value that is overwritten meanwhile.
///
/// Members rewrite their logs at about the same time, so they would run out of memory together. A follower therefore asks the leader to
/// make writers wait. If the others turn out to have room, it falls behind instead.
struct SavePressure {
  struct State {
    /// The end of the log at the last tick. Only ticks measure the memory, and free old values and log.
    fileprivate var tickEnd: Int64 = 0
    /// While this follower is behind, it must get at least this far. Holding writers would not help it.
    fileprivate var target: Int64?
    fileprivate var highSince: Int64?
  }

  /// Enough for two followers to learn of each other's pressure, so that only one falls behind.
  private static let graceMilliseconds: Int64 = 1000
  /// A member whose disk hangs must not stop the cluster.
  private static let stallMilliseconds: Int64 = 5000

  let node: NodeCore

  /// Whether these bytes are a considerable part of why the member is nearly full.
  private func overfills(_ bytes: Int, reusable: Int) -> Bool {
    bytes > node.process.memory.systemBytes / 32 && isNearlyFull(reusable: reusable)
  }

  private func isNearlyFull(reusable: Int) -> Bool {
    node.process.memory.residentBytes - reusable > node.process.memory.systemBytes / 100 * 85
  }

  private var isShort: Bool { node.process.memory.isShort && node.quorum != nil }

  /// Too much of the log waits for the disk.
  private var awaitsDisk: Bool {
    isShort && node.aof.isFollowing && node.aof.writeFailure == nil
      && overfills(Int(node.engine.log.endOffset - node.aof.cursor), reusable: 0)
  }

  var isHigh: Bool {
    guard isShort, overfills(node.engine.retiredBytes, reusable: node.engine.sparedBytes) else { return false }
    let movedAt: Int64 = max(node.persistence.progress?.movedAt ?? .min, node.aof.rewriting.progress?.movedAt ?? .min)
    return movedAt > node.now - Self.stallMilliseconds
  }

  private var state: State {
    get { node.quorum?.following.pressure ?? State() }
    nonmutating set { node.quorum?.following.pressure = newValue }
  }

  private var logEnd: Int64 { node.engine.log.endOffset }
  /// The log that a follower catches up on in one tick. A nearly full leader writes half of that.
  private var stepBytes: Int { node.process.memory.systemBytes / 64 }
  private var isLasting: Bool { state.highSince.map { node.steadyTime - $0 >= Self.graceMilliseconds } ?? false }

  func linkBegan(leaderEnd: Int64) { state.target = leaderEnd > logEnd + Int64(stepBytes) ? leaderEnd : nil }

  func tick() {
    state.tickEnd = logEnd
    state.highSince = isHigh ? state.highSince ?? node.steadyTime : nil
    if let target: Int64 = state.target {
      if node.leads || logEnd >= target && node.stream.held.pieces.isEmpty && !isHigh { state.target = nil }
    } else if isLasting, !node.leads, node.coordination?.coordinator.othersCanCommit == true {
      state.target = logEnd
    }
  }

  /// For the doctor.
  var defect: String? {
    guard isLasting else { return nil }
    return
      "has no memory for writes until it has saved its data, so \(state.target == nil ? "writers wait" : "it falls behind"). Give it more"
  }

  // MARK: a follower

  var asksWritersToWait: Bool { isHigh && state.target == nil }
  var holdsStream: Bool { isShort && (awaitsDisk || state.target != nil && (isHigh || logEnd - state.tickEnd > stepBytes)) }

  // MARK: the leader

  /// How much it may log between two ticks.
  var logBytesMax: Int { isShort && node.leads && isNearlyFull(reusable: 0) ? stepBytes / 2 : .max }
  var writesTooFast: Bool { isShort && logEnd - state.tickEnd > logBytesMax }

  var holdsWriters: Bool {
    node.leads && (isHigh || awaitsDisk || writesTooFast || node.coordination?.coordinator.seesSavePressure == true)
  }
}
