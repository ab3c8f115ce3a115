internal import TernEngine
internal import TernNode

/// A client's connection at a simulated node. It passes input on by the same rules as `ClientConnection` in
/// Sources/Runtime/Drivers.
final class ServedConnection {
  let session: Session
  let connection: Int
  /// Received bytes that the node has not consumed.
  var pending: [UInt8] = []
  /// Epochs that the node was asked to promise, and has not answered.
  var fences: [UInt64] = []
  /// Set until the node resumes the session.
  var isBlocked: Bool = false
  /// A replica that gets more of the log at the next tick.
  var isWindowFull: Bool = false
  /// The number of input bytes that the next request needs, as of the end of the latest `executePending`. The driver
  /// does not see later changes either.
  private var neededBytes: Int = 0

  init(_ session: Session, connection: Int) { (self.session, self.connection) = (session, connection) }

  var hasInput: Bool {
    !isBlocked && session.gates.isDisjoint(with: [.blocked, .closing]) && !pending.isEmpty
      && pending.count >= neededBytes
  }

  /// Executes the pending requests, as the driver does during one hold of the node's lock. Returns whether anything was
  /// consumed.
  func executePending(_ core: NodeCore, now: Int64) -> Bool {
    let consumed: Int = pending.withUnsafeBytes { core.receive(session, $0, now: now) }
    pending.removeFirst(min(consumed, pending.count))
    neededBytes = session.neededBytes
    isBlocked = session.gates.contains(.blocked)
    return consumed > 0
  }
}
