internal import Synchronization
internal import TernDrivers

/// The state of one call of a coder, which later calls can use again together with its memory and its plans.
protocol PooledCoder: AnyObject {
  /// See `ContainerPlans.canReuse`.
  static var canReuseContainers: Bool { get }
  init()
  var plans: ContainerPlans { get set }
  /// Forgets the last call, and frees the memory of an unusually large value.
  func reset()
}

/// Lends coders to threads, without a lock. It lives as long as the process.
///
/// A thread's identity selects a slot, so threads rarely touch the same memory. If the slot is taken, by another thread or by an outer call
/// on this one, the next few are tried. Nothing waits: the last resort is a new coder.
struct CoderPool<Coder: PooledCoder>: @unchecked Sendable {
  struct Loan {
    /// Unmanaged, so that any further reference to it is one that the program has kept.
    let coder: Unmanaged<Coder>
    /// False for at most one of a thread's open loans.
    let mayBeNested: Bool
    fileprivate let slot: UnsafeMutablePointer<Slot>?

    /// A type may keep its `Decoder`, `Encoder` or container after the call. The coder then leaves the pool and stays as it is.
    @inline(__always)
    func end() {
      guard let slot else { return coder.release() }
      coder._withUnsafeGuaranteedRef { $0.plans.endCall() }
      if isKnownUniquelyReferenced(&slot.pointee.coder) {
        coder._withUnsafeGuaranteedRef { $0.reset() }
      } else {
        slot.pointee.coder.take()?.plans = ContainerPlans()
      }
      slot.pointee.isTaken.store(false, ordering: .releasing)
    }
  }

  fileprivate struct Slot: ~Copyable {
    let isTaken: Atomic<Bool> = Atomic(false)
    var coder: Coder?
  }

  private static var slotBits: Int { 8 }
  private static var attemptsMax: Int { 4 }
  /// Gives each slot a cache line of its own.
  private static var slotBytes: Int { 128 }

  private let slots: UnsafeMutableRawPointer

  init() {
    let count: Int = 1 << Self.slotBits + Self.attemptsMax
    slots = .allocate(byteCount: count * Self.slotBytes, alignment: Self.slotBytes)
    for index in 0..<count { (slots + index * Self.slotBytes).bindMemory(to: Slot.self, capacity: 1).initialize(to: Slot()) }
  }

  /// The caller must end the loan.
  @inline(__always)
  func lend() -> Loan {
    let thread: UInt = HostThread.current
    let home: Int = Int(truncatingIfNeeded: (UInt64(thread) &* 0x9E37_79B9_7F4A_7C15) >> (64 - Self.slotBits))
    guard let taken = takeSlot(from: home) else { return Loan(coder: .passRetained(Coder()), mayBeNested: true, slot: nil) }
    let coder: Unmanaged<Coder> = taken.pointee.coder.map { .passUnretained($0) } ?? fill(taken)
    coder._withUnsafeGuaranteedRef { $0.plans.beginCall(on: thread) }
    return Loan(coder: coder, mayBeNested: taken != slot(home), slot: taken)
  }

  @inline(never)
  private func fill(_ slot: UnsafeMutablePointer<Slot>) -> Unmanaged<Coder> {
    let coder = Coder()
    if Coder.canReuseContainers { coder.plans.enable() }
    slot.pointee.coder = coder
    return .passUnretained(coder)
  }

  @inline(__always)
  private func slot(_ index: Int) -> UnsafeMutablePointer<Slot> { (slots + index &* Self.slotBytes).assumingMemoryBound(to: Slot.self) }

  @inline(__always)
  private func takeSlot(from home: Int) -> UnsafeMutablePointer<Slot>? {
    for index in home..<home &+ Self.attemptsMax where !slot(index).pointee.isTaken.exchange(true, ordering: .acquiring) {
      return slot(index)
    }
    return nil
  }
}
