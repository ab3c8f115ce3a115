internal import Synchronization

/// Finds deadlocks between the nodes of one process. They arise when a closure of one node calls another node, while a
/// closure of that node calls the first.
///
/// Each thread that waits for a node's lock is noted here. A call from a closure of another node does not sleep on the
/// lock, but polls it, and throws if the waits have formed a cycle. A process with one node skips all this.
enum NestedLocks {
  typealias LockID = UInt

  private struct Member {
    weak var host: NodeHost?
  }

  private struct State {
    var members: [Member] = []
    /// The lock that each thread waits for: for its mutex, or for the threads that read without it.
    var awaited: [UInt: LockID] = [:]
  }

  private static let state: Mutex<State> = Mutex(State())
  private static let hasSeveralNodes: Atomic<Bool> = Atomic(false)

  /// Call this for each node that runs closures of a program.
  static func add(_ host: NodeHost) {
    let others: [NodeHost] = state.withLock { state in
      let others: [NodeHost] = state.members.compactMap(\.host)
      state.members = (others + [host]).map { Member(host: $0) }
      return others
    }
    if !others.isEmpty { hasSeveralNodes.store(true, ordering: .relaxed) }
  }

  /// Notes that the calling thread waits for the lock during `sleep`.
  static func waiting(for lock: LockID, _ sleep: () -> Void) {
    guard hasSeveralNodes.load(ordering: .relaxed) else { return sleep() }
    let thread: UInt = HostThread.current
    state.withLock { $0.awaited[thread] = lock }
    sleep()
    state.withLock { $0.awaited[thread] = nil }
  }

  /// For a thread that has found the host's lock taken. If it is in a closure of another node, this waits until the
  /// lock is reserved for it, or returns false if that would never happen. After true, the thread must take the lock.
  @inline(never)
  static func reserveIfNested(_ host: NodeHost) -> Bool {
    host.lock.isReservedForCaller || pollIfNested(for: host.lock.sharedReads.lockID) { host.reserveLock() }
  }

  /// If the calling thread is in a closure of another node, this waits for the lock until `isOver` returns true.
  /// Returns false if that would never happen.
  static func pollIfNested(for lock: LockID, until isOver: () -> Bool) -> Bool {
    guard hasSeveralNodes.load(ordering: .relaxed) else { return true }
    let thread: UInt = HostThread.current
    let hosts: [NodeHost] = state.withLock { $0.members.compactMap(\.host) }
    guard hosts.contains(where: { $0.occupants.contains(thread) }) else { return true }
    defer { state.withLock { $0.awaited[thread] = nil } }
    while !isOver() {
      // Of the threads in a cycle, only the first to notice gives up.
      let isDeadlocked: Bool = state.withLock { state in
        let isDeadlocked: Bool = threads(blocking: lock, among: hosts, awaited: state.awaited).contains(thread)
        state.awaited[thread] = isDeadlocked ? nil : lock
        return isDeadlocked
      }
      if isDeadlocked { return false }
      HostThread.sleep(microseconds: 50)
    }
    return true
  }

  /// The threads that must leave their closures before the lock is free: its occupants, and those that they wait for.
  private static func threads(blocking lock: LockID, among hosts: [NodeHost], awaited: [UInt: LockID]) -> Set<UInt> {
    var threads: Set<UInt> = []
    var locks: [LockID] = [lock]
    while let next: LockID = locks.popLast() {
      let occupants: [UInt] = hosts.first { $0.lock.sharedReads.lockID == next }?.occupants ?? []
      for occupant in occupants where threads.insert(occupant).inserted {
        if let awaitedLock: LockID = awaited[occupant] { locks.append(awaitedLock) }
      }
    }
    return threads
  }
}

extension NodeHost {
  /// The threads that are in a closure of this node. Nobody can use the lock before they have left.
  fileprivate var occupants: [UInt] {
    let holder: UInt = self.holder.load(ordering: .relaxed)
    return holder == 0 ? lock.sharedReads.readers : [holder]
  }
}
