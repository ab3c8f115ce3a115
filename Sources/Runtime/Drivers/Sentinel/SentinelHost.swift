package import TernEngine
package import TernNode
package import TernSentinel

/// Connects a `SentinelCore` to sockets, a clock and a file. Its port is a `NodeHost` with a sentinel's commands.
/// Commands that the core must answer are passed on to it, and wait until the state that their reply depends on is on
/// disk.
///
/// The core runs on the host's main loop. Only its state file is written on another thread.
package final class SentinelHost: @unchecked Sendable {
  package let node: NodeHost
  let loop: Reactor
  let sourceAddress: String?
  private let state: SentinelStateFile
  private let onExit: @Sendable (Int32) -> Void
  // Used on the main loop only.
  private var core: SentinelCore
  private var links: [SentinelConnectionID: SentinelLink] = [:]
  private lazy var scripts = SentinelScripts(self)
  /// A resolver that hangs must leave threads for writing votes to disk.
  private static let lookupsMax = 2
  private var lookups = 0
  private var namesToResolve: [String] = []
  private var isPerforming = false
  private enum Phase { case new, monitoring, stopped }
  private var phase: Phase = .new
  /// In a member of a cluster: the other members' nodes and sentinels. Only Tern may get the password there.
  var memberAddresses: [ServerAddress] = []
  private var isStopped: Bool { phase == .stopped }
  private var timer: ReactorTimer?
  /// Called on the main loop for each published event. Set before the start.
  package var onEvent: ((_ channel: String, _ message: String) -> Void)?
  /// Called on the main loop at the start, and before each event. Set before the start.
  package var onPrimaries: (([(group: String, address: ServerAddress)]) -> Void)?

  /// - Parameter options: `commands`, `role` and `onCommand` are set here.
  package init(
    configuration: Configuration, sentinel: SentinelConfiguration, state: SentinelStateFile, options: NodeHost.Options,
    onExit: @escaping @Sendable (Int32) -> Void
  ) {
    self.state = state
    self.onExit = onExit
    sourceAddress = configuration.bindSourceAddress
    var own = sentinel
    own.port = configuration.linkPort
    own.requirePass = configuration.requirepass
    core = SentinelCore(
      configuration: own, seed: UInt64.random(in: .min ... .max), isExecutable: { SentinelHost.isExecutable($0) })
    var options = options
    options.commands.own = SentinelCommands.all
    options.fixedRole = .sentinel
    options.hasFiles = false
    // A sentinel has no data. The default save points would fail, and then PING would be refused.
    var configuration = configuration
    configuration.loglevel = LogLevel(rawValue: own.logLevel) ?? configuration.loglevel
    configuration.savePoints = SavePoints([])
    configuration.appendonly = false
    node = NodeHost(configuration: configuration, options: options)
    loop = node.mainLoop
    node.withCore { $0.engine.settings.serverMode = "sentinel" }
    // A member's sentinel has the users and the protected mode of its node.
    let isStandalone: Bool = options.encryption.shared == nil
    if isStandalone, !configuration.protectedMode, !configuration.states("protected-mode") {
      node.withCore { $0.engine.access.remotePolicy = SentinelAccessPolicy() }
      updateAccessPolicy()
    }
    if state.keepsUsers { node.effects.onUsersChanged = { [unowned self] in event { $0.save(now: $1) } } }
    node.effects.onCommand = { [unowned self] sessionID, arguments in command(arguments, of: sessionID) }
  }

  /// Those that a data node does not have.
  package static var customCommands: [CommandSpec] { SentinelCommands.all.filter { $0.flags.contains(.onlySentinel) } }

  package static func isExecutable(_ path: String) -> Bool { ConfigurationFiles.isExecutable(path) }

  /// Opens the port and starts monitoring. Blocks.
  package func start() throws(ListenError) {
    try node.start()
    loop.executeAndWait { self.beginMonitoring() }
  }

  /// The port opens first, so a client's command may come before `start` has got here.
  private func beginMonitoring() {
    guard phase == .new else { return }
    phase = .monitoring
    event { $0.start(now: $1) }
    onPrimaries?(core.primaries)
  }

  /// Blocks until everything has stopped.
  package func stop() {
    loop.executeAndWait { [self] in
      phase = .stopped
      timer?.cancel()
      scripts.stop()
      for link in links.values { link.close() }
      links = [:]
    }
    node.stop()
  }

  // MARK: events

  /// Monotonic, so that a step of the wall clock is not mistaken for a process that stood still.
  private var now: Int64 { node.clock.monotonicNanoseconds() / 1_000_000 }

  /// Passes an event to the core, and performs the resulting actions. Runs on the main loop.
  func event(_ body: (inout SentinelCore, Int64) -> Void) {
    guard !isStopped else { return }
    let wall = node.clock.wallMilliseconds()
    core.localTimeOffset = wall - now + Int64(SystemClock.utcOffsetSeconds(at: wall)) * 1000
    body(&core, now)
    performActions()
  }

  /// Like `event`, but after the actions of the present event.
  func laterEvent(_ body: @escaping @Sendable (inout SentinelCore, Int64) -> Void) {
    loop.execute { self.event(body) }
  }

  func linkEnded(_ id: SentinelConnectionID, _ body: (inout SentinelCore, Int64) -> Void) {
    links[id] = nil
    event(body)
  }

  private func performActions() {
    // An action may cause another event immediately. Its actions are performed after the present ones.
    guard !isPerforming else { return }
    isPerforming = true
    while !isStopped {
      let batch = core.takeActions()
      if batch.isEmpty { break }
      for action in batch where !isStopped { perform(action) }
    }
    isPerforming = false
    schedule()
  }

  private func schedule() {
    timer?.cancel()
    guard !isStopped, let deadline = core.nextDeadline else { return }
    timer = loop.schedule(inMilliseconds: deadline - now) { self.event { $0.tick(now: $1) } }
  }

  // MARK: actions

  private func perform(_ action: SentinelAction) {
    switch action {
    case .connect(let id, let host, let port, _, let name):
      let link = SentinelLink(self, id)
      links[id] = link
      link.connect(to: host, port: port, name: name)
    case .close(let id): links.removeValue(forKey: id)?.close()
    case .send(let id, let arguments): links[id]?.send(arguments)
    case .reply(let client, let value): reply(value, to: Int64(bitPattern: client.rawValue))
    case .publish(let channel, let message):
      node.withCore { $0.engine.publish(Array(message.utf8), to: Array(channel.utf8)) }
      onPrimaries?(core.primaries)
      onEvent?(channel, message)
    case .log(let level, let text): node.log(level, text)
    case .setLogLevel(let word): setLogLevel(word)
    case .persist(let lines): persist(lines)
    case .resolve(let name): resolve(name)
    case .runScript(let id, let path, let arguments): scripts.run(id, path: path, arguments: arguments)
    case .killScript(let id): scripts.kill(id)
    case .exit(let code): onExit(code)
    }
  }

  /// Call this when a group, its password or its primary may have changed.
  private func updateAccessPolicy() {
    let groups: [GroupCredentials] = core.groupCredentials
    node.withCore { ($0.engine.access.remotePolicy as? SentinelAccessPolicy)?.groups = groups }
  }

  private func persist(_ lines: [SentinelDirectiveLine]) {
    updateAccessPolicy()
    let users: [[[UInt8]]]? = state.keepsUsers ? node.withCore { $0.engine.access.allLines } : nil
    node.inBackground { [self] in
      let failure = state.write(lines, users: users) { node.log(.warning, $0) }
      laterEvent { core, now in
        if let failure { core.persistFailed(reason: failure, now: now) } else { core.persisted(now: now) }
      }
    }
  }

  private func setLogLevel(_ word: String) {
    guard let level = LogLevel(rawValue: word) else { return }
    var configuration = node.withCore { $0.configuration }
    configuration.loglevel = level
    node.limits.adopt(configuration)
  }

  private func resolve(_ name: String) {
    namesToResolve.append(name)
    resolveNext()
  }

  private func resolveNext() {
    guard lookups < SentinelHost.lookupsMax, !namesToResolve.isEmpty else { return }
    let name = namesToResolve.removeFirst()
    lookups += 1
    node.inBackground { [self] in
      // redis-sentinel uses the first address, too.
      let address = (try? SocketAddress.resolve(name, port: 0))?.first?.ip
      loop.execute { [self] in
        lookups -= 1
        resolveNext()
        event { $0.resolved(hostname: name, address: address, now: $1) }
      }
    }
  }

  // MARK: commands of clients

  private func command(_ arguments: [[UInt8]], of sessionID: Int64) {
    beginMonitoring()
    let name = String(decoding: arguments.first ?? [], as: UTF8.self).lowercased()
    if name == "info" { return information(arguments, sessionID) }
    event { $0.command(arguments, from: SentinelClientID(rawValue: UInt64(bitPattern: sessionID)), now: $1) }
  }

  private func reply(_ value: RESPValue, to sessionID: Int64) {
    let now = node.clock.wallMilliseconds()
    node.withCore { core in
      core.completeHostWait(sessionID: sessionID, now: now) { reply in
        // redis-sentinel sends every null as a null array.
        if case .null = value { reply.nullArray() } else { reply.value(value) }
      }
    }
  }

  private static let sections = ["server", "clients", "cpu", "stats", "sentinel"]

  private func information(_ arguments: [[UInt8]], _ sessionID: Int64) {
    let words = arguments.dropFirst().map { String(decoding: $0, as: UTF8.self).lowercased() }
    let isAll = words.isEmpty || !Set(words).isDisjoint(with: ["all", "default", "everything"])
    let wanted = SentinelHost.sections.filter { isAll || words.contains($0) }
    let own = core.informationSection()
    let now = node.clock.wallMilliseconds()
    node.withCore { core in
      let needsLogin: Bool = core.engine.sessions[sessionID]?.isUnverifiedRemote == true
      let login: String = needsLogin ? SentinelCore.groupLoginLine + "\r\n" : ""
      let texts = wanted.map { $0 == "sentinel" ? own + login : core.info(InfoSections([$0])) }
      core.completeHostWait(sessionID: sessionID, now: now) { $0.bulk(texts.joined(separator: "\r\n")) }
    }
  }
}
