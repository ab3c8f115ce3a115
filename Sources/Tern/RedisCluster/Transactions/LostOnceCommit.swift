internal import TernSharding

/// The commit of a `once:` call whose reply was lost. A missing `OnceRecord` shows that it was not applied, unless the
/// record may have expired or been evicted.
struct LostOnceCommit {
  /// The record is missing, and that proves nothing.
  struct Inconclusive: Error {}

  private let item: SlotCommit.KeyOrField
  /// The end of the record's lifetime, by the server's clock and by the uptime of this process.
  private let end: (serverTime: Int64, uptime: Duration)

  /// nil if the run has written no record.
  init?(_ run: RunRecord, serverTime: Int64, uptime: Duration) {
    guard
      let (key, state) = run.changed.first(where: { $0.key.starts(with: OnceRecord.prefix.utf8) && $0.value.expiry > 0 }
      )
    else {
      return nil
    }
    item = SlotCommit.KeyOrField(key)
    end = (state.expiry, uptime + .milliseconds(state.expiry &- serverTime))
  }

  /// Precedes each further run of the closure.
  func check(_ copies: SlotCopies, serverTime: Int64, uptime: Duration, mayEvict: Bool) throws(Inconclusive) {
    guard copies.states[item]?.bytes.isEmpty == true else { return }
    if mayEvict || serverTime >= end.serverTime || uptime >= end.uptime { throw Inconclusive() }
  }
}
