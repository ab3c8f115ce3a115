import TernEngine
import TestSupport
import Testing

@testable import Tern

/// Calls that pass by the machines of reads and commits keep the same promises. See Tests/Simulation.md.
@Suite(.long, .timeLimit(.minutes(10))) struct ShortcutTests {
  private func keepsPromise(in race: ShortcutRaces.Race, seed: UInt64 = 1) async throws -> Bool {
    try await ShortcutRaces(seed: seed).keepsPromise(in: race)
  }

  private func races(finding plant: ShortcutPlants.Plant) -> [ShortcutRaces.Race] {
    switch plant {
    case .settlesUncommitted: [.uncommittedWrite(.get), .uncommittedWrite(.page)]
    case .settlesDespiteOpenOutcomes: [.unknownOutcome(.get)]
    case .ignoresClockMargin: [.leadersClockIsAhead(.get)]
    case .getHidesExpired: [.prolongedRecord(.get)]
    case .pageHidesExpired: [.prolongedRecord(.page)]
    case .startsDespiteOpenOutcomes: [.unknownOutcome(.closure)]
    case .endsBeforeCommit: [.uncommittedWrite(.closure)]
    case .joinsOpenQuestion: [.openQuestion]
    case .answersAnyCommand: [.commandAboutNode]
    case .leaderReturnsUncommitted: [.readOnIsolatedLeader]
    case .ignoresChangedCounter: [.changedCounter]
    case .keepsUndoneSkips: [.undoneSkip]
    case .choosesWithoutLease: [.unleasedID]
    case .sessionSkipsRenewal: [.sessionInUse]
    case .cacheIgnoresTags: [.invalidatedTag]
    case .lockTrustsOwnData: [.releasedLock]
    }
  }

  @Test(arguments: ShortcutRaces.Race.allCases, testSeeds(1...1))
  func `a shortcut keeps the promise of its call`(race: ShortcutRaces.Race, seed: UInt64) async throws {
    #expect(try await keepsPromise(in: race, seed: seed))
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn), arguments: ShortcutPlants.Plant.allCases)
  func `the test finds a planted bug in a shortcut`(plant: ShortcutPlants.Plant) async throws {
    for race in races(finding: plant) {
      let isKept = try await ShortcutPlants.$planted.withValue(plant) { try await keepsPromise(in: race) }
      #expect(!isKept, "\(race)")
    }
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn), arguments: OperationPlants.Plant.allCases)
  func `the test finds a planted bug in a single operation`(plant: OperationPlants.Plant) async throws {
    let race: ShortcutRaces.Race =
      switch plant {
      case .sharedReadShowsExpired: .expiredKey
      case .operationIgnoresGates: .fullMemory
      }
    let isKept = try await OperationPlants.$planted.withValue(plant) { try await keepsPromise(in: race) }
    #expect(!isKept)
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn))
  func `the test finds an update that trusts the newest snapshot`() async throws {
    let isKept = try await TransactionPlants.$planted.withValue(.ignoresOldValues) {
      try await keepsPromise(in: .outdatedValue)
    }
    #expect(!isKept)
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn))
  func `the test finds a record that a closure reads in place without a footprint`() async throws {
    let isKept = try await ReadPlants.$planted.withValue(.footprintLacksKeys) {
      try await keepsPromise(in: .uncommittedWrite(.closure))
    }
    #expect(!isKept)
  }
}
