internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// A snapshot that a member can return to, with the state that is needed to continue the log from there.
struct Checkpoint {
  let snapshot: Snapshot
  let offset: Int64
  /// The database that the log has selected.
  let database: Int
  /// nil while the configured members count.
  let membership: QuorumMembership?
  let users: UserTable?
}

/// Keeps a recent committed snapshot of a member, and the next one until that is committed.
///
/// Writes must copy what a snapshot holds. So a busy member takes few, and has none after large copies.
final class Checkpoints {
  /// Bounds the log after a checkpoint, and the values that a `Rollback` copies under the lock.
  static let bytesMax: Int = 16 << 20
  /// While writes go on, the next one is due after this time or this much log.
  private static let interval: (milliseconds: Int64, bytes: Int64) = (1000, 4 << 20)
  /// Larger copies cause a pause that keeps them below this rate.
  private static let copiedBytesPerMillisecond: Int = 10_000

  /// The oldest first.
  private var kept: [Checkpoint] = []
  /// Those of `LoadedCheckpoints`, until the log after them is in memory.
  var loaded: [Checkpoint] = []
  private var pauseEnd: Int64 = .min
  private var takenAt: Int64 = .min / 2
  /// Both as of the last tick.
  private var retiredBytes: Int = 0
  private var logEnd: Int64 = 0

  /// The log is needed from here on.
  var start: Int64 { kept.first?.offset ?? .max }

  func newest(upTo offset: Int64) -> Checkpoint? { kept.last { $0.offset <= offset } }

  func removeAll(_ engine: Engine) {
    for checkpoint in exchange(&kept, with: []) { engine.release(checkpoint.snapshot) }
    removeLoaded(engine)
  }

  func removeLoaded(_ engine: Engine) { for checkpoint in exchange(&loaded, with: []) { engine.release(checkpoint.snapshot) } }

  func keepLoaded(last count: Int) {
    kept = loaded.suffix(count)
    loaded.removeLast(kept.count)
  }

  /// Call this for each loaded command, since a short log can change many large values.
  func limitLoaded(_ engine: Engine) {
    if loaded.isEmpty {
      retiredBytes = engine.retiredBytes
    } else if engine.retiredBytes - retiredBytes > Self.bytesMax {
      removeLoaded(engine)
    }
  }

  func tick(_ node: NodeCore, _ quorum: QuorumNode) {
    guard quorum.machine != nil else { return }
    let engine: Engine = node.engine
    removeLoaded(engine)
    let source: SnapshotSource = SnapshotSource(engine)
    guard source.isAtRest else { return }
    let copied: Int = engine.retiredBytes - exchange(&retiredBytes, with: engine.retiredBytes)
    if copied > Self.bytesMax, !kept.isEmpty { pauseEnd = node.steadyTime + Int64(min(copied / Self.copiedBytesPerMillisecond, 60_000)) }
    guard quorum.ancestry.lineage != nil, node.configuration.hasFellowMembers, node.loading == nil, node.steadyTime >= pauseEnd
    else { return removeAll(engine) }

    let end: Int64 = engine.log.endOffset
    while kept.count > 1 && kept[1].offset <= quorum.ancestry.committed || end - start > Self.bytesMax {
      engine.release(kept.removeFirst().snapshot)
    }
    let isQuiet: Bool = exchange(&logEnd, with: end) == end
    let isDue: Bool = node.steadyTime - takenAt >= Self.interval.milliseconds || end - start >= Self.interval.bytes
    guard isDue || isQuiet || kept.last.map({ source.delaysCompaction($0.snapshot) }) != false else { return }
    // A snapshot of the same data still holds the memory that was freed after it was taken.
    guard kept.count < 2, start != end || engine.retiredBytes > 0 else { return }
    takenAt = node.steadyTime
    let membership: QuorumMembership? = quorum.machine?.membership
    kept.append(
      Checkpoint(
        snapshot: engine.takeSnapshot(), offset: end,
        database: node.isReplica ? node.stream.databaseIndex : max(0, engine.effects.selectedDatabase),
        membership: membership.flatMap { $0.version > .configured ? $0 : nil }, users: node.users?.snapshot))
  }
}
