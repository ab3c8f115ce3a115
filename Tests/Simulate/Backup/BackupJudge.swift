import TernBackup

/// Knows every write, and checks the promises of a backup by restoring from the store.
final class BackupJudge {
  struct Write {
    /// The write before it; 0 for none.
    let parent: Int
    /// By its node's clock.
    let wall: Int64
    let time: Int64
    let isStrangers: Bool
  }

  private unowned let world: BackupWorld
  private(set) var writes: [Write] = [Write(parent: 0, wall: 0, time: 0, isStrangers: false)]
  private(set) var violations: [String] = []
  /// The latest state that has been seen in the backup.
  private(set) var floor: [Int] = []
  /// Somebody has asked for an older state, and it has not settled yet.
  var toleratesLoss = false { didSet { (floor, kept) = ([], []) } }
  /// Objects were deleted, and the writer may not have made up for it yet.
  var deletedAt: Int64? { didSet { (floor, kept) = ([], []) } }
  /// Moments that were restored, and must stay until they are old.
  private var kept: [(target: RestoreTarget, state: [Int], time: Int64)] = []
  /// How often a verification has passed since the backup has had a command that cannot be run.
  private var poisoned: (snapshot: BackupObject, verifications: Set<Int64>)?
  private(set) var restores = 0
  /// When the backup was last seen resting.
  private var restedAt: Int64 = .min

  init(_ world: BackupWorld) { self.world = world }

  func add(_ write: Write) -> Int {
    writes.append(write)
    return writes.count - 1
  }

  func report(_ text: String) {
    world.note("VIOLATION \(text)")
    violations.append(text)
  }

  static func numbers(in bytes: some Sequence<UInt8>) -> [Int] {
    var numbers: [Int] = []
    var number = 0
    for byte in bytes {
      if (48...57).contains(byte) { number = number * 10 + Int(byte - 48) }
      guard byte == UInt8(ascii: ";"), number > 0 else { continue }
      numbers.append(number)
      number = 0
    }
    return numbers
  }

  /// Reports a state that no node has ever had.
  func state(of restored: Restored) -> [Int] {
    restores += 1
    let bytes = restored.snapshot + restored.log
    let state = Self.numbers(in: bytes)
    let isPath = zip([0] + state, state).allSatisfy { writes.indices.contains($1) && writes[$1].parent == $0 }
    if !isPath || bytes.last != UInt8(ascii: ";") {
      report("exact: a restore ends within a transaction, or mixes histories")
    }
    return isPath ? state : []
  }

  /// - Parameter owner: the node whose status counts
  func check(owner: ModelNode?) {
    let store = world.store.copy
    let catalog = store.catalog()
    if catalog.newest?.tip?.beginsIdlePeriod == true { restedAt = world.time }
    if let deletedAt {
      // A resting writer only lists the store when it tidies up.
      let pause = restedAt >= deletedAt - 5000 ? world.rules.keepMilliseconds / 4 : 0
      // For 20 seconds, a new object may just be listed late. The next listing comes 20 seconds later at most.
      guard owner?.record.status.word == "ok", world.time - deletedAt > 42_000 + pause else { return }
      self.deletedAt = nil
    }
    checkLatest(store, owner, isExpected: !catalog.periodLines.isEmpty)
    if let timeline = catalog.timelines.randomElement(using: &world.random),
      let period = timeline.periods.randomElement(using: &world.random)
    {
      checkMoment(in: period, of: timeline.name, store)
    }
    kept.removeAll { world.time - $0.time > world.rules.keepMilliseconds - 1000 }
    guard let old = kept.randomElement(using: &world.random) else { return }
    let found = store.restore(old.target).map(state)
    if found != .success(old.state) { report("kept: \(old.target) is not old, and gives \(found.map(\.last))") }
  }

  private func checkLatest(_ store: ModelStore, _ owner: ModelNode?, isExpected: Bool) {
    let answer = store.restore(RestoreTarget(now: .max))
    let restored = try? answer.get()
    if restored == nil, isExpected || !floor.isEmpty { return report("latest: \(answer.map { _ in })") }
    let latest = restored.map(state) ?? []
    if !latest.starts(with: floor) {
      report("latest: it had write \(floor.last ?? 0), and now ends with \(latest.last ?? 0)")
    }
    if latest.contains(where: { writes[$0].isStrangers }) { report("latest: it has the writes of a stranger") }
    if !toleratesLoss { floor = latest }
    guard let owner, owner.isLeading, owner.record.status.word == "ok", !toleratesLoss else { return }
    let own = Self.numbers(in: owner.data.base + owner.data.log.prefix(Int(owner.committed)))
    let due = own.prefix { world.time - writes[$0].time > BackupMachine.lagMax + 1000 }
    if restored == nil || !latest.starts(with: due) {
      report("status: ok, but write \(due.last ?? 0) is not in the backup")
    }
    checkPresent(store, owner, own)
    guard let restored, restored.log.contains(Restored.poison), let snapshot = restored.outcome?.plan.snapshot else {
      poisoned = nil
      return
    }
    if poisoned?.snapshot != snapshot { poisoned = (snapshot, []) }
    if let verifiedAt = owner.record.status.verifiedAt { poisoned?.verifications.insert(verifiedAt) }
    // One has passed before, and one or two may have listed the store before.
    if poisoned?.verifications.count ?? 0 > 3 { report("status: verified, but the log cannot be applied") }
  }

  /// A resting backup gives the present state, or says that it may not.
  private func checkPresent(_ store: ModelStore, _ owner: ModelNode, _ own: [Int]) {
    guard restedAt == world.time, let timeline = store.catalog().newest, timeline.times?.upperBound ?? .max < owner.now
    else { return }
    guard
      let restored = try? store.restore(RestoreTarget(moment: owner.now, timeline: timeline.name, now: owner.now)).get()
    else {
      return report("rest: the present moment is refused")
    }
    if state(of: restored) != own, restored.outcome?.plan.unconfirmedAfter == nil {
      report("rest: writes are missing without a warning")
    }
  }

  private func checkMoment(in period: ClosedRange<Int64>, of timeline: String, _ store: ModelStore) {
    func target(_ moment: Int64) -> RestoreTarget { RestoreTarget(moment: moment, timeline: timeline, now: .max) }
    let moment = world.number(
      max(period.lowerBound, world.chance(50) ? period.upperBound - 10_000 : 0)...period.upperBound)
    let time = moment - BackupWorld.beginning
    let isRightClock = (0...world.time).contains(time)
    // After a restart, a timeline of the right clock can continue with writes that were made under a wrong one.
    func isLater(_ write: Int) -> Bool { isRightClock ? writes[write].time > time : writes[write].wall > moment }
    do throws(BackupError) {
      let restored = try store.restore(target(moment)).get()
      let (found, last) = (state(of: restored), state(of: try store.restore(target(period.upperBound)).get()))
      let isTooLate = Self.numbers(in: restored.log).contains { writes.indices.contains($0) && isLater($0) }
      let isTooEarly = last.dropFirst(found.count).first.map { !isLater($0) } ?? false
      if isTooLate || isTooEarly || !last.starts(with: found) {
        report("exact: \(moment) of \(timeline) ends with write \(found.last ?? 0)")
      }
      // A wrong clock says nothing about the age of its moments.
      if isRightClock, moment < period.upperBound, !toleratesLoss { kept.append((target(moment), found, time)) }
    } catch {
      guard !world.hasSpoiledOnlyCopy(namedBy: error) else { return }
      report("claimed: \(moment) of \(timeline): \(error)")
    }
  }
}
