internal import TernEngine
internal import TernNode

/// The state about commits that a node keeps across role changes, whether it leads or follows. The node's lock guards
/// it.
///
/// It includes the `Referee`, the part of a leader that checks and applies the entries that instances send.
final class CommitMemory {
  /// The referee of this node's most recent leadership, which may have ended since. It is nil until one is first
  /// needed.
  @exclusivity(unchecked) var referee: Referee?
  let idChooser: IDChooser = IDChooser()
  var onceIDs: RecentOnceIDs = RecentOnceIDs()

  static func existing(in engine: Engine) -> CommitMemory? {
    engine.referee.map { unsafeDowncast($0, to: CommitMemory.self) }
  }

  static func of(_ core: NodeCore) -> CommitMemory {
    if let memory: CommitMemory = existing(in: core.engine) { return memory }
    let memory = CommitMemory()
    core.engine.referee = memory
    core.program.willTrimLog = { [unowned core] offset in
      memory.referee?.willTrimLog(to: offset)
      memory.onceIDs.observeClock(of: core)
    }
    return memory
  }
}
