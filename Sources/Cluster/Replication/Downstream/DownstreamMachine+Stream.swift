import TernQuorum
import TernWire

// The live stream: cursors in the log, acknowledgements, and what counts them.
extension DownstreamMachine {
  /// The log has grown to `end`.
  package mutating func logAdvanced(to end: Int64) -> [DownstreamAction] {
    guard end > logEnd else { return [] }
    let before = logEnd
    logEnd = end
    var actions: [DownstreamAction] = []
    // By index: this runs once for each batch of commands, and a copy of an element would count references of all that
    // it holds.
    for index in replicas.indices where replicas[index].handed == before && replicas[index].streams {
      if releasedEnd(at: index) > before { actions.append(.logAvailable(replicas[index].id)) }
    }
    return actions
  }

  /// A full sync replaced the data: the log now ends at `end`, wherever it ended before. Replicas of ours must be
  /// dropped first (`disconnectAll`): their cursors mean nothing in another history.
  package mutating func logReset(to end: Int64) { logEnd = end }

  /// The next part of the log to write to this replica; nil when it has everything, or may not have anything yet.
  package mutating func takeRange(for id: Int, bytesMax: Int) -> Range<Int64>? {
    guard let index = index(of: id), replicas[index].streams else { return nil }
    let start = replicas[index].handed
    let end = min(streamEnd(at: index), start + Int64(bytesMax))
    guard start < end else { return nil }
    replicas[index].handed = end
    checkCursors(at: index)
    return start..<end
  }

  /// The next position to give to this replica, wherever it is read from; nil when it has everything, or may not have
  /// anything yet.
  package func nextPosition(for id: Int) -> Int64? {
    guard let index = index(of: id), replicas[index].streams else { return nil }
    return replicas[index].handed < streamEnd(at: index) ? replicas[index].handed : nil
  }

  /// The log from `start` up to `end` was read from a file for this replica. False when it may no longer be sent: the
  /// replica is gone, or its cursor is elsewhere.
  package mutating func tookFromDisk(_ id: Int, _ range: Range<Int64>) -> Bool {
    guard let index = index(of: id), replicas[index].streams else { return false }
    guard replicas[index].handed == range.lowerBound, range.upperBound <= streamEnd(at: index) else { return false }
    replicas[index].handed = range.upperBound
    return true
  }

  /// `raw` bytes of the log left for this replica as `wire` bytes.
  package mutating func compressed(_ id: Int, raw: Int, wire: Int, bypassed: Int) {
    compression.rawBytes += Int64(raw)
    compression.wireBytes += Int64(wire)
    compression.bypassedBytes += Int64(bypassed)
    guard let index = index(of: id) else { return }
    replicas[index].compression.rawBytes += Int64(raw)
    replicas[index].compression.wireBytes += Int64(wire)
    replicas[index].compression.bypassedBytes += Int64(bypassed)
  }

  /// `repl-compression` was changed. Links for which this makes a difference are closed; the replicas reconnect with a
  /// partial resync.
  package mutating func renegotiateCompression(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    for replica in replicas where replica.isOnline {
      let wanted = configuration.compressesLinks && replica.candidate.understandsLZ4 && !replica.isPrePSYNC
      guard wanted != replica.isCompressed else { continue }
      actions.append(
        .log(.notice, "'repl-compression' was changed: the connection to replica \(replica.name) is restarted."))
      actions += drop(replica.id, now: now)
    }
    return actions
  }

  /// The socket has taken the log up to `position`.
  package mutating func sent(_ id: Int, upTo position: Int64) {
    guard let index = index(of: id) else { return }
    replicas[index].sent = min(max(replicas[index].sent, position), replicas[index].handed)
    checkCursors(at: index)
  }

  /// An acknowledgement may arrive before the driver has reported `sent`, so both are bounded by `handed`.
  private func checkCursors(at index: Int) {
    invariant(replicas[index].acknowledged <= replicas[index].handed, "a replica acknowledges only what it was given")
    invariant(replicas[index].sent <= replicas[index].handed, "only what was given to the driver is sent")
    invariant(replicas[index].handed <= logEnd, "a replica's cursor is within the log")
  }

