internal import TernEngine
internal import TernSentinel

/// Protects a sentinel that has no password of its own. Used under its node's lock.
///
/// Other machines may look up groups and vote, as Redis's clients and sentinels expect. To change a group, a client
/// must first send that group's password with AUTH. To change the sentinel itself, it needs those of all groups.
final class SentinelDoor: Doorkeeper {
  private static let lookups: Set<String> = [
    "help", "myid", "masters", "primaries", "master", "primary", "replicas", "slaves", "sentinels", "ckquorum",
    "get-master-addr-by-name", "get-primary-addr-by-name", "is-master-down-by-addr", "is-primary-down-by-addr",
  ]
  /// The subcommands of SENTINEL whose first argument is the only group that they change.
  private static let groupChanges: Set<String> = ["failover", "remove", "set", "reset"]
  private static let refusal: CommandError = CommandError(
    """
    NOAUTH From another machine, this command needs a password. Send AUTH with the group's password, or run the \
    command on the sentinel's machine. The sentinel can also have a 'requirepass', or let everybody in with \
    'protected-mode no'.
    """)

  var groups: [GroupEntry] = []

  func admit(_ session: Session, passwordHash: [UInt8]) -> Bool {
    // A client that must log in as a user gains nothing from a group's password.
    guard !session.gates.contains(.unauthenticated) else { return false }
    let matching: [String] = groups.filter { $0.password.map(PasswordHash.of) == passwordHash }.map(\.name)
    session.provenGroups += matching.filter { !session.provenGroups.contains($0) }
    return !matching.isEmpty
  }

  func refusal(of call: Call) -> CommandError? {
    let flags: CommandFlags = call.command.pointee.flags
    guard flags.contains(.admin) else { return nil }
    let subcommand: String = flags.contains(.onlySentinel) && call.count > 1 ? call.text(1).lowercased() : ""
    guard !Self.lookups.contains(subcommand) else { return nil }
    let proven: [String] = call.session.provenGroups
    if subcommand == "tern-record", trusts(call.session, asSentinelOf: call.text(2)) { return nil }
    // A group's name may also be a pattern for RESET, which would match further groups.
    let isOneGroup: Bool = subcommand != "reset" || groups.count { Glob.matches(call.text(2), $0.name) } == 1
    if Self.groupChanges.contains(subcommand), isOneGroup, proven.contains(call.text(2)) { return nil }
    let knowsAll: Bool = !proven.isEmpty && groups.allSatisfy { proven.contains($0.name) }
    return knowsAll ? nil : Self.refusal
  }

  /// Whether the session may send the group's records and hello messages.
  func trusts(_ session: Session, asSentinelOf group: String) -> Bool {
    !session.gates.contains(.stranger) || session.provenGroups.contains(group)
      || groups.contains { $0.name == group && $0.isOpen }
  }
}
