internal import TernEngine
internal import TernQuorum

/// Keeps members within their memory during a save or a rewrite, whose snapshot holds every value that is overwritten meanwhile.
///
/// Members rewrite their logs at about the same time, so they would run out of memory together. A follower must apply every write, so it
/// asks the leader to make writers wait.
struct SavePressure {
  /// A member whose disk hangs must not stop the cluster.
  private static let stallMilliseconds: Int64 = 5000

  let node: NodeCore

  var isHigh: Bool {
    let memory: ProcessMemory = node.process.memory
    guard node.quorum != nil, memory.isShort, node.engine.retiredBytes > memory.systemBytes / 32,
      memory.residentBytes - node.engine.sparedBytes > memory.systemBytes / 100 * 85
    else { return false }
    let movedAt: Int64 = max(node.persistence.progress?.movedAt ?? .min, node.aof.rewriting.progress?.movedAt ?? .min)
    return movedAt > node.now - Self.stallMilliseconds
  }

  var holdsWriters: Bool { node.leads && (isHigh || node.coordination?.coordinator.seesSavePressure == true) }
}
