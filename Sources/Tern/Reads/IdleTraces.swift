internal import Synchronization

/// A lock-free pool of the `ReadTrace` objects that no read is using. A thread usually gets back the trace that it used
/// last, which is still in its processor's cache. Each slot is an atomic reference, so any thread may use the pool.
struct IdleTraces: ~Copyable, @unchecked Sendable {
  private typealias Slot = Atomic<Unmanaged<ReadTrace>?>

  private static let slotCount: Int = 64
  /// The distance between two slots, in array elements. It puts each slot on its own cache line, so that threads do not
  /// slow each other down.
  private static let stride: Int = 16

  private let slots: UnsafeMutablePointer<Slot> = .allocate(capacity: slotCount * stride)

  init() { for index in 0..<Self.slotCount { (slots + index * Self.stride).initialize(to: Slot(nil)) } }

  deinit {
    for index in 0..<Self.slotCount { slots[index * Self.stride].load(ordering: .acquiring)?.release() }
    slots.deallocate()
  }

  @inline(__always)
  private func slot(of thread: UInt, attempt: Int) -> UnsafeMutablePointer<Slot> {
    let home = Int(truncatingIfNeeded: (UInt64(thread) &* 0x9E37_79B9_7F4A_7C15) &>> 58)
    return slots + ((home &+ attempt) & (Self.slotCount - 1)) &* Self.stride
  }

  /// Removes a trace from the pool, or returns nil if the pool is empty. If the thread's own slot is empty, it takes
  /// another thread's trace, so the number of traces stays at the peak number of concurrent reads.
  func take(for thread: UInt) -> ReadTrace? {
    for attempt in 0..<Self.slotCount {
      let candidate: UnsafeMutablePointer<Slot> = slot(of: thread, attempt: attempt)
      guard candidate.pointee.load(ordering: .relaxed) != nil else { continue }
      if let found: Unmanaged<ReadTrace> = candidate.pointee.exchange(nil, ordering: .acquiring) {
        return found.takeRetainedValue()
      }
    }
    return nil
  }

  /// Returns a trace to the pool, or releases the trace if all slots are full.
  func add(_ trace: ReadTrace, for thread: UInt) {
    let kept: Unmanaged<ReadTrace> = .passRetained(trace)
    for attempt in 0..<Self.slotCount {
      let candidate: UnsafeMutablePointer<Slot> = slot(of: thread, attempt: attempt)
      if candidate.pointee.compareExchange(expected: nil, desired: kept, ordering: .releasing).exchanged { return }
    }
    kept.release()
  }
}
