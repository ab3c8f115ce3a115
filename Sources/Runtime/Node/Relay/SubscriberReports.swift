internal import TernEngine

/// Tells the leader about this follower's subscribers, so that PUBLISH and PUBSUB count them.
///
/// The reply to SUBSCRIBE or UNSUBSCRIBE is held until the leader has learned of the change, which the follower finds
/// out by sending a ping after the report. A later PUBLISH then returns the right count on any member. While there is
/// no link to a leader, replies are not held, and the next link begins with a report of all subscribers.
///
/// The node's lock guards this state.
final class SubscriberReports: NodePart {
  private let holding: Holding
  /// The sessions whose replies wait for the leader. `part` is an empty placeholder that blocks the session's output
  /// until the leader has answered the ping with the number `ping`.
  private var waiting: [(session: Session, part: HeldOutput.Part, ping: Int64)] = []

  init(_ holding: Holding) {
    self.holding = holding
    super.init(holding.engine, holding.effects)
  }

  /// Starts recording changes of subscriptions. Call this when a link to the leader is being opened.
  func begin() { engine.pubsub.recordChanges(true) }

  /// Stops recording changes of subscriptions, and releases all waiting replies. Call this when the link can no longer
  /// carry reports.
  func end(committed: Int64) {
    engine.pubsub.recordChanges(false)
    release(upTo: .max, committed: committed)
  }

  func reportAll(on link: RelayLink) {
    for change in engine.pubsub.presentSubscriptions where Self.isReported(change) { link.report(change) }
    link.ping(at: steadyTime)
  }

  /// Reports new changes of subscriptions, and holds the replies of the sessions that made them. Call this before new
  /// replies are sent to clients.
  func reportChanges(on link: RelayLink) {
    let changes: [PubSub.Change] = engine.pubsub.takeChanges().filter(Self.isReported)
    guard !changes.isEmpty else { return }
    var lastID: Int64?
    for change in changes {
      if link.phase == .ready { link.report(change) }
      if change.sessionID != lastID, let session = engine.sessions[change.sessionID] {
        hold(session, until: link.pings + 1)
      }
      lastID = change.sessionID
    }
    if link.phase == .ready { link.ping(at: steadyTime) }
  }

  /// Subscriptions to the sentinels' hello channel are not reported, because a sentinel must never wait for a leader.
  private static func isReported(_ change: PubSub.Change) -> Bool {
    change.name != ProgramSubscriptions.sentinelChannel
  }

  private func hold(_ session: Session, until ping: Int64) {
    guard session.reply.count > 0, !session.gates.contains(.closing) else { return }
    let noBytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
    waiting.append((session, holding.heldOutput(of: session).add(noBytes, offset: .max, isPush: true), ping))
    engine.sessions.touch(session)
  }

  /// Releases the replies that were waiting for pings up to the number `ping`.
  ///
  /// - Parameter committed: The commit offset. Messages that were queued behind those replies are released only if they
  ///   depend on nothing after this offset.
  func release(upTo ping: Int64, committed: Int64) {
    let count: Int = waiting.prefix { $0.ping <= ping }.count
    for (session, part, _) in waiting.prefix(count) {
      session.held?.settle(part)
      holding.release(session, upTo: committed)
    }
    waiting.removeFirst(count)
  }
}
