package import TernEngine

/// ACL LOAD. In a cluster, the file of the member that gets the command replaces the shared users of all. A follower
/// sends them as
///
///     REPLCONF TERN-USERS changes
///
/// The users that each member has for itself change after the commit, so that a refusal changes nothing.
extension NodeCore {
  /// - Parameter completion: takes the line of an error, or nil; called under the lock
  package func loadUserFile(_ contents: [UInt8], caller: Session, now: Int64, _ completion: @escaping (String?) -> Void)
  {
    setTime(now)
    defer { afterEvent() }
    let access: AccessControl = engine.access
    let file: AccessFile
    do throws(AccessFileError) { file = try AccessFile(contents, name: configuration.aclfile, access) } catch {
      return completion("ERR \(error)")
    }
    for name in users?.perMemberNames ?? [] {
      if let problem: String = LockoutCheck(access: access).problem(
        withLocal: name, file.rights(of: name, access), configuration)
      {
        return completion("ERR \(problem)")
      }
    }
    let names: [[UInt8]] = Set(file.users.keys).union(access.users.keys).sorted { $0.lexicographicallyPrecedes($1) }
    guard let users, users.isSharing else {
      if let refusal: String = users?.refusal(ofLocalChange: names) { return completion(refusal) }
      engine.adopt(file, caller: caller)
      return completion(nil)
    }
    let changes: [UserChange] = names.map { name in
      file.users[name].map { .define(name, rules: $0.definition) } ?? .delete(name)
    }
    submit(changes, users, caller: caller) { failure in
      if failure == nil { users.adoptOwn(file, names) }
      completion(failure)
    }
  }

  private func submit(
    _ changes: [UserChange], _ users: SharedUsers, caller: Session, _ completion: @escaping (String?) -> Void
  ) {
    guard !leads else {
      do throws(CommandError) { try users.replaceAll(by: changes, caller: caller) } catch {
        return completion(error.line)
      }
      engine.effects.commit()
      afterCommands()
      return awaitDurability { if case .uncertain(let line) = $0 { completion(line) } else { completion(nil) } }
    }
    let request: [UInt8] = RESPCommand.encode([
      Array("REPLCONF".utf8), Array("TERN-USERS".utf8), UserChange.encode(changes),
    ])
    let commands: ForwardedCommands = ForwardedCommands(request, count: 1)
    let call: ProgramCall = ProgramCall(
      .commands(commands), withinMilliseconds: 2 * Int64(configuration.ternQuorumTimeout)
    ) {
      switch ProgramCall.replies(in: $0) {
      case .success(let replies): completion(replies.first(where: \.isError)?.text)
      case .failure(.lost): completion("UNCERTAIN the leader did not answer; the users may or may not have been loaded")
      case .failure: completion("NOLEADER only the leader can change users; nothing was applied")
      }
    }
    relay?.begin(call)
  }
}
