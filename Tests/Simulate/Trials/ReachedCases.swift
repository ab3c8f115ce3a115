import TernNode
package import TernQuorum
import TernReplication

/// Counts the seeds that have reached each transition and reason of the machines.
package struct ReachedCases {
  /// Every `CoveredCase` in Sources.
  package static let covered: [any CoveredCase.Type] = [
    CommitPoint.Transition.self, DataTransition.self, MemoryBudget.Reason.self, LeaseStanding.self,
  ]

  /// Much cheaper than `AnyHashable`.
  private struct Key: Hashable {
    let kind: ObjectIdentifier
    let hash: Int

    init<Case: CoveredCase>(_ point: Case) {
      kind = ObjectIdentifier(Case.self)
      hash = point.hashValue
    }
  }

  private var seedCounts: [Key: Int] = [:]

  package init() {}

  /// Runs one seed.
  package mutating func count<Result>(_ seed: () -> Result) -> Result {
    var reached: Set<Key> = []
    let result: Result = Coverage.observe({ reached.insert(Key($0)) }, during: seed)
    for key in reached { seedCounts[key, default: 0] += 1 }
    return result
  }

  /// `Type.case: seeds` for each case, including those that were never reached.
  package func lines(of types: [any CoveredCase.Type] = covered) -> [String] { types.flatMap { lines(ofType: $0) } }

  private func lines<Case: CoveredCase>(ofType type: Case.Type) -> [String] {
    let name: Substring = String(reflecting: type).drop { $0 != "." }.dropFirst()
    return Case.allCases.map { "\(name).\($0): \(seedCounts[Key($0)] ?? 0)" }
  }
}
