internal import TernEngine
internal import TernFormats
internal import TernReplication

/// Reads the primary's live stream with a session of its own.
struct PrimaryStream {
  var session: Session?
  var pending: [UInt8] = []
  /// Commands of a MULTI without EXEC so far. They are logged with the EXEC, so that after a broken link the stream
  /// resumes before the transaction.
  var unlogged: [UInt8] = []
  /// A REPLCONF GETACK is answered after the batch that contains it.
  var needsAcknowledgement = false
  /// The commands that are being executed include heartbeats, which must not be logged.
  var hasHeartbeats: Bool = false
  var leaseNotices: [LeaseNotice] = []
  /// The latest stretch of the log whose commands have not changed the data, such as PING and PUBLISH.
  var idleTail: Range<Int64> = -1 ..< -1
  /// Input during a pause.
  var held = HeldStream()
  var databaseIndex: Int { session.map { $0.missingDatabase ?? $0.databaseIndex } ?? 0 }
  /// Belongs to the present link, whose stream may be compressed.
  var expander = LinkExpander(.stream)
  /// Bytes of the link that may be the beginning of a compressed envelope.
  var heldWireBytes = 0
  /// Errors that were not logged, since another one was logged shortly before.
  private var unloggedErrors = 0
  private var errorLoggedAt: Int64 = .min / 2

  /// Compressed input is partly applied. After a pause, the rest is released with the held input.
  var hasMore: Bool { expander.hasMore && held.pieces.isEmpty }

  /// The live stream of a link begins.
  mutating func begin() {
    expander = LinkExpander(.stream)
    heldWireBytes = 0
    idleTail = -1 ..< -1
  }

  /// The commands at these offsets have not changed the data.
  mutating func noteIdle(_ offsets: Range<Int64>) {
    idleTail =
      (idleTail.upperBound == offsets.lowerBound ? idleTail.lowerBound : offsets.lowerBound)..<offsets.upperBound
  }

  mutating func discardPartialCommand(_ engine: Engine) {
    (held, pending, unlogged) = (HeldStream(), [], [])
    guard let session else { return }
    session.discardPartialRequest()
    engine.abandonTransaction(session)
  }

  /// At most one error a second is logged, unless `isLogged`. Returns the end of the line for this one; nil if it gets
  /// none.
  mutating func noteError(now: Int64, isLogged: Bool) -> String? {
    guard now - errorLoggedAt >= 1000 || isLogged else {
      unloggedErrors += 1
      return nil
    }
    defer { (errorLoggedAt, unloggedErrors) = (now, 0) }
    return unloggedErrors > 0 ? " (\(unloggedErrors) more since the last such line)" : ""
  }
}

/// Input from the primary during CLIENT PAUSE. As in Redis, the data do not change meanwhile, so that they can be
/// inspected or copied. The `MemoryBudget` also holds it.
struct HeldStream {
  var pieces: [[UInt8]] = []
  var byteCount = 0
  /// The limit is reached, so TCP holds further input.
  var isFull = false
  static let bytesMax = 16 << 20
  /// Executed in one step while the lock is held.
  static let stepBytes = 1 << 20

  /// Returns whether the limit has just been reached.
  mutating func add(_ bytes: UnsafeRawBufferPointer, isMemoryShort: Bool) -> Bool {
    pieces.append(Array(bytes))
    byteCount += bytes.count
    guard byteCount > (isMemoryShort ? Self.stepBytes : Self.bytesMax), !isFull else { return false }
    isFull = true
    return true
  }
}
