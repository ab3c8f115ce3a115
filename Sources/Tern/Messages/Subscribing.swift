internal import TernDrivers
internal import TernEngine
package import TernNode

extension KeyspaceTransacting {
  /// Subscribes to a channel, on any node. The subscription delivers every message that is published after this call
  /// has returned, or reports that it has missed some. It survives failovers and full syncs. See <doc:Messages>.
  ///
  /// If the node is still starting, or has no link to its leader, the call first waits for up to
  /// ``Node/Configuration/leaderTimeout``.
  ///
  /// - Throws: ``TernError/Code/notRunning``; ``TernError/Code/configuration`` for a limit below 1 or a channel that
  ///   begins with `__tern:`; `CancellationError`.
  public func subscribe<Value: Decodable>(
    to channel: MessageChannel<Value>, buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(toAll: [channel], buffer: buffer)
  }

  /// Subscribes to several channels at once. Messages arrive in one common order across the channels. The guarantees
  /// and errors are those of ``subscribe(to:buffer:)``.
  public func subscribe<Value: Decodable>(
    toAll channels: [MessageChannel<Value>], buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await leader().subscribe(toAll: channels, buffer: buffer)
  }

  /// Subscribes to all channels that match a glob pattern, as `PSUBSCRIBE` does: `"orders:*"`, or a
  /// ``Namespace/pattern``. The guarantees and errors are those of ``subscribe(to:buffer:)``.
  public func subscribe<Value: Decodable>(
    matching pattern: some KeyspaceBytes, as type: Value.Type, buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await leader().subscribe(matching: pattern, as: type, buffer: buffer)
  }
}

extension KeyspaceLeading {
  /// Subscribes to a channel, and returns the sequence of its messages. See
  /// ``KeyspaceTransacting/subscribe(to:buffer:)``. On a ``RedisClusterKeyspace``, a lost connection is reported as
  /// missed messages.
  public func subscribe<Value: Decodable>(
    to channel: MessageChannel<Value>, buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(toAll: [channel], buffer: buffer)
  }

  /// Subscribes to several channels, and returns one sequence of all their messages. See
  /// ``KeyspaceTransacting/subscribe(toAll:buffer:)``.
  public func subscribe<Value: Decodable>(
    toAll channels: [MessageChannel<Value>], buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await subscription(to: MessageInbox(channels.map(\.name), isPattern: false, buffer))
  }

  /// Subscribes to all channels that match a glob pattern. See ``KeyspaceTransacting/subscribe(matching:as:buffer:)``.
  /// On a Redis Cluster, the subscription does not receive messages from the channels of a ``Partition``.
  public func subscribe<Value: Decodable>(
    matching pattern: some KeyspaceBytes, as type: Value.Type, buffer: MessageBuffer = MessageBuffer()
  ) async throws -> MessageSubscription<Value> {
    try await subscription(to: MessageInbox([Bytes(pattern)], isPattern: true, buffer))
  }

  private func subscription<Value: Decodable>(to inbox: MessageInbox) async throws -> MessageSubscription<Value> {
    guard let source: any MessageSource = self as? any MessageSource else {
      throw TernError(.refused, "\(Self.self) does not support subscriptions")
    }
    return MessageSubscription(try await source.subscriber(for: inbox))
  }
}

extension MessageInbox {
  package convenience init(_ names: [Bytes], isPattern: Bool, _ buffer: MessageBuffer) throws(TernError) {
    guard let first: Bytes = names.first else {
      throw TernError(.configuration, "a subscription needs at least one channel")
    }
    guard buffer.messages > 0, buffer.bytes > 0 else {
      throw TernError(
        .configuration, "the buffer of the subscription to '\(first)' must hold at least one message and one byte")
    }
    if let reserved: Bytes = names.first(where: { $0.starts(with: Engine.reservedChannelPrefix) }) {
      throw TernError(
        .configuration, "'\(reserved)' cannot be subscribed to: channels that begin with __tern: are reserved")
    }
    self.init(names: names.map(\.array), isPattern: isPattern, messagesMax: buffer.messages, bytesMax: buffer.bytes)
  }
}

/// The leader's handle of a store that has subscriptions.
package protocol MessageSource {
  func subscriber(for inbox: MessageInbox) async throws -> Subscriber
}

extension Leader: MessageSource {
  package func subscriber(for inbox: MessageInbox) async throws -> Subscriber {
    // The first sync of a follower would skip a message that the caller publishes next.
    let end: ContinuousClock.Instant = node.clock.after(limit)
    try await node.awaitStart(until: end)
    while node.clock.now < end, try await !node.whenUnlocked(receivesMessages) {
      try await node.clock.sleep(for: .milliseconds(10))
    }
    try Task.checkCancellation()
    if try await node.whenUnlocked({ node.host.withCore { $0.engine.relocation != nil } }) {
      try await node.successor.review(staying)
    }
    try await node.whenUnlocked {
      try node.enterCoreTyped(refuses: false) { core in core.program.subscriptions.add(inbox) }
    }
    node.commands.commits.state.openOutcomes.add()
    let waiter: Int? = node.waiters.addBlocked { core in
      // The main loop may not have passed on the last messages yet.
      core.deliverMessages()
      inbox.end(keepsReady: true)
    }
    guard let waiter else { throw Node.notRunning }
    let subscriber: Subscriber = Subscriber(inbox, coder: node.coder) {
      [host = node.host, waiters = node.waiters, successor = node.successor] in
      waiters.remove(waiter)
      successor.remove(inbox)
      host.soon { core in core.program.subscriptions.remove(inbox) }
    }
    try await node.successor.add(inbox, of: self)
    return subscriber
  }

  private func receivesMessages() throws(TernError) -> Bool {
    try node.enterCoreTyped(refuses: false) { core in core.leaderAddress == .here || core.isConnectedToPrimary }
  }
}
