internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernSharding

/// Finding the server of a command, and trying again where that is safe.
extension RedisClusterKeyspace {
  /// Pauses between attempts, in milliseconds. A failover takes as long as the cluster's node timeout, at least.
  private static let pauses: [Int64] = [2, 5, 10, 20, 50, 100]
  /// Redirections that are followed at once. More in a row mean that the servers do not agree yet.
  private static let redirectionsMax = 4

  /// - Parameter end: by default ``limit`` from now.
  func perform(_ batch: ForwardedBatch, until end: Duration? = nil) async throws -> [Result<Reply, TernError>] {
    if let invalid = batch.invalid { throw invalid }
    let end = end ?? deadline()
    switch try route(batch.commands) {
    case .slot(let slot):
      let readsReplica = reads == .replicas && !batch.writes && !batch.isTransaction
      return try await perform(batch, at: .slot(slot, readsReplica: readsReplica), until: end)
    case .anywhere: return try await perform(batch, at: .anyone, until: end)
    case .everywhere(let summary):
      guard !batch.isTransaction, let command = batch.commands.first else {
        let site: String = KeyspaceRequest.site(of: batch.commands)
        throw TernError(
          .severalSlots,
          "\(site): a command about all keys or servers cannot be part of a transaction in a Redis Cluster")
      }
      return [.success(try await performEverywhere(command, summary, until: end))]
    }
  }

  private func route(_ commands: [KeyspaceRequest]) throws(TernError) -> SlotRoute {
    // A single server takes any keys together.
    guard isRedisCluster else { return .anywhere }
    do throws(TernError) {
      return try SlotRoute(commands, in: table)
    } catch {
      throw TernError(.severalSlots, SlotViolation(at: KeyspaceRequest.site(of: commands), error).message)
    }
  }

  func perform(
    _ batch: ForwardedBatch, at home: ServerClient.Target, until end: Duration
  ) async throws -> [Result<Reply, TernError>] {
    var (batch, home) = (batch, home)
    var target = home
    var (redirections, attempts) = (0, 0)
    while true {
      try Task.checkCancellation()
      try checkOpen()
      let sent = batch
      let (outcome, server) = await send(sent, to: target, until: end)
      (target, batch.isAsking) = (home, false)
      let reason: String
      switch outcome {
      case .success(let values):
        guard let server, let redirection = Self.redirection(in: values, from: server) else {
          switch try sent.verdict(on: values) {
          case .done(let outcome): return outcome.replies
          case .again(let why), .unclear(let why): reason = why
          }
          break
        }
        reason = redirection.reason
        switch redirection {
        case .moved(let slot, let address):
          client.note(slot, movedTo: address)
          target = .server(address)
        case .ask(_, let address):
          target = .server(address)
          batch.isAsking = true
        case .later(let line): if !batch.waitsForMove, line.hasPrefix("TRYAGAIN") { throw TernError(line: line) }
        case .elsewhere: await refresh()
        }
        if target != home, redirections < Self.redirectionsMax {
          redirections += 1
          continue
        }
      case .failure(.notSent(let why)):
        reason = why
        await refresh()
      case .failure(.refused(let line)):
        let address = server ?? ServerAddress(host: "", port: 0)
        guard Redirection(error: line, from: address) != nil else {
          throw TernError(
            .refused, "\(address) refuses the login: \(line)", serverCode: TernError(line: line).serverCode)
        }
        reason = line
      case .failure(.lost(let why)):
        // The task may have been cancelled after the write was sent.
        guard !batch.writes || batch.isRepeatable else {
          throw TernError(.outcomeUnknown, "UNCERTAIN \(why); the write may or may not have been applied")
        }
        reason = why
        if !Task.isCancelled { await refresh() }
      }
      (redirections, target, batch.isAsking) = (0, home, false)
      // The replica may be the problem.
      if case .slot(let slot, readsReplica: true) = home {
        home = .slot(slot, readsReplica: false)
        target = home
      }
      let pause = Duration.milliseconds(Self.pauses[min(attempts, Self.pauses.count - 1)])
      attempts += 1
      guard uptime + pause < end else { throw TernError.notApplied("no server took it in time", reason: reason) }
      try await self.pause(for: pause)
    }
  }

