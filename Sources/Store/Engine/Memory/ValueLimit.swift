/// The longest value that a member takes with its present memory. All members apply a value at once, so one that does not fit would end
/// the whole cluster.
package struct ValueLimit: Sendable {
  /// Shorter values are never refused. That includes the pieces in which members forward their writes.
  static let floor: Int = 1 << 20
  /// The most copies on a value's way through the connections, the keyspace, the log and its file.
  private static let copies: Int = 8

  let bytes: Int

  /// No limit.
  package init() { bytes = .max }

  package init(freeBytes: Int) { bytes = max(Self.floor, freeBytes / Self.copies) }

  /// Not inlined, to keep the writes of short values small.
  @inline(never)
  static func check(_ count: Int, in database: Database) throws(CommandError) {
    if count > Engine.valueBytesMax { throw .stringTooLong }
    if let error: CommandError = database.engine.memory.valueLimit.refusal(ofValue: count) { throw error }
  }

  @inline(never)
  func refusal(ofValue count: Int) -> CommandError? {
    guard count > bytes else { return nil }
    return CommandError("OOM a value of \(count) bytes is too large: this member takes \(bytes) bytes, an eighth of its free memory")
  }

  @inline(__always)
  func refusal(ofArguments arguments: some Sequence<ArgumentView>) -> CommandError? {
    for argument in arguments where argument.count > bytes { return refusal(ofValue: argument.count) }
    return nil
  }

  /// - Parameter commands: encoded
  package func refusal(ofCommands commands: [UInt8]) -> CommandError? {
    guard commands.count > bytes else { return nil }
    return commands.withUnsafeBytes { encoded in
      var scan: CommandScan = CommandScan()
      var start: Int = 0
      while let end: Int = scan.read(encoded, at: start) {
        if let error: CommandError = refusal(ofArguments: scan.arguments) { return error }
        start = end
      }
      return nil
    }
  }
}
