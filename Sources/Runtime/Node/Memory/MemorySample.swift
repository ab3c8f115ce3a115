internal import TernQuorum

/// All that a `MemoryBudget` knows, at one moment.
package struct MemorySample: Sendable {
  /// The engine's own account.
  package struct Account: Sendable {
    /// The heap, the log, and the clients' buffers.
    package var usedBytes: Int = 0
    var heapBytes: Int = 0
    /// The part of the heap that only snapshots need.
    var retiredBytes: Int = 0
    /// Resident, but free for new data.
    var sparedBytes: Int = 0
    /// The part of `usedBytes` that counts for `maxmemory`.
    var dataBytes: Int = 0
    /// 0 for no limit.
    package var maxmemory: Int = 0
  }

  enum Role: Sendable {
    /// Without a quorum.
    case single
    case leader
    /// Any other member.
    case follower
  }

  /// As of the last tick. All other figures are current.
  var process: ProcessMemory
  package var account: Account = Account()
  var role: Role = .single
  /// A save or a rewrite runs, and its disk answers.
  var isSaving: Bool = false
  var servesFullSync: Bool = false
  /// A working follower reports `MemoryBudget.asksWritersToWait`.
  var hasFullFollower: Bool = false
  /// See `SavePressure`.
  var isBehind: Bool = false
  /// The growth of a member's log since the last tick.
  var loggedBytes: Int = 0
  /// The log that waits for a working append-only file, and its limit regardless of memory.
  var unwrittenBytes: Int = 0
  var unwrittenBytesMax: Int = .max
  var areWritersWaiting: Bool = false
  var plants: QuorumPlants = []

  package init(_ process: ProcessMemory) { self.process = process }
}
