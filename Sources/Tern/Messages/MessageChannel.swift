internal import TernEngine

/// A publish/subscribe channel, with the type of its messages: `let orders: MessageChannel<Order> = "orders"`.
///
/// A `String` travels as plain text and ``Bytes`` as they are, as redis-cli sends and shows them. The ``ValueCoder``
/// encodes all other types. See <doc:Messages>.
public struct MessageChannel<Value>: Hashable, Sendable, ExpressibleByStringInterpolation, CustomStringConvertible {
  /// The channel's name, as bytes.
  public var name: Bytes

  /// Creates a channel with the given name.
  public init(_ name: some KeyspaceBytes) { self.name = Bytes(name) }
  /// Creates a channel whose name is a string literal.
  public init(stringLiteral value: String) { name = Bytes(value) }

  /// The channel's name as text, formatted like the description of ``Bytes``.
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
  /// Returns a command that publishes a message, for use in a transaction that is made of commands. Its result is the
  /// number of subscribers on the leader.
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
  /// - Throws: the errors of ``Leader/run(_:)``; ``TernError/Code/notEncodable``.
  public func publish<Value: Encodable>(_ message: Value, to channel: MessageChannel<Value>) async throws {
    try await run(.publish(message, to: channel, coder: coder))
  }
}

extension KeyspaceTransacting {
  /// Publishes a message to the subscribers on all nodes. Works on every node, and returns when the message is
  /// committed.
  ///
  /// - Throws: the errors of ``Leader/run(_:)``; ``TernError/Code/notEncodable``.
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
