/// The largest command or transaction that a member takes with its present memory. All members apply a write at once,
/// so one that does not fit would end the whole cluster.
package struct WriteLimit: Sendable {
  /// Smaller writes are never refused. The largest record is one of them.
  static let floor: Int = 1 << 20 + 16 << 10
  /// The most copies on a write's way through the connections, the keyspace, the log and its file.
  private static let copies: Int = 8

  private let bytes: Int

  /// No limit.
  package init() { bytes = .max }

  package init(freeBytes: Int) { bytes = max(Self.floor, freeBytes / Self.copies) }

  /// Not inlined, to keep the writes of short values small.
  @inline(never)
  static func check(_ count: Int, in database: Database) throws(CommandError) {
    if count > Engine.valueBytesMax { throw .stringTooLong }
    if let error: CommandError = database.engine.memory.writeLimit.refusal(of: count) { throw error }
  }

  @inline(__always)
  package func refusal(of count: Int) -> CommandError? { count > bytes ? error(count) : nil }

  @inline(never)
  private func error(_ count: Int) -> CommandError {
    CommandError(
      "OOM a request of at least \(count) bytes is too large: this member now takes \(bytes), an eighth of its free "
        + "memory. Split it, or try again later")
  }
}
