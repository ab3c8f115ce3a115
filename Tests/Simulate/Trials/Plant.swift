package import TernQuorum
package import TernSimulation

extension Plant {
  /// For the command line and the article: `skips-fence`.
  package var name: String { "\(self)".map { $0.isUppercase ? "-" + $0.lowercased() : String($0) }.joined() }

  /// Whether it breaks a rule of discovery, elections, upkeep or the relay, which only a `MembershipTrial` or an
  /// `OperationsTrial` can find.
  package var needsDiscovery: Bool { rawValue >= Plant.foundsInMinority.rawValue && !needsWatchedGroup }

  /// Whether it breaks a rule of Redis's layout, which only a `Trial` with plain configuration files can find.
  package var needsWatchedGroup: Bool { rawValue >= Plant.goesOnAloneUnasked.rawValue }

  /// The scenario of an `OperationsTrial` that finds it; nil for the bugs of other trials.
  package var scenario: OperationsTrial.Scenario? {
    switch self {
    case .forgetsFreedData: .failedSync
    case .isReadyWhileWaiting: .deploy
    case .deposesBusyLeader: .longCommands
    case .ignoresDelays: .slowLinks
    case .joinsUnnamed: .reusedAddress
    case .countsDefectiveVoters: .doctor
    case .ignoresFullFollowers: .scarceMemory
    case .isReadyWhileEmpty: .deployWithoutVoter
    case .trustsStaleUsers: .removedUsers
    case .ignoresRivals: .foreignDirectory
    case .trustsRecovery: .recovery
    case .countsLeaseFromGrant, .outlivesLeadersLease, .grantOvertakesLog, .commitSkipsHolders, .forgetsStandBy,
      .tellsStoredOffset,
      .holderIgnoresChanges, .holderShowsUncommitted, .overlooksRemovedKeys, .closedLinkEndsLease, .leaderVotesAtOnce,
      .restartVotesAtOnce,
      .handsOverWithoutRecall:
      .leaseRaces
    default: nil
    }
  }

  /// The average number of seeds needed to find the bug, rounded up generously, since it changes with the protocol.
  /// Nil: whole clusters find it less often, or never.
  package var seedsToFind: UInt64? {
    switch self {
    case .forgetsPromise, .answersBeforeDisk, .isReadyWhileEmpty, .trustsStaleUsers: 2
    case .resumesLeadership, .skipsFence, .servesWithoutLease, .promotesRestarted, .acknowledgesUnsynced: 4
    case .acknowledgesBeforeQuorum, .answersWithinLease, .claimsRelease: 6
    case .forgetsFreedData, .trustsRecovery: 3
    case .ignoresRivals: 1
    case .choosesFromMinority, .servesWithoutLeading, .cutsCommitted: 12
    case .releasesAtTimeout, .answersReadsAtOnce: 25
    case .forgetsDistrust, .trustsRepaired, .ignoresLostDisks: nil
    case .keepsHeldReplies, .choosesByOffset, .countsObservers, .countsByOldMembership, .countsLeaseFromAnswer,
      .trustsAmnesiac,
      .trustsBlank, .choosesUntrusted, .raisesHistoryEarly, .regainsTrustEarly:
      nil
    case .followsLower, .commitsBeforeMarker, .keepsProgress, .followsUnfenced, .continuesForked: nil
    case .foundsInMinority, .keepsSilentLeader, .keepsAbsentVoters, .readsBehindLeader, .showsUncommitted,
      .repeatsForwarded:
      30
    case .deposesBusyLeader, .ignoresDelays, .joinsUnnamed: 3
    case .countsLeaseFromGrant, .outlivesLeadersLease, .grantOvertakesLog, .commitSkipsHolders, .forgetsStandBy,
      .tellsStoredOffset,
      .holderIgnoresChanges, .holderShowsUncommitted, .overlooksRemovedKeys, .closedLinkEndsLease, .leaderVotesAtOnce,
      .restartVotesAtOnce,
      .handsOverWithoutRecall:
      self == .outlivesLeadersLease ? 8 : 2
    case .resumesWithMembers: 2
    case .goesOnAloneUnasked, .oneAnswerSuffices: 12
    case .forgetsAloneEpoch, .ignoresFloor, .anyPrimarySuffices, .changesInOneStep, .trustsForgetfulSentinels,
      .commitsWithoutPrimary:
      nil
    case .settlesTail: 6
    case .ignoresFullFollowers: 1
    case .isReadyWhileWaiting, .countsDefectiveVoters: 15
    }
  }

