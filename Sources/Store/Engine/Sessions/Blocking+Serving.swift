/// Serves blocked clients after changes of keys.
///
/// When a key with waiting clients changes, it is added to a list. After the present unit (a command or a whole EXEC)
/// was logged, the keys in the list are served in order, and their clients in order of arrival. Each client's command
/// is tried again with that key. As in Redis, each success is a unit of its own in the log. It may add further keys to
/// the list (BLMOVE). This ends, since each success removes a waiting client.
extension Engine {
  /// Blocks `session` until one of the keys of `database` can serve it.
  ///
  /// - Parameter completion: see `KeyWait.completion`; if nil, the result is written as a reply to the session
  package func block(
    _ session: Session, on keys: [KeyView], in database: Int, for type: ValueType, wakesOnRemoval: Bool = false,
    deadline: Int64?,
    command: UnsafeMutablePointer<CommandRecord>? = nil, arguments: OwnedArguments? = nil,
    nextTry: (() -> Int64?)? = nil, completion: ((KeyWait.Outcome) -> Void)? = nil,
    attempt: @escaping KeyWait.Attempt
  ) {
    abandonWait(of: session)
    let wait = KeyWait(
      session, command: command, arguments: arguments, type: type, wakesOnRemoval: wakesOnRemoval, deadline: deadline,
      attempt: attempt,
      nextTry: nextTry, completion: completion)
    blocking.add(wait, on: keys, in: database)
    hot.pointee.keyWaits = blocking.waitCount
    block(session, .keys(wait))
  }

  // MARK: changes

  /// Call this after a change of a key while any session waits for keys.
  @inline(never)
  func noteChange(_ key: KeyView, _ kind: KeyEventKind, in database: Int) {
    switch kind {
    case .string, .hash, .set, .new, .miss: if blocking.removalQueues == 0 { return }
    default: break
    }
    if let queue = blocking.queue(key, in: database) { noteChange(queue, key) }
  }

  private func noteChange(_ queue: WaitQueue, _ key: KeyView) {
    guard !queue.isReady else { return }
    let found = tables[queue.database].locate(key.hash, key.bytes, key.count)
    guard queue.wakesOnRemoval || (found.map { queue.wants($0.entry.type) } ?? false) else { return }
    queue.isReady = true
    blocking.ready.append(queue)
    hot.pointee.hasReadyKeys = true
  }

  /// Call this after whole databases were emptied, exchanged or replaced.
  func noteChanges(inDatabases databases: Set<Int>, areRemovals: Bool = false) {
    derived.changes.noteAll()
    guard hot.pointee.keyWaits > 0, !areRemovals || blocking.removalQueues > 0 else { return }
    if hot.pointee.keepsNotices { return keep(.wholeDatabases(databases, areRemovals: areRemovals)) }
    for queue in blocking.queues(inDatabases: databases) {
      queue.withKeyView { noteChange(queue, $0) }
    }
  }

  /// Ends a unit: logs its effects, and serves the clients that waited for its changes.
  @inline(__always)
  package func endUnit() {
    effects.commit()
    if hot.pointee.hasReadyKeys { serveReadyKeys() }
    if hot.pointee.gates.contains(.paused), hostTransaction.depth == 0, !pause.endsAfterTransaction.isEmpty {
      endPausesAfterTransaction()
    }
  }

  // MARK: serving

  @inline(never)
  private func serveReadyKeys() {
    guard !blocking.isServing, hostTransaction.depth == 0 else { return }
    blocking.isServing = true
    var next = 0
    while next < blocking.ready.count {
      let queue = blocking.ready[next]
      next += 1
      queue.isReady = false
      serve(queue)
    }
    blocking.ready.removeAll(keepingCapacity: true)
    hot.pointee.hasReadyKeys = false
    blocking.isServing = false
  }

  private func serve(_ queue: WaitQueue) {
    let database = database(queue.database)
    let waits = queue.waits
    queue.withKeyView { key in
      for i in queue.head..<waits.count {
        let wait = waits[i]
        if wait.isOver { continue }
        // An expired key serves no client. As in Redis, it stays until another command removes it.
        let type = database.table.locate(key.hash, key.bytes, key.count).flatMap {
          database.isOver($0.entry) ? nil : $0.entry.type
        }
        if type == nil, !queue.wakesOnRemoval { break }
        guard type == wait.type || wait.wakesOnRemoval else { continue }
        attempt(wait, key)
      }
    }
    // A failed attempt may have removed expired keys.
    effects.commit()
  }

  /// - Parameter key: the key that has changed; nil if only time has passed
  private func attempt(_ wait: KeyWait, _ key: KeyView?) {
    let started = monotonicNanoseconds()
    var outcome: KeyWait.Outcome?
    if let command = wait.command, let arguments = wait.arguments {
      arguments.withCall(of: self, wait.session, command) { outcome = tryAgain($0, wait, key) }
    } else if let key {
      outcome = outcomeOf { () throws(CommandError) in try wait.attempt(key) }
    }
    wait.session.unfinished?.nanoseconds &+= monotonicNanoseconds() &- started
    guard let outcome else { return }
    effects.commit()
    end(wait, outcome)
  }

