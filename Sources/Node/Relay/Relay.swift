internal import TernEngine

/// Lets a follower answer every client (rule 14). It has one connection to its leader besides the stream, for all of its clients:
///
///     REPLCONF TERN-RELAY                                        ◀─ +OK
///     REPLCONF TERN-READ                                         ◀─ [position, epoch, end of the data, end of the log] or [noPosition]
///     REPLCONF TERN-RUN client database flags user address bytes… ◀─ [output, client, database, bytes] …, [retry, client] or [lost, client]
///     REPLCONF TERN-END client
///
/// The leader keeps a session for each client, so transactions, WATCH and blocking commands are those of the engine.
final class Relay {
  enum Frame: Int64 {
    case position = 1, noPosition, output
    /// Nothing was executed.
    case retry
    /// The leader has closed the client's session.
    case lost
  }

  static let endlessWait: String = "relay-blocking"
  /// How long a former leader may take to answer what it has got, in milliseconds. After a handover it answers at once.
  static let closingTimeout: Int64 = 400

  let follower: RelayFollower<NodeCore>
  let leader: RelayLeader<NodeCore>
  var isSettling: Bool = false

  init(_ node: NodeCore) { (follower, leader) = (RelayFollower(node, node.holding), RelayLeader(node, node.holding)) }
}
