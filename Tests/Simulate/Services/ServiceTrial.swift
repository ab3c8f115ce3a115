import TernQuorum

/// A module of TernServices with its guarantee, on a cluster with random faults.
package enum ServiceTrial: String, CaseIterable, Sendable {
  case locks
  case jobs
  case crashes
  case schedule
  case cache
  case clients

  /// The mistakes that its trial must find.
  package var plants: [String] {
    switch self {
    case .locks: LockTrial.Plant.allCases.map(\.rawValue)
    case .jobs: JobTrial.Plant.allCases.map(\.rawValue)
    case .crashes: CrashTrial.Plant.allCases.map(\.rawValue)
    case .schedule: ScheduleTrial.Plant.allCases.map(\.rawValue)
    case .cache: CacheTrial.Plant.allCases.map(\.rawValue)
    case .clients: ClientTrial.Plant.allCases.map(\.rawValue)
    }
  }

  /// - Returns: the violations.
  package func run(_ seed: UInt64, plant: String? = nil) -> [String] {
    var broken: Set<String> = []
    let violations = Invariants.observe({ broken.insert("\"\($0)\" does not hold") }, during: { play(seed, plant) })
    return broken.sorted() + violations
  }

  private func play(_ seed: UInt64, _ plant: String?) -> [String] {
    do {
      switch self {
      case .locks: return try LockTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .jobs: return try JobTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .crashes: return try CrashTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .schedule: return try ScheduleTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .cache: return try CacheTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .clients: return try ClientTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      }
    } catch {
      return ["\(error)"]
    }
  }

  /// The first seed that finds a mistake, with the violations.
  package func find(_ plant: String, within seeds: Int) -> (seed: UInt64, violations: [String])? {
    for seed in 1...UInt64(seeds) {
      let found = run(seed, plant: plant)
      if !found.isEmpty { return (seed, found) }
    }
    return nil
  }
}
