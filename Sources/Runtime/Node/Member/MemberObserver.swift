internal import TernEngine
import TernQuorum
internal import TernReplication

/// Describes a node to its `Coordinator`.
struct MemberObserver {
  /// An append-only file that has not moved for this long is on a disk that hangs.
  private static let diskMillisecondsMax: Int64 = 5000

  /// The stream at the last step.
  private var seen: (movedAt: Int64?, progress: Int64, setupBytes: Int64) = (nil, 0, 0)
  /// The end of the log at some time, until the disk has it.
  private var diskTarget: (offset: Int64, at: Int64) = (0, 0)
  /// The commit offset of a leader, and the last time when it moved or had nothing to wait for.
  private var commit: (offset: Int64?, at: Int64) = (nil, 0)
  private var defect: (text: String, refusesWrites: Bool)?

  /// Looks for reasons why the node could not vote or take writes. Called at each tick.
  mutating func examine(_ node: NodeCore) {
    let (engine, configuration): (Engine, Configuration) = (node.engine, node.configuration)
    let maySkipSyncs: Bool =
      configuration.appendfsync == .no || configuration.noAppendfsyncOnRewrite || node.aof.isRewriting
    let stored: Int64 = maySkipSyncs ? node.aof.writtenOffset : node.aof.syncedOffset
    if !node.aof.isCurrent || stored >= min(diskTarget.offset, engine.log.endOffset) {
      diskTarget = (engine.log.endOffset, node.steadyTime)
    }
    let committed: Int64? = node.quorum?.committed
    if committed != commit.offset || committed ?? .max >= node.dataEnd { commit = (committed, node.steadyTime) }
    let isStalled: Bool = node.steadyTime - commit.at > Self.diskMillisecondsMax && node.quorum?.isIsolated != true
    let budget: MemoryBudget = node.memoryBudget
    // Only a leader evicts, so a follower knows its fate only if it would not.
    let isFull: Bool =
      node.isReplica
      ? configuration.maxmemoryPolicy == .noeviction && budget.exceedsMaxmemory
      : engine.gates.contains(.outOfMemory) && engine.relieveMemory() == .failed
    defect =
      if engine.gates.contains(.diskError) {
        ("has a disk that fails. Its log says why", true)
      } else if isFull {
        ("is out of memory. Delete keys, or raise maxmemory", true)
      } else if engine.gates.contains(.tooFewReplicas), node.quorum?.isIsolated != true {
        ("has fewer followers than min-replicas-to-write", true)
      } else if engine.gates.contains(.paused), engine.pause.isOn(.client) {
        ("is held by CLIENT PAUSE", true)
      } else if budget.wait == .fullSync {
        ("has no memory for writes until a full sync has ended. Give it more", true)
      } else if node.quorum?.machine?.hasDiskFailed == true {
        ("cannot store its promises. Its log says why", false)
      } else if node.steadyTime - diskTarget.at > Self.diskMillisecondsMax {
        ("has a disk that does not answer", isStalled || budget.sample.areWritersWaiting)
      } else if isStalled {
        ("waits for a majority to store its writes. Check the disks of the followers", true)
      } else if node.quorum?.alarm != nil {
        ("keeps data that its leader lacks. Its log and its tern_alarm say why", false)
      } else {
        nil
      }
  }

  mutating func state(of node: NodeCore) -> LocalState? {
    guard let quorum = node.quorum, let machine = quorum.machine else { return nil }
    let clock: Int64 = node.steadyTime
    var state: MemberState = MemberState(name: quorum.configuration.own, report: quorum.completed(machine.report))
    state.epoch = machine.epoch
    state.promise = machine.promise.epoch
    state.stored = machine.storedEpoch
    state.isLearner = machine.promise.isLearner
    switch machine.role {
    // REPLICAOF may have named a server without epochs.
    case _ where node.isMixed, .idle where node.role == .follower(isElected: false): state.role = .mixed
    case .idle: break
    case .following: (state.role, state.isWorking) = (.follower, node.upstream.isConnected)
    case .leading:
      state.role = .leader
      state.silence = quorum.busyTime.shorten(machine.silence(now: clock), now: clock)
      state.isWorking = machine.committed != nil && state.silence <= max(quorum.configuration.leaseMilliseconds, 500)
    }
    state.isImpaired = node.engine.gates.contains(.diskError)
    state.defect = defect?.text
    state.refusesWrites = defect?.refusesWrites ?? false
    state.isLeaving = node.shutdown.isLeaving
    state.isStopping = node.shutdown.isUnderWay || node.coordination?.hasResigned == true
    var local: LocalState = LocalState(state)
    local.following = node.upstream.primary
    local.stream = node.upstream.isConnected ? .up : node.upstream.awaitsData ? .syncing : .down
    noteStream(of: node, in: &local, progress: quorum.following.progress)
    (local.close, local.level) = machine.followers(now: clock)
    local.isDrained = machine.committed == node.engine.log.endOffset && !node.hasLeasesOut
    local.mayChangeMembers = machine.mayChangeMembers
    return local
  }

  /// Bytes alone are not enough: a leader that does not get the acknowledgements goes on sending.
  private mutating func noteStream(of node: NodeCore, in local: inout LocalState, progress: Int64) {
    let movedAt: Int64? = node.upstream.lastIO ?? node.upstream.transferProgress?.movedAt
    local.hasStreamMoved = movedAt != nil && movedAt != seen.movedAt
    // The next beat comes after a long command, or after this node's own pause.
    let isBusy: Bool =
      local.hasStreamMoved && (node.upstream.isSyncing || !node.stream.pending.isEmpty || !node.stream.unlogged.isEmpty)
    let isHeldUp: Bool = node.upstream.isLoading || !node.stream.held.pieces.isEmpty
    local.hasHeardLeader = isBusy || isHeldUp || node.upstream.isConnected && progress > seen.progress
    let isOwnTurn: Bool = node.upstream.awaitsAdmission || node.upstream.isSyncing && node.hasUnappliedInput
    local.hasLinkAdvanced = isOwnTurn || node.upstream.setupBytes != seen.setupBytes
    local.isRetryingLink = node.upstream.isRetrying
    seen = (movedAt, progress, node.upstream.setupBytes)
  }
}
