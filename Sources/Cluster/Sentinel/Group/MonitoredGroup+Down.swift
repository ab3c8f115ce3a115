import TernWire

/// Decides whether a master is down. First this sentinel gets no replies (SDOWN). Then it asks the others, and `quorum`
/// of them must agree (ODOWN).
///
/// That decision is the first of the five steps of a failover by sentinels. `MonitoredGroup.run` drives the sentinel's
/// steps, and `MonitoredGroup+Failover.swift` shows all phases of a failover together.
///
/// 1. The primary stops answering this sentinel, and enough other sentinels agree that it is down (this file).
/// 2. The sentinel begins a failover unless something prevents one (`MonitoredGroup+Candidacy.swift`), and collects the
///    other sentinels' votes for a new epoch (`MonitoredGroup+Election.swift`).
/// 3. The elected sentinel promotes the best replica (`MonitoredGroup+Promotion.swift`). If the nodes are members of a
///    quorum, the sentinel first *fences* them: each member stores the new epoch on disk, and stops leading or
///    following (`MonitoredGroup+Fence.swift`).
/// 4. The chosen node becomes a primary (`NodeCore+Roles.swift`, the only file that changes a node's role).
/// 5. The sentinel points the other replicas to the new primary, and tells clients by publishing `+switch-master`
///    (`MonitoredGroup+Reconfiguration.swift`).
extension MonitoredGroup {
  // MARK: SDOWN

  mutating func checkSubjectivelyDown(_ ref: InstanceRef, _ context: inout SentinelContext) {
    closeSilentConnections(ref, &context)
    let isDown = with(ref) { self.isDown(ref, $0, context) }
    guard isDown != with(ref, { $0.isSubjectivelyDown }) else { return }
    self[ref].down.isDown = isDown
    if isDown {
      self[ref].down.since = context.now
      event(.warning, "+sdown", ref, &context)
      guard ref == .primary else { return }
      restoreForgottenInstances(&context)
      wantReplicaInfo()
    } else {
      self[ref].down.isScriptKillSent = false
      if self[ref].id == election.deposed { self[ref].info.isWanted = true }
      if !self[ref].down.isByRequest { event(.warning, "-sdown", ref, &context) }
      self[ref].down.isByRequest = false
    }
  }

  private func isDown(_ ref: InstanceRef, _ instance: borrowing MonitoredInstance, _ context: SentinelContext) -> Bool {
    guard let link = context.links[instance.link] else { return instance.isSubjectivelyDown }
    let now = context.now
    if link.silence(now: now) > settings.downAfter { return true }
    guard ref == .primary else { return false }
    // The process of the leader has ended. In a group that fences, a failover loses nothing, and a leader that has
    // restarted does not lead again without one. Silence proves less.
    if let since = link.loss.refusedSince, now - since > SentinelTiming.refusalTimeout, fences { return true }
    // A primary that reports the role of a replica serves no writes. It gets time for two INFO replies, as another
    // sentinel's failover may be under way.
    if instance.info.role == .replica, now - instance.info.roleSince > settings.downAfter + roleGrace(context) {
      return true
    }
    // The same applies to a member of a quorum that does not lead.
    if let since = instance.member.idleSince, now - since > idleGrace(context), fences { return true }
    return instance.down.rebootSince.map { now - $0 > settings.rebootDownAfter } ?? false
  }

