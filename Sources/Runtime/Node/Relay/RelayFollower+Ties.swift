internal import TernEngine
internal import TernQuorum
internal import TernReplication

// Handles a client's *ties*: state of its connection that exists only on the leader, such as watched keys, tracked
// keys, scripts and search cursors (`LeaderTies`).
//
// A connection to a follower outlives the leader. After a failover, the client either keeps that state, learns of its
// loss in a way that a single Redis server could also report, or is disconnected.
extension RelayFollower {
  /// Holds the reply to `CLIENT TRACKING ON BCAST` until the writes that this follower has already applied are
  /// committed. The client gets no invalidations for those writes, so it must not be able to cache older values from
  /// another member. After the commit, every follower with a read lease has the writes (rule 20).
  func holdNewBroadcasters() {
    let sessions: [Session] = exchange(&engine.tracking.newBroadcasters, with: [])
    let followsLeader: Bool = member.isConnectedToPrimary
    guard followsLeader, engine.log.endOffset > committed else { return }
    for session in sessions where session.reply.count > 0 && !session.gates.contains(.closing) {
      let noBytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
      let placeholder: HeldOutput.Part = member.holding.heldOutput(of: session).add(noBytes, offset: .max, isPush: true)
      engine.sessions.touch(session)
      held.wait(for: engine.log.endOffset) { [unowned self] _ in
        session.held?.settle(placeholder)
        member.holding.release(session, upTo: committed)
      }
    }
  }

  var scripts: ScriptSharing? { member.quorum?.relay?.scripts }
  /// The epoch of the leader that this member follows, or 0 if it follows none.
  var followedEpoch: UInt64 {
    if case .following(let epoch)? = member.quorum?.machine?.role { epoch } else { 0 }
  }

  /// Checks the session's deferred commands before they are forwarded.
  ///
  /// - Returns: False if a command depends on state that was lost with an earlier leader: it continues that leader's
  ///   search cursor, or it is a WAIT for writes that the current leader may lack.
  func keepsTies(_ session: Session, deferral: Deferral, on link: RelayLink) -> Bool {
    guard deferral.ties.areNeeded else { return true }
    let epoch: UInt64 = followedEpoch
    var isIntact: Bool = true
    engine.routing.forEachForwarded(of: session) { call in
      if !deferral.ties.keepsCursor(for: call, in: epoch) { isIntact = false }
      if call.awaitsCopies, deferral.ties.hasLostWrites(in: epoch, lineage: member.quorum?.ancestry.leader) {
        isIntact = false
      }
    }
    return isIntact
  }

  /// Stores the scripts in the session's forwarded commands on this member, so that the client can call them by hash
  /// later. The scripts are also offered to the leader, which may never receive these commands.
  func keepScripts(of session: Session) {
    engine.routing.forEachForwarded(of: session) { engine.scripting.learn(from: $0) }
    scripts?.publish()
  }

  /// Call this when the client's session on the leader has ended. The keys that the leader watched and tracked for the
  /// client are lost, so its next EXEC fails and its cache is invalidated.
  func loseWatches(of session: Session) {
    if session.deferral?.ties.watchesKeys == true { session.gates.insert(.watchBroken) }
    engine.tracking.loseLeader(of: session)
  }

  /// Records the state that a run has left on the leader: tracked keys, and writes that were answered before their
  /// commit.
  ///
  /// - Parameter offset: The end of the leader's log after the run, or nil if the leader has not reported it.
  func noteTies(after run: RelayLink.Run, deferral: Deferral, offset: Int64?) {
    if run.tracksKeys { deferral.ties.tracksKeys = true }
    if let epoch: UInt64 = run.unawaitedEpoch, run.session.isAsynchronous {
      deferral.ties.noteUnawaitedWrite(epoch: epoch, offset: offset ?? .max)
    }
  }

  /// Passes the leader's cache invalidations on to the client.
  ///
  /// - Parameter bytes: Output from the leader that arrived after the client's last expected reply. Anything in it
  ///   other than push messages is dropped.
  func takeInvalidations(_ bytes: ArraySlice<UInt8>, of client: Int64) {
    guard !bytes.isEmpty, let session: Session = engine.sessions[client] else { return }
    bytes.withUnsafeBytes { bytes in
      var start: Int = 0
      while let end: Int = ReplyScan.end(of: bytes, from: start) {
        if bytes[start] == UInt8(ascii: ">") {
          engine.tracking.relay(UnsafeRawBufferPointer(rebasing: bytes[start..<end]), to: session)
        }
        start = end
      }
    }
  }

  /// Handles a message on `Relay.writerChannel`, which names the client that caused the next write in the replication
  /// stream. If that client is connected to this member and uses NOLOOP, it gets no invalidation for its own write.
  func noteWriter(_ message: UnsafeRawBufferPointer) {
    let prefix: String = member.runID + " "
    guard message.starts(with: prefix.utf8), let id: Int64 = Decimal.parse(Array(message.dropFirst(prefix.utf8.count)))
    else { return }
    if engine.sessions[id]?.tracking != nil { engine.tracking.writer = id }
  }
}

extension LeaderTies {
  /// Whether the leader of `epoch` may lack a write of this client that an earlier leader answered before its commit.
  ///
  /// - Parameter lineage: The epochs that the log of the leader of `epoch` continues.
  mutating func hasLostWrites(in epoch: UInt64, lineage: Lineage?) -> Bool {
    hasLostWrites(in: epoch) { lineage?.continues(QuorumPosition(historyEpoch: $0, offset: $1)) == true }
  }
}
