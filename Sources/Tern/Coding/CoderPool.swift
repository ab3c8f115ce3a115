internal import Synchronization
internal import TernDrivers

/// The state of one call of a coder, which later calls can use again together with its memory.
protocol PooledCoder: AnyObject {
  init()
  /// Forgets the last call, and frees the memory of an unusually large value.
  func reset()
}

/// Lends coders to threads, without a lock. It lives as long as the process.
///
/// A thread's identity selects a slot, so threads rarely touch the same memory. If the slot is taken, by another thread
/// or by an outer call on this one, the next few are tried. Nothing waits: the last resort is a new coder.
struct CoderPool<Coder: PooledCoder>: @unchecked Sendable {
  struct Loan {
    /// Unmanaged, so that any further reference to it is one that the program has kept.
    fileprivate let coder: Unmanaged<Coder>
    /// False for at most one of a thread's open loans.
    let mayBeNested: Bool
    let thread: UInt
    fileprivate let slot: Slot?

    @inline(__always)
    func withCoder<Value>(_ body: (Coder) throws -> Value) rethrows -> Value {
      try coder._withUnsafeGuaranteedRef(body)
    }

    /// A type may keep its `Decoder`, `Encoder` or container after the call. The coder then leaves the pool and stays
    /// as it is.
    @inline(__always)
    func end() {
      guard let slot else { return coder.release() }
      if isKnownUniquelyReferenced(&slot.coder.pointee) {
        coder._withUnsafeGuaranteedRef { $0.reset() }
      } else {
        slot.coder.pointee = nil
      }
      slot.isTaken.pointee.store(false, ordering: .releasing)
    }
  }

  /// The two parts are separate values, since other threads test the flag while the borrower changes the coder.
  fileprivate struct Slot: Equatable {
    let address: UnsafeMutableRawPointer

    var coder: UnsafeMutablePointer<Coder?> { address.assumingMemoryBound(to: Coder?.self) }
    var isTaken: UnsafeMutablePointer<Atomic<Bool>> { (address + 8).assumingMemoryBound(to: Atomic<Bool>.self) }
  }

  private static var slotBits: Int { 8 }
  private static var attemptsMax: Int { 4 }
  /// Gives each slot a cache line of its own.
  private static var slotBytes: Int { 128 }

  private let slots: UnsafeMutableRawPointer

  init() {
    let count: Int = 1 << Self.slotBits + Self.attemptsMax
    slots = .allocate(byteCount: count * Self.slotBytes, alignment: Self.slotBytes)
    for index in 0..<count {
      slot(index).coder.initialize(to: nil)
      slot(index).isTaken.initialize(to: Atomic(false))
    }
  }

  /// The caller must end the loan.
  @inline(__always)
  func lend() -> Loan {
    let thread: UInt = HostThread.current
    let home: Int = Int(truncatingIfNeeded: (UInt64(thread) &* 0x9E37_79B9_7F4A_7C15) >> (64 - Self.slotBits))
    guard let taken = takeSlot(from: home) else {
      return Loan(coder: .passRetained(Coder()), mayBeNested: true, thread: thread, slot: nil)
    }
    let coder: Unmanaged<Coder> = taken.coder.pointee.map { .passUnretained($0) } ?? fill(taken)
    return Loan(coder: coder, mayBeNested: taken != slot(home), thread: thread, slot: taken)
  }

  @inline(never)
  private func fill(_ slot: Slot) -> Unmanaged<Coder> {
    let coder = Coder()
    slot.coder.pointee = coder
    return .passUnretained(coder)
  }

  @inline(__always)
  private func slot(_ index: Int) -> Slot { Slot(address: slots + index &* Self.slotBytes) }

  @inline(__always)
  private func takeSlot(from home: Int) -> Slot? {
    for index in home..<home &+ Self.attemptsMax where !slot(index).isTaken.pointee.exchange(true, ordering: .acquiring)
    {
      return slot(index)
    }
    return nil
  }
}
