internal import TernEngine

/// Replies of a follower that have seen more of the log than is known to be committed.
///
/// If no leader confirms them, they become NOLEADER, which promises that nothing was applied. So only the replies of
/// reads are held here, and all others of the same pipeline follow them unchanged.
final class HeldReads: NodePart {
  private let holding: Holding
  private var queue: HoldQueue = HoldQueue()

  init(_ holding: Holding) {
    self.holding = holding
    super.init(holding.engine, holding.effects)
  }

  var isEmpty: Bool { queue.isEmpty }

  /// Takes the new replies of all sessions that have read.
  ///
  /// - Parameter isCommitted: the whole log is committed
  func hold(isCommitted: Bool) {
    for session in engine.sessions.touched {
      guard let deferral = session.deferral, let last: Deferral.Replies = deferral.stretches.last?.replies else {
        continue
      }
      // A read that waits, such as XREAD or KEYS, has its reply later. It must find an empty buffer.
      let isUnanswered: Bool = last != .final && session.gates.contains(.blocked)
      if !isCommitted || isUnanswered, session.reply.count > 0 { take(deferral, of: session, isCommitted: isCommitted) }
      deferral.stretches.removeAll(keepingCapacity: true)
      if isUnanswered { deferral.note(last, from: 0) }
    }
  }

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
      (start, replies) = (end, next.replies)
    }
    session.reply.removeAll()
    if output.isWaiting { holding.keepOpenWhileHeld(session) }
  }

  /// For a read of the embedding program, which has seen the log up to `offset`.
  func wait(for offset: Int64, _ completion: @escaping (WriteOutcome) -> Void) {
    queue.append(.write(completion), offset: offset, since: steadyTime)
  }

  /// The log is committed up to `offset`. That may be under a later leader, if it has continued this node's log.
  func release(upTo offset: Int64) {
    while let item: HoldQueue.Item = queue.next(upTo: offset) {
      switch item {
      case .output(let session, _): holding.release(session, upTo: offset)
      case .write(let completion): completion(.durable)
      case .done: break
      }
    }
  }

  /// Replaces the replies that have waited since `time` by errors.
  func expire(since time: Int64) {
    while queue.oldest ?? .max <= time, let item: HoldQueue.Item = queue.next(upTo: .max) {
      let line: String = "NOLEADER no leader has confirmed the data that were read; try again"
      switch item {
      case .output(let session, let part): holding.fail(part, of: session, line)
      case .write(let completion): completion(.uncertain(line))
      case .done: break
      }
    }
  }
}
