internal import Synchronization
internal import TernNode

/// While memory is short, makes the C library return freed buffers to the system, such as those of the log and of large
/// requests.
final class AllocatorTrimmer: Sendable {
  private static let intervalNanoseconds: Int64 = 1_000_000_000
  /// A thread that allocates may have to wait meanwhile, so trimming gets about this fraction of the time.
  private static let timeDivisor: Int64 = 50

  /// `.max` while it runs.
  private let dueAt: Atomic<Int64> = Atomic(0)

  /// Called on the main loop.
  func tick(_ memory: ProcessMemory, _ host: NodeHost) {
    guard MemoryBudget.isShort(memory), FileClock.monotonicNanoseconds() >= dueAt.load(ordering: .relaxed) else {
      return
    }
    dueAt.store(.max, ordering: .relaxed)
    host.inBackground { [self] in
      let start: Int64 = FileClock.monotonicNanoseconds()
      Allocator.returnFreedBuffers()
      let duration: Int64 = FileClock.monotonicNanoseconds() - start
      // The bound is for a thread that has had to wait for a core.
      let interval: Int64 = min(
        max(Self.intervalNanoseconds, duration * Self.timeDivisor), 5 * Self.intervalNanoseconds)
      dueAt.store(start + interval, ordering: .relaxed)
    }
  }
}
