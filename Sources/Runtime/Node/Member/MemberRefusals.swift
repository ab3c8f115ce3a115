package import TernEngine

/// Refuses the commands that would change a member's role without an election, or its data without the log (rule 21).
///
/// The commands' handlers call these checks themselves, so the refusals also apply inside MULTI, in scripts, and to
/// calls from Swift.
extension NodeCore {
  /// The name of the command that an operator must use to move the leadership to another member.
  var handoverCommand: String { configuration.isMember ? "TERN HANDOVER" : "SENTINEL FAILOVER" }

  /// The error for an internal write that bypasses the engine's usual checks, such as a mirror's write, or nil if the
  /// write is allowed. A member that does not lead must refuse, because it would not log the write.
  package var ownWriteRefusal: CommandError? {
    quorum != nil && isReplica ? CommandError("READONLY this member does not lead: ask the leader") : nil
  }

  /// Refuses REPLICAOF if the members elect their leader themselves. A member that obeyed the command would stop
  /// following the elected leaders, and there might be no sentinel to bring it back.
  func checkReplicaOf() throws(CommandError) {
    guard configuration.isMember else { return }
    throw CommandError(
      "ERR REPLICAOF is not allowed in a cluster that elects its own leader. Use TERN HANDOVER to change the leader, "
        + "or TERN RECOVER if most voters are lost for good")
  }

  /// Refuses TERN PREPARE, FENCE, PROMOTE and FOLLOW if the members elect their leader themselves, unless the command
  /// comes from a sentinel.
  ///
  /// Tern's sentinels, which are recognized by the names of their connections, obey the rules of an election. Commands
  /// typed by hand could promote a member that lacks acknowledged writes.
  func checkElectionOrder(from session: Session) throws(CommandError) {
    guard configuration.isMember, !session.isSentinel else { return }
    throw CommandError(
      "ERR this command is for sentinels, and this cluster elects its own leader. Use TERN HANDOVER to change the "
        + "leader, or TERN RECOVER if most voters are lost for good")
  }
}
