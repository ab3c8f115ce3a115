package import TernWire

/// How far a member's data go: first whose leadership they are from, then how many bytes. The greatest position in a
/// set that meets every quorum includes every acknowledged write.
package struct QuorumPosition: Hashable, Sendable, Comparable {
  package var historyEpoch: UInt64
  package var offset: Int64

  package init(historyEpoch: UInt64, offset: Int64) {
    self.historyEpoch = historyEpoch
    self.offset = offset
  }

  package static func < (a: Self, b: Self) -> Bool { (a.historyEpoch, a.offset) < (b.historyEpoch, b.offset) }
}

/// A member's answer to `TERN FENCE`.
package struct FenceAnswer: Hashable, Sendable {
  package var position: QuorumPosition
  /// Whether the data certainly include everything that this member has acknowledged.
  package var isTrusted: Bool
  /// Counts the member's starts. `TERN PROMOTE` repeats it, and a member that has restarted since refuses.
  package var boots: UInt64
  /// The newest that this member knows. An election counts by the newest one that any answer reports.
  package var membership: QuorumMembership
  /// In all databases: on a first start, a member with data is preferred.
  package var keys: Int64
  /// The newest epoch that it has led since its start, and leads no longer. Leases that were granted to it are void.
  package var lastLed: UInt64?
  /// It is empty or has lost part of its files. Data that reach this position contain everything that it may have
  /// acknowledged.
  package var owed: QuorumPosition?
  /// `Lineage.cluster` of its data.
  package var cluster: String?
  /// It knows that this cluster has committed something, in any epoch. Earlier releases do not report that.
  package var knowsCommit: Bool = false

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

  // MARK: the reply

  /// `[history epoch, offset, trusted, boots, number of members, copies, keys, version of the members, their names,
  /// last led epoch or 0, owed epoch or 0, owed offset, cluster or an empty string, knows of a commit]`
  package var reply: RESPValue {
    .array([
      .integer(Int64(clamping: position.historyEpoch)), .integer(position.offset), .integer(isTrusted ? 1 : 0),
      .integer(Int64(clamping: boots)), .integer(Int64(membership.names.count)), .integer(Int64(membership.copies)),
      .integer(Int64(keys)),
      .bulkString(Array("\(membership.version)".utf8)),
      .bulkString(Array(membership.names.joined(separator: ",").utf8)),
      .integer(Int64(clamping: lastLed ?? 0)), .integer(Int64(clamping: owed?.historyEpoch ?? 0)),
      .integer(owed?.offset ?? 0),
      .bulkString(Array((cluster ?? "").utf8)), .integer(knowsCommit ? 1 : 0),
    ])
  }

  /// nil for anything that `write` does not produce. Later versions may append fields.
  package init?(_ value: RESPValue) {
    guard let fields = value.elements, fields.count >= 10 else { return nil }
    func number(_ index: Int) -> UInt64? { fields[index].integerValue.flatMap { UInt64(exactly: $0) } }
    guard let historyEpoch = number(0), let offset = number(1), let trusted = number(2), let boots = number(3),
      let count = number(4),
      let copies = number(5), let keys = number(6), let lastLed = number(9),
      let version = fields[7].text.flatMap({ QuorumMembership.Version($0) }), let names = fields[8].text,
      let membership = QuorumMembership(version: version, copies: Int(copies), list: names),
      membership.names.count == Int(count)
    else { return nil }
    self.init(
      position: .init(historyEpoch: historyEpoch, offset: Int64(offset)), isTrusted: trusted == 1, boots: boots,
      membership: membership,
      keys: Int64(keys), lastLed: lastLed == 0 ? nil : lastLed)
    guard fields.count >= 13, let owedEpoch = number(10), let owedOffset = number(11) else { return }
    if owedEpoch > 0 { owed = QuorumPosition(historyEpoch: owedEpoch, offset: Int64(owedOffset)) }
    cluster = fields[12].text.flatMap { $0.isEmpty ? nil : $0 }
    knowsCommit = fields.count > 13 && number(13) == 1
  }
}
