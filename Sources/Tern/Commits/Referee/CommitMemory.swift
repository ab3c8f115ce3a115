internal import TernEngine
internal import TernNode

/// What a node keeps about commits in any role, under its lock.
final class CommitMemory {
  /// The referee of this node's latest leadership.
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
