import TernDrivers
package import TernWire

/// One connection, with commands pipelined in the order of the calls and every wait bounded.
///
/// Safe to use from several tasks at once. The connection closes when the object goes away.
package final class RedisConnection: Sendable {
  package typealias Message = (channel: String, payload: String)
  package typealias Messages = AsyncThrowingStream<Message, any Error>

  package let endpoint: ServerAddress
  private let connection: ServerConnection
  private let commandTimeout: Duration
  private let messages: Messages
  private let inbox: Messages.Continuation

  private init(endpoint: ServerAddress, commandTimeout: Duration) {
    self.endpoint = endpoint
    self.commandTimeout = commandTimeout
    // Old messages are dropped for a slow reader, as the server would disconnect it.
    (messages, inbox) = Messages.makeStream(bufferingPolicy: .bufferingNewest(4096))
    connection = ServerConnection(endpoint) { [inbox] parts in
      let words: [String] = parts.compactMap(\.text)
      if words.count > 2, ["message", "pmessage"].contains(words[0]) {
        inbox.yield((words[words.count - 2], words[words.count - 1]))
      }
    } onEnd: { [inbox] in
      inbox.finish(throwing: RedisClientError(.connectionClosed, $0))
    }
  }

  /// Connects and, when there is a password, authenticates as the default user.
  /// - Parameters:
  ///   - timeout: for the TCP connection, name lookup included.
  ///   - commandTimeout: for each reply, AUTH's included. A reply that is late closes the connection.
  package static func connect(
    to endpoint: ServerAddress, password: String? = nil, timeout: Duration = .seconds(2),
    commandTimeout: Duration = .seconds(2)
  ) async throws(RedisClientError) -> RedisConnection {
    let connection = RedisConnection(endpoint: endpoint, commandTimeout: commandTimeout)
    do throws(RedisClientError) {
      _ = try await connection.exchange([], within: timeout)
    } catch {
      throw RedisClientError(error.code == .cancelled ? .cancelled : .cannotConnect, error.message)
    }
    if let password { _ = try await connection.command("AUTH", password) }
    return connection
  }

  /// Returns the server's reply, even if it is an error. Throws only if there is no reply.
  package func send(_ arguments: [[UInt8]]) async throws(RedisClientError) -> RESPValue {
    try await exchange([RESPCommand.encode(arguments)], within: commandTimeout).first ?? .null
  }

  package func send(_ arguments: String...) async throws(RedisClientError) -> RESPValue {
    try await send(arguments.map { Array($0.utf8) })
  }

  /// The reply of a command that is expected to succeed: an error of the server is thrown
  /// (`RedisClientError.Code.refused`).
  package func command(_ arguments: String...) async throws(RedisClientError) -> RESPValue {
    let reply = try await send(arguments.map { Array($0.utf8) })
    if reply.isError { throw RedisClientError(reply: reply.text ?? "", from: endpoint) }
    return reply
  }

  /// Sends all commands at once and gives their replies in order, errors of the server among them.
  package func pipeline(_ commands: [[String]]) async throws(RedisClientError) -> [RESPValue] {
    try await exchange(commands.map { RESPCommand.encode(words: $0) }, within: commandTimeout)
  }

  /// Makes this connection a subscriber, for good. Returns when the server has confirmed every channel and pattern. The
  /// messages end with a `RedisClientError` when the connection does, and the connection ends when they and this object
  /// are dropped.
  package func subscribe(channels: [String] = [], patterns: [String] = []) async throws(RedisClientError) -> Messages {
    _ = try await command("HELLO", "3")
    // In RESP3 the confirmations are push messages, so the first reply is a refusal, or that of PING.
    let commands: [[String]] =
      [["SUBSCRIBE"] + channels, ["PSUBSCRIBE"] + patterns].filter { $0.count > 1 } + [["PING"]]
    let replies: [RESPValue] = try await exchange(
      [commands.flatMap { RESPCommand.encode(words: $0) }], within: commandTimeout)
    if let refusal: RESPValue = replies.first, refusal.isError {
      throw RedisClientError(reply: refusal.text ?? "", from: endpoint)
    }
    // A server that has vanished closes no connection, but it misses a PING.
    let pings = Task { [connection] in
      while true {
        try await Task.sleep(for: .seconds(5))
        connection.send(RESPCommand.encode("PING"), replies: 1, withinMilliseconds: 10_000) { _, _ in }
      }
    }
    inbox.onTermination = { [connection] _ in
      pings.cancel()
      connection.close()
    }
    return messages
  }

  /// - Parameter requests: encoded, with one reply each
  private func exchange(_ requests: [[UInt8]], within limit: Duration) async throws(RedisClientError) -> [RESPValue] {
    if Task.isCancelled {
      throw RedisClientError(.cancelled, "cancelled before a command was sent to \(endpoint.bracketed)")
    }
    // Unlike a continuation, a stream ends when the task is cancelled. The replies still come, and are dropped.
    let (outcomes, outcome) = AsyncStream<Result<[RESPValue], RedisClientError>>.makeStream()
    // Not `joined()`, which copies byte by byte in an unoptimized build.
    let bytes: [UInt8] = requests.reduce(into: []) { $0 += $1 }
    connection.send(bytes, replies: requests.count, withinMilliseconds: Int64(limit / .milliseconds(1))) {
      result, isLate in
      outcome.yield(
        result.mapError {
          RedisClientError(isLate ? .timeout : .connectionClosed, $0.reason, mayHaveBeenApplied: $0 == .lost($0.reason))
        })
    }
    defer { withExtendedLifetime(self) {} }
    for await result in outcomes { return try result.get() }
    throw RedisClientError(.cancelled, "cancelled while waiting for \(endpoint.bracketed)", mayHaveBeenApplied: true)
  }

  package func close() { connection.close() }
}
