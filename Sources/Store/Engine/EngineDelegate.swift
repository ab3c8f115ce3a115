/// Everything that the engine asks of its node, or tells it. The engine of a snapshot has no delegate.
///
/// Calls are made under the node's lock, in the middle of a command. They must not execute commands.
package protocol EngineDelegate: AnyObject {
  func report(_ event: EngineEvent)
  /// Updates `Engine.gates` from the state of the node.
  func updateGates()

  /// Frees the part of the log that nothing needs.
  func trimLog()
  /// The bytes of the log that were not sent to the replica of `session` yet, or to the slowest one.
  func unsentLog(of session: Session?) -> Int
  /// The size of the largest reply that the session may receive.
  func replyBytesMax(of session: Session) -> Int
  /// Whether a reply of this size exceeds the session's limits. If so, the connection is closed without the reply.
  func cutsOff(_ session: Session, replyOf bytes: Int) -> Bool

  /// Writes the reply of a wait that CLIENT UNBLOCK ends early.
  func replyAfterTimeout(to session: Session, _ state: BlockedState)
  /// Blocks the session, and passes the read to another thread.
  func begin(_ read: SnapshotRead, for session: Session)
  /// Runs the subcommands of DEBUG that need more than the engine. Returns false for an unknown one.
  func debug(_ call: Call) throws(CommandError) -> Bool
}

/// Something that the node may have to log, or to act on.
package enum EngineEvent {
  case log(LogLevel, String)
  /// A message on a reserved channel, in the primary's stream or in a file. The buffers are only valid during the call.
  case reservedMessage(Session, channel: UnsafeRawBufferPointer, message: UnsafeRawBufferPointer)
  /// A command in the primary's stream has failed. Its name is empty if it is unknown.
  case streamError(command: String, error: String)
  /// A replica has sent a command that replicas do not send. It was not executed, and has an error if it is invalid.
  case replicaCommand(Session, command: String, error: CommandError?)
  /// See `Engine.rejectHTTP`.
  case httpRequest(Session)
  /// FLUSHALL has emptied all databases.
  case flushedAll(Session)
}
