internal import TernEngine

/// Decides whether a leader hands its role to a follower whose program knows more about the records: it reads newer
/// versions, or it has a rule that the catalog has and the leader lacks. The leader then neither meets records that it
/// cannot read, nor refuses writes that it cannot check.
///
/// The follower must read every version that the leader reads. Unless one of its versions is newer, it must also have
/// all stored rules that the leader has. The role therefore never passes back and forth between two members.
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

  /// Marks a rule in a report. Rules are reported like collections of version 1.
  private static let rulePrefix: String = "tern:rule:"

  private let member: String
  private let versions: [String: Int]
  private let rules: Set<String>
  private var phase: Phase = .wanted(ticks: 0)

  /// - Parameters:
  ///   - member: The name of the follower.
  ///   - report: What `report(versions:rules:)` has returned on the follower.
  init(by member: String, report: [String: Int]) {
    self.member = member
    versions = report.filter { !$0.key.hasPrefix(Self.rulePrefix) }
    rules = Set(
      report.keys.filter { $0.hasPrefix(Self.rulePrefix) }.map { String($0.dropFirst(Self.rulePrefix.count)) })
  }

  /// The record version that a program reads, by collection, and its rules. A missing collection has version 1.
  static func report(versions: [String: Int], rules: Set<String>) -> [String: Int] {
    versions.merging(rules.map { (rulePrefix + $0, 1) }, uniquingKeysWith: max)
  }

  /// Returns the follower's name if the leader should hand over to it now, and nil otherwise.
  ///
  /// - Parameters:
  ///   - leader: The leader's program.
  ///   - checks: The leader's rules.
  func successor(of leader: EmbeddingProgram, checks: RecordChecks) -> String? {
    guard case .wanted = phase, leader.versions.allSatisfy({ versions[$0.key] ?? 1 >= $0.value }) else { return nil }
    if leader.versions != versions { return member }
    guard checks.gaps.all.contains(where: { rules.contains($0.rule.qualifiedName) }) else { return nil }
    let stored: [String] = checks.stored.collections.flatMap(\.rules).map(\.qualifiedName)
    return leader.rules.intersection(stored).isSubset(of: rules) ? member : nil
  }

  /// Whether the leader holds back the calls of the follower's program, so that they run on that follower once it has
  /// become the leader.
  func holdsCalls(on leader: EmbeddingProgram, checks: RecordChecks) -> Bool {
    switch phase {
    case .wanted(let ticks): ticks < Self.holdTicksMax && successor(of: leader, checks: checks) != nil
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
