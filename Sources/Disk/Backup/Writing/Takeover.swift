internal import TernWire

/// Decides whether a node that has become the leader may write to the backup store, and whether the node continues the
/// store's newest timeline or begins a new timeline.
///
/// A takeover has two conditions: the node must have every write that the backup has, and the previous writer must have
/// stopped. If the backup was written by the node's own quorum, the election has established both. Any other node
/// observes the store for a few seconds, because a live writer keeps uploading segments or heartbeats. A writer in an
/// `IdlePeriod` uploads nothing, so the node has to wake that writer first. Without a quorum, a promoted replica may
/// take over although it lacks the last writes. `tern-backup-replaces` overrides both conditions.
///
/// The *tip* is the last object of the store's newest timeline. A *run* is a period in which one node writes the
/// backup, and a run's *fork* is the log offset at which the run begins. Only the thread that steps the `BackupMachine`
/// uses this class.
final class Takeover {
  enum Decision {
    /// It is too early to decide. The caller lists the store again after a short pause.
    case wait
    /// The previous writer may still be running. The caller retries as for `wait`, and reports the delay, which can
    /// last several seconds.
    case observe
    /// The previous writer is idle. The caller spoils `token` to wake that writer, and then asks for a new decision.
    /// If that fails, the caller shows `advice` to the operator.
    case wake(token: BackupObject, advice: String)
    /// The node must not write to this store, for the given reason.
    case refuse(String)
    case begin(BackupSession)
  }

  /// What this node has observed of the backup's previous writer during one leadership of this node.
  private struct WriterObservation {
    let leadershipNumber: Int
    /// When the observation began, in milliseconds of the monotonic clock.
    let beganAt: Int64
    /// When the observation began, in milliseconds since 1970.
    let beganAtWallTime: Int64
    var tip: BackupObject
    /// The steady time from which the writer's silence is measured, normally when `tip` was first seen.
    var silentSince: Int64
    /// Whether the other writer kept uploading while this node was already leading. The two nodes then have diverging
    /// data, so this node must not take over even if the other writer stops later.
    var isRival: Bool = false
    /// Whether the last decision was `wake`. The next observation then resets `silentSince`, so that the writer's time
    /// to respond starts after its token has been spoiled.
    var isWaking: Bool = false
  }

  private let node: any BackupNode
  private let plants: BackupPlants
  private var claims: BackupClaims
  private var random: SplitMix64
  private var observation: WriterObservation?
  /// The last eight runs that this process has begun, oldest first.
  private var ownRuns: [BackupObject.Run] = []

  /// Milliseconds without a new upload after which the previous writer counts as stopped. The timeout is longer than
  /// any pause between the uploads of an active writer.
  static let writerTimeout: Int64 = 7000
  /// Milliseconds that a new quorum leader waits for the previous leader's last segments, if the new leader cannot
  /// continue the timeline from its current end.
  private static let handoverTimeout: Int64 = 3000
  /// For how many milliseconds the previous writer's uploads may keep appearing before that writer counts as a rival.
  /// An old primary needs time to learn that its replica was promoted, and uploads may arrive late.
  private static let overlapMax: Int64 = 10_000
  /// If the backup's last object is older than this many milliseconds (180 days), either the previous writer's clock or
  /// this node's clock is probably wrong, so the node begins a new timeline.
  private static let tipAgeMax: Int64 = 180 * 86_400_000

  init(_ node: any BackupNode, claims: BackupClaims, seed: UInt64, plants: BackupPlants) {
    self.node = node
    self.claims = claims
    self.plants = plants
    random = SplitMix64(seed: seed)
  }

  /// Saves the sighting with the claims, if it has changed. A failure is not reported, since the sighting stays valid
  /// in memory, and is saved again with the claims of the next run.
  func remember(_ sighting: BackupSighting?) {
    guard sighting != claims.sighting else { return }
    claims.sighting = sighting
    try? node.store(claims)
  }

