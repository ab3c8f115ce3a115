import TernWire

// Full syncs: groups of replicas that share a snapshot, and the progress of their transfers.
extension DownstreamMachine {
  /// How long another replica may join a snapshot. Little of it was sent by then.
  static let joinMilliseconds: Int64 = 250

  /// A new replica waits for a full sync.
  mutating func admit(_ id: Int, history: ReplicationHistory, now: Int64) -> [DownstreamAction] {
    guard let index = index(of: id) else { return [] }
    let replica = replicas[index]
    // The length is still being counted, so nothing was sent yet. The replica can use the same snapshot, as the log is
    // kept from its offset on.
    if replica.framing == .length, freeFullSyncs > 0,
      let group = groups.first(where: { $0.framing == .length && $0.filter == replica.filter && !$0.isSized }),
      let offset = group.offset
    {
      return begin(index, group: group, offset: offset, history: history, now: now) + [
        .log(.notice, "Waiting for end of BGSAVE for SYNC")
      ]
    }
    // The part that was already sent to others is still available, and the log is kept from the snapshot's offset on.
    if replica.framing == .endMark, freeFullSyncs > 0,
      let group = groups.first(where: {
        $0.framing == .endMark && $0.filter == replica.filter && now - $0.takenAt <= DownstreamMachine.joinMilliseconds
      }), let offset = group.offset, self.replicas.contains(where: { $0.group == group.number })
    {
      replicas[index].movedAt = now
      return begin(index, group: group, offset: offset, history: history, now: now) + [
        .log(.notice, "Replica \(replica.name) joins the transfer that began \(now - group.takenAt) ms ago")
      ]
    }
    let actions = startSnapshots(now: now)
    guard self.replicas.contains(where: { $0.id == id && $0.phase == .waiting && isUnclaimed($0) }) else {
      return actions
    }
    guard freeFullSyncs > 0 else {
      return actions + [
        .log(
          .notice,
          "The full sync of replica \(replica.name) waits its turn: \(replicas.count { $0.group != nil }) are under "
            + "way, 'tern-repl-full-syncs-max' is \(configuration.concurrentFullSyncsMax).")
      ]
    }
    if groups.count >= max(1, configuration.concurrentSnapshotsMax) {
      return actions + [
        .log(
          .notice,
          replica.framing == .endMark
            ? "Current BGSAVE has socket target. Waiting for next BGSAVE for SYNC"
            : "Can't attach the replica to the current BGSAVE. Waiting for next BGSAVE for SYNC")
      ]
    }
    return actions + [.log(.notice, "Delay next BGSAVE for diskless SYNC")]
  }

  /// Starts a snapshot for every kind of waiting replica whose delay has passed, up to the limit of concurrent ones.
  mutating func startSnapshots(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    var seen: [(SnapshotFraming, SnapshotFilter)] = []
    guard freeFullSyncs > 0 else { return [] }
    for first in replicas where first.phase == .waiting && isUnclaimed(first) {
      guard groups.count < max(1, configuration.concurrentSnapshotsMax), freeFullSyncs > 0 else { break }
      let kind = (first.framing, first.filter)
      guard !seen.contains(where: { $0 == kind }) else { continue }
      seen.append(kind)
      if first.framing == .endMark {
        let waiting = replicas.count { $0.phase == .waiting && $0.framing == kind.0 && $0.filter == kind.1 }
        let isFull = configuration.disklessSyncReplicasMax > 0 && waiting >= configuration.disklessSyncReplicasMax
        guard isFull || now - first.movedAt >= configuration.disklessSyncDelayMilliseconds else { continue }
      }
      groups.append(Group(number: nextGroup, framing: kind.0, filter: kind.1))
      actions.append(
        .log(.notice, "Starting BGSAVE for SYNC with target: \(kind.0 == .endMark ? "replicas sockets" : "disk")"))
      actions.append(.takeSnapshot(group: nextGroup, framing: kind.0, filter: kind.1))
      nextGroup += 1
    }
    return actions
  }

