internal import TernQuorum

/// The input of a `MemoryBudget`: a node's memory figures, and the work that affects them, at one moment.
package struct MemorySample: Sendable {
  /// The memory use that the engine counts itself, as opposed to the use that the operating system measures.
  package struct Account: Sendable {
    /// The total size of the heap, the log and the clients' buffers.
    package var usedBytes: Int = 0
    var heapBytes: Int = 0
    /// The part of the heap that holds old values which only snapshots still need.
    var retiredBytes: Int = 0
    /// The heap memory that is resident in the process, but free to be reused for new data.
    var sparedBytes: Int = 0
    /// The part of `usedBytes` that counts towards `maxmemory`.
    var dataBytes: Int = 0
    /// The `MemoryLimit` in bytes, or 0 if there is none.
    package var maxmemory: Int = 0
    var isMaxmemoryDerived: Bool = false
  }

  enum Role: Sendable {
    /// A node outside a quorum that restricts no writes: a replica, or a primary with a stated `maxmemory 0`.
    case single
    /// Any other node outside a quorum.
    case primary
    case leader
    /// Any member of a quorum that does not lead, even if it currently follows no leader.
    case follower
  }

  /// The operating system's figures for the process, as measured at the last tick. All other figures in the sample are
  /// current.
  var process: ProcessMemory
  package var account: Account = Account()
  var role: Role = .single
  /// Whether a save or a rewrite of the append-only file is running and has made progress recently. A save whose disk
  /// hangs does not count.
  var isSaving: Bool = false
  /// Whether this node is the primary or the leader, and is sending a full sync to a replica.
  var servesFullSync: Bool = false
  /// Whether this node leads, and a connected follower reports `MemoryBudget.asksWritersToWait`.
  var hasFullFollower: Bool = false
  /// Whether this follower has fallen behind its leader and not caught up yet. See `SavePressure`.
  var isBehind: Bool = false
  /// The bytes by which a member's log has grown since the last tick.
  var loggedBytes: Int = 0
  /// The bytes of log that have not been written to the append-only file yet. This is 0 if that file is off or failing.
  var unwrittenBytes: Int = 0
  /// The value of `unwrittenBytes` above which writers wait at the latest, however much memory is free.
  var unwrittenBytesMax: Int = .max
  /// Whether writers are already paused for a `MemoryBudget.Reason`.
  var areWritersWaiting: Bool = false
  /// The bugs that the simulator has planted on purpose.
  var plants: QuorumPlants = []

  package init(_ process: ProcessMemory) { self.process = process }
}
