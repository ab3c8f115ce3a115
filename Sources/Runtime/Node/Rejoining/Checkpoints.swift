internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// A snapshot that a member can return to, with the state that is needed to continue the log from there.
struct Checkpoint {
  let point: RestorePoint
  let offset: Int64
  /// The database that the log has selected.
  let database: Int
  /// nil while the configured members count.
  let membership: QuorumMembership?
  let users: UserTable?
}

/// Keeps a recent committed snapshot of a member, and the next one until that is committed.
final class Checkpoints {
  /// The oldest first.
  private var kept: [Checkpoint] = []
  /// Those taken during the start, until the log after them is in memory.
  var loaded: [Checkpoint] = []
  /// As of the first loaded one.
  private var retiredBytes: Int = 0
  private var pace: CheckpointPace = CheckpointPace()

  /// The log is needed from here on.
  var start: Int64 { kept.first?.offset ?? .max }

  func newest(upTo offset: Int64) -> Checkpoint? { kept.last { $0.offset <= offset } }

  func removeAll(_ engine: Engine) {
    for checkpoint in exchange(&kept, with: []) { engine.release(checkpoint.point.snapshot) }
    removeLoaded(engine)
  }

  func removeLoaded(_ engine: Engine) {
    for checkpoint in exchange(&loaded, with: []) { engine.release(checkpoint.point.snapshot) }
  }

  func keepLoaded(last count: Int) {
    kept = loaded.suffix(count)
    loaded.removeLast(kept.count)
  }

  /// Call this for each loaded command, since a short log can change many large values.
  func limitLoaded(_ engine: Engine) {
    if loaded.isEmpty {
      retiredBytes = engine.retiredBytes
    } else if engine.retiredBytes - retiredBytes > CheckpointPace.allowance {
      removeLoaded(engine)
    }
  }

  func tick(_ node: NodeCore, _ quorum: QuorumNode) {
    guard quorum.machine != nil else { return }
    let engine: Engine = node.engine
    removeLoaded(engine)
    let source: SnapshotSource = SnapshotSource(engine)
    guard source.isQuiescent else { return }
    let end: Int64 = engine.log.endOffset
    pace.note(
      .init(time: node.steadyTime, logEnd: end, usedBytes: engine.usedBytes, retiredBytes: engine.retiredBytes),
      hasCheckpoint: !kept.isEmpty)
    guard quorum.ancestry.lineage != nil, node.hasFellowMembers, node.loading == nil,
      !node.isReceivingSync
    else { return removeAll(engine) }
    while shouldDropOldest(node, committed: quorum.point.settled) { engine.release(kept.removeFirst().point.snapshot) }
    guard pace.isAffordable, pace.isDue || kept.last.map({ source.delaysCompaction($0.point.snapshot) }) != false else {
      return
    }
    // A snapshot of the same data still holds the memory that was freed after it was taken.
    guard kept.count < 2, start != end || engine.retiredBytes > 0 else { return }
    pace.didTake()
    let membership: QuorumMembership? = quorum.machine?.membership
    kept.append(
      Checkpoint(
        point: RestorePoint(engine), offset: end,
        database: node.isReplica ? node.stream.databaseIndex : max(0, engine.effects.selectedDatabase),
        membership: membership.flatMap { $0.version > .configured ? $0 : nil }, users: node.users?.snapshot))
  }

  private func shouldDropOldest(_ node: NodeCore, committed: Int64) -> Bool {
    guard let oldest: Checkpoint = kept.first else { return false }
    if kept.count > 1 && kept[1].offset <= committed || !oldest.point.isUsable(in: node.engine) { return true }
    if kept.count == 1, !pace.isAffordable, committed - oldest.offset > CheckpointPace.allowance { return true }
    return pace.holdsTooMuch(from: oldest.offset, isMemoryShort: !node.memoryBudget.affordsLargeCheckpoints)
  }
}
