internal import TernEngine

/// Holds a follower's replies to reads that may have seen uncommitted writes, until those writes are committed.
///
/// If no leader confirms the commit in time, the replies are replaced by NOLEADER, an error which guarantees that the
/// command had no effect. That is why only replies to reads wait here. The other replies of the same pipeline are
/// queued behind them, and are never replaced.
///
/// The node's lock guards this state.
final class HeldReads: NodePart {
  private let holding: Holding
  private var queue: HoldQueue = HoldQueue()

  init(_ holding: Holding) {
    self.holding = holding
    super.init(holding.engine, holding.effects)
  }

  var isEmpty: Bool { queue.isEmpty }

  /// Holds the new replies of all sessions that have run reads since the last call.
  ///
  /// - Parameter isCommitted: Whether the follower's whole log is known to be committed.
  func hold(isCommitted: Bool) {
    for session in engine.sessions.touched {
      guard let deferral = session.deferral, let last: Deferral.Replies = deferral.stretches.last?.replies else {
        continue
      }
      // A read that blocks, such as XREAD or a long KEYS, writes its reply later. That reply is marked below as
      // starting at byte 0, so the earlier replies must leave the buffer now.
      let isUnanswered: Bool = last != .final && session.gates.contains(.blocked)
      let mustEmptyBuffer: Bool = !isCommitted || isUnanswered
      if mustEmptyBuffer, session.reply.count > 0 { take(deferral, of: session, isCommitted: isCommitted) }
      deferral.stretches.removeAll(keepingCapacity: true)
      if isUnanswered { deferral.note(last, from: 0) }
    }
  }

  /// Moves the session's reply buffer to its held output. `Deferral.stretches` tells which byte ranges are replies to
  /// reads, and only those ranges wait for the commit.
  private func take(_ deferral: Deferral, of session: Session, isCommitted: Bool) {
    let output: HeldOutput = holding.heldOutput(of: session)
    let offset: Int64 = engine.log.endOffset
    let bytes: UnsafeRawBufferPointer = session.reply.bytes
    var start: Int = 0
    var replies: Deferral.Replies = .final
    for next in deferral.stretches + [(bytes.count, .final)] {
      let end: Int = min(max(next.start, start), bytes.count)
      let stretch: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
      if replies == .final || isCommitted {
        output.follow(stretch)
      } else if !stretch.isEmpty {
        let part: HeldOutput.Part = output.add(stretch, offset: offset, isPush: false)
        if replies == .readsAndMore {
          part.failure = "UNCERTAIN the command has run, but no leader has confirmed the data that it read"
        }
        queue.append(.output(session, part), offset: offset, since: steadyTime)
      }
      start = end
      replies = next.replies
    }
    session.reply.removeAll()
    if output.isWaiting { holding.keepOpenWhileHeld(session) }
  }

  /// Calls `completion` when the log is committed up to `offset`, or when the wait has timed out. The embedding program
  /// uses this for a read that has seen the log up to `offset`.
  func wait(for offset: Int64, completion: @escaping (WriteOutcome) -> Void) {
    queue.append(.write(completion), offset: offset, since: steadyTime)
  }

  /// Releases the replies that depend only on the log up to `offset`, which is now committed. The commit may come from
  /// a later leader, provided that its log continues this node's log.
  func release(upTo offset: Int64) {
    while let item: HoldQueue.Item = queue.next(upTo: offset) {
      switch item {
      case .output(let session, _): holding.release(session, upTo: offset)
      case .write(let completion): completion(.durable)
      case .done: break
      }
    }
  }

  /// Replaces replies with errors if they began to wait at or before `time`, in milliseconds of the steady clock.
  func expire(since time: Int64) {
    while queue.oldest ?? .max <= time, let item: HoldQueue.Item = queue.next(upTo: .max) {
      let errorText: String = "NOLEADER no leader has confirmed the data that were read; try again"
      switch item {
      case .output(let session, let part): holding.fail(part, of: session, error: errorText)
      case .write(let completion): completion(.uncertain(errorText))
      case .done: break
      }
    }
  }
}
