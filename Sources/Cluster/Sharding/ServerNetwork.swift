package import TernEngine

/// Connections and timers: all that a `ServerPool` needs from outside. `Drivers` implements it with sockets, and the
/// simulator in virtual time. Timers and completions run on one thread.
package protocol ServerNetwork: Sendable {
  var monotonicNanoseconds: Int64 { get }
  func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void)
  /// The connection opens with its first request.
  func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel
}

/// A connection to another server. Requests go out as they come, and replies arrive in their order.
package protocol ServerChannel: AnyObject, Sendable {
  var address: ServerAddress { get }
  /// The server's id for this connection, if it is known.
  var clientID: Int64? { get }
  /// The size of all requests without a reply.
  var openBytes: Int { get }
  var isOver: Bool { get }
  var onPush: (([RESPValue]) -> Void)? { get set }
  /// Called once, after the open requests have failed.
  var onEnd: ((String) -> Void)? { get set }

  /// - Parameter completion: called once, later or within this call
  func send(
    _ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void)
  /// Ends overdue requests, and the connection if the server is silent. Called several times a second.
  func checkTime(_ now: Int64)
  func close(_ reason: String)
}

extension ServerChannel {
  /// Sends commands that have one reply each.
  package func ask(
    _ commands: [[String]], withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void = { _ in }
  ) {
    send(
      commands.flatMap { RESPCommand.encode(words: $0) }, replies: commands.count, withinMilliseconds: limit, completion
    )
  }
}

extension Dictionary where Key == ServerAddress {
  /// The entries in an order that does not depend on hashes.
  package var byAddress: [Element] { sorted { ($0.key.host, $0.key.port) < ($1.key.host, $1.key.port) } }
}
