internal import Foundation
internal import Tern
internal import TernNode
internal import TernSimulation

/// A subscription, and the process that it is in.
final class SimulatedSubscription {
  let inbox: MessageInbox
  /// Nil: it moves to each new leader.
  let home: SimulatedNode?
  private(set) var core: NodeCore

  init(_ inbox: MessageInbox, in core: NodeCore, home: SimulatedNode?) {
    (self.inbox, self.core, self.home) = (inbox, core, home)
    core.program.subscriptions.add(inbox)
  }

  /// Returns false if the subscription has ended.
  func review(leader: NodeCore?) -> Bool {
    if let home, home.core !== core { inbox.end(keepsReady: true) }
    guard !inbox.isEnded else {
      core.program.subscriptions.remove(inbox)
      return false
    }
    guard home == nil, let leader, leader !== core else { return true }
    core.program.subscriptions.remove(inbox)
    inbox.interrupt()
    core = leader
    core.program.subscriptions.add(inbox)
    return true
  }
}

/// A subscription of the cluster's own keyspace listens on the leader, so a message has arrived by the time its
/// `publish` returns. When the leader changes, the subscription moves to the new leader and reports `missed`.
extension SimulatedCluster {
  /// Cancellation only ends the inbox, as its handler must not wait for the cluster's lock. The next event
  /// unsubscribes.
  fileprivate func subscriber(for inbox: MessageInbox, in core: NodeCore, home: SimulatedNode?) -> Subscriber {
    subscriptions.append(SimulatedSubscription(inbox, in: core, home: home))
    world.onChange = { [unowned self] in
      guard !subscriptions.isEmpty else { return }
      let leader: NodeCore? = leadingNode?.core
      subscriptions = subscriptions.filter { $0.review(leader: leader) }
    }
    return Subscriber(inbox, coder: coder)
  }
}

extension SimulatedHost {
  func subscriber(for inbox: MessageInbox, within limit: Duration) throws -> Subscriber {
    try cluster.stateLock.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      if let name {
        let node: SimulatedNode = try cluster.running(name)
        if let core: NodeCore = node.core { return cluster.subscriber(for: inbox, in: core, home: node) }
      }
      let core: NodeCore = try cluster.perform(writes: false, .nothing, limit, #fileID, #line, { $0 }, after: { $1 })
      return cluster.subscriber(for: inbox, in: core, home: nil)
    }
  }
}
