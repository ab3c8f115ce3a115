/// Turns a node's changing situation in its cluster into a few log lines, without I/O.
///
/// Elections and restarts are routine, so a missing leader or voter is a warning only if it lasts.
package struct ClusterNarrator: Sendable {
  package enum Situation: Equatable, Sendable {
    /// - Parameters:
    ///   - leader: its address; nil for this node
    ///   - shortage: describes the members that are not working
    case working(leader: String?, shortage: String? = nil)
    case syncing(leader: String)
    case waiting(reason: String)
  }

  package enum Line: Equatable, Sendable {
    case info(String)
    case warning(String)
  }

  /// A lasting problem. Times are in milliseconds.
  private struct Outage {
    let since: Int64
    var isMentioned: Bool = false
    var warnedAt: Int64?

    /// - Parameter grace: the time until the first warning; nil: none is due
    mutating func lines(_ text: String, grace: Int64?, now: Int64) -> [Line] {
      guard now - since >= 2000 else { return [] }
      defer { isMentioned = true }
      guard let grace, now >= warnedAt.map({ $0 + 60_000 }) ?? since + grace else {
        return isMentioned ? [] : [.info(text)]
      }
      warnedAt = now
      return [.warning("\(text) (for \((now - since) / 1000) seconds)")]
    }
  }

  private static let electionMilliseconds: Int64 = 10_000
  /// The time that other instances get to start.
  private static let startMilliseconds: Int64 = 30_000

  /// false for a single node, and for a primary or replica without elections.
  private let isMember: Bool
  private var announcedLeader: String?
  private var leaderless: Outage?
  private var shortage: Outage?

  package init(isMember: Bool) {
    self.isMember = isMember
    announcedLeader = isMember ? nil : "this node"
  }

  /// - Parameter now: milliseconds of a monotonic clock
  package mutating func observe(_ situation: Situation, now: Int64) -> [Line] {
    switch situation {
    case .working(let leader, let shortage): return announce(leader ?? "this node") + note(shortage: shortage, now: now)
    case .syncing(let leader): return wait("Copying the data of \(leader)", grace: nil, now: now)
    case .waiting(let reason):
      let grace: Int64 = announcedLeader == nil ? Self.startMilliseconds : Self.electionMilliseconds
      return wait("Waiting for \(isMember ? "a leader" : "the primary"): \(reason)", grace: grace, now: now)
    }
  }

  private mutating func wait(_ text: String, grace: Int64?, now: Int64) -> [Line] {
    leaderless = leaderless ?? Outage(since: now)
    return leaderless?.lines(text, grace: grace, now: now) ?? []
  }

  private mutating func announce(_ leader: String) -> [Line] {
    let hasWaited: Bool = leaderless.take()?.isMentioned == true
    guard let former: String = exchange(&announcedLeader, with: leader) else {
      return [.info("Joined the cluster; the leader is \(leader)")]
    }
    let title: String = isMember ? "leader" : "primary"
    if former != leader { return [.info("The \(title) is now \(leader)")] }
    return hasWaited ? [.info("The \(title) is \(leader) again")] : []
  }

  private mutating func note(shortage text: String?, now: Int64) -> [Line] {
    guard let text else { return shortage.take()?.isMentioned == true ? [.info("All members are working")] : [] }
    shortage = shortage ?? Outage(since: now)
    return shortage?.lines(text, grace: Self.startMilliseconds, now: now) ?? []
  }
}
