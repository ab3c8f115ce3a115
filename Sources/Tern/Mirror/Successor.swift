internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// The mirror's target as this instance's store, between a switch and the return.
///
/// Only the leader's `MOVED` opens it. This instance's own data may be from before a return, and writes to the target
/// would be lost then.
final class Successor: Sendable {
  private struct State {
    var cluster: RedisClusterKeyspace?
    /// The node's subscriptions, each with the end of its subscription there.
    var inboxes: [ObjectIdentifier: (inbox: MessageInbox, end: (@Sendable () -> Void)?)] = [:]
    /// Set while there are subscriptions. A weak reference would make every retain of the node take the runtime's slow
    /// path.
    var node: Node?
    var isMonitoring: Bool = false
  }

  private let isOpen: Atomic<Bool> = Atomic(false)
  /// This instance's own data have shown the switch, so they will also show the return.
  private let knowsSwitch: Atomic<Bool> = Atomic(false)
  private let state: Mutex<State> = Mutex(State())
  /// One task at a time asks the leader.
  private let reviewLock: SlotLocks = SlotLocks()

  var cluster: RedisClusterKeyspace? { isOpen.load(ordering: .acquiring) ? state.withLock { $0.cluster } : nil }

  /// A call that begins after the return must not be sent to the paused target, where its outcome would be unknown.
  func hasReturned(to node: Node) -> Bool {
    knowsSwitch.load(ordering: .relaxed) && node.host.withCore { $0.engine.relocation == nil }
  }

  /// Subscriptions and live queries make no call that would fail, so they are told of a switch.
  func attach(to node: Node) {
    node.host.withCore { core in
      core.program.onSwitch = { [self] engine in
        engine.derived.changes.noteAll()
        OwnThreads.shared.run { self.monitorForSubscriptions() }
      }
    }
  }

  private func monitorForSubscriptions() {
    if let node: Node = state.withLock({ $0.node }) { monitor(node) }
  }

  /// Asks the leader where the data are, and opens or closes the client.
  ///
  /// - Parameter wasOpen: what the caller has seen. If that has changed, another task has just asked.
  func review(on node: Node, within limit: Duration, wasOpen: Bool = false) async throws {
    // Renewals of leases may wait for this lock.
    try await withTaskExecutorPreference(OwnThreads.shared) {
      try await reviewLock.exclusively(0, within: limit, on: node.clock) {
        try await reviewExclusively(on: node, within: limit, wasOpen: wasOpen)
      }
    }
  }

  private func reviewExclusively(on node: Node, within limit: Duration, wasOpen: Bool) async throws {
    guard wasOpen == (cluster != nil) else { return }
    do {
      _ = try await node.keyspace.ignoringSwitch.with(timeLimit: limit).exists("")
      return close()
    } catch let error as TernError where error.code == .moved {
      guard cluster == nil else { return }
      guard let server: ServerAddress = error.message.split(separator: " ").last.flatMap({ ServerAddress($0) }) else {
        throw error
      }
      try await connect(to: server, for: node)
    }
  }

  private func connect(to server: ServerAddress, for node: Node) async throws {
    let cluster: RedisClusterKeyspace = try await RedisClusterKeyspace(
      MirrorDriver.client(of: node.host, knowing: server), modules: node.host.withCore { $0.modules },
      limit: node.leaderTimeout,
      coder: node.coder, types: node.types)
    let inboxes: [MessageInbox] = state.withLock { state in
      state.cluster = cluster
      return state.inboxes.values.map(\.inbox)
    }
    node.host.withCore { core in
      for case let set as IndexSet in core.engine.derived.followers {
        (set.schema as? any NamedSchema).map(cluster.declare)
      }
    }
    knowsSwitch.store(node.host.withCore { $0.engine.relocation != nil }, ordering: .relaxed)
    isOpen.store(true, ordering: .releasing)
    monitor(node)
    for inbox in inboxes { try await feed(inbox, from: cluster, reportsGap: true) }
  }

  private func close() {
    isOpen.store(false, ordering: .releasing)
    knowsSwitch.store(false, ordering: .relaxed)
    let former: State = state.withLock { state in
      defer {
        state.cluster = nil
        state.inboxes = state.inboxes.mapValues { ($0.inbox, nil) }
      }
      return state
    }
    guard let cluster: RedisClusterKeyspace = former.cluster else { return }
    cluster.close()
    for (inbox, _) in former.inboxes.values { inbox.interrupt() }
  }

  /// Runs as long as the client is open, or subscriptions wait for it.
  private func monitor(_ node: Node) {
    guard state.withLock({ !exchange(&$0.isMonitoring, with: true) }) else { return }
    OwnThreads.start { [self, weak node, clock = node.clock] in
      while await look(at: node) { try? await clock.sleep(for: .milliseconds(20)) }
    }
  }

  /// Returns whether to look again.
  private func look(at node: Node?) async -> Bool {
    guard let node, !node.ending.ended.isFinished else {
      close()
      return false
    }
    let hasSwitched: Bool = node.host.withCore { $0.engine.relocation != nil }
    if hasSwitched, cluster != nil { knowsSwitch.store(true, ordering: .relaxed) }
    let (isNeeded, isOpen): (Bool, Bool) = state.withLock { state in
      state.isMonitoring = state.cluster != nil || hasSwitched && !state.inboxes.isEmpty
      return (state.isMonitoring, state.cluster != nil)
    }
    if isNeeded, hasSwitched != isOpen { try? await review(on: node, within: .seconds(1), wasOpen: isOpen) }
    return isNeeded
  }

  // MARK: subscriptions

  /// Returns when a subscription of the node also gets the target's messages, if the data are there.
  func add(_ inbox: MessageInbox, of node: Node) async throws {
    let open: RedisClusterKeyspace? = state.withLock { state in
      state.inboxes[ObjectIdentifier(inbox)] = (inbox, nil)
      state.node = node
      return state.cluster
    }
    if let open { try await feed(inbox, from: open, reportsGap: false) }
    if node.host.withCore({ $0.engine.relocation != nil }) { monitor(node) }
  }

  func remove(_ inbox: MessageInbox) {
    // The node may end with this reference, which must not happen under the lock.
    var released: Node?
    let end: (@Sendable () -> Void)? = state.withLock { state in
      defer { if state.inboxes.isEmpty { swap(&released, &state.node) } }
      return state.inboxes.removeValue(forKey: ObjectIdentifier(inbox))?.end
    }
    end?()
  }

  private func feed(_ inbox: MessageInbox, from cluster: RedisClusterKeyspace, reportsGap: Bool) async throws {
    let end: @Sendable () -> Void = try await cluster.feed(inbox, reportsGap: reportsGap)
    let isWanted: Bool = state.withLock { state in
      guard state.cluster === cluster, state.inboxes[ObjectIdentifier(inbox)] != nil else { return false }
      state.inboxes[ObjectIdentifier(inbox)]?.end = end
      return true
    }
    if !isWanted { end() }
  }
}

extension TernError {
  /// The call has done nothing, because the data have moved.
  var isRedirection: Bool { code == .moved && !isOutcomeUnknown }
}