  /// The number of seeds to try. The chance that all of them miss the bug is one in twenty thousand.
  package var reach: UInt64? { seedsToFind.map { $0 * 10 } }
}

extension Trial {
  /// A mixture that leans to where the rule matters, with the rule broken, or kept; nil: the mixture of `seed`.
  package init(seed: UInt64, plant: Plant?, isKept: Bool = false) {
    if plant?.needsWatchedGroup == true { self.init(watchedSeed: seed) } else { self.init(seed: seed) }
    guard let plant else { return }
    if !isKept { setup.plants = [plant] }
    untidiness = []
    setup.members = 3
    setup.sentinels = 3
    setup.observers = 0
    setup.spares = 0
    faults.memberOrderPeriod = 0
    faults.diskFailureShare = 0
    faults.failingDiskPeriod = 0
    faults.garbageShare = 0
    faults.rotShare = 0
    faults.halfResetPeriod = 0
    faults.firewallPeriod = 0
    faults.silentEndShare = 0
    faults.proxyShare = 0
    faults.resendShare = 0
    faults.ambushShare = 0
    faults.lostMajorityPeriod = 0
    faults.checkPeriod = 0
    (setup.electsEarly, setup.forwards, workload.usesAnyMember) = (false, false, plant == .servesWithoutLeading)
    clients = 3
    workload.readers = 0
    lean(to: plant)
  }

