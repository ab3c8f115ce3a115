/// Messages of clients, and notifications of changed keys.
extension Engine {
  /// The prefix of channels with messages between members of a cluster, which are part of the log. Clients may not
  /// publish to these.
  package static let reservedChannelPrefix = Array("__tern:".utf8)

  /// Publishes to this node's subscribers. Returns their number.
  @discardableResult
  package func publish(_ message: UnsafeRawBufferPointer, to channel: UnsafeRawBufferPointer, sharded: Bool = false)
    -> Int
  {
    if hot.pointee.keepsNotices {
      keep(.message(Array(message), channel: Array(channel), sharded: sharded))
      return pubsub.receiverCount(channel, sharded: sharded)
    }
    // The members of a cluster have sentinels of their own, which one server would not have.
    let isInternal: Bool = settings.offersQuorum && channel.elementsEqual("__sentinel__:hello".utf8)
    return pubsub.deliver(message, to: channel, sharded: sharded, skipsPatterns: isInternal) { sessions.touch($0) }
  }

  package func publish(_ message: [UInt8], to channel: [UInt8]) {
    message.withUnsafeBytes { message in channel.withUnsafeBytes { _ = publish(message, to: $0) } }
  }

  /// A RESP2 client with subscriptions may only use a few commands.
  func updateSubscribedGate(_ session: Session) {
    session.gates.subtract([.subscribed, .hearsMessages])
    guard !session.subscriptions.isEmpty else { return }
    session.gates.insert(session.reply.isRESP3 ? .hearsMessages : .subscribed)
  }

  /// Notifies observers of a changed key. As in Redis, watches and caches come first. An empty `event` is not
  /// published.
  @inline(never)
  func tellObservers(_ kind: KeyEventKind, _ event: StaticString, _ key: KeyView, in database: Int) {
    if hot.pointee.keepsNotices { return keep(.change(kind, event, key: key.copy, database: database)) }
    if hot.pointee.watchers > 0 { watches.breakAll(of: key, in: database) }
    if hot.pointee.trackers > 0 { tracking.invalidate(key.buffer) }
    if hot.pointee.keyWaits > 0 { noteChange(key, kind, in: database) }
    if hot.pointee.notifies, event.utf8CodeUnitCount > 0 { notify(kind, event, key, in: database) }
  }

  /// Publishes a keyspace event if `notify-keyspace-events` includes it.
  @inline(never)
  func notify(_ kind: KeyEventKind, _ event: StaticString, _ key: KeyView, in database: Int) {
    if hot.pointee.keepsNotices { return keep(.event(kind, event, key: key.copy, database: database)) }
    guard effects.isLeadersEvent(kind, publish: { notify($0, $1, key, in: database) }) else { return }
    guard let classes = settings.notifications, classes.includes(kind) else { return }
    let name = Array(UnsafeBufferPointer(start: event.utf8Start, count: event.utf8CodeUnitCount))
    if classes.keyspace { publish(name, to: Array("__keyspace@\(database)__:".utf8) + key.copy) }
    if classes.keyevent { publish(key.copy, to: Array("__keyevent@\(database)__:".utf8) + name) }
  }
}
