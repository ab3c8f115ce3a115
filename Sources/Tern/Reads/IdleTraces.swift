internal import Synchronization

/// The traces that no read uses at the moment. A thread gets back the one that it used last, which is still in its
/// processor's cache.
struct IdleTraces: ~Copyable, @unchecked Sendable {
  private typealias Slot = Atomic<Unmanaged<ReadTrace>?>

  private static let slotCount: Int = 64
  /// Gives each slot its own cache line.
  private static let stride: Int = 16

  private let slots: UnsafeMutablePointer<Slot> = .allocate(capacity: slotCount * stride)

  init() { for index in 0..<Self.slotCount { (slots + index * Self.stride).initialize(to: Slot(nil)) } }

  deinit {
    for index in 0..<Self.slotCount { slots[index * Self.stride].load(ordering: .acquiring)?.release() }
    slots.deallocate()
  }

  @inline(__always)
  private func slot(of thread: UInt, _ attempt: Int) -> UnsafeMutablePointer<Slot> {
    let home = Int(truncatingIfNeeded: (UInt64(thread) &* 0x9E37_79B9_7F4A_7C15) &>> 58)
    return slots + ((home &+ attempt) & (Self.slotCount - 1)) &* Self.stride
  }

  /// Falls back on the trace of another thread, so there are only as many as there were reads at one time.
  func take(for thread: UInt) -> ReadTrace? {
    for attempt in 0..<Self.slotCount where slot(of: thread, attempt).pointee.load(ordering: .relaxed) != nil {
      if let found: Unmanaged<ReadTrace> = slot(of: thread, attempt).pointee.exchange(nil, ordering: .acquiring) {
        return found.takeRetainedValue()
      }
    }
    return nil
  }

  func add(_ trace: ReadTrace, for thread: UInt) {
    let kept: Unmanaged<ReadTrace> = .passRetained(trace)
    for attempt in 0..<Self.slotCount
    where slot(of: thread, attempt).pointee.compareExchange(expected: nil, desired: kept, ordering: .releasing)
      .exchanged
    { return }
    kept.release()
  }
}
