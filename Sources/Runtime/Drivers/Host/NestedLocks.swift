internal import Synchronization

/// Finds deadlocks between the nodes of one process. They arise when a closure of one node calls another node, while a
/// closure of that node calls the first.
///
/// A thread that finds a lock taken asks here whether it holds another node's lock. If so, it notes what it waits for,
/// and polls. The thread whose wait would close a cycle gives up, and its call throws. Other threads wait as usual.
enum NestedLocks {
  private struct Member {
    weak var host: NodeHost?
  }

  private struct State {
    var members: [Member] = []
    /// The node that each polling thread waits for.
    var awaited: [UInt: NodeHost] = [:]

    /// Whether the holder of this node's lock waits for the thread, directly or through other nodes.
    func leadsBack(from host: NodeHost, to thread: UInt) -> Bool {
      var holder: UInt = host.holder.load(ordering: .relaxed)
      for _ in 0..<awaited.count {
        guard let next: NodeHost = awaited[holder] else { return false }
        holder = next.holder.load(ordering: .relaxed)
        if holder == thread { return true }
      }
      return false
    }
  }

  private static let state: Mutex<State> = Mutex(State())
  /// Spares the usual process, which has one node, the mutex.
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

  /// For a thread that has found the host's lock taken. Returns false if it would wait for that lock forever. Otherwise
  /// the thread must take the lock next, which may be reserved for it.
  @inline(never)
  static func mayWait(for host: NodeHost, on thread: UInt) -> Bool {
    guard hasSeveralNodes.load(ordering: .relaxed), !host.lock.isReservedForCaller else { return true }
    let hosts: [NodeHost] = state.withLock { $0.members.compactMap(\.host) }
    guard hosts.contains(where: { $0.holder.load(ordering: .relaxed) == thread }) else { return true }
    let isDeadlocked: Bool = state.withLock { state in
      if state.leadsBack(from: host, to: thread) { return true }
      state.awaited[thread] = host
      return false
    }
    if isDeadlocked { return false }
    while !host.reserveLock() { HostThread.sleep(microseconds: 50) }
    state.withLock { $0.awaited[thread] = nil }
    return true
  }
}
