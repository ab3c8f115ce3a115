/// A change of the users that a cluster shares.
package enum UserChange: Equatable, Sendable {
  /// - Parameter rules: see `UserRights.definition`
  case define([UInt8], rules: [[UInt8]])
  case delete([UInt8])
  /// Each member's configuration decides about this user again.
  case revert([UInt8])
  case revertAll

  /// Changes are in the log as messages on this channel.
  package static let channel: String = "__tern:users"
}

/// The node's part in the users of a `tern-join` cluster. Other servers have none, and change their users as Redis
/// does.
package protocol UserAuthority: AnyObject {
  /// False while the node follows a server that does not share users.
  var isSharing: Bool { get }
  /// The node has neither loaded nor received the cluster's users yet.
  var isStarting: Bool { get }
  /// This node leads, and no other can.
  var holdsLease: Bool { get }
  /// This follower can expect its leader's position without a long wait.
  var hasResponsiveLeader: Bool { get }

  /// Whether the node knows of all changes except those of the last moment, or the session is that of a member.
  func isCurrent(for session: Session) -> Bool
  /// Applies the changes and logs them. Throws unless the node leads.
  func commit(_ changes: [UserChange], caller: Session) throws(CommandError)
  /// Called before a user is changed on this member alone. Throws if that would lock out the other members.
  ///
  /// - Parameter rights: nil for a removal
  func willChangeLocally(_ name: [UInt8], to rights: UserRights?) throws(CommandError)
}

extension AccessControl {
  /// Whether each member defines this user for itself. Members must be able to log in to each other before they have
  /// any log, and `requirepass` and `masterauth` change one member at a time.
  package func isPerMember(_ name: [UInt8]) -> Bool { name == Self.defaultName || name == group.memberUser }

  /// Whether the cluster may have changed the session's user without this member's knowledge.
  package func mayBeOutdated(for session: Session) -> Bool {
    guard let authority, let user: User = session.user, !isPerMember(user.name) else { return false }
    return authority.isSharing && !authority.isCurrent(for: session)
  }

  /// Rules about commands that do not exist here are left out.
  package func rights(definedBy rules: [[UInt8]]) -> UserRights { newRights(rules) { _ in } }

  /// The first thing that a member needs for following, and that a change of its user takes away; nil if there is none.
  ///
  /// - Parameter commands: those that it must be allowed
  package func loss(from old: UserRights, to new: UserRights, commands: [String]) -> String? {
    if old.isOn, !new.isOn { return "must stay on" }
    return commands.first { allows(old, $0) && !allows(new, $0) }.map { "needs +\($0)" }
  }
}

extension UserRights {
  /// Rules that create an equal user. Each selector is one rule, since its patterns may contain parentheses.
  package var definition: [[UInt8]] {
    var plain: UserRights = self
    plain.selectors = []
    return plain.text.split(separator: UInt8(ascii: " ")).map(Array.init)
      + selectors.map { [UInt8(ascii: "(")] + $0.text + [UInt8(ascii: ")")] }
  }

  /// Whether the password fits, for these arguments of AUTH; nil stands for a client that sends none.
  package func accepts(login: [[UInt8]]?) -> Bool {
    guard let login, let password: [UInt8] = login.last else { return needsNoPassword }
    return needsNoPassword ? login.count > 1 : passwords.contains(PasswordHash.of(password))
  }

  /// Whether every password that `old` accepts is still valid.
  package func keepsPasswords(of old: UserRights) -> Bool {
    needsNoPassword || !old.needsNoPassword && old.passwords.allSatisfy(passwords.contains)
  }
}

extension Call {
  /// Whether this is an ACL SETUSER or DELUSER that goes into the cluster's log.
  package var changesSharedUsers: Bool {
    guard command.pointee.flags.contains(.admin), count > 2, let authority = engine.access.authority else {
      return false
    }
    switch command.pointee.fullName {
    case "acl|setuser": return authority.isSharing && !engine.access.isPerMember(bytes(2))
    case "acl|deluser": return authority.isSharing && !(2..<count).contains { engine.access.isPerMember(bytes($0)) }
    default: return false
    }
  }
}

extension Session {
  /// The reply to the present command waits for the commit, like that of a write.
  package func noteLoggedChange() { hot.pointee.commandFlags |= CommandFlags.mayReplicate.rawValue }
}
