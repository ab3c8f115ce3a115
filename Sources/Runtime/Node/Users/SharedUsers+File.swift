internal import TernEngine

/// The effects of ACL LOAD on the users of a cluster.
extension SharedUsers {
  var perMemberNames: [[UInt8]] { [AccessControl.defaultName, engine.access.group.memberUser] }

  /// `REPLCONF TERN-USERS changes`
  func takeFile(_ call: Call) throws(CommandError) {
    guard call.session.gates.contains(.program) else { throw ReplicationCommands.notMember }
    guard let changes: [UserChange] = UserChange.decode(call.bytes(2)) else { throw .syntax }
    try replaceAll(by: changes, caller: call.session)
    call.reply.ok()
  }

  /// On the leader, which may know users that the sender does not.
  func replaceAll(by changes: [UserChange], caller: Session) throws(CommandError) {
    guard mayAppend, !caller.gates.contains(.superseded) else {
      throw CommandError("TRYAGAIN the leader takes no writes at the moment; nothing was applied")
    }
    let named: Set<[UInt8]> = Set(changes.compactMap(\.name))
    let all: [UserChange] =
      changes + engine.access.sortedUsers.filter { !named.contains($0.name) }.map { .delete($0.name) }
    try commit(all.filter { $0.name.map(engine.access.isPerMember) == false }, caller: caller)
  }

  func adoptOwn(_ file: AccessFile, _ names: [[UInt8]]) {
    for name in names { overrides.noteOwn(name, file.users[name]) }
    for name in perMemberNames {
      guard let rights: UserRights = file.rights(of: name, engine.access) else { continue }
      engine.access.set(name, to: rights)
      engine.accessHasChanged(for: engine.access.users[name])
    }
  }
}
