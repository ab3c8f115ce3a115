internal import TernEngine

/// New ids and jobs in a closure. On a follower they are not conditions, so they conflict with nothing.
extension Writer {
  /// Takes an id from a counter: see `Sequences`.
  ///
  /// - Parameters:
  ///   - span: the greatest distance from the last id to the next
  ///   - next: returns nil if there are no more
  package borrowing func newID(from key: Bytes, span: Int = 1, _ next: (_ last: Int) -> Int?)
    throws(TernError) -> Int
  {
    if let ids: CallIDs = reader.direct.watch?.ids {
      useOnly([], of: key)
      let stored: Int = try counter(key)
      guard let id: Int = ids.newID(from: key, stored: stored, span: span, database: database.index, next) else {
        throw .noMoreIDs(key)
      }
      return id
    }
    return try assuming { () throws(TernError) -> Int in
      if let sequences { return try sequences.take(from: key, span: span, in: self, next) }
      let stored: Int = try counter(key)
      guard let id: Int = next(stored) else { throw .noMoreIDs(key) }
      if id > stored { try setCounter(key, from: stored, to: id) }
      return id
    }
  }

  /// nil unless this node leads, and has judged an entry. Until then, no id was skipped.
  private var sequences: Sequences? { Referee.current(in: database.engine)?.sequences }

  /// Keeps the counter from giving ids that were chosen outside of the closure. An older leader and a Redis Cluster
  /// cannot do that without a conflict.
  borrowing func markUsed(_ use: IDUse) {
    if let ids: CallIDs = reader.direct.watch?.ids { return ids.raise(use.counter, to: use.last) }
    guard reader.direct.watch?.ranges == nil, !runsOnCopies,
      let unwatched = try? Writer(database.engine, database.index, coder: coder)
    else { return }
    if let sequences { return sequences.markUsed(use, in: unwatched) }
    _ = try? unwatched.newID(from: use.counter) { _ in use.last }
  }

  borrowing func counter(_ key: Bytes) throws(TernError) -> Int {
    do { return try get(key, as: Int.self) ?? 0 } catch {
      throw error.code == .notConvertible ? TernError(.notInteger) : error
    }
  }

  borrowing func setCounter(_ key: Bytes, from stored: Int, to value: Int) throws(TernError) {
    if stored >= 0 { try increment(key, by: value - stored) } else { try set(key, value) }
  }

  /// Whether `useOnly` has an effect.
  package var tracksFields: Bool { runsOnCopies || reader.direct.watch?.ids != nil }

  /// Makes the leader add this member even if the follower's copy has it, since the leader may have removed it.
  package borrowing func addOnLeader(_ key: Bytes, score: Double, member: Int) {
    guard reader.direct.watch?.ids != nil else { return }
    database.effects.begin(database.index, 4, "ZADD")
    for word in [key, Bytes(score), Bytes(member)] { database.effects.argument(word.array) }
  }
}
