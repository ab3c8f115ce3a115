import TernWire

/// Decides whether an instance has started with the directory of another cluster (rule 22).
///
/// If the configured addresses belong to two clusters, each sees the other as foreign, and only one may stop. So an
/// instance compares the instances that have its data with those of each other cluster at its addresses.
///
/// A cluster that works with more than half of its configured size never stops, however many others appear.
struct Placement: Sendable {
  /// The instances that have the data of one cluster, and answer.
  struct Camp: Sendable {
    var cluster: String
    var addresses: [ServerAddress]
    /// The number of seats according to these data.
    var voters: Int
    /// One of the instances leads a quorum, or follows a leader.
    var isWorking: Bool
    /// One of the instances looks for its own cluster at the address of the instance that decides.
    var claimsAddress: Bool = false

    var count: Int { addresses.count }
  }

  enum Verdict: Sendable {
    case inPlace
    /// The instance takes no part until more addresses have answered.
    case undecided(String)
    /// The instance takes no part, and raises the alarm.
    case misplaced(Camp, alarm: String)
  }

  private(set) var verdict: Verdict = .inPlace
  /// The instance has led or followed since its start.
  private(set) var hasServed: Bool = false
  /// The instance has served in a cluster with more than half of its configured size. The verdict is then final.
  private(set) var isConfirmed: Bool = false

  var alarm: String? { if case .misplaced(_, let alarm) = verdict { alarm } else { nil } }

  /// Why the instance must neither lead, follow nor vote.
  var objection: String? {
    switch verdict {
    case .inPlace: nil
    case .undecided(let reason): reason
    case .misplaced: "this instance has the data of another cluster"
    }
  }

  /// - Parameters:
  ///   - size: the configured number of voters
  ///   - isSettled: each address has been tried
  ///   - loading: an instance that has data, but cannot say yet of which cluster
  mutating func review(own: Camp, others: [Camp], size: Int, isSettled: Bool, loading: ServerAddress?) {
    let hasQuorum: Bool = own.count * 2 > size
    if own.isWorking, objection == nil {
      hasServed = true
      isConfirmed = isConfirmed || hasQuorum
    }
    guard !isConfirmed, own.count == 1 || !hasQuorum else {
      verdict = .inPlace
      return
    }
    var rivals: [Camp] = others
    // Remember the stronger cluster while it is down. Otherwise an instance that can elect itself would take writes
    // whenever that cluster restarts.
    if case .misplaced(let former, _) = verdict, own.count * 2 > own.voters { rivals.append(former) }
    let stronger: Camp? = rivals.first { isStronger($0, than: own, hasQuorum: hasQuorum) }
    if let stronger, alarm != nil || isSettled && loading == nil {
      verdict = .misplaced(stronger, alarm: alarm ?? Self.describe(own, beside: stronger))
    } else if let stronger {
      verdict = .undecided("\(Self.list(stronger)) may be this instance's cluster, and has other data")
    } else if let loading, own.voters == 1, !hasQuorum, !hasServed {
      verdict = .undecided("\(loading) is loading data, which may be those of another cluster")
    } else {
      verdict = .inPlace
    }
  }

  private func isStronger(_ other: Camp, than own: Camp, hasQuorum: Bool) -> Bool {
    if hasServed { return other.isWorking && other.count > own.count }
    if other.count != own.count { return other.count > own.count }
    // A cluster of size 1 is complete, and the other address may simply have been reused.
    if hasQuorum { return other.isWorking && other.claimsAddress }
    return other.voters > own.voters || other.voters == own.voters && other.isWorking
  }

  private static func describe(_ own: Camp, beside other: Camp) -> String {
    "this instance has the data of another cluster (\(own.cluster)), so it takes no part. Its peers at \(list(other)) "
      + "belong to \(other.cluster). Restart it with the right directory or an empty one, or send TERN DISCARD, which "
      + "sets its data aside and joins the others. If its data are the right ones, stop the others and restart it"
  }

  private static func list(_ camp: Camp) -> String {
    camp.addresses.prefix(4).map(\.description).joined(separator: ", ")
  }
}
