internal import TernNode

/// How fresh a read must be; see ``Node/read(_:within:database:fileID:line:_:)``.
public enum ReadConsistency: Hashable, Sendable {
  /// The node's current data. On a follower they may be arbitrarily old. On a leader they may include writes that are
  /// not acknowledged yet. Sends nothing, like ``Node/read(database:fileID:line:_:)``.
  case local
  /// At least everything that was acknowledged until that long ago, and perhaps writes that are not acknowledged yet. A
  /// follower asks the leader once in that time, however many reads there are.
  case atMost(behind: Duration)
  /// Linearizable: includes everything that was acknowledged before the read began, and, with `tern-durability quorum`,
  /// nothing that a failover can undo. A follower without a read lease asks the leader first. Without a quorum, a
  /// primary that was deposed and does not know it yet can give a wrong answer.
  case leader
  /// Everything up to a ``ConsistencyToken``, for instance your own writes, and perhaps writes that are not
  /// acknowledged yet. Sends nothing.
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

/// Holds the result of a closure's last run. An optional of a generic type would take a sixth of a short read.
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
  /// Reads one consistent state of this node's data, as soon as they are fresh enough. It uses a snapshot, and so
  /// delays no writer.
  ///
  /// An error of `body` is as fresh as its result would be. `body` runs again in rare cases, such as a failover.
  ///
  /// - Parameters:
  ///   - limit: how long the read may take; nil: ``Configuration/leaderTimeout``, or any time for
  ///     ``ReadConsistency/local``.
  ///   - body: runs on the caller's thread. Long queries and loops of reads throw after a cancellation, or at the
  ///     limit.
  /// - Throws: the errors of ``read(database:fileID:line:_:)``; `CancellationError`; ``TernError/Code/stale`` at the
  ///   limit (no leader, a broken link, a token for writes that a failover has lost, or a long scan).
  public nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0, fileID: StaticString = #fileID,
    line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    var room = ResultRoom<Value>()
    defer { room.deallocate() }
    var call: ReadCall = reads.begin(
      consistency, within: limit, ReadTarget(database: database, site: CallSite(fileID, line)))
    if try !reads.finishAtOnce(&call, { try room.fill(from: $0, body) }) {
      try await reads.finish(&call, on: self) { try room.fill(from: $0, body) }
    }
    return try room.take()
  }

  /// Returns when the signal is set, the node stops or the task is cancelled.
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
