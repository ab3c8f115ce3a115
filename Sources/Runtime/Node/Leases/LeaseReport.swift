package import TernReplication

/// The texts with which INFO, the metrics and the doctor describe the state of a follower's read lease.
package enum LeaseReport {
  package static let infoField: String = "tern_read_lease"
  /// All values that the INFO field `tern_read_lease` can have.
  package static let names: [String] = LeaseStanding.allCases.map(name)

  package static func name(of standing: LeaseStanding) -> String {
    switch standing {
    case .held: "held"
    case .unasked: "unasked"
    case .disabled: "disabled"
    case .unsteadyLeader: "unsteady_leader"
    case .unawaitedWrites: "unawaited_writes"
    case .distant: "distant"
    case .slow: "slow"
    case .silent: "silent"
    case .silentStandBy: "silent_stand_by"
    }
  }

  /// The doctor's explanation of why a follower has no read lease, as a sentence without its subject. nil if there is
  /// nothing to report: the lease is held, unwanted, or only missing briefly.
  static func finding(about standing: LeaseStanding) -> String? {
    let cause: String? =
      switch standing {
      case .held, .unasked, .disabled, .unsteadyLeader: nil
      case .unawaitedWrites: "some writes return before their commit. Avoid synchronous writes and the durability async"
      case .distant: "it is too far from the leader, or its processor is busy"
      case .slow: "it has delayed writes. Check its processor limit"
      case .silent: "it was silent while writes waited for it"
      case .silentStandBy: "a stand-by was silent while writes waited for it"
      }
    return cause.map { "has no read lease, and asks the leader for each read, since \($0)" }
  }
}