  /// When the instance counts as down if nothing arrives, or a connection has been silent for too long.
  func nextDownCheck(_ ref: InstanceRef, _ context: SentinelContext) -> Int64 {
    with(ref) { instance in
      guard let link = context.links[instance.link] else { return .max }
      var next = Earliest()
      let hasQuorum: Bool = membership != nil || isGuarded
      if !instance.isSubjectivelyDown {
        if let ping = link.activePing { next.after(ping, settings.downAfter) }
        if ref == .primary {
          if instance.info.role == .replica {
            next.after(instance.info.roleSince, settings.downAfter + roleGrace(context))
          }
          if let since = instance.member.idleSince, hasQuorum { next.after(since, idleGrace(context)) }
          if let since = instance.down.rebootSince { next.after(since, settings.rebootDownAfter) }
          if let since = link.loss.refusedSince, hasQuorum { next.after(since, SentinelTiming.refusalTimeout) }
        }
      }
      let timing = context.timing
      if let connection = link.commands {
        if !connection.isEstablished {
          next.after(connection.since, connectTimeout(context))
        } else if let ping = link.activePing {
          let silence = max(ping, link.lastPong) + settings.downAfter / 2
          next.after(max(connection.since + timing.minLinkReconnectPeriod, silence), 0)
        }
      }
      if let connection = link.subscription {
        if !connection.isEstablished {
          next.after(connection.since, connectTimeout(context))
        } else {
          let silence = link.lastSubscriptionActivity + timing.publishPeriod * 3
          next.after(max(connection.since + timing.minLinkReconnectPeriod, silence), 0)
        }
      }
      return next.time
    }
  }

  /// Handles connections that look open but are dead, after a power loss or because a firewall has dropped them.
  private mutating func closeSilentConnections(_ ref: InstanceRef, _ context: inout SentinelContext) {
    let (id, timeout) = (link(of: ref), settings.downAfter / 2)
    guard let link = context.links[id] else { return }
    let (now, timing) = (context.now, context.timing)
    if let connection = link.commands {
      let isDead =
        if !connection.isEstablished {
          now - connection.since > connectTimeout(context)
        } else if now - connection.since > timing.minLinkReconnectPeriod, let ping = link.activePing {
          now - ping > timeout && now - link.lastPong > timeout
        } else {
          false
        }
      if isDead { abandon(context.closeCommands(of: id)) }
    }
    if let connection = link.subscription {
      let isDead =
        if !connection.isEstablished {
          now - connection.since > connectTimeout(context)
        } else {
          now - connection.since > timing.minLinkReconnectPeriod
            && now - link.lastSubscriptionActivity > timing.publishPeriod * 3
        }
      if isDead { context.closeSubscription(of: id) }
    }
  }

  /// The time after which a connection attempt is repeated. TCP doubles its intervals, so it would notice a returning
  /// host much later.
  private func connectTimeout(_ context: SentinelContext) -> Int64 { context.timing.pingPeriod * 5 }

  /// A primary that reports the role of a replica is asked again every second, so this allows two more replies.
  private func roleGrace(_ context: SentinelContext) -> Int64 {
    min(context.timing.infoPeriod, SentinelTiming.urgentInfoPeriod) * 2
  }

  /// How long a primary may report that it does not lead before it counts as down. This happens during another
  /// sentinel's failover.
  private func idleGrace(_ context: SentinelContext) -> Int64 { min(settings.downAfter, context.timing.pingPeriod) }

  /// Requests INFO from the replicas when their primary seems to be gone, as the choice depends on recent offsets.
  mutating func wantReplicaInfo() { for r in replicas.indices { replicas[r].info.isWanted = true } }

  // MARK: ODOWN

  mutating func checkObjectivelyDown(_ context: inout SentinelContext) {
    var agreeing = 0
    if primary.isSubjectivelyDown {
      agreeing = sentinels.indices.reduce(into: 1) { if sentinels[$1].opinion.saysPrimaryIsDown { $0 += 1 } }
    }
    let isDown = agreeing >= settings.quorum && agreeing > 0
    guard isDown != isObjectivelyDown else { return }
    objectiveDown.isDown = isDown
    if isDown {
      objectiveDown.since = context.now
      event(.warning, "+odown", .primary, " #quorum \(agreeing)/\(settings.quorum)", &context)
    } else {
      event(.warning, "-odown", .primary, &context)
    }
  }

  func isUndisturbed(_ ref: InstanceRef, for milliseconds: Int64, now: Int64) -> Bool {
    let latest = [self[ref].down.since, ref == .primary ? objectiveDown.since : nil].compactMap { $0 }.max()
    return latest.map { now - $0 > milliseconds } ?? true
  }

