internal import TernEngine
internal import TernNode
internal import TernSharding

/// The position up to which the mirror has read the node's log.
struct LogCursor {
  let feed: Int
  var offset: Int64
  var replid: String
  var reader: EffectReader
  /// An earlier mirror may or may not have sent the effects before this offset.
  let certainFrom: Int64

  var generation: MirrorLedger.Generation {
    MirrorLedger.Generation(offset: reader.boundary, database: reader.database)
  }

  /// Opens a feed after `position`, or at the end of the log. Returns nil if the log does not reach back.
  init?(_ core: NodeCore, from position: LogPosition?, now: Int64) {
    guard let (feed, start) = core.openFeed(from: position, now: now) else { return nil }
    self.feed = feed
    offset = start.offset
    replid = start.replid
    reader = EffectReader(core.engine.table, from: start.offset, database: start.database)
    certainFrom = core.engine.log.endOffset
  }
}

/// Keeps the target equal to the node: copies all keys, reads the log, and forwards its effects. `MirrorLedger` has the
/// rules.
final class Forwarder: @unchecked Sendable {
  /// The time after which `pump` returns, so that replies are read and timers run.
  private static let pumpNanosecondsMax: Int64 = 5_000_000

  let context: MirrorContext
  let ledger: MirrorLedger = MirrorLedger()
  let servers: TargetServers
  let sender: KeySender
  let sweep: Sweep
  let checkpoint: Checkpoint
  /// Called with nil after each run of `pump`, and with a reason if the target cannot hold what was written.
  private let report: (_ refusal: String?) -> Void
  /// Nil after `close`.
  private(set) var log: LogCursor?
  /// From the first attempt at a switch on.
  private(set) var audit: Audit?
  private var isPumpScheduled: Bool = false
  /// Everything in the log was read.
  private var isAtEnd: Bool = false

  init(_ context: MirrorContext, _ target: MirrorStart.Target, _ report: @escaping (_ refusal: String?) -> Void) {
    self.context = context
    self.report = report
    servers = TargetServers(context, ledger, runIDs: target.runIDs, isEmpty: target.checkpoint == nil)
    sender = KeySender(context, ledger, servers, avoidsRestore: !target.takesPayloads)
    sweep = Sweep(context, ledger, servers)
    checkpoint = Checkpoint(ledger, servers, stored: target.checkpoint)
    servers.onProgress = { [weak self] in self?.schedulePump() }
    ledger.isOfNode = { key in
      switch context.targetKeys.role(of: key) {
      case .plain, .source: true
      case .record(let record): !record.placement.isSpread
      case .claim, .index, .note, .ignored: false
      }
    }
  }

  /// Begins an audit, or keeps the present one for another minute.
  func continueAudit() -> Audit {
    let audit: Audit = audit ?? Audit(context, ledger) { [weak self] in self?.schedulePump() }
    self.audit = audit
    audit.keptUntil = context.now + 60_000_000_000
    return audit
  }

  /// The audit's path outlives this forwarder.
  func releaseAudit() { audit = nil }

  /// Continues where an earlier mirror was, of this process or of another member that has led.
  func resume(_ cursor: LogCursor) {
    context.log(.notice, "continues at offset \(cursor.offset).")
    ledger.begin(cursor.generation)
    follow(cursor, phase: .following, keys: 0)
  }

  /// Copies everything, beginning with a snapshot.
  ///
  /// - Parameter sweeps: the target may have keys that are no longer here
  func copyAll(sweeps: Bool) {
    endReading()
    if sweeps { sweep.request() }
    let opened: (LogCursor, Snapshot)? = context.withCore { core in
      LogCursor(core, from: nil, now: context.wallMilliseconds).map { ($0, core.engine.takeSnapshot()) }
    }
    guard let (cursor, snapshot) = opened else { return report("the log cannot be read") }
    sender.begin(snapshot, at: cursor)
    context.log(.notice, "copies \(snapshot.keyCount) keys.")
    follow(cursor, phase: .copying, keys: snapshot.keyCount)
  }

  private func follow(_ cursor: LogCursor, phase: MirrorStatus.Phase, keys: Int) {
    log = cursor
    (context.status.phase, context.status.keysCopied, context.status.keysTotal) = (phase, 0, keys)
    schedulePump()
  }

  /// Copies all keys again, then removes those from the target that do not exist here.
  private func copyAgain(_ reason: String) {
    context.log(.notice, "begins anew, as \(reason).")
    checkpoint.stored = nil
    // The part of the log that is skipped may have changed them.
    servers.functionsChanged()
    copyAll(sweeps: true)
  }

  func close() {
    endReading()
    servers.close()
    context.status.readOffset = nil
    (context.status.keysWaiting, context.status.keysRefused, context.status.commandsOpen) = (0, 0, 0)
  }

  /// Releases the feed and the snapshots.
  private func endReading() {
    sender.cancel()
    audit.take()?.path.close()
    if let feed = log.take()?.feed { context.withCore { $0.closeFeed(feed) } }
  }

