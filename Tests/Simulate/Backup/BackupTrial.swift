package import TernBackup

/// One seed: a cluster with a quorum, or a single node, writes its backup while faults happen. Then they end, and the
/// backup must recover.
package final class BackupTrial {
  package struct Report {
    package let violations: [String]
    package let transcript: [String]
    package let restores: Int
  }

  let world: BackupWorld
  let judge: BackupJudge
  /// The node that production's clients write to.
  var owner: ModelNode
  /// Other nodes that take writes.
  var others: [ModelNode] = []
  /// Whether a single node's files have every write, as with an append-only file.
  let savesEverything: Bool
  /// No further fault begins before this time.
  var calmUntil: Int64 = 15_000
  /// A node cannot know that its volume is missing, so its status counts only after this time.
  var mountedAt: Int64 = 0
  var isIdle = false
  var poisonsNext = false
  /// Whether an idle quorum's log grows, as with a Redis replica.
  private let hasPings: Bool
  /// Whether clients write only in short bursts, so that most faults meet a resting backup.
  private let hasBursts: Bool

  init(seed: UInt64, plants: BackupPlants) {
    world = BackupWorld(seed: seed, plants: plants)
    judge = BackupJudge(world)
    hasPings = seed.isMultiple(of: 4)
    hasBursts = seed % 5 == 2 || seed % 5 == 4
    savesEverything = world.chance(50)
    owner = ModelNode("a", in: world)
    world.nodes = [owner] + (world.hasQuorum ? [ModelNode("b", in: world), ModelNode("c", in: world)] : [])
    for node in world.nodes { node.start(BackupClaims()) }
    (owner.isLeading, owner.epoch) = (true, world.hasQuorum ? 1 : 0)
  }

  package static func run(seed: UInt64, plant: BackupPlant? = nil) -> Report {
    BackupTrial(seed: seed, plants: plant.map { [$0] } ?? []).run()
  }

  private func run() -> Report {
    var hasFaults = true
    world.startTicking()
    world.repeatedly(after: 5) { [self] in
      for node in [owner] + others where node.isLeading { write(to: node) }
      return world.number(60...900)
    }
    world.repeatedly(after: 3000) { [self] in
      judge.check(owner: world.time > mountedAt ? owner : nil)
      return world.number(1000...5000)
    }
    world.repeatedly(after: 1000) { [self] in
      if hasFaults, world.time >= calmUntil { injectFault() }
      actAsOperator()
      return world.number(500...12_000)
    }
    world.run(for: 300_000) { !judge.violations.isEmpty }
    (hasFaults, isIdle) = (false, false)
    let faultsEnd = world.time + 80_000
    world.run(for: 800_000) { !judge.violations.isEmpty || world.time > faultsEnd && isSettled }
    if judge.violations.isEmpty, !isSettled { judge.report("progress: the status is \(owner.record.status)") }
    if judge.violations.isEmpty { checkRest() }
    world.end()
    return Report(violations: judge.violations, transcript: world.transcript, restores: judge.restores)
  }

  /// A last snapshot and merged segments may still follow the last write.
  private func checkRest() {
    isIdle = true
    for _ in 0..<15 {
      let before = world.store.requests.uploads
      world.run(for: 20_000) { false }
      if world.store.requests.uploads == before, owner.record.status.word == "ok" { return }
    }
    judge.report("rest: an idle backup goes on uploading, or fails: \(owner.record.status)")
  }

  private var isSettled: Bool {
    owner.record.status.word == "ok" && !judge.toleratesLoss && judge.deletedAt == nil && world.readers.isEmpty
      && world.store.objects.count < 400
  }

  // MARK: writes

  private func write(to node: ModelNode) {
    let isQuiet = isIdle || hasBursts && node === owner && world.time % 110_000 > 10_000
    guard node.committed == node.logEnd, node.machine?.hasStopped == false, node.epoch > 0 && hasPings || !isQuiet
    else { return }
    append(!isQuiet && world.chance(80) ? newTransaction(of: node) : Array(".;".utf8), to: node)
  }

  func newTransaction(of node: ModelNode) -> [UInt8] {
    let parent = BackupJudge.numbers(in: node.data.base + node.data.log).last ?? 0
    let number = judge.add(
      .init(parent: parent, wall: node.now, time: world.time, isStrangers: node.name.hasPrefix("stranger")))
    let padding = [UInt8](repeating: 120, count: world.chance(3) ? Int(world.number(400...1500)) : 0)
    defer { poisonsNext = false }
    return Array("\(number)".utf8) + padding + (poisonsNext ? [Restored.poison] : []) + [UInt8(ascii: ";")]
  }

  func append(_ bytes: [UInt8], to node: ModelNode, isStamped: Bool = true) {
    let (start, wall, epoch) = (node.logEnd, node.now, node.epoch)
    node.data.log += bytes
    node.mark()
    guard epoch > 0 else {
      node.committed = node.logEnd
      return
    }
    world.after(world.number(1...50)) { [self] in
      guard node.isLeading, node.epoch == epoch else { return }
      node.committed = node.logEnd
      for follower in members where follower !== node && follower.machine != nil {
        follower.data.log += bytes
        follower.committed = follower.logEnd
        follower.mark()
        if isStamped { follower.record.noteStamp(start: start, time: wall) }
        follower.mark()
      }
    }
  }

  var members: [ModelNode] { Array(world.nodes.prefix(3)) }

  /// The value of `tern-backup-replaces` that the owner's error suggests.
  var advisedReplacement: String? {
    owner.record.status.error?.split(separator: "tern-backup-replaces ").dropFirst().first.map { String($0) }
  }

  /// A node that lacks writes of its backup, or misses the backup, raises an alarm. The operator then decides for the
  /// node's data, unless a volume is about to be mounted.
  private func actAsOperator() {
    let status = owner.record.status
    if let name: String = advisedReplacement, owner.replaces != name {
      let missesBackup: Bool = status.error?.contains("replaced or emptied") == true
      // The node lists the store again ten seconds after the mount at the latest.
      if missesBackup, world.time < mountedAt + 10_000 { return }
      if world.hasQuorum, !missesBackup {
        judge.report("progress: a quorum refuses its own backup: \(status.error ?? "")")
      }
      world.note("the operator replaces \(name)")
      judge.toleratesLoss = true
      owner.replaces = name
    } else if judge.toleratesLoss, status.word == "ok", world.time > mountedAt,
      others.allSatisfy({ $0.name.hasPrefix("stranger") }),
      world.store.copy.catalog().newest?.run.timeline != owner.replaces
    {
      judge.toleratesLoss = false
      owner.replaces = ""
    }
  }
}
