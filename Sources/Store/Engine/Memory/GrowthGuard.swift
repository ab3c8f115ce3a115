/// Keeps one script, transaction or command from taking more memory than the node has.
///
/// The gate `outOfMemory` only decides whether a write may begin. This guard has two more bounds:
///
/// - **The limit of the data** (`maxmemory`) applies to the outcome. A transaction that crosses it is undone. While
///   memory is full, a transaction may still run, unless it makes the data larger. So a program can read and delete.
/// - **The memory of the process** (`WriteLimit`) applies all the time. Until its commit, a transaction holds the old
///   values, the new ones, and its effects for the log. So it may need far more than the data grow by.
///
/// Writes that are replayed from the primary or from a file are exempt, because a node must not skip them.
package struct GrowthGuard {
  /// A small write may end this far beyond the limit, as a single command may. Otherwise the data would stay just below
  /// the limit, and the node would refuse every script without reporting that it is full.
  static let toleratedBytes: Int = 64 << 10
  /// Allocations up to this size are left to the gate.
  static let uncheckedBytesMax: Int = 4 << 10

  private let engine: Engine

  @inline(__always)
  package init(_ engine: Engine) { self.engine = engine }

  private var heap: Heap { engine.heap }
  /// The limit for the live bytes of the heap, or `.max` without one.
  private var heapBytesMax: Int { engine.hot.pointee.heapBytesMax }
  private var settings: MemorySettings { engine.settings.memory }

  /// Whether the policy may still find keys to evict. Evictions follow a transaction, and cannot happen within it.
  private var mayEvict: Bool {
    let policy: EvictionPolicy = settings.policy
    return policy.order != .none && !engine.eviction.hasFailed && (!policy.onlyExpiring || engine.expiringKeyCount > 0)
  }

  /// Whether the data exceed their limit, and no eviction will help. Writes that need memory are refused then.
  package var isFull: Bool { heap.liveBytes > heapBytesMax && !mayEvict }

  // MARK: transactions

  /// Why the open transaction must be undone instead of committed; nil if it may stay, or cannot be undone.
  @inline(__always)
  package var refusalOfCommit: CommandError? {
    heap.liveBytes > heapBytesMax ? dataLimitError ?? processMemoryError : processMemoryError
  }

  /// Why the open transaction must be stopped and undone now, whatever it would do next; nil if it may go on.
  @inline(__always)
  package var processMemoryError: CommandError? {
    guard let start: Int = engine.hostTransaction.restorable?.heldBytes else { return nil }
    return heldBytes &- start > WriteLimit.floor ? errorOfLargeTransaction : nil
  }

  /// The memory that a transaction can increase before its commit.
  @inline(__always)
  var heldBytes: Int { heap.usedBytes &+ engine.effects.pendingBytes.count }

  /// Call this before the commit, and undo the transaction if it throws.
  package func check() throws(CommandError) { if let error: CommandError = refusalOfCommit { throw error } }

  /// Call this before each write of the embedding program. If it throws, the transaction fails, even if the program
  /// catches the error.
  @inline(never)
  func checkProgress() throws(CommandError) {
    guard let error: CommandError = processMemoryError else { return }
    engine.hostTransaction.failure = error
    throw ClosureRun(engine).discard(for: error)
  }

  private var dataLimitError: CommandError? {
    @inline(never) get {
      guard let start: Int = engine.hostTransaction.restorable?.liveBytes, !mayEvict else { return nil }
      let bytesMax: Int = start > heapBytesMax ? start : heapBytesMax + Self.toleratedBytes
      return heap.bytesAfterCommit > bytesMax ? settings.refusal : nil
    }
  }

  private var errorOfLargeTransaction: CommandError? {
    @inline(never) get {
      let growth: Int = heap.bytesAfterCommit - (engine.hostTransaction.restorable?.liveBytes ?? 0)
      // No eviction makes room for more than the whole limit.
      if heapBytesMax != .max, growth > max(settings.bytesMax, WriteLimit.roomBytesMin) { return settings.refusal }
      let limit: WriteLimit = engine.memory.writeLimit
      let effectBytes: Int = engine.effects.pendingBytes.count
      // The commit copies the effects to the log.
      return limit.refusal(of: effectBytes) ?? limit.refusal(ofHeap: heap.usedBytes + 2 * effectBytes)
    }
  }

  // MARK: short commands that allocate much

  /// Throws unless a command may allocate `bytes` for a value. Call this before the command changes anything.
  ///
  /// As in Redis, one command may cross a stated `maxmemory`. A derived limit is strict, because it also stands for the
  /// memory of the other voters.
  ///
  /// - Parameter growth: the least by which the data will grow
  @inline(never)
  func checkRoom(for bytes: Int, growth: Int) throws(CommandError) {
    let isReplayed: Bool = engine.hot.pointee.sparesExpired
    guard bytes > Self.uncheckedBytesMax, !isReplayed else { return }
    if settings.isDerived, growth > Self.toleratedBytes, heap.liveBytes + growth > heapBytesMax, !mayEvict {
      throw settings.refusal
    }
    if let error: CommandError = engine.memory.writeLimit.refusal(ofHeap: heap.usedBytes + bytes) { throw error }
  }

  /// Like `checkRoom`, for a string that will have `count` bytes. `entry` is the present string, if there is one.
  @inline(__always)
  static func checkString(_ entry: Entry?, count: Int, in database: Database) throws(CommandError) {
    guard count > uncheckedBytesMax else { return }
    let capacity: Int = entry.map { $0.layout == .block ? StringBlock($0.valueBlock).capacity : 0 } ?? 0
    // A longer string is copied to a new block while the old one still exists.
    if count > capacity { try GrowthGuard(database.engine).checkRoom(for: count, growth: count - capacity) }
  }

  /// Like `checkRoom`, for a result that is at most as large as the values of `count` keys together.
  static func checkResult(ofKeys count: Int, _ key: (Int) -> KeyView, in database: Database) throws(CommandError) {
    var bytes: Int = 0
    for index in 0..<count { bytes += database.peek(key(index)).map { size(of: $0, in: database) } ?? 0 }
    try GrowthGuard(database.engine).checkRoom(for: bytes, growth: 0)
  }

  /// An estimate that takes constant time.
  static func size(of entry: Entry, in database: Database) -> Int { database.memoryUsage(of: entry, samples: 5) }
}
