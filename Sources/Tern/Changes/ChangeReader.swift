internal import Synchronization
internal import TernNode

/// Reads chunks of the log for one feed, and decodes them outside of the node's lock.
final class ChangeReader: Sendable {
  private struct State {
    /// Nil until the node has reached `start`.
    var feed: Int?
    var decoder: ChangeDecoder
    var ready: [Change] = []
    var next = 0
    var shadow: ShadowKeyspace?
    var failure: TernError?
    /// A call of `next` is reading the log, or waiting for it to grow.
    var isReading = false
  }

  private let host: any FeedHost
  private let start: LogPosition
  private let state: Mutex<State>
  private static let chunkBytes = 64 << 10

  /// - Parameter base: the data at `start`, if changes get their values
  init(host: any FeedHost, feed: Int?, start: LogPosition, decoder: ChangeDecoder, base: Snapshot?) {
    self.host = host
    self.start = start
    state = Mutex(State(feed: feed, decoder: decoder, shadow: base.map { ShadowKeyspace($0) }))
  }

  deinit {
    guard let feed = state.withLock({ $0.feed }) else { return }
    host.close(feed: feed)
  }

  func next() async throws -> Change? {
    try Task.checkCancellation()
    try host.checkCaller()
    if let change = try takeReady(orBegins: true) { return change }
    defer { state.withLock { $0.isReading = false } }
    guard let feed = try await begunFeed() else { return nil }
    var round: Int = 0
    while true {
      guard host.isServing else { return nil }
      try host.checkCaller()
      // A command longer than a chunk is read in few steps.
      let limit = state.withLock { max(Self.chunkBytes, $0.decoder.bufferedByteCount) }
      let read = try await host.withCore { core in core.readFeed(feed, limit: limit) }
      switch read {
      case .bytes(let bytes, let end, let replid): try decode(bytes, end: end, replid: replid)
      case .disk(let offset, let limit): try await readFile(feed, from: offset, limit: limit)
      case .tooOld: throw fail(Self.tooSlow)
      case .nothing: try await host.waitForMore(feed: feed, round: round)
      }
      round += 1
      try Task.checkCancellation()
      if let change = try takeReady(orBegins: false) { return change }
    }
  }

  private func begunFeed() async throws -> Int? {
    if let feed = state.withLock({ $0.feed }) { return feed }
    let feed = try await host.awaitFeed(from: start)
    state.withLock { $0.feed = feed }
    return feed
  }

  private static let inUse = TernError(
    .inUse, "another task is already waiting for the next change: each task needs its own feed")

  private static let tooSlow = TernError(
    .tooOld,
    """
    the log no longer contains this consumer's position, as it was too slow or the data were replaced: start from \
    a snapshot
    """
  )

  /// The log in memory no longer reaches back to this position.
  private func readFile(_ feed: Int, from offset: Int64, limit: Int) async throws {
    let bytes: [UInt8]? = try await host.readLogFile(from: offset, limit: limit)
    guard host.isServing else { return }
    guard let bytes else { throw fail(Self.tooSlow) }
    guard !bytes.isEmpty else { return }
    let replid = try await host.withCore { core in core.feedTookFromDisk(feed, from: offset, count: bytes.count) }
    guard let replid else { throw fail(Self.tooSlow) }
    try decode(bytes, end: offset + Int64(bytes.count), replid: replid)
  }

  /// - Parameter orBegins: if nothing is ready, the caller becomes the one that reads
  private func takeReady(orBegins: Bool) throws(TernError) -> Change? {
    let (change, failure) = state.withLock { state -> (Change?, TernError?) in
      if orBegins, state.isReading { return (nil, Self.inUse) }
      if state.next < state.ready.count {
        state.next += 1
        return (state.ready[state.next - 1], nil)
      }
      if orBegins, state.failure == nil { state.isReading = true }
      return (nil, state.failure)
    }
    if let failure { throw failure }
    return change
  }

  private func fail(_ error: TernError) -> TernError {
    state.withLock { $0.failure = error }
    return error
  }

  private func decode(_ bytes: [UInt8], end: Int64, replid: String) throws(TernError) {
    let failure = state.withLock { state -> TernError? in
      state.ready.removeAll(keepingCapacity: true)
      state.next = 0
      do throws(TernError) {
        var ready: [Change] = []
        let shadow = state.shadow
        // In place, as it may hold many megabytes of an incomplete command.
        try state.decoder.decode(bytes, end: end, replid: replid, shadow: shadow) { ready.append($0) }
        if shadow != nil { for index in ready.indices { ready[index].source.coder = host.coder } }
        state.ready = ready
        return nil
      } catch {
        state.failure = error
        return error
      }
    }
    if let failure { throw failure }
  }
}
