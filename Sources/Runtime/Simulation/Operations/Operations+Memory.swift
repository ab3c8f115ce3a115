internal import TernEngine
internal import TernNode

extension Operations {
  private static let limitBytes: Int = 4 << 20
  /// Old values of all keys would take a sixth of the memory. One write per tick is slow enough for a nearly full
  /// leader.
  private static let keyCount: Int = 42
  private static let value: String = String(repeating: "x", count: 16_000)
  /// Shorter than the time after which a disk counts as hanging.
  private static let busyMilliseconds: Int64 = 4600

  /// Brings about each reason for which writers wait. No member may exceed its memory, the leader must name the reason,
  /// and writes must resume while the program still holds its share.
  func runShortOfMemory() throws(Failure) {
    let leader: SimulatedNode = try found(instances: 3, syncsAlways: false)
    for key in 0..<Self.keyCount { _ = ask(leader, "SET", "large:\(key)", Self.value) }
    startWorkload()
    for reason in shuffled(MemoryBudget.Reason.allCases) { try makeWritersWait(for: reason) }
    try conclude()
  }

  private func makeWritersWait(for reason: MemoryBudget.Reason) throws(Failure) {
    // Checkpoints still hold the old values of the last step.
    world.run(for: 1500)
    let leader: SimulatedNode = try settle()
    guard let core: NodeCore = leader.core else { return }
    let pressed: [SimulatedNode] =
      reason == .slowDisk ? [] : reason == .followerSave ? voters.filter { $0 !== leader } : [leader]
    for node in pressed {
      node.beginPressure(limitBytes: Self.limitBytes, percent: Int(draw(86...88)), busyFor: Self.busyMilliseconds)
      node.pressure?.isEnforced = true
    }
    let unwrittenBytesMax: Int64 = core.aof.lagBytesMax
    switch reason {
    case .save, .followerSave: for node in pressed { node.take(["BGSAVE"]) }
    case .fullSync: world.restart(3)
    case .unwrittenLog, .slowDisk:
      if reason == .slowDisk { core.limitUnwrittenLog(to: draw(100_000...300_000)) }
      leader.log?.retryAt = leader.now + Self.busyMilliseconds
    case .writeRate: break
    }
    world.run(for: 100)
    try overwrite(on: leader, expecting: reason)
    try require(.progress, "writers still wait after \(reason)", within: 5000) { takesWrites }
    for node in pressed { node.endPressure() }
    core.limitUnwrittenLog(to: unwrittenBytesMax)
  }

  private func overwrite(on leader: SimulatedNode, expecting reason: MemoryBudget.Reason) throws(Failure) {
    var isInInfo: Bool = false
    var isInDiagnosis: Bool = false
    for key in 0..<(reason == .writeRate ? 15 : Self.keyCount) {
      for _ in 0..<(reason == .writeRate && key == 0 ? 8 : 1) { leader.take(["SET", "large:\(key)", Self.value]) }
      guard let core: NodeCore = leader.core else { break }
      isInInfo = isInInfo || InfoText(core.info(InfoSections(["tern"])))["tern_writers_wait"] == reason.rawValue
      isInDiagnosis = isInDiagnosis || isInInfo && core.status.diagnosis.contains { $0.contains(reason.explanation) }
      world.run(for: 100)
      try checkLedger()
    }
    guard isInDiagnosis else {
      throw Failure(kind: .claim, text: "\(isInInfo ? "the doctor" : "INFO") never names the reason \(reason)")
    }
  }
}
