package import TernEngine
internal import TernFormats
package import TernNode
package import TernQuorum
internal import TernReplication

/// A data node: the real `NodeCore`, with the simulated network, clock and disk instead of the drivers in
/// Sources/Runtime/Drivers. The disk keeps synced data after a crash: RDB files, the file of promises, and the log with
/// `appendonly yes`.
package final class SimulatedNode: SimulatedProcess {
  package let host: Int
  package let name: String
  package let port = 6379
  package private(set) var isUp = false
  package private(set) var incarnation = 0
  package private(set) var core: NodeCore?
  unowned let world: World
  /// For its next start.
  var configuration: Configuration
  var disk = SimulatedDisk()
  /// nil unless `appendonly yes`.
  private(set) var log: SimulatedLog?
  private var isLogBusy = false
  private var lastLogSync: Int64 = 0
  /// Until when the disk is slow.
  var slowUntil: Int64 = .min
  /// The leadership that a crash ended, for the planted bug of that name.
  private var ledBeforeCrash: UInt64?
  /// Rules that this node breaks.
  package var plants: QuorumPlants = []
  /// Sees each effect first, and returns whether it has carried it out.
  var intercept: ((NodeEffect) -> Bool)?
  /// Which committed data of this run of the node were checked.
  var checked = CheckedIncarnation()
  var checkedLog: CheckedLog = CheckedLog()
  var observedData: ObservedData = ObservedData()
  /// The memory of its machine; nil: no limit.
  var memoryBytes: Int?
  /// Otherwise it only believes in the limit.
  var diesWithoutMemory: Bool = true
  var pressure: MemoryPressure?
  private(set) var sessions: [Int: ServedConnection] = [:]
  private var links: [Int: Int] = [:]
  var peerLinks: [PeerLinkID: Int] = [:]
  private var pausedLinks: Set<Int> = []
  private var pausedBytes: [Int: [[UInt8]]] = [:]
  /// When the timer for blocked clients' deadlines goes off, which no tick of 100 ms is near enough to.
  private var deadlineTimer: Int64?
  private var deadlineToken = 1

  init(_ world: World, host: Int, name: String, configuration: Configuration) {
    self.world = world
    self.host = host
    self.name = name
    self.configuration = configuration
  }

  package var address: String { World.address(host) }
  /// Whether it acknowledges by quorum; the group may count it or not.
  package var isMember: Bool { configuration.ternDurability == .quorum || core?.isWatchedMember == true }
  /// The node's name in its quorum, and the latest leader that counted it; nil for a node without a quorum.
  private(set) var memberName: MemberName?
  private var lastMembership: QuorumMembership?
  var membership: QuorumMembership? { core?.quorum?.machine?.membership ?? lastMembership }
  private var acknowledgesDisk: Bool { configuration.appendonly && configuration.appendfsync == .always }
  /// Whether the next start would vouch for everything that this node has acknowledged. Only the file of promises
  /// decides this, as the rest of the machine's state is lost with the process. (The file is replaced as a whole and
  /// synced, so it also survives a power failure, unless its directory could not be synced.)
  var remembersWhenDown: Bool {
    guard !disk.isDamaged, !disk.promiseIsInDoubt, let stored = storedPromise, !stored.isLearner else { return false }
    return stored.cleanEnd != nil || stored.acknowledgesDisk && acknowledgesDisk
  }
  /// Whether it vouches for everything that it has acknowledged, or will when it has started or has ended.
  var remembers: Bool {
    guard !isEnding, let machine = core?.quorum?.machine else { return remembersWhenDown }
    return machine.trust == .trusted && !machine.promise.isLearner
  }
  /// It was asked to end, and has not yet.
  private(set) var isEnding = false
  /// A save has failed, and the node does not stop without one.
  private var saveHasFailed = false
  /// The node refuses its files, and waits until they are replaced.
  var awaitsDisk = false
  var isUnmounted: Bool = false
  /// When it last said that it is busy, by its steady clock.
  var workedAt: Int64 = .min / 2
  /// The other instances, as its coordinator has announced them.
  var peers: [ServerAddress] = []
  var repairsItself: Bool { configuration.hasFellowMembers }
  var storedPromise: QuorumPromise? {
    guard let memberName, let bytes = disk.promise else { return nil }
    return try? QuorumState.decode(bytes, member: memberName)
  }
  var now: Int64 { world.wall(host) }
  /// As the machine that counts leases knows it.
  var steadyTime: Int64 { VirtualClock(world, host).milliseconds }

  /// Whether it follows, and holds a reply to a client whose next command waits for the leader.
  var isFollowerInMidPipeline: Bool {
    core?.isReplica == true
      && sessions.values.contains { $0.session.held != nil && $0.session.gates.contains(.blocked) }
  }

  /// Sends requests on a new connection, and lets time pass until this number of replies has arrived. Returns nil after
  /// 2 s.
  package func ask(_ request: [UInt8], replies count: Int) -> [RESPValue]? {
    guard let core,
      case .success(let session) = core.openSession(
        address: "10.0.255.1:1", localAddress: "\(address):\(port)", now: now)
    else { return nil }
    defer { core.closeSession(session, now: now) }
    var pending = request
    var parser = RESPReplyParser()
    var replies: [RESPValue] = []
    for _ in 0..<200 {
      let consumed = pending.withUnsafeBytes { core.receive(session, $0, now: now) }
      pending.removeFirst(min(consumed, pending.count))
      settle()
      if !core.holdsReplies(of: session) {
        parser.append(core.takeOutput(of: session))
        while let value = try? parser.next() { replies.append(value) }
        if replies.count >= count { return replies }
      }
      world.run(for: 10)
      guard isUp, self.core === core else { return nil }
    }
    return nil
  }

  /// Sends a command without waiting for the reply.
  ///
  /// - Parameter asSentinel: members that elect take the orders of an election only from sentinels
  package func take(_ order: [String], asSentinel: Bool = false) {
    guard let core,
      case .success(let session) = core.openSession(
        address: "10.0.255.2:1", localAddress: "\(address):\(port)", now: now)
    else { return }
    if asSentinel { core.execute(session, Self.sentinelGreeting.map { Array($0.utf8) }, now: now) }
    core.execute(session, order.map { Array($0.utf8) }, now: now)
    settle()
  }

  func start() {
    incarnation += 1
    isUp = true
    sessions = [:]
    (links, peerLinks) = ([:], [:])
    pausedLinks = []
    pausedBytes = [:]
    deadlineTimer = nil
    isLogBusy = false
    log = nil
    checked = CheckedIncarnation()
    checkedLog = CheckedLog()
    observedData = ObservedData()
    var random = SplitMix64(seed: world.random.next())
    let world = self.world
    let runID = (0..<5).map { _ in String(random.next() & 0xffff_ffff | 0x1_0000_0000, radix: 16).dropFirst() }.joined()
    let clock = VirtualClock(world, host)
    let core = NodeCore(
      configuration: configuration, identity: .init(runID: runID), modules: world.modules(self), random: random,
      now: now,
      monotonicNanoseconds: { clock.nanoseconds })
    self.core = core
    core.process.memory.systemBytes = memoryBytes ?? 0
    world.onStart?(core)
    let stored: Configuration = disk.withDirectory(core.configuration)
    if world.watchesGroups, stored.joinsWatchedGroup { prepareToJoin(core, stored) }
    var repair = DataRepair(disk.files, stored, watched: core.watchedIdentity, now: now, plants: plants)
    memberName = repair.own
    let remembered = remembersWhenDown
    defer { for notice in repair.notices { world.note("\(name): \(notice.text)") } }
    do {
      if configuration.appendonly {
        log = try SimulatedLog(
          disk, try repair.openLog(disk.withDirectory(configuration).logFiles(tag: "1")), into: core, now: now)
      } else {
        try repair.checkSnapshot()
        try disk.loadSnapshot(into: core)
      }
      if let quorum = core.quorum {
        quorum.plants = plants
        quorum.busyTime.ownWorkAt = { [unowned self] in workedAt }
        quorum.plantedEpoch = ledBeforeCrash
        if let sealed = repair.sealed { core.noteSealed(sealed) }
        core.startQuorum(try repair.promiseAtStart(), as: repair.own, now: now)
        core.plant(plants)
        if remembered, quorum.machine?.trust != .trusted {
          world.ledger.note("\(name) is not trusted, though its disk has everything that it acknowledged")
        }
      }
    } catch {
      isUp = false
      self.core = nil
      log = nil
      if disk.isDamaged { world.replaceDisk(of: self, error) } else { world.noteRefusedStart(name, "\(error)") }
      return
    }
    disk.provedGood()
    core.noteStart()
    core.followConfiguredPrimary(now: now)
    world.startTimer(host, token: 0, after: 100)
    settle()
  }

  /// Like the driver, gives the node its saved role and its past in a watched group.
  private func prepareToJoin(_ core: NodeCore, _ stored: Configuration) {
    core.start(following: (disk.role ?? configuration.replicaof).address)
    disk.promisePath = stored.watchedStatePath ?? disk.promisePath
    core.prepareToJoin(WatchedPast(path: disk.promisePath, in: disk.files), statePath: disk.promisePath)
    core.plant(plants)
  }

  func crash() {
    ledBeforeCrash = nil
    if case .leading(let epoch, _)? = core?.quorum?.machine?.role { ledBeforeCrash = epoch }
    lastMembership = membership
    isEnding = false
    saveHasFailed = false
    isUp = false
    core = nil
    log = nil
    sessions = [:]
    endSpell()
    disk.outliveProcess()
  }

  /// The machine has lost power, and with it everything that was not synced. Returns whether this has left garbage in a
  /// file.
  func losePower(leavesGarbage: Bool = false) -> Bool {
    disk.losePower(using: &world.random, leavesGarbage: leavesGarbage)
  }

  /// From now on its disk fails now and then, until the spell is ended, or the process.
  func beginSpell(_ share: Double) { disk.beginSpell(share, using: &world.random) }

  func fillDisk(_ isFull: Bool) { disk.isFull = isFull }

  func endSpell() { world.count(.diskFailure, disk.endSpell()) }

  /// The machine returns with an empty disk.
  func wipe() {
    disk.wipe()
    lastMembership = nil
  }

  /// Like SIGTERM: the node stops after it has saved its data, and is then restarted.
  func shutDown() {
    isEnding = true
    saveHasFailed = false
    core?.beginShutdown(save: nil, now: false, force: false, session: nil, at: now)
    settle()
  }

  /// The node was asked to stop, but could not save, so it must be asked again.
  var hasGivenUpShutdown: Bool { isEnding && saveHasFailed }

  func timer(_ token: Int) {
    if token == 0 {
      measureMemory()
      core?.tick(now: now)
      for id in sessions.keys.sorted() { if let entry = sessions[id], entry.isWindowFull { pump(entry.session) } }
      world.startTimer(host, token: 0, after: 100)
    } else if token == deadlineToken {
      deadlineTimer = nil
      core?.meetDeadlines(now: now)
    }
    settle()
  }

  // MARK: network

  func connected(_ connection: Int, token: Int, failure: String?) {
    if let link = Self.peerLink(of: token) {
      peerConnected(link, failure: failure)
    } else if let failure {
      links[token] = nil
      core?.primaryFailed(link: token, reason: failure, now: now)
    } else {
      core?.primaryConnected(link: token, now: now)
    }
    settle()
  }

  func accepted(_ connection: Int, from address: String) -> Int {
    guard let core,
      case .success(let session) = core.openSession(
        address: "\(address):\(40_000 + connection % 20_000)", localAddress: "\(self.address):\(port)", now: now)
    else { return -1 }
    sessions[Int(session.id)] = ServedConnection(session, connection: connection)
    return Int(session.id)
  }

  func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) {
    if asServer {
      sessions[token]?.pending.append(contentsOf: bytes)
      if isMember, let epoch = Self.fencedEpoch(bytes) { sessions[token]?.fences.append(epoch) }
      execute(token)
    } else if let link = Self.peerLink(of: token) {
      bytes.withUnsafeBytes { core?.peerReceived(link: link, $0, now: now) }
    } else if pausedLinks.contains(token) {
      pausedBytes[token, default: []].append(bytes)
    } else {
      bytes.withUnsafeBytes { core?.primaryReceived(link: token, $0, now: now) }
      while core?.hasUnappliedInput == true { core?.continueInput(now: now) }
    }
    settle()
  }

  private func execute(_ id: Int) {
    while let core, let entry = sessions[id], entry.hasInput {
      let hasConsumed: Bool = entry.executePending(core, now: now)
      flush(entry.session)
      guard hasConsumed else { return }
    }
  }

  func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) {
    if asServer {
      if let entry = sessions.removeValue(forKey: token) { core?.closeSession(entry.session, now: now) }
    } else if let link = Self.peerLink(of: token) {
      peerConnected(link, failure: reason ?? "")
    } else {
      links[token] = nil
      core?.primaryDisconnected(link: token, reason: reason, now: now)
    }
    settle()
  }

  // MARK: performing the core's effects

  func flush(_ session: Session) {
    guard let core, let entry = sessions[Int(session.id)] else { return }
    let bytes = core.takeOutput(of: session)
    if !bytes.isEmpty { world.send(bytes, on: entry.connection, fromClient: false) }
    if !entry.fences.isEmpty { checkAnswers(bytes, entry) }
    if session.gates.contains(.closing) { close(session) }
  }

  private func close(_ session: Session) {
    guard let entry = sessions.removeValue(forKey: Int(session.id)) else { return }
    world.close(entry.connection, byClient: false)
    core?.closeSession(session, now: now)
  }

  private func settle() {
    guard let core else { return }
    drain(core)
    guard self.core === core else { return }
    if let log {
      if log.isRestartDue(now) { rewriteLog(anew: true) }
      // A member writes at once, unless its disk is slow.
      while isMember, !acknowledgesDisk, world.now >= slowUntil, self.core === core, log.isFollowing(now),
        core.hasAOFBytes
      {
        log.follow(core, now: now)
        drain(core)
      }
      if log.isFollowing(now), core.hasAOFBytes || log.hasWork { followLog() }
      if world.servesReplicasFromDisk { log.noteBacklog(core) }
      // A disk that fails is news for clients.
      if log.takeFailure() { drain(core) }
      guard self.core === core else { return }
    }
    if let name = core.quorum?.configuration.own { memberName = name }
    world.checkAfterEvent(self, core)
    let clock = world.monotonic(host)
    if let deadline = core.nextDeadline.map({ clock + max(1, $0 - now) }), deadline < deadlineTimer ?? .max {
      deadlineTimer = deadline
      deadlineToken += 1
      world.startTimer(host, token: deadlineToken, after: deadline - clock)
    }
  }

  private func drain(_ core: NodeCore) {
    while self.core === core, !core.isQuiet {
      let effects: [NodeEffect] = core.takeEffects()
      for session in core.engine.takeTouched() { flush(session) }
      let killed = core.engine.sessions.killed
      core.engine.sessions.killed = []
      for session in killed { flush(session); close(session) }
      let resumed = core.engine.sessions.resumed
      core.engine.sessions.resumed = []
      for session in resumed {
        sessions[Int(session.id)]?.isBlocked = false
        execute(Int(session.id))
      }
      for effect in effects where intercept?(effect) != true { carryOut(effect, core) }
    }
  }

  /// The thread of the log: takes new log bytes, appends them, and syncs them according to `appendfsync`.
  private func followLog() {
    guard let core, !isLogBusy else { return }
    isLogBusy = true
    log?.follow(core, now: now)
    let pause = configuration.appendfsync == .always ? 0 : max(0, lastLogSync + 1000 - world.monotonic(host))
    later(extra: pause) { node in
      node.isLogBusy = false
      guard let core = node.core else { return }
      if node.configuration.appendfsync != .no { node.log?.sync(core, now: node.now) }
      node.lastLogSync = node.world.monotonic(node.host)
    }
  }

  private func rewriteLog(anew: Bool) {
    guard let core, let log else { return }
    if anew { log.beginAnew(core, now: now) } else { log.beginRewriting(core, now: now) }
    if let base: AOFRewrite = log.rewrite?.base { finishLater(base) }
  }

  private func finishLater(_ base: AOFRewrite) {
    later(extra: 20) { node in
      guard let core = node.core else { return }
      node.log?.finishRewriting(base, core, now: node.now)
      if node.log?.rewrite?.base === base { node.finishLater(base) }
    }
  }

  /// Everything is written; the next start knows that nothing is missing.
  private func endCleanly(_ core: NodeCore) {
    core.resignFromQuorum()
    log?.close(core, now: now)
    let promise = core.quorumEnd(now: now)
    if let promise { _ = disk.store(promise: promise) }
    world.end(host, promise == nil ? "ends" : "ends cleanly")
  }

  private func carryOut(_ effect: NodeEffect, _ core: NodeCore) {
    switch effect {
    case .log(let level, let text):
      if text.hasPrefix("Full resync from") { world.checkNeed(ofFullSyncOf: self, core) }
      // A trial with sentinels makes no more members forget than an election survives.
      if text.contains("Too few members remember"), !world.sentinels.isEmpty { world.ledger.noteDisaster() }
      if level >= .notice { world.note("\(name): \(text)") }
    case .connectPrimary(let link, let host, let port):
      links[link] = world.connect(from: self.host, token: link, to: host, port: port)
    case .closePrimary(let link):
      if let connection = links.removeValue(forKey: link) { world.close(connection, byClient: true) }
    case .sendPrimary(let link, let bytes):
      if bytes.starts(with: "*3\r\n$5\r\nPSYNC".utf8) { world.noteRequest(of: self, core) }
      if let connection = links[link] { world.send(bytes, on: connection, fromClient: true) }
    case .pausePrimary(let link): pausedLinks.insert(link)
    case .resumePrimary(let link):
      pausedLinks.remove(link)
      for bytes in pausedBytes.removeValue(forKey: link) ?? [] {
        bytes.withUnsafeBytes { core.primaryReceived(link: link, $0, now: now) }
        while core.hasUnappliedInput { core.continueInput(now: now) }
      }
    case .peer(let effect): carryOut(effect)
    case .pump(let session): pump(session)
    case .transfer(let transfer): later(extra: snapshotDelay) { $0.perform(transfer) }
    case .measure(let group, let job):
      later { node in
        node.core?.snapshotSized(group: group, bytes: Int64(Self.encode(job).bytes.count), now: node.now)
      }
    case .save(let job):
      later(extra: snapshotDelay) { node in
        guard !job.isCancelled.isUp else {
          node.core?.saveFinished(job, keys: 0, failure: "the data was replaced", now: node.now)
          return
        }
        let (bytes, keys) = Self.encode(job)
        let failure = node.disk.store(snapshot: bytes)
        if failure != nil, node.isEnding { node.saveHasFailed = true }
        node.core?.saveFinished(job, keys: keys, failure: failure, now: node.now)
      }
    case .storeQuorumState(let bytes):
      later { node in
        let fails = node.world.draws(node.world.faults.diskFailureShare)
        let failure = fails ? "No space left on device" : node.disk.store(promise: bytes)
        node.core?.quorumStateStored(failure: failure, now: node.now)
      }
    case .inspect(.digest(let job)): later { $0.core?.digestEnded(job, answer: job.run(), now: $0.now) }
    case .inspect(.files): later { $0.core?.filesChecked(log: nil, snapshot: nil, failure: nil, now: $0.now) }
    case .inspect(.setAside), .inspect(.setAsideTail): break
    case .reloadLog(let end): later(extra: 20) { $0.log?.reload(core, upTo: end, now: $0.now) }
    case .rewriteConfiguration(let session): core.completeHostWait(session, failure: nil, now: now)
    case .saveRole:
      later { node in
        guard let (source, change) = core.settledRole else { return }
        node.disk.role = source
        core.roleSaveEnded(change: change, now: node.now)
      }
    case .listen(let relisten): core.listened(relisten, succeeded: true, now: now)
    case .startAOF where core.pendingTruncation != nil:
      later { if core.pendingTruncation != nil { $0.rewriteLog(anew: true) } }
    case .startAOF: rewriteLog(anew: true)
    case .rewriteAOF: rewriteLog(anew: false)
    case .stopAOF, .aofSettingsChanged, .reload, .configurationChanged, .sleep, .crash, .command, .readOnSnapshot: break
    case .migrate(let migration): core.migrationFinished(migration, .unreachable("writing to"), now: now)
    case .mirror(let sessionID, _):
      core.completeHostWait(sessionID: sessionID, now: now) { $0.error("ERR a simulated node has no mirror") }
    case .shutdown, .restart: endCleanly(core)
    }
  }

  /// Background work takes a while, and a crash ends it.
  func later(extra: Int64 = 0, _ body: @escaping (SimulatedNode) -> Void) {
    let incarnation = self.incarnation
    let latency = world.now < slowUntil ? world.faults.slowDiskLatency : world.faults.diskLatency
    let delay: Int64 = extra + Int64.random(in: latency, using: &world.random)
    world.after(delay, on: host) { [self] world in
      guard world.isAlive(host, incarnation) else { return }
      body(self)
      settle()
    }
  }
}
