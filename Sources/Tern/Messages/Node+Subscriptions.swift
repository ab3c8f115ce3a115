internal import TernDrivers
internal import TernEngine
package import TernNode

extension MessageInbox {
  package convenience init(_ names: [Bytes], isPattern: Bool, _ buffer: MessageBuffer) throws(TernError) {
    guard let first: Bytes = names.first else {
      throw TernError(.configuration, "a subscription needs at least one channel")
    }
    guard buffer.messages > 0, buffer.bytes > 0 else {
      throw TernError(
        .configuration, "the buffer of the subscription to '\(first)' must hold at least one message and one byte")
    }
    if let reserved: Bytes = names.first(where: { $0.starts(with: Engine.reservedChannelPrefix) }) {
      throw TernError(
        .configuration, "'\(reserved)' cannot be subscribed to: channels that begin with __tern: are reserved")
    }
    self.init(names: names.map(\.array), isPattern: isPattern, messagesMax: buffer.messages, bytesMax: buffer.bytes)
  }
}

extension Node {
  package func subscriber(for inbox: MessageInbox, within limit: Duration) async throws -> Subscriber {
    // The first sync of a follower would skip a message that the caller publishes next.
    let end: ContinuousClock.Instant = clock.after(limit)
    try await awaitStart(until: end)
    while clock.now < end, try await !whenUnlocked(receivesMessages) {
      try await clock.sleep(for: .milliseconds(10))
    }
    try Task.checkCancellation()
    if try await whenUnlocked({ host.withCore { $0.engine.relocation != nil } }) {
      try await successor.review(on: self, within: limit)
    }
    try await whenUnlocked {
      try enterCoreTyped(refuses: false) { core in core.program.subscriptions.add(inbox) }
    }
    commands.commits.state.openOutcomes.add()
    let waiter: Int? = waiters.addBlocked { core in
      // The main loop may not have passed on the last messages yet.
      core.deliverMessages()
      inbox.end(keepsReady: true)
    }
    guard let waiter else { throw Node.notRunning }
    let subscriber: Subscriber = Subscriber(inbox, coder: coder) {
      [host, waiters, successor] in
      waiters.remove(waiter)
      successor.remove(inbox)
      host.soon { core in core.program.subscriptions.remove(inbox) }
    }
    try await successor.add(inbox, of: self)
    return subscriber
  }

  private func receivesMessages() throws(TernError) -> Bool {
    try enterCoreTyped(refuses: false) { core in core.leaderAddress == .here || core.isConnectedToPrimary }
  }
}
