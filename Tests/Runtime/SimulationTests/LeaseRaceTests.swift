import TernQuorum
import TestSupport
import Testing

@testable import TernSimulation

/// `OperationsTests` plays all races with the rules intact.
@Suite(.long) struct LeaseRaceTests {
  static let races: [(Plant, LeaseRace)] = [
    (.countsLeaseFromGrant, .lateGrant), (.outlivesLeadersLease, .electionWithoutLeader),
    (.grantOvertakesLog, .lateStream),
    (.commitSkipsHolders, .cutOffHolder), (.forgetsStandBy, .cutOffHolder), (.tellsStoredOffset, .cutOffHolder),
    (.holderIgnoresChanges, .pendingWrites), (.holderShowsUncommitted, .pendingWrites),
    (.overlooksRemovedKeys, .pendingWrites),
    (.closedLinkEndsLease, .halfClosedLink), (.leaderVotesAtOnce, .electionWithLeader),
    (.restartVotesAtOnce, .electionAfterRestart),
    (.handsOverWithoutRecall, .handover),
  ]

  private func violation(in race: LeaseRace, with plant: Plant, seed: UInt64) -> Trial.Violation? {
    let world = World(seed: seed)
    world.faults.diskLatency = 0...5
    do { try Operations(world, [plant]).run([race]) } catch { return error }
    return nil
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn), arguments: races)
  func `a race finds its planted bug`(plant: Plant, race: LeaseRace) {
    for seed: UInt64 in 1...60 {
      guard let found = Invariants.observe({ _ in }, during: { violation(in: race, with: plant, seed: seed) }) else {
        continue
      }
      #expect(race == .pendingWrites ? found.kind == .history : found.text.contains("holds a read lease"), "\(found)")
      return
    }
    Issue.record("\(plant) was not found")
  }
}
