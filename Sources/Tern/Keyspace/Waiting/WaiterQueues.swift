internal import Synchronization

/// Tasks that wait for the same elements, in order of arrival. Only the first task in a queue asks the leader, so that
/// one new element does not cause a request from each task.
final class WaiterQueues: Sendable {
  /// A task in a queue. Its signal is set when the task reaches the front of the queue.
  final class Waiter: Sendable {
    fileprivate let queueKey: [Bytes]?
    let becameFirst: WakeSignal = WakeSignal()

    fileprivate init(_ queueKey: [Bytes]?) { self.queueKey = queueKey }
  }

  private let queues: Mutex<[[Bytes]: [Waiter]]> = Mutex([:])

  /// - Parameter queueKey: nil for a task that competes with nobody
  func join(_ queueKey: [Bytes]?) -> Waiter {
    let waiter: Waiter = Waiter(queueKey)
    let isFirst: Bool = queues.withLock { queues in
      guard let queueKey else { return true }
      queues[queueKey, default: []].append(waiter)
      return queues[queueKey]?.count == 1
    }
    if isFirst { waiter.becameFirst.set() }
    return waiter
  }

  func leave(_ waiter: Waiter) {
    guard let queueKey: [Bytes] = waiter.queueKey else { return }
    let first: Waiter? = queues.withLock { queues in
      queues[queueKey]?.removeAll { $0 === waiter }
      if queues[queueKey]?.isEmpty == true { queues[queueKey] = nil }
      return queues[queueKey]?.first
    }
    first?.becameFirst.set()
  }
}
