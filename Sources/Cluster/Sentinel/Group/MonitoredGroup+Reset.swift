import TernWire

/// The instances that `SENTINEL RESET` has removed.
struct ForgottenInstances: Sendable {
  /// Only those that still answered.
  var replicas: [SentinelAddress] = []
  /// All of them. Without those that were cut off, a minority could count as a majority.
  var sentinels: [(address: SentinelAddress, runID: String)] = []
}

/// `SENTINEL RESET` removes all replicas and sentinels, and relies on the primary to name the present ones again. If
/// the primary has just died, it never will, and no failover could follow. So the group keeps a list of them until
/// the primary's next INFO, and monitors them again if the primary is found to be down first.
extension MonitoredGroup {
  mutating func resetOnRequest(_ context: inout SentinelContext) {
    var instances: ForgottenInstances = forgotten ?? ForgottenInstances()
    instances.replicas += replicas.filter { !$0.isSubjectivelyDown }.map(\.address)
    for sentinel in sentinels {
      if let runID: String = sentinel.runID { instances.sentinels.append((sentinel.address, runID)) }
    }
    reset(keepsSentinels: false, &context)
    forgotten = instances
  }

  /// Call this when the primary is down.
  mutating func restoreForgottenInstances(_ context: inout SentinelContext) {
    guard let instances: ForgottenInstances = forgotten.take() else { return }
    for address in instances.replicas {
      if let added: InstanceRef = addReplica(address, &context) { event(.notice, "+slave", added, &context) }
    }
    for (address, runID) in instances.sentinels where !sentinels.contains(where: { $0.address.isSame(as: address) }) {
      guard let added: InstanceRef = addSentinel(address, runID: runID, &context) else { continue }
      event(.notice, "+sentinel", added, &context)
    }
    context.saveState()
  }
}
