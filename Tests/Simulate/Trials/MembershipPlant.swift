import TernMembership
import TernReplication
package import TernSimulation

/// A rule of discovery, elections, upkeep or the relay that is broken on purpose: a `MembershipTrial` must find each.
package enum MembershipPlant: String, CaseIterable, Sendable {
  case foundsInMinority = "founds-in-minority"
  case keepsSilentLeader = "keeps-silent-leader"
  case keepsAbsentVoters = "keeps-absent-voters"
  case readsBehindLeader = "reads-behind-leader"
  case showsUncommitted = "shows-uncommitted"
  case repeatsForwarded = "repeats-forwarded"

  /// The number of seeds to try. The rarest plant takes about 30.
  package var reach: UInt64 { 300 }
}

extension MembershipTrial {
  /// A mixture that leans to where the rule matters, with the rule broken, or kept; nil: the mixture of `seed`.
  package init(seed: UInt64, plant: MembershipPlant?, isKept: Bool = false) {
    self.init(seed: seed)
    var broken: DiscoverySetup = setup
    switch plant {
    case nil: return
    case .foundsInMinority: (broken.coordinatorPlants, setup.size, startsPartitioned, duration) = (.foundsInMinority, 1, true, 2000)
    case .keepsSilentLeader:
      (broken.coordinatorPlants, setup.size, setup.machines, period, events) = (.keepsSilentLeader, 3, 3, 1000, [.cut, .suspend])
    case .keepsAbsentVoters: (broken.coordinatorPlants, setup.size, period) = (.keepsAbsentVoters, 3, 400)
    case .readsBehindLeader: (broken.plants, setup.size, workload.period, workload.kinds) = (.readsBehindLeader, 3, 2, [.register])
    case .showsUncommitted:
      (broken.plants, setup.size, workload.period, workload.kinds) = (.showsUncommitted, 5, 2, [.counter])
      (period, events) = (200, [.split])
    case .repeatsForwarded: (broken.plants, setup.forwards, workload.period, workload.kinds) = (.repeatsForwarded, true, 5, [.counter])
    }
    if plant == .readsBehindLeader || plant == .showsUncommitted { (losesPackets, duration) = (true, 4000) }
    if !isKept { (setup.plants, setup.coordinatorPlants) = (broken.plants, broken.coordinatorPlants) }
  }
}
