internal import TernNode

/// How up to date the data of a read must be. See ``TernKeyspace/with(consistency:)``. The default is ``leader``.
public enum ReadConsistency: Hashable, Sendable {
  /// Reads whatever data this node has now, without contacting another node. On a follower the data may be
  /// arbitrarily old. On a leader they may include writes that are not acknowledged yet.
  case local
  /// Includes every write that was acknowledged more than `behind` ago, and may include writes that are not
  /// acknowledged yet. A follower asks the leader once per such interval, however many reads there are.
  case atMost(behind: Duration)
  /// A linearizable read. It includes every write that was acknowledged before the read began, and, with
  /// a quorum, nothing that a failover can undo. A follower without a read lease asks the leader first.
  /// Without a quorum, a primary that has been replaced but does not know it yet can return outdated data.
  ///
  /// An error of a read closure also needs the leader's confirmation. Without a leader, the call throws
  /// ``TernError/Code/stale`` instead of that error.
  case leader
  /// Includes every write up to a ``ConsistencyToken``, for example to read your own writes, and may include writes
  /// that are not acknowledged yet. The node waits until it has those writes, and normally sends no request.
  case after(ConsistencyToken)
}

extension SnapshotBoard {
  @inline(__always)
  func find(for consistency: ReadConsistency, at time: Int64) -> Lookup {
    switch consistency {
    case .local: find(.local, at: time)
    case .atMost(let age): find(.behind(age.wholeNanoseconds / 1_000_000), at: time)
    case .leader: find(.linearizable, at: time)
    case .after(let token): find(including: token.position)
    }
  }
}

/// Heap storage for the result of a closure's latest run. It replaces a variable of type `Value?`, because handling an
/// optional of a generic type would take a sixth of the time of a short read. The owner must call `deallocate`.
struct ResultRoom<Value> {
  private let address: UnsafeMutablePointer<Value>
  private var isFilled: Bool = false

  @inline(__always)
  init() { address = .allocate(capacity: 1) }

  @inline(__always)
  mutating func fill(from db: borrowing Reader, _ body: (borrowing Reader) throws -> Value) throws {
    if exchange(&isFilled, with: false) { address.deinitialize(count: 1) }
    address.initialize(to: try body(db))
    isFilled = true
  }

  @inline(__always)
  mutating func take() throws -> Value {
    guard exchange(&isFilled, with: false) else { throw Node.notRunning }
    return address.move()
  }

  @inline(__always)
  func deallocate() {
    if isFilled { address.deinitialize(count: 1) }
    address.deallocate()
  }
}

extension Node {
  /// Suspends until the signal is set, the node stops, or the task is cancelled.
  func movement(_ signal: WakeSignal) async {
    guard let waiter = waiters.add({ _ in signal.set() }) else { return }
    defer { waiters.remove(waiter) }
    await withTaskCancellationHandler {
      await signal.wait()
    } onCancel: {
      signal.set()
    }
  }
}
