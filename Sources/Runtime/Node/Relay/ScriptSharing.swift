internal import TernEngine

/// Gives all members that forward writes the same Lua scripts, so that a client's EVALSHA still works after a change of
/// the leader.
///
/// The leader sends each change of its scripts on the relay's links, before the replies that depend on the change. A
/// follower therefore has every script that its clients know of. On each new link, the follower offers its scripts to
/// the leader before it forwards any commands. If both have the same *digest*, a hash of all their scripts, no scripts
/// are sent.
///
/// Scripts are not written to the log. As in Redis, they must not reach files, backups or replicas, and loading a
/// script must not wait for a quorum.
///
/// The node's lock guards this state.
final class ScriptSharing: NodePart {
  /// On the leader, the connections of the followers that have subscribed to changes with TERN-SCRIPTS.
  private var subscribers: [Session] = []
  /// On a follower, the most recent link on which this member has offered its scripts to a leader.
  private var upstream: RelayLink?

  override init(_ engine: Engine, _ effects: EffectList) {
    super.init(engine, effects)
    engine.scripting.known.recordsChanges = true
  }

  var digest: String { String(engine.scripting.known.texts.digest) }

  /// Sends new changes of the scripts to the subscribed followers, and new scripts to the leader. Call this before
  /// sending replies or commands, which may depend on those scripts.
  func publish() {
    guard !engine.scripting.known.changes.isEmpty else { return }
    for change in exchange(&engine.scripting.known.changes, with: []) {
      for session in subscribers { send(change, to: session) }
      if change.isAddition, let upstream, upstream.phase == .ready { upstream.offer(change) }
    }
  }

  // MARK: on a follower

  /// Offers this member's scripts to the leader, and subscribes to the leader's changes. This happens once for each
  /// link, at the first call after the link has become ready.
  func begin(on link: RelayLink) {
    guard link !== upstream, link.phase == .ready else { return }
    publish()
    upstream = link
    // Scripts now run on the leader, so the local cache's order of use goes stale. It must not decide which scripts are
    // evicted if this member leads again.
    engine.scripting.discardCompiled()
    if link.scriptsDigest != digest {
      for script in engine.scripting.known.texts.all { link.offer(script) }
    }
    link.output += RESPCommand.encode("REPLCONF", "TERN-SCRIPTS", digest)
  }

  /// Applies a change of the scripts that a leader has sent.
  ///
  /// - Parameter fields: The elements of a `Relay.Frame.script` frame.
  func take(_ fields: [RESPValue], from link: RelayLink, leads: Bool) throws(RESPReplyParser.Malformed) {
    guard fields.count > 3, let kind = fields[1].integerValue.flatMap(ScriptChange.Kind.init),
      let sha1: [UInt8] = fields[2].bytes,
      let source: [UInt8] = fields[3].bytes
    else { throw .init("a malformed reply") }
    let change: ScriptChange = ScriptChange(kind, sha1: sha1, source: source)
    // The last frames from a former leader can add a script that the current leader lacks, so additions are applied and
    // passed on. Its removals are ignored, because they could remove scripts that were loaded since.
    let isFromFormerLeader: Bool = leads || link !== upstream
    if change.isAddition || !isFromFormerLeader { engine.scripting.apply(change, isNews: isFromFormerLeader) }
  }

  // MARK: on the leader

  func subscribe(_ session: Session, digest followerDigest: String) {
    publish()
    forget(session)
    subscribers.append(session)
    guard followerDigest != digest else { return }
    for script in engine.scripting.known.texts.all { send(script, to: session) }
  }

  func forget(_ session: Session) { subscribers.removeAll { $0 === session } }

  func take(offer: ScriptChange, from session: Session) {
    // A follower that has not subscribed yet may have missed a SCRIPT FLUSH. Its offers must not bring the flushed
    // scripts back, so it is told to drop them instead.
    if !engine.scripting.known.wasFlushed || subscribers.contains(where: { $0 === session }) {
      engine.scripting.adopt(offer, isNews: true)
    } else if !engine.scripting.known.texts.contains(offer.sha1) {
      send(ScriptChange(.evicted, sha1: offer.sha1), to: session)
    }
  }

  private func send(_ change: ScriptChange, to session: Session) {
    guard !session.gates.contains(.closing) else { return }
    session.reply.array(4)
    session.reply.integer(Relay.Frame.script.rawValue)
    session.reply.integer(change.kind.rawValue)
    session.reply.bulk(change.sha1)
    session.reply.bulk(change.source)
    engine.sessions.touch(session)
  }
}