  /// Decides on the next step of the takeover, based on a fresh listing of the store.
  ///
  /// - Parameters:
  ///   - whole: The catalog of the whole store, which may include the backups of other nodes and clusters.
  ///   - leadership: The node's state, read after the listing arrived and with a valid lease. The lease guarantees that
  ///     any later leader lists the store after this node did, and therefore sees at least the same uploads.
  ///   - askedAt: The steady time at which the listing was requested.
  func decide(
    _ whole: BackupCatalog, leadership: BackupLeadership, store: KnownBackupStore, askedAt: Int64
  ) throws(BackupError) -> Decision {
    let cluster: String = leadership.origin.cluster
    let ownSource: String? = [claims.source, cluster].compactMap(\.self).first { whole.only($0).newest != nil }
    let catalog: BackupCatalog = (ownSource ?? whole.newest?.run.source).map(whole.only) ?? whole
    guard whole.hasSnapshot, let newest = catalog.newest, let tip = newest.tip,
      let tipContents = store.intactObjects[tip]
    else {
      // The store holds no backup yet, so this node begins the first timeline.
      let source: String = claims.source ?? (cluster.count == 16 ? cluster : randomName())
      return .begin(
        try beginRun(
          source: source, catalog: whole.only(source), leadership: leadership, store: store, after: nil,
          isSameQuorum: false))
    }
    if newest.name == leadership.rules.replaces {
      // The operator has set `tern-backup-replaces`, which overrides all of the following checks.
      return .begin(
        try beginRun(
          source: tip.run.source, catalog: catalog, leadership: leadership, store: store, after: tip,
          isSameQuorum: false, ignoresPreviousWriter: true))
    }

    let isSameQuorum: Bool = leadership.epoch > 0 && tipContents.origin.cluster == cluster
    let isOwnRun: Bool = ownRuns.contains(tip.run)
    let isPromotedReplica: Bool = leadership.epoch == 0 && node.journal(\.hasFollowed) == true
    let relation: BackupRelation = relation(
      to: tip, contents: tipContents, leading: cluster, usesClaims: !isSameQuorum && !isPromotedReplica)
    let overrideAdvice: String =
      "To make this node's data the latest state instead: CONFIG SET tern-backup-replaces \(newest.name)"
    let advice: String =
      "Start with an empty directory and --restore, or choose another tern-backup-dir. \(overrideAdvice)"
    let observation: WriterObservation = observe(
      tip, leadership: leadership, isPromotedReplica: isPromotedReplica, now: store.calls.steady)
    let isForeign: Bool = relation == .unrelated && claims.source != tip.run.source
    guard !isForeign else {
      return .refuse("its place has the backup of another node or cluster (\(tip.run.source)). \(advice)")
    }

    let isWriterKnownToHaveStopped: Bool = isSameQuorum || isOwnRun
    let mustObserveWriter: Bool = !isWriterKnownToHaveStopped && !plants.has(.ignoresLivingWriter)
    let hasOldPrimarySteppedDown: Bool = isPromotedReplica && tip.isDemotion
    let hasRival: Bool = observation.isRival && !hasOldPrimarySteppedDown
    if mustObserveWriter, hasRival {
      claims.giveUp(tip.run)
      try node.store(claims)
      return .refuse("another node has gone on writing it. \(advice)")
    }
    // A promoted replica may take over although it lacks the backup's last writes, because a failover without a quorum
    // is expected to lose such writes.
    let mayBeBehind: Bool = isPromotedReplica || plants.has(.takesOverWhenBehind)
    let isTooFarBehind: Bool = relation == .behind && !mayBeBehind
    if relation == .unrelated || isTooFarBehind { return .refuse("it has writes that this node lacks. \(advice)") }

    let silentMilliseconds: Int64 = askedAt - observation.silentSince
    if mustObserveWriter {
      let isWriterIdle: Bool =
        tip.beginsIdlePeriod && catalog.objects[tip.token] == IdlePeriod.bytes(of: tip.token).count
      if isWriterIdle, !plants.has(.doesNotWake) {
        self.observation?.isWaking = true
        return .wake(token: tip.token, advice: overrideAdvice)
      }
      let timeout: Int64 = tip.beginsIdlePeriod ? IdlePeriod.wakeTimeout : Self.writerTimeout
      if !tip.isRelease, silentMilliseconds < timeout { return .observe }
    }
    let succeedsOtherMember: Bool = isSameQuorum && !isOwnRun
    let needsLastSegments: Bool = succeedsOtherMember && relation != .continues
    if needsLastSegments, silentMilliseconds < Self.handoverTimeout { return .wait }

    let continuesTimeline: Bool = relation == .continues && mayContinue(newest, after: tip, now: leadership.now)
    // A new leader learns its commit offset shortly after the election. It continues the timeline only once it knows
    // that the whole backup is committed.
    if continuesTimeline, tip.end > leadership.committed { return .wait }
    return .begin(
      try beginRun(
        source: tip.run.source, catalog: catalog, leadership: leadership, store: store, after: tip,
        isSameQuorum: isSameQuorum, ignoresPreviousWriter: isOwnRun, continuesTimeline: continuesTimeline))
  }

  /// Returns whether a node that has the log after `tip` may append to `timeline`, instead of beginning a new timeline.
  private func mayContinue(_ timeline: BackupTimeline, after tip: BackupObject, now: Int64) -> Bool {
    let hasPlausibleTime: Bool = (-BackupCatalog.clockTolerance...Self.tipAgeMax).contains(now - tip.lastTime)
    guard timeline.canBeContinued, hasPlausibleTime else { return false }
    return node.journal(\.needsTimeline) == false
  }

