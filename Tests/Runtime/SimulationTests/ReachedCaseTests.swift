import SimulationTrials
import TernQuorum
import TestSupport
import Testing

@Suite(.long, .enabled(if: QuorumPlants.areCompiledIn)) struct ReachedCaseTests {
  enum Door: CoveredCase { case opens, closes }
  enum Lamp: CoveredCase { case lights }

  @Test func `a case counts once for each seed, and one that no seed reaches is listed`() {
    var cases = ReachedCases()
    for steps in [[Door.opens, .closes, .opens], [.opens]] { cases.count { for step in steps { reach(step) } } }
    #expect(
      cases.lines(of: [Door.self, Lamp.self])
        == ["Door.opens: 2", "Door.closes: 1", "Lamp.lights: 0"].map { "ReachedCaseTests." + $0 })
  }
}
