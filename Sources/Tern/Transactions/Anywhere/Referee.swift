internal import TernEngine
internal import TernIndex
internal import TernNode

/// How an attempt at a transaction has ended.
enum Verdict {
  /// The transaction has ended with the attempt of this number, which may be an earlier one.
  case done(attempt: Int)
  /// Nothing was applied, since this key or prefix has changed. It is empty if the leader cannot tell what has.
  case conflict(Bytes)
  /// Nothing was applied, since another transaction that uses this key goes first.
  case reserved(Bytes)
}

/// The leader's part in transactions. Its methods run under the lock, in a transaction that can be undone.
final class Referee {
  private var changes: RecentChanges = RecentChanges()
  private var contenders: Contenders = Contenders()

  static func of(_ core: NodeCore) -> Referee {
    if let referee: Referee = core.program.referee as? Referee { return referee }
    let referee: Referee = Referee()
    core.program.referee = referee
    return referee
  }

  /// Whether `conclude` needs the keys of the leader's own transactions.
  var needsKeys: Bool { !contenders.isEmpty }

  /// Applies a follower's attempt, if what it has read is unchanged.
  func decide(_ commit: Commit, in db: borrowing Writer, of core: NodeCore) throws -> Verdict {
    let (name, now): (Bytes, Int64) = (commit.receipt.key, db.unixMilliseconds)
    if let attempt: Int = try commit.receipt.applied(in: db) {
      contenders.leave(name)
      return .done(attempt: attempt)
    }
    if !commit.effects.isEmpty, let key: Bytes = contenders.reserved(among: commit.footprint.keys.map(\.name), for: name, now: now) {
      contenders.keepPlace(of: name, commit.footprint, for: commit.patience, hadConflict: false, now: now)
      return .reserved(key)
    }
    if let key: Bytes = conflict(of: commit, in: db, of: core) {
      contenders.keepPlace(of: name, commit.footprint, for: commit.patience, hadConflict: true, now: now)
      return .conflict(key)
    }
    contenders.leave(name)
    try Rehearsal.replay(in: core.engine, at: commit.time) { for effect in commit.effects { try apply(effect, in: db) } }
    try commit.newID?.keep(in: db)
    if !commit.effects.isEmpty || commit.isInDoubt { try commit.receipt.write(in: db) }
    return .done(attempt: commit.receipt.attempt)
  }

  private func conflict(of commit: Commit, in db: borrowing Writer, of core: NodeCore) -> Bytes? {
    // Keys that are still absent are as they were, whatever the log says. That is all that an insert has read.
    if commit.footprint.ranges.isEmpty, !commit.footprint.keys.contains(where: \.exists) {
      return commit.footprint.keys.first { db.exists($0.name) }?.name
    }
    guard changes.cover(commit.position, in: core) else { return "" }
    return commit.footprint.conflict(with: changes, after: commit.position.offset, in: db.reader)
  }

  /// The unique indexes of the leader also hold for a follower that lacks them.
  private func apply(_ effect: [Bytes], in db: borrowing Writer) throws {
    if effect.count >= 3, effect[0] == "SET", db.database.index == 0,
      let view: IndexView = IndexView(db.database.engine, where: { $0.layout.hasUniqueIndex && effect[1].starts(with: $0.layout.prefix) }),
      let id: [UInt8] = effect[1].withKeyspaceBytes(view.set.layout.id)
    {
      // What this version cannot read, only the follower has checked.
      do { try view.checkUnique(effect[2], id: id) } catch is DocumentError {}
    }
    _ = try db.execute(KeyspaceRequest(words: effect))
  }

  /// Follows the closure of one of the leader's own transactions, and undoes it if a follower goes first. Returns the key that the follower
  /// uses.
  func conclude(_ name: Bytes, keys: [Bytes], patience: Int, in engine: Engine) -> Bytes? {
    let now: Int64 = engine.database(0).now
    guard needsKeys, engine.hasHostChanges, let key: Bytes = contenders.reserved(among: keys, for: name, now: now) else {
      contenders.leave(name)
      return nil
    }
    engine.discardHostChanges()
    var footprint: Footprint = Footprint()
    footprint.keys = keys.map { ($0, true) }
    contenders.keepPlace(of: name, footprint, for: patience, hadConflict: false, now: now)
    return key
  }
}
