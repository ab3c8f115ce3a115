import Tern
import TernServices
import TernTesting

/// Caches values of a source that changes. After an invalidation has returned, the cache must not return a value of
/// older data.
package struct CacheTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// A value is stored although it was invalidated during its computation.
    case ignoresInvalidations
  }

  private struct Computation {
    let fence: Fence
    let owner: Bytes
    let versions: [Int]
    let value: Int
    let end: Duration
  }

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    // A clock that jumps ends values and tags early, which costs a computation, but both at once.
    var trial = try Trial(seed)
    var (source, valid, turn) = (0, 0, 0)
    var computations: [Int: Computation] = [:]
    var watches = (0..<3).map { _ in LeaseTimer() }
    /// Computations that an instance takes over next time, since they make no progress.
    var abandoned: [Int: LeaseMark] = [:]
    var (stored, seen) = (0, 0)
    while trial.goesOn() {
      let i = trial.dice.below(3)
      if let computation = computations[i] {
        if trial.cluster.elapsed >= computation.end {
          computations[i] = nil
          let versions = plant == .ignoresInvalidations ? nil : computation.versions
          let isStored = trial.attempt { db in
            let current = try ReadCache(cache: "c", key: "k", tags: ["t"]).run(db).versions
            let command = FillCache(
              cache: "c", key: "k", value: Bytes(computation.value), lifetime: 20_000, early: 0, tags: ["t"],
              versions: versions ?? current,
              fence: computation.fence)
            let isStored = try command.run(db)
            _ = try FreeLock(lock: computation.fence.lock, owner: computation.owner).run(db)
            return isStored
          }.value
          if isStored == true { stored += 1 }
        }
      } else if trial.dice.chance(15) {
        source += 1
        if await trial.send(InvalidateTag(cache: "c", tag: "t", lifetime: 20_000), from: i).value != nil {
          valid = source
        }
      } else if let answer = await trial.send(ReadCache(cache: "c", key: "k", tags: ["t"]), from: i).value {
        if let value = answer.entry?.value.as(Int.self) {
          seen += 1
          trial.expect(value >= valid, "the cache has \(value), which was invalidated for \(valid)")
        } else {
          turn += 1
          let (owner, lock) = (Bytes("\(turn)"), CacheKeys("c").lock("k"))
          let taken = trial.attempt { db in
            let state = try TakeLock(lock: lock, owner: owner, lease: 1000, abandoned: abandoned[i]).run(db)
            return (state, try ReadCache(cache: "c", key: "k", tags: ["t"]).run(db).versions)
          }.value
          if let (state, versions) = taken, state.isYours {
            computations[i] = Computation(
              fence: Fence(lock: lock, token: state.mark.token), owner: owner, versions: versions, value: source,
              end: trial.cluster.elapsed + .milliseconds(trial.dice.below(300)))
            abandoned[i] = nil
          } else if let state = taken?.0 {
            let isAbandoned = watches[i].isAbandoned(lock, state.mark, lease: .seconds(1), at: trial.cluster.elapsed)
            abandoned[i] = isAbandoned ? state.mark : nil
          }
        }
      }
      trial.wait(atMost: 60)
    }
    trial.expect(!trial.violations.isEmpty || stored > 0 && seen > 0, "nothing was cached")
    return trial.violations
  }
}
