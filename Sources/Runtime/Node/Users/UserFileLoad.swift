package import TernEngine

/// ACL LOAD. In a cluster, the file of the member that gets the command replaces the shared users of all. A follower sends them as
///
///     REPLCONF TERN-USERS changes
///
/// The users that each member has for itself change after the commit, so that a refusal changes nothing.
package struct UserFileLoad {
  private let node: NodeCore
  private var access: AccessControl { node.engine.access }

  package init(_ node: NodeCore) { self.node = node }

  /// - Parameter completion: takes the line of an error, or nil; called under the lock
  package func begin(_ contents: [UInt8], caller: Session, now: Int64, _ completion: @escaping (String?) -> Void) {
    node.setTime(now)
    defer { node.afterEvent() }
    let file: AccessFile
    do throws(AccessFileError) { file = try AccessFile(contents, name: node.configuration.aclfile, access) } catch {
      return completion("ERR \(error)")
    }
    for name in perMemberNames where node.users != nil {
      if let problem: String = LockoutCheck(node: node).problem(withLocal: name, file.rights(of: name, access), node.configuration) {
        return completion("ERR \(problem)")
      }
    }
    let names: [[UInt8]] = Set(file.users.keys).union(access.users.keys).sorted { $0.lexicographicallyPrecedes($1) }
    guard let users: SharedUsers = node.users, users.isSharing else {
      if let refusal: String = node.users?.refusal(ofLocalChange: names) { return completion(refusal) }
      node.engine.adopt(file, caller: caller)
      return completion(nil)
    }
    let changes: [UserChange] = names.map { name in file.users[name].map { .define(name, rules: $0.definition) } ?? .delete(name) }
    submit(changes, users, caller: caller) { failure in
      if failure == nil { adoptOwn(file, names, users) }
      completion(failure)
    }
  }

  /// `REPLCONF TERN-USERS changes`
  static func take(_ call: Call, _ users: SharedUsers) throws(CommandError) {
    guard call.session.gates.contains(.program) else { throw ReplicationCommands.notMember }
    guard let changes: [UserChange] = UserChange.decode(call.bytes(2)) else { throw .syntax }
    try UserFileLoad(call.node).replaceAll(by: changes, users, caller: call.session)
    call.reply.ok()
  }

  private var perMemberNames: [[UInt8]] { [AccessControl.defaultName, access.group.memberUser] }

  private func submit(_ changes: [UserChange], _ users: SharedUsers, caller: Session, _ completion: @escaping (String?) -> Void) {
    guard !node.leads else {
      do throws(CommandError) { try replaceAll(by: changes, users, caller: caller) } catch { return completion(error.line) }
      node.engine.effects.commit()
      node.afterCommands()
      return node.awaitDurability { if case .uncertain(let line) = $0 { completion(line) } else { completion(nil) } }
    }
    let request: [UInt8] = RESPCommand.encode([Array("REPLCONF".utf8), Array("TERN-USERS".utf8), UserChange.encode(changes)])
    let commands: ForwardedCommands = ForwardedCommands(request, count: 1)
    let call: ProgramCall = ProgramCall(.commands(commands), withinMilliseconds: 2 * Int64(node.configuration.ternQuorumTimeout)) {
      switch ProgramCall.replies(in: $0) {
      case .success(let replies): completion(replies.first(where: \.isError)?.text)
      case .failure(.lost): completion("UNCERTAIN the leader did not answer; the users may or may not have been loaded")
      case .failure: completion("NOLEADER only the leader can change users; nothing was applied")
      }
    }
    node.relay?.begin(call)
  }

  /// On the leader, which may know users that the sender does not.
  private func replaceAll(by changes: [UserChange], _ users: SharedUsers, caller: Session) throws(CommandError) {
    guard users.mayAppend, !caller.gates.contains(.superseded) else {
      throw CommandError("TRYAGAIN the leader takes no writes at the moment; nothing was applied")
    }
    let named: Set<[UInt8]> = Set(changes.compactMap(\.name))
    let all: [UserChange] = changes + access.sortedUsers.filter { !named.contains($0.name) }.map { .delete($0.name) }
    try users.commit(all.filter { $0.name.map(access.isPerMember) == false }, caller: caller)
  }

  private func adoptOwn(_ file: AccessFile, _ names: [[UInt8]], _ users: SharedUsers) {
    for name in names { users.overrides.noteOwn(name, file.users[name]) }
    for name in perMemberNames {
      guard let rights: UserRights = file.rights(of: name, access) else { continue }
      access.set(name, to: rights)
      node.engine.accessHasChanged(for: access.users[name])
    }
  }
}
