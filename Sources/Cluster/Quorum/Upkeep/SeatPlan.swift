/// Decides the next change of the voters.
///
/// A replacement adds before it removes, so the copies never become fewer. The number of voters stays odd where it can,
/// since one more survives no more failures.
struct SeatPlan {
  struct Seat: Hashable {
    var name: MemberName
    var zone: String = ""
    /// It follows closely and vouches for its data.
    var isSound: Bool = true
    /// It is leaving, does not vote, or has been away for too long.
    var isUnwanted: Bool = false
    var isLeader: Bool = false
    /// It has said that it stops, and may have done so.
    var hasGivenNotice: Bool = false
  }

  /// In the order in which they became voters.
  var voters: [Seat]
  /// Those that could become voters now.
  var standbys: [Seat]
  var size: Int

  var next: QuorumMembership.Change? {
    let count: Int = voters.count
    let hasUnwanted: Bool = voters.contains(where: \.isUnwanted)
    if count > size { return removal }
    let grows: Bool = Self.grows(from: count, to: size, standbys: standbys.count)
    if let standby = standbys.min(by: { crowd($0.zone) < crowd($1.zone) }) {
      let spreads: Bool =
        count == size && voters.allSatisfy(\.isSound) && !standby.zone.isEmpty
        && voters.contains { crowd($0.zone) >= crowd(standby.zone) + 2 }
      if hasUnwanted || grows || spreads { return .add(standby.name) }
    }
    let isMajorityStaying: Bool = voters.count(where: \.hasGivenNotice) * 2 < count
    return hasUnwanted && isMajorityStaying && count.isMultiple(of: 2) && count > 2 ? removal : nil
  }

  /// The voter to remove while there still is a quorum, if those that stay are one short of it (rule 18).
  var vacancy: MemberName? {
    let leaving: [Seat] = voters.filter(\.hasGivenNotice)
    guard !voters.count.isMultiple(of: 2), leaving.count == voters.count / 2 + 1, !leaving.contains(where: \.isLeader),
      let seat: Seat = leaving.first(where: { !$0.isSound }) ?? leaving.first
    else { return nil }
    return voters.count { $0 != seat && $0.isSound } > voters.count / 2 ? seat.name : nil
  }

  static func grows(from count: Int, to size: Int, standbys: Int) -> Bool {
    count < size && standbys >= (count.isMultiple(of: 2) ? 1 : 2)
  }

  private func crowd(_ zone: String) -> Int { voters.count { $0.zone == zone && !$0.isUnwanted } }

  /// nil while the others could not elect a leader by themselves.
  private var removal: QuorumMembership.Change? {
    func urgency(_ seat: Seat) -> (Int, Int, Int) {
      ((seat.isUnwanted ? 2 : 0) + (seat.isSound ? 0 : 1), crowd(seat.zone), seat.isLeader ? 0 : 1)
    }
    guard let worst = voters.max(by: { urgency($0) < urgency($1) }) else { return nil }
    let rest: [Seat] = voters.filter { $0 != worst }
    return rest.count(where: \.isSound) > rest.count / 2 ? .remove(worst.name) : nil
  }
}
