internal import TernEngine
internal import TernNode

/// The memory that a connection holds between two batches, as last reported to the node.
struct NotedBuffers: Equatable {
  /// Smaller changes are reported together with the next one.
  private static let unsentStep = 16 << 10

  var input = 0
  var capacity = 0
  var unsent = 0
  /// Replies were counted before they were sent.
  var isOutdated = false

  func isOutdated(unsent: Int) -> Bool { isOutdated || abs(unsent - self.unsent) >= Self.unsentStep }
}

/// The engine accounts for this memory (see `MemoryAccount`). A connection without unsent or unprocessed data holds
/// none, so most batches have nothing to report.
extension ClientConnection {
  /// Reports the memory held here if it has changed. This may close the connection (`maxmemory-clients`).
  func noteBuffers() {
    guard isOpen, let session else { return }
    let held = NotedBuffers(input: pending.count, capacity: pending.capacity, unsent: unsentBytes)
    guard held != noted else { return }
    noted = held
    scheduleAging()
    host.withCore {
      $0.engine.noteBuffers(of: session, input: held.input, capacity: held.capacity, unsent: held.unsent)
    }
  }

  /// Called under the lock before large replies are sent. If clients' memory is limited, they count immediately, as in
  /// Redis.
  func noteReplies(_ session: Session, _ core: NodeCore) {
    guard core.engine.settings.memory.clientsBytesMax > 0 else { return }
    noted.isOutdated = true
    core.engine.noteBuffers(
      of: session, input: pending.count, capacity: pending.capacity, unsent: unsentBytes + taken.count)
  }

  /// All of it is consumed.
  func clearPending() {
    pending.removeAll()
    if pending.capacity > Self.keptBytesMax || isClosing { pending.shrink() } else { shareInput() }
  }

  /// A larger buffer is freed at once.
  private static let keptBytesMax = 4 << 20

  private func agePending() {
    pending.age()
    noteBuffers()
    scheduleAging()
  }

  private func scheduleAging() {
    guard isOpen, agingTask == nil, pending.capacity > 0 else { return }
    agingTask = reactor.schedule(inMilliseconds: InputBuffer.agingMilliseconds) { [weak self] in
      self?.agingTask = nil
      self?.agePending()
    }
  }
}
