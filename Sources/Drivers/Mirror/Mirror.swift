internal import TernEngine
internal import TernNode
internal import TernSharding

/// Copies the data of this node to another server or a cluster, and keeps the copy up to date. `MirrorLedger` has the rules.
///
/// It has an event loop of its own, so that clients do not wait while values are encoded. Everything here runs on that thread, and takes the
/// node's lock only to read the log, to take a snapshot and to look up keys.
final class Mirror: @unchecked Sendable {
  /// In the target: the place in the log from which a mirror that begins anew can continue.
  static let placeKey = Array("__tern:mirror".utf8)
  /// A program may ask for any time. This is 35 years, and can be counted in nanoseconds.
  static let millisecondsMax: Int64 = 1 << 40
  private static let tickMilliseconds: Int64 = 20
  /// After this time, replies are read and timers run.
  private static let turnNanoseconds: Int64 = 5_000_000

  let host: NodeHost
  let reactor: Reactor
  let pool: ServerPool
  var status = MirrorStatus()
  var ledger = MirrorLedger()
  var copier = KeyCopier()

  // The log.
  var feed: Int?
  var cursor: Int64 = 0
  var replid = ""
  var reader: EffectReader?
  /// After a restart: from here on it is certain what the target has.
  var certainFrom: Int64 = 0

  // Copies.
  var walk: MirrorWalk?
  var copies: MirrorCopies?
  /// The target may have keys that were removed here. The debt stays open until this has been checked.
  var sweepDebt: Int?
  var sweeps = 0
  /// The target has lost keys, and it is not known which.
  var owesPass: Bool = false
  var hasSweepFailed = false
  /// Keys of slots on their way, with the servers that take them.
  var asked: [MirrorKey: ServerAddress] = [:]
  /// Keys that the target refuses, with the debts that stay open for them.
  var refused: [MirrorKey: Int] = [:]
  var refusedUntil: Int64 = 0
  var functionsVersion = 0

  // Servers.
  var lines: [ServerAddress: MirrorLine] = [:]
  /// Slots that have moved, until their former server has answered everything.
  var moved: [Int: (line: MirrorLine, batch: Int)] = [:]
  /// By server, to notice one that has lost its data in a restart.
  var runIDs: [ServerAddress: String] = [:]
  /// The number of keys that each server had evicted when a copy of all keys began.
  var evictions: [ServerAddress: Int] = [:]
  /// Servers whose connections have ended, with the ids of these connections. Nothing is sent to them until the owners of their slots are known.
  var lost: [ServerAddress: Int64] = [:]
  var isRecovering = false
  var isRefreshScheduled = false

  var handover: MirrorHandover?
  /// After a switch.
  var returnPath: ReturnPath?
  private var isPumpScheduled = false
  private var isOver = false
  /// When to try again to begin.
  var nextAttempt: Int64 = 0
  private var nextPlace: Int64 = 0
  /// As the target has it.
  var storedPlace: String?
  /// The place stored in the target is outdated.
  var hasOutdatedPlace = false
  private var nextConfirmation: Int64 = 0
  private var began: Int64 = 0
  private var notedAt: Int64 = 0
  private var loggedProblem: String?
  private var nextLog: Int64 = 0
  /// Everything in the log was read.
  var isAtEnd = false

  init(_ host: NodeHost, _ targets: [ServerAddress], _ access: ServerAccess) {
    self.host = host
    reactor = Reactor(clock: host.clock)
    pool = ServerPool(reactor, targets, access)
    status.target = targets.map(\.description).joined(separator: " ")
  }

  func start() {
    publish()
    reactor.execute { self.tick() }
  }

  /// Blocks.
  func stop() {
    reactor.executeAndWait { [self] in
      isOver = true
      handover?.finish(.failure(ServerFailure(description: "the mirror was stopped")))
      closeReturnPath()
      reset()
      pool.close("the mirror was stopped")
    }
    reactor.stop()
    host.withCore {
      $0.mirror = nil
      $0.resumeWrites(now: host.clock.wallMilliseconds())
    }
  }

  var now: Int64 { host.clock.monotonicNanoseconds() }
  var isRunning: Bool { feed != nil && !isOver }

  // MARK: time

  private func tick() {
    guard !isOver else { return }
    reactor.schedule(inMilliseconds: Self.tickMilliseconds) { self.tick() }
    let now = self.now
    let (leads, hasSwitched) = host.withCore { ($0.leaderPlace == .here && $0.loading == nil, $0.engine.relocation != nil) }
    if !leads {
      if isRunning { reset() }
      closeReturnPath()
      status.phase = .idle
      status.problem = nil
    } else if let returnPath {
      returnPath.tick(now)
      forgetProblem(now)
    } else if hasSwitched {
      // Before a restart, or while another node has led.
      if isRunning { reset() }
      status.phase = .switched
      returnPath = ReturnPath(self)
    } else if isRunning {
      // Each question holds the server's next commands up a little.
      if now >= nextConfirmation || handover != nil {
        nextConfirmation = now + 200_000_000
        for line in lines.values { line.confirm(isUrgent: handover != nil) }
      }
      if owesPass, handover == nil {
        owesPass = false
        beginAgain("the target has lost keys")
      }
      forgetProblem(now)
      spreadFunctions()
      if now >= nextPlace { keepPlace(now) }
      if now >= refusedUntil { retryRefused(now) }
      if sweepDebt != nil, walk == nil, sweeps == 0, lost.isEmpty { sweep() }
      advanceHandover()
      schedulePump()
    } else if now >= nextAttempt {
      nextAttempt = .max
      status.phase = status.phase == .refused ? .refused : .connecting
      connect()
    }
    publish()
  }

