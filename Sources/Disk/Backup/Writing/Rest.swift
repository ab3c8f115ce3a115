/// A period in which the data do not change, and the writer uploads nothing.
///
///     writer                                   store                  another node
///     writes a resting heartbeat and a token ──▶
///     reads the token every few seconds      ──▶
///                                                ◀── removes the token, and waits
///     cannot read it: lists, and beats again ──▶ ──▶ sees that the writer is alive
///
/// The same read notices a lost mount or a failing store, and costs much less than an upload or a listing. Earlier
/// releases ignore the token, and take the heartbeat for an ordinary one.
final class Rest {
  let heartbeat: BackupObject
  let beganAt: Int64
  private(set) var hasLostToken: Bool = false
  private var readDueAt: Int64

  /// A rest begins this long after the last change.
  static let delay: Int64 = 8000
  /// Time for a writer to miss its token, list the store, and upload a heartbeat.
  static let wakeTimeout: Int64 = 15_000
  /// This many bytes of pings and messages end a rest. A successor needs them in its log to continue the timeline.
  static let idleBytesMax: Int64 = 64 << 10
  private static let readPeriod: Int64 = 4000

  init(after heartbeat: BackupObject, steady: Int64) {
    self.heartbeat = heartbeat
    beganAt = steady
    readDueAt = steady + Self.readPeriod
  }

  func readTokenIfDue(_ calls: BackupCalls) {
    guard calls.steady >= readDueAt else { return }
    let next: Int64 = calls.steady + Self.readPeriod
    readDueAt = .max
    calls.ask(.read(heartbeat.token.name)) { [self] (answer: Result<[UInt8], BackupError>) in
      readDueAt = next
      // A store may answer with no bytes for a missing object.
      if (try? heartbeat.token.unpack(answer.get())) == nil { hasLostToken = true }
    }
  }
}
