internal import CTern
internal import Synchronization

/// The lock of a node's core.
///
/// With one event loop it is a plain mutex. Several loops often find it taken, but only for some microseconds, which is
/// less than sleeping and being woken would take. So they try for a moment before they sleep. So do threads of the
/// program.
///
/// Taking the lock also waits for the threads that read without it.
struct CoreLock: ~Copyable, @unchecked Sendable {
  /// About 5 to 20 µs, depending on the processor.
  static let attemptsMax: Int = 100

  let sharedReads = SharedReads()
  private let mutex = HostLock()
  /// The thread that has taken the mutex with `reserve`; 0 for none.
  private let reserver: Atomic<UInt> = Atomic(0)
  /// The thread that has last taken the lock, and the number of its clock. Only a thread itself can safely ask for that
  /// number.
  private let ownerThread: Atomic<UInt> = Atomic(0)
  private let ownerClock: Atomic<Int64> = Atomic(ThreadClock().number)
  private let isContested: Bool
  private let loops: [ClientLoop]

  init(_ loops: [ClientLoop]) {
    isContested = loops.count > 1
    self.loops = loops
  }

  deinit { sharedReads.destroy() }

  /// The processor time of the thread that has last taken the lock. Any thread may ask.
  var owner: ThreadClock { ThreadClock(number: ownerClock.load(ordering: .relaxed)) }

  /// Closures, which may compute for long, always call this: a new thread can have the number of one that has just
  /// ended.
  @inline(never)
  func setOwner(_ thread: UInt) {
    ownerThread.store(thread, ordering: .relaxed)
    ownerClock.store(ThreadClock().number, ordering: .relaxed)
  }

  @inline(__always)
  private func noteOwner(_ thread: UInt) {
    if _slowPath(ownerThread.load(ordering: .relaxed) != thread) { setOwner(thread) }
  }

  @inline(__always)
  func lock() {
    lockMutex()
    noteOwner(HostThread.current)
    sharedReads.close()
  }

  /// For a call of the program.
  ///
  /// - Parameter reopens: see `SharedReads.close`
  @inline(__always)
  func lockForProgram(on thread: UInt = HostThread.current, reopens: Bool = false) {
    if !mutex.tryLock() { _ = contend(isReader: false) }
    noteOwner(thread)
    sharedReads.close(reopens: reopens)
  }

  /// Like `lockForProgram`. Returns false, without the lock, if it is taken or a reader waits for this thread.
  @inline(__always)
  func tryLockForProgram(on thread: UInt, reopens: Bool) -> Bool {
    mutex.tryLock() && awaitReaders(on: thread, reopens: reopens)
  }

  /// Like `lockForProgram`, for a call that can throw. Returns false, without the lock, if the lock is taken and
  /// `mayWait` returns false, or if a reader waits for this thread.
  @inline(__always)
  func lockForProgram(on thread: UInt, reopens: Bool = false, if mayWait: () -> Bool) -> Bool {
    guard mutex.tryLock() || (mayWait() && contend(isReader: false)) else { return false }
    return awaitReaders(on: thread, reopens: reopens)
  }

  /// Follows the locking of the mutex. Unlocks it and returns false if waiting for the readers would be a deadlock.
  @inline(__always)
  private func awaitReaders(on thread: UInt, reopens: Bool) -> Bool {
    noteOwner(thread)
    if _fastPath(sharedReads.closeUnlessDeadlocked(reopens: reopens)) { return true }
    mutex.unlock()
    return false
  }

  /// For a reader. Returns false, without the lock, if the keyspace was opened to readers while it waited. Otherwise
  /// those that are already waiting would close it again each time. It also returns false if the lock is taken and
  /// `mayWait` returns false.
  @inline(__always)
  func lockUnlessShared(on thread: UInt, if mayWait: () -> Bool) -> Bool {
    guard mutex.tryLock() || (mayWait() && contend(isReader: true)) else { return false }
    noteOwner(thread)
    guard sharedReads.isOpen else { return true }
    mutex.unlock()
    return false
  }

  /// Takes the mutex if it becomes free within a moment. The thread's next attempt to lock then succeeds at once.
  /// `endReservation` must follow.
  func reserve(spins: Bool = true) -> Bool {
    for _ in 0..<(spins ? Self.attemptsMax : 1) {
      if mutex.tryLock() {
        reserver.store(HostThread.current, ordering: .relaxed)
        return true
      }
      tern_relax()
    }
    return false
  }

  var isReservedForCaller: Bool { reserver.load(ordering: .relaxed) == HostThread.current }

  func endReservation() { if takeReservation() { mutex.unlock() } }

  private func takeReservation() -> Bool {
    guard isReservedForCaller else { return false }
    reserver.store(0, ordering: .relaxed)
    return true
  }

  @inline(__always)
  private func lockMutex() { if isContested { lockContested() } else if !mutex.tryLock() { sleepUntilLocked() } }

  @inline(__always)
  func unlock() { mutex.unlock() }

  @inline(__always)
  func withLock<Value>(_ body: () throws -> Value) rethrows -> Value {
    lock()
    defer { unlock() }
    return try body()
  }

  @inline(never)
  private func lockContested() {
    if takeReservation() { return }
    for _ in 0..<Self.attemptsMax {
      if mutex.tryLock() { return }
      tern_relax()
    }
    sleepUntilLocked()
  }

  /// Returns false, without the lock, if a reader no longer needs it.
  @inline(never)
  private func contend(isReader: Bool) -> Bool {
    if takeReservation() { return true }
    for _ in 0..<Self.attemptsMax {
      if isReader, sharedReads.isOpen { return false }
      if mutex.tryLock() { return true }
      tern_relax()
    }
    sleepUntilLocked()
    return true
  }

  private func sleepUntilLocked() {
    if takeReservation() { return }
    let loop: ClientLoop? = loops.first { $0.reactor.isCurrent }
    loop?.isWaitingForLock = true
    NestedLocks.waiting(for: sharedReads.lockID) { mutex.lock() }
    loop?.isWaitingForLock = false
  }
}
