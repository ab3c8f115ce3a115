import BackupTrials
import TernBackup
import Testing

/// A follower's checks of the store. The leader is dead, so only the test changes the objects.
@Suite struct StoreProbeTests {
  private func sceneWithoutLeader() -> IdleScene {
    let scene = IdleScene(hasQuorum: true)
    scene.kill()
    return scene
  }

  /// Watches for longer than the probe's period, and returns whether the probe has never blamed the key.
  private func staysQuiet(_ scene: IdleScene) -> Bool {
    for _ in 0..<660 {
      scene.wait(seconds: 1)
      if scene.followerStatus.probeError?.contains("check the key") == true { return false }
    }
    return true
  }

  @Test func `a follower reports objects that it can list but not read, until it can`() {
    let scene: IdleScene = sceneWithoutLeader()
    scene.store.refusesReads = true
    scene.wait(seconds: 610)
    #expect(scene.followerStatus.probeError?.contains("check the key") == true)
    scene.store.refusesReads = false
    scene.wait(seconds: 70)
    #expect(scene.followerStatus.probeError == nil)
  }

  @Test func `objects that are removed after the listing are not reported`() {
    let scene: IdleScene = sceneWithoutLeader()
    let before: Int = scene.store.objects.count
    scene.store.removesBeforeReads = true
    #expect(staysQuiet(scene))
    #expect(scene.store.objects.count < before)
  }

  @Test func `one cut upload is not reported`() {
    let scene: IdleScene = sceneWithoutLeader()
    for name in Array(scene.store.objects.keys) where name.hasSuffix(".snapshot") { scene.store.objects[name] = [1] }
    #expect(staysQuiet(scene))
  }

  @Test func `an empty store is not taken for a wrong key`() {
    let scene: IdleScene = sceneWithoutLeader()
    scene.store.objects = [:]
    scene.store.refusesReads = true
    #expect(staysQuiet(scene))
  }
}
