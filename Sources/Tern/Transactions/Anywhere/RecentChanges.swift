internal import TernEngine
internal import TernNode
internal import TernSharding

/// The keys that the end of a leader's log has changed. The log is only read when a commit asks, so other writes pay nothing.
struct RecentChanges {
  /// Bounds the work under the lock. A follower that is further behind catches up, and tries again.
  private static let bytesMax: Int64 = 1 << 20

  /// `end` is the offset after the command. A nil key stands for all. Databases are not told apart.
  private var changes: [(end: Int64, key: Bytes?)] = []
  /// The part of the log that `changes` cover.
  private var known: (start: Int64, end: HistoryPosition)?

  /// nil if they are not known, as within an EXEC whose writes are not logged yet.
  mutating func keys(after position: HistoryPosition, in core: NodeCore) -> Set<Bytes>? {
    let now: HistoryPosition = core.position
    guard core.includes(position), !core.engine.effects.isPending, position.offset >= max(0, now.offset - Self.bytesMax) else {
      return nil
    }
    var (start, end): (Int64, Int64) = (position.offset, position.offset)
    if let known, known.end.replid == now.replid, known.start <= position.offset, position.offset <= known.end.offset {
      (start, end) = (known.start, known.end.offset)
    } else {
      changes = []
    }
    known = nil
    guard read(from: end, in: core.engine) else { return nil }
    if now.offset - start > 2 * Self.bytesMax {
      start = now.offset - Self.bytesMax
      changes.removeAll { $0.end <= start }
    }
    known = (start, now)
    var keys: Set<Bytes> = []
    for change in changes.reversed() {
      guard change.end > position.offset else { break }
      guard let key: Bytes = change.key else { return nil }
      keys.insert(key)
    }
    return keys
  }

  /// Returns false if the log does not go back that far, or no command begins there.
  private mutating func read(from offset: Int64, in engine: Engine) -> Bool {
    guard let bytes: [UInt8] = engine.log.bytes(from: offset) else { return false }
    var reader: EffectReader = EffectReader(engine.table, from: offset, database: 0)
    reader.append(bytes)
    do {
      while let effect: LoggedEffect = try reader.next() {
        let end: Int64 = engine.log.endOffset - Int64(reader.bufferedByteCount)
        if effect.changed.isEmpty || effect.isWhole { changes.append((end, nil)) }
        for key in effect.changed { changes.append((end, Bytes(key.name))) }
      }
    } catch {
      return false
    }
    return reader.bufferedByteCount == 0
  }
}
