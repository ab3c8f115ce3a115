import BackupTrials
import TernBackup
import Testing

/// An idle backup, in virtual time.
@Suite struct IdlePeriodTests {
  @Test(arguments: [true, false])
  func `an idle backup uploads nothing and rarely lists, despite pings, until the next write`(hasQuorum: Bool) {
    let scene = IdleScene(hasQuorum: hasQuorum)
    scene.ping()
    let requests = scene.wait(seconds: 1200)
    #expect(requests.uploads == 0 && requests.listings <= 2 * (hasQuorum ? 3 : 1))
    #expect(scene.status.word == "ok" && scene.lag == 0)
    let before = scene.now - 1
    scene.write()
    #expect(scene.wait(seconds: 2).listings > 0)
    #expect(scene.restored() == [1, 2] && scene.restored(at: before) == [1])
  }

  @Test func `a follower reports a store that it cannot list, until it can`() {
    let scene = IdleScene(hasQuorum: true)
    #expect(scene.followerStatus.probeError == nil)
    scene.breakStore()
    scene.wait(seconds: 601)
    #expect(scene.followerStatus.probeError == "the store fails")
    scene.repairStore()
    scene.wait(seconds: 61)
    #expect(scene.followerStatus.probeError == nil)
  }

  @Test(arguments: [true, false])
  func `a copy takes over only if the resting writer is dead`(isDead: Bool) {
    let scene = IdleScene(hasQuorum: true)
    if isDead { scene.kill() }
    #expect(scene.startCopy().word == (isDead ? "ok" : "err"))
    #expect(scene.store.catalog().timelines.count == (isDead ? 2 : 1))
    #expect(scene.wait(seconds: 600).uploads == 0)
    #expect(scene.store.objects.keys.count { $0.hasSuffix(".token") } == 1)
  }

  @Test(arguments: [true, false])
  func `a key that has lost the right to delete wakes the writer by overwriting its token`(isDead: Bool) {
    let scene = IdleScene(hasQuorum: true)
    scene.store.refusesRemovals = true
    if isDead { scene.kill() }
    #expect(scene.startCopy().isWriting == isDead)
    #expect(scene.store.catalog().timelines.count == (isDead ? 2 : 1))
  }

  @Test(arguments: [true, false])
  func `a backup whose key may not delete continues after a crash in a quiet time`(mayOverwrite: Bool) {
    let scene = IdleScene(hasQuorum: false, after: 20) { store in
      store.refusesRemovals = true
      store.refusesOverwrites = !mayOverwrite
    }
    scene.restart()
    scene.write()
    scene.wait(seconds: 30)
    #expect(scene.restored() == [1, 2])
  }

  @Test func `a copy that cannot wake the writer does not take over`() {
    let scene = IdleScene(hasQuorum: true)
    scene.store.refusesRemovals = true
    scene.store.refusesOverwrites = true
    #expect(scene.startCopy().error?.contains("tern-backup-replaces") == true)
    #expect(scene.store.catalog().timelines.count == 1)
  }

  @Test(arguments: [true, false])
  func `a moment within a rest is unconfirmed until the writer stops`(hasQuorum: Bool) throws {
    let scene = IdleScene(hasQuorum: hasQuorum)
    let target = RestoreTarget(moment: scene.now - 10_000, now: scene.now)
    #expect(try RestorePlan(scene.store.catalog(), target: target).unconfirmedAfter != nil)
    scene.stop()
    scene.wait(seconds: 2)
    #expect(try RestorePlan(scene.store.catalog(), target: target).unconfirmedAfter == nil)
  }

  @Test func `a new leader continues the timeline, with the pings of the rest`() {
    let scene = IdleScene(hasQuorum: true)
    scene.ping()
    scene.wait(seconds: 100)
    let moment = scene.now - 1
    scene.kill()
    scene.electSuccessor()
    scene.write()
    scene.wait(seconds: 5)
    #expect(scene.store.catalog().timelines.count == 1)
    #expect(scene.restored() == [1, 2] && scene.restored(at: moment) == [1])
  }

  @Test func `a store that lists objects but returns none is not taken for damaged`() {
    let scene = IdleScene(hasQuorum: true)
    scene.store.readsNothing = true
    let error = #expect(throws: BackupError.self) { try scene.store.restore(RestoreTarget(now: scene.now)).get() }
    #expect(error?.description.contains("the right to get objects") == true)
  }

  @Test func `a backup that loses its last segment and its heartbeats is repaired`() {
    let scene = IdleScene(hasQuorum: true)
    scene.store.objects = scene.store.objects.filter { !$0.key.hasSuffix(".log") && !$0.key.hasSuffix(".heartbeat") }
    #expect(scene.restored() == [])
    scene.wait(seconds: 660)
    #expect(scene.restored() == [1])
  }
}
