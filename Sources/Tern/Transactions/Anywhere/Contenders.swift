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
    /// In milliseconds.
    var lastSeen: Int64 = 0
    var conflicts: Int = 0

    func uses(_ key: Bytes) -> Bool { keys.contains(key) || prefixes.contains { key.starts(with: $0) } }
  }

  /// How long one keeps its place without another attempt, as its process may have ended.
  private static let patienceMilliseconds: Int64 = 250
  /// The first attempt at the front may have begun before the last commit. If the second fails, too, plain writes are the cause.
  private static let conflictsMax: Int = 2
  private static let countMax: Int = 64

  private var line: [Contender] = []

  var isEmpty: Bool { line.isEmpty }

  /// One of the keys that a transaction ahead of `name` uses; nil if `name` may write them.
  mutating func reserved(among keys: [Bytes], for name: Bytes, now: Int64) -> Bytes? {
    line.removeAll { abs(now - $0.lastSeen) > Self.patienceMilliseconds }
    for contender in line.prefix(while: { $0.name != name }) {
      if let key: Bytes = keys.first(where: contender.uses) { return key }
    }
    return nil
  }

  /// Gives a transaction a place, or renews it.
  mutating func keepPlace(of name: Bytes, _ footprint: Footprint, hadConflict: Bool, now: Int64) {
    if line.count < Self.countMax, !line.contains(where: { $0.name == name }) { line.append(Contender(name: name)) }
    guard let place: Int = line.firstIndex(where: { $0.name == name }) else { return }
    line[place].keys = Set(footprint.keys.map(\.name))
    line[place].prefixes = Set(footprint.ranges.map(\.prefix))
    line[place].lastSeen = now
    if hadConflict { line[place].conflicts += 1 }
    if line[place].conflicts >= Self.conflictsMax { leave(name) }
  }

  mutating func leave(_ name: Bytes) { line.removeAll { $0.name == name } }
}
