internal import TernEngine
internal import TernSentinel

/// Protects a sentinel that has no password of its own. Used under its node's lock.
///
/// Other machines may look up groups and vote, as Redis's clients and sentinels expect. To change a group, a client
/// must first send that group's password with AUTH. To change the sentinel itself, it needs those of all groups.
final class SentinelAccessPolicy: RemoteAccessPolicy {
  private static let lookups: Set<String> = [
    "help", "myid", "masters", "primaries", "master", "primary", "replicas", "slaves", "sentinels", "ckquorum",
    "get-master-addr-by-name", "get-primary-addr-by-name", "is-master-down-by-addr", "is-primary-down-by-addr",
  ]
  /// The subcommands of SENTINEL whose first argument is the only group that they change.
  private static let groupChanges: Set<String> = ["failover", "remove", "set", "reset"]

  /// - Parameter groups: those whose passwords would allow the command
  private static func refusal(needing groups: [GroupCredentials]) -> CommandError {
    let hasPasswords: Bool = !groups.isEmpty && groups.allSatisfy { $0.password != nil }
    let names: String = groups.map(\.name).joined(separator: " and of ")
    let remedy: String = hasPasswords ? "Send AUTH with the password of \(names), or run" : "Run"
    return CommandError(
      """
      NOAUTH From another machine, this command needs a password. \(remedy) the command on the sentinel's machine. \
      You can also give the sentinel a 'requirepass', or let everybody in with 'protected-mode no'.
      """)
  }

  var groups: [GroupCredentials] = []

  func admit(_ session: Session, passwordHash: [UInt8]) -> Bool {
    // A client that must log in as a user gains nothing from a group's password.
    guard !session.gates.contains(.unauthenticated) else { return false }
    let matching: [String] = groups.filter { $0.password.map(PasswordHash.of) == passwordHash }.map(\.name)
    session.authenticatedGroups += matching.filter { !session.authenticatedGroups.contains($0) }
    return !matching.isEmpty
  }

  func refusal(of call: Call) -> CommandError? {
    let flags: CommandFlags = call.command.pointee.flags
    guard flags.contains(.admin) else { return nil }
    let subcommand: String = flags.contains(.onlySentinel) && call.count > 1 ? call.text(1).lowercased() : ""
    guard !Self.lookups.contains(subcommand) else { return nil }
    let proven: [String] = call.session.authenticatedGroups
    if subcommand == "tern-record", trusts(call.session, asSentinelOf: call.text(2)) { return nil }
    // A group's name may also be a pattern for RESET, which would match further groups.
    let isOneGroup: Bool = subcommand != "reset" || groups.count { Glob.matches(call.text(2), $0.name) } == 1
    if Self.groupChanges.contains(subcommand), isOneGroup, proven.contains(call.text(2)) { return nil }
    let knowsAll: Bool = !proven.isEmpty && groups.allSatisfy { proven.contains($0.name) }
    guard !knowsAll else { return nil }
    let isForGroup: Bool = Self.groupChanges.contains(subcommand) && isOneGroup || subcommand == "tern-record"
    return Self.refusal(needing: groups.filter { !isForGroup || $0.name == call.text(2) })
  }

  /// Whether the session may send the group's records and hello messages.
  func trusts(_ session: Session, asSentinelOf group: String) -> Bool {
    !session.isUnverifiedRemote || session.authenticatedGroups.contains(group)
      || groups.contains { $0.name == group && $0.trustsAnySentinel }
  }
}