  /// Like `perform`, for a command whose statistics are updated when its wait ends.
  private func tryAgain(_ call: Call, _ wait: KeyWait, _ key: KeyView?) -> KeyWait.Outcome? {
    let isSpecial = !call.session.gates.isDisjoint(with: .special)
    let isOutermost = call.session.beginAnswer()
    if isSpecial { tracking.beginSpecial(call) }
    let outcome = outcomeOf { () throws(CommandError) -> Bool in
      // There may have been enough memory when the wait began.
      if call.command.pointee.flags.contains(.denyOOM), isOutOfMemory() {
        throw call.rejectAfterWait(settings.memory.refusal)
      }
      if let refusal = accessRefusal(call) { throw call.rejectAfterWait(refusal) }
      guard let key else { return try executeAgain(call) }
      if mustDecideAnew(wait), try executeAgain(call) { return true }
      return try wait.attempt(key)
    }
    if isSpecial { tracking.endSpecial(call, isInTransaction: isInTransaction) }
    if isOutermost { call.session.endAnswer() }
    return outcome
  }

  /// Whether the command must check all of its keys as if it were new, since another key may come first.
  private func mustDecideAnew(_ wait: KeyWait) -> Bool {
    guard wait.queues.count > 1 else { return false }
    // An earlier key may now have a value of another type, which is an error.
    guard wait.type == .stream else { return true }
    // XREADGROUP is notified of removals. XREAD's attempt reads all of its streams. A new execution would interpret `$`
    // as the present end.
    return wait.wakesOnRemoval && hasSeveralReadyKeys && wait.queues.contains(where: \.isReady)
  }

  /// A transaction, or a command on whole databases, has made several keys ready.
  var hasSeveralReadyKeys: Bool { blocking.ready.count > 1 }

  private func executeAgain(_ call: Call) throws(CommandError) -> Bool {
    blocking.isTryingAgain = true
    blocking.mustWaitOn = false
    defer { blocking.isTryingAgain = false }
    try call.command.pointee.handler(call)
    return !blocking.mustWaitOn
  }

  /// nil if the wait continues.
  private func outcomeOf(_ attempt: () throws(CommandError) -> Bool) -> KeyWait.Outcome? {
    do throws(CommandError) { return try attempt() ? .served : nil } catch { return .failed(error) }
  }

  // MARK: the end of a wait

  /// Ends the wait with this result, and resumes the session.
  package func end(_ wait: KeyWait, _ outcome: KeyWait.Outcome) {
    guard !wait.isOver else { return }
    forget(wait)
    let session = wait.session
    if case .failed(let error) = outcome { statistics.noteError(error.code) }
    // Precedes the completion, which may block the session again.
    unblock(session) { reply in
      guard wait.completion == nil else { return }
      switch outcome {
      case .served, .closed: break
      case .timedOut: reply.nullArray()
      case .failed(let error): reply.error(error)
      }
    }
    wait.completion?(outcome)
  }

  private func forget(_ wait: KeyWait) {
    blocking.remove(wait)
    hot.pointee.keyWaits = blocking.waitCount
  }

  /// The session is closed or about to be. From now on, it must not take any elements.
  func abandonWait(of session: Session) {
    guard case .keys(let wait)? = session.blocked, !wait.isOver else { return }
    forget(wait)
    wait.completion?(.closed)
  }

  /// Milliseconds of the monotonic clock, for all timeouts and pauses. Setting the time of day does not change it.
  package var steadyTime: Int64 { monotonicNanoseconds() / 1_000_000 }

  /// Ends waits whose deadline has passed, and repeats attempts that depend on time.
  package func endOverdueWaits() {
    let clock: Int64 = steadyTime
    while let wait = blocking.due(at: clock) {
      if let deadline = wait.deadline, deadline <= clock {
        end(wait, .timedOut)
        continue
      }
      attempt(wait, nil)
      if !wait.isOver { blocking.postpone(wait) }
      endUnit()
    }
  }

  /// Disconnects blocked clients after a change of the role, as the expected data may never arrive here.
  package func disconnectBlocked(_ error: CommandError) {
    // During FAILOVER, the target is still a replica, and would redirect these clients back here.
    let awaitsSuccessor: Bool = pause.isOn(.failover)
    if !awaitsSuccessor { referBlocked() }
    for session in sessions.inOrder where !waitsHere(session) {
      switch session.blocked {
      case .keys(let wait):
        if awaitsSuccessor && routing.redirects(session) || routing.continues(wait) { continue }
        end(wait, .failed(error))
      case .wait:
        statistics.noteError(error.code)
        unblock(session) { $0.error(error) }
      default: continue
      }
      kill(session)
    }
  }

  /// This node has become a replica. Redirects blocked clients to the primary, except those that may read here.
  /// `disconnectBlocked` handles all others.
  package func referBlocked() {
    guard let primary = settings.primary else { return }
    for session in sessions.inOrder where routing.redirects(session) {
      guard case .keys(let wait)? = session.blocked, !waitsHere(session) else { continue }
      end(wait, .failed(CommandError("REDIRECT \(primary)")))
    }
  }

  /// The expected data may arrive in the primary's stream.
  private func waitsHere(_ session: Session) -> Bool {
    guard routing.redirects(session), session.referral.readsHere else { return false }
    guard case .keys(let wait)? = session.blocked else { return false }
    return wait.command?.pointee.flags.contains(.write) == false
  }
}
