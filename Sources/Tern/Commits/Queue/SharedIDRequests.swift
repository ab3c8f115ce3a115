/// Lets consecutive calls that need the same ids ask with one entry. The leader grants a range, and each call gets its part.
struct SharedIDRequests {
  private var groups: [(requests: [IDRequest], callCount: Int)] = []

  /// - Parameter entries: all ask for ids
  init(merging entries: inout [CommitEntry]) {
    var claims: [Claim] = []
    for entry in entries {
      guard case .ids(let requests) = entry.work else { continue }
      // A call that has paused all other writers must be recognized by its claim.
      if groups.last?.requests == requests, entry.claim.level != .everything, claims.last?.level != .everything {
        groups[groups.count - 1].callCount += 1
      } else {
        groups.append((requests, 1))
        claims.append(entry.claim)
      }
    }
    entries = zip(groups, claims).map { group, claim in
      let entry = CommitEntry(.ids(group.requests.map { IDRequest(counter: $0.counter, count: max(1, $0.count) * group.callCount) }))
      entry.claim = claim
      return entry
    }
  }

  /// The answer with a verdict for each call.
  func divide(_ answer: Flight.Answer) -> Flight.Answer {
    guard case .verdicts(let shared, let position) = answer, shared.count == groups.count else { return answer }
    var verdicts: [Verdict] = []
    for (group, verdict) in zip(groups, shared) {
      guard case .ids(let lasts, let term) = verdict else {
        verdicts += repeatElement(verdict, count: group.callCount)
        continue
      }
      for later in (0..<group.callCount).reversed() {
        verdicts.append(.ids(zip(lasts, group.requests).map { $0 &- later * max(1, $1.count) }, term: term))
      }
    }
    return .verdicts(verdicts, position)
  }
}
