internal import TernEngine

/// New ids and jobs in a closure. On a follower they are not conditions, so they conflict with nothing.
extension Writer {
  /// Takes an id from a counter: see `Sequences`.
  ///
  /// - Parameters:
  ///   - span: the greatest distance from the last id to the next
  ///   - next: returns nil if there are no more
  package borrowing func newID(from key: Bytes, span: Int = 1, _ next: (_ last: Int) -> Int?) throws(TernError) -> Int {
    if let ids: RehearsedIDs = reader.direct.watch?.ids {
      useOnly([], of: key)
      guard let id: Int = ids.newID(from: key, stored: try counter(key), span: span, next) else { throw .noMoreIDs(key) }
      return id
    }
    let sequences: Sequences = Referee.current(in: database.engine)?.sequences ?? Sequences(term: 0)
    return try assuming { () throws(TernError) -> Int in try sequences.advance(key, in: self, to: next) }
  }

  /// Keeps the counter from giving an id that the program has chosen. An older leader and a Redis Cluster cannot do that without a conflict.
  borrowing func raise(_ key: Bytes, to id: Int) {
    if let ids: RehearsedIDs = reader.direct.watch?.ids { return ids.raise(key, to: id) }
    guard reader.direct.watch?.ranges == nil, !runsOnCopies else { return }
    _ = try? Writer(database.engine, database.index, coder: coder).newID(from: key) { _ in id }
  }

  borrowing func counter(_ key: Bytes) throws(TernError) -> Int {
    do { return try get(key, as: Int.self) ?? 0 } catch { throw error.code == .notConvertible ? TernError(.notInteger) : error }
  }

  borrowing func setCounter(_ key: Bytes, from stored: Int, to value: Int) throws(TernError) {
    if stored >= 0 { try increment(key, by: value - stored) } else { try set(key, value) }
  }

  /// Whether `useOnly` has an effect.
  package var tracksFields: Bool { runsOnCopies || reader.direct.watch?.ids != nil }

  /// For a member that a follower's copy of the sorted set has, and that the leader may have removed meanwhile: has the leader add it.
  package borrowing func addOnLeader(_ key: Bytes, score: Double, member: Int) {
    guard reader.direct.watch?.ids != nil else { return }
    database.effects.begin(database.index, 4, "ZADD")
    for word in [key, Bytes(score), Bytes(member)] { database.effects.argument(word.array) }
  }
}