  /// Whether no requested snapshot will include this replica.
  private func isUnclaimed(_ replica: Replica) -> Bool {
    !groups.contains { $0.offset == nil && $0.framing == replica.framing && $0.filter == replica.filter }
  }

  /// The snapshot that `takeSnapshot` asked for holds exactly the log up to `offset`.
  package mutating func snapshotTaken(
    group number: Int, offset: Int64, holdsFieldExpiries: Bool = false, history: ReplicationHistory, now: Int64
  ) -> [DownstreamAction] {
    guard let position = groups.firstIndex(where: { $0.number == number && $0.offset == nil }) else {
      return groups.contains { $0.number == number } ? [] : [.releaseSnapshot(group: number)]
    }
    groups[position].offset = offset
    groups[position].takenAt = now
    groups[position].holdsFieldExpiries = holdsFieldExpiries
    var actions = logAdvanced(to: offset)
    let group = groups[position]
    var free = max(1, freeFullSyncs)
    for index in replicas.indices
    where free > 0 && replicas[index].phase == .waiting && replicas[index].framing == group.framing
      && replicas[index].filter == group.filter
    {
      replicas[index].movedAt = now
      actions += begin(index, group: group, offset: offset, history: history, now: now)
      free -= 1
    }
    if group.framing == .endMark { actions.append(.log(.notice, "Background RDB transfer started")) }
    return actions + releaseUnusedGroups(now: now)
  }

  private mutating func begin(_ index: Int, group: Group, offset: Int64, history: ReplicationHistory, now: Int64)
    -> [DownstreamAction]
  {
    let id = replicas[index].id
    replicas[index].handed = offset
    replicas[index].sent = offset
    replicas[index].isOnTrial =
      group.holdsFieldExpiries && replicas[index].filter.fieldExpiries != .omitted
      && replicas[index].candidate.fieldExpiries == nil
      && !replicas[index].candidate.rdbOnly
    if replicas[index].isOnTrial { replicas[index].fieldExpiryFilter = nil }
    var actions: [DownstreamAction] = []
    if !replicas[index].isPrePSYNC {
      actions.append(.send(id, Array("+FULLRESYNC \(history.replid) \(offset)\r\n".utf8)))
    }
    replicas[index].phase = .preparing(group: group.number)
    return actions + startTransferIfReady(at: index, now: now)
  }

  /// Sends the RDB once all of its writes are released to this replica, and its length is known if that goes first.
  mutating func startTransferIfReady(at index: Int, now: Int64) -> [DownstreamAction] {
    guard case .preparing(let number) = replicas[index].phase, replicas[index].handed <= releasedEnd(at: index),
      let group: Group = groups.first(where: { $0.number == number })
    else { return [] }
    let preamble: [UInt8]
    var trailer: [UInt8] = []
    switch group.framing {
    case .length:
      guard let byteCount: Int64 = group.byteCount else { return [] }
      preamble = Array("$\(byteCount)\r\n".utf8)
    case .endMark:
      // Each replica has its own mark, so that nobody can use it to end another replica's transfer.
      trailer = ReplicationID.random(using: &random).utf8
      preamble = Array("$EOF:".utf8) + trailer + [13, 10]
    }
    replicas[index].phase = .transferring(group: number, framing: group.framing)
    replicas[index].movedAt = now
    return [.transfer(replicas[index].id, group: number, preamble: preamble, trailer: trailer)]
  }

  /// The length of a snapshot with framing `.length` is known.
  package mutating func snapshotSized(group number: Int, bytes: Int64, now: Int64) -> [DownstreamAction] {
    guard let position = groups.firstIndex(where: { $0.number == number && $0.offset != nil && !$0.isSized }) else {
      return []
    }
    groups[position].byteCount = bytes
    var actions: [DownstreamAction] = [.log(.notice, "Background saving terminated with success")]
    for index in replicas.indices where replicas[index].phase == .preparing(group: number) {
      actions += startTransferIfReady(at: index, now: now)
    }
    return actions
  }

