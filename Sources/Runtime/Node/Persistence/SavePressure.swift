internal import TernEngine
internal import TernQuorum

/// Keeps members within their memory while they write files. A save or a rewrite holds every value that is overwritten meanwhile.
///
/// Members rewrite their logs at about the same time, so they would run out of memory together. A follower must apply every write, so it
/// asks the leader to make writers wait.
struct SavePressure {
  /// A member whose disk hangs must not stop the cluster.
  private static let stallMilliseconds: Int64 = 5000

  let node: NodeCore

  /// Whether these bytes are a considerable part of why the member is nearly full.
  private func overfills(_ bytes: Int, reusable: Int) -> Bool {
    let memory: ProcessMemory = node.process.memory
    return bytes > memory.systemBytes / 32 && memory.residentBytes - reusable > memory.systemBytes / 100 * 85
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

  /// The follower applies its stream later.
  var holdsStream: Bool { isShort && (awaitsDisk || catchesUpTooFast) }

  /// Holding writers does not help a follower that is catching up. It frees old values and log only at each tick.
  private var catchesUpTooFast: Bool {
    let end: Int64 = node.engine.log.endOffset
    guard let following: Following = node.quorum?.following, end < following.leaderEnd else { return false }
    return isHigh || end - following.tickEnd > node.process.memory.systemBytes / 64
  }

  var holdsWriters: Bool { node.leads && (isHigh || awaitsDisk || node.coordination?.coordinator.seesSavePressure == true) }
}
