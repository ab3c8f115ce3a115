internal import TernEngine
internal import TernNode
internal import TernSharding

/// The way back of the clients: writes pause on the target, the rest comes here, and clients are served here.
final class ReturnAttempt: @unchecked Sendable {
  private enum Stage {
    /// Writes continue there until little is left to read.
    case approaching
    case pausing
    /// No server of the target takes writes, and all changes were reported.
    case draining
    case finishing
  }

  /// The target ends its pause by itself, if this node should not come to it.
  private static let pause = ["CLIENT", "PAUSE", "15000", "WRITE"]
  private static let pauseNanosecondsMax: Int64 = 5_000_000_000

  let acceptsLoss: Bool
  private let path: ReturnPath
  private let context: MirrorContext
  private let deadline: Int64
  /// For this long after the return, clients that still write to the target wait.
  private let holdMilliseconds: Int64
  /// Takes for how many milliseconds writes were paused.
  private let completion: (Result<Int64, ServerFailure>) -> Void
  private var stage: Stage = .approaching
  private var pausedAt: Int64?

  init(
    _ path: ReturnPath, deadline: Int64, holdMilliseconds: Int64, acceptsLoss: Bool,
    _ completion: @escaping (Result<Int64, ServerFailure>) -> Void
  ) {
    self.acceptsLoss = acceptsLoss
    self.path = path
    context = path.context
    self.deadline = deadline
    self.holdMilliseconds = holdMilliseconds
    self.completion = completion
  }

  var isPaused: Bool { pausedAt != nil }
  private var isOver: Bool { path.attempt !== self }

  func advance() {
    let now = context.now
    if now >= deadline || now - (pausedAt ?? now) > Self.pauseNanosecondsMax {
      let problem: String? =
        acceptsLoss && context.status.problem == path.adoption?.objection ? nil : context.status.problem
      return abandon("it took too long: \(problem ?? "\(path.changed.count) keys are still to be read")")
    }
    if !acceptsLoss, let objection: String = path.adoption?.objection {
      return abandon("\(objection). To return with the data that the target has now, use ACCEPTLOSS or `acceptingLoss`")
    }
    switch stage {
    case .approaching:
      guard path.isComplete, path.mayRead else { return }
      stage = .pausing
      pausedAt = now
      fenceAndPause()
    case .draining:
      guard path.changed.isEmpty, path.reading.open == 0, path.isComplete else { return }
      stage = .finishing
      takeFunctions()
    case .pausing, .finishing: break
    }
  }

  /// The completion of a step for all servers. If one does not answer, clients stay there.
  private func proceeding(_ next: @escaping @Sendable () -> Void) -> @Sendable (String?) -> Void {
    { [self] problem in if let problem { abandon(problem) } else if !isOver { next() } }
  }

  /// Without the fence, the `CLIENT UNPAUSE` of an earlier attempt could let clients write after the last values were
  /// read.
  private func fenceAndPause() {
    let pause: @Sendable () -> Void = { [self] in
      path.askAll(Self.pause, each: { _, _ in }, then: proceeding(storeCheckpoint))
    }
    Fence.raise(through: path.allSubscriptions.map(\.link), proceeding(pause))
  }

  /// Stores in the target the log position from which the mirror continues after the return. The target's pause is
  /// lifted briefly for this write. Other clients may write in that moment too, so the reports of their changes are
  /// awaited afterwards.
  private func storeCheckpoint() {
    let position = context.withCore { core -> LogPosition? in
      guard let (feed, start) = core.openFeed(from: nil, now: context.wallMilliseconds) else { return nil }
      core.closeFeed(feed)
      return start
    }
    guard let position, let server = context.pool.map?.primary(of: Checkpoint.slot),
      let subscription = path.subscriptions[server]
    else {
      return abandon("the target is gone")
    }
    let store: [[String]] = [
      ["CLIENT", "UNPAUSE"], Checkpoint.command(Checkpoint.text(position, context)), Self.pause,
    ]
    subscription.ask(context.select(0) + store) { [self] in
      guard !isOver else { return }
      if case .failure(let failure) = $0 { return abandon("\(server): \(failure)") }
      guard context.isRedisCluster else { return awaitReports() }
      path.askAll(["CLUSTER", "NODES"], each: checkSlots, then: proceeding(awaitReports))
    }
  }

  /// Keys on their way may be on a server that has no slots yet, and reports nothing.
  private func checkSlots(of subscription: TargetSubscription, in nodes: RESPValue) {
    guard (nodes.text ?? "").split(separator: "\n").contains(where: { $0.contains("myself") && $0.contains(" [") })
    else { return }
    abandon("slots of \(subscription.address) are being moved; try again when that is over")
  }

  /// Slots may have moved since the last look, also to a server that is not paused.
  private func awaitReports() {
    let paused: Set<ServerAddress> = Set(path.subscriptions.keys)
    path.look(
      proceeding { [self] in
        guard Set(context.primaries) == paused else { return abandon("the servers have changed; try again") }
        path.reading.next = 0
        stage = .draining
        path.advance()
      })
  }

