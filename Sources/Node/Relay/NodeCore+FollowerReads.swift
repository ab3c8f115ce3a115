internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Linearizable reads on a follower (rule 14). A read runs when the log has reached a position that the leader has named after its arrival.
/// A follower applies writes before they are committed, so the reply may have to wait for a later position.
extension NodeCore {
  /// Changes when the data that a long read has seen may have been undone.
  package var readEpoch: UInt64? { leadingEpoch ?? quorum.map { $0.historyEpoch | 1 << 63 } }

  /// One question is open at a time. All reads that arrive meanwhile share the next.
  func askPosition(_ link: RelayLink, _ relay: Relay) {
    guard link.question == nil else { return }
    let readers: [Session] = relay.waiting.filter { $0.deferral?.kind == .read }
    guard !readers.isEmpty || !relay.held.isEmpty else { return }
    relay.waiting.removeAll { $0.deferral?.kind == .read }
    link.question = (readers, steadyTime)
    link.output += RESPCommand.encode("REPLCONF", "TERN-READ")
  }

  /// - Parameters:
  ///   - dataEnd: the log is committed up to here
  ///   - logEnd: and has only beats from there to here
  func takePosition(epoch: UInt64, dataEnd: Int64, logEnd: Int64, _ link: RelayLink, _ relay: Relay) {
    guard let question = link.question else { return }
    link.question = nil
    guard quorum?.machine?.role == .following(epoch: epoch), upstream.isConnected, upstream.link == link.stream else {
      return relay.waiting += question.readers
    }
    relay.confirmed = max(relay.confirmed, logEnd)
    releaseReads(upTo: logEnd)
    if !question.readers.isEmpty { link.catchingUp.append((dataEnd, question.readers)) }
  }

  /// Holds the replies of reads that have seen more than is known to be committed.
  func holdReads() {
    guard let relay, !engine.touched.isEmpty else { return }
    let offset: Int64 = engine.log.endOffset
    let isCommitted: Bool = leads || offset <= max(relay.confirmed, knownCommit) || plants(.showsUncommitted)
    for session in engine.touched {
      guard let deferral = session.deferral, deferral.hasRead else { continue }
      // A read that waits, such as XREAD or KEYS, has its reply later.
      deferral.hasRead = session.gates.contains(.blocked) && deferral.kind == .rest
      guard !isCommitted, session.reply.count > 0 else { continue }
      let part: HeldOutput.Part = heldOutput(of: session).add(session.reply.bytes, offset: offset, isPush: false)
      session.reply.removeAll()
      relay.held.append(.output(session, part), offset: offset, since: steadyTime)
      keepOpenWhileHeld(session)
    }
  }

  /// Where two copies are a quorum, a voter need not ask: it has the second, unless copies count only on disk.
  private var knownCommit: Int64 {
    guard let quorum else { return -1 }
    let isSecondCopy: Bool = quorum.machine?.isSecondCopy ?? false
    return max(quorum.following.knownCommit, isSecondCopy ? quorum.following.lastAcknowledgement.offset : -1)
  }

  /// The log is committed up to `offset`. That may be under a later leader, if it has continued this node's log.
  func releaseReads(upTo offset: Int64) {
    while case .output(let session, _)? = relay?.held.next(upTo: offset) {
      guard let held = session.held else { continue }
      if held.release(upTo: offset) { engine.touch(session) }
      closeIfDrained(session, held)
    }
  }

  /// Replaces the replies that have waited since `time` by errors.
  func expireReads(_ relay: Relay, since time: Int64) {
    while relay.held.oldest ?? .max <= time, case .output(let session, let part)? = relay.held.next(upTo: .max) {
      guard let held = session.held else { continue }
      held.fail(part, "NOLEADER no leader has confirmed the data that were read; try again")
      if held.release(upTo: .min) { engine.touch(session) }
      closeIfDrained(session, held)
    }
  }

  /// The data were replaced, or belong to no epoch any more.
  func failReads() {
    guard let relay else { return }
    relay.confirmed = -1
    expireReads(relay, since: .max - 1)
  }
}
