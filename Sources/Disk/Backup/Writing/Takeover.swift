internal import TernWire

/// Decides whether a node that leads may write to a place, and whether it continues the timeline there.
///
/// The node must have every write that the backup has, and the last writer must have stopped. The leader of a quorum
/// knows both. Any other node watches the place for a few seconds, since a writer leaves a heartbeat there. A writer in
/// a `Rest` must be woken first.
final class Takeover {
  enum Verdict {
    case wait
    /// Remove the token, and ask again. The advice is for the operator, if that fails.
    case wake(token: BackupObject, advice: String)
    case refuse(String)
    case begin(BackupSession)
  }

  /// What this node has seen of the last writer during one turn.
  private struct Watch {
    let turn: Int
    let began: (steady: Int64, wall: Int64)
    var tip: BackupObject
    var changedAt: Int64
    /// The writer has gone on beside this node. So this node is not its successor, even if it stops later.
    var isRival: Bool = false
    /// The last verdict was `wake`. The writer's time to answer begins after the removal.
    var isWaking: Bool = false
  }

  private let node: any BackupNode
  private let plants: BackupPlants
  private var claims: BackupClaims
  private var random: SplitMix64
  private var watch: Watch?
  /// This process's latest runs.
  private var ownRuns: [BackupObject.Run] = []

  /// Longer than a writer's pauses.
  static let silence: Int64 = 7000
  /// For the last segments of a leader that has handed over.
  private static let handover: Int64 = 3000
  /// For a primary whose replica has been promoted to learn of that, and for late uploads.
  private static let overlap: Int64 = 10_000
  /// After a longer pause, one of the clocks is probably wrong.
  private static let pauseMax: Int64 = 180 * 86_400_000

  init(_ node: any BackupNode, _ claims: BackupClaims, seed: UInt64, plants: BackupPlants) {
    self.node = node
    self.claims = claims
    self.plants = plants
    random = SplitMix64(seed: seed)
  }

  /// - Parameters:
  ///   - turn: as it is after the listing, with a lease. A later leader then sees at least as much.
  ///   - askedAt: when the listing was requested
  func decide(_ whole: BackupCatalog, _ turn: BackupLeadership, _ place: KnownBackupStore, askedAt: Int64)
    throws(BackupError)
    -> Verdict
  {
    let known: String? = [claims.source, turn.origin.cluster].compactMap(\.self).first { whole.only($0).newest != nil }
    let catalog: BackupCatalog = (known ?? whole.newest?.run.source).map(whole.only) ?? whole
    guard whole.hasSnapshot, let newest = catalog.newest, let tip = newest.tip, let proof = place.proofs[tip] else {
      let source: String = claims.source ?? (turn.origin.cluster.count == 16 ? turn.origin.cluster : randomName())
      return .begin(try begin(source, whole.only(source), turn, after: nil, isFellow: false, place))
    }
    if newest.name == turn.rules.replaces {
      return .begin(try begin(tip.run.source, catalog, turn, after: tip, isFellow: false, isCertain: true, place))
    }
    let isFellow: Bool = turn.epoch > 0 && proof.origin.cluster == turn.origin.cluster
    let isOwn: Bool = ownRuns.contains(tip.run)
    let isPromoted: Bool = turn.epoch == 0 && node.journal(\.hasFollowed) == true
    let relation: BackupRelation = relation(to: tip, proof, usesClaims: !isFellow && !isPromoted)
    let override: String =
      "To make this node's data the latest state instead: CONFIG SET tern-backup-replaces \(newest.name)"
    let ways: String = "Start with an empty directory and --restore, or choose another tern-backup-dir. \(override)"
    let watch: Watch = observe(tip, turn, isPromoted: isPromoted, now: place.calls.steady)
    let isForeign: Bool = relation == .unrelated && claims.source != tip.run.source
    guard !isForeign else {
      return .refuse("its place has the backup of another node or cluster (\(tip.run.source)). \(ways)")
    }
    let quiet: Int64 = askedAt - watch.changedAt
    let mustWatch: Bool = !isFellow && !isOwn && !plants.has(.ignoresLivingWriter)
    if mustWatch, watch.isRival, !(isPromoted && tip.isDemotion) {
      claims.giveUp(tip.run)
      try node.store(claims)
      return .refuse("another node has gone on writing it. \(ways)")
    }
    // A failover without a quorum loses the last writes by design.
    guard relation != .unrelated, relation != .behind || isPromoted || plants.has(.takesOverWhenBehind) else {
      return .refuse("it has writes that this node lacks. \(ways)")
    }
    if mustWatch, tip.isResting, catalog.objects[tip.token] != nil, !plants.has(.doesNotWake) {
      self.watch?.isWaking = true
      return .wake(token: tip.token, advice: override)
    }
    if mustWatch, !tip.isRelease, quiet < (tip.isResting ? Rest.wakeTimeout : Self.silence) { return .wait }
    if isFellow, !isOwn, relation != .continues, quiet < Self.handover { return .wait }
    let hasPlausibleTime: Bool = (-BackupCatalog.clockTolerance...Self.pauseMax).contains(turn.now - tip.lastTime)
    let continues: Bool =
      relation == .continues && newest.canBeContinued && hasPlausibleTime && node.journal(\.needsTimeline) == false
    // A new leader learns what is committed a little later.
    guard !continues || tip.end <= turn.committed else { return .wait }
    return .begin(
      try begin(
        tip.run.source, catalog, turn, after: tip, isFellow: isFellow, isCertain: isOwn, continues: continues, place))
  }

