/// The largest command or transaction that a node takes with its present memory. One that does not fit would get the
/// process killed, and a whole cluster, since all members apply a write at once.
package struct WriteLimit: Sendable {
  /// Smaller writes are never refused. The largest record is one of them.
  static let floor: Int = 1 << 20 + 16 << 10
  /// The most copies on a write's way through the connections, the keyspace, the log and its file.
  private static let copies: Int = 8
  /// The heap may always grow by this much between two ticks, so a program that fills the memory stops no small write.
  static let roomBytesMin: Int = 8 << 20

  private let bytes: Int
  private var heapBytesMax: Int = .max

  /// No limit.
  package init() { bytes = .max }

  package init(freeBytes: Int) { bytes = max(Self.floor, freeBytes / Self.copies) }

  /// Lets a write increase the heap, which now has `usedBytes`, by `roomBytes`.
  package mutating func limitHeap(usedBytes: Int, roomBytes: Int) {
    heapBytesMax = usedBytes + max(Self.roomBytesMin, roomBytes)
  }

  /// Not inlined, to keep the writes of short values small.
  @inline(never)
  static func check(_ count: Int, in database: Database) throws(CommandError) {
    if count > Engine.valueBytesMax { throw .stringTooLong }
    if let error: CommandError = database.engine.memory.writeLimit.refusal(of: count) {
      throw ClosureRun(database.engine).discard(for: error)
    }
    try GrowthGuard(database.engine).checkProgress()
  }

  @inline(__always)
  package func refusal(of count: Int) -> CommandError? { count > bytes ? error(count) : nil }

  /// The error for a write with which the heap would have `usedBytes`; nil if that fits.
  func refusal(ofHeap usedBytes: Int) -> CommandError? {
    guard usedBytes > heapBytesMax else { return nil }
    return CommandError(
      "OOM the write needs more memory than this machine or container has free. Split it, delete keys, or add memory")
  }

  @inline(never)
  private func error(_ count: Int) -> CommandError {
    CommandError(
      "OOM a request of at least \(count) bytes is too large: this node now takes \(bytes), an eighth of its free "
        + "memory. Split it, or try again later")
  }
}
