internal import TernEngine
internal import TernNode
package import TernQuorum

/// One seed for an ordinary day of a `tern-join` cluster: one scenario that must need no operator, or call for one.
package struct OperationsTrial: Sendable {
  package enum Scenario: CaseIterable, Sendable {
    /// Machines are replaced by a platform that trusts the readiness probe.
    case deploy
    /// Instances are started one after the other, each when the one before is ready.
    case orderedStart
    case longCommands
    case slowLinks
    /// Processes crash while their machines go on running.
    case crashes
    /// Several voters get SIGTERM at once.
    case scaleDown
    /// The address of a dead voter goes to an instance of a new cluster.
    case reusedAddress
    /// The doctor's verdict is put to the test.
    case doctor
    /// The program takes most of the memory, while members save, sync, or wait for their disks.
    case scarceMemory
    /// A platform that trusts the plain probe discards directories while a voter is down.
    case deployWithoutVoter
    /// Users are removed while a member is away.
    case removedUsers
    /// Two of three voters get SIGTERM, and empty instances start later.
    case scaleToOne
    /// The leader dies during a full sync for which a voter has freed its data.
    case failedSync
    /// Followers lose their read leases for each reason, and get them back.
    case badHolders
    /// See `LeaseRace`.
    case leaseRaces
    /// A voter restarts with the directory of another cluster.
    case foreignDirectory
    /// A voter with acknowledged writes returns after the cluster was recovered without them.
    case recovery
    /// The data of one or two members are changed outside the log.
    case damagedData
  }

  package let seed: UInt64
  package var scenario: Scenario
  package var plants: QuorumPlants = []

  package init(seed: UInt64) {
    self.seed = seed
    // Recorded seeds depend on the rotation of the others.
    let periods: KeyValuePairs<Scenario, UInt64> = [
      .scarceMemory: 13, .badHolders: 14, .leaseRaces: 15, .foreignDirectory: 16, .recovery: 17, .damagedData: 18,
    ]
    let others: [Scenario] = Scenario.allCases.filter { !periods.map(\.key).contains($0) }
    scenario = periods.first { seed.isMultiple(of: $0.value) }?.key ?? others[Int(seed % UInt64(others.count))]
  }

  package func run(keepsTranscript: Bool = false) -> Trial.Report {
    var calm: FaultModel = .calm
    calm.diskLatency = 0...5
    let world: World = World(seed: seed, faults: calm)
    if !keepsTranscript { world.transcriptLinesMax = 0 }
    return Trial.Report.observingInvariants(in: world) {
      var report: Trial.Report = Trial.Report(seed: seed)
      do throws(Trial.Violation) { try play(Operations(world, plants)) } catch { report.violations.append(error) }
      report.take(world)
      return report
    }
  }

  private func play(_ operations: Operations) throws(Trial.Violation) {
    switch scenario {
    case .deploy: try operations.deploy()
    case .orderedStart: try operations.startInOrder()
    case .longCommands: try operations.runLongCommands()
    case .slowLinks: try operations.slowDownLinks()
    case .crashes: try operations.crashProcesses()
    case .scaleDown: try operations.scaleDown()
    case .reusedAddress: try operations.reuseAddress()
    case .failedSync: try operations.failFullSync()
    case .doctor: try operations.askDoctor()
    case .scarceMemory: try operations.runShortOfMemory()
    case .deployWithoutVoter: try operations.deployWithoutVoter()
    case .removedUsers: try operations.removeUsers()
    case .scaleToOne: try operations.scaleToOne()
    case .foreignDirectory: try operations.mountForeignDirectory()
    case .recovery: try operations.returnAfterRecovery()
    case .badHolders: try operations.troubleHolders()
    case .leaseRaces: try operations.run(operations.shuffled(LeaseRace.allCases))
    case .damagedData: try operations.damageData()
    }
  }
}

extension Trial.Violation: Error {}
