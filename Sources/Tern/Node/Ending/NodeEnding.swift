internal import Synchronization
internal import TernDrivers

/// Ends a node without a reference to it, as the process may end, or the program may have released the node.
///
/// Nothing may refer to a `Node` weakly: its reference count would move out of line, and each operation of the program
/// would take up to a third more instructions.
final class NodeEnding: Sendable {
  let ended: Ended
  let notice: StopNotice = StopNotice()
  /// A second request would interrupt the first, and the save that it has started.
  let isRequested = Atomic(false)
  private let host: NodeHost
  private let waiters: Waiters
  private let isClosing = Atomic(false)
  private let closed = EndSignal()

  init(host: NodeHost, ended: Ended, waiters: Waiters) {
    self.host = host
    self.ended = ended
    self.waiters = waiters
  }

  /// - Parameter now: Do not wait for replicas.
  func request(now: Bool) {
    guard !isRequested.exchange(true, ordering: .relaxed) else { return }
    host.requestShutdown(save: nil, now: now, force: true)
  }

  /// Closes the ports and files. Blocks until that is done, also if another thread has begun with it.
  func close() {
    guard !isClosing.exchange(true, ordering: .relaxed) else { return closed.wait() }
    host.stop()
    ProcessEnd.remove(self)
    closed.set()
  }

  /// As `Node.stop`, without waiting for replicas. Blocks.
  func stopAtOnce() {
    host.gate.setServing(false)
    waiters.endAll(in: host)
    if !ended.isFinished { request(now: true) }
    ended.wait()
    close()
  }
}

/// Lets several callers wait for the end of a node.
final class Ended: Sendable {
  private struct State {
    var isOver = false
    var waiting: [CheckedContinuation<Void, Never>] = []
  }
  private let state = Mutex(State())
  private let outcome = EndSignal()

  func finish() {
    outcome.set()
    let waiting = state.withLock { state in
      state.isOver = true
      defer { state.waiting = [] }
      return state.waiting
    }
    for continuation in waiting { continuation.resume() }
  }

  var isFinished: Bool { outcome.isSet }
  func wait() { outcome.wait() }

  var value: Void {
    get async {
      await withCheckedContinuation { continuation in
        let isOver = state.withLock { state in
          if !state.isOver { state.waiting.append(continuation) }
          return state.isOver
        }
        if isOver { continuation.resume() }
      }
    }
  }
}
