internal import TernEngine

/// A channel of publish and subscribe, with the type of its messages: `let orders: MessageChannel<Order> = "orders"`.
///
/// A `String` travels as plain text and ``Bytes`` as they are, as redis-cli sends and shows them. The ``ValueCoder``
/// encodes all other types. See <doc:Messages>.
public struct MessageChannel<Value>: Hashable, Sendable, ExpressibleByStringInterpolation, CustomStringConvertible {
  /// The channel's bytes.
  public var name: Bytes

  /// A channel by its bytes.
  public init(_ name: some KeyspaceBytes) { self.name = Bytes(name) }
  /// A channel by its text.
  public init(stringLiteral value: String) { name = Bytes(value) }

  /// The name, as ``Bytes`` show it.
  public var description: String { name.description }
}

extension ValueCoder {
  fileprivate func payload(of message: some Encodable, for channel: Bytes) throws(TernError) -> Bytes {
    if type(of: message) == String.self, let text: String = message as? String { return Bytes(text) }
    do { return try bytes(of: message) } catch {
      throw TernError(.notEncodable, "a message for the channel '\(channel)' cannot be encoded: \(error)")
    }
  }

  func message<Value: Decodable>(_ type: Value.Type, in payload: Bytes, from channel: Bytes) throws(TernError) -> Value
  {
    do throws(TernError) {
      guard type == String.self else { return try value(type, in: payload, at: channel) }
      guard let text: Value = payload.as(String.self) as? Value else {
        throw TernError(.notConvertible, "it is not UTF-8")
      }
      return text
    } catch {
      throw TernError(.notConvertible, "a message on the channel '\(channel)' is unreadable: \(error)")
    }
  }
}

extension KeyspaceCommand where Value == Int {
  /// Publishes a message as part of a declared transaction. The result is the number of subscribers on the leader.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public static func publish<Message: Encodable>(
    _ message: Message, to channel: MessageChannel<Message>, coder: any ValueCoder
  ) throws(TernError) -> KeyspaceCommand<Int> {
    .publish(channel: channel.name, message: try coder.payload(of: message, for: channel.name))
  }
}

extension KeyspaceLeading {
  /// Publishes a message on the leader, from where it reaches the subscribers on all nodes.
  ///
  /// - Throws: as ``Leader/run(_:)``; ``TernError/Code/notEncodable``.
  public func publish<Value: Encodable>(_ message: Value, to channel: MessageChannel<Value>) async throws {
    try await run(.publish(message, to: channel, coder: coder))
  }
}

extension KeyspaceTransacting {
  /// Publishes a message to the subscribers on all nodes. Works on every node, and returns when the message is
  /// committed.
  ///
  /// - Throws: as ``Leader/run(_:)``; ``TernError/Code/notEncodable``.
  public func publish<Value: Encodable>(_ message: Value, to channel: MessageChannel<Value>) async throws {
    try await leader().publish(message, to: channel)
  }
}

extension Writer {
  /// Publishes a message when the transaction is committed. If the transaction is undone, nobody gets the message.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public borrowing func publish<Value: Encodable>(_ message: Value, to channel: MessageChannel<Value>) throws(TernError)
  {
    _ = try run(.publish(message, to: channel, coder: coder))
  }

  /// Publishes a message to the channel with this name, when the transaction is committed.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  @_disfavoredOverload
  public borrowing func publish<Value: Encodable>(_ message: Value, to channel: some KeyspaceBytes) throws(TernError) {
    try publish(message, to: MessageChannel<Value>(channel))
  }
}
