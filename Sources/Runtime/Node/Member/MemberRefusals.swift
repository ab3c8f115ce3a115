package import TernEngine

/// The commands that would change a member's role without an election, or its data without the log (rule 21).
///
/// Their handlers ask here, so the same holds inside MULTI, in scripts, and for calls from Swift.
extension NodeCore {
  /// Whether the members hold the elections. Until this member has started, its configuration decides.
  private var holdsOwnElections: Bool { coordination == nil ? configuration.membersElect : membersElect }

  /// The command that moves the leadership of this member's quorum.
  var handoverCommand: String { holdsOwnElections ? "TERN HANDOVER" : "SENTINEL FAILOVER" }

  /// The error for a write that passes the gates, such as a mirror's. A member that does not lead would not log it.
  package var ownWriteRefusal: CommandError? {
    quorum != nil && isReplica ? CommandError("READONLY this member does not lead: ask the leader") : nil
  }

  /// A member that obeyed REPLICAOF would leave the epochs, and no sentinel might be there to bring it back.
  func checkReplicaOf() throws(CommandError) {
    guard holdsOwnElections else { return }
    throw CommandError(
      "ERR REPLICAOF is not allowed in a cluster that elects its own leader. Use TERN HANDOVER to change the leader, "
        + "or TERN RECOVER if most voters are lost for good")
  }

  /// Checks TERN PREPARE, FENCE, PROMOTE and FOLLOW. Tern's sentinels, which name their connections, keep the rules
  /// of an election. Orders by hand could promote a member that lacks acknowledged writes.
  func checkElectionOrder(from session: Session) throws(CommandError) {
    guard holdsOwnElections, !session.name.starts(with: "sentinel-".utf8) else { return }
    throw CommandError(
      "ERR this command is for sentinels, and this cluster elects its own leader. Use TERN HANDOVER to change the "
        + "leader, or TERN RECOVER if most voters are lost for good")
  }
}
