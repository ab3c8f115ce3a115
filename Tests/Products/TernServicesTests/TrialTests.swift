import Foundation
import ServiceTrials
import TestSupport
import Testing

/// Each module's guarantee, on clusters with random faults. `Tests/long.sh services` runs more seeds.
@Suite struct TrialTests {
  private static let seeds: [UInt64] = testSeeds(1...1)

  @Test(.long, arguments: ServiceTrial.allCases)
  func `a module keeps its promise, whatever happens`(trial: ServiceTrial) async {
    for seed in Self.seeds {
      let violations = await trial.run(seed)
      #expect(violations.isEmpty, "seed \(seed): \(violations.joined(separator: "\n"))")
    }
  }

  @Test(
    .enabled(if: ProcessInfo.processInfo.environment["TERN_SEEDS"] != nil, "run by Tests/long.sh seeds"),
    arguments: ServiceTrial.allCases)
  func `a trial finds the mistakes that are planted for it`(trial: ServiceTrial) async throws {
    var seeds: Set<UInt64> = []
    for plant in trial.plants { seeds.insert(try #require(await trial.find(plant, within: 30), "\(plant)").seed) }
    // Without the mistakes, the same seeds find nothing.
    for seed in seeds { #expect(await trial.run(seed).isEmpty, "seed \(seed)") }
  }
}
