internal import Synchronization

/// Finds deadlocks between the nodes of one process. They arise when a closure of one node calls another node, while a
/// closure of that node calls the first.
///
/// Each thread that waits for a node's lock is noted here. A call from a closure of another node does not sleep on the
/// lock, but polls it, and throws if the waits have formed a cycle. A process with one node skips all this.
enum NestedLocks {
  private struct Member {
    weak var host: NodeHost?
  }

  private struct State {
    var members: [Member] = []
    /// The `CoreLock.id` that each thread waits for.
    var awaited: [UInt: ObjectIdentifier] = [:]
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
  static func waiting(for lock: ObjectIdentifier, _ sleep: () -> Void) {
    guard hasSeveralNodes.load(ordering: .relaxed) else { return sleep() }
    let thread: UInt = HostThread.current
    state.withLock { $0.awaited[thread] = lock }
    sleep()
    state.withLock { $0.awaited[thread] = nil }
  }

  /// For a thread that has found the host's lock taken. If it is in a closure of another node, this waits until the
  /// lock is reserved for it, or returns false if that would never happen. After true, the thread must take the lock.
  @inline(never)
  static func reserveIfNested(_ host: NodeHost, on thread: UInt) -> Bool {
    guard hasSeveralNodes.load(ordering: .relaxed), !host.lock.isReservedForCaller else { return true }
    let hosts: [NodeHost] = state.withLock { $0.members.compactMap(\.host) }
    let held: [NodeHost] = hosts.filter { $0.isHeld(by: thread) }
    guard !held.isEmpty else { return true }
    defer { state.withLock { $0.awaited[thread] = nil } }
    while !host.reserveLock() {
      // Of the threads in a cycle, only the first to notice gives up.
      let isDeadlocked: Bool = state.withLock { state in
        let isDeadlocked: Bool = holder(of: host, waitsFor: held, among: hosts, awaited: state.awaited)
        state.awaited[thread] = isDeadlocked ? nil : host.lock.id
        return isDeadlocked
      }
      if isDeadlocked { return false }
      HostThread.sleep(microseconds: 50)
    }
    return true
  }

  /// Whether the closure that holds `host` waits for one of the `held` nodes, directly or through other closures.
  private static func holder(
    of host: NodeHost, waitsFor held: [NodeHost], among hosts: [NodeHost], awaited: [UInt: ObjectIdentifier]
  ) -> Bool {
    var current: NodeHost = host
    for _ in hosts {
      let holder: UInt = current.holder.load(ordering: .relaxed)
      let isCycle: Bool = held.contains { $0.lock.id == awaited[holder] || $0.lock.awaitsCallersRead(on: holder) }
      if isCycle { return true }
      guard let next: NodeHost = hosts.first(where: { $0.lock.id == awaited[holder] }) else { return false }
      current = next
    }
    return false
  }
}

extension NodeHost {
  /// Whether nobody else can take the lock before the calling thread has left a closure of this node.
  fileprivate func isHeld(by thread: UInt) -> Bool {
    holder.load(ordering: .relaxed) == thread || lock.sharedReads.includes(thread)
  }
}
