/// A leader's decision to hand over to a follower that reads newer versions of records, so that no command meets a
/// record it cannot read.
///
/// The follower must read all that the leader does, and more. So the role never passes back and forth.
struct Takeover {
  private enum Phase {
    /// Ticks since the report.
    case wanted(ticks: Int)
    case begun
    /// It is not tried again, since each attempt may interrupt the cluster.
    case failed
  }

  /// A new follower needs a moment until it can be chosen.
  private static let patienceTicks: Int = 10

  private let member: String
  private let versions: [String: Int]
  private var phase: Phase = .wanted(ticks: 0)

  /// - Parameter versions: by collection; those that are missing have version 1
  init(by member: String, versions: [String: Int]) {
    self.member = member
    self.versions = versions
  }

  /// The member that should be asked to lead now.
  func successor(of own: [String: Int]) -> String? {
    guard case .wanted = phase, own != versions, own.allSatisfy({ versions[$0.key] ?? 1 >= $0.value }) else {
      return nil
    }
    return member
  }

  /// Whether the calls of the follower's program wait, so that they run there.
  func holdsCalls(beside own: [String: Int]) -> Bool {
    switch phase {
    case .wanted(let ticks): ticks < Self.patienceTicks && successor(of: own) != nil
    case .begun: true
    case .failed: false
    }
  }

  mutating func tick() { if case .wanted(let ticks) = phase { phase = .wanted(ticks: ticks + 1) } }
  mutating func begin() { phase = .begun }
  mutating func end() { phase = .failed }
}
