import BackupTrials
import TernBackup
import Testing

/// A backup whose volume goes away, and leaves a bare mount point.
@Suite struct LostStoreTests {
  private func reportsLoss(_ error: String?) -> Bool { error?.contains("Mount its volume again") == true }

  @Test(arguments: [true, false], [true, false])
  func `the backup fails until its volume is back`(hasQuorum: Bool, isIdle: Bool) {
    let scene = IdleScene(hasQuorum: hasQuorum)
    if !isIdle { scene.write() }
    scene.wait(seconds: 2)
    let volume: [String: [UInt8]] = scene.store.objects
    scene.store.objects = [:]
    scene.wait(seconds: 10)
    scene.write()
    scene.wait(seconds: 120)
    #expect(reportsLoss(scene.status.error))
    #expect(scene.alarms.count == 1)
    #expect(scene.store.objects.isEmpty)
    scene.store.objects = volume
    scene.wait(seconds: 30)
    #expect(scene.status.word == "ok")
    #expect(scene.restored() == (isIdle ? [1, 2] : [1, 2, 3]))
  }

  @Test func `segments that have reached the mount point through rclone do not pass for the backup`() {
    let scene = IdleScene(hasQuorum: false)
    scene.store.findsMissingObjects = false
    scene.write()
    scene.wait(seconds: 2)
    scene.store.objects = [:]
    for _ in 0..<120 {
      scene.write()
      scene.wait(seconds: 1)
    }
    #expect(!scene.store.objects.isEmpty)
    #expect(reportsLoss(scene.status.error))
  }

  @Test(arguments: [true, false]) func `neither a restart nor a failover forgets the backup`(failsOver: Bool) {
    let scene = IdleScene(hasQuorum: failsOver)
    scene.kill()
    scene.store.objects = [:]
    if failsOver { scene.electSuccessor() }
    scene.restart()
    scene.wait(seconds: 60)
    #expect(reportsLoss(scene.status.error))
    #expect(scene.store.objects.isEmpty)
  }

  @Test func `a node that is given another location begins a backup there`() {
    let scene = IdleScene(hasQuorum: false)
    scene.store.objects = [:]
    scene.restart(backingUpTo: "/mnt/other")
    scene.wait(seconds: 30)
    #expect(scene.status.word == "ok")
  }

  @Test func `an operator begins a new backup, which the earlier one cannot stand in for`() throws {
    let scene = IdleScene(hasQuorum: true)
    let earlier: [String: [UInt8]] = scene.store.objects
    scene.store.objects = [:]
    scene.wait(seconds: 610)
    #expect(reportsLoss(scene.followerStatus.probeError))
    try #require(scene.followAdvice())
    scene.wait(seconds: 70)
    #expect(scene.status.word == "ok")
    #expect(scene.followerStatus.probeError == nil)
    #expect(scene.restored() == [1])
    scene.store.objects = earlier
    scene.wait(seconds: 60)
    #expect(reportsLoss(scene.status.error))
  }

  @Test func `a store that has only lost its snapshot is repaired without an operator`() {
    let scene = IdleScene(hasQuorum: true)
    scene.store.objects = scene.store.objects.filter { !$0.key.hasSuffix(".snapshot") }
    scene.wait(seconds: 660)
    #expect(scene.status.word == "ok")
    #expect(scene.restored() == [1])
  }
}
