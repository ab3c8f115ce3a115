import TernWire

// Timers: keepalives, replicas that are too slow or silent, waiting full syncs, and the end of an unused backlog.
extension DownstreamMachine {
  /// Call a few times a second, and at `nextDeadline`.
  package mutating func tick(now: Int64) -> [DownstreamAction] {
    // A drop can begin another replica's transfer, which an empty line must not follow.
    var actions: [DownstreamAction] = pingWaitingMembers(now: now)
    actions += dropSilent(now: now) + dropTooFarBehind(now: now)
    actions += keepAlive(now: now)
    actions += startSnapshots(now: now)
    if let alone = aloneSince, backlogIsActive, source == .none, configuration.backlogTTLMilliseconds > 0,
      now - alone > configuration.backlogTTLMilliseconds
    {
      backlogIsActive = false
      aloneSince = nil
      actions.append(
        .log(
          .notice,
          """
          Replication backlog freed after \(configuration.backlogTTLMilliseconds / 1000) seconds without connected \
          replicas.
          """
        ))
      actions.append(.releaseBacklog)
    }
    return actions
  }

  /// When `tick` has something to do next, as far as can be known; nil without replicas and backlog.
  package var nextDeadline: Int64? {
    var deadline: Int64?
    func note(_ time: Int64) { deadline = min(deadline ?? time, time) }
    if !replicas.isEmpty, let pingedAt { note(pingedAt + configuration.pingPeriodMilliseconds) }
    if let aloneSince, backlogIsActive, source == .none, configuration.backlogTTLMilliseconds > 0 {
      note(aloneSince + configuration.backlogTTLMilliseconds + 1)
    }
    for replica in replicas {
      if let since = replica.overSoftLimitSince { note(since + configuration.lagSoftSeconds * 1000) }
      switch replica.phase {
      case .waiting where groups.count < max(1, configuration.concurrentSnapshotsMax) && freeFullSyncs > 0:
        note(replica.movedAt + configuration.disklessSyncDelayMilliseconds)
      case .transferring: note(replica.movedAt + configuration.timeoutMilliseconds + 1)
      case .online, .transmitted: note(replica.acknowledgedAt + configuration.timeoutMilliseconds + 1)
      case .waiting, .preparing: break
      }
    }
    return deadline
  }

  private mutating func keepAlive(now: Int64) -> [DownstreamAction] {
    guard !replicas.isEmpty else {
      pingedAt = nil
      return []
    }
    guard let last = pingedAt else {
      pingedAt = now
      return []
    }
    guard now - last >= configuration.pingPeriodMilliseconds else { return [] }
    pingedAt = now
    // In the log, so that every replica counts the same bytes; a replica's replicas get the pings of its primary.
    var actions: [DownstreamAction] =
      source == .none && replicas.contains(where: \.needsPings) ? [.append(Self.ping)] : []
    for replica in replicas where replica.awaitsSnapshot { actions.append(.send(replica.id, [10])) }
    return actions
  }

  private mutating func dropSilent(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    for replica in replicas {
      switch replica.phase {
      case .online, .transmitted:
        guard !replica.isPrePSYNC, now - replica.acknowledgedAt > configuration.timeoutMilliseconds else { continue }
        actions.append(.log(.warning, "Disconnecting timedout replica (streaming sync): \(replica.name)"))
      case .transferring:
        guard now - replica.movedAt > configuration.timeoutMilliseconds else { continue }
        actions.append(.log(.warning, "Disconnecting timedout replica (full sync): \(replica.name)"))
      case .waiting, .preparing:
        continue
      }
      actions += drop(replica.id, now: now)
    }
    return actions
  }

  /// Whether the files keep the log from this position on, even if no replica needs it.
  func isKeptInFiles(from position: Int64) -> Bool {
    guard let onDisk, onDisk.start <= position else { return false }
    return onDisk.listedStart - position <= configuration.diskBacklogBytes
  }

  /// It lags so far that it is served from files, which exist anyway.
  private func costsNothing(_ replica: Replica) -> Bool {
    guard isKeptInFiles(from: replica.sent) else { return false }
    return logEnd - replica.sent > max(configuration.backlogBytes, configuration.memoryLagBytesMax)
  }

  /// `client-output-buffer-limit replica`. A hard limit below the backlog's size would be useless: those bytes are kept
  /// anyway.
  private mutating func dropTooFarBehind(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    let hard =
      configuration.lagHardBytesMax > 0 ? max(configuration.lagHardBytesMax, configuration.backlogBytes) : Int64.max
    let soft = configuration.lagSoftBytesMax > 0 ? configuration.lagSoftBytesMax : Int64.max
    for index in replicas.indices where replicas[index].holdsLog {
      if costsNothing(replicas[index]) || logEnd - replicas[index].sent <= soft {
        replicas[index].overSoftLimitSince = nil
      } else if replicas[index].overSoftLimitSince == nil {
        replicas[index].overSoftLimitSince = now
      }
    }
    for replica in replicas where replica.holdsLog && !costsNothing(replica) {
      let behind = logEnd - replica.sent
      let cause: String
      if behind > hard {
        cause = "more than the hard limit of \(hard); a hard limit above \(behind)"
      } else if let since = replica.overSoftLimitSince, now - since >= configuration.lagSoftSeconds * 1000 {
        cause =
          """
          more than the soft limit of \(soft) for \((now - since) / 1000) seconds; a soft limit above \(behind), \
          or more seconds,
          """
      } else {
        continue
      }
      lagDrops += 1
      actions.append(
        .log(
          .warning,
          "Client \(replica.name) scheduled to be closed ASAP for overcoming of output buffer limits. "
            + "The replica is \(behind) bytes behind (sent up to offset \(replica.sent) of \(logEnd)), "
            + "\(cause) in 'client-output-buffer-limit replica' would have kept it"
            + (onDisk == nil ? ", as would 'appendonly yes', whose files could serve it." : ".")
        ))
      actions += drop(replica.id, now: now)
    }
    return actions
  }
}
