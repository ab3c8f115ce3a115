internal import TernEngine
internal import TernNode

/// Runs reads on snapshots, such as searches and KEYS of a large database, so that only their callers wait.
///
/// They have threads of their own, as saves and full syncs must not wait for them. There are several even on one core,
/// so that a slow read does not delay all others, and only a few, as each snapshot keeps overwritten data in memory.
final class SnapshotReaders: Sendable {
  private static let retryMilliseconds: Int64 = 5

  private let threads: ThreadPool = ThreadPool(threadsMax: min(max(4, ProcessorCount.current()), 16))
  private let isStopping: Flag = Flag()

  func submit(_ read: PendingRead, _ host: NodeHost) {
    threads.submit { [self] isActive in
      guard isActive else { return }
      let opened: Int64 = host.clock.wallMilliseconds()
      host.withCore { read.open(in: $0, now: opened) }
      read.run(isStopping: isStopping) { host.clock.monotonicNanoseconds() }
      let closed: Int64 = host.clock.wallMilliseconds()
      guard !host.withCore({ read.close(in: $0, now: closed) }) else { return }
      host.mainLoop.execute { [self] in
        _ = host.mainLoop.schedule(inMilliseconds: Self.retryMilliseconds) { [self] in submit(read, host) }
      }
    }
  }

  /// Cancels all reads, and returns when they have ended.
  func stop() {
    isStopping.raise()
    threads.end()
  }
}
