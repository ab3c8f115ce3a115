internal import TernEngine

/// A key in which the leader stores the outcome of a batch, so that the sender can learn it after a lost answer. The
/// key is written in the batch's transaction, so a new leader has either both the batch and its receipt, or neither.
///
/// A process reuses each of its receipt keys for one batch after another, with increasing numbers. So it only needs as
/// many keys as it has batches in flight, and the leader ignores a batch that arrives after one with a higher number.
///
/// The stored value is the batch's number, a space, and the packed `Verdict` of each entry. The number alone means that
/// the batch had a single entry, which was applied and has no reply. The key does not expire; `ReceiptSweeper` removes
/// it.
///
/// Receipts are stored under `__tern:commit:…`, in the database that the batch writes to. They are never evicted, and
/// do not depend on the time of day, so they survive a jump of the clock. Long results in them do not count towards
/// `maxmemory`.
struct Receipt {
  static let prefix: String = String(decoding: OwnKey.receiptPrefix, as: UTF8.self)
  /// The receipt lifetime in a batch. Leaders ignore its duration, but the batch format of 0.7.0 has the field.
  private static let centuryMilliseconds: Int = 3_155_760_000_000

  var key: Bytes
  /// The batch's sequence number among the batches that use this key.
  var number: Int
  /// Whether the key already held a committed receipt when this batch was sent. If so, every later leader has the key,
  /// unless somebody has removed it.
  var replacesEarlier: Bool = false
  /// The number of the last flush that the sender had seen when it sent this batch (`OwnKey.flushMark`); 0 if none. It
  /// is only sent if `replacesEarlier` is false.
  var lastFlush: Int = 0

  /// The value of the lifetime field in a request. It also carries the two properties above, because 0.7.0 would refuse
  /// a batch with an additional field. One extra millisecond means `replacesEarlier`, and an even number `lastFlush`.
  var milliseconds: Int { Self.centuryMilliseconds &+ (replacesEarlier ? 1 : 2 &* lastFlush) }

  init(key: Bytes, number: Int, milliseconds: Int = 0) {
    self.key = key
    self.number = number
    replacesEarlier = milliseconds == Self.centuryMilliseconds + 1
    lastFlush = (max(milliseconds, Self.centuryMilliseconds) - Self.centuryMilliseconds) / 2
  }

  /// Returns the batch number in the receipt stored at `key`, or nil if the key holds no receipt.
  static func number(at key: Bytes, in database: TernEngine.Database) -> Int64? {
    guard let entry: Entry = database.peek(key), entry.type == .string else { return nil }
    return entry.withStringBytes {
      Decimal.parse(UnsafeRawBufferPointer(rebasing: $0.prefix { $0 != UInt8(ascii: " ") }))
    }
  }

  /// Decodes this batch's decisions from the stored value of its key. Returns nil if the batch has not arrived yet, and
  /// an empty array if the batch can no longer be applied.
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

  /// Reads this batch's decisions from the database. Returns nil if the batch has not arrived yet, and an empty array
  /// if the batch can no longer be applied.
  func verdicts(in database: TernEngine.Database) throws(CommandError) -> [Verdict]? {
    guard let entry: Entry = database.peek(key), entry.type == .string else { return nil }
    if case .bytes(let value)? = entry.string { return try verdicts(inBytes: value) }
    return try entry.withStringBytes(verdicts(inBytes:))
  }

  /// Stores the leader's decisions about the batch in the receipt's key.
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
