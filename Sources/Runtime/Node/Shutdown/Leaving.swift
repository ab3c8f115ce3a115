internal import TernEngine
internal import TernQuorum

/// The time between the notice of a stop and the shutdown. The program's other services still need the node, and the process may be killed
/// before they end. So the node gives away its duties now, and goes on serving.
package struct Leaving {
  /// The longest time for which a node without an append-only file keeps changes unsaved.
  private static let saveMilliseconds: Int64 = 5000

  private let node: NodeCore

  package init(_ node: NodeCore) { self.node = node }

  package func begin(now: Int64) {
    guard node.shutdown.notice == nil else { return }
    node.setTime(now)
    node.shutdown.notice = Shutdown.Notice(time: now, nextSave: now + Self.saveMilliseconds)
    node.coordination?.nextStep = .min
    node.afterEvent()
  }

  /// For a stop without a notice. No platform is removing the instance, so its directory stays (rule 18).
  package func keepSeat() { node.coordination?.coordinator.settings.instance.keepsSeat = true }

  /// Where the members elect, the coordinator moves the leadership and the seat.
  func tick() {
    guard let notice: Shutdown.Notice = node.shutdown.notice, node.shutdown.phase == .none else { return }
    if !node.membersElect, node.failover == nil, node.now < notice.time + node.shutdownMilliseconds { _ = node.seekSuccessor() }
    guard node.now >= notice.nextSave, !node.persistence.isSaving else { return }
    node.shutdown.notice?.nextSave = node.now + Self.saveMilliseconds
    if !node.configuration.appendonly, !node.configuration.savePoints.points.isEmpty, node.engine.dirty > 0 { node.startSave() }
  }
}
