/// The meaning of a user's rights in the group of a node.
package struct GroupAccess: Sendable, Equatable {
  /// `masteruser`, as which the members log in to each other.
  package var memberUser: [UInt8] = AccessControl.defaultName
  /// With `tern-cluster`, the members' sentinels log in as that user, too.
  package var hasOwnSentinels: Bool = false
  /// These are the users of a node, on the port of its sentinel.
  package var isOfMemberSentinel: Bool = false

  package init() {}
}

/// Rights that follow from a user's part in the group. Redis's documented rules for replicas and sentinels cannot name
/// Tern's commands, and must be enough. A user whose rules forbid any command gets nothing beyond them.
extension AccessControl {
  /// Commands that Tern's sentinels send in addition to Redis's. None is more powerful than SLAVEOF.
  private static let failoverCommands: Set<String> = [
    "tern|prepare", "tern|fence", "tern|promote", "tern|follow", "failover", "client|pause", "client|unpause",
    "client|durability", "tern|record", "tern|renew", "tern|watch",
  ]
  private static let sentinelCommands: Set<String> = failoverCommands.union([
    "ping", "info", "role", "multi", "exec", "slaveof", "config|rewrite", "client|setname", "client|kill",
    "script|kill",
    "sentinel|is-master-down-by-addr",
  ])
  /// Commands with which a client asks a sentinel for the primary.
  private static let discoveryCommands: Set<String> = Set(
    [
      "get-master-addr-by-name", "get-primary-addr-by-name", "master", "masters", "primary", "primaries", "replicas",
      "slaves", "sentinels",
    ]
    .map { "sentinel|" + $0 })
  private static let helloChannel: [UInt8] = Array("__sentinel__:hello".utf8)

  /// Whether a call that the user's rules do not allow is allowed nevertheless.
  func implies(_ call: Call, _ user: User) -> Bool {
    let name: String = call.command.pointee.fullName
    if group.isOfMemberSentinel, Self.discoveryCommands.contains(name) { return true }
    if name == "tern|members" || name == "tern|handover", runsSentinels(user) { return true }
    if runsSentinels(user) {
      if name == "publish" || name == "subscribe" && call.count == 2 {
        return call[1].buffer.elementsEqual(Self.helloChannel)
      }
      if Self.sentinelCommands.contains(name) { return true }
    }
    return Self.failoverCommands.contains(name) && call.session.name.starts(with: "sentinel-".utf8)
      && user.rights.own.commands.onlyGrants
      && allows(user, "slaveof")
  }

  func impliesListening(to channel: [UInt8], _ user: User) -> Bool {
    channel == Self.helloChannel && runsSentinels(user)
  }

  /// Whether the session may speak as a member of the quorum: count as a copy, and report a newer epoch.
  package func isMember(_ session: Session) -> Bool {
    guard let user: User = session.user else { return true }
    return user.name == group.memberUser || allows(user, "tern|member")
  }

  /// Whether the user may send the writes of another instance. Their records are not checked, since that instance may
  /// have newer types.
  package func mayForwardWrites(_ user: User) -> Bool {
    user.name == group.memberUser || ["tern|member", "psync", "client|force-records"].contains { allows(user, $0) }
  }

  /// Whether the user may publish hello messages. These rights already let a user redirect or copy the data.
  func maySpeakAsSentinel(_ user: User) -> Bool {
    let rights: [String] = ["slaveof", "replicaof", "psync", "tern|member"]
    return !user.isRestricted || rights.contains { allows(user, $0) }
  }

  /// Whether the caller is a user who may change passwords by CONFIG SET. A console without logins has no user.
  package func mayReadSecrets(_ call: Call) -> Bool {
    !call.users.isEmpty && call.users.allSatisfy { !$0.isRestricted || allows($0, "config|set") }
  }

  private func runsSentinels(_ user: User) -> Bool {
    group.hasOwnSentinels && user.name == group.memberUser && (group.isOfMemberSentinel || grantsReplication(user))
  }

  private func grantsReplication(_ user: User) -> Bool { user.rights.own.commands.onlyGrants && allows(user, "psync") }

  /// The settings for the sentinel in this node's process, whose table has no PSYNC to ask about.
  package var groupOfSentinel: GroupAccess {
    var own: GroupAccess = group
    own.isOfMemberSentinel = true
    own.hasOwnSentinels = users[group.memberUser].map { allows($0, "psync") } ?? false
    return own
  }

  func allows(_ user: User, _ command: String) -> Bool { allows(user.rights, command) }

  func allows(_ rights: UserRights, _ command: String) -> Bool {
    guard let id: Int = table.find(named: Array(command.utf8))?.pointee.id else { return false }
    return rights.all.contains { $0.commands.contains(id) }
  }
}
