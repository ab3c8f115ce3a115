internal import CTern
internal import Synchronization
package import TernEngine

/// Lets threads of the embedding program read side by side while nobody needs the node's lock. The idea is that of
/// BRAVO (Dice and Kogan, 2019): a reader announces itself in a cache line of its own, so readers do not slow each
/// other down.
///
/// The holder of the lock opens the keyspace to readers when it releases the lock after some reads. The next holder
/// closes it, and waits until all readers have left. So no reader is ever inside while the lock's holder works:
///
/// - A reader marks its slot as used, takes it, and then checks the phase. The holder changes the phase, and then
///   checks the used slots. All of these are sequentially consistent, so either the reader sees the new phase and
///   leaves, or the holder sees the reader and waits.
/// - A reader sees all earlier writes, as it reads the phase that was stored after them. The holder sees a reader's
///   counters, as it reads the slot that was released after them.
///
/// While writes are rare, a single write of the program only pauses the readers: it opens the keyspace again itself,
/// and they wait for that without touching the lock.
///
/// A handle; its owner calls `destroy`.
struct SharedReads {
  static let slotCount: Int = 64
  private static let slotsTried: Int = 4
  /// Processors fetch cache lines in pairs.
  private static let lineBytes: Int = 128
  /// Closing costs about as much as this many shared reads save.
  private static let worthwhileReads: Int64 = 25
  /// Writes come in bursts, so earlier reads make up for a few of them.
  private static let creditMax: Int64 = 150
  /// The number of reads under the lock before the keyspace is opened. It doubles whenever opening was not worthwhile.
  private static let delays: ClosedRange<Int> = 2...16_384

  /// Not an enum, whose raw value would be checked at each load.
  private struct Phase: RawRepresentable, AtomicRepresentable {
    let rawValue: UInt8
    static var closed: Phase { Phase(rawValue: 0) }
    static var open: Phase { Phase(rawValue: 1) }
    static var closing: Phase { Phase(rawValue: 2) }
    /// Closing or closed, and probably open again in a moment.
    static var paused: Phase { Phase(rawValue: 3) }
  }

  private struct Control: ~Copyable {
    let phase = Atomic<Phase>(.closed)
    let awaitsReader = Atomic<Bool>(false)
    /// A bit for each slot that has ever been taken.
    let usedSlots = Atomic<UInt64>(0)
  }

  /// Only the lock's holder changes this, while no reader is inside.
  private struct Opening {
    /// The shared reads beyond `worthwhileReads` for each closing.
    var credit: Int64 = 0
    var delay: Int = SharedReads.delays.lowerBound
    var lockedReads: Int = 0
  }

  /// The thread that uses it; 0 while it is free.
  fileprivate typealias Slot = Atomic<UInt>

  private struct Counts {
    var hits: Int64 = 0
    var misses: Int64 = 0
  }

  /// The first line has `Control` and the keyspace, the second `Opening`, and each further one a `Slot` and its
  /// `Counts`. Atomics share no structure with plain values, since Swift counts a change of one property as a change of
  /// the whole.
  private let control: UnsafeMutablePointer<Control>

  init() {
    let memory = UnsafeMutableRawPointer.allocate(
      byteCount: (2 + Self.slotCount) * Self.lineBytes, alignment: Self.lineBytes)
    control = memory.bindMemory(to: Control.self, capacity: 1)
    control.initialize(to: Control())
    UnsafeMutableRawPointer(control + 1).initializeMemory(as: SharedKeyspace?.self, to: nil)
    (memory + Self.lineBytes).initializeMemory(as: Opening.self, to: Opening())
    for i in 2..<2 + Self.slotCount {
      let slot: UnsafeMutablePointer<Slot> = (memory + i * Self.lineBytes).bindMemory(to: Slot.self, capacity: 1)
      slot.initialize(to: Slot(0))
      UnsafeMutableRawPointer(slot + 1).initializeMemory(as: Counts.self, to: Counts())
    }
  }

  func destroy() { control.deallocate() }

  /// Tells this node's lock from those of other nodes.
  var lockID: NestedLocks.LockID { UInt(bitPattern: control) }

  @inline(__always)
  private var opening: UnsafeMutablePointer<Opening> {
    (UnsafeMutableRawPointer(control) + Self.lineBytes).assumingMemoryBound(to: Opening.self)
  }

  @inline(__always)
  private var keyspace: UnsafeMutablePointer<SharedKeyspace?> {
    UnsafeMutableRawPointer(control + 1).assumingMemoryBound(to: SharedKeyspace?.self)
  }

  @inline(__always)
  private func slot(_ index: Int) -> UnsafeMutablePointer<Slot> {
    (UnsafeMutableRawPointer(control) + (2 &+ index) &* Self.lineBytes).assumingMemoryBound(to: Slot.self)
  }

