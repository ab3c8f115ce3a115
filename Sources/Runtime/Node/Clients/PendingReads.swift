internal import TernEngine

/// The reads on snapshots whose clients are waiting.
///
/// Their replies are held like those of other commands that have waited: on a leader until the log is committed
/// (`Holding.holdOutput`), and on a follower until the leader has confirmed it (`RelayFollower.holdReads`). The log
/// then includes all that the snapshot had.
final class PendingReads: NodePart {
  private var bySession: [Int64: PendingRead] = [:]

  func begin(_ read: SnapshotRead, for session: Session, epoch: UInt64?, replyBytesMax: Int) {
    let pending: PendingRead = PendingRead(read, sessionID: session.id, epoch: epoch, replyBytesMax: replyBytesMax)
    if session.gates.contains(.confirmed) { pending.expiryTime = engine.dataTime }
    engine.block(session, .host(PendingRead.waitName))
    bySession.updateValue(pending, forKey: session.id)?.isCancelled.raise()
    effects.append(.readOnSnapshot(pending))
  }

  func cancel(for session: Session) {
    if !bySession.isEmpty { bySession.removeValue(forKey: session.id)?.isCancelled.raise() }
  }

  /// Returns the session if it still waits for this read.
  fileprivate func end(_ read: PendingRead) -> Session? {
    guard bySession[read.sessionID] === read else { return nil }
    bySession[read.sessionID] = nil
    guard let session = engine.sessions[read.sessionID], case .host(PendingRead.waitName)? = session.blocked else {
      return nil
    }
    return session
  }
}

/// One read on a snapshot. A driver calls `open`, `run` and `close`, in one thread at a time, until `close` returns
/// true.
package final class PendingRead: @unchecked Sendable {
  /// The state of its blocked session.
  package static let waitName: String = "snapshot"

  fileprivate let sessionID: Int64
  fileprivate let isCancelled: Flag = Flag()
  /// On a follower, keys count as expired only up to this time. It may lack a write that has prolonged a later one.
  fileprivate var expiryTime: Int64 = .max
  private let read: SnapshotRead
  /// `NodeCore.readEpoch` when the command arrived.
  private let epoch: UInt64?
  private let replyBytesMax: Int
  private let reply: ReplyBuffer = ReplyBuffer()
  private var snapshot: Snapshot?
  private var outcome: Result<SnapshotRead.Outcome, CommandError> = .success(.notYet)
  private var nanoseconds: Int64 = 0
  /// The size at which the reply was too large for the client.
  private var excessBytes: Int?

  fileprivate init(_ read: SnapshotRead, sessionID: Int64, epoch: UInt64?, replyBytesMax: Int) {
    (self.read, self.sessionID, self.epoch, self.replyBytesMax) = (read, sessionID, epoch, replyBytesMax)
    reply.isRESP3 = read.isRESP3
    reply.cutsOff = { [unowned self] bytes in
      if bytes > self.replyBytesMax { excessBytes = bytes }
      return excessBytes != nil
    }
  }

  deinit { reply.destroy() }

  /// Takes the snapshot, under the lock. A read that waits for a thread has none, as that would keep overwritten data
  /// in memory.
  package func open(in node: NodeCore, now: Int64) {
    guard !isCancelled.isUp else { return }
    node.setTime(now)
    // A full sync may have removed the data since the command arrived.
    guard !node.engine.gates.contains(.loading) else {
      outcome = .failure(CommandError("LOADING Redis is loading the dataset in memory"))
      return
    }
    snapshot = node.engine.takeSnapshot().withTime(atMost: expiryTime)
  }

  /// Runs without the lock.
  package func run(isStopping: Flag, monotonicNanoseconds: () -> Int64) {
    guard let snapshot else { return }
    let began: Int64 = monotonicNanoseconds()
    do throws(CommandError) {
      outcome = .success(try read.run(snapshot, reply) { [isCancelled] in isCancelled.isUp || isStopping.isUp })
    } catch {
      outcome = .failure(error)
    }
    nanoseconds &+= monotonicNanoseconds() &- began
  }

  /// Releases the snapshot and answers the client, under the lock. Returns false if the read must run again.
  package func close(in node: NodeCore, now: Int64) -> Bool {
    node.setTime(now)
    if let snapshot = snapshot.take() { node.engine.release(snapshot) }
    // Another leader may have undone changes that the snapshot contains.
    if node.readEpoch != epoch {
      outcome = .failure(CommandError("NOLEADER another epoch began during \(read.command.uppercased()); try again"))
    }
    if case .success(.notYet) = outcome, !isCancelled.isUp { return false }
    guard let session = node.reads.end(self) else { return true }
    // Unsent replies to earlier commands count for the limit, too.
    if !node.cutsOff(session, replyOf: excessBytes ?? session.reply.count + reply.count) {
      if excessBytes != nil {
        outcome = .failure(CommandError("ERR the reply exceeds the client's output buffer limit"))
      }
      read.answer(session, in: node.engine, outcome.map { _ in reply }, nanoseconds: nanoseconds)
    }
    node.afterEvent()
    return true
  }
}
