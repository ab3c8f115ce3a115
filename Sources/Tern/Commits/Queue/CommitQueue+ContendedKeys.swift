internal import TernQuorum

/// Moves calls through their `ContendedKeyQueue`.
extension CommitQueue {
  /// Bounds the tasks that are woken at a time. Otherwise thousands of them would make the next one late.
  private static let wakeupsMax: Int = 256

  /// Spares most updates the request `line`. Returns false if other calls compete for the key.
  mutating func openLine(_ key: Bytes, for call: CommitCall) -> Bool {
    guard lines[key] == nil, !isClosed else { return false }
    call.line = key
    call.chains = true
    lines[key] = ContendedKeyQueue(key, holder: call)
    return true
  }

  /// The line of other closures that are about to change a key that this closure has used.
  func contendedLine(for call: CommitCall) -> Bytes? {
    guard !lines.isEmpty, call.chains else { return nil }
    return call.reads?.keys.first { lines[$0]?.closureWrites?.values[$0] != nil }
  }

  /// Sends a closure's entry on its way, unless it would conflict with a chain. The closure then joins that chain at
  /// once.
  mutating func route(_ entry: CommitEntry, ofClosure call: CommitCall) {
    if entry.asksForIDs {
      // The line does not wait for this round trip, unless the leader may have paused all writers for this call alone.
      if call.chains, call.claimLevel != .everything || call.pendingWrites != nil { leaveLine(call) }
      return ready.append(call)
    }
    if entry.buildTime >= PendingWrites.buildMillisecondsMax { call.chains = false }
    if call.line == nil, let key: Bytes = contendedLine(for: call) {
      call.line = key
      resume(call)
      call.counts.earlyRuns += 1
    } else if !passLine(from: call) {
      ready.append(call)
    }
  }

  /// Returns false if the call has no line.
  mutating func joinLine(_ call: CommitCall) -> Bool {
    guard let key: Bytes = call.line else { return false }
    let known: ContendedKeyQueue? = lines[key]
    let line: ContendedKeyQueue = known ?? ContendedKeyQueue(key, holder: nil)
    if known == nil { lines[key] = line }
    call.stage = .inLine
    if line.holder === call {
      line.holder = nil
      line.ahead.insert(call, at: line.ahead.startIndex)
    } else if let index: Int = line.group.firstIndex(where: { $0 === call }) {
      line.retry(memberAt: index)
    } else {
      if call.reruns == 0 { call.note(.unavailable("earlier writes of the same key have not ended")) }
      line.waiting.append(call)
    }
    advance(line)
    return true
  }

  /// The woken task of the call has arrived. It takes the line, waits again, or has missed its deadline.
  mutating func enterLine(_ call: CommitCall) {
    guard let key: Bytes = call.line, let line: ContendedKeyQueue = lines[key] else { return }
    if line.invited === call {
      line.invited = nil
      line.dueTime = nil
      if call.task.isLate { wakeWaiting(in: line) }
    } else {
      line.expectedCount -= 1
      invariant(line.expectedCount >= 0, "only the calls that a line has woken arrive at it")
    }
    guard !call.task.isLate || mayRetry(call, after: 0) else { return advance(line) }
    if line.takes(call), mayOvertake(line.invited) {
      line.holder = call
      line.isHolderStale = false
      call.pendingValue = line.pendingValue
      if call.reads != nil { call.pendingWrites = line.pendingWrites }
    } else {
      call.stage = .inLine
      line.ahead.append(call)
      call.task.wasOvertaken = true
      advance(line)
    }
  }

  /// Adds the call's entry to the chain. Returns false if the call holds no line.
  mutating func passLine(from call: CommitCall) -> Bool {
    guard let key: Bytes = call.line, let line: ContendedKeyQueue = lines[key], line.holder === call else {
      return false
    }
    line.holder = nil
    if line.isHolderStale {
      call.stage = .inLine
      line.retries.append(call)
    } else {
      line.append(call)
    }
    if call.task.isLate, line.expectedCount > 0 { expectTasks(in: line, like: call) }
    advance(line)
    return true
  }

