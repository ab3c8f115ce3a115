internal import TernEngine
internal import TernQuorum
internal import TernReplication

// Makes the embedding program a client of the relay. Its calls wait, are sent and are retried like the commands of any
// other client. They differ only in how they end: the follower never executes them locally, and passes the outcome to
// the call's completion instead.
extension RelayFollower {
  /// Whether the program's calls can go through the relay. It is false if the leader is known to be a Redis server or
  /// to refuse this member's link.
  var carriesProgram: Bool { refusedStream != member.streamLink }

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
      let canAwaitCommit: Bool = !member.leads && member.includes(position)
      guard canAwaitCommit else { return endCall(of: session, failure: failure) }
      guard position.offset > committed, !plants(.showsUncommitted) else { return endCall(of: session, failure: nil) }
      held.wait(for: position.offset) { [unowned self] outcome in
        if call.isUnderWay { endCall(of: session, failure: outcome == .durable ? nil : failure) }
      }
    }
  }

  /// Fails the call without waiting any longer. If its commands have not been sent yet, they never will be. If they
  /// have been sent, they take effect either before the program's later commands or not at all.
  func giveUp(_ call: ProgramCall, reason: String) {
    guard let session: Session = call.session else { return }
    let wasSent: Bool = links.contains { $0.runs[session.id] != nil }
    endCall(of: session, failure: wasSent ? .lost(reason) : .notSent(reason))
  }

  func endOverdueCalls() {
    for call in program.takeOverdue() {
      let timeoutText: String? = member.primaryEndpoint.map {
        "the leader at \($0.host):\($0.port) did not answer in time"
      }
      let isLeaderless: Bool = member.quorum?.following.namedLeader?.absence != nil
      giveUp(call, reason: (isLeaderless ? nil : timeoutText) ?? engine.settings.notLeaderText)
    }
  }

  /// Ends a program's call at the point where a network client's deferred commands would be executed locally. The call
  /// succeeds if the leader has confirmed its read or answered its commands.
  func resumeProgram(_ session: Session, deferral: Deferral, with gates: Session.Gates) {
    let isDone: Bool = deferral.kind == .read ? gates.contains(.confirmed) : deferral.run.isEmpty
    endCall(of: session, failure: isDone ? nil : .notSent(engine.settings.notLeaderText))
  }

  func endCall(of session: Session, failure: LeaderLinkFailure?) {
    if !program.end(session, failure: failure) { forget(session) }
  }

  /// Tells the leader which versions and rules of records this member's program has, if they have changed since the
  /// last report. The leader may then hand its role to this member (see `Takeover`).
  func reportVersions(on link: RelayLink) {
    let rules: Set<String> = link.takesRules ? member.program.rules : []
    guard link.versions != member.program.versions || link.rules != rules else { return }
    guard let name: String = member.quorum?.configuration.own, member.isReady else { return }
    link.versions = member.program.versions
    link.rules = rules
    let pairs: [String] = Takeover.report(versions: link.versions, rules: rules).sorted { $0.key < $1.key }.flatMap {
      [$0.key, String($0.value)]
    }
    link.output += RESPCommand.encode(words: ["REPLCONF", "TERN-VERSIONS", name] + pairs)
  }
}
