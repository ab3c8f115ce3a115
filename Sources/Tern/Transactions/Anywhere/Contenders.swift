/// Transactions that have had a conflict, in the order in which the leader lets them go first.
///
/// Without it, a busy leader would always win against its followers, whose attempts take a round trip. It only holds back other transactions,
/// and correctness does not depend on it.
struct Contenders {
  private struct Contender {
    /// The key of its receipt.
    let name: Bytes
    var keys: Set<Bytes> = []
    var prefixes: Set<Bytes> = []
    /// When it loses its place without another attempt, as its process may have ended. In milliseconds.
    var end: Int64 = 0
    var conflicts: Int = 0

    func uses(_ key: Bytes) -> Bool { keys.contains(key) || prefixes.contains { key.starts(with: $0) } }
  }

  private static let patienceMillisecondsMax: Int64 = 3000
  /// The first attempt at the front may have begun before the last commit. If the second fails, too, plain writes are the cause.
  private static let conflictsMax: Int = 2
  private static let countMax: Int = 64

  private var line: [Contender] = []

  var isEmpty: Bool { line.isEmpty }

  /// One of the keys that a transaction ahead of `name` uses; nil if `name` may write them.
  mutating func reserved(among keys: [Bytes], for name: Bytes, now: Int64) -> Bytes? {
    line.removeAll { !(0...Self.patienceMillisecondsMax).contains($0.end - now) }
    for contender in line.prefix(while: { $0.name != name }) {
      if let key: Bytes = keys.first(where: contender.uses) { return key }
    }
    return nil
  }

  /// Gives a transaction a place for `patience` milliseconds, or renews it.
  mutating func keepPlace(of name: Bytes, _ footprint: Footprint, for patience: Int, hadConflict: Bool, now: Int64) {
    guard patience > 0 else { return }
    if line.count < Self.countMax, !line.contains(where: { $0.name == name }) { line.append(Contender(name: name)) }
    guard let place: Int = line.firstIndex(where: { $0.name == name }) else { return }
    line[place].keys = Set(footprint.keys.map(\.name))
    line[place].prefixes = Set(footprint.ranges.map(\.prefix))
    line[place].end = now + min(Int64(patience), Self.patienceMillisecondsMax)
    if hadConflict { line[place].conflicts += 1 }
    if line[place].conflicts >= Self.conflictsMax { leave(name) }
  }

  mutating func leave(_ name: Bytes) { line.removeAll { $0.name == name } }
}
