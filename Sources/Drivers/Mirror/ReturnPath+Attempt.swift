internal import TernEngine
internal import TernNode
internal import TernSharding

/// The way back of the clients: writes pause on the target, the rest comes here, both sides are compared, and clients are served here.
final class ReturnAttempt: @unchecked Sendable {
  enum Stage {
    /// Writes continue there until little is left to read.
    case approaching
    case pausing
    /// No server of the target takes writes, and all changes were reported.
    case draining
    case finishing
  }

  var stage = Stage.approaching
  let deadline: Int64
  /// For this long after the return, clients that still write to the target wait.
  let holdMilliseconds: Int64
  var pausedAt: Int64?
  private var completion: (@Sendable (Result<Int64, ServerFailure>) -> Void)?

  init(deadline: Int64, holdMilliseconds: Int64, _ completion: @escaping @Sendable (Result<Int64, ServerFailure>) -> Void) {
    self.deadline = deadline
    self.holdMilliseconds = holdMilliseconds
    self.completion = completion
  }

  var isPaused: Bool { pausedAt != nil }

  func finish(_ outcome: Result<Int64, ServerFailure>) {
    let tell = completion
    completion = nil
    tell?(outcome)
  }
}

extension ReturnPath {
  /// The target ends its pause by itself, if this node should not come to it.
  private static let pause = ["CLIENT", "PAUSE", "15000", "WRITE"]
  private static let pauseNanosecondsMax: Int64 = 5_000_000_000

  func advanceAttempt() {
    guard let attempt else { return }
    let now = mirror.now
    if now >= attempt.deadline || now - (attempt.pausedAt ?? now) > Self.pauseNanosecondsMax {
      return abandon("it took too long: \(mirror.status.problem ?? "\(changed.count) keys are still to be read")")
    }
    switch attempt.stage {
    case .approaching:
      guard isComplete else { return }
      attempt.stage = .pausing
      attempt.pausedAt = now
      askAll(attempt, [Self.pause]) { [self] _ in storePlace(attempt) }
    case .draining:
      guard changed.isEmpty, reading.open == 0 else { return }
      attempt.stage = .finishing
      compare(attempt)
    case .pausing, .finishing: break
    }
  }

  /// Asks all servers. If one does not answer, clients stay there.
  private func askAll(_ attempt: ReturnAttempt, _ commands: [[String]], _ next: @escaping @Sendable ([[RESPValue]]) -> Void) {
    let answers = Answers()
    let open = Countdown(watches.count) { next(answers.all) }
    for watch in watches.values {
      watch.ask(commands) { [self] in
        guard self.attempt === attempt else { return }
        switch $0 {
        case .success(let replies):
          answers.all.append(replies)
          open.step()
        case .failure(let failure): abandon("\(watch.address): \(failure)")
        }
      }
    }
  }

  private final class Answers: @unchecked Sendable {
    var all: [[RESPValue]] = []
  }

  /// From this place in the log, the mirror continues after the return. It is written between two pauses; the reports of what else comes then
  /// are awaited afterwards.
  private func storePlace(_ attempt: ReturnAttempt) {
    let place = mirror.host.withCore { core -> LogPosition? in
      guard let (feed, start) = core.openFeed(from: nil, now: mirror.host.clock.wallMilliseconds()) else { return nil }
      core.closeFeed(feed)
      return start
    }
    guard let place, let server = mirror.pool.map?.primary(of: HashSlot.of(Mirror.placeKey)), let watch = watches[server] else {
      return abandon("the target is gone")
    }
    let text = "1 \(place.replid) \(place.offset) \(place.database)"
    let select = mirror.pool.map?.isCluster == true ? [] : [["SELECT", "0"]]
    let store = [["CLIENT", "UNPAUSE"], ["SET", String(decoding: Mirror.placeKey, as: UTF8.self), text], Self.pause]
    watch.ask(select + store) { [self] in
      guard self.attempt === attempt else { return }
      if case .failure(let failure) = $0 { return abandon("\(server): \(failure)") }
      awaitReports(attempt)
    }
  }

