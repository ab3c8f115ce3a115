internal import TernQuorum

// Moves calls through the `ContendedKeyQueue` of the key that they compete for, called the *key queue* below. That type
// explains the terms holder, invited, chain and group. A *reservation* is the priority on contended keys that the
// leader grants after a conflict. A task is *late* if it waited long for a thread after it was woken.
//
// All methods run under the lock of `CommitState`.
extension CommitQueue {
  /// The maximum number of waiting tasks that a key queue wakes at once. Waking thousands would flood the thread pool,
  /// and make the next woken task late as well.
  private static let wakeupsMax: Int = 256

  /// Creates the queue for a key, with the call as its holder. This shortcut saves an uncontended update from
  /// submitting a `joinKeyQueue` request. Returns false if other calls already compete for the key, or the commit queue
  /// is closed.
  mutating func openKeyQueue(_ key: Bytes, for call: CommitCall) -> Bool {
    guard keyQueues[key] == nil, !isClosed else { return false }
    call.contendedKey = key
    call.chains = true
    keyQueues[key] = ContendedKeyQueue(key, holder: call)
    return true
  }

  /// Returns a key that the call's closure has used and that the closures in that key's queue are about to change.
  /// Returns nil if there is no such key, or if the call cannot join a chain.
  func keyWithPendingWrite(usedBy call: CommitCall) -> Bytes? {
    guard !keyQueues.isEmpty, call.chains else { return nil }
    return call.reads?.keys.first { keyQueues[$0]?.closureWrites?.values[$0] != nil }
  }

  /// Queues a closure's entry for sending. If the entry would conflict with the pending writes of a chain, it is not
  /// sent. Instead the closure immediately joins that chain's key queue, to run again.
  mutating func route(_ entry: CommitEntry, ofClosure call: CommitCall) {
    if entry.asksForIDs {
      // The call leaves its key queue, so that the other calls need not wait for the round trip that fetches the ids.
      // It stays if the leader may have paused all writers for this call alone.
      let mayHaveOwnPause: Bool = call.claimLevel == .everything && call.pendingWrites == nil
      if call.chains, !mayHaveOwnPause { leaveKeyQueue(call) }
      return ready.append(call)
    }
    if entry.buildTime >= PendingWrites.buildMillisecondsMax { call.chains = false }
    if call.contendedKey == nil, let key: Bytes = keyWithPendingWrite(usedBy: call) {
      call.contendedKey = key
      resume(call)
      call.counts.earlyRuns += 1
    } else if !passKeyQueue(from: call) {
      ready.append(call)
    }
  }

  /// Makes the call wait in the queue of its contended key before its next attempt. Returns false if the call has no
  /// contended key.
  mutating func joinKeyQueue(_ call: CommitCall) -> Bool {
    guard let key: Bytes = call.contendedKey else { return false }
    let existing: ContendedKeyQueue? = keyQueues[key]
    let keyQueue: ContendedKeyQueue = existing ?? ContendedKeyQueue(key, holder: nil)
    if existing == nil { keyQueues[key] = keyQueue }
    call.stage = .queued
    if keyQueue.holder === call {
      keyQueue.holder = nil
      keyQueue.ahead.insert(call, at: keyQueue.ahead.startIndex)
    } else if let index: Int = keyQueue.group.firstIndex(where: { $0 === call }) {
      keyQueue.retry(memberAt: index)
    } else {
      if call.reruns == 0 { call.note(.unavailable("earlier writes of the same key have not ended")) }
      keyQueue.waiting.append(call)
    }
    advance(keyQueue)
    return true
  }

