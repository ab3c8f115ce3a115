internal import TernEngine

/// Gives all forwarding members the same scripts, so that a connection keeps them under the next leader.
///
/// The leader sends each change on the relay's links, ahead of the replies that depend on it. So a member has every
/// script that its clients know of. It offers them on each new link, ahead of its clients' commands. Members with equal
/// digests send nothing.
///
/// Scripts are not in the log: like those of Redis, they must not reach files, backups and replicas, and must not wait
/// for a quorum.
final class ScriptSharing: NodePart {
  /// The links of followers.
  private var subscribers: [Session] = []
  /// The latest link on which this member has offered its scripts.
  private var upstream: RelayLink?

  override init(_ engine: Engine, _ effects: EffectList) {
    super.init(engine, effects)
    engine.scripting.known.recordsChanges = true
  }

  var digest: String { String(engine.scripting.known.texts.digest) }

  /// Sends the latest changes. Call this before replies or commands are sent.
  func publish() {
    guard !engine.scripting.known.changes.isEmpty else { return }
    for change in exchange(&engine.scripting.known.changes, with: []) {
      for session in subscribers { send(change, to: session) }
      if change.isAddition, let upstream, upstream.phase == .ready { upstream.offer(change) }
    }
  }

  // MARK: on a follower

  /// Does nothing unless the link has just become ready.
  func begin(on link: RelayLink) {
    guard link !== upstream, link.phase == .ready else { return }
    publish()
    upstream = link
    // If this member leads again, an outdated order of use must not decide evictions.
    engine.scripting.discardCompiled()
    if link.release != .sharingScripts(digest: digest) {
      for script in engine.scripting.known.texts.all { link.offer(script) }
    }
    if link.sharesScripts { link.output += RESPCommand.encode("REPLCONF", "TERN-SCRIPTS", digest) }
  }

  /// - Parameter fields: those of `Relay.Frame.script`
  func take(_ fields: [RESPValue], from link: RelayLink, leads: Bool) throws(RESPReplyParser.Malformed) {
    guard fields.count > 3, let kind = fields[1].integerValue.flatMap(ScriptChange.Kind.init),
      let sha1: [UInt8] = fields[2].bytes,
      let source: [UInt8] = fields[3].bytes
    else { throw .init("a malformed reply") }
    let change: ScriptChange = ScriptChange(kind, sha1: sha1, source: source)
    // A former leader's last replies can bring a script that the present one lacks. Its removals might hit newer
    // scripts.
    let isFormer: Bool = leads || link !== upstream
    if change.isAddition || !isFormer { engine.scripting.apply(change, isNews: isFormer) }
  }

  // MARK: on the leader

  func subscribe(_ session: Session, digest theirs: String) {
    publish()
    forget(session)
    subscribers.append(session)
    if theirs != digest { for script in engine.scripting.known.texts.all { send(script, to: session) } }
  }

  func forget(_ session: Session) { subscribers.removeAll { $0 === session } }

  func take(offer: ScriptChange, from session: Session) {
    // A member that has missed SCRIPT FLUSH must not undo it.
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