  // MARK: reports from other sentinels

  /// Sends SENTINEL IS-MASTER-DOWN-BY-ADDR to the others. It asks whether they also consider the primary down and,
  /// during this sentinel's failover, for their vote.
  mutating func askOthers(isForced: Bool, _ context: inout SentinelContext) {
    let (now, period) = (context.now, context.timing.askPeriod)
    let isPlanned = seeksPlannedVotes(context)
    for s in sentinels.indices {
      if now - sentinels[s].opinion.lastReply > period * 5 {
        sentinels[s].opinion.saysPrimaryIsDown = false
        sentinels[s].opinion.votedLeader = nil
      }
      guard primary.isSubjectivelyDown || isPlanned else { continue }
      let sentinel = sentinels[s]
      guard let link = context.links[sentinel.link], link.isUsable else { continue }
      if !isForced {
        if now - sentinel.opinion.lastReply < period { continue }
        if let latest = sentinel.opinion.lastAsk, now - latest < period { continue }
      }
      // Asks for a vote in the epoch of this failover, not in a later one of another sentinel. Otherwise votes for that
      // epoch would count for this failover.
      var words = [
        "SENTINEL", "is-master-down-by-addr", context.announced(primary.address), "\(primary.address.port)",
        "\(failover?.epoch ?? context.currentEpoch)", isFailoverInProgress ? context.settings.myID : "*",
      ]
      // A Tern sentinel does not vote against a healthy primary, unless it knows that the failover is planned.
      if isPlanned, link.kind == .fencing { words.append("PLANNED") }
      if send(words, to: .sentinel(s), .primaryDown(about: primary.id), &context) { sentinels[s].opinion.lastAsk = now }
    }
  }

  /// Whether to ask for votes although the primary may be up.
  private func seeksPlannedVotes(_ context: SentinelContext) -> Bool {
    guard let failover, failover.phase == .election else { return false }
    return failover.mode != .automatic && failover.mode.needsVotes(fencing: fences)
      || stuckMember(context) != nil
  }

  /// When a sentinel is asked again, or its statement expires.
  func nextAsk(_ ref: InstanceRef, _ context: SentinelContext) -> Int64 {
    guard case .sentinel(let s) = ref else { return .max }
    var next = Earliest()
    let opinion = sentinels[s].opinion
    if opinion.saysPrimaryIsDown || opinion.votedLeader != nil {
      next.after(opinion.lastReply, context.timing.askPeriod * 5)
    }
    if primary.isSubjectivelyDown || seeksPlannedVotes(context), context.links[sentinels[s].link]?.isUsable == true {
      next.at(max(opinion.lastReply, opinion.lastAsk ?? .min), context.timing.askPeriod)
    }
    return next.time
  }

  /// `[down, leader, epoch]`. Anything else is ignored, and the earlier statement expires.
  mutating func takePrimaryDownReply(_ value: RESPValue, _ s: Int, _ context: inout SentinelContext) {
    guard let fields = value.elements, fields.count == 3, case .integer(let down) = fields[0],
      let leader = fields[1].text,
      case .integer(let epoch) = fields[2], epoch >= 0
    else { return }
    sentinels[s].opinion.lastReply = context.now
    sentinels[s].opinion.saysPrimaryIsDown = down == 1
    guard leader != "*", leader.utf8.count <= 64 else { return }
    if sentinels[s].opinion.votedLeaderEpoch != UInt64(epoch) || sentinels[s].opinion.votedLeader != leader {
      context.log(.warning, "\(sentinels[s].name) voted for \(printable(leader.utf8)) \(epoch)")
    }
    sentinels[s].opinion.votedLeader = leader
    sentinels[s].opinion.votedLeaderEpoch = UInt64(epoch)
  }
}

/// ODOWN: enough sentinels consider the primary down.
struct ObjectiveDown: Sendable {
  var isDown = false
  /// When it last went down. Kept after its return.
  var since: Int64?
}