  private func takeFunctions() {
    guard let subscription = path.allSubscriptions.first else { return abandon("the target is gone") }
    subscription.link.ask([["FUNCTION", "DUMP"]], withinMilliseconds: 60_000) { [self] in
      guard !isOver else { return }
      if case .failure(let failure) = $0 { return abandon("the functions cannot be read: \(failure.reason)") }
      // A server without functions, as before Redis 7.0, answers with an error.
      if let reply: RESPValue = try? $0.get().first, !reply.isError, let functions: [UInt8] = reply.bytes {
        do {
          let words = [Array("FUNCTION".utf8), Array("RESTORE".utf8), functions, Array("FLUSH".utf8)]
          _ = try context.withCore { try $0.execute(forMirror: words, now: context.wallMilliseconds) }
        } catch {
          return abandon("the functions cannot be read: \(error)")
        }
      }
      takeIndexes(from: subscription)
    }
  }

  /// Clients may have created, changed or dropped search indexes there.
  private func takeIndexes(from subscription: TargetSubscription) {
    guard context.withCore({ $0.modules.haveDefinitions }) else { return complete() }
    subscription.ask(context.select(0) + [["FT._LIST"]]) { [self] in
      guard !isOver else { return }
      let names: [[UInt8]]
      switch $0 {
      case .success(let replies): names = (replies.last?.elements ?? []).compactMap(\.bytes)
      case .failure(let failure):
        // A target without the module has none, or the switch would have been abandoned.
        let isRefused: Bool =
          failure.description.hasPrefix("ERR unknown command") || failure.description.hasPrefix("NOPERM")
        return isRefused ? complete() : abandon("the search indexes cannot be read: \(failure)")
      }
      let request: [UInt8] =
        RESPCommand.encode("PING") + names.flatMap { RESPCommand.encode([Array("FT.INFO".utf8), $0]) }
      subscription.link.send(request, replies: 1 + names.count, withinMilliseconds: 60_000) { [self] outcome in
        guard !isOver else { return }
        do {
          let indexes: [(name: [UInt8], info: RESPValue)] = Array(zip(names, try outcome.get().dropFirst()))
          try context.withCore { try adopt(indexes, in: $0) }
        } catch {
          return abandon("the search indexes cannot be read: \(error)")
        }
        complete()
      }
    }
  }

  /// An index that is the same on both sides stays, with its aliases and all that was built.
  private func adopt(_ indexes: [(name: [UInt8], info: RESPValue)], in core: NodeCore) throws {
    func run(_ command: String, _ words: [[UInt8]]) throws -> RESPValue? {
      var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
      parser.append(try core.execute(forMirror: [Array(command.utf8)] + words, now: context.wallMilliseconds))
      return try parser.next()
    }
    var missing: [(name: [UInt8], arguments: [[UInt8]])] = try indexes.map { name, info in
      guard let arguments = IndexDescription.arguments(info) else {
        throw CommandError("ERR FT.INFO \(printable(name)) is not understood")
      }
      return (name, arguments)
    }
    for (name, _) in core.modules.indexes(in: core.engine) {
      let own: [[UInt8]]? = try run("FT.INFO", [name]).flatMap(IndexDescription.arguments)
      if let same = missing.firstIndex(where: { $0.name == name && $0.arguments == own }) {
        missing.remove(at: same)
      } else {
        _ = try run("FT.DROPINDEX", [name])
      }
    }
    for (name, arguments) in missing { _ = try run("FT.CREATE", [name] + arguments) }
  }

  private func complete() {
    path.attempt = nil
    context.withCore { $0.relocate(to: nil, now: context.wallMilliseconds) }
    let pause = (context.now - (pausedAt ?? context.now)) / 1_000_000
    // The mirror continues from the checkpoint only if these servers keep what the clients have written.
    context.knownServers = KnownServers(
      runIDs: path.subscriptions.compactMapValues(\.signs.first), unreplicated: Set(path.subscriptions.keys))
    if let objection: String = path.adoption?.objection {
      context.log(.warning, "clients return although \(objection).")
    }
    // These connections outlive the path.
    for server in context.primaries { unpause(context.pool.link(to: server), holdingMilliseconds: holdMilliseconds) }
    context.environment.log(
      .notice, "Clients are served here again. Writes to \(context.status.target) were paused for \(pause) ms.")
    completion(.success(pause))
  }

  /// Clients stay where they are.
  func abandon(_ reason: String) {
    guard !isOver else { return }
    path.attempt = nil
    if isPaused {
      for server in context.primaries {
        // On another connection, this could overtake the pause.
        let link: (any ServerChannel)? = path.subscriptions[server].flatMap { $0.link.isOver ? nil : $0.link }
        unpause(link ?? context.pool.link(to: server), holdingMilliseconds: 0)
      }
      path.markSwitched()
    }
    context.environment.log(.warning, "Clients stay with \(context.status.target): \(reason).")
    completion(.failure(ServerFailure(description: "clients stay with \(context.status.target): \(reason)")))
  }

  private func unpause(_ link: any ServerChannel, holdingMilliseconds hold: Int64) {
    link.ask(
      [["CLIENT", "UNPAUSE"]] + (hold > 0 ? [["CLIENT", "PAUSE", "\(hold)", "WRITE"]] : []), withinMilliseconds: 5000)
  }
}
