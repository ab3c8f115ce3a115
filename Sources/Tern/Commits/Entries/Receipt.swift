internal import TernEngine

/// A key that tells the outcome of a batch whose answer was lost. It is written in the batch's transaction, so a new
/// leader has both or neither.
///
/// A process uses each of its keys for one batch after the other, with rising numbers. So it needs as many keys as it
/// has batches under way, and a batch that arrives after a later one does nothing.
///
/// The value is the number, a space and the verdicts. The number alone stands for one entry that was applied and has no
/// reply. The key has no expiry: see `ReceiptSweeper`.
struct Receipt {
  static let prefix: String = "__tern:commit:"
  /// Leaders of earlier releases need a lifetime. A century outlasts any step of their clocks.
  private static let centuryMilliseconds: Int = 3_155_760_000_000

  var key: Bytes
  var number: Int
  /// The key held a committed receipt when the batch left, so every later leader has the key unless somebody has
  /// removed it.
  var replacesEarlier: Bool = false

  /// The lifetime in a request. It also carries `replacesEarlier`, since earlier releases refuse a batch with a further
  /// field.
  var milliseconds: Int { Self.centuryMilliseconds + (replacesEarlier ? 1 : 0) }

  init(key: Bytes, number: Int, milliseconds: Int = 0) {
    self.key = key
    self.number = number
    replacesEarlier = milliseconds == Self.centuryMilliseconds + 1
  }

  static func number(at key: Bytes, in database: TernEngine.Database) -> Int64? {
    guard let entry: Entry = database.peek(key), entry.type == .string else { return nil }
    return entry.withStringBytes {
      Decimal.parse(UnsafeRawBufferPointer(rebasing: $0.prefix { $0 != UInt8(ascii: " ") }))
    }
  }

  /// The verdicts in a stored value. They are empty if the batch can no longer be applied, and nil if it has not
  /// arrived.
  func verdicts(in value: [UInt8]?) throws(CommandError) -> [Verdict]? {
    try value?.withKeyspaceBytes(verdicts(inBytes:))
  }

  private func verdicts(inBytes value: UnsafeRawBufferPointer) throws(CommandError) -> [Verdict]? {
    guard !TransactionPlants.has(.ignoresReceipts) else { return nil }
    let end: Int = value.firstIndex(of: UInt8(ascii: " ")) ?? value.count
    guard let stored: Int64 = Decimal.parse(UnsafeRawBufferPointer(rebasing: value[..<end])), stored >= number else {
      return nil
    }
    guard stored == number else { return [] }
    guard end < value.count else { return [.applied([])] }
    var reader = PackedReader(Array(value[(end + 1)...]))
    return try reader.list(Verdict.init)
  }

  func verdicts(in database: TernEngine.Database) throws(CommandError) -> [Verdict]? {
    guard let entry: Entry = database.peek(key), entry.type == .string else { return nil }
    if case .bytes(let value)? = entry.string { return try verdicts(inBytes: value) }
    return try entry.withStringBytes(verdicts(inBytes:))
  }

  func write(_ verdicts: [Verdict], in db: borrowing Writer) throws(TernError) {
    let lifetime: Duration? = TransactionPlants.has(.expiresReceipts) ? .seconds(600) : nil
    var byteCount: Int = 0
    defer { db.database.exemptFromMemoryLimit(key.array, valueBytes: byteCount) }
    if verdicts.count == 1, case .applied([]) = verdicts[0] { return try db.set(key, number, expiresIn: lifetime) }
    var writer = PackedWriter(bytes: Array("\(number) ".utf8))
    writer.add(verdicts)
    byteCount = writer.bytes.count
    try db.set(key, Bytes(writer.bytes), expiresIn: lifetime)
  }
}