  /// Determines how the node's data relate to the backup that ends with `tip`.
  ///
  /// - Parameter usesClaims: Whether to consult the node's `BackupClaims` if its replication history does not show that
  ///   the node has all writes of the backup.
  private func relation(
    to tip: BackupObject, contents: KnownBackupStore.IntactObject, leading cluster: String, usesClaims: Bool
  ) -> BackupRelation {
    var relation: BackupRelation = node.relation(to: tip, origin: contents.origin)
    let seemsToLackWrites: Bool = relation == .unrelated || relation == .behind
    if usesClaims, seemsToLackWrites, let claim = claims.claim(to: tip, leading: cluster) {
      let claimedRelation: BackupRelation? = claim.replids.first.map {
        node.relation(to: tip, origin: BackupOrigin(replid: $0, cluster: "-"))
      }
      // A wildcard claim, which comes from a claims file in format 3, does not say to which log its offsets refer. Such
      // a claim allows a takeover, but only with a new timeline.
      relation = claimedRelation == .continues && !claim.isWildcard ? .continues : .ahead
    }
    guard relation == .continues else { return relation }
    // A cluster that was started from copies of another cluster's directories has the same cluster ID, and can reach
    // the same epochs and offsets with different writes. Comparing the last bytes of the two logs detects such a copy.
    let start: Int64 = tip.end - Int64(contents.lastLogBytes.count)
    guard let ownBytes = node.log(start..<tip.end) else { return .continues }
    return ownBytes == contents.lastLogBytes ? .continues : .behind
  }

  /// Updates the observation of the previous writer with the tip from the latest listing, and returns the observation.
  private func observe(
    _ tip: BackupObject, leadership: BackupLeadership, isPromotedReplica: Bool, now: Int64
  ) -> WriterObservation {
    var updated: WriterObservation = WriterObservation(
      leadershipNumber: leadership.number, beganAt: now, beganAtWallTime: leadership.now, tip: tip, silentSince: now)
    if let observation, observation.leadershipNumber == leadership.number { updated = observation }
    if updated.isWaking {
      updated.isWaking = false
      updated.silentSince = now
    }
    if updated.tip != tip {
      updated.tip = tip
      updated.silentSince = now
      let isOverlapOver: Bool = now - updated.beganAt > Self.overlapMax
      let wasWrittenConcurrently: Bool = !isPromotedReplica && tip.lastTime > updated.beganAtWallTime
      if isOverlapOver || wasWrittenConcurrently { updated.isRival = true }
    }
    observation = updated
    return updated
  }

  /// Creates a new run, and records it in the node's claims before anything is uploaded.
  ///
  /// - Parameters:
  ///   - tip: The backup's last object, or nil if the store holds no backup.
  ///   - isSameQuorum: Whether `tip` was written by a leader of this node's quorum.
  ///   - ignoresPreviousWriter: Whether the run may go on even if the previous writer uploads more objects after `tip`.
  ///     The run always may if `isSameQuorum` is true.
  ///   - continuesTimeline: Whether the run appends to the timeline of `tip`, instead of beginning a new timeline.
  private func beginRun(
    source: String, catalog: BackupCatalog, leadership: BackupLeadership, store: KnownBackupStore,
    after tip: BackupObject?, isSameQuorum: Bool, ignoresPreviousWriter: Bool = false, continuesTimeline: Bool = false
  ) throws(BackupError) -> BackupSession {
    let latest: BackupObject.Run? = catalog.objects.keys.map(\.run).max { $0.precedes($1) }
    // The generation orders the runs, but the listing may lack a run that has just begun. Each epoch since the latest
    // listed run therefore adds a million, so that an unlisted run of an earlier leader still gets a lower generation.
    // A random increment makes it unlikely that two runs get the same generation.
    let epochs: Int64 = min(1 << 20, max(0, leadership.epoch - (isSameQuorum ? latest?.epoch ?? 0 : 0)))
    let ownLatest: BackupObject.Run? = ownRuns.last { $0.source == source }
    let highest: Int64 = max(latest?.generation ?? 0, ownLatest?.generation ?? 0, store.lossDetector.generationFloor)
    let continued: BackupObject? = continuesTimeline ? tip : nil
    let timeline: String = continued?.run.timeline ?? randomName()
    let generation: Int64 = highest + epochs * 1_000_000 + Int64.random(in: 1...1000, using: &random)
    let run: BackupObject.Run = BackupObject.Run(
      source: source, timeline: timeline, generation: generation, epoch: leadership.epoch,
      fork: continued?.end ?? leadership.committed)
    claims.open(run, after: tip?.run, replids: [leadership.origin.replid, leadership.formerReplid])
    try node.store(claims)
    ownRuns = ownRuns.suffix(7) + [run]
    observation = nil
    let condition: BackupSession.Condition = isSameQuorum || ignoresPreviousWriter ? .noLaterRun : .endsWith(tip)
    return BackupSession(
      run, leadership: leadership, era: node.journal(\.era) ?? 0, condition: condition, continuing: continued,
      steady: store.calls.steady)
  }

  /// Returns a name of exactly 16 hexadecimal digits for a new source or timeline.
  private func randomName() -> String { String(random.next() | 1 << 63, radix: 16) }
}
