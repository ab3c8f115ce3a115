internal import Foundation
public import Tern
package import TernNode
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

/// The cluster's own `subscribe` (from `KeyspaceTransacting`) listens on the leader, so a message has arrived by the
/// time its `publish` returns. When the leader changes, the subscription moves to the new leader and reports `missed`.
/// Waiting for a message lets no virtual time pass.
extension SimulatedCluster {
  /// Subscribes to a channel in the process of the named node, like a program that embeds that node. Messages arrive
  /// while virtual time passes. The subscription survives failovers, and ends when the node's process ends.
  ///
  /// - Throws: the errors of `subscribe(to:buffer:)`; `notRunning` if the node is down; `other` if there is no node
  ///   with that name; `reentrant` inside a closure of the cluster.
  public func subscribe<Value: Decodable>(
    to channel: MessageChannel<Value>, on name: String, buffer: MessageBuffer = MessageBuffer()
  ) throws -> MessageSubscription<Value> {
    stateLock.lock()
    defer { stateLock.unlock() }
    if isInClosure { throw Self.reentrant }
    guard let node: SimulatedNode = world.nodes.first(where: { $0.name == name }) else {
      throw unknown(name, among: nodeNames)
    }
    guard let core: NodeCore = node.core else { throw TernError(.notRunning, "\(name) is down") }
    return MessageSubscription(
      subscriber(for: try MessageInbox([channel.name], isPattern: false, buffer), in: core, home: node))
  }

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

extension SimulatedLeader: MessageSource {
  package func subscriber(for inbox: MessageInbox) throws -> Subscriber {
    try cluster.stateLock.withLock {
      if let sender {
        let node: SimulatedNode = try cluster.running(sender)
        if let core: NodeCore = node.core { return cluster.subscriber(for: inbox, in: core, home: node) }
      }
      let core: NodeCore = try cluster.perform(writes: false, .nothing, limit, #fileID, #line, { $0 }, after: { $1 })
      return cluster.subscriber(for: inbox, in: core, home: nil)
    }
  }
}
