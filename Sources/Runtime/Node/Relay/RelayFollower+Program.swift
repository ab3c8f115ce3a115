internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The embedding program as a client of the relay. Its calls wait, are sent and are repeated like the commands of any
/// other client. Only their end differs: nothing is replayed here, and the program gets the outcome.
extension RelayFollower {
  /// False if the leader is known to be a Redis, or of an earlier release.
  var carriesProgram: Bool {
    !member.isMixed && streams.refused != member.streamLink && program.refusedStream != member.streamLink
  }

  func begin(_ call: ProgramCall) {
    let session: Session = program.open(call)
    switch call.request {
    case .commands: waiting.append(session)
    case .catchUp(let behind):
      if let freshAt: Int64 = program.freshAt, steadyTime - freshAt < behind {
        return endCall(of: session, failure: nil)
      }
      waiting.append(session)
    case .commit(let position):
      let failure: LeaderLinkFailure = .notSent("no leader has confirmed the data that were read")
      guard !member.leads, !member.isMixed, member.includes(position) else {
        return endCall(of: session, failure: failure)
      }
      guard position.offset > committed, !plants(.showsUncommitted) else { return endCall(of: session, failure: nil) }
      held.wait(for: position.offset) { [unowned self] outcome in
        if call.isUnderWay { endCall(of: session, failure: outcome == .durable ? nil : failure) }
      }
    }
  }

  /// Commands that have not been sent never will be. Others take effect before the program's later ones, or never.
  func giveUp(_ call: ProgramCall, _ reason: String) {
    guard let session: Session = call.session else { return }
    endCall(of: session, failure: links.contains { $0.runs[session.id] != nil } ? .lost(reason) : .notSent(reason))
  }

  func endOverdueCalls() {
    for call in program.takeOverdue() {
      let leader: String? = member.primaryEndpoint.map { "the leader at \($0.host):\($0.port) did not answer in time" }
      let isLeaderless: Bool = member.quorum?.following.namedLeader?.absence != nil
      giveUp(call, (isLeaderless ? nil : leader) ?? engine.settings.notLeaderText)
    }
  }

  /// In place of a replay of the session's commands.
  func resumeProgram(_ session: Session, _ deferral: Deferral, with gates: Session.Gates) {
    let isDone: Bool = deferral.kind == .read ? gates.contains(.confirmed) : deferral.run.isEmpty
    endCall(of: session, failure: isDone ? nil : .notSent(engine.settings.notLeaderText))
  }

  func endCall(of session: Session, failure: LeaderLinkFailure?) {
    if !program.end(session, failure: failure) { forget(session) }
  }

  /// Tells the leader which versions of records this instance reads: see `Takeover`.
  func reportVersions(on link: RelayLink) {
    guard link.takesPrograms, link.versions != member.program.versions,
      let name: String = member.quorum?.configuration.own, member.isReady
    else { return }
    link.versions = member.program.versions
    let pairs: [String] = link.versions.sorted { $0.key < $1.key }.flatMap { [$0.key, String($0.value)] }
    link.output += RESPCommand.encode(words: ["REPLCONF", "TERN-VERSIONS", name] + pairs)
  }
}
