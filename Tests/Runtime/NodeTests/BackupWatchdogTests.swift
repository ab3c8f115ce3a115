import TernBackup
import TernEngine
import Testing

@testable import TernNode

/// The test plays the thread of a backup, which has reported `ok` and then hangs.
@Suite struct BackupWatchdogTests {
  private let host = FailoverTests.Host()

  init() {
    let now: Int64 = host.now
    host.core.startBackup(restorePoint: nil) { now }
    host.core.backup.status.isCurrent = true
    _ = host.core.backupLeadership(now: now)
    host.tick()
  }

  private var status: String? { InfoText(host.core.info(InfoSections(["persistence"])))["tern_backup_status"] }

  private func takeAlarms() -> Int {
    host.core.takeEffects().count { if case .log(_, let line) = $0 { line.hasPrefix("ALARM") } else { false } }
  }

  @Test func `a stuck thread raises one alarm, and the status is err until it runs again`() {
    for _ in 0..<29 { host.tick(1000) }
    #expect(status == "ok")
    for _ in 0..<10 { host.tick(1000) }
    #expect(status == "err")
    #expect(BackupView(host.core).finding != nil)
    #expect(takeAlarms() == 1)
    _ = host.core.backupLeadership(now: host.now)
    #expect(status == "ok")
  }

  @Test func `the time in which the whole node stood still does not count`() {
    host.tick(600_000)
    #expect(status == "ok")
    #expect(takeAlarms() == 0)
  }
}
