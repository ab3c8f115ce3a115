internal import TernEngine
internal import TernNode

/// A period in which the program beside a simulated node holds most of its container's memory. Saves and full syncs
/// last until it ends.
///
/// The model counts the heap and the unwritten log. Limits are tiny, so that few writes reach the shares of the
/// `MemoryBudget`.
struct MemoryPressure {
  let limitBytes: Int
  /// The world's time at which saves and full syncs may finish.
  let busyUntil: Int64
  /// Exceeding the limit before `busyUntil` is a violation.
  var isEnforced: Bool = false
  /// Negative if the node alone was above the share at the start.
  private let programBytes: Int

  /// The program fills the memory up to `percent`.
  init(_ core: NodeCore, limitBytes: Int, percent: Int, busyUntil: Int64) {
    self.limitBytes = limitBytes
    self.busyUntil = busyUntil
    programBytes = limitBytes * percent / 100 - core.engine.usedBytes
  }

  fileprivate func neededBytes(_ core: NodeCore) -> Int {
    max(
      0,
      programBytes + core.engine.usedBytes
        + (core.aof.isFollowing ? Int(core.engine.log.endOffset - core.aof.cursor) : 0))
  }

  /// Gives random nodes short periods of pressure. It has its own random numbers, so seeds without it keep their
  /// course.
  static func inject(into world: World, seed: UInt64, for duration: Int64) {
    var random = SplitMix64(seed: seed ^ 0x6d65_6d6f_7279)
    for start in stride(from: 0, through: duration - 2000, by: 2000) {
      for node in world.nodes where Bool.random(using: &random) {
        let percent = Int.random(in: 70...99, using: &random)
        let limitBytes: Int = 16 << Int.random(in: 10...14, using: &random)
        let length = Int64.random(in: 300...1600, using: &random)
        let saves: Bool = Int.random(in: 0..<4, using: &random) > 0
        world.after(start + Int64.random(in: 0..<400, using: &random)) { world in
          guard !world.isAsleep(node.host), node.isUp, !node.isEnding else { return }
          node.beginPressure(limitBytes: limitBytes, percent: percent, busyFor: length)
          if saves { node.take(["BGSAVE"]) }
          world.after(length) { _ in node.endPressure() }
        }
      }
    }
  }
}

extension SimulatedNode {
  /// The additional time for a save or a full sync that begins now.
  var snapshotDelay: Int64 { pressure.map { max(0, $0.busyUntil - world.now) } ?? 0 }

  func beginPressure(limitBytes: Int, percent: Int, busyFor duration: Int64) {
    world.noteFault("the program of \(name) fills \(percent) % of \(limitBytes) bytes of memory")
    pressure = core.map {
      MemoryPressure($0, limitBytes: limitBytes, percent: percent, busyUntil: world.now + duration)
    }
  }

  func endPressure() {
    world.noteFault("\(name) has enough memory again")
    pressure = nil
    core?.process.memory = ProcessMemory()
  }

  /// Does before each tick what the ticker and the saving thread of a real node do.
  func measureMemory() {
    if let memoryBytes { core?.process.memory.systemBytes = memoryBytes }
    guard let pressure, let core else { return }
    let needed: Int = pressure.neededBytes(core)
    core.process.memory.systemBytes = pressure.limitBytes
    // The program has also mapped a large file.
    core.process.memory.droppableBytes = pressure.limitBytes
    core.process.memory.residentBytes = needed + core.engine.sparedBytes + pressure.limitBytes
    if core.persistence.isSavingInBackground {
      _ = core.saveMoved(SaveProgress(.rdb, keysTotal: 1, startedAt: now), now: now)
    }
    if pressure.isEnforced, world.now < pressure.busyUntil, needed > pressure.limitBytes {
      world.ledger.note("\(name) needs \(needed) bytes of memory, and has \(pressure.limitBytes)")
    }
  }
}