  /// A change of the key ends another instance's turn. The groups that wait for it run again at once, since the leader
  /// would only tell them of their conflict, while all others wait for that round trip.
  mutating func rerunAfterChanges(logEnd: Int64, _ valueHash: (Bytes, _ database: Int) -> Int64?) {
    for call in paused {
      guard case .paused = call.stage, let key: Bytes = call.line, let line: ContendedKeyQueue = lines[key],
        let (value, offset) = line.awaited,
        logEnd > offset, valueHash(key, call.options.database) != value
      else { continue }
      line.awaited = nil
      for member in line.group {
        guard case .paused = member.stage else { continue }
        member.counts.earlyRuns += 1
        resume(member)
      }
    }
  }

  mutating func leaveLine(_ call: CommitCall) {
    guard let key: Bytes = call.line, let line: ContendedKeyQueue = lines[key] else { return }
    if line.holder === call {
      line.holder = nil
    } else if let index: Int = line.group.firstIndex(where: { $0 === call }) {
      line.group.remove(at: index)
    } else if case .ready = call.stage, let index: Int = line.built.firstIndex(where: { $0 === call }) {
      line.built.remove(at: index)
    } else {
      return
    }
    advance(line)
  }

  /// Lets the lines go on without their late tasks.
  mutating func reviewLines() {
    for line in lines.values.filter({ $0.dueTime != nil }).sorted(by: {
      $0.key.array.lexicographicallyPrecedes($1.key.array)
    }) {
      if let time: Int64 = line.dueTime, now < time {
        turns.review(by: time)
        continue
      }
      line.dueTime = nil
      if line.invited.take() != nil {
        line.expectedCount += 1
        wakeWaiting(in: line)
      }
      advance(line)
    }
  }

  private mutating func wakeWaiting(in line: ContendedKeyQueue) {
    for _ in 0..<Self.wakeupsMax {
      guard let next: CommitCall = line.takeNext(if: { _ in true }) else { return }
      line.expectedCount += 1
      wake(next)
    }
  }

  /// A call that does not chain cannot share its turn, so another one would use it up.
  private func mayOvertake(_ invited: CommitCall?) -> Bool {
    guard let invited else { return true }
    return !invited.task.wasOvertaken && (invited.chains || !turns.isGranted(to: invited))
  }

  /// A line with a turn waits longer, since a call that misses it has another conflict.
  private mutating func expectTasks(in line: ContendedKeyQueue, like call: CommitCall) {
    let time: Int64 =
      now
      + (turns.isGranted(to: call) || call.isInLine && call.task.wasOvertaken
        ? turnTimeout / 2 : CallTask.lateMilliseconds)
    line.dueTime = time
    turns.review(by: time)
  }

  private mutating func advance(_ line: ContendedKeyQueue) {
    guard line.holder == nil else { return }
    if line.group.isEmpty {
      if line.built.isEmpty {
        line.pendingValue = nil
        line.closureWrites = nil
      }
      if !line.retries.isEmpty { line.ahead = exchange(&line.retries, with: []) + line.ahead }
    }
    if line.invited == nil, let next: CommitCall = line.takeNext(if: { line.takes($0) }) {
      line.invited = next
      expectTasks(in: line, like: next)
      wake(next)
    }
    guard line.group.isEmpty else { return }
    guard let first: CommitCall = line.built.first else {
      invariant(line.invited != nil || line.waiting.isEmpty && line.ahead.isEmpty, "no call waits in an idle line")
      if line.invited == nil, line.expectedCount == 0 { lines[line.key] = nil }
      return
    }
    // The leader ends a turn after one group, so that group includes the late tasks that are just arriving.
    let expectsMore: Bool =
      line.invited != nil || line.expectedCount > 0 && line.dueTime != nil && turns.isGranted(to: first)
    guard line.built.count >= ContendedKeyQueue.groupMax || !expectsMore else { return }
    swap(&line.group, &line.built)
    if line.group.count > ContendedKeyQueue.groupMax {
      line.built += line.group[ContendedKeyQueue.groupMax...]
      line.group.removeLast(line.built.count)
    }
    invariant(line.group.allSatisfy { $0.isReady }, "a group has only calls whose entries wait for a batch")
    // The first conflict decides for the rest of the group, so it must claim what the longest waiting call would.
    if line.closureWrites != nil, line.group.contains(where: { $0.claimLevel == .everything }) {
      for member in line.group { member.entry?.claim.level = .everything }
    }
    ready += line.group
    line.awaited = nil
    if first.reruns > 0 { turns.isAwaited = true }
  }
}
