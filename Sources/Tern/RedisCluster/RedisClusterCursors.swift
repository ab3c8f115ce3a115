internal import Synchronization

/// The cursors of a SCAN over all servers of a cluster. The low bits are the number of the server, and the others its
/// own cursor.
///
/// Some services use all 64 bits themselves. Such a cursor is kept here, and the caller gets its number.
final class RedisClusterCursors: Sendable {
  typealias Position = (shard: Int, cursor: UInt64)

  private static let shardBits: UInt64 = 10
  /// Higher than the number of any server.
  private static let keptMark: UInt64 = 1 << shardBits - 1
  private static let keptMax: UInt64 = 10_000

  private let kept: Mutex<(positions: [UInt64: Position], next: UInt64)> = Mutex(([:], 0))

  func cursor(for position: Position) -> UInt64 {
    guard position.cursor.leadingZeroBitCount <= Self.shardBits else {
      return position.cursor << Self.shardBits | UInt64(position.shard)
    }
    return kept.withLock { kept in
      kept.next += 1
      kept.positions[kept.next] = position
      kept.positions[kept.next &- Self.keptMax] = nil
      return kept.next << Self.shardBits | Self.keptMark
    }
  }

  /// nil for a kept cursor that is too old, or came from another client.
  func position(of cursor: UInt64) -> Position? {
    guard cursor & Self.keptMark == Self.keptMark else {
      return (Int(cursor & Self.keptMark), cursor >> Self.shardBits)
    }
    return kept.withLock { $0.positions[cursor >> Self.shardBits] }
  }
}
