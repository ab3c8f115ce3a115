package import TernBackup

/// A scripted trial with the default retention. By default, it begins ten minutes after write 1.
package final class IdleScene {
  private let trial: BackupTrial
  private var world: BackupWorld { trial.world }

  /// - Parameters:
  ///   - seconds: How long after write 1 the scene begins.
  ///   - prepare: Sets up the store before the node's first request.
  package init(hasQuorum: Bool, after seconds: Int64 = 600, prepare: (ModelStore) -> Void = { _ in }) {
    trial = BackupTrial(seed: hasQuorum ? 2 : 1, plants: [])
    prepare(world.store)
    world.rules.keepMilliseconds = 7 * 86_400_000
    world.rules.verifyMilliseconds = 86_400_000
    world.startTicking()
    wait(seconds: 2)
    write()
    wait(seconds: seconds)
  }

  deinit { world.end() }

  package var store: ModelStore { world.store }
  package var status: BackupStatus { trial.owner.record.status }
  package var followerStatus: BackupStatus { trial.members[1].record.status }
  /// The lines that the nodes have logged as alarms.
  package var alarms: [String] { world.transcript.filter { $0.contains("ALARM") } }
  package var now: Int64 { trial.owner.now }
  package var lag: Int64 { trial.owner.record.lag(now: now) }

  /// Returns the requests of that time.
  @discardableResult
  package func wait(seconds: Int64) -> (uploads: Int, listings: Int) {
    let before = store.requests
    world.run(for: seconds * 1000) { false }
    return (store.requests.uploads - before.uploads, store.requests.listings - before.listings)
  }

  /// The numbers of the writes; nil if the restore is refused.
  package func restored(at moment: Int64? = nil) -> [Int]? {
    try? store.copy.restore(RestoreTarget(moment: moment, now: now)).map(trial.judge.state).get()
  }

  package func write() { trial.append(trial.newTransaction(of: trial.owner), to: trial.owner) }

  /// Logs an entry that changes nothing, and has no stamp.
  package func ping() { trial.append(Array(".;".utf8), to: trial.owner, isStamped: false) }

  package var holdsSnapshot: Bool { trial.owner.openSnapshot != nil }

  /// Empties the store, which hangs once the next snapshot has begun.
  package func hangDuringSnapshot() {
    store.objects = [:]
    world.run(for: 60_000) { followAdvice() }
    world.run(for: 60_000) { holdsSnapshot }
    world.weather = .hanging
  }

  /// A step of the leader's machine gets the node's lock late, as after a long script.
  package func holdLock(seconds: Int64) {
    world.stall(for: seconds * 1000)
    trial.owner.machine?.step()
  }

  package func moveClock(seconds: Int64) { trial.owner.clockOffset += seconds * 1000 }
  package func breakStore() { world.weather = .failing }
  package func repairStore() { world.weather = .fine }
  package func setMemory(isFull: Bool) { trial.owner.affordsSnapshot = !isFull }
  package func setMemory(freeBytes: Int) { trial.owner.freeBytes = freeBytes }
  package func depose() { trial.owner.becomes(leading: false) }
  package func stop() { trial.owner.machine?.stop() }
  package func kill() { trial.owner.kill() }

  /// Sets `tern-backup-replaces` as the leader's error says. Returns false if the error does not say so.
  package func followAdvice() -> Bool {
    guard let name: String = trial.advisedReplacement else { return false }
    trial.owner.replaces = name
    return true
  }

  /// Kills the leader, and starts it again from files that have all its writes.
  ///
  /// - Parameter location: A new value of `tern-backup-dir`.
  package func restart(backingUpTo location: String? = nil) {
    let node: ModelNode = trial.owner
    node.kill()
    var claims: BackupClaims = BackupClaims(text: node.claimsFile)
    claims.close(at: (node.data.replid, node.logEnd), hasFiles: true)
    if let location { claims.move(to: location) }
    node.former = (node.data.replid, node.logEnd)
    node.data.replid = world.newName()
    node.isLeading = true
    node.start(claims)
  }

  package func electSuccessor() {
    trial.owner = trial.members[1]
    trial.owner.epoch = 2
    trial.owner.becomes(leading: true)
  }

  /// Starts a node from the backup, and returns its status a minute later.
  package func startCopy() -> BackupStatus {
    let node = ModelNode("stranger", in: world)
    node.isLeading = true
    node.start(trial.restore(node, from: store) ?? BackupClaims())
    world.nodes.append(node)
    wait(seconds: 60)
    return node.record.status
  }
}
