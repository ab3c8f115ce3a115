/// An epoch, and the member that was chosen to lead it. The promotion may still have failed.
package struct EpochWinner: Hashable, Sendable, CustomStringConvertible {
  package var epoch: UInt64
  package var member: MemberName

  package init(epoch: UInt64, member: MemberName) {
    self.epoch = epoch
    self.member = member
  }

  /// `<epoch>:<member id>`
  package var description: String { "\(epoch):\(member)" }

  /// Returns nil for anything but a `description`.
  package init?(_ text: some StringProtocol) {
    let parts: [String] = text.split(separator: ":", omittingEmptySubsequences: false).map { String($0) }
    guard parts.count == 2, let epoch: UInt64 = Int64(parts[0]).flatMap({ UInt64(exactly: $0) }) else { return nil }
    guard MemberNames.isID(parts[1]) else { return nil }
    self.init(epoch: epoch, member: parts[1])
  }

  func orLater(_ other: EpochWinner) -> EpochWinner { other.epoch > epoch ? other : self }
}

/// What a sentinel remembers about the elections of a group. A majority of the sentinels stores it before each
/// promotion (rule 28 of Sources/Cluster/QuorumRules.md).
package struct ElectionRecord: Hashable, Sendable, CustomStringConvertible {
  /// The newest epoch that has a winner.
  package var latest: EpochWinner
  /// The newest epoch whose primary may have acknowledged writes without the earlier members. A log from before this
  /// epoch proves nothing about those writes.
  package var floor: EpochWinner

  package init(latest: EpochWinner, floor: EpochWinner) {
    self.latest = latest
    self.floor = floor
  }

  /// A record that lets no earlier log win. The primary is then free to choose any members.
  package init(beginningWith winner: EpochWinner) { self.init(latest: winner, floor: winner) }

  package func merged(with other: ElectionRecord) -> ElectionRecord {
    ElectionRecord(latest: latest.orLater(other.latest), floor: floor.orLater(other.floor))
  }

  /// `<latest>,<floor>`
  package var description: String { "\(latest),\(floor)" }

  /// Returns nil for anything but a `description`.
  package init?(_ text: String) {
    let parts: [Substring] = text.split(separator: ",", omittingEmptySubsequences: false)
    guard parts.count == 2, let latest = EpochWinner(parts[0]), let floor = EpochWinner(parts[1]) else { return nil }
    guard floor.epoch <= latest.epoch else { return nil }
    self.init(latest: latest, floor: floor)
  }
}
