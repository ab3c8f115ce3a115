import BackupTrials
import TernBackup
import Testing

@Suite struct ClockStepTests {
  @Test(arguments: [true, false])
  func `a long wait for the node's lock begins no timeline`(hasQuorum: Bool) {
    let scene = IdleScene(hasQuorum: hasQuorum)
    scene.holdLock(seconds: 9)
    scene.wait(seconds: 60)
    #expect(scene.store.catalog().timelines.count == 1)
  }

  @Test func `a step of the wall clock during that wait begins a timeline`() {
    let scene = IdleScene(hasQuorum: true)
    scene.moveClock(seconds: 3600)
    scene.holdLock(seconds: 9)
    scene.wait(seconds: 60)
    #expect(scene.store.catalog().timelines.count == 2)
  }
}
