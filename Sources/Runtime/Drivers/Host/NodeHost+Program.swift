internal import Synchronization
package import TernEngine
internal import TernFormats
package import TernNode

/// Calls of the embedding program, on its own threads.
///
/// `enterCore` and `exitCore` are two calls instead of one with a closure, as a closure would cross modules
/// unspecialised: that costs more than the rest of a GET.
extension NodeHost {
  /// Whether the thread is within a call of the node, so that it would wait for itself if it took the lock. Only a
  /// thread itself may ask.
  @inline(__always)
  package func isInUse(by thread: UInt) -> Bool {
    holder.load(ordering: .relaxed) == thread || lock.sharedReads.includes(thread) || gate.isReading(thread)
  }

  /// Takes the lock. The caller must not block, and must call `exitCore` on the same thread.
  package func enterCore() -> NodeCore {
    lock.lockForProgram()
    return core
  }

  /// Like `enterCore`. Returns false, without the lock, if the caller is in a closure of another node, and waiting
  /// would be a deadlock.
  @inline(__always)
  package func enterUnlessDeadlocked(on thread: UInt, reopens: Bool = false) -> Bool {
    lock.lockForProgram(on: thread, reopens: reopens) { NestedLocks.reserveIfNested(self) }
  }

  /// The error for a call that `enterUnlessDeadlocked` has refused.
  package static var deadlock: CommandError {
    CommandError(
      "DEADLOCK a closure of another node called this node, while a closure of this node was waiting for that one: "
        + "finish one closure before you call the other node")
  }

  package func exitCore() { leave() }
  /// Leaves the effects to the next holder of the lock. The caller sees to it that there is one soon.
  package func exitCoreWithoutEffects() { lock.unlock() }

  /// For tasks, whose threads must not wait for the lock: see `CoreLock.reserve`.
  package func reserveLock(spins: Bool = true) -> Bool { lock.reserve(spins: spins) }
  package func endReservation() { lock.endReservation() }

  /// How many milliseconds a writing call waits while a disk or a replica is too far behind. Clients wait until it has
  /// caught up, but threads of the program must not be held that long.
  package static let lagPauses: [UInt32] = [1, 2, 4, 8, 16, 32]
  /// The longest time for which a reservation may pause other writers in favour of one transaction of the program.
  package static let reservationMillisecondsMax: Int64 = 3000

  /// Like `enterUnlessDeadlocked`, for a closure of the program. The caller uses `core` meanwhile.
  package func enterClosure(writes: Bool, thread: UInt) -> Bool {
    guard enterUnlessDeadlocked(on: thread) else { return false }
    lock.setOwner(thread)
    if writes, engine._withUnsafeGuaranteedRef({ $0.mayDelayWriters }) { waitForLag() }
    holder.store(thread, ordering: .relaxed)
    return true
  }

  /// Called under the lock, which it releases meanwhile.
  @inline(never)
  private func waitForLag() {
    func sleep(milliseconds: UInt32) {
      leave()
      HostThread.sleep(microseconds: milliseconds * 1000)
      lock.lock()
    }
    // Another instance runs a closure, for which this call would also wait if it ran here.
    for _ in 0..<Self.reservationMillisecondsMax {
      guard core.engine.pause.isOn(.turn) else { break }
      sleep(milliseconds: 1)
    }
    for pause in Self.lagPauses where core.delaysWriters(awaitingQuorum: false) { sleep(milliseconds: pause) }
  }

  /// Takes the lock for one operation on database 0 that changes everything or nothing. The caller must not block, and
  /// must call `endOperation` on the same thread. Returns nil if the operation cannot run; `beginRefusableOperation`
  /// finds out why.
  ///
  /// Every `get` and `set` calls these two, so they do only what most calls need.
  ///
  /// - Parameter isTimed: whether the operation sets or returns an expiry
  package func beginOperation(writes: Bool, isTimed: Bool) -> Database? {
    let thread = HostThread.current
    guard !isInUse(by: thread), isServing else { return nil }
    guard lock.tryLockForProgram(on: thread, reopens: true) else {
      return beginContestedOperation(writes: writes, isTimed: isTimed)
    }
    return beginLocked(writes: writes, isTimed: isTimed, thread: thread)
  }

  /// The slow path of `beginOperation`, for when another thread has the lock.
  @inline(never)
  private func beginContestedOperation(writes: Bool, isTimed: Bool) -> Database? {
    let thread: UInt = HostThread.current
    guard enterUnlessDeadlocked(on: thread, reopens: true) else { return nil }
    return beginLocked(writes: writes, isTimed: isTimed, thread: thread)
  }

  /// Releases the lock if it returns nil.
  @inline(__always)
  private func beginLocked(writes: Bool, isTimed: Bool, thread: UInt) -> Database? {
    let begun = engine._withUnsafeGuaranteedRef {
      $0.beginHostOperation(writes: writes, isTimed: isTimed) { clock.coarseWallMilliseconds() }
    }
    guard let database = begun else {
      lock.unlock()
      return nil
    }
    // The caller's own conversions may run under the lock, and must not take it again.
    holder.store(thread, ordering: .relaxed)
    return database
  }

  /// Returns the wait that a write needs, if any.
  package func endOperation() -> WriteWait? { endOperation(writes: true) }

