internal import TernEngine
internal import TernNode

/// The RDB of one snapshot in pieces, encoded once for all replicas that are being synced from it.
///
/// The first replica that needs a piece has it encoded; the others find it here. A few megabytes of pieces are kept,
/// and fast replicas wait a little for slow ones (`PieceReaders`). If a replica's next piece is already gone, it
/// encodes for itself from there on, since each piece comes with the encoder's state after it. So it does not keep
/// memory from being freed. `save-rate-limit` applies to the shared pieces; a replica that far behind is slower anyway.
final class SnapshotPieces: @unchecked Sendable {
  struct Piece: @unchecked Sendable {
    let bytes: [UInt8]
    let after: RDBEncoder
  }

  static let pieceBytes = 256 << 10

  private let host: NodeHost
  private let group: Int
  private let delayMicroseconds: Int
  private let lock = HostLock()
  private var kept: [Piece] = []
  private var readers: PieceReaders
  /// A timer checks whether the next piece has waited long enough.
  private var isTimed = false
  private var encoder: RDBEncoder
  private let start: RDBEncoder
  private var isEncoding = false
  /// For the thread that encodes.
  private var limiter = RateLimiter()
  private var waiting: [(reader: Int64, index: Int, body: @Sendable (Piece) -> Void)] = []

  init(_ host: NodeHost, _ job: RDBJob, group: Int, delayMicroseconds: Int, keptBytesMax: Int) {
    readers = PieceReaders(now: HostClock.system.monotonicNanoseconds(), roomFor: keptBytesMax / Self.pieceBytes)
    self.host = host
    self.group = group
    self.delayMicroseconds = delayMicroseconds
    // Data that is not compressed yet compresses better as a whole.
    encoder = RDBEncoder(job, version: host.options.identity.compatibleVersion, isWrapped: job.isCompressed)
    start = encoder
  }

  /// Calls `body` with the piece at that index, on any thread, immediately or soon.
  ///
  /// - Parameters:
  ///   - reader: the caller, until it calls `leave`
  ///   - before: the encoder's state after the caller's last piece
  func piece(_ index: Int, of reader: Int64, behind before: RDBEncoder?, _ body: @escaping @Sendable (Piece) -> Void) {
    lock.lock()
    switch readers.way(of: reader, to: index) {
    case .own:
      lock.unlock()
      let before = Start(encoder: before ?? start)
      return host.inBackground { body(self.encode(before.encoder)) }
    case .kept(let keptIndex):
      let piece = kept[keptIndex]
      readers.took(reader, index)
      goOn()
      lock.unlock()
      return body(piece)
    case .next:
      waiting.append((reader, index, body))
      goOn()
      lock.unlock()
    }
  }

  func leave(_ reader: Int64) {
    lock.withLock {
      readers.leave(reader)
      goOn()
    }
  }

  /// Starts the next piece if a reader needs it and no other reader delays it. Called under the lock.
  private func goOn() {
    guard !isEncoding, !waiting.isEmpty else { return }
    guard let wait = readers.wait(now: HostClock.system.monotonicNanoseconds()) else {
      isEncoding = true
      return host.inBackground { self.encodeNext() }
    }
    guard !isTimed else { return }
    isTimed = true
    host.mainLoop.schedule(inMilliseconds: (wait + 999_999) / 1_000_000) {
      self.lock.withLock {
        self.isTimed = false
        self.goOn()
      }
    }
  }

  private struct Start: @unchecked Sendable { let encoder: RDBEncoder }

  /// Runs on one thread at a time.
  private func encodeNext() {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(SnapshotPieces.pieceBytes + 64 << 10)
    let limit = host.withCore { $0.configuration.saveRateLimit }
    limiter.setLimit(limit)
    let least = limit == 0 ? SnapshotPieces.pieceBytes : limiter.pieceBytes
    BackgroundPace.next(&encoder, atLeast: least, delayMicroseconds: delayMicroseconds) { bytes.append(contentsOf: $0) }
    // Waits before sending to keep the output below the limit. The pieces are small then, and no thread sleeps for
    // long.
    BackgroundPace.sleep(
      nanoseconds: limiter.wait(bytes: encoder.byteCount, now: HostClock.system.monotonicNanoseconds()))
    let piece = Piece(bytes: bytes, after: encoder.checkpoint)
    lock.lock()
    kept.append(piece)
    if readers.made() { kept.removeFirst() }
    isEncoding = false
    let served = waiting
    waiting = []
    for (reader, index, _) in served { readers.took(reader, index) }
    lock.unlock()
    if piece.after.isFinished {
      let group = self.group
      host.soon { $0.snapshotDrained(group: group) }
    }
    for (_, _, body) in served { body(piece) }
  }

  private func encode(_ before: RDBEncoder) -> Piece {
    var encoder = before
    var bytes: [UInt8] = []
    BackgroundPace.next(&encoder, atLeast: SnapshotPieces.pieceBytes, delayMicroseconds: delayMicroseconds) {
      bytes.append(contentsOf: $0)
    }
    return Piece(bytes: bytes, after: encoder.checkpoint)
  }
}

struct WeakSnapshotPieces { weak var pieces: SnapshotPieces? }
