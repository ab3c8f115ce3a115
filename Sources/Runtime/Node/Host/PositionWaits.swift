internal import TernEngine

/// A position in the log of a history, as in the tokens of the embedding program.
package struct HistoryPosition: Hashable, Sendable {
  /// 40 hex digits.
  package var replid: String
  /// Bytes of the log before it.
  package var offset: Int64

  package init(replid: String, offset: Int64) {
    self.replid = replid
    self.offset = offset
  }
}

/// Calls of the embedding program that wait until this node's data, or its disk, reach a position.
package final class PositionWaits: NodePart {
  private struct Disk {
    let offset: Int64
    /// In `steadyTime`.
    let deadline: Int64
    let completion: (WriteOutcome) -> Void
  }

  /// A wait for a quorum that is shorter than the quorum's own timeout. The first result counts.
  private final class Limited {
    /// In `steadyTime`.
    let deadline: Int64
    private var completion: ((WriteOutcome) -> Void)?

    init(until deadline: Int64, _ completion: @escaping (WriteOutcome) -> Void) {
      self.deadline = deadline
      self.completion = completion
    }

    var isOver: Bool { completion == nil }

    func end(_ outcome: WriteOutcome) {
      let completion = self.completion
      self.completion = nil
      completion?(outcome)
    }
  }

  /// Each is called once, when the log has grown, more of it is committed, or the history has changed. It then checks
  /// the position itself.
  @exclusivity(unchecked) private(set) var wakes: [@Sendable () -> Void] = []
  private var disk: [Disk] = []
  private var limited: [Limited] = []
  /// The program has a position. It would become invalid if the first replica caused the log to be renamed.
  var isUsed = false

  /// Calls `wake` once, under the lock, when the data of this node change, and after a tenth of a second at the latest.
  package func awaitMovement(_ wake: @escaping @Sendable () -> Void) { wakes.append(wake) }

  func wakeAll() {
    let due = wakes
    wakes = []
    for wake in due { wake() }
  }

  /// Calls `completion` when the program's latest write is on this node's disk.
  func awaitDisk(until deadline: Int64, durable: Int64?, _ completion: @escaping (WriteOutcome) -> Void) {
    let offset = engine.log.endOffset
    guard offset > durable ?? .min else { return completion(.durable) }
    disk.append(.init(offset: offset, deadline: deadline, completion: completion))
  }

  /// - Parameter durable: `AOFState.durableOffset`
  func checkDisk(durable: Int64?) {
    guard !disk.isEmpty else { return }
    let now: Int64 = steadyTime
    let waiting = disk
    disk = []
    for wait in waiting {
      if wait.offset <= durable ?? .min {
        wait.completion(.durable)
      } else if durable == nil || now >= wait.deadline {
        wait.completion(.uncertain("UNCERTAIN the disk did not take the write in time; it may or may not survive"))
      } else {
        disk.append(wait)
      }
    }
  }

  /// Returns a completion that `checkLimits` forestalls after the deadline.
  func limit(_ completion: @escaping (WriteOutcome) -> Void, until deadline: Int64) -> (WriteOutcome) -> Void {
    let wait: Limited = Limited(until: deadline, completion)
    limited.append(wait)
    return wait.end
  }

  /// Ends waits for a quorum whose deadline has passed.
  func checkLimits() {
    guard !limited.isEmpty else { return }
    let now: Int64 = steadyTime
    let waiting = limited
    limited = []
    for wait in waiting where !wait.isOver {
      if now >= wait.deadline { wait.end(.uncertain(Holding.timeoutText)) } else { limited.append(wait) }
    }
  }

  /// The node is stopping, so all waits end.
  func endAll(durable: Int64?) {
    wakeAll()
    let waiting = disk
    disk = []
    for wait in waiting {
      wait.completion(
        wait.offset <= durable ?? .min
          ? .durable : .uncertain("UNCERTAIN the node ended; the write may or may not be on its disk"))
    }
  }
}
