internal import TernEngine
internal import TernNode
internal import TernSharding

/// The keys that the end of a leader's log has changed. The log is only read when a commit asks, so other writes pay nothing.
struct RecentChanges {
  /// Bounds the work under the lock. A follower that is further behind catches up, and tries again.
  private static let bytesMax: Int64 = 1 << 20
  /// A gap of up to this size is parsed rather than skipped, since a slower follower may still need the earlier changes.
  private static let gapBytesMax: Int64 = 16 << 10

  /// `end` is the offset after the command. Databases are not told apart.
  private var changes: [(end: Int64, key: Bytes)] = []
  /// The `end` of each key's last change.
  private var latest: [Bytes: Int64] = [:]
  /// That of the last change of all keys.
  private var latestOfAll: Int64 = -1
  /// The part of the log that `changes` cover.
  private var known: (start: Int64, end: HistoryPosition)?

  func hasChanged(_ key: Bytes, after offset: Int64) -> Bool { latest[key] ?? -1 > offset }

  func hasChanged(after offset: Int64, where isConcerned: (Bytes) -> Bool) -> Bool {
    changes.reversed().lazy.prefix { $0.end > offset }.contains { isConcerned($0.key) }
  }

  /// Learns what has changed after a position. Returns false if that is every key, or is not known, as within an EXEC whose writes are not
  /// logged yet.
  mutating func cover(_ position: HistoryPosition, in core: NodeCore) -> Bool {
    let now: HistoryPosition = core.position
    guard core.includes(position), !core.engine.effects.isPending, position.offset >= max(0, now.offset - Self.bytesMax) else {
      return false
    }
    var (start, end): (Int64, Int64) = (position.offset, position.offset)
    if let known, known.end.replid == now.replid, known.start <= position.offset, position.offset - known.end.offset <= Self.gapBytesMax {
      (start, end) = (known.start, known.end.offset)
    } else {
      self = RecentChanges()
    }
    known = nil
    guard read(from: end, in: core.engine) else { return false }
    if now.offset - start > 2 * Self.bytesMax {
      start = now.offset - Self.bytesMax
      changes.removeAll { $0.end <= start }
      latest = latest.filter { $0.value > start }
    }
    known = (start, now)
    return latestOfAll <= position.offset
  }

  /// Returns false if the log does not go back that far, or no command begins there.
  private mutating func read(from offset: Int64, in engine: Engine) -> Bool {
    guard let bytes: [UInt8] = engine.log.bytes(from: offset) else { return false }
    var reader: EffectReader = EffectReader(engine.table, from: offset, database: 0)
    reader.append(bytes)
    do {
      while let effect: LoggedEffect = try reader.next() {
        let end: Int64 = engine.log.endOffset - Int64(reader.bufferedByteCount)
        if effect.changed.isEmpty || effect.isWhole { latestOfAll = end }
        for key in effect.changed {
          let name: Bytes = Bytes(key.name)
          changes.append((end, name))
          latest[name] = end
        }
      }
    } catch {
      return false
    }
    return reader.bufferedByteCount == 0
  }
}
