import TernWire

/// The instances that still answered when `SENTINEL RESET` removed them.
struct ForgottenInstances: Sendable {
  var replicas: [SentinelAddress] = []
  var sentinels: [(address: SentinelAddress, runID: String)] = []
}

/// `SENTINEL RESET` removes all replicas and sentinels, and relies on the primary to name the present ones again. If
/// the primary has just died, it never will, and no failover could follow. So the group keeps a list of those that
/// answered, until the primary's next INFO, and monitors them again if the primary is found to be down first.
extension MonitoredGroup {
  mutating func resetOnRequest(_ context: inout SentinelContext) {
    var answering: ForgottenInstances = forgotten ?? ForgottenInstances()
    answering.replicas += replicas.filter { !$0.isSubjectivelyDown }.map(\.address)
    for sentinel in sentinels where !sentinel.isSubjectivelyDown {
      if let runID: String = sentinel.runID { answering.sentinels.append((sentinel.address, runID)) }
    }
    reset(keepsSentinels: false, &context)
    forgotten = answering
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