  /// `REPLCONF ACK offset`.
  mutating func acknowledge(_ id: Int, _ offset: Int64, now: Int64) -> [DownstreamAction] {
    guard let index = index(of: id) else { return [] }
    replicas[index].acknowledgedAt = now
    if replicas[index].isOnTrial { notePassedTrial(at: index) }
    // A replica cannot have applied what it was not sent. Such an offset must not satisfy WAIT or a quorum.
    if offset <= replicas[index].handed { replicas[index].acknowledged = max(replicas[index].acknowledged, offset) }
    checkCursors(at: index)
    guard replicas[index].phase == .online(streams: false) else { return [] }
    replicas[index].phase = .online(streams: true)
    return replicas[index].handed < logEnd ? [.logAvailable(id)] : []
  }

  /// The offset after FACK. It can decrease when a replica has started a new file.
  mutating func noteSynced(_ id: Int, _ offset: Int64?) {
    guard let index = index(of: id), let offset, offset <= replicas[index].handed else { return }
    replicas[index].synced = offset
  }

  /// An empty line from a replica: it is loading, and alive.
  package mutating func newline(_ id: Int, now: Int64) {
    guard let index = index(of: id) else { return }
    replicas[index].acknowledgedAt = now
  }

  /// For WAIT: replicas that have applied the log up to `offset`.
  package func replicasAcknowledged(_ offset: Int64) -> Int {
    replicas.count { $0.isOnline && $0.acknowledged >= offset }
  }

  /// For WAITAOF: replicas that have the log up to `offset` on disk.
  package func replicasSynced(_ offset: Int64) -> Int {
    replicas.count { $0.isOnline && $0.synced >= offset }
  }

  /// WAIT needs more acknowledgements and requests them through the log, so that the request arrives after the writes
  /// in question.
  package func requestAcknowledgements() -> [DownstreamAction] {
    guard source == .none, !replicas.isEmpty else { return [] }
    return [.append(Self.getAck)]
  }

  /// Replicas that count for `min-replicas-to-write`; nil when the setting is off.
  package func goodReplicas(now: Int64) -> Int? {
    guard configuration.minReplicasToWrite > 0, configuration.minReplicasMaxLagSeconds > 0 else { return nil }
    return replicas.count { $0.isOnline && (now - $0.acknowledgedAt) / 1000 <= configuration.minReplicasMaxLagSeconds }
  }

  /// False when writes must be refused with NOREPLICAS.
  package func mayWrite(now: Int64) -> Bool {
    guard source == .none, let good = goodReplicas(now: now) else { return true }
    return good >= configuration.minReplicasToWrite
  }

  /// The connection is gone (also for one that never became a replica).
  package mutating func disconnected(_ id: Int, now: Int64) -> [DownstreamAction] {
    candidates[id] = nil
    guard let replica = replica(id) else { return [] }
    return [.log(.notice, "Connection with replica \(replica.name) lost.")] + noteFailedLoad(replica, now: now)
      + forget(id, now: now)
      + startSnapshots(now: now)
  }

  /// Closes all links to replicas, so that they come back and learn the new id or the new data. Needed when this node
  /// was promoted, when `+CONTINUE` changed the id, and when a full sync replaced the data.
  package mutating func disconnectAll(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    for replica in replicas { actions += drop(replica.id, now: now) }
    return actions
  }

  package mutating func drop(_ id: Int, now: Int64) -> [DownstreamAction] {
    guard let replica = replica(id) else { return [] }
    return [.log(.notice, "Connection with replica \(replica.name) lost."), .close(id)] + forget(id, now: now)
  }

  private mutating func forget(_ id: Int, now: Int64) -> [DownstreamAction] {
    guard let index = index(of: id) else { return [] }
    let group = replicas[index].group
    replicas.remove(at: index)
    if replicas.isEmpty { aloneSince = now }
    guard let group, !replicas.contains(where: { $0.group == group }),
      let position = groups.firstIndex(where: { $0.number == group })
    else { return [] }
    let framing = groups.remove(at: position).framing
    return
      (framing == .endMark ? [.log(.notice, "Diskless rdb transfer, last replica dropped, killing fork child.")] : [])
      + [
        .releaseSnapshot(group: group)
      ]
  }

  static let getAck = Array("*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n".utf8)
  static let ping = Array("*1\r\n$4\r\nPING\r\n".utf8)
  /// The growth of an idle log at each `repl-ping-replica-period`.
  package static let keepaliveBytes = Int64(ping.count)
}
