import BackupTrials
import TernBackup
import Testing

/// A snapshot holds old values while its store hangs.
@Suite struct HeldSnapshotTests {
  private let scene = IdleScene(hasQuorum: true)

  init() throws {
    scene.hangDuringSnapshot()
    scene.wait(seconds: 1)
    try #require(scene.holdsSnapshot)
  }

  @Test func `a full node releases it, says why, and tries again`() {
    scene.setMemory(isFull: true)
    scene.wait(seconds: 1)
    #expect(!scene.holdsSnapshot)
    scene.repairStore()
    scene.wait(seconds: 200)
    #expect(scene.status.error?.contains("too little memory") == true && scene.restored() == nil)
    scene.setMemory(isFull: false)
    scene.wait(seconds: 700)
    #expect(scene.status.word == "ok" && scene.restored() == [1])
  }

  @Test func `its verification waits for free memory`() {
    scene.setMemory(freeBytes: 1 << 20)
    scene.repairStore()
    scene.wait(seconds: 200)
    #expect(scene.restored() == [1] && scene.status.verifiedAt == nil)
    scene.setMemory(freeBytes: 1 << 30)
    scene.wait(seconds: 700)
    #expect(scene.status.verifiedAt != nil)
  }

  @Test func `a deposed leader releases it`() {
    scene.depose()
    scene.wait(seconds: 1)
    #expect(!scene.holdsSnapshot)
  }
}