  @inline(__always)
  private func endOperation(writes: Bool) -> WriteWait? {
    holder.store(0, ordering: .relaxed)
    // Earlier effects are already being carried out.
    if engine._withUnsafeGuaranteedRef({ $0.isHostOperationOver }) {
      if lock.sharedReads.isPaused { openToReaders() }
      lock.unlock()
      return nil
    }
    return endConsequentialOperation(writes: writes)
  }

  /// Like `endOperation`, for one that has not written. Now and then it opens the keyspace to readers without the lock.
  package func endRead() {
    guard lock.sharedReads.noteLockedRead(), engine._withUnsafeGuaranteedRef({ $0.isHostOperationOver }) else {
      _ = endOperation(writes: false)
      return
    }
    holder.store(0, ordering: .relaxed)
    openToReaders()
    lock.unlock()
  }

  @inline(never)
  private func openToReaders() { lock.sharedReads.open(engine._withUnsafeGuaranteedRef { $0.sharedKeyspace }) }

  package enum Read {
    case shared(SharedRead)
    /// As from `beginOperation`; call `endRead` afterwards.
    case locked(Database)
  }

  /// Begins to read one key of database 0, without the lock if that is possible now. Returns nil if the read needs
  /// `beginOperation`.
  ///
  /// - Parameter type: see `SharedKeyspace.find`
  package func beginRead(_ key: UnsafeRawBufferPointer, _ type: ValueType?) -> Read? {
    guard gate.admitsCaller else { return nil }
    let thread: UInt = HostThread.current
    if !lock.sharedReads.isOpen, !lock.sharedReads.isPaused || !lock.sharedReads.awaitReopening() {
      guard !isInUse(by: thread) else { return nil }
      if lock.lockUnlessShared(on: thread, if: { NestedLocks.reserveIfNested(self) }) {
        return beginLocked(writes: false, isTimed: false, thread: thread).map(Read.locked)
      }
    }
    return lock.sharedReads.begin(key, type, thread: thread) { clock.coarseWallMilliseconds() }.map(Read.shared)
  }

  @inline(never)
  private func endConsequentialOperation(writes: Bool) -> WriteWait? {
    core.endHostOperation()
    let wait: WriteWait? = writes ? .begin(on: core) : nil
    if lock.sharedReads.isPaused { openToReaders() }
    leave()
    logAdvanced()
    return wait
  }

  /// Like `beginOperation`, for callers outside a closure of the node.
  package func beginRefusableOperation(writes: Bool, needsMemory: Bool) throws(CommandError) -> Database {
    guard enterUnlessDeadlocked(on: HostThread.current) else { throw Self.deadlock }
    if writes, core.engine.mayDelayWriters { waitForLag() }
    if let refusal = core.hostRefusal(writes: writes, needsMemory: needsMemory, now: clock.coarseWallMilliseconds()) {
      leave()
      throw refusal
    }
    holder.store(HostThread.current, ordering: .relaxed)
    return core.engine.database(0)
  }

  /// Whether a command changes data or is replicated. Reads only immutable data, so it needs no lock.
  package func writes(_ arguments: UnsafeBufferPointer<ArgumentView>) -> Bool {
    guard let record = try? core.engine.hostCommand(arguments) else { return false }
    return record.pointee.flags.isHostWrite
  }

  /// Returns whether a command of the embedding program writes, and whether it may wait. Like `writes`, it needs no
  /// lock.
  ///
  /// - Throws: an error if the command or its arguments are invalid
  package func traits(_ arguments: UnsafeBufferPointer<ArgumentView>) throws(CommandError) -> (
    writes: Bool, waits: Bool
  ) {
    let flags = try core.engine.hostCommand(arguments).pointee.flags
    return (flags.isHostWrite, flags.contains(.blocking))
  }

  /// The immutable part: names and specs.
  package var commandTable: CommandTable { core.engine.table }

  /// Runs `body` under the lock later, so that the caller may hold the lock.
  package func soon(_ body: @escaping @Sendable (NodeCore) -> Void) {
    guard !companions.hasStopped else { return }
    mainLoop.execute { self.withCore(body) }
  }

  /// Reads the log from `offset` on from the append-only file, on a background thread. Returns no bytes if the file is
  /// briefly behind the log, and nil if it does not reach back that far or the host has ended.
  ///
  /// - Throws: errors of the file system
  package func readLogFile(from offset: Int64, limit: Int) async throws -> [UInt8]? {
    let index = persistence?.logIndex
    return try await withCheckedThrowingContinuation { continuation in
      effects.threads.submit { isActive in
        guard isActive else { return continuation.resume(returning: nil) }
        continuation.resume(with: Result { try index?.read(from: offset, limit: limit) })
      }
    }
  }

  /// Runs a blocking operation on its own thread, and does not wait for it.
  package func elsewhere(_ body: @escaping @Sendable () -> Void) {
    // A system without another thread may have one soon. The host's own threads would wait for themselves.
    if !BackgroundThread.run(body) { mainLoop.schedule(inMilliseconds: 100) { self.elsewhere(body) } }
  }

  /// Releases a snapshot later, on the main loop, so that the caller may hold the lock.
  package func releaseSoon(_ snapshot: Snapshot) {
    // After the host has stopped there are no more writes, and the snapshot's memory is freed with the heap.
    guard !companions.hasStopped else { return }
    mainLoop.execute { self.withCore { $0.engine.release(snapshot) } }
  }
}
