internal import TernEngine
internal import TernQuorum

/// Decides what a node can afford with its current memory, and whether writers must wait. Every answer is a pure
/// function of one `MemorySample`, so this type has no mutable state and does no I/O.
///
/// The kernel kills a process that reaches its memory *limit*, which is the size of the machine's memory or the limit
/// of its control group. All members apply the same writes, so they would reach the limit together. `maxmemory` bounds
/// only the data. This type bounds the rest: old values that snapshots keep alive, log that a reader has not consumed
/// yet, and requests in transit.
///
/// A primary outside a quorum makes its writers wait as a leader does.
///
/// The fractions in this table are fractions of the limit:
///
/// ```
/// `ProcessMemory.chargedBytes`, as a share of the limit
///   > 75 %  short        the node keeps less log and fewer checkpoints, and returns free pages
///   > 85 %  nearly full  writers wait for a save or for the disk, if that frees 1/32; the leader logs 1/128 per tick
///   > 90 %  full         writers wait for a full sync, if that frees 1/16; the backup gives up its snapshot
/// ```
///
/// Keep these rules when you change this type:
/// 1. Writers wait only for work that finishes without them and then frees memory. Full memory alone never stops them,
///    because the embedding program may own that memory, and because DEL is a write too.
/// 2. The process is measured only at ticks. Whatever is allowed to happen between two ticks must therefore fit between
///    the threshold and the limit.
/// 3. A follower cannot refuse writes. It either asks its leader to make writers wait, or stops reading the leader's
///    stream. `SavePressure` chooses between the two.
/// 4. Unless memory is short, `writesTooFast` and `holdsStream` are false. Code that runs for each command relies on
///    this to avoid taking a sample.
/// 5. The limit may change at any tick, so callers must not cache answers. An unknown limit restricts nothing.
///
/// `NodeCore+Memory.swift` takes the sample and pauses writers. A new `Reason` needs a step in
/// `Operations+Memory.swift` of the simulator, and a row in Troubleshooting.md. After changing a number, run
/// `Tests/long.sh memory`, which measures real processes.
package struct MemoryBudget: Sendable {
  /// A reason for making writers wait. If several apply, the first in this list is reported. INFO and the metrics show
  /// the raw values.
  package enum Reason: String, CoveredCase {
    /// The leader is full, and the snapshot of a full sync keeps many old values alive.
    case fullSync = "memory_full_sync"
    /// The leader is nearly full, and the snapshot of a save or a rewrite keeps many old values alive.
    case save = "memory_save"
    /// The leader is nearly full, and much of its log has not been written to the append-only file yet.
    case unwrittenLog = "memory_log"
    /// A follower is running out of memory during a save, and has asked the leader to make writers wait.
    case followerSave = "memory_follower"
    /// The leader is nearly full, and has already logged as many bytes as it may during this tick.
    case writeRate = "memory_write_rate"
    /// The log that awaits the append-only file has exceeded `unwrittenBytesMax`, however much memory is free. Redis
    /// needs no such limit, because it writes to the file before it replies.
    case slowDisk = "slow_disk"
  }

  /// How much memory a replica has left while it receives a full sync, ordered from least to most.
  enum SyncRoom: Comparable {
    /// So little memory is left that the replica gives up the full sync.
    case exhausted
    /// Even a replica that is not a member of a quorum frees its old data to make room.
    case scarce
    /// A member of a quorum frees its old data to make room, since its files still contain them.
    case tight
    /// There is enough room to keep the old data until the full sync is complete.
    case ample
  }

  /// The percentage of the limit that a member can use and still have enough memory to survive a full sync.
  static let safePercent: Int = 75
  /// The percentage of the limit above which the kernel may soon kill the process.
  private static let fullPercent: Int = 90
  /// The percentage of the limit above which a member begins to slow down writers.
  private static let nearlyFullPercent: Int = 85

  let sample: MemorySample

  package init(_ sample: MemorySample) { self.sample = sample }

  /// Creates a budget from the process's figures alone, without those of a node. It can answer only questions that
  /// depend on nothing else, such as the sizes of buffers.
  package init(process: ProcessMemory) { sample = MemorySample(process) }

  func checkInvariants() {
    let waitsForMemory: Bool = wait != nil && wait != .slowDisk
    let hasWorkToAwait: Bool =
      sample.isSaving || sample.servesFullSync || sample.hasFullFollower || sample.unwrittenBytes > 0
      || sample.loggedBytes > 0
    invariant(!waitsForMemory || takesWrites, "only a leader or a primary makes writers wait for memory")
    invariant(
      !waitsForMemory || isShort || wait == .followerSave, "writers wait only for a member that is short of memory")
    invariant(hasWorkToAwait || wait == nil && !holdsStream, "fullness alone stops neither writers nor the stream")
    invariant(isShort || !writesTooFast && !holdsStream && !asksWritersToWait, "a member with room slows nothing down")
    invariant(
      !saveOverfills || asksWritersToWait || holdsStream,
      "a member whose save overfills it stops the writers or its stream")
  }

  // MARK: levels

  /// The memory limit of the process in bytes, or 0 if it is unknown.
  private var limit: Int { sample.process.systemBytes }
  /// The bytes that counted against the limit at the last tick.
  private var charged: Int { sample.process.chargedBytes }
  /// An estimate of the bytes that count against the limit right now. It uses the engine's own count if that is higher,
  /// because the measurement of the last tick lags behind while the data grow.
  private var estimate: Int { max(charged, sample.account.usedBytes + sample.process.foreignBytes) }

  private static func isShort(_ bytes: Int, of limit: Int) -> Bool { limit > 0 && bytes > limit / 4 * 3 }
  package static func isShort(_ process: ProcessMemory) -> Bool {
    isShort(process.chargedBytes, of: process.systemBytes)
  }

  var isShort: Bool { Self.isShort(sample.process) }
  private var savesMemory: Bool { isShort && sample.role != .single }
  private var takesWrites: Bool { sample.role == .leader || sample.role == .primary }

  /// Whether this node has a role that reacts to short memory, and uses more than `nearlyFullPercent` of the limit.
  ///
  /// - Parameter reusable: The bytes that do not count as used, because the heap can reuse them for new data.
  private func isNearlyFull(reusable: Int = 0) -> Bool {
    savesMemory && charged - reusable > limit / 100 * Self.nearlyFullPercent
  }

  /// Returns `bytes` as a percentage of the limit, or 0 if the limit is unknown.
  private func percent(_ bytes: Int) -> Int { limit < 100 ? 0 : bytes / (limit / 100) }

  // MARK: writers

  /// The reason why writers must wait now, or nil if they may proceed.
  var wait: Reason? { Reason.allCases.first(where: applies) }

  private func applies(_ reason: Reason) -> Bool {
    switch reason {
    case .fullSync: takesWrites && fullSyncOverfills
    case .save: takesWrites && saveOverfills
    case .unwrittenLog: takesWrites && logOverfills
    case .followerSave: takesWrites && heedsFullFollower
    case .writeRate: writesTooFast
    // Once writers wait, they go on waiting until the unwritten log has shrunk to half of its limit.
    case .slowDisk: sample.unwrittenBytes > unwrittenBytesMax / (sample.areWritersWaiting ? 2 : 1)
    }
  }

  /// The bytes of log that may await the append-only file. In a small container, the fixed limit would not fit.
  private var unwrittenBytesMax: Int { min(sample.unwrittenBytesMax, takesWrites ? max(8 << 20, share(32)) : .max) }

  /// The bytes of log after which the node checks its writers again, without waiting for the next tick.
  var reviewStepBytes: Int? { limit > 0 && takesWrites ? max(1 << 20, stepBytes) : nil }

  /// Whether the node has enough memory for the old values that its snapshots keep alive. When this is false, writers
  /// wait until a member's full sync has ended, the full syncs of other replicas are cancelled, and the backup
  /// postpones its snapshot.
  var affordsSnapshots: Bool { !isFull || sample.account.retiredBytes <= limit / 16 }

  private var isFull: Bool { limit != 0 && charged > limit / 10 * 9 }
  private var fullSyncOverfills: Bool { sample.servesFullSync && !affordsSnapshots }
  private var heedsFullFollower: Bool { sample.hasFullFollower && !sample.plants.has(.ignoresFullFollowers) }

  /// Whether the node has enough memory to keep the snapshot for a comparison of the members' data. When this is false,
  /// the comparison gives up its snapshot. Writers never wait for a comparison.
  var affordsComparison: Bool { limit == 0 || sample.account.retiredBytes <= limit / (isShort ? 32 : 8) }

  /// Whether a running save or rewrite keeps so many old values alive that a nearly full member risks running out of
  /// memory. The save then runs without its speed limit, so that it frees them sooner.
  var saveOverfills: Bool {
    sample.isSaving && sample.account.retiredBytes > limit / 32 && isNearlyFull(reusable: sample.account.sparedBytes)
  }

  /// Whether a nearly full member holds a lot of log that has not been written to the append-only file yet.
  private var logOverfills: Bool { sample.unwrittenBytes > limit / 32 && isNearlyFull() }

  /// The bytes of log that a follower applies in one tick when it is catching up and short of memory. A nearly full
  /// leader logs at most half as much per tick, so that the follower gains on it.
  var stepBytes: Int { limit / 64 }
  /// The bytes that this node may append to its log during one tick. Only a nearly full leader has a limit.
  var loggedBytesMax: Int { sample.role == .leader && isNearlyFull() ? stepBytes / 2 : .max }
  var writesTooFast: Bool { sample.loggedBytes > loggedBytesMax }
  /// The free memory in bytes, into which all copies of a single write must fit. It is nil, which means no restriction,
  /// if the limit is unknown or the node's role is `single`.
  var writeRoomBytes: Int? { limit > 0 && sample.role != .single ? limit - estimate : nil }

  var writeLimit: WriteLimit {
    guard let room: Int = writeRoomBytes else { return WriteLimit() }
    var writeLimit = WriteLimit(freeBytes: room)
    // An eighth stays free for all that the engine does not count.
    writeLimit.limitHeap(usedBytes: sample.account.heapBytes, roomBytes: room - limit / 8)
    return writeLimit
  }

  /// The bytes by which the values of a running script may increase the memory, or nil for no restriction.
  var scriptRoomBytes: Int? { writeRoomBytes.map { max(16 << 20, $0 / 3) } }

  // MARK: a follower

  /// Whether this member wants the leader to make writers wait until its save has finished. A follower that has fallen
  /// behind does not ask, because pausing writers would not help it.
  var asksWritersToWait: Bool { saveOverfills && !sample.isBehind }

  /// Whether this follower must stop applying its leader's replication stream for now, to avoid running out of memory.
  var holdsStream: Bool { logOverfills || savesMemory && mustPauseCatchingUp }

  /// Whether this follower is behind, and either waits for its save or has applied its share of log for this tick.
  private var mustPauseCatchingUp: Bool { sample.isBehind && (saveOverfills || sample.loggedBytes > stepBytes) }
  /// Whether the engine's heap alone takes more than 75 % of the limit. During a full sync, this means that the old
  /// data leave no room for the new data.
  var heapOverfills: Bool { Self.isShort(sample.account.heapBytes, of: limit) }

  /// Rates the memory that is left during a full sync. The arguments are the system's available and total memory in
  /// bytes. They are not part of the sample, because the driver reads them only during a full sync.
  func syncRoom(available: Int, of total: Int) -> SyncRoom {
    let reserveBytes: Int = min(total / 32, 256 << 20)
    let leftBytes: Int = available + sample.account.sparedBytes
    if leftBytes < reserveBytes { return leftBytes < reserveBytes / 2 ? .exhausted : .scarce }
    return leftBytes < min(total / 8, sample.account.heapBytes) ? .tight : .ample
  }

  // MARK: buffers

  var freeBytes: Int { limit > 0 ? limit - charged : .max }
  var affordsLargeCheckpoints: Bool { !Self.isShort(estimate, of: limit) }
  /// The bytes of log that the node keeps for change feeds, the mirror and the backup while memory is short. Otherwise
  /// this is nil, and only those readers' own limits apply.
  var readerLogBytesMax: Int? { isShort ? limit / 32 : nil }
  /// The limit in bytes for the buffer of encoded snapshot pieces that the replicas of one full sync share. This buffer
  /// can grow even while writers wait, so it must fit between the threshold for waiting and the limit.
  package var syncPieceBytesMax: Int { share(128) }
  /// The bytes of log that are kept in memory for a lagging replica. A replica that lags further is served from the
  /// append-only files.
  var replicaLogBytesMax: Int { min(16 << 20, share(128)) }
  /// The bytes of input that the node buffers for one client whose command is blocked. Further input stays unread in
  /// the connection.
  package var blockedInputBytesMax: Int { share(32) }
  /// The size in bytes of the pieces in which data are passed to the backup.
  package var backupPieceBytes: Int { min(8 << 20, max(1 << 20, share(256))) }
  /// The bytes of data that a trial restore of the backup may hold in memory at once.
  package var restoreCheckBytesMax: Int { min(32 << 20, share(64)) }

  /// Returns the limit divided by `divisor`, or `.max` if the limit is unknown.
  private func share(_ divisor: Int) -> Int { limit > 0 ? limit / divisor : .max }

  // MARK: findings of the doctor and the console

  /// The bytes in use, and the bound that they count against: the `MemoryLimit` if there is one, and otherwise the
  /// memory limit of the process.
  var capacity: (used: Int, limit: Int) { maxmemory > 0 ? (sample.account.usedBytes, maxmemory) : (charged, limit) }
  var exceedsMaxmemory: Bool { maxmemory > 0 && sample.account.dataBytes > maxmemory }
  /// Whether too little memory is spare: the data exceed `safePercent` of the limit, or the process exceeds
  /// `fullPercent`.
  var lacksReserve: Bool { percent(sample.account.dataBytes) > Self.safePercent || percent(charged) > Self.fullPercent }
  /// Whether the process exceeds `safePercent` of the limit, although `lacksReserve` is not true yet.
  var usesReserve: Bool { percent(charged) > Self.safePercent && !lacksReserve }
  var isMaxmemoryTooHigh: Bool { !sample.account.isMaxmemoryDerived && percent(maxmemory) > Self.safePercent }
  package var nearsMaxmemory: Bool { maxmemory > 0 && sample.account.usedBytes > maxmemory / 10 * 9 }
  /// Whether the operator should set `maxmemory`, because it is 0 and the engine uses more than 70 % of the limit.
  package var needsMaxmemory: Bool { maxmemory == 0 && limit > 0 && sample.account.usedBytes > limit / 10 * 7 }
  private var maxmemory: Int { sample.account.maxmemory }
}