  func tick(isSwitching: Bool) {
    guard log != nil else { return }
    if context.reviewCollections() { servers.dataLoss = "the declarations of the collections have changed" }
    if context.status.phase != .switching, let reason = servers.dataLoss.take() { copyAgain(reason) }
    servers.tick(isUrgent: isSwitching)
    // A switch leaves its own mark there.
    if !isSwitching, let log { checkpoint.tick(context, log) }
    if !isSwitching, let audit, context.now >= audit.keptUntil { self.audit.take()?.path.close() }
    audit?.path.tick()
    if !ledger.isCopying { sweep.startIfPending() }
    schedulePump()
    if servers.areConnected, ledger.refusedCount == 0 { context.forgetOldProblem() }
    context.status.readOffset = log?.offset
    context.status.keysWaiting = ledger.uncertainCount + ledger.takenCount
    (context.status.keysRefused, context.status.commandsOpen) = (ledger.refusedCount, ledger.openCount)
  }

  // MARK: pumping

  func schedulePump() {
    guard !isPumpScheduled, log != nil else { return }
    isPumpScheduled = true
    context.environment.soon { self.pump() }
  }

  private func pump() {
    isPumpScheduled = false
    let end: Int64 = context.now + Self.pumpNanosecondsMax
    var isBusy: Bool = true
    while isBusy, log != nil {
      sender.takeCopies()
      let hasRead: Bool = readLog()
      isBusy = sender.sendSnapshotPart() || hasRead
      if context.now >= end { break }
    }
    servers.flush()
    if log != nil { report(nil) }
    if isBusy { return schedulePump() }
    // Otherwise a reply or the next tick continues.
    guard isAtEnd, let feed = log?.feed else { return }
    context.withCore { [environment = context.environment] in
      $0.awaitFeed(feed) { [weak self] in environment.soon { [weak self] in self?.schedulePump() } }
    }
  }

  // MARK: the log

  /// Returns whether there may be more to do at once.
  private func readLog() -> Bool {
    guard let feed = log?.feed, let offset = log?.offset else { return false }
    let hasRoom: Bool = servers.haveRoom
    // Without room the log stays unread, and a wait for it would end at once.
    isAtEnd = false
    var limit: Int = max(context.limits.chunkBytes, log?.reader.bufferedByteCount ?? 0)
    if let end = sender.copiesEnd {
      // Reads exactly to the position at which the copies were taken.
      limit = min(limit, Int(end - offset))
      guard limit > 0 else {
        sender.sendCopies()
        return true
      }
    } else if !hasRoom {
      // The log holds the changes for a while. With a greater lag, several changes of a key are merged into one.
      guard context.withCore({ $0.engine.log.endOffset - offset > $0.program.feeds.retainedBytes / 2 }) else {
        return false
      }
    }
    ledger.isLate = !hasRoom
    // A feed goes on after a cut. The successor's mirror sends that log, and this one only ends at the next tick.
    switch context.withCore({ $0.leaderAddress == .here ? $0.readFeed(feed, limit: limit) : nil }) {
    case nil: return false
    case .bytes(let bytes, _, let replid): take(bytes, replid: replid)
    case .nothing: isAtEnd = true
    case .disk(let offset, let limit):
      guard let bytes = context.environment.readLogFile(from: offset, limit: limit) else { fallthrough }
      guard !bytes.isEmpty,
        let replid = context.withCore({ $0.feedTookFromDisk(feed, from: offset, count: bytes.count) })
      else {
        return false
      }
      take(bytes, replid: replid)
    case .tooOld: copyAgain("the log does not reach back to what was sent last")
    }
    return !isAtEnd
  }

  private func take(_ bytes: [UInt8], replid: String) {
    if let log { ledger.isCertain = log.offset >= max(log.certainFrom, sweep.certainFrom) }
    log?.offset += Int64(bytes.count)
    log?.replid = replid
    log?.reader.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while let effect = try log?.reader.next() { take(effect) }
    } catch {
      return copyAgain("the log cannot be read: \(error)")
    }
  }

  private func take(_ effect: LoggedEffect) {
    if effect.changesFunctions || effect.changesDefinitions { return servers.functionsChanged() }
    if effect.isWhole {
      return copyAgain("\(String(decoding: effect.words[0], as: UTF8.self)) has changed whole databases")
    }
    guard let first = effect.keys.first, first.name != NodeCore.relocationKey,
      !first.name.starts(with: OwnKey.receiptPrefix)
    else { return }
    if effect.changed.contains(where: { $0.database != 0 }), context.isRedisCluster {
      return report("database \(effect.database) was written to, and a cluster has only database 0")
    }
    for key in effect.changed { audit?.noteWrite(of: key) }
    // Records are always copied, as their index entries need the whole value.
    let arePlain: Bool = effect.keys.allSatisfy {
      if case .plain = context.targetKeys.role(of: $0) { true } else { false }
    }
    let pipeline: Pipeline? = arePlain ? servers.readyPipeline(for: first.slot) : nil
    let forwarded: ForwardedEffect? = ForwardedEffect(effect) { key in
      context.withCore { key.entry(in: $0)?.expiry != nil }
    }
    guard ledger.takesEffect(effect, isReady: pipeline != nil && forwarded != nil), let pipeline, let forwarded else {
      return
    }
    var commands: KeyCopier.Commands = KeyCopier.Commands()
    commands.add(forwarded.words)
    let write: PendingWrite = PendingWrite(
      keys: effect.changed, generation: ledger.generation, isCopy: false, check: forwarded.check)
    pipeline.add(commands, write, database: effect.database)
  }
}
