/// Client-side caching: remembers which keys clients have read, and notifies them of changes.
extension Engine {
  static let invalidationChannel: StaticString = "__redis__:invalidate"

  package var trackingSessionCount: Int { hot.pointee.trackers }

  package func startTracking(_ session: Session, _ new: SessionTracking) {
    if session.tracking == nil { hot.pointee.trackers += 1 }
    for prefix in new.prefixes { tracking.add(session.id, prefix: prefix) }
    session.tracking = new
    session.gates.insert(.tracking)
    sessions[new.redirect]?.gates.insert(.hearsInvalidations)
  }

  package func stopTracking(_ session: Session) {
    guard let old = session.tracking else { return }
    for prefix in old.prefixes { tracking.remove(session.id, prefix: prefix) }
    session.tracking = nil
    session.gates.remove(.tracking)
    hot.pointee.trackers -= 1
    if tracker === session { tracker = nil }
    // There are no clients left to notify.
    if hot.pointee.trackers == 0 { tracking.forgetAll() }
  }

  // MARK: commands of sessions with tracking or no-touch

  func beginSpecial(_ call: Call) {
    if call.session.gates.contains(.noTouch), call.command.pointee.fullName != "touch" { hot.pointee.accessMode = .untouched }
    if call.session.tracking != nil { tracker = call.session }
  }

  /// - Parameter session: the reader, which differs from the call's session in a script
  func rememberKeys(of call: Call, for session: Session) {
    // A script may name keys that it does not read. Its commands come here one by one.
    let flags: CommandFlags = call.command.pointee.flags
    guard let state = session.tracking, state.remembers, flags.contains(.readonly), !flags.contains(.runsScript) else { return }
    let countBefore = tracking.keyCount
    for reference in KeyReference.find(call.command.pointee.spec, call.arguments, call.count) {
      tracking.remember(call.bytes(reference.index), session.id)
    }
    limitTrackedKeys(added: tracking.keyCount - countBefore)
  }

  func endSpecial(_ call: Call) {
    let session = call.session
    if hot.pointee.accessMode == .untouched { resetAccessMode() }
    guard let state = session.tracking else { return }
    rememberKeys(of: call, for: session)
    guard !isInTransaction else { return }
    tracker = nil
    for message in session.tracking?.ownChanges ?? [] { sendInvalidation(message, to: session) }
    session.tracking?.ownChanges = []
    if state.isCachingGiven, !session.gates.contains(.inMulti), !call.command.pointee.fullName.hasPrefix("client|") {
      session.tracking?.isCachingGiven = false
    }
  }

  // MARK: changes

  /// A key has changed. The database does not matter, as caches ignore it.
  func invalidate(_ key: UnsafeRawBufferPointer, byLimit: Bool = false) {
    if !byLimit, !tracking.prefixes.isEmpty { noteBroadcast(key) }
    guard tracking.keyCount > 0 else { return }
    let name = Array(key)
    for id in tracking.forget(name) {
      guard let session = sessions[id], let state = session.tracking, !state.isBroadcasting else { continue }
      let isOwn = session === tracker
      if isOwn, state.isNoLoop, !byLimit { continue }
      if isOwn { session.tracking?.ownChanges.append(.keys([name])) } else { sendInvalidation(.keys([name]), to: session) }
    }
  }

  private func noteBroadcast(_ key: UnsafeRawBufferPointer) {
    for i in tracking.prefixes.indices where key.starts(with: tracking.prefixes[i].bytes) {
      tracking.prefixes[i].changed[Array(key)] = tracker?.id ?? 0
      tracking.hasBroadcasts = true
      for id in tracking.prefixes[i].sessions {
        guard let session = sessions[id] else { continue }
        touch(receiver(of: session) ?? session)
      }
    }
  }

  /// Sends one message for each prefix and client, with all keys that have changed since the last one. Called when the driver takes the
  /// output.
  func broadcastInvalidations() {
    tracking.hasBroadcasts = false
    let due = tracking.prefixes.indices.filter { !tracking.prefixes[$0].changed.isEmpty }
    for i in due.sorted(by: { tracking.prefixes[$0].bytes.lexicographicallyPrecedes(tracking.prefixes[$1].bytes) }) {
      let changed = tracking.prefixes[i].changed
      tracking.prefixes[i].changed = [:]
      let keys = changed.keys.sorted { $0.lexicographicallyPrecedes($1) }
      for id in tracking.prefixes[i].sessions {
        guard let session = sessions[id], let state = session.tracking else { continue }
        let told = state.isNoLoop ? keys.filter { changed[$0] != id } : keys
        if !told.isEmpty { sendInvalidation(.keys(told), to: session) }
      }
    }
  }

  /// A database was emptied, which invalidates all caches completely.
  func invalidateAll() {
    guard hot.pointee.trackers > 0 else { return }
    if hot.pointee.keepsNotices { return keep(.invalidationOfAll) }
    for session in sessionsInOrder where session.tracking != nil {
      if session === tracker { session.tracking?.ownChanges.append(.all) } else { sendInvalidation(.all, to: session) }
    }
    tracking.forgetAll()
  }

  /// `tracking-table-max-keys`: forgets random keys and notifies their clients. It removes as many keys as the command has `added`, so that
  /// the table cannot grow, and a few more, so that it gradually reaches a lower limit.
  func limitTrackedKeys(added: Int) {
    let limit = settings.trackingKeysMax
    guard limit > 0 else { return }
    var effort = 100 + added
    while tracking.keyCount > limit, effort > 0 {
      effort -= 1
      let key = tracking.slots[Int.random(in: 0..<tracking.keyCount, using: &random)].key
      key.withUnsafeBytes { invalidate($0, byLimit: true) }
    }
  }

  // MARK: messages

  private func receiver(of session: Session) -> Session? {
    guard let state = session.tracking, state.redirect != 0 else { return session }
    return sessions[state.redirect]
  }

  private func sendInvalidation(_ message: TrackingTable.Message, to session: Session) {
    guard let state = session.tracking else { return }
    guard let receiver = receiver(of: session) else {
      session.tracking?.isRedirectBroken = true
      guard session.reply.isRESP3 else { return }
      session.push { reply in
        reply.push(2)
        reply.bulk("tracking-redir-broken")
        reply.integer(state.redirect)
      }
      return touch(session)
    }
    receiver.push { reply in
      let before = reply.count
      defer { noteInvalidation(reply.count - before, of: receiver) }
      if reply.isRESP3 {
        reply.push(2)
        reply.bulk("invalidate")
      } else if state.redirect != 0, !receiver.subscriptions.isEmpty {
        reply.array(3)
        reply.bulk("message")
        reply.bulk(Engine.invalidationChannel)
      } else {
        // A RESP2 connection without subscriptions cannot receive messages.
        return
      }
      switch message {
      case .keys(let keys):
        reply.array(keys.count)
        for key in keys { reply.bulk(key) }
      case .all: reply.null()
      }
    }
    touch(receiver)
  }
}