  /// Notes up to where nothing is owed.
  private func keepPlace(_ now: Int64) {
    nextPlace = now + 1_000_000_000
    // A switch leaves its own mark there.
    guard handover == nil else { return }
    if hasOutdatedPlace {
      line(for: HashSlot.of(Self.placeKey))?.ask([Array("SET".utf8), Self.placeKey, Array("0".utf8)], in: 0) { [self] in
        if $0?.text == "OK" { hasOutdatedPlace = false }
      }
      return
    }
    guard let reader, reader.bufferedByteCount == 0 else { return }
    ledger.close(at: .init(offset: reader.boundary, database: reader.database))
    guard let place = ledger.settledPlace(), let line = line(for: HashSlot.of(Self.placeKey)) else { return }
    let text = "1 \(replid) \(place.offset) \(place.database)"
    guard text != storedPlace else { return }
    line.ask([Array("SET".utf8), Self.placeKey, Array(text.utf8)], in: 0) { [self] in if $0?.text == "OK" { storedPlace = text } }
  }

  /// Something is wrong, but the mirror continues.
  func note(_ problem: String) {
    status.problem = problem
    notedAt = now
  }

  private func forgetProblem(_ now: Int64) {
    if lost.isEmpty, refused.isEmpty, now - notedAt > 3_000_000_000 { status.problem = nil }
  }

  private func retryRefused(_ now: Int64) {
    refusedUntil = now + 5_000_000_000
    for (key, generation) in refused { ledger.fail([key], generation) }
    refused = [:]
    for line in lines.values where line.functionsProblem != nil { line.functionsVersion = -1 }
  }

  /// For INFO.
  func publish() {
    let now = self.now
    if status.phase == .copying {
      if began == 0 { began = now }
      let copied = Double(max(1, status.keysCopied))
      status.secondsLeft = Int(Double(now - began) / 1e9 / copied * Double(max(0, status.keysTotal - status.keysCopied)))
    } else {
      began = 0
      status.secondsLeft = nil
    }
    if returnPath == nil { status.keysWaiting = ledger.uncertainCount + (copies?.items.count ?? 0) }
    status.commandsOpen = ledger.openCount
    status.keysRefused = refused.count
    status.commandsSent = lines.values.reduce(finishedCommands) { $0 + $1.commandsSent }
    status.readOffset = isRunning ? cursor : nil
    let shown = status
    host.withCore { $0.mirror = shown }
    // Problems that take turns must not fill the log.
    if let problem = status.problem, problem != loggedProblem, now >= nextLog {
      host.log(.warning, "Mirror to \(status.target): \(problem)")
      loggedProblem = problem
      nextLog = now + 5_000_000_000
    }
  }

  /// Of lines that have ended.
  var finishedCommands = 0

  // MARK: work

  func schedulePump() {
    guard !isPumpScheduled, !isOver else { return }
    isPumpScheduled = true
    reactor.execute { self.pump() }
  }

  private func pump() {
    isPumpScheduled = false
    guard isRunning else { return }
    let end = now + Self.turnNanoseconds
    var isBusy = true
    repeat { isBusy = step() } while isBusy && isRunning && now < end
    for line in lines.values { line.flush() }
    if handover != nil { advanceHandover() }
    guard isRunning, let feed else { return }
    if isBusy { return schedulePump() }
    // Otherwise a reply or the next tick continues.
    guard isAtEnd else { return }
    host.withCore { $0.awaitFeed(feed) { [weak self] in self?.logHasGrown() } }
  }

  /// On any thread, under the node's lock.
  private func logHasGrown() { reactor.execute { self.schedulePump() } }

  /// Returns whether there may be more to do at once.
  private func step() -> Bool {
    takeCopies()
    let hasRead = readLog()
    let hasCopied = copyItems()
    return hasRead || hasCopied
  }

  /// Everything begins anew: with `connect`, or with a new pass.
  func reset() {
    endReading()
    let open = lines.values.map(\.address)
    lines = [:]
    for address in open { pool.link(to: address).close("the mirror begins anew") }
    ledger = MirrorLedger()
    asked = [:]
    refused = [:]
    moved = [:]
    lost = [:]
    sweepDebt = nil
    sweeps = 0
    nextAttempt = 0
    if let handover {
      self.handover = nil
      handover.finish(.failure(ServerFailure(description: status.problem ?? "the mirror has begun anew")))
      host.withCore { $0.resumeWrites(now: host.clock.wallMilliseconds()) }
    }
  }

  /// Releases what it holds in the node.
  func endReading() {
    let snapshots = [walk?.snapshot, copies?.snapshot].compactMap { $0 }
    let feed = self.feed
    if copies != nil { for (key, generation) in ledger.send() { ledger.fail([key], generation) } }
    self.feed = nil
    walk = nil
    copies = nil
    reader = nil
    host.withCore { core in
      for snapshot in snapshots { core.engine.release(snapshot) }
      if let feed { core.closeFeed(feed) }
    }
  }

  /// The target cannot take the data as they are. It is asked again from time to time.
  func refuse(_ reason: String) {
    status.problem = reason
    reset()
    status.phase = .refused
    nextAttempt = now + 5_000_000_000
  }

  func tryLater(_ reason: String) {
    status.problem = reason
    nextAttempt = now + 500_000_000
  }
}
