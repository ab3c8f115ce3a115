/// Coordinates the readers of a snapshot's pieces. As long as fast readers wait for slow ones, each piece is encoded
/// only once.
///
/// A new piece displaces the oldest. If a reader still needs that one, the others wait for it: at most a second per
/// piece, and in total at most a second and half of the time since the beginning. So a slow replica can at most double
/// the time of the others, and one that does not read at all costs them a second. A reader that falls behind encodes
/// its pieces for itself.
struct PieceReaders {
  enum Way: Equatable {
    /// The position among the kept pieces.
    case kept(Int)
    /// The next piece to be encoded.
    case next
    /// The piece is not available. From now on, the reader encodes for itself.
    case own
  }

  static let keptMax = 64
  static let pieceWaitMax: Int64 = 1_000_000_000

  private let startedAt: Int64
  private let capacity: Int
  private var first = 0
  private var count = 0
  /// The next piece of each reader that uses the shared ones.
  private var positions: [Int64: Int] = [:]
  /// Readers that encode for themselves. Their pieces may end elsewhere (`save-rate-limit` applies to the shared ones),
  /// so the numbers have no meaning here.
  private var strays: Set<Int64> = []
  private var waited: Int64 = 0
  private var waitsSince: Int64?

  /// - Parameter now: in nanoseconds, like all times here
  init(now: Int64, roomFor pieces: Int = keptMax) { (startedAt, capacity) = (now, min(max(pieces, 2), Self.keptMax)) }

  /// How a reader gets a piece. Readers request pieces in order.
  mutating func way(of reader: Int64, to index: Int) -> Way {
    guard index >= first, index <= first + count, !strays.contains(reader) else {
      positions[reader] = nil
      strays.insert(reader)
      return .own
    }
    positions[reader] = index
    return index < first + count ? .kept(index - first) : .next
  }

  /// The reader has the piece.
  mutating func took(_ reader: Int64, _ index: Int) {
    if positions[reader] != nil { positions[reader] = index + 1 }
  }

  mutating func leave(_ reader: Int64) {
    positions[reader] = nil
    strays.remove(reader)
  }

  /// How long to delay the next piece for a reader that still needs the oldest one, in nanoseconds; nil for no delay.
  mutating func wait(now: Int64) -> Int64? {
    guard count == capacity, positions.values.contains(first) else {
      endWait(now)
      return nil
    }
    let since = waitsSince ?? now
    waitsSince = since
    let left = min(
      PieceReaders.pieceWaitMax - (now - since),
      PieceReaders.pieceWaitMax + (now - startedAt) / 2 - waited - (now - since))
    if left > 0 { return left }
    positions = positions.filter { $0.value > first }
    endWait(now)
    return nil
  }

  private mutating func endWait(_ now: Int64) {
    waited += now - (waitsSince ?? now)
    waitsSince = nil
  }

  /// The next piece was encoded. Returns whether the first one can be removed.
  mutating func made() -> Bool {
    guard count == capacity else {
      count += 1
      return false
    }
    first += 1
    return true
  }
}