  @inline(__always)
  private func counts(of slot: UnsafeMutablePointer<Slot>) -> UnsafeMutablePointer<Counts> {
    UnsafeMutableRawPointer(slot + 1).assumingMemoryBound(to: Counts.self)
  }

  @inline(__always)
  private func forEachUsedSlot(_ body: (UnsafeMutablePointer<Slot>) -> Void) {
    var used: UInt64 = control.pointee.usedSlots.load(ordering: .sequentiallyConsistent)
    while used != 0 {
      body(slot(used.trailingZeroBitCount))
      used &= used &- 1
    }
  }

  // MARK: readers

  @inline(__always)
  var isOpen: Bool { control.pointee.phase.load(ordering: .relaxed) == .open }

  @inline(__always)
  var isPaused: Bool { control.pointee.phase.load(ordering: .relaxed) == .paused }

  /// Waits for some microseconds at most. Returns whether the keyspace is open.
  @inline(never)
  func awaitReopening() -> Bool {
    var attempts: Int = 4 * CoreLock.attemptsMax
    while isPaused, attempts > 0 {
      tern_pause()
      attempts -= 1
    }
    return isOpen
  }

  /// The first slot that a thread tries. Threads are numbered by the addresses of their stacks, which Fibonacci hashing
  /// spreads evenly.
  @inline(__always)
  static func home(of thread: UInt) -> Int { Int(truncatingIfNeeded: (UInt64(thread) &* 0x9e37_79b9_7f4a_7c15) &>> 58) }

  /// Looks up a key. Returns nil if the caller has to take the lock.
  ///
  /// - Parameter type: see `SharedKeyspace.find`
  @inline(__always)
  func begin(_ key: UnsafeRawBufferPointer, _ type: ValueType?, thread: UInt, clock: () -> Int64) -> SharedRead? {
    guard let slot: UnsafeMutablePointer<Slot> = takeSlot(thread) else { return nil }
    if _slowPath(control.pointee.phase.load(ordering: .sequentiallyConsistent) != .open), !reenter(slot, thread) {
      return nil
    }
    switch keyspace.pointee?.find(key, type, clock: clock) {
    case .found(let entry)?:
      counts(of: slot).pointee.hits &+= 1
      return SharedRead(entry: entry, slot: slot)
    case .missing?:
      counts(of: slot).pointee.misses &+= 1
      return SharedRead(entry: nil, slot: slot)
    case .needsEngine?, nil:
      slot.pointee.store(0, ordering: .releasing)
      return nil
    }
  }

  /// Lets a writer pass, since taking the lock would close the keyspace once more. The slot is released if this returns
  /// false.
  @inline(never)
  private func reenter(_ slot: UnsafeMutablePointer<Slot>, _ thread: UInt) -> Bool {
    repeat {
      slot.pointee.store(0, ordering: .releasing)
      guard awaitReopening(),
        slot.pointee.compareExchange(expected: 0, desired: thread, ordering: .sequentiallyConsistent).exchanged
      else { return false }
    } while control.pointee.phase.load(ordering: .sequentiallyConsistent) != .open
    return true
  }

  /// Returns nil if the thread is reading already, or if several slots in a row are taken.
  @inline(__always)
  private func takeSlot(_ thread: UInt) -> UnsafeMutablePointer<Slot>? {
    let home: Int = Self.home(of: thread)
    for attempt in 0..<Self.slotsTried {
      let index: Int = (home &+ attempt) & (Self.slotCount - 1)
      let bit: UInt64 = 1 &<< UInt64(truncatingIfNeeded: index)
      if control.pointee.usedSlots.load(ordering: .sequentiallyConsistent) & bit == 0 {
        control.pointee.usedSlots.bitwiseOr(bit, ordering: .sequentiallyConsistent)
      }
      let (isTaken, owner) = slot(index).pointee.compareExchange(
        expected: 0, desired: thread, ordering: .sequentiallyConsistent)
      if isTaken { return slot(index) }
      if owner == thread { return nil }
    }
    return nil
  }

  /// Whether the calling thread is within a read. Then it would wait for itself if it took the lock.
  @inline(__always)
  func includes(_ thread: UInt) -> Bool { control.pointee.phase.load(ordering: .relaxed) != .closed && hasSlot(thread) }

  @inline(never)
  private func hasSlot(_ thread: UInt) -> Bool {
    (0..<Self.slotsTried).contains {
      slot((Self.home(of: thread) &+ $0) & (Self.slotCount - 1)).pointee.load(ordering: .relaxed) == thread
    }
  }

  // MARK: the lock's holder

