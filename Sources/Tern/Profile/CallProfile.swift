internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// What each call site in the program's code has asked of one node. It has names from the source, and never keys or
/// values.
///
/// The time that a call runs is kept apart from the time that it waits. Otherwise the many victims of one slow closure
/// would outrank it.
///
/// Commands that wait for elements, subscriptions, snapshots and change feeds are counted without their time.
///
/// The table holds up to 1024 call sites, in about 2 MB that do not count towards `maxmemory`. Further call sites share
/// the row `(other places)`. Calls without a known site go to `(no place)`.
///
/// `RECORDS CALLS CLUSTER` and `RECORDS RESETCALLS CLUSTER` report a member as missing if it does not answer within two
/// seconds, refuses the command, or runs a release without the command. The console shows such members above its table.
/// If RESETCALLS cannot reach a member, it returns an error, but still resets the other members.
package final class CallProfile: Sendable {
  /// Shorter runs never reach the slow log, whose threshold can only be read under the node's lock.
  static var slowNanosecondsMin: Int { 1_000_000 }

  let table: CallSiteTable = CallSiteTable()
  /// Only set by `init`. The host owns this profile, through its node.
  nonisolated(unsafe) private(set) weak var host: NodeHost?
  private let closures: SlowCallLog
  private let rows: Mutex<[CallSiteRow]> = Mutex([])
  /// Counts all further call sites once the table is full.
  private let overflow: Atomic<Unmanaged<CallSiteRow>?> = Atomic(nil)

  init(_ host: NodeHost, _ closures: SlowCallLog) {
    self.closures = closures
    self.host = host
    table.owner.initialize(to: .passUnretained(self))
  }

  deinit { table.deallocate() }

  /// nil in a simulation, and for the engine of a snapshot.
  static func of(_ engine: Engine) -> CallProfile? {
    ((engine.delegate as? NodeCore)?.program.reads as? ReadContext)?.profile
  }

  var report: CallReport { CallReport(own: rows.withLock { $0 }.map(CallSiteFigures.init)) }

  func reset() {
    for row in rows.withLock({ $0 }) { row.reset() }
    closures.forgetSlowCallSites()
  }

  func addRow(_ key: CallSiteTable.Key, _ site: CallSite, _ kind: CallKind, _ subject: String) -> Unmanaged<CallSiteRow>
  {
    // Another thread may have added the site's row, and then filled the table, since the caller's search.
    if let row: Unmanaged<CallSiteRow> = overflow.load(ordering: .acquiring) { return table.search(key).row ?? row }
    return rows.withLock { rows in
      if let row: Unmanaged<CallSiteRow> = table.search(key).row ?? overflow.load(ordering: .relaxed) { return row }
      let row: CallSiteRow
      if rows.count < CallSiteTable.rowsMax {
        row = CallSiteRow(
          key, site: site.isInProgram ? "\(site)" : "(no place)", kind: kind, subject: subject, in: self)
        table.publish(row)
      } else {
        row = CallSiteRow(key, site: "(other places)", kind: nil, subject: "", in: self)
        overflow.store(.passUnretained(row), ordering: .releasing)
      }
      rows.append(row)
      return .passUnretained(row)
    }
  }

  // MARK: slow calls

  func report(_ row: CallSiteRow, ranFor nanoseconds: Int64) {
    host?.soon { Self.addToSlowLog(row, nanoseconds, $0.engine) }
    // `SlowCallLog.note` has logged those that hold the lock.
    guard row.kind != .write, row.kind != .transaction else { return }
    closures.noteUnlocked(nanoseconds, row.call, at: row.site, advice: row.finding.withLock { $0?.advice })
  }

  private static func addToSlowLog(_ row: CallSiteRow, _ nanoseconds: Int64, _ engine: Engine) {
    let threshold: Int64 = engine.settings.slowlogMicroseconds
    guard threshold >= 0, nanoseconds / 1000 >= threshold, let record = engine.table.find("records") else { return }
    // An entry needs a command, but must not count as a call of that command.
    let (calls, time): (Int64, Int64) = (record.pointee.calls, record.pointee.nanoseconds)
    engine.accountForCustom(record, database: 0, nanoseconds: nanoseconds, failure: nil) {
      ["swift", row.call, row.site].map { Array($0.utf8) }
    }
    record.pointee.calls = calls
    record.pointee.nanoseconds = time
  }
}

extension Reader {
  /// The call site that is charged for this reader's records.
  var callSite: CallSiteHandle? {
    if let trace { return trace.callSite }
    return CallProfile.of(database.engine)?.table.locked.pointee
  }

  /// Charges the records of a search by words or vectors.
  package borrowing func noteHits(_ count: Int) { callSite?.add(count, to: .found) }
}
