internal import TernEngine

/// The subscriptions of the embedding program.
///
/// A client's messages are held by `Holding`, which disconnects the client when the leader changes. These subscriptions
/// must last, so they follow the rule of the change feeds: a message waits until its position in the log is committed,
/// under whichever leader. If a full sync replaces the log first, the message is dropped and the subscriber gets a gap
/// (rule 10).
package final class ProgramSubscriptions: NodePart {
  static let sentinelChannel: [UInt8] = Array("__sentinel__:hello".utf8)

  private var listeners: [ObjectIdentifier: (inbox: MessageInbox, session: Session)] = [:]
  /// Inboxes with entries that are not committed.
  private var waiting: [ObjectIdentifier: MessageInbox] = [:]
  private var hasUnstamped: Bool = false
  /// Whether any entry is not committed.
  @exclusivity(unchecked) private(set) var isWaiting: Bool = false
  /// The offset of the newest entry that is not committed.
  private(set) var awaitedOffset: Int64?
  /// The offset that `release` has last applied to all waiting inboxes.
  private var released: Int64?

  package func add(_ inbox: MessageInbox) {
    let isPattern: Bool = inbox.isPattern
    let session: Session = engine.pubsub.addListener(to: inbox.names, isPattern ? .pattern : .channel) {
      [unowned self] message, channel in
      // A pattern such as `*` is not meant for what sentinels say to each other.
      if isPattern, channel == Self.sentinelChannel { return }
      append(.message(message, channel: channel), to: inbox)
    }
    listeners[ObjectIdentifier(inbox)] = (inbox, session)
  }

  package func remove(_ inbox: MessageInbox) {
    guard let session: Session = listeners.removeValue(forKey: ObjectIdentifier(inbox))?.session else { return }
    waiting[ObjectIdentifier(inbox)] = nil
    engine.pubsub.removeListener(session)
  }

  private func append(_ item: MessageInbox.Item, to inbox: MessageInbox) {
    inbox.append(item)
    waiting[ObjectIdentifier(inbox)] = inbox
    (hasUnstamped, isWaiting) = (true, true)
  }

  /// Call this between units, when the transactions of all new messages are in the log.
  func stamp(_ offset: Int64) {
    guard hasUnstamped else { return }
    for inbox in waiting.values { inbox.stamp(offset) }
    hasUnstamped = false
    awaitedOffset = offset
    released = nil
  }

  func release(upTo committed: Int64) {
    guard committed != released else { return }
    released = committed
    waiting = waiting.filter { $0.value.release(upTo: committed) }
    if waiting.isEmpty { endWaiting() }
  }

  private func endWaiting() {
    waiting = [:]
    isWaiting = false
    awaitedOffset = nil
  }

  /// The log was replaced.
  func interrupt() {
    for listener in listeners.values { listener.inbox.interrupt() }
    endWaiting()
  }

  /// The primary has changed without a quorum, so its last messages may not have arrived.
  func noteFailover() {
    for listener in listeners.values { append(.gap(nil), to: listener.inbox) }
  }
}
