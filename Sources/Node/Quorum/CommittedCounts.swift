internal import TernEngine

/// The numbers of keys at a committed place in the log. INFO must answer at once, even without a quorum, so it cannot be held like a read.
struct CommittedCounts {
  fileprivate var shown: [KeyCounts]?
  /// Taken while later writes were waiting. It is shown when they are committed.
  fileprivate var next: (offset: Int64, counts: [KeyCounts])?
}

extension NodeCore {
  /// What a leader's INFO shows while writes wait for the quorum; nil if none do.
  var committedKeyCounts: [KeyCounts]? { leads && dataEnd > holding.releasedOffset ? holding.counts.shown : nil }

  /// Call this when `holding.releasedOffset` has changed.
  func noteCommittedCounts() {
    guard leads else { return holding.counts = CommittedCounts() }
    guard dataEnd > holding.releasedOffset else { return holding.counts = CommittedCounts(shown: engine.keyCounts) }
    // A new leader has acknowledged nothing yet, and begins with the data that it was elected for.
    if holding.counts.shown == nil { holding.counts.shown = engine.keyCounts }
    if let next = holding.counts.next {
      guard next.offset <= holding.releasedOffset else { return }
      holding.counts.shown = next.counts
    }
    holding.counts.next = (dataEnd, engine.keyCounts)
  }
}
