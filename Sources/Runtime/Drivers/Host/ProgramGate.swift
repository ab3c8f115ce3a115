internal import Synchronization

/// Decides which of the program's threads may call the node: none unless it serves, and none from within a read
/// closure. Such a call would see another moment than the closure's.
///
/// Each reading thread marks a cache line of its own. One that finds none is not noticed, which cannot cause a
/// deadlock.
package struct ProgramGate: ~Copyable, @unchecked Sendable {
  private static let slotCount: Int = 64
  private static let slotsTried: Int = 4
  private static let stride: Int = 16

  private let slots: UnsafeMutablePointer<Atomic<UInt>> = .allocate(capacity: slotCount * stride)
  private let wasUsed: Atomic<Bool> = Atomic(false)
  /// The node serves, and has never run such a closure. The shortest reads check nothing else.
  private let admitsAll: Atomic<Bool> = Atomic(false)
  let isServing: Atomic<Bool> = Atomic(false)

  init() { for index in 0..<Self.slotCount { (slots + index * Self.stride).initialize(to: Atomic(0)) } }

  deinit { slots.deallocate() }

  package func setServing(_ serves: Bool) {
    admitsAll.store(serves, ordering: .releasing)
    isServing.store(serves, ordering: .releasing)
  }

  @inline(__always)
  var admitsCaller: Bool {
    admitsAll.load(ordering: .relaxed) || isServing.load(ordering: .relaxed) && !hasSlot(HostThread.current)
  }

  private static func position(of thread: UInt, _ attempt: Int) -> Int {
    ((SharedReads.home(of: thread) &+ attempt) & (slotCount - 1)) &* stride
  }

  /// Returns the argument for `endReading`.
  package func beginReading(_ thread: UInt) -> Int? {
    if admitsAll.load(ordering: .relaxed) { admitsAll.store(false, ordering: .relaxed) }
    if !wasUsed.load(ordering: .relaxed) { wasUsed.store(true, ordering: .relaxed) }
    for attempt in 0..<Self.slotsTried {
      let position: Int = Self.position(of: thread, attempt)
      if slots[position].compareExchange(expected: 0, desired: thread, ordering: .relaxed).exchanged { return position }
    }
    return nil
  }

  package func endReading(_ position: Int?) { if let position { slots[position].store(0, ordering: .relaxed) } }

  @inline(__always)
  func isReading(_ thread: UInt) -> Bool { wasUsed.load(ordering: .relaxed) && hasSlot(thread) }

  @inline(never)
  private func hasSlot(_ thread: UInt) -> Bool {
    for attempt in 0..<Self.slotsTried
    where slots[Self.position(of: thread, attempt)].load(ordering: .relaxed) == thread { return true }
    return false
  }
}
