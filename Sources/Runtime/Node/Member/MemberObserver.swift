internal import TernEngine
import TernQuorum
internal import TernReplication

/// Reads the state and the health of a node, and describes them in the form that its `Coordinator` needs.
///
/// The observer remembers earlier readings, so that it can tell whether the disk, the commit offset and the leader's
/// replication stream are making progress. Times are milliseconds of the steady clock. The node's lock guards this
/// state.
struct MemberObserver {
  /// The time without progress after which the append-only file, or a leader's commit offset, counts as stuck on a disk
  /// that hangs.
  private static let diskMillisecondsMax: Int64 = 5000

  /// A problem that keeps the node from voting or from accepting writes.
  private struct Defect {
    /// A description for the operator, as a phrase that follows the member's name.
    let text: String
    let refusesWrites: Bool
  }

  /// The progress of the link to the leader at the coordinator's previous step, to compare the next reading with.
  private var seen: (movedAt: Int64?, progress: Int64, setupBytes: Int64) = (nil, 0, 0)
  /// A log offset that the disk is expected to reach, and the time at which the log ended there. Both stay fixed until
  /// the disk has stored that offset, so an old time reveals a disk that hangs.
  private var diskTarget: (offset: Int64, at: Int64) = (0, 0)
  /// The commit offset, which is nil unless this node leads, and the last time at which that offset changed or no write
  /// was waiting for its commit.
  private var commit: (offset: Int64?, at: Int64) = (nil, 0)
  private var defect: Defect?

  /// Looks for a problem that keeps the node from voting or from accepting writes, and stores the first that it finds
  /// in `defect`. Called at each tick.
  mutating func examine(_ node: NodeCore) {
    let engine: Engine = node.engine
    let configuration: Configuration = node.configuration
    let maySkipSyncs: Bool =
      configuration.appendfsync == .no || configuration.noAppendfsyncOnRewrite || node.aof.isRewriting
    let stored: Int64 = maySkipSyncs ? node.aof.writtenOffset : node.aof.syncedOffset
    if !node.aof.isCurrent || stored >= min(diskTarget.offset, engine.log.endOffset) {
      diskTarget = (offset: engine.log.endOffset, at: node.steadyTime)
    }
    let committed: Int64? = node.quorum?.committed
    if committed != commit.offset || (committed ?? .max) >= node.dataEnd {
      commit = (offset: committed, at: node.steadyTime)
    }
    let isStalled: Bool = node.steadyTime - commit.at > Self.diskMillisecondsMax && node.quorum?.isIsolated != true
    let budget: MemoryBudget = node.memoryBudget
    // Only a leader evicts keys, so a follower cannot try whether eviction would free enough memory. It counts as full
    // only if the policy forbids eviction.
    let isFull: Bool =
      node.isReplica
      ? configuration.maxmemoryPolicy == .noeviction && budget.exceedsMaxmemory
      : engine.gates.contains(.outOfMemory) && engine.relieveMemory() == .failed
    defect =
      if node.isContradicted {
        Defect(text: "serves nothing, because no other member confirms its data. See the alarm", refusesWrites: true)
      } else if engine.gates.contains(.diskError) {
        Defect(text: "has a disk that fails. Its log says why", refusesWrites: true)
      } else if isFull {
        Defect(text: "is out of memory. \(node.memoryLimit.remedy)", refusesWrites: true)
      } else if engine.gates.contains(.tooFewReplicas), node.quorum?.isIsolated != true {
        Defect(text: "has fewer followers than min-replicas-to-write", refusesWrites: true)
      } else if engine.gates.contains(.paused), engine.pause.isOn(.client) {
        Defect(text: "is held by CLIENT PAUSE", refusesWrites: true)
      } else if budget.wait == .fullSync {
        Defect(text: "has no memory for writes until a full sync has ended. Give it more", refusesWrites: true)
      } else if node.quorum?.machine?.hasDiskFailed == true {
        Defect(text: "cannot store its promises. Its log says why", refusesWrites: false)
      } else if node.steadyTime - diskTarget.at > Self.diskMillisecondsMax {
        Defect(text: "has a disk that does not answer", refusesWrites: isStalled || budget.sample.areWritersWaiting)
      } else if isStalled {
        Defect(text: "waits for a majority to store its writes. Check the disks of the followers", refusesWrites: true)
      } else if node.coordination?.coordinator.hasRivalFounders == true {
        nil
      } else if node.quorum?.alarm != nil {
        Defect(text: "keeps data that its leader lacks. Its log and its tern_alarm say why", refusesWrites: false)
      } else {
        nil
      }
  }

  /// Describes the node for one step of the coordinator. Returns nil until the node's quorum machine has started.
  mutating func state(of node: NodeCore) -> LocalState? {
    guard let quorum = node.quorum, let machine = quorum.machine else { return nil }
    let clock: Int64 = node.steadyTime
    var state: MemberState = MemberState(name: quorum.configuration.own, report: quorum.completed(machine.report))
    state.epoch = machine.epoch
    state.promise = machine.promise.epoch
    state.stored = machine.storedEpoch
    state.isLearner = machine.promise.isLearner
    switch machine.role {
    case .idle: break
    case .following:
      state.role = .follower
      state.isWorking = node.upstream.isConnected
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
    local.stream =
      if node.upstream.isConnected {
        .up
      } else if node.upstream.awaitsData {
        .syncing
      } else {
        .down
      }
    noteStream(of: node, in: &local, progress: quorum.following.progress)
    (local.close, local.level) = machine.followers(now: clock)
    local.isDrained = machine.committed == node.engine.log.endOffset && !node.hasLeasesOut
    local.mayChangeMembers = machine.mayChangeMembers
    return local
  }

  /// Fills in what has happened on the link to the leader since the coordinator's previous step.
  ///
  /// Incoming bytes alone do not prove that the leader works, because a leader that receives no acknowledgements keeps
  /// sending. The proof is that `progress` has grown, which shows that a quorum answers the leader.
  private mutating func noteStream(of node: NodeCore, in local: inout LocalState, progress: Int64) {
    let movedAt: Int64? = node.upstream.lastIO ?? node.upstream.transferProgress?.movedAt
    local.hasStreamMoved = movedAt != nil && movedAt != seen.movedAt
    // The leader's next report may be queued behind a full sync, a long command or transaction, or input that this node
    // has held back. Its absence then says nothing against the leader.
    let isMidTransfer: Bool = node.upstream.isSyncing || !node.stream.pending.isEmpty || !node.stream.unlogged.isEmpty
    let isReceiving: Bool = local.hasStreamMoved && isMidTransfer
    let isHeldUp: Bool = node.upstream.isLoading || !node.stream.held.pieces.isEmpty
    let isReportDelayed: Bool = isReceiving || isHeldUp
    let hasNewReport: Bool = node.upstream.isConnected && progress > seen.progress
    local.hasHeardLeader = isReportDelayed || hasNewReport
    let linkWaitsForThisNode: Bool = node.upstream.awaitsAdmission || node.upstream.isSyncing && node.hasUnappliedInput
    local.hasLinkAdvanced = linkWaitsForThisNode || node.upstream.setupBytes != seen.setupBytes
    local.isRetryingLink = node.upstream.isRetrying
    seen = (movedAt: movedAt, progress: progress, setupBytes: node.upstream.setupBytes)
  }
}
