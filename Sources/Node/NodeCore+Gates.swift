internal import TernEngine
internal import TernQuorum
internal import TernReplication

extension NodeCore {
  /// Gates that follow from the node's state.
  package func updateGates() {
    let role = isReplica ? "slave" : "master"
    if engine.settings.role != role {
      engine.settings.role = role
      updateMemorySettings()
    }
    let address = upstream.primary
    if engine.settings.primary != address { engine.settings.primary = address }
    var gates = engine.gates
    func set(_ gate: Engine.Gates, _ isShut: Bool) { if isShut { gates.insert(gate) } else { gates.remove(gate) } }
    set(.readOnlyReplica, isReplica && safeStart.reclaim == nil && (configuration.replicaReadOnly || quorum != nil))
    set(.localWrites, isReplica && !gates.contains(.readOnlyReplica))
    set(.notLeader, isReplica && offersQuorum && quorum?.plants.has(.servesWithoutLeading) == false)
    if gates.contains(.notLeader) { updateNotLeaderText() }
    updateDeferralRules()
    set(.noLease, offersQuorum && lacksLease(steadyTime - (quorum?.configuration.graceMilliseconds ?? 0)))
    set(.emptyStart, safeStart.reason != nil && !isReplica && configuration.ternSafeStart || safeStart.reclaim != nil)
    if hasMadeRoom { set(.loading, isReceivingSync) }
    // Without data there is nothing stale to serve. While new data arrive, clients get LOADING.
    let servesStale = hasMadeRoom ? isReceivingSync : configuration.replicaServeStaleData
    set(.stale, isReplica && !servesStale && !upstream.isConnected && !gates.contains(.notLeader))
    set(.tooFewReplicas, !isReplica && !inPlace(&downstream) { $0.mayWrite(now: steadyTime) })
    let saveFailed = refusesWritesUntilSaved
    set(.diskError, saveFailed || (aof.isOn && !aof.lastWriteSucceeded))
    if let failure = aof.writeFailure, aof.isOn {
      engine.settings.diskErrorText = "MISCONF Errors writing to the AOF file: \(failure)"
    } else if saveFailed {
      engine.settings.diskErrorText =
        "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error."
    }
    let isSlowlogFine = configuration.slowlogLogSlowerThan >= 0 && configuration.slowlogLogSlowerThan < 1000
    set(.timed, isSlowlogFine || configuration.latencyMonitorThreshold > 0)
    if gates != engine.gates { engine.gates = gates }
  }
}