  /// The redirection in these replies, if there is one.
  private static func redirection(in values: [RESPValue], from server: ServerAddress) -> Redirection? {
    for value in values {
      guard case .error(let line) = value,
        let found = Redirection(error: String(decoding: line, as: UTF8.self), from: server)
      else {
        continue
      }
      return found
    }
    return nil
  }

  /// - Returns: the outcome, and who has answered.
  private func send(
    _ batch: ForwardedBatch, to target: ServerClient.Target, until end: Duration
  ) async -> (Result<[RESPValue], LeaderLinkFailure>, ServerAddress?) {
    let (bytes, count) = batch.encoded(diskMilliseconds: 0)
    let server = Mutex<ServerAddress?>(nil)
    let call: FirstOutcome<Result<[RESPValue], LeaderLinkFailure>> = FirstOutcome()
    SlotLockHolder.current?.stayActive(until: call)
    let outcome = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        call.resume(continuation)
        client.send(bytes, replies: count, to: target, withinMilliseconds: max(1, (end - uptime).wholeMilliseconds)) {
          outcome, address in
          server.withLock { $0 = address }
          call.finish(outcome)
        }
      }
    } onCancel: {
      call.finish(.failure(.lost("the task was cancelled")))
    }
    return (outcome, server.withLock { $0 })
  }

  // MARK: commands about all keys

  private func performEverywhere(_ command: KeyspaceRequest, _ summary: SlotRoute.Summary, until end: Duration)
    async throws -> Reply
  {
    try checkOpen()
    guard case .success(let map) = await refresh() else {
      throw TernError(.unavailable, "no server answers, and nothing was applied")
    }
    if summary == .pages { return try await page(command, of: map.shards.count, until: end) }
    let batch = ForwardedBatch([command], table)
    var replies: [Reply] = []
    var failure: TernError?
    for shard in map.shards.indices {
      do {
        guard let reply = try await perform(batch, at: .shard(shard), until: end).first else { continue }
        replies.append(try reply.get())
      } catch let error as TernError {
        failure = error
        if summary != .one { break }
      }
    }
    if let failure, summary != .one || replies.isEmpty { throw failure.after(write: batch.writes && !replies.isEmpty) }
    return summary.reply(replies)
  }

  private func page(_ command: KeyspaceRequest, of count: Int, until end: Duration) async throws -> Reply {
    let words = command.words
    guard words.count > 1,
      let (shard, cursor) = UInt64(String(decoding: words[1], as: UTF8.self)).flatMap(cursors.position)
    else {
      throw TernError(line: "ERR invalid cursor")
    }
    // There are fewer servers than when the scan began.
    guard shard < count else { return .array([.bytes("0"), .array([])]) }
    var request = KeyspaceRequest("SCAN").value("\(cursor)")
    for word in words.dropFirst(2) { request.add(word) }
    guard let reply = try await perform(ForwardedBatch([request], table), at: .shard(shard), until: end).first?.get(),
      let next = reply[0].string.flatMap({ UInt64($0) })
    else { throw TernError(.other, "SCAN: the server's cursor is not understood") }
    let following = next > 0 ? cursors.cursor(for: (shard, next)) : shard + 1 < count ? UInt64(shard + 1) : 0
    return .array([.bytes(Bytes("\(following)")), reply[1]])
  }
}

extension Redirection {
  fileprivate var reason: String {
    switch self {
    case .moved(let slot, let address): "slot \(slot) has moved to \(address)"
    case .ask(let slot, let address): "slot \(slot) is moving to \(address)"
    case .later(let line), .elsewhere(let line): line
    }
  }
}
