/// A period in which the node's data do not change, and the backup's writer uploads nothing.
///
/// An active writer uploads heartbeats, from which other nodes see that it is alive. An idle writer saves those
/// uploads. It leaves a small *token* object in the store instead, and polls that object. A node that wants to take
/// over the backup removes the token. If the writer is still alive, it notices the removal and uploads a heartbeat.
///
///     writer                                         store      another node
///     uploads an idle heartbeat and a token      ──▶
///     reads the token every few seconds          ──▶
///                                                           ◀── removes the token, and waits
///     fails to read the token, lists the store,
///     and uploads a heartbeat                    ──▶        ──▶ sees that the writer is alive
///
/// A node that may not remove the token overwrites it. Some stores allow neither, so a writer goes idle only after it
/// has removed an object itself.
///
/// Reading the token also detects an unmounted volume or a failing store, and costs much less than an upload or a
/// listing. Tern 0.4.0 ignores the token, and treats the idle heartbeat as an ordinary heartbeat.
///
/// Only the thread that steps the `BackupMachine` uses this class.
final class IdlePeriod {
  /// The heartbeat that announced this idle period.
  let heartbeat: BackupObject
  /// The steady time at which the idle period began.
  let beganAt: Int64
  /// Whether a read of the token has failed, which means that the writer must end the idle period.
  private(set) var hasLostToken: Bool = false
  private var readDueAt: Int64

  /// The writer goes idle this many milliseconds after the last change to the data.
  static let delay: Int64 = 8000
  /// How many milliseconds another node waits after it has removed the token. That is enough time for a live writer to
  /// notice the removal, list the store, and upload a heartbeat.
  static let wakeTimeout: Int64 = 15_000
  /// The idle period ends when this many bytes of pings and Pub/Sub messages have accumulated in the log without being
  /// uploaded. The amount is limited because a successor can only continue the timeline if it still has those bytes.
  static let idleBytesMax: Int64 = 64 << 10
  /// Milliseconds between reads of the token.
  private static let readPeriod: Int64 = 4000

  init(after heartbeat: BackupObject, steady: Int64) {
    self.heartbeat = heartbeat
    beganAt = steady
    readDueAt = steady + Self.readPeriod
  }

  /// The stored bytes of a token that nobody has spoiled.
  static func bytes(of token: BackupObject) -> [UInt8] { token.pack(Array("resting".utf8)) }

  /// Wakes the writer that polls `token`. If that is impossible, `completion` receives the error of the removal.
  static func spoil(
    _ token: BackupObject, in store: KnownBackupStore, then completion: @escaping (BackupError?) -> Void
  ) {
    store.remove([token.name]) { removalError in
      guard let removalError else { return completion(nil) }
      // These bytes are shorter than any intact token, so a listing shows that the writer has been woken.
      store.write(token, packed: Array("woken".utf8)) { completion($0 == nil ? nil : removalError) }
    }
  }

  func readTokenIfDue(_ calls: BackupCalls) {
    guard calls.steady >= readDueAt else { return }
    let nextReadAt: Int64 = calls.steady + Self.readPeriod
    readDueAt = .max
    calls.ask(.read(heartbeat.token.name)) { [self] (answer: Result<[UInt8], BackupError>) in
      readDueAt = nextReadAt
      // The token's contents are checked, because some stores return zero bytes instead of an error for a missing
      // object.
      if (try? heartbeat.token.unpack(answer.get())) == nil { hasLostToken = true }
    }
  }
}