  private func relation(to tip: BackupObject, _ proof: KnownBackupStore.Proof, usesClaims: Bool) -> BackupRelation {
    var relation: BackupRelation = node.relation(to: tip, proof.origin)
    if usesClaims, relation == .unrelated || relation == .behind, let claim = claims.claim(to: tip) {
      let renamed: BackupRelation? = claim.histories.first.map {
        node.relation(to: tip, BackupOrigin(replid: $0, cluster: "-"))
      }
      // Format 3 does not say whose offsets they were.
      relation = renamed == .continues && claim.timeline != "*" ? .continues : .ahead
    }
    // Copies of a cluster's directories have its name, and reach the same epochs and offsets with other writes.
    let start: Int64 = tip.end - Int64(proof.tail.count)
    return relation == .continues && node.log(start..<tip.end) ?? proof.tail != proof.tail ? .behind : relation
  }

  private func observe(_ tip: BackupObject, _ turn: BackupLeadership, isPromoted: Bool, now: Int64) -> Watch {
    var seen: Watch = Watch(turn: turn.number, began: (now, turn.now), tip: tip, changedAt: now)
    if let watch, watch.turn == turn.number { seen = watch }
    if exchange(&seen.isWaking, with: false) { seen.changedAt = now }
    if seen.tip != tip {
      seen.tip = tip
      seen.changedAt = now
      if now - seen.began.steady > Self.overlap || !isPromoted && tip.lastTime > seen.began.wall { seen.isRival = true }
    }
    watch = seen
    return seen
  }

  private func begin(
    _ source: String, _ catalog: BackupCatalog, _ turn: BackupLeadership, after tip: BackupObject?, isFellow: Bool,
    isCertain: Bool = false,
    continues: Bool = false, _ place: KnownBackupStore
  ) throws(BackupError) -> BackupSession {
    let latest: BackupObject.Run? = catalog.objects.keys.map(\.run).max { $0.precedes($1) }
    // The listing may lack a run that has just begun. That of an earlier leader still comes first, and no other has the
    // same number.
    let epochs: Int64 = min(1 << 20, max(0, turn.epoch - (isFellow ? latest?.epoch ?? 0 : 0)))
    let highest: Int64 = max(latest?.generation ?? 0, ownRuns.last { $0.source == source }?.generation ?? 0)
    let continued: BackupObject? = continues ? tip : nil
    let run: BackupObject.Run = BackupObject.Run(
      source: source, timeline: continued?.run.timeline ?? randomName(),
      generation: highest + epochs * 1_000_000 + Int64.random(in: 1...1000, using: &random), epoch: turn.epoch,
      fork: continued?.end ?? turn.committed)
    claims.open(run, after: tip?.run, histories: [turn.origin.replid, turn.formerReplid])
    try node.store(claims)
    ownRuns = ownRuns.suffix(7) + [run]
    watch = nil
    let condition: BackupSession.Condition = isFellow || isCertain ? .none : .endsWith(tip)
    return BackupSession(
      run, turn, era: node.journal(\.era) ?? 0, condition: condition, continuing: continued, steady: place.calls.steady)
  }

  private func randomName() -> String { String(random.next() | 1 << 63, radix: 16) }
}
