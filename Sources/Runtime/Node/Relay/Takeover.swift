/// Decides whether a leader hands its role to a follower whose program reads newer versions of records. The handover
/// keeps commands on the leader from meeting records that they cannot read.
///
/// The follower must read every version that the leader reads, and at least one newer version. The role therefore never
/// passes back and forth between two members.
struct Takeover {
  private enum Phase {
    /// No handover has begun yet. `ticks` counts the ticks since the follower reported its versions.
    case wanted(ticks: Int)
    case begun
    /// A handover was attempted and is over. It is not repeated, since each attempt may interrupt the cluster.
    case ended
  }

  /// For how many ticks the leader holds back the follower's calls while the handover cannot begin. A follower that has
  /// just joined needs a moment before it can be chosen as the leader.
  private static let holdTicksMax: Int = 10

  private let member: String
  private let versions: [String: Int]
  private var phase: Phase = .wanted(ticks: 0)

  /// - Parameters:
  ///   - member: The name of the follower.
  ///   - versions: The record version that the follower reads, by collection. A missing collection has version 1.
  init(by member: String, versions: [String: Int]) {
    self.member = member
    self.versions = versions
  }

  /// Returns the follower's name if the leader should hand over to it now, and nil otherwise.
  func successor(leaderVersions: [String: Int]) -> String? {
    guard case .wanted = phase else { return nil }
    let readsNewerVersions: Bool =
      leaderVersions != versions && leaderVersions.allSatisfy { versions[$0.key] ?? 1 >= $0.value }
    return readsNewerVersions ? member : nil
  }

  /// Whether the leader holds back the calls of the follower's program, so that they run on that follower once it has
  /// become the leader.
  func holdsCalls(leaderVersions: [String: Int]) -> Bool {
    switch phase {
    case .wanted(let ticks): ticks < Self.holdTicksMax && successor(leaderVersions: leaderVersions) != nil
    case .begun: true
    case .ended: false
    }
  }

  mutating func tick() {
    if case .wanted(let ticks) = phase { phase = .wanted(ticks: ticks + 1) }
  }

  mutating func begin() { phase = .begun }
  mutating func end() { phase = .ended }
}
