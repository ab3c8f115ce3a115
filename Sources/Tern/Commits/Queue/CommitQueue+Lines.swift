/// The calls of one instance that compete for a key. Side by side, all but one would have a conflict.
///
/// They run one after the other. An update builds on the value that the one before it will write, and such a *group* leaves in one batch.
/// Each entry has its old value as a condition, so a broken chain only causes conflicts.
final class KeyLine {
  static let groupMax: Int = 64

  /// The call that is building its entry.
  @exclusivity(unchecked) fileprivate var holder: CommitCall?
  @exclusivity(unchecked) fileprivate var waiting: ArraySlice<CommitCall> = []
  @exclusivity(unchecked) fileprivate var group: [CommitCall] = []
  @exclusivity(unchecked) fileprivate var isGroupSent: Bool = false
  @exclusivity(unchecked) fileprivate var pendingValue: Bytes??
  /// Members of the group that need another attempt. They go first.
  @exclusivity(unchecked) fileprivate var retries: [CommitCall] = []
  /// The group waits for another instance's turn, and the key had this hash at this offset of the log.
  @exclusivity(unchecked) fileprivate var awaited: (value: Int64, offset: Int64)?

  fileprivate init(holder: CommitCall) { self.holder = holder }

  /// Returns false if the group must ask the leader for its turn instead.
  func awaitChange(of value: Int64?, from offset: Int64) -> Bool {
    awaited = group.allSatisfy { $0.claimLevel != .everything } ? value.map { ($0, offset) } : nil
    return awaited != nil
  }

  fileprivate func takes(_ call: CommitCall) -> Bool {
    guard let last: CommitCall = group.last else { return true }
    return last.chains && call.chains && group.count < Self.groupMax && last.options.database == call.options.database
      && last.options.durability == call.options.durability
  }
}

extension CommitQueue {
  /// Spares most updates the request `line`. Returns false if other calls compete for the key.
  mutating func openLine(_ key: Bytes, for call: CommitCall) -> Bool {
    guard lines[key] == nil, !isClosed else { return false }
    call.line = key
    call.chains = true
    lines[key] = KeyLine(holder: call)
    return true
  }

  /// Returns false if the call has no line, or holds it now.
  mutating func joinLine(_ call: CommitCall) -> Bool {
    guard let key: Bytes = call.line else { return false }
    guard let line: KeyLine = lines[key] else {
      lines[key] = KeyLine(holder: call)
      call.pendingValue = nil
      return false
    }
    guard line.holder !== call else { return false }
    call.stage = .inLine
    if let index: Int = line.group.firstIndex(where: { $0 === call }) {
      line.retries.append(line.group.remove(at: index))
    } else {
      if call.reruns == 0 { call.note(.unavailable("earlier writes of the same key have not ended")) }
      line.waiting.append(call)
    }
    advance(line, key)
    return true
  }

  /// Adds the call's entry to the group. Returns false if the call holds no line.
  mutating func passLine(from call: CommitCall) -> Bool {
    guard let key: Bytes = call.line, let line: KeyLine = lines[key], line.holder === call else { return false }
    line.holder = nil
    line.group.append(call)
    if let entry: CommitEntry = call.entry, case .some = entry.newValue { line.pendingValue = entry.newValue }
    advance(line, key)
    return true
  }

  /// A change of the key ends another instance's turn. The groups that wait for it run again at once, since the leader would only tell them
  /// of their conflict, while all others wait for that round trip.
  mutating func rerunAfterChanges(logEnd: Int64, _ valueHash: (Bytes, _ database: Int) -> Int64?) {
    for call in paused {
      guard case .paused = call.stage, let key: Bytes = call.line, let line: KeyLine = lines[key], let (value, offset) = line.awaited,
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
    guard let key: Bytes = call.line, let line: KeyLine = lines[key] else { return }
    if line.holder === call {
      line.holder = nil
    } else if let index: Int = line.group.firstIndex(where: { $0 === call }) {
      line.group.remove(at: index)
    } else {
      return
    }
    advance(line, key)
  }

  private mutating func advance(_ line: KeyLine, _ key: Bytes) {
    guard line.holder == nil, !line.isGroupSent || line.group.isEmpty else { return }
    if line.group.isEmpty {
      line.isGroupSent = false
      line.pendingValue = nil
      if !line.retries.isEmpty { line.waiting = exchange(&line.retries, with: []) + line.waiting }
    }
    while let next: CommitCall = line.waiting.first {
      guard case .inLine = next.stage else {
        line.waiting.removeFirst()
        continue
      }
      guard line.takes(next) else { break }
      line.holder = line.waiting.removeFirst()
      next.pendingValue = line.pendingValue
      return run(next)
    }
    guard !line.group.isEmpty else { return lines[key] = nil }
    line.isGroupSent = true
    ready += line.group
    line.awaited = nil
    if line.group[0].reruns > 0 { holdsTurn = true }
  }
}