  /// Counts a read under the lock. Returns whether it is time to open.
  @inline(__always)
  func noteLockedRead() -> Bool {
    opening.pointee.lockedReads &+= 1
    return opening.pointee.lockedReads >= opening.pointee.delay
  }

  /// This must be the last step before the lock is released. Without a keyspace, it stays closed.
  func open(_ keyspace: SharedKeyspace?) {
    opening.pointee.lockedReads = 0
    guard let keyspace else {
      opening.pointee.delay = Self.delays.upperBound
      return control.pointee.phase.store(.closed, ordering: .relaxed)
    }
    self.keyspace.pointee = keyspace
    control.pointee.phase.store(.open, ordering: .releasing)
  }

  /// This must be the first step after the lock is taken.
  ///
  /// - Parameter reopens: the caller will call `open` if it finds `isPaused` at its end. If it does not, readers only
  ///   lose time.
  @inline(__always)
  func close(reopens: Bool = false) {
    guard control.pointee.phase.load(ordering: .relaxed) != .closed else { return }
    _ = waitForReaders(reopens: reopens, mayGiveUp: false)
  }

  /// Like `close`. Returns false if the caller is in a closure of another node, for which a reader is waiting. The
  /// keyspace then stays open, and the caller must release the lock.
  @inline(__always)
  func closeUnlessDeadlocked(reopens: Bool) -> Bool {
    control.pointee.phase.load(ordering: .relaxed) == .closed || waitForReaders(reopens: reopens, mayGiveUp: true)
  }

  /// The threads that are within a read. Any thread may ask.
  var readers: [UInt] {
    var threads: [UInt] = []
    forEachUsedSlot { slot in threads.append(slot.pointee.load(ordering: .relaxed)) }
    return threads.filter { $0 != 0 }
  }

  /// Whether the holder waits for a slow reader. Any thread may ask.
  var awaitsReader: Bool { control.pointee.awaitsReader.load(ordering: .relaxed) }

  /// Returns false if it has given up, because the reader waits for the calling thread.
  @inline(never)
  private func sleep(untilFree slot: UnsafeMutablePointer<Slot>, mayGiveUp: Bool) -> Bool {
    func isFree() -> Bool { slot.pointee.load(ordering: .relaxed) == 0 }
    control.pointee.awaitsReader.store(true, ordering: .relaxed)
    defer { control.pointee.awaitsReader.store(false, ordering: .relaxed) }
    if mayGiveUp, !NestedLocks.pollIfNested(for: lockID, until: isFree) { return false }
    NestedLocks.waiting(for: lockID) { while !isFree() { HostThread.sleep(microseconds: 20) } }
    return true
  }

  /// Returns false if it has given up.
  @inline(never)
  private func waitForReaders(reopens: Bool, mayGiveUp: Bool) -> Bool {
    let formerPhase: Phase = control.pointee.phase.load(ordering: .relaxed)
    control.pointee.phase.store(reopens ? .paused : .closing, ordering: .sequentiallyConsistent)
    var hasGivenUp: Bool = false
    var (hits, misses): (Int64, Int64) = (0, 0)
    forEachUsedSlot { slot in
      var attempts: Int = 0
      while !hasGivenUp, slot.pointee.load(ordering: .sequentiallyConsistent) != 0 {
        attempts &+= 1
        // A reader that takes longer has lost its processor, or runs a closure of the program.
        if attempts < 4 * CoreLock.attemptsMax {
          tern_pause()
        } else {
          hasGivenUp = !sleep(untilFree: slot, mayGiveUp: mayGiveUp)
        }
      }
      guard !hasGivenUp else { return }
      let own: Counts = counts(of: slot).pointee
      guard own.hits | own.misses != 0 else { return }
      counts(of: slot).pointee = Counts()
      hits &+= own.hits
      misses &+= own.misses
    }
    keyspace.pointee?.count(hits: hits, misses: misses)
    if hasGivenUp {
      control.pointee.phase.store(formerPhase, ordering: .releasing)
      return false
    }
    opening.pointee.credit = max(
      0, min(opening.pointee.credit &+ hits &+ misses &- Self.worthwhileReads, Self.creditMax))
    let wasWorthwhile: Bool = opening.pointee.credit > 0
    opening.pointee.delay =
      wasWorthwhile ? Self.delays.lowerBound : min(2 * opening.pointee.delay, Self.delays.upperBound)
    if !reopens || !wasWorthwhile { control.pointee.phase.store(.closed, ordering: .relaxed) }
    return true
  }
}

/// A read beside other readers. The caller must not block, and must call `end` on the same thread.
package struct SharedRead {
  /// Valid until `end`; nil if the key does not exist.
  package let entry: Entry?
  fileprivate let slot: UnsafeMutablePointer<SharedReads.Slot>

  package func end() { slot.pointee.store(0, ordering: .releasing) }
}