  /// Called when the woken task of a call gets a thread. The call becomes the holder of its key queue, goes back to
  /// waiting in that queue, or fails because too little time is left before its deadline.
  mutating func enterKeyQueue(_ call: CommitCall) {
    guard let key: Bytes = call.contendedKey, let keyQueue: ContendedKeyQueue = keyQueues[key] else { return }
    if keyQueue.invited === call {
      keyQueue.invited = nil
      keyQueue.dueTime = nil
      if call.task.isLate { wakeWaiting(in: keyQueue) }
    } else {
      keyQueue.expectedCount -= 1
      invariant(keyQueue.expectedCount >= 0, "only the calls that a key queue has woken arrive at it")
    }
    guard !call.task.isLate || mayRetry(call, after: 0) else { return advance(keyQueue) }
    if keyQueue.admits(call), mayOvertake(keyQueue.invited) {
      keyQueue.holder = call
      keyQueue.isHolderStale = false
      call.pendingValue = keyQueue.pendingValue
      if call.reads != nil { call.pendingWrites = keyQueue.pendingWrites }
    } else {
      call.stage = .queued
      keyQueue.ahead.append(call)
      call.task.wasOvertaken = true
      advance(keyQueue)
    }
  }

  /// Called when a call has built its entry. It appends the entry to the chain, or schedules a rerun if the entry was
  /// built on stale values, and lets the next call proceed. Returns false if the call is not the holder of a key queue.
  mutating func passKeyQueue(from call: CommitCall) -> Bool {
    guard let key: Bytes = call.contendedKey, let keyQueue: ContendedKeyQueue = keyQueues[key] else { return false }
    guard keyQueue.holder === call else { return false }
    keyQueue.holder = nil
    if keyQueue.isHolderStale {
      call.stage = .queued
      keyQueue.retries.append(call)
    } else {
      keyQueue.append(call)
    }
    if call.task.isLate, keyQueue.expectedCount > 0 { expectTasks(in: keyQueue, like: call) }
    advance(keyQueue)
    return true
  }

  /// Reruns each group that is waiting for another instance's reservation, if the group's key has changed since.
  ///
  /// The change shows that the other instance has used its reservation, and it makes the group's entries stale. Sending
  /// them again would only produce a conflict, and all other writers of the key would have to wait for that round trip.
  mutating func rerunAfterChanges(logEnd: Int64, valueHash: (Bytes, _ database: Int) -> Int64?) {
    for call in paused {
      guard case .paused = call.stage, let key: Bytes = call.contendedKey else { continue }
      guard let keyQueue: ContendedKeyQueue = keyQueues[key], let (hash, offset) = keyQueue.awaited else { continue }
      let hasKeyChanged: Bool = logEnd > offset && valueHash(key, call.options.database) != hash
      guard hasKeyChanged else { continue }
      keyQueue.awaited = nil
      for member in keyQueue.group {
        guard case .paused = member.stage else { continue }
        member.counts.earlyRuns += 1
        resume(member)
      }
    }
  }

  mutating func leaveKeyQueue(_ call: CommitCall) {
    guard let key: Bytes = call.contendedKey, let keyQueue: ContendedKeyQueue = keyQueues[key] else { return }
    if keyQueue.holder === call {
      keyQueue.holder = nil
    } else if let index: Int = keyQueue.group.firstIndex(where: { $0 === call }) {
      keyQueue.group.remove(at: index)
    } else if case .ready = call.stage, let index: Int = keyQueue.built.firstIndex(where: { $0 === call }) {
      keyQueue.built.remove(at: index)
    } else {
      return
    }
    advance(keyQueue)
  }

  /// Lets each key queue proceed without its woken tasks if they have not been given a thread by the queue's `dueTime`.
  mutating func reviewKeyQueues() {
    let timedQueues: [ContendedKeyQueue] = keyQueues.values.filter { $0.dueTime != nil }
    for keyQueue in timedQueues.sorted(by: { $0.key.array.lexicographicallyPrecedes($1.key.array) }) {
      if let time: Int64 = keyQueue.dueTime, now < time {
        reservations.review(by: time)
        continue
      }
      keyQueue.dueTime = nil
      if keyQueue.invited.take() != nil {
        keyQueue.expectedCount += 1
        wakeWaiting(in: keyQueue)
      }
      advance(keyQueue)
    }
  }

