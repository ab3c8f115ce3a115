internal import Synchronization

/// The task executor of one observer. It runs the observer's jobs on the threads that all observers share, and divides
/// the time of those threads fairly.
///
/// The algorithm is self-clocked fair queuing. Each observer has a virtual time, which grows by the time for which its
/// jobs have run. The job with the earliest expected end in virtual time runs next. So a cheap observer overtakes all
/// expensive observers and waits only for a free thread, while an expensive observer still gets its share.
///
/// The mutex `queue` guards the state of all instances. Times are nanoseconds.
final class FairShare: TaskExecutor, @unchecked Sendable {
  private struct Entry {
    let share: FairShare
    let job: UnownedJob
    let virtualStart: UInt64
    /// The sort key: jobs run in the order of their expected end in virtual time, and ties in the order of arrival.
    let rank: (virtualEnd: UInt64, arrival: UInt64)
  }

  /// The jobs that wait for a thread, as a binary min-heap ordered by rank.
  private struct Queue {
    private var entries: [Entry] = []
    var arrivals: UInt64 = 0
    /// The queue's virtual clock: the greatest `virtualStart` of any job that has begun to run.
    var virtualNow: UInt64 = 0

    mutating func insert(_ entry: Entry) {
      entries.append(entry)
      var child: Int = entries.count - 1
      while child > 0 {
        let parent: Int = (child - 1) / 2
        guard entries[child].rank < entries[parent].rank else { break }
        entries.swapAt(child, parent)
        child = parent
      }
    }

    mutating func removeFirst() -> Entry? {
      guard !entries.isEmpty else { return nil }
      entries.swapAt(0, entries.count - 1)
      let first: Entry? = entries.popLast()
      var parent: Int = 0
      while 2 * parent + 1 < entries.count {
        var child: Int = 2 * parent + 1
        if child + 1 < entries.count, entries[child + 1].rank < entries[child].rank { child += 1 }
        guard entries[child].rank < entries[parent].rank else { break }
        entries.swapAt(child, parent)
        parent = child
      }
      return first
    }
  }

  private static let queue: Mutex<Queue> = Mutex(Queue())

  /// The virtual time at which this observer's latest job ended.
  private var virtualEnd: UInt64 = 0
  /// The estimated duration of this observer's next job. The estimate at most halves with each job, because an observer
  /// has short jobs between its expensive runs. The initial millisecond ranks a new observer after the observers that
  /// are known to be cheap.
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
