internal import TernNode

/// Publish and subscribe: see <doc:Messages>.
extension TernKeyspace {
  /// Publishes a message to the subscribers on all instances, and returns when it is committed.
  ///
  /// - Throws: the errors of a typed command; ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func publish<Value: Encodable>(
    _ message: Value, to channel: MessageChannel<Value>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    guard let payload: Bytes = try coder.payload(of: message, for: channel.name) else { return }
    try await run(.publish(channel: channel.name, message: payload), fileID: fileID, line: line)
  }

  /// Publishes a message to the subscribers of the channel with this name, on all instances, and returns when it is
  /// committed.
  public nonisolated(nonsending) func publish<Value: Encodable>(
    _ message: Value, to channel: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await publish(message, to: MessageChannel<Value>(channel), fileID: fileID, line: line)
  }

  /// Subscribes to a channel. The subscription has every message that is published after this call has returned, or
  /// reports that it has missed some. It lasts through failovers and full syncs.
  ///
  /// - Throws: ``TernError/Code/notRunning``; ``TernError/Code/configuration`` for a buffer's limit below 1, or a
  ///   channel that begins with `__tern:`; `CancellationError`.
  public func subscribe<Value: Decodable>(
    to channel: MessageChannel<Value>, buffer: MessageBuffer = MessageBuffer(),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(toAll: [channel], buffer: buffer, fileID: fileID, line: line)
  }

  /// Subscribes to the channel with this name, whose messages have this type.
  public nonisolated(nonsending) func subscribe<Value: Decodable>(
    to channel: some KeyspaceBytes, as type: Value.Type, buffer: MessageBuffer = MessageBuffer(),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(toAll: [MessageChannel<Value>(channel)], buffer: buffer, fileID: fileID, line: line)
  }

  /// Subscribes to several channels at once. Messages keep their order across these channels.
  public func subscribe<Value: Decodable>(
    toAll channels: [MessageChannel<Value>], buffer: MessageBuffer = MessageBuffer(),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(MessageInbox(channels.map(\.name), isPattern: false, buffer), at: CallSite(fileID, line))
  }

  /// Subscribes to all channels that match a glob, as `PSUBSCRIBE` does: `"orders:*"`, or a ``Namespace/pattern``.
  /// On a Redis Cluster, the subscription does not receive messages from the channels of a ``Partition``.
  public func subscribe<Value: Decodable>(
    matching pattern: some KeyspaceBytes, as type: Value.Type, buffer: MessageBuffer = MessageBuffer(),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> MessageSubscription<Value> {
    try await subscribe(MessageInbox([Bytes(pattern)], isPattern: true, buffer), at: CallSite(fileID, line))
  }

  /// A node's subscription follows a mirror's switch by itself, so it is not routed.
  private func subscribe<Value: Decodable>(
    _ inbox: MessageInbox, at site: CallSite
  ) async throws -> MessageSubscription<Value> {
    if let refusal { throw refusal }
    callSite(at: site, named: "subscribe")?.add(1, to: .calls)
    switch location {
    case .node(let node): return MessageSubscription(try await node.subscriber(for: inbox, within: timeLimit(on: node)))
    case .redisCluster(let cluster): return MessageSubscription(try await cluster.subscriber(for: inbox))
    case .simulated(let instance):
      let subscriber: Subscriber = try await instance.subscriber(for: inbox, within: timeLimit(on: instance))
      var subscription = MessageSubscription<Value>(subscriber)
      // A message reaches a follower only while virtual time passes, so a waiting consumer advances it.
      subscription.simulation = instance.recordHost(timeLimit: nil)
      return subscription
    }
  }
}
