package import TernEngine

/// Tells the driver when to write the `SavedRole`.
extension NodeCore {
  /// Call this before the data are loaded, since a replica continues the history of its files and a primary does not.
  package func start(following primary: ServerAddress?, saving: RoleSaving) {
    configuration.replicaof = ReplicationSource(primary)
    process.roleSaving = saving
  }

  /// The role to save; nil during a FAILOVER, which may still be aborted.
  package var settledRole: ReplicationSource? { failover == nil ? configuration.replicaof : nil }

  /// - Parameter isHandover: by FAILOVER. A primary that hands over to shut down is gone before its sentinels send
  ///   CONFIG REWRITE, and so is its successor if both are stopped.
  func noteNewRole(isHandover: Bool = false) {
    switch process.roleSaving {
    case .never: return
    case .forSentinels:
      guard isHandover, engine.pubsub.subscriberCount(ProgramSubscriptions.sentinelChannel) > 0 else { return }
    case .always: break
    }
    effects.append(.saveRole)
  }
}
