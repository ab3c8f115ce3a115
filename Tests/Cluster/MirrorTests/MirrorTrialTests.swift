import MirrorTrials
import TestSupport
import Testing

/// `tern-simulate --mirror` runs many seeds, and shows the transcript of one with `--seed`.
@Suite struct MirrorTrialTests {
  @Test(
    .long,
    arguments: Array(1...20) + [
      33, 900_233, 7_000_093, 7_000_534, 7_400_659, 709_739_851, 709_741_474, 709_741_869, 1_087_824_192, 1_858_122_020,
    ] as [UInt64])
  func `clients move to a faulty cluster and back without losing a write`(seed: UInt64) {
    #expect(MirrorTrial.run(seed: seed).violation == nil)
  }

  @Test func `a seed repeats its run`() { #expect(MirrorTrial.run(seed: 6) == MirrorTrial.run(seed: 6)) }
}
