internal import TernNode

/// Publish and subscribe: see <doc:Messages>.
extension TernKeyspace {
  /// Publishes a message to the subscribers on all instances, and returns when it is committed.
  ///
  /// - Throws: the errors of a typed command; ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func publish<Value: Encodable>(
    _ message: Value, to channel: MessageChannel<Value>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(.publish(message, to: channel, coder: coder), fileID: fileID, line: line)
  }

  /// Publishes a message to the subscribers of the channel with this name, on all instances, and returns when it is
  /// committed.
  public nonisolated(nonsending) func publish<Value: Encodable>(
    _ message: Value, to channel: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await publish(message, to: MessageChannel<Value>(channel), fileID: fileID, line: line)
  }

  /// Keeps an optional text from being published as JSON, in quotes. It publishes nothing for nil.
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "unwrap the optional")
  public func publish(
    _ message: String?, to channel: String, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    guard let message else { return }
    try await publish(message, to: MessageChannel<String>(channel), fileID: fileID, line: line)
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
    try checkOptions()
    callSite(at: CallSite(fileID, line), named: "subscribe")?.add(1, to: .calls)
    return drivingSimulation(try await leader.subscribe(toAll: channels, buffer: buffer))
  }

  /// Subscribes to all channels that match a glob, as `PSUBSCRIBE` does: `"orders:*"`, or a ``Namespace/pattern``.
  public func subscribe<Value: Decodable>(
    matching pattern: some KeyspaceBytes, as type: Value.Type, buffer: MessageBuffer = MessageBuffer(),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> MessageSubscription<Value> {
    try checkOptions()
    callSite(at: CallSite(fileID, line), named: "subscribe")?.add(1, to: .calls)
    return drivingSimulation(try await leader.subscribe(matching: pattern, as: type, buffer: buffer))
  }

  /// In a simulation, a message reaches a follower only while virtual time passes, so a waiting consumer advances it.
  private func drivingSimulation<Value>(_ subscription: MessageSubscription<Value>) -> MessageSubscription<Value> {
    guard case .simulated(let host) = backend else { return subscription }
    var copy: MessageSubscription<Value> = subscription
    copy.simulation = host.recordHost
    return copy
  }
}
