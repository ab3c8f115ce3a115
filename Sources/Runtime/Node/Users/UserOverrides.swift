internal import TernEngine

/// Lays the cluster's `UserTable` over the users of this member's configuration, and closes the connections that a
/// change ends.
final class UserOverrides: NodePart {
  /// This member's own definitions of the users in the table; a value of nil if it has none.
  private var hidden: [[UInt8]: [[UInt8]]?] = [:]
  /// Clients that have removed their own user. They get the reply first, and can do nothing more.
  private var leaving: [Session] = []

  private var access: AccessControl { engine.access }

  /// This member's own definition of a user changes.
  func noteOwn(_ name: [UInt8], _ rights: UserRights?) {
    if hidden[name] != nil { hidden[name] = .some(rights?.definition) }
  }

  /// Brings these users up to date.
  ///
  /// - Parameter skipsSteps: the changes in between are unknown or undone. Any of them may have been a removal, so
  ///   changed users must log in again.
  func apply(_ table: UserTable, to names: [[UInt8]], skipsSteps: Bool, caller: Session? = nil) {
    var hasChanged: Bool = false
    for name in names where name != AccessControl.defaultName {
      let present: [[UInt8]]? = access.users[name]?.rights.definition
      let rights: UserRights? = resolve(name, table.entries[name], present: present).map(access.rights(definedBy:))
      guard rights?.definition != present else { continue }
      hasChanged = true
      if rights == nil || skipsSteps && !access.isPerMember(name) { _ = access.remove(name) }
      if let rights { access.set(name, to: rights) }
    }
    guard hasChanged else { return }
    let spared: [Session] = engine.sessions.inOrder.filter {
      $0.user?.isDeleted == true && awaitsOwnRemoval($0, caller: caller)
    }
    // The follower ends a forwarded session.
    leaving = spared.filter { !$0.gates.contains(.forwarded) }
    engine.accessHasChanged(caller: caller, sparing: spared)
  }

  func closeLeaving() {
    for session in leaving where session.blocked == nil && !session.gates.contains(.closing) { engine.kill(session) }
    leaving.removeAll { $0.gates.contains(.closing) }
  }

  /// The rules that count for a user; nil if it does not exist.
  private func resolve(_ name: [UInt8], _ entry: UserChange?, present: [[UInt8]]?) -> [[UInt8]]? {
    let wasHidden: [[UInt8]]?? = hidden.removeValue(forKey: name)
    let own: [[UInt8]]? = wasHidden ?? present
    guard let entry else { return own }
    hidden[name] = .some(own)
    let shared: [[UInt8]]? = if case .define(_, let rules) = entry { rules } else { nil }
    // A shared user may have become the `masteruser` later.
    guard !access.isPerMember(name) else { return own ?? shared ?? present }
    if wasHidden == nil, own != nil, own != shared {
      log(
        .warning,
        "The user '\(printable(name))' was \(shared == nil ? "removed" : "changed") for the whole cluster, so this "
          + "member's own definition is ignored. ACL SETUSER \(printable(name)) tern-configured returns to the "
          + "configuration.")
    }
    return shared
  }

  private func awaitsOwnRemoval(_ session: Session, caller: Session?) -> Bool {
    if session === caller, session.gates.contains(.forwarded) { return true }
    guard case .host? = session.blocked, session.subscriptions.isEmpty, !session.gates.contains(.monitor) else {
      return false
    }
    return ["acl|deluser", "acl|load"].contains(session.lastCommand?.pointee.fullName)
      && session.deferral?.blocks != true
  }
}
