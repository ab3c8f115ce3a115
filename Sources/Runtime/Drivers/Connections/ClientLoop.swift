internal import Synchronization
internal import TernEngine
internal import TernNode

/// An event loop with its share of the clients (`io-threads`).
///
/// Most of the time of a short request goes to system calls. Loops make these in parallel, and take the node's lock one
/// at a time to execute what they have read. A connection stays on its loop. The first loop is the host's main loop,
/// which also accepts connections, runs the timers and links, and carries out the effects of all loops.
final class ClientLoop: @unchecked Sendable {
  let reactor: Reactor
  let isMain: Bool
  /// Used on the loop's thread.
  let batch = InputBatch()
  /// An empty buffer for long requests (ClientConnection+LongInput.swift). Used on the loop's thread.
  var sharedInput = InputBuffer()
  private let connections = Atomic<Int>(0)
  private let waitsForLock = Atomic<Bool>(false)
  private let totals = Mutex(Reactor.Totals())

  init(_ reactor: Reactor, isMain: Bool) {
    self.reactor = reactor
    self.isMain = isMain
  }

  var connectionCount: Int { connections.load(ordering: .relaxed) }
  func countConnection(_ change: Int) { connections.add(change, ordering: .relaxed) }

  /// The thread waits for the node's lock. It clears this only while it has the lock, so a thread that has the lock and
  /// reads true knows that this loop stands still until it releases the lock.
  var isWaitingForLock: Bool {
    get { waitsForLock.load(ordering: .acquiring) }
    set { waitsForLock.store(newValue, ordering: .releasing) }
  }

  /// Counts reads and writes for INFO. Call this under the lock.
  @inline(__always)
  func noteTraffic(_ engine: Engine, reads: Int, writes: Int, bytes: Int) {
    engine.noteTimeSlices(reads: reads, writes: writes, bytes: bytes)
    if !isMain { engine.noteThreadedTimeSlices(reads: reads, writes: writes) }
  }

  /// On another thread, this returns the totals as of the previous call, since only the loop's own thread can measure
  /// them.
  func measure() -> Reactor.Totals {
    if reactor.isCurrent { return reactor.totals }
    reactor.execute { [self] in
      let present: Reactor.Totals = reactor.totals
      totals.withLock { $0 = present }
    }
    return totals.withLock { $0 }
  }

  /// Starts up to `count` loops. There is always a main loop, even if it has failed; other loops that fail are left
  /// out.
  static func start(_ count: Int, usesPoll: Bool, clock: HostClock) -> [ClientLoop] {
    (0..<max(1, count)).compactMap { index in
      let reactor = Reactor(poller: usesPoll ? PollPoller() : nil, clock: clock)
      return index == 0 || reactor.failure == nil ? ClientLoop(reactor, isMain: index == 0) : nil
    }
  }

  /// The default of `io-threads` for a server. Saves, the append-only file and the system's network code need cores,
  /// too. Beyond four loops, pipelined requests mostly wait for the lock.
  static func defaultCount(cores: Int) -> Int { max(1, min(4, cores / 4)) }
}
