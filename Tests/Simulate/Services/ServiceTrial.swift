import Synchronization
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
  package func run(_ seed: UInt64, plant: String? = nil) async -> [String] {
    let broken: Mutex<Set<String>> = Mutex([])
    // The task inherits the listener.
    let trial: Task<[String], Never> = Invariants.observe { invariant in
      broken.withLock { _ = $0.insert("\"\(invariant)\" does not hold") }
    } during: {
      Task { await play(seed, plant) }
    }
    let violations: [String] = await trial.value
    return broken.withLock { $0.sorted() } + violations
  }

  private func play(_ seed: UInt64, _ plant: String?) async -> [String] {
    do {
      switch self {
      case .locks: return try await LockTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .jobs: return try await JobTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .crashes: return try await CrashTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .schedule: return try await ScheduleTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .cache: return try await CacheTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      case .clients: return try await ClientTrial.run(seed, plant.flatMap { .init(rawValue: $0) })
      }
    } catch {
      return ["\(error)"]
    }
  }

  /// The first seed that finds a mistake, with the violations.
  package func find(_ plant: String, within seeds: Int) async -> (seed: UInt64, violations: [String])? {
    for seed in 1...UInt64(seeds) {
      let found = await run(seed, plant: plant)
      if !found.isEmpty { return (seed, found) }
    }
    return nil
  }
}
