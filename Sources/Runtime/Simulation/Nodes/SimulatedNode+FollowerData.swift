internal import TernEngine
internal import TernNode
internal import TernReplication

/// What the simulator has last seen of a member's data.
struct ObservedData {
  /// Identifies the log that a follower has applied.
  fileprivate struct Position: Equatable {
    let replid: ReplicationID
    let offset: Int64
    let fullSyncs: Int

    /// Returns nil unless the node follows, and has all its data.
    init?(ofFollower core: NodeCore) {
      guard core.offersQuorum, core.isReplica, core.loading == nil, !core.isReceivingSync else { return nil }
      replid = core.history.replid
      offset = core.engine.log.endOffset
      fullSyncs = core.syncs.latest?.number ?? 0
    }
  }

  fileprivate var position: Position?
  fileprivate var keyCount: Int = 0
  fileprivate var isAlarmed: Bool = false
}

/// Checks quorum rule 23: only the log changes a follower's data.
extension SimulatedNode {
  /// After each event of a member. It only counts the keys, since comparing them would take too long here.
  func checkData(_ core: NodeCore) {
    let before: ObservedData = observedData
    let alarm: String? = core.quorum?.comparison.findings.alarm
    observedData.position = ObservedData.Position(ofFollower: core)
    observedData.keyCount = core.quorum?.keyCount ?? 0
    observedData.isAlarmed = alarm != nil
    guard !world.ledger.hasDamagedData else { return }
    if let alarm, !before.isAlarmed { world.ledger.note("\(name) raises an alarm: \(alarm)") }
    let hasSameLog: Bool = observedData.position != nil && observedData.position == before.position
    guard hasSameLog, observedData.keyCount != before.keyCount else { return }
    world.ledger.note("\(name) has gone from \(before.keyCount) to \(observedData.keyCount) keys outside the log")
  }

  /// Runs a call of the program, and compares all keys of a follower before and after it.
  func checkingFollowerData<Value>(_ core: NodeCore, _ call: () throws -> Value) rethrows -> Value {
    guard let position = ObservedData.Position(ofFollower: core), SnapshotSource(core.engine).isQuiescent else {
      return try call()
    }
    let before: Snapshot = core.engine.takeSnapshot()
    defer {
      if ObservedData.Position(ofFollower: core) == position, let key: [UInt8] = before.firstChangedKey(in: core.engine)
      {
        world.ledger.note("\(name) follows, and a call has changed its key '\(printable(key))' outside the log")
      }
      core.engine.release(before)
    }
    return try call()
  }

  /// Runs a command on this node alone, as a fault in Tern or in the memory might. The log knows nothing of it.
  package func damage(by words: String...) {
    guard let core else { return }
    world.ledger.hasDamagedData = true
    let loader: Session = core.openLoader()
    let failure: String? = core.load(words.map { Array($0.utf8) }, loader)
    core.closeLoader(loader)
    world.note("\(name) is damaged by \(words.joined(separator: " "))" + (failure.map { ": \($0)" } ?? ""))
  }
}
