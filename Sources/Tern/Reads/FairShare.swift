internal import Synchronization

/// Runs the work of one observer on the observers' threads, which all observers share fairly.
///
/// This is self-clocked fair queuing. Each observer has a virtual time, which grows by the time that its jobs have run.
/// The job that would end first by that clock runs next. So a cheap observer overtakes all expensive ones, and waits
/// only for a thread to become free, while an expensive one still gets its share.
///
/// `queue` guards the state of all shares. Times are nanoseconds.
final class FairShare: TaskExecutor, @unchecked Sendable {
  private struct Entry {
    let share: FairShare
    let job: UnownedJob
    let virtualStart: UInt64
    /// The expected virtual end, and then the order of arrival.
    let rank: (virtualEnd: UInt64, arrival: UInt64)
  }

  /// The waiting jobs, as a binary heap with the least rank first.
  private struct Queue {
    private var entries: [Entry] = []
    var arrivals: UInt64 = 0
    /// The latest virtual start of a job that has begun.
    var virtualNow: UInt64 = 0

    mutating func insert(_ entry: Entry) {
      entries.append(entry)
      var child: Int = entries.count - 1
      while child > 0, case let parent = (child - 1) / 2, entries[child].rank < entries[parent].rank {
        entries.swapAt(child, parent)
        child = parent
      }
    }

    mutating func removeFirst() -> Entry? {
      guard !entries.isEmpty else { return nil }
      entries.swapAt(0, entries.count - 1)
      let first: Entry? = entries.popLast()
      var parent: Int = 0
      while case var child = 2 * parent + 1, child < entries.count {
        if child + 1 < entries.count, entries[child + 1].rank < entries[child].rank { child += 1 }
        guard entries[child].rank < entries[parent].rank else { break }
        entries.swapAt(child, parent)
        parent = child
      }
      return first
    }
  }

  private static let queue: Mutex<Queue> = Mutex(Queue())

  private var virtualEnd: UInt64 = 0
  /// Remembers long jobs for a while, since an observer has short ones between its runs. With the first value, a new
  /// observer waits for the observers that are known to be cheap.
  private var expectedDuration: UInt64 = 1_000_000

  func enqueue(_ job: consuming ExecutorJob) {
    let job: UnownedJob = UnownedJob(job)
    Self.queue.withLock { queue in
      let start: UInt64 = max(virtualEnd, queue.virtualNow)
      queue.arrivals += 1
      queue.insert(Entry(share: self, job: job, virtualStart: start, rank: (start + expectedDuration, queue.arrivals)))
    }
    OwnThreads.observers.run { Self.runFirstJob() }
  }

  private static func runFirstJob() {
    let first: Entry? = queue.withLock { queue in
      let first: Entry? = queue.removeFirst()
      queue.virtualNow = max(queue.virtualNow, first?.virtualStart ?? 0)
      return first
    }
    guard let first else { return }
    let began: Int = CallSiteHandle.now
    first.job.runSynchronously(on: first.share.asUnownedTaskExecutor())
    let duration: UInt64 = UInt64(clamping: CallSiteHandle.now - began)
    queue.withLock { _ in
      first.share.virtualEnd = max(first.share.virtualEnd, first.virtualStart) + duration
      first.share.expectedDuration = max(duration, first.share.expectedDuration / 2)
    }
  }
}
