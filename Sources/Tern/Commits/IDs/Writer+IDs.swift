internal import TernEngine

// Lets a transaction closure take new ids and add jobs. When the closure runs on a follower, these operations do not
// become conditions for the leader to check, so they do not conflict with other writes.

extension Writer {
  /// Takes a new id from the counter at `key`. `Sequences` explains how the leader keeps ids unique.
  ///
  /// - Parameters:
  ///   - span: the most by which `next` may exceed the last id
  ///   - next: computes the new id from the last id, and returns nil if the ids are exhausted
  package borrowing func newID(from key: Bytes, span: Int = 1, next: (_ last: Int) -> Int?)
    throws(TernError) -> Int
  {
    if let ids: CallIDs = reader.direct.tracker?.ids {
      useOnly([], of: key)
      let stored: Int = try counter(key)
      guard let id: Int = ids.newID(from: key, stored: stored, span: span, database: database.index, next: next) else {
        throw .noMoreIDs(key)
      }
      return id
    }
    return try assuming { () throws(TernError) -> Int in
      if let sequences { return try sequences.take(from: key, span: span, in: self, next: next) }
      let stored: Int = try counter(key)
      guard let id: Int = next(stored) else { throw .noMoreIDs(key) }
      if id > stored { try setCounter(key, from: stored, to: id) }
      return id
    }
  }

  /// The id state of the current leadership. It is nil unless this node leads and has already processed an awaited
  /// write. Before the first such write, no id can have been skipped.
  private var sequences: Sequences? { Referee.current(in: database.engine)?.sequences }

  /// Raises the counter so that it never hands out these ids, which were chosen outside the closure. It does nothing if
  /// the closure runs for a Redis Cluster, where raising the counter would cause conflicts.
  borrowing func markUsed(_ use: IDUse) {
    if let ids: CallIDs = reader.direct.tracker?.ids { return ids.raise(use.counter, to: use.last) }
    let runsOnRealData: Bool = reader.direct.tracker?.ranges == nil && !runsOnCopies
    guard runsOnRealData, let untracked = try? Writer(database.engine, database.index, coder: coder) else { return }
    if let sequences { return sequences.markUsed(use, in: untracked) }
    _ = try? untracked.newID(from: use.counter) { _ in use.last }
  }

  /// Returns the value of the counter at `key`, or 0 if the key does not exist.
  borrowing func counter(_ key: Bytes) throws(TernError) -> Int {
    do { return try get(key, as: Int.self) ?? 0 } catch {
      throw error.code == .notConvertible ? TernError(.notInteger) : error
    }
  }

  borrowing func setCounter(_ key: Bytes, from stored: Int, to value: Int) throws(TernError) {
    guard stored >= 0 else { return try set(key, value) }
    _ = try key.withKeyspaceBytes { (name) throws(TernError) in
      try changingChecked(name).increment(name, value - stored)
    }
  }

  /// Whether it is worth calling `useOnly` to declare the hash fields that the closure reads. This is true on a Redis
  /// Cluster, and on a follower whose leader accepts batches.
  package var tracksFields: Bool { runsOnCopies || reader.direct.tracker?.ids != nil }

  /// On a follower, adds a ZADD to the writes that are sent to the leader, even if the follower's copy of the sorted
  /// set already has the member. The leader may have removed the member in the meantime.
  package borrowing func addOnLeader(_ key: Bytes, score: Double, member: Int) {
    guard reader.direct.tracker?.ids != nil else { return }
    database.effects.begin(database.index, 4, "ZADD")
    for word in [key, Bytes(score), Bytes(member)] { database.effects.argument(word.array) }
  }
}
