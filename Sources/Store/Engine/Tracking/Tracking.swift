/// Client-side caching: remembers which keys clients have read, and notifies them of changes.
package final class Tracking {
  static let invalidationChannel: StaticString = "__redis__:invalidate"

  private let sessions: SessionTable
  private let memory: ClientMemory
  private let notices: PendingNotices
  private let hot: UnsafeMutablePointer<Engine.Hot>
  private(set) var table: TrackingTable = TrackingTable()
  private var keysMax: Int = EngineSettings().trackingKeysMax
  /// The session whose command is being executed, if it tracks keys. It is notified of its own changes after the reply.
  unowned(unsafe) var tracker: Session?
  /// On a follower: the session with NOLOOP that has caused the next unit of the stream; 0 for none. See
  /// `Session.signature`.
  package var writer: Int64 = 0
  /// The clients of a member that have just begun broadcast tracking. The member empties this after each event.
  @exclusivity(unchecked) package var newBroadcasters: [Session] = []

  init(
    _ sessions: SessionTable, _ memory: ClientMemory, _ notices: PendingNotices, _ hot: UnsafeMutablePointer<Engine.Hot>
  ) {
    (self.sessions, self.memory, self.notices, self.hot) = (sessions, memory, notices, hot)
  }

  package var sessionCount: Int { hot.pointee.trackers }

  package func start(_ session: Session, _ new: SessionTracking) {
    if session.tracking == nil { hot.pointee.trackers += 1 }
    for prefix in new.prefixes { table.add(session.id, prefix: prefix) }
    session.tracking = new
    if new.isBroadcasting, session.deferral != nil { newBroadcasters.append(session) }
    session.gates.insert(.tracking)
    sessions[new.redirect]?.gates.insert(.hearsInvalidations)
  }

  package func stop(_ session: Session) {
    guard let old = session.tracking else { return }
    for prefix in old.prefixes { table.remove(session.id, prefix: prefix) }
    session.tracking = nil
    session.gates.remove(.tracking)
    hot.pointee.trackers -= 1
    if tracker === session { tracker = nil }
    if writer == session.id { writer = 0 }
    // There are no clients left to notify.
    if hot.pointee.trackers == 0 { table.forgetAll() }
  }

  // MARK: commands of sessions with special gates

  func beginSpecial(_ call: Call) {
    if call.session.gates.contains(.noTouch), call.command.pointee.fullName != "touch" {
      hot.pointee.accessMode = .untouched
    }
    if call.session.tracking != nil { tracker = call.session }
    if call.session.gates.contains(.signsWrites), !call.engine.isInTransaction { call.session.signature?.begin(call) }
  }

  /// - Parameter session: the reader, which differs from the call's session in a script
  func rememberKeys(of call: Call, for session: Session) {
    // A script may name keys that it does not read. Its commands come here one by one.
    let flags: CommandFlags = call.command.pointee.flags
    guard let state = session.tracking, state.remembers, flags.contains(.readonly), !flags.contains(.runsScript) else {
      return
    }
    let countBefore = table.keyCount
    for reference in KeyReference.find(call.command.pointee.spec, call.arguments, call.count) {
      table.remember(call.bytes(reference.index), session.id)
    }
    limitKeys(added: table.keyCount - countBefore)
  }

  func endSpecial(_ call: Call, isInTransaction: Bool) {
    let session = call.session
    if hot.pointee.accessMode == .untouched { hot.pointee.resetAccessMode() }
    if session.gates.contains(.signsWrites), !isInTransaction { session.signature?.end(call) }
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

  /// A command of the stream has run outside of a transaction. Unless it only leads up to a unit, that unit is
  /// complete.
  func endReplay(of call: Call) {
    guard writer != 0, !["select", "multi"].contains(call.command.pointee.fullName), !call.isReservedMessage else {
      return
    }
    writer = 0
  }

  // MARK: changes

  /// A key has changed. The database does not matter, as caches ignore it.
  func invalidate(_ key: UnsafeRawBufferPointer, byLimit: Bool = false) {
    if !byLimit, !table.prefixes.isEmpty { noteBroadcast(key) }
    guard table.keyCount > 0 else { return }
    let name = Array(key)
    for id in table.forget(name) {
      guard let session = sessions[id], let state = session.tracking, !state.isBroadcasting else { continue }
      let isOwn = session === tracker
      if isOwn || id == writer, state.isNoLoop, !byLimit { continue }
      if isOwn {
        session.tracking?.ownChanges.append(.keys([name]))
      } else {
        sendInvalidation(.keys([name]), to: session)
      }
    }
  }

  private func noteBroadcast(_ key: UnsafeRawBufferPointer) {
    for i in table.prefixes.indices where key.starts(with: table.prefixes[i].bytes) {
      table.prefixes[i].changed[Array(key)] = tracker?.id ?? writer
      table.hasBroadcasts = true
      for id in table.prefixes[i].sessions {
        guard let session = sessions[id] else { continue }
        sessions.touch(receiver(of: session) ?? session)
      }
    }
  }

  /// Sends one message for each prefix and client, with all keys that have changed since the last one. Called when the
  /// driver takes the output.
  package func sendBroadcasts() {
    guard table.hasBroadcasts else { return }
    table.hasBroadcasts = false
    let due = table.prefixes.indices.filter { !table.prefixes[$0].changed.isEmpty }
    for i in due.sorted(by: { table.prefixes[$0].bytes.lexicographicallyPrecedes(table.prefixes[$1].bytes) }) {
      let changed = table.prefixes[i].changed
      table.prefixes[i].changed = [:]
      let keys = changed.keys.sorted { $0.lexicographicallyPrecedes($1) }
      for id in table.prefixes[i].sessions {
        guard let session = sessions[id], let state = session.tracking else { continue }
        let told = state.isNoLoop ? keys.filter { changed[$0] != id } : keys
        if !told.isEmpty { sendInvalidation(.keys(told), to: session) }
      }
    }
  }

  /// A database was emptied, which invalidates all caches completely.
  func invalidateAll() {
    guard hot.pointee.trackers > 0 else { return }
    writer = 0
    if hot.pointee.keepsNotices { return notices.append(.invalidationOfAll) }
    for session in sessions.inOrder where session.tracking != nil {
      if session === tracker { session.tracking?.ownChanges.append(.all) } else { sendInvalidation(.all, to: session) }
    }
    table.forgetAll()
  }

  /// `tracking-table-max-keys`: forgets random keys and notifies their clients. It removes as many keys as the command
  /// has `added`, so that the table cannot grow, and a few more, so that it gradually reaches a lower limit.
  private func limitKeys(added: Int) {
    guard keysMax > 0 else { return }
    var effort = 100 + added
    while table.keyCount > keysMax, effort > 0 {
      effort -= 1
      let key = table.slots[Int.random(in: 0..<table.keyCount, using: &hot.pointee.random)].key
      key.withUnsafeBytes { invalidate($0, byLimit: true) }
    }
  }

  func setKeysMax(_ limit: Int) {
    keysMax = limit
    limitKeys(added: 20_000)
  }

  // MARK: messages

  private func receiver(of session: Session) -> Session? {
    guard let state = session.tracking, state.redirect != 0 else { return session }
    return sessions[state.redirect]
  }

  func sendInvalidation(_ message: TrackingTable.Message, to session: Session) {
    guard let state = session.tracking else { return }
    guard let receiver = receiver(of: session) else {
      session.tracking?.isRedirectBroken = true
      guard session.reply.isRESP3 else { return }
      session.push { reply in
        reply.push(2)
        reply.bulk("tracking-redir-broken")
        reply.integer(state.redirect)
      }
      return sessions.touch(session)
    }
    receiver.push { reply in
      let before = reply.count
      defer { memory.noteInvalidation(reply.count - before, of: receiver) }
      // A follower recognizes the push among the replies, and translates it for its client.
      if reply.isRESP3 || receiver.gates.contains(.forwarded) {
        reply.raw(">2\r\n")
        reply.bulk("invalidate")
      } else if state.redirect != 0, !receiver.subscriptions.isEmpty {
        reply.array(3)
        reply.bulk("message")
        reply.bulk(Self.invalidationChannel)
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
    sessions.touch(receiver)
  }
}
