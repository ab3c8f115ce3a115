import Testing

@testable import TernNode

@Suite struct MemoryBudgetTests {
  /// Of 12 800 bytes, so 1/32 is 400.
  private func budget(
    percent: Int, _ role: MemorySample.Role = .leader, _ change: (inout MemorySample) -> Void = { _ in }
  ) -> MemoryBudget {
    var sample = MemorySample(ProcessMemory())
    sample.process.systemBytes = 12_800
    sample.process.residentBytes = 128 * percent
    sample.role = role
    change(&sample)
    return MemoryBudget(sample)
  }

  private func save(_ sample: inout MemorySample) { (sample.isSaving, sample.account.retiredBytes) = (true, 401) }

  @Test(
    arguments: [(.fullSync, 90, 800), (.save, 85, 400), (.unwrittenLog, 85, 400), (.writeRate, 85, 100)]
      as [(MemoryBudget.Reason, Int, Int)])
  func `a leader's writers wait only above both thresholds`(reason: MemoryBudget.Reason, percent: Int, bytes: Int) {
    func wait(_ percent: Int, _ bytes: Int, _ role: MemorySample.Role = .leader) -> MemoryBudget.Reason? {
      budget(percent: percent, role) {
        $0.account.retiredBytes = bytes
        $0.servesFullSync = reason == .fullSync
        $0.isSaving = reason == .save
        if reason == .unwrittenLog { $0.unwrittenBytes = bytes }
        if reason == .writeRate { $0.loggedBytes = bytes }
      }.wait
    }
    #expect(wait(percent + 1, bytes + 1) == reason)
    #expect(wait(percent + 1, bytes + 1, .primary) == (reason == .writeRate ? nil : reason))
    for other in [wait(percent, bytes + 1), wait(120, bytes), wait(99, 999, .follower), wait(99, 999, .single)] {
      #expect(other == nil)
    }
  }

  @Test func `a leader with room waits for a full follower`() {
    #expect(budget(percent: 1) { $0.hasFullFollower = true }.wait == .followerSave)
  }

  @Test(arguments: [(100, false, false), (101, false, true), (51, true, true), (50, true, false)])
  func `writers wait until a slow disk has written half`(bytes: Int, isWaiting: Bool, waits: Bool) {
    let found = budget(percent: 1, .single) {
      ($0.unwrittenBytes, $0.unwrittenBytesMax, $0.areWritersWaiting) = (bytes, 100, isWaiting)
    }
    #expect((found.wait == .slowDisk) == waits)
  }

  @Test func `mapped files leave room, and neighbours take it`() {
    #expect(budget(percent: 100) { $0.process.droppableBytes = 9000 }.writeRoomBytes == 9000)
    #expect(budget(percent: 50) { $0.process.foreignBytes = 6000 }.lacksReserve)
  }

  @Test func `an unknown limit restricts nothing`() {
    let found = budget(percent: 99) {
      save(&$0)
      $0.process.systemBytes = 0
    }
    #expect(found.wait == nil && found.writeRoomBytes == nil)
    #expect(found.affordsSnapshots && found.affordsLargeCheckpoints && !found.lacksReserve)
  }

  @Test(arguments: [true, false]) func `a full follower falls behind after a second, if it can be spared`(
    isSpared: Bool
  ) {
    var pressure = SavePressure()
    let full = budget(percent: 90, .follower, save)
    for now: Int64 in [0, 999, 1000] {
      #expect(!pressure.isBehind)
      pressure.tick(full, logEnd: 5, hasHeldInput: false, othersCanCommit: isSpared, now: now)
    }
    for hasHeldInput in [true, false] {
      #expect(pressure.isBehind == isSpared)
      pressure.tick(
        budget(percent: 90, .follower), logEnd: 9, hasHeldInput: hasHeldInput, othersCanCommit: true, now: 2000)
    }
    #expect(!pressure.isBehind)
  }

  @Test func `waits are added up by reason, and the doctor forgets them`() {
    var waits = WriterWaits()
    let steps: [(MemoryBudget.Reason?, Int64)] = [
      (.save, 0), (.writeRate, 300), (nil, 350), (.save, 900), (nil, 1000), (nil, 2000),
    ]
    for (reason, now) in steps { waits.note(reason, now: now) }
    #expect(waits.milliseconds == [.save: 400, .writeRate: 50])
    #expect(waits.finding(now: 3000) == "makes writers wait, since a save fills its memory")
    #expect(waits.finding(now: 3001) == nil)
  }
}
