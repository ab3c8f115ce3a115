/// The data with which a primary has started. It tells whether a replica has writes that this start has lost.
///
/// A log forks at a failover and at a restart. A failover is a decision to give up the writes after the fork, so a
/// replica that has some is synced. Nobody has decided that at a restart.
///
///     X ──────┬───────▶    a replica that is ahead in the same history
///             │     └──▶ Y a replica that descends from it
///             └──▶ N       the primary, restarted from older files
package struct RestartPoint: Sendable {
  /// How a replica's data relate to those with which the primary started.
  package enum Lead: Hashable, Sendable {
    /// The replica has all of those data, and later writes.
    case superset
    /// Each has writes that the other lacks, and the replica's log is the longer one.
    case longer
    /// Each has writes that the other lacks, and the primary's log is at least as long.
    case forked
    /// The replica has followed an earlier start at this address, and the primary's files do not know that history.
    case unrelated
  }

  /// The position at which the loaded data end.
  private let offset: Int64
  private let ancestors: [FormerHistory]
  /// The number of the latest `ancestors` that have ended with a restart.
  private let restartCount: Int

  /// - Parameter history: The history right after the start, whose latest ancestor is that of the loaded files.
  package init(_ history: ReplicationHistory) {
    offset = history.ancestors.last?.end ?? 0
    ancestors = history.ancestors
    // Files do not record whether an id ended with a restart or a failover. But if consecutive ids were all created at
    // this address, no other node was the primary in between, so those changes were restarts.
    let ownCount: Int = ancestors.reversed().prefix { history.origin.map($0.id.isOfAddress) ?? false }.count
    restartCount = max(1, ownCount)
  }

  /// Returns nil if the replica loses nothing by a sync, or only writes that a failover has given up.
  ///
  /// - Parameters:
  ///   - replica: The replica's history, and the end of its log.
  ///   - past: nil for a replica that runs Redis.
  ///   - isSameAddress: The replica has got its history from this address.
  ///   - history: The primary's present history.
  package func lead(
    of replica: FormerHistory, past: ReplicaPast?, isSameAddress: Bool, over history: ReplicationHistory
  ) -> Lead? {
    let dataEnd: Int64 = min(replica.end, past?.dataEnd ?? .max)
    for theirs in ((past?.ancestors ?? []) + [replica]).reversed() {
      if history.isOfPresentStart(theirs.id) { return nil }
      guard let index: Int = ancestors.lastIndex(where: { $0.id == theirs.id }) else { continue }
      let fork: Int64 = min(theirs.end, ancestors[index].end)
      guard index >= ancestors.count - restartCount, dataEnd > fork else { return nil }
      if fork == offset { return .superset }
      return dataEnd > offset ? .longer : .forked
    }
    return dataEnd > 0 && history.isOfEarlierStart(replica.id, isSameAddress: isSameAddress) ? .unrelated : nil
  }
}
