internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernSharding

/// Messages, and commands that wait.
extension RedisClusterKeyspace {
  /// A channel of a ``Partition`` stays in its shard. Other messages reach all servers, where patterns and any Redis
  /// client find them.
  func routing(_ words: [[UInt8]]) -> [[UInt8]] {
    guard words.count == 3, Bucket.split(words[1]) != nil,
      String(decoding: words[0], as: UTF8.self).uppercased() == "PUBLISH"
    else {
      return words
    }
    return [Array("SPUBLISH".utf8)] + words.dropFirst()
  }

  func subscriber(for inbox: MessageInbox) async throws -> Subscriber {
    Subscriber(inbox, coder: coder, unsubscribe: try await feed(inbox, reportsGap: false))
  }

  /// Returns when the servers have confirmed all channels, with a closure that unsubscribes.
  ///
  /// - Parameter reportsGap: messages may have been missed before
  func feed(_ inbox: MessageInbox, reportsGap: Bool) async throws -> @Sendable () -> Void {
    let topics: [ServerSubscriptions.Topic] = Set(inbox.names).map {
      inbox.isPattern ? .pattern($0) : Bucket.split($0) == nil ? .channel($0) : .shardChannel($0)
    }
    let state: Mutex<(begun: Set<Int>, refusal: String?)> = Mutex(([], nil))
    let answered: FirstOutcome<Void> = FirstOutcome()
    let unsubscribe: @Sendable () -> Void = client.listen(to: topics) { position, event in
      switch event {
      case .message(let message, let channel): inbox.deliver(.message(message, channel: channel))
      case .began:
        let (isFirst, count): (Bool, Int) = state.withLock { ($0.begun.insert(position).inserted, $0.begun.count) }
        if !isFirst || reportsGap && count == topics.count { inbox.interrupt() }
        if count == topics.count { answered.finish(()) }
      case .refused(let reason):
        state.withLock { $0.refusal = reason }
        inbox.interrupt()
        inbox.end(keepsReady: true)
        answered.finish(())
      }
    }
    // After a switch nobody waits for an answer, and the subscription begins as soon as it can.
    guard !reportsGap else { return unsubscribe }
    do {
      try await pause(for: limit, or: answered)
      let (count, refusal): (Int, String?) = state.withLock { ($0.begun.count, $0.refusal) }
      if let refusal { throw TernError(.refused, "the subscription is refused by \(refusal)") }
      guard count == topics.count else {
        throw TernError(.unavailable, "no server has confirmed the subscription within \(limit)")
      }
    } catch {
      unsubscribe()
      throw error
    }
    return unsubscribe
  }

  /// As on a follower, the task waits in this process, and then sends the command in a transaction, where it does not
  /// block. The server reports changes of the keys meanwhile. Returns null after the command's timeout.
  func executeWaiting(_ request: KeyspaceRequest, within limit: Duration?) async throws -> Reply {
    var command: WaitingCommand = try WaitingCommand(request)
    let end: Duration = deadline(after: command.timeout ?? .longest)
    try await command.resolveIDs(in: keyspace)
    var changes: TopicChanges?
    while true {
      try Task.checkCancellation()
      // A cancelled task still waits for the reply, which may hold the only copy of an element.
      let reply: Reply = try await Task { [request = command.request] in
        try await self.reply(to: request, until: deadline(after: limit))
      }.value
      guard reply.isNull, uptime < end else { return reply }
      changes = changes ?? TopicChanges(command.keys.map { .key($0.array) }, on: self)
      // Also finds what changes no key, and serves a user who may not track keys.
      _ = try await changes?.next(within: min(end - uptime, .milliseconds(250)))
    }
  }
}
