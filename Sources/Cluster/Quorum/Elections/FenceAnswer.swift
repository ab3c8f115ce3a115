package import TernWire

/// How far a member's data reach. Positions are ordered by history epoch, and then by offset. If a set of members
/// overlaps every quorum, the greatest position in the set includes every acknowledged write.
package struct QuorumPosition: Hashable, Sendable, Comparable {
  /// The epoch of the latest leader whose log entries are in the data; 0 if the data have never had a leader.
  package var historyEpoch: UInt64
  /// The end of the member's log, in bytes.
  package var offset: Int64

  package init(historyEpoch: UInt64, offset: Int64) {
    self.historyEpoch = historyEpoch
    self.offset = offset
  }

  package static func < (a: Self, b: Self) -> Bool { (a.historyEpoch, a.offset) < (b.historyEpoch, b.offset) }
}

/// A member's answer to a fence (`TERN FENCE`), which is the request to promise a new epoch and to stop leading or
/// following. The answer describes the member's data, so that `Election` can choose the next leader.
package struct FenceAnswer: Hashable, Sendable {
  package var position: QuorumPosition
  /// Whether the member's data certainly include everything that the member has acknowledged (rule 6).
  package var isTrusted: Bool
  /// The number of times that the member has started. `TERN PROMOTE` repeats this number, so that a member which has
  /// restarted since its answer can refuse the promotion.
  package var boots: UInt64
  /// The newest membership that the member knows. An election uses the newest membership that any answer reports.
  package var membership: QuorumMembership
  /// The number of keys in all of the member's databases. On a first start, a member with keys is preferred.
  package var keys: Int64
  /// The newest epoch that the member has led since its process started, and no longer leads. The leases that followers
  /// granted to the member in that epoch are void.
  package var lastLed: UInt64?
  /// The position that the member's files may have reached, if the member is empty or has lost part of its files (rule
  /// 12). Data that reach this position contain everything that the member may have acknowledged.
  package var owed: QuorumPosition?
  /// The identity of the cluster to which the member's data belong (`Lineage.cluster`); nil if the data have none.
  package var cluster: String?
  /// Whether the member knows that its cluster has committed something, in any epoch.
  package var knowsCommit: Bool = false
  /// In a group that sentinels watch: the member's id, since addresses can be exchanged.
  package var member: MemberName?
  /// In such a group: the newest winner of an election that has counted this member's answer (rule 28).
  package var latestWinner: EpochWinner?
  /// In such a group: the newest members that are stored with the promise. They survive a crash that shortens the log.
  package var roster: QuorumMembership?

  package init(
    position: QuorumPosition, isTrusted: Bool, boots: UInt64, membership: QuorumMembership, keys: Int64 = 0,
    lastLed: UInt64? = nil
  ) {
    self.position = position
    self.isTrusted = isTrusted
    self.boots = boots
    self.membership = membership
    self.keys = keys
    self.lastLed = lastLed
  }

  // MARK: wire format

  /// The answer as a RESP array with these elements:
  ///
  /// `[history epoch, offset, trusted, boots, number of members, copies, keys, version of the members, their names,
  /// last led epoch or 0, owed epoch or 0, owed offset, cluster or an empty string, knows of a commit, member id,
  /// latest winner, roster]`. Each of the last three may be an empty string.
  package var reply: RESPValue {
    func number(_ value: UInt64?) -> RESPValue { .integer(Int64(clamping: value ?? 0)) }
    func flag(_ isSet: Bool) -> RESPValue { .integer(isSet ? 1 : 0) }
    func text(_ value: String?) -> RESPValue { .bulkString(Array((value ?? "").utf8)) }
    var fields: [RESPValue] = [
      number(position.historyEpoch), .integer(position.offset), flag(isTrusted), number(boots),
    ]
    fields += [.integer(Int64(membership.names.count)), .integer(Int64(membership.copies)), .integer(keys)]
    fields += [text("\(membership.version)"), text(membership.list), number(lastLed)]
    fields += [number(owed?.historyEpoch), .integer(owed?.offset ?? 0), text(cluster), flag(knowsCommit)]
    fields += [text(member), text(latestWinner?.description), text(roster?.text)]
    return .array(fields)
  }

  /// The command that promotes the member which has given this answer.
  package func promotionOrder(epoch: UInt64) -> [String] {
    ["TERN", "PROMOTE", "\(epoch)", "\(position.historyEpoch)", "\(position.offset)", "\(boots)"]
  }

  /// Parses an answer in the format of `reply`, or returns nil if the value is malformed. The fields after the tenth
  /// may be missing, and extra fields are ignored, because later releases may append fields.
  package init?(_ value: RESPValue) {
    guard let fields = value.elements, fields.count >= 10 else { return nil }
    func number(_ index: Int) -> UInt64? { fields[index].integerValue.flatMap { UInt64(exactly: $0) } }
    guard let historyEpoch = number(0), let offset = number(1), let trusted = number(2), let boots = number(3),
      let count = number(4), let copies = number(5), let keys = number(6), let lastLed = number(9)
    else { return nil }
    guard let version = fields[7].text.flatMap({ QuorumMembership.Version($0) }), let names = fields[8].text else {
      return nil
    }
    let member: MemberName? = fields.count >= 17 ? fields[14].text.flatMap { MemberNames.isID($0) ? $0 : nil } : nil
    // A node that has just joined a watched group knows no members yet.
    let nobody: QuorumMembership? = member != nil && names.isEmpty ? QuorumMembership(version: version, sets: []) : nil
    guard let membership = nobody ?? QuorumMembership(version: version, copies: Int(copies), list: names),
      membership.names.count == Int(count)
    else { return nil }
    self.init(
      position: .init(historyEpoch: historyEpoch, offset: Int64(offset)), isTrusted: trusted == 1, boots: boots,
      membership: membership, keys: Int64(keys), lastLed: lastLed == 0 ? nil : lastLed)
    guard fields.count >= 13 else { return }
    guard let owedEpoch = number(10), let owedOffset = number(11) else { return }
    if owedEpoch > 0 { owed = QuorumPosition(historyEpoch: owedEpoch, offset: Int64(owedOffset)) }
    cluster = fields[12].text.flatMap { $0.isEmpty ? nil : $0 }
    knowsCommit = fields.count > 13 && number(13) == 1
    guard let member else { return }
    self.member = member
    latestWinner = fields[15].text.flatMap { EpochWinner($0) }
    roster = fields[16].text.flatMap { QuorumMembership(text: $0) }
  }
}