  private mutating func lean(to plant: Plant) {
    switch plant {
    case .trustsAmnesiac, .choosesUntrusted, .resumesLeadership, .regainsTrustEarly, .promotesRestarted,
      .forgetsPromise:
      setup.storage = .snapshots
      faults.crashPeriod = 500
      faults.restartDelay = 30...400
      faults.failoverPeriod = 900
      faults.strayOrderPeriod = 150
      faults.partitionPeriod = 900
      faults.healDelay = 300...1_500
    case .answersBeforeDisk:
      setup.storage = .always
      faults.crashPeriod = 500
      faults.restartDelay = 30...300
      faults.failoverPeriod = 600
      faults.slowDiskPeriod = 500
      faults.strayOrderPeriod = 100
    case .trustsBlank, .followsUnfenced, .forgetsDistrust:
      setup.storage = plant == .trustsBlank ? .snapshots : .always
      faults.crashPeriod = 500
      faults.wipeShare = 0.5
      faults.restartDelay = 30...400
      faults.partitionPeriod = 1_200
      faults.failoverPeriod = 900
      faults.strayOrderPeriod = 100
    case .trustsRepaired:
      setup.storage = .always
      faults.crashPeriod = 400
      faults.rotShare = 1
      faults.powerLossShare = 0
      faults.wipeShare = 0
      faults.restartDelay = 30...400
      faults.partitionPeriod = 700
      faults.healDelay = 500...2_500
    case .ignoresLostDisks:
      setup.storage = .always
      faults.lostMajorityPeriod = 700
      faults.wipeShare = 0
      faults.crashPeriod = 0
      faults.shutdownPeriod = 0
    case .acknowledgesUnsynced:
      setup.storage = .always
      faults.blackoutPeriod = 1_500
      faults.powerLossShare = 1
    case .countsObservers:
      setup.observers = 1
      faults.partitionPeriod = 1_000
      faults.crashPeriod = 1_500
    case .releasesAtTimeout, .keepsHeldReplies, .answersReadsAtOnce, .choosesByOffset, .continuesForked:
      setup.timeout = 300
      setup.downAfter = 600
      workload.period = 15
      workload.keysPerKind = 1
      faults.latency = 0...10
      faults.partitionPeriod = 900
      faults.healDelay = 1_000...3_000
      faults.failoverPeriod = 1_000
      if plant == .answersReadsAtOnce { workload.kinds = [.set, .list] }
    case .servesWithoutLease, .answersWithinLease, .countsLeaseFromAnswer, .servesWithoutLeading, .claimsRelease:
      setup.lease = plant == .servesWithoutLease ? 80 : 900
      setup.downAfter = 100
      clients = 5
      workload.readers = 3
      workload.period = 5
      workload.readShare = 0.2
      workload.keysPerKind = 1
      workload.kinds = [.register, .counter]
      faults.latency = 0...3
      faults.diskLatency = 0...2
      faults.slowDiskPeriod = 0
      faults.crashPeriod = 0
      faults.sleepPeriod = 700
      faults.sleepLength = 300...1_500
      faults.partitionPeriod = 900
      faults.healDelay = 800...2_000
    case .countsByOldMembership:
      setup.spares = 2
      faults.memberOrderPeriod = 500
      faults.partitionPeriod = 900
      faults.healDelay = 500...2_500
      faults.failoverPeriod = 1_500
      faults.crashPeriod = 0
    case .skipsFence, .followsLower, .raisesHistoryEarly, .commitsBeforeMarker, .keepsProgress, .choosesFromMinority,
      .acknowledgesBeforeQuorum, .settlesTail:
      faults.partitionPeriod = 700
      faults.healDelay = 200...2_000
      faults.failoverPeriod = 600
      faults.crashPeriod = 1_500
      faults.restartDelay = 50...600
      faults.slowLinkPeriod = 400
      faults.strayOrderPeriod = 100
    case .goesOnAloneUnasked, .forgetsAloneEpoch, .ignoresFloor, .anyPrimarySuffices, .changesInOneStep,
      .oneAnswerSuffices, .resumesWithMembers, .trustsForgetfulSentinels, .commitsWithoutPrimary:
      setup.storage = .always
      setup.downAfter = 250
      faults.wipeShare = 0
      faults.crashPeriod = 500
      faults.restartDelay = 300...3_000
      faults.partitionPeriod = 700
      faults.healDelay = 500...2_500
      faults.slowLinkPeriod = 400
    case .cutsCommitted: faults.partitionPeriod = 800
    // The others need discovery.
    default: break
    }
  }
}

extension MembershipTrial {
  /// A mixture that leans to where the rule matters, with the rule broken, or kept; nil: the mixture of `seed`.
  package init(seed: UInt64, plant: Plant?, isKept: Bool = false) {
    self.init(seed: seed)
    guard let plant else { return }
    if !isKept { setup.plants = [plant] }
    (untidiness, setup.timeout) = ([], DiscoverySetup().timeout)
    setup.nonvoters = 0
    setup.leaseless = Set(0..<setup.machines)
    hasMemoryPressure = false
    switch plant {
    case .foundsInMinority: (setup.size, startsPartitioned, duration) = (1, true, 2000)
    case .keepsSilentLeader: (setup.size, setup.machines, period, events) = (3, 3, 1000, [.cut, .suspend])
    case .keepsAbsentVoters: (setup.size, period) = (3, 400)
    case .readsBehindLeader: (setup.size, workload.period, workload.kinds) = (3, 2, [.register])
    case .showsUncommitted:
      (setup.size, workload.period, workload.kinds, period, events) = (5, 2, [.counter], 200, [.split])
    case .repeatsForwarded: (setup.forwards, workload.period, workload.kinds) = (true, 5, [.counter])
    default: break
    }
    if plant == .readsBehindLeader || plant == .showsUncommitted { (losesPackets, duration) = (true, 4000) }
  }
}
