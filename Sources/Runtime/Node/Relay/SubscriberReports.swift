internal import TernEngine

/// Tells the leader about this follower's subscribers, so that PUBLISH and PUBSUB count them.
///
/// The reply to SUBSCRIBE or UNSUBSCRIBE waits until the leader knows. A PUBLISH that follows it then gets the right
/// count on any member. Without a link to a leader, nothing waits, and the next link begins with a report of all
/// subscribers.
final class SubscriberReports: NodePart {
  private let holding: Holding
  /// The output of these sessions is held back by an empty part until the leader has answered the ping with this
  /// number.
  private var waiting: [(session: Session, part: HeldOutput.Part, ping: Int64)] = []

  init(_ holding: Holding) {
    self.holding = holding
    super.init(holding.engine, holding.effects)
  }

  /// A link is being opened.
  func begin() { engine.pubsub.recordChanges(true) }

  /// The link takes no more reports.
  func end(committed: Int64) {
    engine.pubsub.recordChanges(false)
    release(upTo: .max, committed: committed)
  }

  func reportAll(on link: RelayLink) {
    for change in engine.pubsub.presentSubscriptions where Self.counts(change) { link.report(change) }
    link.ping(at: steadyTime)
  }

  /// Call this before new replies are sent.
  func reportChanges(on link: RelayLink) {
    let changes: [PubSub.Change] = engine.pubsub.takeChanges().filter(Self.counts)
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

  /// Sentinels must not wait for a leader.
  private static func counts(_ change: PubSub.Change) -> Bool { change.name != ProgramSubscriptions.sentinelChannel }

  private func hold(_ session: Session, until ping: Int64) {
    guard session.reply.count > 0, !session.gates.contains(.closing) else { return }
    let nothing: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
    waiting.append((session, holding.heldOutput(of: session).add(nothing, offset: .max, isPush: true), ping))
    engine.sessions.touch(session)
  }

  /// - Parameter committed: messages that have come meanwhile are released up to here
  func release(upTo ping: Int64, committed: Int64) {
    let count: Int = waiting.prefix { $0.ping <= ping }.count
    for (session, part, _) in waiting.prefix(count) {
      session.held?.settle(part)
      holding.release(session, upTo: committed)
    }
    waiting.removeFirst(count)
  }
}
