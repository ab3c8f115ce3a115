import TernBackup

extension BackupTrial {
  func injectFault() {
    switch world.number(1...15) {
    case 1...3: changeWeather()
    case 4: fillStore()
    case 5...8: world.hasQuorum ? changeLeader() : world.chance(80) ? restart() : promoteReplica()
    case 9: stepClock()
    case 10: addStranger()
    case 11: readSlowly()
    case 12: if world.chance(50) { poisonsNext = true } else { world.spoilsPart = true }
    case 13: deleteObjects()
    default: isIdle.toggle()
    }
  }

  private var isCalm: Bool {
    world.weather == .fine && world.time > world.stalledUntil && world.store.capacity == .max
      && owner.record.status.word == "ok"
  }

  // MARK: the store

  private func changeWeather() {
    guard world.weather == .fine else { return }
    world.weather = BackupWorld.Weather.allCases.randomElement(using: &world.random) ?? .fine
    world.note("the store is \(world.weather)")
    world.after(world.number(1000...60_000)) { [self] in world.weather = .fine }
  }

  private func fillStore() {
    world.note("the store fills up")
    world.store.capacity = world.store.byteCount + Int(world.number(0...3000))
    world.after(world.number(1000...40_000)) { [self] in world.store.capacity = .max }
  }

  /// A lifecycle rule or a person removes some or all objects.
  private func deleteObjects() {
    guard isCalm, world.time > mountedAt, world.readers.isEmpty, others.isEmpty, !judge.toleratesLoss,
      !world.hasSpoiledPart
    else { return }
    world.spoilsPart = false
    let share: Int64 = world.chance(30) ? 100 : 10
    world.note("\(share) % of the objects are deleted")
    for name in world.store.objects.keys.sorted() where world.chance(share) { world.store.objects[name] = nil }
    judge.deletedAt = world.time
    calmUntil = .max
    world.repeatedly(after: 1000) { [self] in
      guard judge.deletedAt == nil else { return 1000 }
      calmUntil = world.time
      return nil
    }
  }

  private func mountLate(_ node: ModelNode) {
    guard world.weather == .fine, world.time > world.stalledUntil, world.chance(25) else { return }
    let delay = world.number(1000...50_000)
    world.note("the volume of \(node.name) is missing for \(delay) ms")
    node.mountPoint = ModelStore()
    let knowsBackup: Bool = node.claimsFile.contains("\nseen ") && node.replaces.isEmpty
    world.after(delay) { [self] in
      if knowsBackup, node.mountPoint?.catalog().newest?.snapshots.isEmpty == false {
        judge.report("mount: a backup was begun on the bare mount point")
      }
      node.mountPoint = nil
    }
    mountedAt = world.time + delay + 6000
    calmUntil = mountedAt + 10_000
  }

  private func readSlowly() {
    guard !judge.floor.isEmpty else { return }
    let (calls, sink, floor) = (BackupCalls(steady: world.time), Restored(), judge.floor)
    let expected = floor.prefix { world.time - judge.writes[$0].time > 90_000 }
    world.readers.append(calls)
    _ = BackupReader(KnownBackupStore(calls), target: RestoreTarget(now: .max), into: sink) { [self] answer in
      world.readers.removeAll { $0 === calls }
      if case .failure(let error) = answer { return judge.report("reading: \(error)") }
      let state = judge.state(of: sink)
      if world.hasQuorum, !state.starts(with: expected) {
        judge.report("reading: it ends with write \(state.last ?? 0)")
      }
    }
  }

  // MARK: nodes

  private func stepClock() {
    let (node, step) = (owner, world.number(1...9) * 31_536_000_000 * (world.chance(50) ? 1 : -1))
    guard node.clockOffset == 0 else { return }
    world.note("the clock of \(node.name) moves by \(step) ms")
    node.clockOffset = step
    world.after(world.number(200...10_000)) { node.clockOffset = 0 }
  }

