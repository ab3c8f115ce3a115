import Testing

@testable import TernNode

@Suite struct CheckpointPaceTests {
  /// One tick after a checkpoint. The sizes are in megabytes.
  private func pace(logged: Int64, allocated: Int, retired: Int) -> (CheckpointPace, CheckpointPace.Sample) {
    var pace = CheckpointPace()
    pace.note(.init(time: 0), hasCheckpoint: false)
    pace.didTake()
    let sample = CheckpointPace.Sample(
      time: 100, logEnd: logged << 20 + 1, usedBytes: allocated << 20, retiredBytes: retired << 20)
    pace.note(sample, hasCheckpoint: true)
    return (pace, sample)
  }

  @Test(arguments: [0, 200]) func `after a flush or large new values, the next one is due at once`(written: Int) {
    let (pace, _) = pace(logged: Int64(written), allocated: written, retired: 200)
    #expect(pace.isDue && pace.isAffordable)
  }

  @Test(arguments: [(0, 0, false), (10_000, 5, false), (20_000, 0, true), (0, 12, true)])
  func `large copies postpone the next one, by time or by log`(milliseconds: Int64, logged: Int64, isAffordable: Bool) {
    var (pace, sample) = pace(logged: 0, allocated: 200, retired: 200)
    sample.time += milliseconds
    sample.logEnd += logged << 20
    pace.note(sample, hasCheckpoint: true)
    #expect(pace.isAffordable == isAffordable)
  }

  @Test(arguments: [(5, 8, true), (5, 40, false), (41, 40, true)])
  func `within a second, large copies need as much log before the next one is due`(
    logged: Int, copied: Int, isDue: Bool
  ) {
    #expect(pace(logged: Int64(logged), allocated: logged + copied, retired: copied).0.isDue == isDue)
  }

  @Test(arguments: [
    (200, 200, 70, false), (20, 0, 80, true), (0, 20, 80, true), (10, 10, 99, false), (1100, 0, 10, true),
  ])
  func `they may hold much memory only while there is room`(logged: Int64, retired: Int, percent: Int, isTooMuch: Bool)
  {
    let (pace, _) = pace(logged: logged, allocated: 0, retired: retired)
    #expect(pace.holdsTooMuch(from: 0, isMemoryShort: percent > 75) == isTooMuch)
  }
}
