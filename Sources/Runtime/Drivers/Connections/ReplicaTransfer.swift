internal import TernEngine
internal import TernFormats
internal import TernNode

/// A full sync to one replica. All replicas of a snapshot share its pieces. The next piece is encoded while the
/// previous one is being sent, and no thread waits for a slow replica.
final class ReplicaTransfer: @unchecked Sendable {
  private static let piecesInFlightMax = 2

  private let host: NodeHost
  private let client: ClientConnection
  private let transfer: NodeEffect.Transfer
  private let pieces: SnapshotPieces
  // Used on the connection's loop.
  private var envelope: EnvelopeWriter?
  /// The index of the next piece.
  private var index = 0
  private var before: RDBEncoder?
  private var piecesInFlight = 0
  /// Bytes sent since the lock was last taken.
  private var uncountedBytes = 0
  private var isWaiting = false
  private var isEncoded = false
  private var isOver = false
  /// Why the transfer ends early. The snapshot is released only after every thread has stopped reading it.
  private var failure: String?

  init(_ host: NodeHost, _ client: ClientConnection, _ transfer: NodeEffect.Transfer, _ pieces: SnapshotPieces) {
    self.host = host
    self.client = client
    self.transfer = transfer
    self.pieces = pieces
  }

  func start() { client.onLoop { _ in self.next() } }

  private func next() {
    guard !isOver, failure == nil, !isWaiting, !isEncoded, piecesInFlight < ReplicaTransfer.piecesInFlightMax else {
      return
    }
    isWaiting = true
    pieces.piece(index, of: transfer.session.id, behind: before) { piece in
      // Never called directly, as the stack would grow with every piece that is already encoded.
      self.client.reactor.execute { self.take(piece) }
    }
  }

  private func take(_ piece: SnapshotPieces.Piece) {
    isWaiting = false
    if failure != nil { return finish() }
    isEncoded = piece.after.isFinished
    guard let bytes = wrap(piece) else {
      failure = "LZ4 could not compress: out of memory"
      if piecesInFlight == 0 { finish() }
      return
    }
    index += 1
    before = piece.after
    piecesInFlight += 1
    let count = bytes.count
    client.sendPiece(bytes) { error in self.sent(count, error) }
    next()
  }

  /// nil if there is no memory for compression.
  private func wrap(_ piece: SnapshotPieces.Piece) -> [UInt8]? {
    let isFirst = index == 0
    let isLast = piece.after.isFinished
    if !isFirst, !isLast, envelope == nil { return piece.bytes }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(piece.bytes.count + 256)
    if isFirst {
      bytes += transfer.preamble
      if transfer.job.isCompressed {
        guard let envelope = EnvelopeWriter(), let header = envelope.begin() else { return nil }
        self.envelope = envelope
        bytes += header
      }
    }
    if let envelope {
      guard piece.bytes.withUnsafeBytes({ raw in envelope.compress(raw) { bytes += $0 } }) else { return nil }
      if isLast, !envelope.end({ bytes += $0 }) { return nil }
    } else {
      bytes += piece.bytes
    }
    if isLast { bytes += transfer.trailer }
    return bytes
  }

  private func sent(_ count: Int, _ error: SystemError?) {
    piecesInFlight -= 1
    guard !isOver else { return }
    let now = host.clock.wallMilliseconds()
    if let error { failure = failure ?? error.description } else { uncountedBytes += count }
    if failure != nil { return isWaiting ? () : finish() }
    if isEncoded, piecesInFlight == 0 { return finish() }
    host.withCore {
      noteSent($0)
      $0.transferMoved(transfer.session, now: now)
    }
    next()
  }

  private func noteSent(_ core: NodeCore) {
    core.engine.statistics.replicationOutputBytes &+= Int64(uncountedBytes)
    uncountedBytes = 0
  }

  private func finish() {
    guard !isOver else { return }
    isOver = true
    pieces.leave(transfer.session.id)
    let now = host.clock.wallMilliseconds()
    host.withCore {
      noteSent($0)
      $0.transferCompleted(transfer.session, group: transfer.group, failure: failure, encoder: before, now: now)
    }
  }
}
