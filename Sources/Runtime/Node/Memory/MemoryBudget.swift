internal import TernQuorum

/// What a node may do with its present memory, and why writers wait: a function of one `MemorySample`, without state or
/// I/O.
///
/// The kernel kills a process at its limit. All members apply the same writes, so they would get there together.
/// `maxmemory` bounds only the data. This bounds the rest: old values that snapshots hold, log that waits for a reader,
/// and requests on their way.
///
/// ```
/// `ProcessMemory.chargedBytes`, as a share of the limit
///   > 75 %  short        the node keeps less log and fewer checkpoints, and returns free pages
///   > 85 %  nearly full  writers wait for a save or for the disk, if that frees 1/32; the leader logs 1/128 per tick
///   > 90 %  full         writers wait for a full sync, if that frees 1/16; the backup gives up its snapshot
/// ```
///
/// Rules for a change:
/// 1. Writers wait only for something that ends without them and frees memory. Fullness alone never stops them: the
///    program may own the memory, and DEL is a write, too.
/// 2. Only ticks measure the process. Whatever is allowed between two ticks must fit above the threshold.
/// 3. A follower cannot refuse writes. It asks its leader to wait, or stops reading; `SavePressure` chooses.
/// 4. Unless memory is short, `writesTooFast` and `holdsStream` are false. Paths that run for each command rely on that
///    to skip the sample.
/// 5. The limit may change at any tick, so callers do not keep answers. An unknown limit restricts nothing.
///
/// `NodeCore+Memory.swift` takes the sample and pauses writers. A new `Reason` needs a step in
/// `Operations+Memory.swift` of the simulator, and a row in Troubleshooting.md. After changing a number, run
/// `Tests/long.sh memory`, which measures real processes.
package struct MemoryBudget: Sendable {
  /// Why writers wait. The first that applies is reported. INFO and the metrics show the raw values.
  package enum Reason: String, CoveredCase {
    case fullSync = "memory_full_sync"
    case save = "memory_save"
    case unwrittenLog = "memory_log"
    case followerSave = "memory_follower"
    case writeRate = "memory_write_rate"
    /// The unwritten log has reached its fixed limit. Redis needs none, since it writes to the file before it replies.
    case slowDisk = "slow_disk"
  }

  /// The memory that is left while a full sync arrives.
  enum SyncRoom: Comparable {
    /// The sync is given up.
    case exhausted
    /// Any replica drops its old data.
    case scarce
    /// A member drops its old data, since its files still have them.
    case tight
    case ample
  }

  /// The share up to which a member survives a full sync, and the share at which the system may soon end it.
  static let safePercent: Int = 75
  private static let fullPercent: Int = 90
  private static let nearlyFullPercent: Int = 85

  let sample: MemorySample

  package init(_ sample: MemorySample) { self.sample = sample }

  /// For questions that concern only the process, such as the sizes of buffers.
  package init(process: ProcessMemory) { sample = MemorySample(process) }

  func checkInvariants() {
    let waitsForMemory: Bool = wait != nil && wait != .slowDisk
    let hasWorkToAwait: Bool =
      sample.isSaving || sample.servesFullSync || sample.hasFullFollower || sample.unwrittenBytes > 0
      || sample.loggedBytes > 0
    invariant(!waitsForMemory || sample.role == .leader, "only a leader makes writers wait for memory")
    invariant(
      !waitsForMemory || isShort || wait == .followerSave, "writers wait only for a member that is short of memory")
    invariant(hasWorkToAwait || wait == nil && !holdsStream, "fullness alone stops neither writers nor the stream")
    invariant(isShort || !writesTooFast && !holdsStream && !asksWritersToWait, "a member with room slows nothing down")
    invariant(
      !saveOverfills || asksWritersToWait || holdsStream,
      "a member whose save overfills it stops the writers or its stream")
  }

  // MARK: levels

  private var limit: Int { sample.process.systemBytes }
  private var charged: Int { sample.process.chargedBytes }
  /// The engine's account is ahead of the last measurement while the data grow.
  private var estimate: Int { max(charged, sample.account.usedBytes + sample.process.foreignBytes) }

  private static func isShort(_ bytes: Int, of limit: Int) -> Bool { limit > 0 && bytes > limit / 4 * 3 }
  package static func isShort(_ process: ProcessMemory) -> Bool {
    isShort(process.chargedBytes, of: process.systemBytes)
  }

  var isShort: Bool { Self.isShort(sample.process) }
  private var isShortMember: Bool { isShort && sample.role != .single }
  private func isNearlyFull(reusable: Int = 0) -> Bool {
    isShortMember && charged - reusable > limit / 100 * Self.nearlyFullPercent
  }
  private func percent(_ bytes: Int) -> Int { limit < 100 ? 0 : bytes / (limit / 100) }

  // MARK: writers

  /// Nil if writers may go on.
  var wait: Reason? { Reason.allCases.first(where: applies) }

  private func applies(_ reason: Reason) -> Bool {
    let leads: Bool = sample.role == .leader
    return switch reason {
    case .fullSync: leads && sample.servesFullSync && !affordsSnapshots
    case .save: leads && saveOverfills
    case .unwrittenLog: leads && logOverfills
    case .followerSave: leads && sample.hasFullFollower && !sample.plants.has(.ignoresFullFollowers)
    case .writeRate: writesTooFast
    case .slowDisk: sample.unwrittenBytes > sample.unwrittenBytesMax / (sample.areWritersWaiting ? 2 : 1)
    }
  }

  /// If not, writers wait for a member's full sync, other replicas must try again, and the backup takes its snapshot
  /// later.
  var affordsSnapshots: Bool { limit == 0 || charged <= limit / 10 * 9 || sample.account.retiredBytes <= limit / 16 }

  /// If not, a comparison of the members' data gives up its snapshot. Writers never wait for one.
  var affordsComparison: Bool { limit == 0 || sample.account.retiredBytes <= limit / (isShort ? 32 : 8) }

  /// Such a save has no speed limit.
  var saveOverfills: Bool {
    sample.isSaving && sample.account.retiredBytes > limit / 32 && isNearlyFull(reusable: sample.account.sparedBytes)
  }

  private var logOverfills: Bool { sample.unwrittenBytes > limit / 32 && isNearlyFull() }

  /// The log that a follower catches up on in one tick. A nearly full leader writes half of that.
  var stepBytes: Int { limit / 64 }
  var loggedBytesMax: Int { sample.role == .leader && isNearlyFull() ? stepBytes / 2 : .max }
  var writesTooFast: Bool { sample.loggedBytes > loggedBytesMax }
  /// For all copies of one write; nil for no limit.
  var writeRoomBytes: Int? { limit > 0 && sample.role != .single ? limit - estimate : nil }

  // MARK: a follower

  var asksWritersToWait: Bool { saveOverfills && !sample.isBehind }
  /// It applies nothing more of its leader's log for now.
  var holdsStream: Bool {
    logOverfills || isShortMember && sample.isBehind && (saveOverfills || sample.loggedBytes > stepBytes)
  }
  /// The old data leave no room for those of a full sync.
  var heapOverfills: Bool { Self.isShort(sample.account.heapBytes, of: limit) }

  /// Takes the system's figures, which the driver reads only during a full sync.
  func syncRoom(available: Int, of total: Int) -> SyncRoom {
    let reserve: Int = min(total / 32, 256 << 20)
    let left: Int = available + sample.account.sparedBytes
    if left < reserve { return left < reserve / 2 ? .exhausted : .scarce }
    return left < min(total / 8, sample.account.heapBytes) ? .tight : .ample
  }

  // MARK: buffers

  var freeBytes: Int { limit > 0 ? limit - charged : .max }
  var affordsLargeCheckpoints: Bool { !Self.isShort(estimate, of: limit) }
  /// The log for change feeds, the mirror and the backup; nil if only their own limits apply.
  var readerLogBytesMax: Int? { isShort ? limit / 32 : nil }
  /// The encoded pieces that the replicas of one full sync share. They grow while writers wait, so they must fit above
  /// the threshold.
  package var syncPieceBytesMax: Int { share(128) }
  /// A replica that lags by more is served from the files.
  var replicaLogBytesMax: Int { min(16 << 20, share(128)) }
  /// The input of one client whose command is blocked. The rest stays in the connection.
  package var blockedInputBytesMax: Int { share(32) }
  package var backupPieceBytes: Int { min(8 << 20, max(1 << 20, share(256))) }
  /// The data that a trial restore holds at once.
  package var restoreCheckBytesMax: Int { min(32 << 20, share(64)) }

  private func share(_ divisor: Int) -> Int { limit > 0 ? limit / divisor : .max }

  // MARK: findings of the doctor and the console

  /// The use of `maxmemory`, or without one, of the limit.
  var capacity: (used: Int, limit: Int) { maxmemory > 0 ? (sample.account.usedBytes, maxmemory) : (charged, limit) }
  var exceedsMaxmemory: Bool { maxmemory > 0 && sample.account.dataBytes > maxmemory }
  var lacksReserve: Bool { percent(sample.account.dataBytes) > Self.safePercent || percent(charged) > Self.fullPercent }
  var usesReserve: Bool { percent(charged) > Self.safePercent && !lacksReserve }
  var isMaxmemoryTooHigh: Bool { percent(maxmemory) > Self.safePercent }
  package var nearsMaxmemory: Bool { maxmemory > 0 && sample.account.usedBytes > maxmemory / 10 * 9 }
  package var needsMaxmemory: Bool { maxmemory == 0 && limit > 0 && sample.account.usedBytes > limit / 10 * 7 }
  private var maxmemory: Int { sample.account.maxmemory }
}
