import Testing

@testable import TernEngine

/// The end of the numbers that snapshots take.
@Suite struct EpochRenewalTests {
  @Test(arguments: [1, 2, 3] as [UInt64])
  func `epochs are renumbered before they are used up, and snapshots are not affected`(seed: UInt64) {
    var random = SplitMix64(seed: seed &* 0x9e37_79b9_7f4a_7c15)
    let subject = EngineUnderTest(seed: seed)
    let heap = subject.engine.heap
    var snapshots: [(snapshot: Snapshot, context: SnapshotContext, content: [String])] = []
    func look(_ kept: (snapshot: Snapshot, context: SnapshotContext, content: [String]), _ round: Int) {
      #expect(EngineUnderTest(viewing: kept.snapshot, kept.context).content == kept.content, "round \(round)")
    }
    for round in 0..<150 {
      for _ in 0..<Int.random(in: 1...10, using: &random) {
        let command = CommandPicker.pick(&random)
        subject.inTransaction { $0.run(command) }
      }
      if heap.needsRenewal {
        let content = subject.content
        heap.renewEpochs(steps: .random(in: 1...2000, using: &random))
        #expect(subject.content == content, "round \(round)")
      }
      switch Int.random(in: 0..<8, using: &random) {
      case 0, 1, 2:
        if snapshots.count < 5 {
          snapshots.append((subject.engine.takeSnapshot(), subject.engine.snapshotContext, subject.content))
        }
      case 3:
        guard let i = snapshots.indices.randomElement(using: &random) else { continue }
        let dropped = snapshots.remove(at: i)
        look(dropped, round)
        subject.engine.release(dropped.snapshot)
      case 4: subject.engine.reclaim(steps: Int.random(in: 1...500, using: &random))
      case 5:
        if !heap.needsRenewal { heap.state.pointee.epoch = Heap.epochsMax + .random(in: 0..<1 << 30, using: &random) }
        for kept in snapshots { look(kept, round) }
      default: break
      }
    }
    #expect(heap.nextSnapshotNumber > 2 << 32, "the stored births have wrapped around")
    for kept in snapshots {
      look(kept, 150)
      subject.engine.release(kept.snapshot)
    }
    subject.inTransaction { $0.run(["FLUSHALL"]) }
    while subject.engine.reclaim(steps: 10_000) {}
    #expect(heap.usedBytes == 0 && heap.liveBytes == 0, "nothing leaks")
  }

  @Test func `keys that are being loaded are renewed, too`() {
    let subject = EngineUnderTest(seed: 4)
    let heap = subject.engine.heap
    let staged = subject.engine.stageKeyspace()
    staged.insert(Array("a".utf8), .bytes(Array("1".utf8)), expiry: nil, into: 0)
    heap.state.pointee.epoch = Heap.epochsMax
    subject.engine.renewEpochsIfNeeded()
    #expect(heap.epoch == 2)
    subject.engine.install(staged)
    let before = subject.engine.takeSnapshot()
    subject.inTransaction { $0.run(["SET", "a", "2"]) }
    let view = EngineUnderTest(viewing: before, subject.engine.snapshotContext)
    #expect(view.content.map { $0.suffix(1) } == ["1"] && subject.content.map { $0.suffix(1) } == ["2"])
  }
}
