import TernWire

/// Detects that instances which are about to form a cluster have different data of their own (rule 13). The lengths of
/// unrelated logs say nothing about which data matter, so only an operator can choose.
///
/// A *holder* is an instance with data that no other instance has copied. It has either run as a single node, or is
/// still the only voter of a cluster that it has founded with `tern-size 1`.
struct RivalFounders: Sendable {
  struct Holder: Sendable {
    let name: MemberName
    let address: ServerAddress
    let keyCount: Int64
    /// `Outlook.outsideDigest`
    private let digest: UInt64?
    /// The identity of the holder's cluster of one.
    private let history: String?

    /// Returns nil unless the instance is a holder.
    init?(_ status: PeerStatus, at address: ServerAddress) {
      let hasOutsideData: Bool = status.state.isBlank && status.outlook.outsideDigest != nil
      guard status.instance.votes, hasOutsideData || status.isGrowingFromOne else { return nil }
      name = status.state.name
      self.address = address
      keyCount = status.state.report.keys
      digest = status.outlook.outsideDigest
      history = status.state.report.cluster
    }

    fileprivate func differs(from other: Holder) -> Bool {
      let hasSameKeys: Bool = digest != nil && digest == other.digest
      let hasSameHistory: Bool = history != nil && history == other.history
      return !hasSameKeys && !hasSameHistory
    }

    fileprivate var text: String { "\(address) (\(keyCount) \(keyCount == 1 ? "key" : "keys"))" }
  }

  private static let namedHoldersMax: Int = 8

  private var own: Holder?
  /// Includes holders with keys that have stopped answering. Otherwise a reboot of one machine would make the choice.
  private var others: [Holder] = []

  /// Why this instance must neither lead, follow nor vote; nil if all holders agree.
  private(set) var objection: String?

  /// - Parameters:
  ///   - own: This instance, if it is a holder.
  ///   - peers: The other instances that answer.
  mutating func review(own: Holder?, peers: [(status: PeerStatus, address: ServerAddress)]) {
    self.own = own
    others.removeAll { holder in
      holder.keyCount == 0 || peers.contains { $0.address == holder.address || $0.status.state.name == holder.name }
    }
    for peer in peers where !others.contains(where: { $0.name == peer.status.state.name }) {
      if let holder: Holder = Holder(peer.status, at: peer.address) { others.append(holder) }
    }
    let all: [Holder] = ((own.map { [$0] } ?? []) + others).sorted { $0.address.description < $1.address.description }
    let withKeys: [Holder] = all.filter { $0.keyCount > 0 }
    objection =
      if Self.includesRivals(withKeys) {
        Self.describe(withKeys)
      } else if Self.includesRivals(all) {
        "an instance without data has yet to give up its cluster of one"
      } else {
        nil
      }
  }

  /// Set while an operator must decide about this instance's data.
  var alarm: String? {
    guard let own, own.keyCount > 0 else { return nil }
    guard others.contains(where: { $0.keyCount > 0 && $0.differs(from: own) }) else { return nil }
    return "this instance has data of its own, and another founder has different data. TERN DOCTOR says how to choose"
  }

  /// Whether this instance gives up its cluster of one unasked, because that has no data. If all holders are empty, the
  /// holder with the first name keeps its cluster.
  var mustYield: Bool {
    guard let own, own.keyCount == 0 else { return false }
    return others.contains { $0.differs(from: own) && ($0.keyCount > 0 || $0.name < own.name) }
  }

  private static func includesRivals(_ holders: [Holder]) -> Bool {
    holders.contains { holder in holders.contains { $0.name != holder.name && $0.differs(from: holder) } }
  }

  private static func describe(_ holders: [Holder]) -> String {
    let list: String = holders.prefix(namedHoldersMax).map(\.text).joined(separator: ", ")
    return "several instances have different data of their own: \(list). Choose the instance whose data the cluster "
      + "keeps, and send TERN DISCARD to each of the others, which sets their files aside"
  }
}

extension PeerStatus {
  /// The instance is the only voter of its cluster, and is configured for more voters. That also describes the survivor
  /// of a recovery, which does not count because an operator has already chosen its data.
  var isGrowingFromOne: Bool {
    let isOnlyVoter: Bool = state.voters == [state.name] && state.report.membership.copies == 1
    let wasRecovered: Bool = state.report.position.historyEpoch >= Lineage.recoveryEpochs
    return !state.isBlank && isOnlyVoter && instance.size > 1 && !wasRecovered
  }

  /// The instance shares no data with another instance yet.
  var isUnattached: Bool { state.isBlank || isGrowingFromOne }
}
