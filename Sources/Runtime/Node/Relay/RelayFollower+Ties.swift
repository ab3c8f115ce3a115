internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// A connection outlives its leader. It keeps what it had there, learns of the loss as it could from one server, or is
/// closed.
extension RelayFollower {
  /// Broadcast tracking reports no write that this follower has applied already. So the reply to `CLIENT TRACKING`
  /// waits for the commit of those writes, after which every holder of a read lease has them (rule 20).
  func holdNewBroadcasters() {
    let sessions: [Session] = exchange(&engine.tracking.newBroadcasters, with: [])
    guard member.isConnectedToPrimary, !member.isMixed, engine.log.endOffset > committed else { return }
    for session in sessions where session.reply.count > 0 && !session.gates.contains(.closing) {
      let nothing: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
      let gap: HeldOutput.Part = member.holding.heldOutput(of: session).add(nothing, offset: .max, isPush: true)
      engine.sessions.touch(session)
      held.wait(for: engine.log.endOffset) { [unowned self] _ in
        session.held?.settle(gap)
        member.holding.release(session, upTo: committed)
      }
    }
  }

  var scripts: ScriptSharing? { member.quorum?.relay?.scripts }
  var followedEpoch: UInt64 { if case .following(let epoch)? = member.quorum?.machine?.role { epoch } else { 0 } }

  /// Call this before commands are forwarded. Returns false if one of them needs something that an earlier leader has
  /// taken with it.
  func keepsTies(_ session: Session, _ deferral: Deferral, on link: RelayLink) -> Bool {
    // A leader of an earlier release does not report its scripts.
    if deferral.hasScripts, !link.sharesScripts { keepScripts(of: session, isNews: false) }
    guard deferral.ties.areNeeded else { return true }
    let epoch: UInt64 = followedEpoch
    var isIntact: Bool = true
    engine.routing.forEachForwarded(of: session) { call in
      if !deferral.ties.keepsCursor(for: call, in: epoch) { isIntact = false }
      if call.awaitsCopies, deferral.ties.hasLostWrites(in: epoch, member.quorum?.ancestry.leader) { isIntact = false }
    }
    return isIntact
  }

  /// - Parameter isNews: the leader may not get the session's commands
  func keepScripts(of session: Session, isNews: Bool) {
    engine.routing.forEachForwarded(of: session) { engine.scripting.learn(from: $0, isNews: isNews) }
    scripts?.publish()
  }

  /// The client's session on the leader has ended, with its watched and its tracked keys.
  func loseWatches(of session: Session) {
    if session.deferral?.ties.watchesKeys == true { session.gates.insert(.watchBroken) }
    engine.tracking.loseLeader(of: session)
  }

  /// - Parameter offset: the end of the leader's log; nil if it is of an earlier release
  func noteTies(after run: RelayLink.Run, _ deferral: Deferral, offset: Int64?) {
    if run.tracksKeys { deferral.ties.tracksKeys = true }
    if let epoch: UInt64 = run.unawaitedEpoch, run.session.isAsynchronous {
      deferral.ties.noteUnawaitedWrite(epoch: epoch, offset: offset ?? .max)
    }
  }

  /// - Parameter bytes: output of the leader that follows the client's last reply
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

  /// A message on `Relay.writerChannel`.
  func noteWriter(_ message: UnsafeRawBufferPointer) {
    let prefix: String = member.runID + " "
    guard message.starts(with: prefix.utf8), let id: Int64 = Decimal.parse(Array(message.dropFirst(prefix.utf8.count)))
    else { return }
    if engine.sessions[id]?.tracking != nil { engine.tracking.writer = id }
  }
}

extension LeaderTies {
  /// - Parameter lineage: that of the leader of `epoch`
  mutating func hasLostWrites(in epoch: UInt64, _ lineage: Lineage?) -> Bool {
    hasLostWrites(in: epoch) { lineage?.continues(QuorumPosition(historyEpoch: $0, offset: $1)) == true }
  }
}