  private mutating func wakeWaiting(in keyQueue: ContendedKeyQueue) {
    for _ in 0..<Self.wakeupsMax {
      guard let next: CommitCall = keyQueue.takeNext(if: { _ in true }) else { return }
      keyQueue.expectedCount += 1
      wake(next)
    }
  }

  /// Returns whether another call may become the holder ahead of the invited call.
  ///
  /// An invited call that has been overtaken before keeps its position. So does an invited call that has a reservation
  /// and cannot chain: it could not join the overtaking call's group, and that group would use up the reservation.
  private func mayOvertake(_ invited: CommitCall?) -> Bool {
    guard let invited else { return true }
    if invited.task.wasOvertaken { return false }
    return invited.chains || !reservations.isGranted(to: invited)
  }

  /// Sets the time until which a key queue waits for its woken tasks.
  ///
  /// The queue waits longer if the call has a reservation, because a call that misses the reservation would have
  /// another conflict. It also waits longer for a queued call that has been overtaken before.
  private mutating func expectTasks(in keyQueue: ContendedKeyQueue, like call: CommitCall) {
    let isOvertaken: Bool = call.isQueued && call.task.wasOvertaken
    let waitsLonger: Bool = reservations.isGranted(to: call) || isOvertaken
    let time: Int64 = now + (waitsLonger ? reservationTimeout / 2 : CallTask.lateMilliseconds)
    keyQueue.dueTime = time
    reservations.review(by: time)
  }

  /// Makes progress in a key queue that has no holder. It invites the next call, releases the built entries as a group
  /// when no more are expected, and removes the queue when it is empty.
  private mutating func advance(_ keyQueue: ContendedKeyQueue) {
    guard keyQueue.holder == nil else { return }
    if keyQueue.group.isEmpty {
      if keyQueue.built.isEmpty {
        keyQueue.pendingValue = nil
        keyQueue.closureWrites = nil
      }
      if !keyQueue.retries.isEmpty { keyQueue.ahead = exchange(&keyQueue.retries, with: []) + keyQueue.ahead }
    }
    if keyQueue.invited == nil, let next: CommitCall = keyQueue.takeNext(if: { keyQueue.admits($0) }) {
      keyQueue.invited = next
      expectTasks(in: keyQueue, like: next)
      wake(next)
    }
    guard keyQueue.group.isEmpty else { return }
    guard let first: CommitCall = keyQueue.built.first else {
      invariant(keyQueue.invited != nil || !keyQueue.hasWaitingCalls, "no call waits in an idle key queue")
      if keyQueue.invited == nil, keyQueue.expectedCount == 0 { keyQueues[keyQueue.key] = nil }
      return
    }
    // The leader ends a reservation after one group. A group that has a reservation therefore also waits for the late
    // tasks that are about to run, so that their entries benefit from it too.
    let expectsMore: Bool = keyQueue.invited != nil || (keyQueue.awaitsLateTasks && reservations.isGranted(to: first))
    guard keyQueue.built.count >= ContendedKeyQueue.groupMax || !expectsMore else { return }
    swap(&keyQueue.group, &keyQueue.built)
    if keyQueue.group.count > ContendedKeyQueue.groupMax {
      keyQueue.built += keyQueue.group[ContendedKeyQueue.groupMax...]
      keyQueue.group.removeLast(keyQueue.built.count)
    }
    invariant(keyQueue.group.allSatisfy { $0.isReady }, "a group has only calls whose entries wait for a batch")
    // When one entry of a group has a conflict, the leader rejects the following entries without looking at their claim
    // levels. Every entry must therefore claim as much as the call that has been retried most often.
    if keyQueue.closureWrites != nil, keyQueue.group.contains(where: { $0.claimLevel == .everything }) {
      for member in keyQueue.group { member.entry?.claim.level = .everything }
    }
    ready += keyQueue.group
    keyQueue.awaited = nil
    if first.reruns > 0 { reservations.isAwaited = true }
  }
}
