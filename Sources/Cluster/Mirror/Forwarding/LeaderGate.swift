internal import TernEngine
internal import TernNode
internal import TernSharding

/// Holds the commands for a new connection until the node is known to have led after the server accepted it. The
/// `Fence` of any successor then ends that connection. Otherwise a deposed leader could reconnect, and overwrite its
/// successor's values.
final class LeaderGate: @unchecked Sendable {
  typealias Completion = @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void

  private let connection: any ServerChannel
  private let context: MirrorContext
  private var acceptedAt: Int64?
  /// Nil when the gate is open.
  private var held: ArraySlice<() -> Void>? = []
  private(set) var heldBytes: Int = 0

  init(_ connection: any ServerChannel, _ context: MirrorContext) {
    (self.connection, self.context) = (connection, context)
    connection.ask([["PING"]], withinMilliseconds: 1 << 40) { [self] _ in
      acceptedAt = context.withCore { $0.steadyTime }
      openIfSafe()
    }
  }

  func send(_ bytes: [UInt8], replies: Int, withinMilliseconds limit: Int64, _ completion: @escaping Completion) {
    guard held != nil else { return connection.send(bytes, replies: replies, withinMilliseconds: limit, completion) }
    heldBytes += bytes.count
    held?.append { [connection] in connection.send(bytes, replies: replies, withinMilliseconds: limit, completion) }
  }

  /// On a closed connection, the commands fail.
  func openIfSafe() {
    guard held != nil, connection.isOver || acceptedAt.map(context.environment.hasLed) == true else { return }
    while let send: () -> Void = held?.popFirst() { send() }
    (held, heldBytes) = (nil, 0)
  }
}