  private func awaitReports(_ attempt: ReturnAttempt) {
    let isCluster = mirror.pool.map?.isCluster == true
    askAll(attempt, [isCluster ? ["CLUSTER", "NODES"] : ["INFO", "keyspace"]]) { [self] answers in
      if isCluster {
        // Keys on their way may be on a server that has no slots yet, and reports nothing.
        let lines = answers.flatMap { ($0.first?.text ?? "").split(separator: "\n") }
        if lines.contains(where: { $0.contains("myself") && $0.contains(" [") }) {
          return abandon("slots are being moved there; try again when that is over")
        }
      } else if let watch = watches.values.first {
        note(watch, .success(answers.first ?? []))
      }
      reading.next = 0
      attempt.stage = .draining
      advance()
    }
  }

  private func compare(_ attempt: ReturnAttempt) {
    guard watches.values.allSatisfy({ $0.search == nil }) else { return attempt.stage = .draining }
    askAll(attempt, [["INFO", "keyspace"]]) { [self] answers in
      let fields = answers.flatMap { Mirror.fields($0.first?.text ?? "") }
      // Without the mirror's mark, there as here.
      let there = fields.reduce(0) { $1.key.hasPrefix("db") ? $0 + Mirror.keyCount($1.value) : $0 } - 1
      let (here, expiring) = mirror.host.withCore { core in
        (0..<core.engine.databaseCount).reduce((-1, 0)) {
          ($0.0 + core.engine.database($1).count, $0.1 + core.engine.database($1).expiryCount)
        }
      }
      // Either side may have keys whose time is over.
      guard abs(there - here) <= expiring else {
        searchEverything()
        return abandon("there are \(here) keys here and \(there) there")
      }
      takeFunctions(attempt)
    }
  }

  private func takeFunctions(_ attempt: ReturnAttempt) {
    guard let watch = watches.values.first else { return abandon("the target is gone") }
    watch.ask([["FUNCTION", "DUMP"]]) { [self] in
      guard self.attempt === attempt else { return }
      // Before Redis 7.0 there are none.
      if case .success(let replies) = $0, let functions = replies.first?.bytes {
        do {
          let words = [Array("FUNCTION".utf8), Array("RESTORE".utf8), functions, Array("FLUSH".utf8)]
          try mirror.host.withCore { try $0.execute(forMirror: words, now: mirror.host.clock.wallMilliseconds()) }
        } catch {
          return abandon("the functions cannot be read: \(error)")
        }
      }
      complete(attempt)
    }
  }

  private func complete(_ attempt: ReturnAttempt) {
    self.attempt = nil
    mirror.host.withCore { $0.relocate(to: nil, now: mirror.host.clock.wallMilliseconds()) }
    let pause = (mirror.now - (attempt.pausedAt ?? mirror.now)) / 1_000_000
    let hold = attempt.holdMilliseconds
    tellServers([["CLIENT", "UNPAUSE"]] + (hold > 0 ? [["CLIENT", "PAUSE", "\(hold)", "WRITE"]] : []))
    mirror.hasReturned(pauseMilliseconds: pause, holdMilliseconds: hold)
    attempt.finish(.success(pause))
  }

  /// Clients stay where they are.
  func abandon(_ reason: String) {
    guard let attempt else { return }
    self.attempt = nil
    if attempt.isPaused {
      tellServers([["CLIENT", "UNPAUSE"]])
      mirror.markSwitched { _ in }
    }
    mirror.host.log(.warning, "Clients stay with \(mirror.status.target): \(reason).")
    attempt.finish(.failure(ServerFailure(description: "clients stay with \(mirror.status.target): \(reason)")))
  }

  /// Over connections that outlive this object.
  private func tellServers(_ commands: [[String]]) {
    let request = commands.flatMap { RESPCommand.encode($0.map { Array($0.utf8) }) }
    for shard in mirror.pool.map?.shards ?? [] {
      mirror.pool.link(to: shard.primary).send(request, replies: commands.count, withinMilliseconds: 5000) { _ in }
    }
  }
}