  private func changeLeader() {
    let old = owner
    guard let heir = members.filter({ $0 !== old && $0.machine != nil }).randomElement(using: &world.random) else {
      return
    }
    let (isKilled, needsSync) = (world.chance(50), world.chance(30))
    world.note("\(heir.name) leads; \(old.name) is \(isKilled ? "killed" : "deposed"); full sync: \(needsSync)")
    if needsSync { heir.sync(from: old) }
    old.becomes(leading: false)
    (heir.epoch, heir.data.replid) = (old.epoch + 1, world.newName())
    heir.becomes(leading: true)
    owner = heir
    if old.committed < old.logEnd { old.sync(from: heir) }
    mountLate(heir)
    guard isKilled else { return }
    old.kill()
    world.after(world.number(1000...20_000)) { [self] in
      old.sync(from: owner)
      old.start(BackupClaims(text: old.claimsFile))
    }
  }

  private func restart() {
    let node = owner
    guard node.isLeading else { return }
    calmUntil = world.time + 9000
    guard world.chance(40) else {
      world.note("\(node.name) is killed")
      if savesEverything { node.files = node.data }
      return startAgain(node)
    }
    world.note("\(node.name) stops")
    (node.files, isIdle) = (node.data, true)
    node.machine?.stop()
    world.after(5000) { [self] in
      isIdle = false
      startAgain(node)
    }
  }

  private func startAgain(_ node: ModelNode) {
    node.kill()
    world.after(world.number(100...3000)) { [self] in
      mountLate(node)
      var claims = BackupClaims(text: node.claimsFile)
      let loaded: BackupClaims.Position? = node.files.map { ($0.replid, Int64($0.log.count)) }
      let store = node.mountPoint ?? world.store
      let isOutdated = loaded.map { claims.areOutdated($0, by: store.catalog()) } ?? true
      node.data = node.files ?? ModelNode.Data(replid: "")
      node.data.replid = world.newName()
      node.former = loaded.map { ($0.replid, $0.offset) }
      claims.close(at: loaded, hasFiles: loaded != nil)
      // Half of the starts have --restore.
      if isOutdated, world.chance(50), let restored = restore(node, from: store) { claims = restored }
      (node.logStart, node.committed) = (savesEverything ? 0 : node.logEnd, node.logEnd)
      node.isLeading = true
      node.start(claims)
    }
  }

  func restore(_ node: ModelNode, from store: ModelStore) -> BackupClaims? {
    guard let restored = try? store.restore(RestoreTarget(now: .max)).get(), let tip = restored.outcome?.tip else {
      return nil
    }
    world.note("\(node.name) is restored up to \(tip.name)")
    node.data = ModelNode.Data(base: restored.snapshot + restored.log, replid: world.newName())
    (node.files, node.former) = (node.data, nil)
    return BackupClaims(restoredAt: tip)
  }

  /// Without a quorum, the old primary goes on for a while, and its last writes are lost.
  private func promoteReplica() {
    guard owner.isLeading, isCalm, !judge.toleratesLoss else { return }
    let (old, new) = (owner, ModelNode("promoted \(world.time)", in: world))
    world.note("\(new.name) replaces \(old.name)")
    judge.toleratesLoss = true
    new.data = ModelNode.Data(base: old.data.base, log: old.data.log, replid: new.data.replid)
    (new.former, new.committed, new.logStart) = ((old.data.replid, old.logEnd), old.logEnd, old.logStart)
    new.start(BackupClaims())
    new.becomes(leading: false)
    new.becomes(leading: true)
    world.nodes.append(new)
    others.append(old)
    owner = new
    let overlap = world.number(0...20_000)
    calmUntil = world.time + overlap + 1
    world.after(overlap) { [self] in
      if world.chance(50) { old.kill() } else { old.becomes(leading: false) }
      world.after(5000) { [self] in dismiss(old) }
    }
  }

  /// A staging system with production's arguments. It can only see that production is alive while that reaches the
  /// store, and once the listing shows that production has started again after a stop.
  private func addStranger() {
    guard isCalm, world.time > mountedAt, !judge.floor.isEmpty,
      [world.store.copy, world.store].allSatisfy({ $0.catalog().newest?.tip?.isRelease == false })
    else { return }
    let node = ModelNode("stranger \(world.time)", in: world)
    let claims = world.chance(80) ? restore(node, from: world.store) : nil
    node.isLeading = true
    node.start(claims ?? BackupClaims())
    world.nodes.append(node)
    others.append(node)
    calmUntil = world.time + 20_000
    world.after(world.number(5000...70_000)) { [self] in dismiss(node) }
  }

  private func dismiss(_ node: ModelNode) {
    node.kill()
    others.removeAll { $0 === node }
    world.nodes.removeAll { $0 === node }
  }
}
