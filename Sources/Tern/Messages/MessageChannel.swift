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
  /// Text is sent as it is, and any other message encoded. An optional text is unwrapped, and nil sends nothing.
  func payload<Message: Encodable>(of message: Message, for channel: Bytes) throws(TernError) -> Bytes? {
    if Message.self == String.self || Message.self == String?.self { return (message as? String).map { Bytes($0) } }
    do { return try bytes(of: message) } catch {
      throw TernError(.notEncodable, "a message for the channel '\(channel)' cannot be encoded: \(error)")
    }
  }

  func message<Value: Decodable>(_ type: Value.Type, in payload: Bytes, from channel: Bytes) throws(TernError) -> Value
  {
    do throws(TernError) {
      guard type == String.self || type == String?.self else { return try value(type, in: payload, at: channel) }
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
  /// Publishes a message in a pipeline. The result is the number of subscribers on the leader.
  public static func publish<Message: Encodable & Sendable>(
    _ message: Message, to channel: MessageChannel<Message>
  ) -> KeyspaceCommand<Int> {
    KeyspaceCommand { coder in
      guard let payload: Bytes = try coder.payload(of: message, for: channel.name) else {
        return KeyspaceCommand(KeyspaceRequest("PING")) { _ in 0 }
      }
      return .publish(channel: channel.name, message: payload)
    }
  }
}

extension Writer {
  /// Publishes a message when the transaction is committed. If the transaction is undone, nobody gets the message.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public borrowing func publish<Value: Encodable>(_ message: Value, to channel: MessageChannel<Value>) throws(TernError)
  {
    guard let payload: Bytes = try coder.payload(of: message, for: channel.name) else { return }
    _ = try run(.publish(channel: channel.name, message: payload))
  }

  /// Publishes a message to the channel with this name, when the transaction is committed.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  @_disfavoredOverload
  public borrowing func publish<Value: Encodable>(_ message: Value, to channel: some KeyspaceBytes) throws(TernError) {
    try publish(message, to: MessageChannel<Value>(channel))
  }
}