  /// The whole RDB has been produced; replicas may still be reading.
  package mutating func snapshotDrained(group number: Int) -> [DownstreamAction] {
    guard let group = groups.first(where: { $0.number == number }) else { return [] }
    for index in replicas.indices where replicas[index].group == number { replicas[index].isEncoded = true }
    guard group.framing == .endMark else { return [] }
    let readers = replicas.count { $0.group == number }
    return [.log(.notice, "Diskless rdb transfer, done reading from pipe, \(readers) replicas still up.")]
  }

  /// No snapshot could be taken, or its RDB could not be produced to the end.
  package mutating func snapshotFailed(group number: Int, reason: String, now: Int64) -> [DownstreamAction] {
    guard let position = groups.firstIndex(where: { $0.number == number }) else { return [] }
    let group = groups.remove(at: position)
    var actions: [DownstreamAction] = [.log(.warning, "SYNC failed. BGSAVE child returned an error: \(reason)")]
    for replica in replicas {
      let isAffected =
        group.offset == nil
        ? replica.phase == .waiting && replica.framing == group.framing && replica.filter == group.filter
        : replica.group == number
      guard isAffected else { continue }
      // Once RDB bytes are on the wire, an error line would be taken for some of them.
      if case .transferring = replica.phase {
      } else {
        actions.append(.send(replica.id, Self.error("BGSAVE failed, replication can't continue")))
      }
      actions += drop(replica.id, now: now)
    }
    actions.append(.releaseSnapshot(group: number))
    return actions + startSnapshots(now: now)
  }

  /// Bytes of the RDB went out to this replica: it is slow at most, not stuck.
  package mutating func transferMoved(_ id: Int, now: Int64) {
    guard let index = index(of: id), case .transferring = replicas[index].phase else { return }
    replicas[index].movedAt = now
    replicas[index].piecesSent += 1
  }

  /// Preamble, RDB and trailer are written to this replica's socket.
  package mutating func transferCompleted(_ id: Int, now: Int64) -> [DownstreamAction] {
    guard let index = index(of: id), case .transferring(_, let framing) = replicas[index].phase else { return [] }
    var actions: [DownstreamAction] = []
    let name = replicas[index].name
    replicas[index].acknowledgedAt = now
    replicas[index].movedAt = now
    if framing == .endMark {
      actions.append(
        .log(
          .notice,
          """
          Streamed RDB transfer with replica \(name) succeeded (socket). Waiting for REPLCONF ACK from slave to \
          enable streaming
          """
        ))
    }
    if replicas[index].candidate.rdbOnly {
      replicas[index].phase = .transmitted
      actions.append(
        .log(.notice, "RDB transfer completed, rdb only replica (\(name)) should be disconnected asap"))
      return actions + releaseUnusedGroups(now: now)
    }
    replicas[index].phase = .online(streams: framing == .length)
    actions.append(.log(.notice, "Synchronization with replica \(name) succeeded"))
    if framing == .length, replicas[index].handed < logEnd { actions.append(.logAvailable(id)) }
    return actions + releaseUnusedGroups(now: now)
  }

  mutating func releaseUnusedGroups(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    groups.removeAll { group in
      guard group.offset != nil, !replicas.contains(where: { $0.group == group.number }) else { return false }
      actions.append(.releaseSnapshot(group: group.number))
      return true
    }
    return actions + startSnapshots(now: now)
  }
}

extension DownstreamMachine.Replica {
  /// For how long it has taken no piece of its snapshot; 0 outside of a transfer.
  package func transferSilence(now: Int64) -> Int64 { if case .transferring = phase { now - movedAt } else { 0 } }
}
