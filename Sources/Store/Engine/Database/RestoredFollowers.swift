/// What becomes of each `KeyFollower` when the engine returns to a `RestorePoint`.
///
/// A follower gets the value that it had then. It had none if the point was taken during a load, or before the program
/// declared the follower. Then it keeps its present value, and follows the keys that differ.
struct RestoredFollowers {
  private(set) var state: DerivedData.State
  /// The values that are no longer used.
  private(set) var abandoned: DerivedData.State
  /// The positions in `state` of those that keep their values.
  private var keeping: [Int] = []
  private var keys: [[UInt8]] = []

  /// - Parameter changedKeys: nil if a new build is cheaper
  init(present: DerivedData.State, saved: DerivedData.State, changedKeys: () -> [[UInt8]]?) {
    (state, abandoned) = (saved, present)
    for follower in present.followers where !follower.isStored && !saved.followers.contains(where: { $0 === follower })
    {
      state.followers.append(follower)
      state.roots.append(nil)
    }
    var moves: [(from: Int, to: Int)] = []
    for (i, follower) in state.followers.enumerated() where state.roots[i] == nil {
      if let j: Int = present.followers.firstIndex(where: { $0 === follower }), present.roots[j] != nil {
        moves.append((j, i))
      }
    }
    guard !moves.isEmpty, let changed: [[UInt8]] = changedKeys() else { return }
    (keeping, keys) = (moves.map(\.to), changed)
    for move in moves { state.roots[move.to] = abandoned.roots[move.from].take() }
  }

  /// - Parameter derived: has adopted `state`
  func followChanges(in derived: DerivedData) {
    DeepStack.run {
      for i in keeping {
        let prefixes: [[UInt8]] = state.followers[i].prefixes
        for key in keys where prefixes.contains(where: { key.starts(with: $0) }) {
          key.withUnsafeBytes { state.followers[i].follow($0, at: derived.access(of: i)) }
        }
      }
    }
  }
}
