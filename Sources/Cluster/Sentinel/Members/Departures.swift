import TernQuorum
import TernWire

/// The nodes and sentinels that have left the cluster of a member's sentinel.
///
/// A hello or an INFO that was still on its way adds such an instance again, and a sentinel never forgets one by
/// itself. So it is removed once more when it turns out to be down. Another server that has taken its address stays
/// while it answers.
struct Departures: Sendable {
  private static let countMax: Int = 64

  /// Oldest first.
  private var addresses: [ServerAddress] = []

  mutating func note(_ view: GroupView, after old: GroupView) {
    let present: [ServerAddress] = view.nodes + view.sentinels
    addresses = (addresses + old.nodes + old.sentinels).filter { !present.contains($0) }.suffix(Self.countMax)
  }

  func removeDown(from group: inout MonitoredGroup, _ context: inout SentinelContext) {
    guard !addresses.isEmpty, context.settings.ownGroup.membersElect else { return }
    for instance in group.replicas + group.sentinels where instance.isSubjectivelyDown {
      guard addresses.contains(where: { context.address(host: $0.host, port: $0.port).isSame(as: instance.address) })
      else { continue }
      if instance.role == .sentinel {
        _ = group.removeSentinel(runID: instance.runID ?? "", &context)
      } else {
        group.removeReplica(at: instance.address, &context)
      }
    }
  }
}
