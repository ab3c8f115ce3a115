/// Operations on strings, for the commands and the typed API.
extension Database {
  @inline(__always)
  package func stringEntry(_ key: KeyView) throws(CommandError) -> Entry? {
    guard let entry = find(key) else { return nil }
    guard entry.type == .string else { throw .wrongType }
    return entry
  }

  /// The string at `key` for writing; nil if the key does not exist.
  func stringForWrite(_ key: KeyView) throws(CommandError) -> KeyTable.Position? {
    guard let position = locateForWrite(key) else { return nil }
    guard position.entry.type == .string else { throw .wrongType }
    return position
  }

  // MARK: whole values

  /// Replaces any value at the key. `expiry` is in ms since 1970, or nil.
  @inline(__always)
  package func setString(_ key: KeyView, _ value: UnsafeRawBufferPointer, expiry: Int64? = nil) {
    let position = locateForWrite(key)
    table.setString(key, at: position, value, expiry: expiry, access: hot.pointee.accessClock)
    if effects.isRecording { recordSet(key, value, expiry: expiry, keepsExpiry: false) }
    if position == nil { added(key) }
    changed(key, .string, "set")
    if expiry != nil, hot.pointee.notifies { engine.notify(.generic, "expire", key, in: index) }
  }

  /// Replaces the value at the key. The expiry stays.
  package func setStringKeepingExpiry(_ key: KeyView, _ value: UnsafeRawBufferPointer) {
    let position = locateForWrite(key)
    let expiry = position?.entry.expiry
    table.setString(key, at: position, value, expiry: expiry, access: accessClock)
    if effects.isRecording { recordSet(key, value, expiry: nil, keepsExpiry: expiry != nil) }
    if position == nil { added(key) }
    changed(key, .string, "set")
  }

  /// Sets `count` keys. This is one effect.
  package func setStrings(_ count: Int, _ pair: (Int) -> (key: KeyView, value: UnsafeRawBufferPointer)) {
    forEachKey(count, { pair($0).key }) { i, key in
      let position = locateForWrite(key)
      table.setString(key, at: position, pair(i).value, expiry: nil, access: accessClock)
      if position == nil { added(key) }
      changed(key, .string, "set")
    }
    // Comes last, after the DEL of keys that had expired.
    guard effects.isRecording else { return }
    effects.begin(index, 1 + count * 2, "MSET")
    for i in 0..<count {
      let (key, value) = pair(i)
      effects.argument(key)
      effects.argument(value)
    }
  }

  @inline(never)
  private func recordSet(_ key: KeyView, _ value: UnsafeRawBufferPointer, expiry: Int64?, keepsExpiry: Bool) {
    if expiry == nil, !keepsExpiry { return effects.append(index, "SET", key, value) }
    effects.begin(index, expiry != nil ? 5 : keepsExpiry ? 4 : 3, "SET")
    effects.argument(key)
    effects.argument(value)
    if let expiry {
      effects.argument("PXAT")
      effects.argument(expiry)
    } else if keepsExpiry {
      effects.argument("KEEPTTL")
    }
  }

  // MARK: numbers

  /// Adds `delta` to the integer at `key`, or to 0 if there is none, and returns the sum. The expiry stays.
  @inline(__always)
  package func increment(_ key: KeyView, by delta: Int64) throws(CommandError) -> Int64 {
    let position = locateForWrite(key)
    let sum: Int64
    if let entry = position?.entry, table.isCounter(entry) {
      sum = try Self.sum(entry.integer, delta)
      table.count(entry, sum, access: hot.pointee.accessClock)
    } else {
      var value: Int64 = 0
      if let position { value = try Self.integer(position.entry) }
      sum = try Self.sum(value, delta)
      table.setInteger(key, at: position, sum, expiry: position?.entry.expiry, access: hot.pointee.accessClock)
    }
    if effects.isRecording { effects.append(index, "INCRBY", key, delta) }
    if position == nil { added(key) }
    changed(key, .string, "incrby")
    return sum
  }

  @inline(__always)
  private static func sum(_ value: Int64, _ delta: Int64) throws(CommandError) -> Int64 {
    let (sum, overflow) = value.addingReportingOverflow(delta)
    if overflow { throw .overflow }
    return sum
  }

  private static func integer(_ entry: Entry) throws(CommandError) -> Int64 {
    guard entry.type == .string else { throw .wrongType }
    switch KeyTable.string(entry) {
    case .integer(let value): return value
    case .bytes(let bytes):
      guard let base = bytes.baseAddress, let value = Decimal.parse(base, bytes.count) else { throw .notInteger }
      return value
    }
  }

  /// Adds `delta`, the text of a float, to the value at `key`, or to 0 if there is none, and returns the sum as text.
  /// The expiry stays. As in Redis, the type is long double. The effect is a SET, since long double differs between
  /// machines.
  package func increment(_ key: KeyView, byFloat delta: UnsafeRawBufferPointer) throws(CommandError) -> [UInt8] {
    let position = try stringForWrite(key)
    let old = position.map { Array(copying: $0.entry) } ?? [UInt8(ascii: "0")]
    let sum = try LongDouble.sum(old, Array(delta))
    let expiry = position?.entry.expiry
    sum.withUnsafeBytes { bytes in
      table.setByteString(key, at: position, bytes, isRaw: false, expiry: expiry, access: accessClock)
      recordSum(key, bytes, expiry: nil, keepsExpiry: true, event: "incrbyfloat")
    }
    if position == nil { added(key) }
    changed(key, .string, "incrbyfloat")
    return sum
  }

  // MARK: parts

  /// The maximum length of strings that a stream creates. The primary's limit is not known, but no length may exhaust
  /// this process.
  private static let streamBytesMax = Engine.valueBytesMax

  /// Throws if a string would become longer than clients may send one.
  private func checkLength(_ count: Int, plus more: Int) throws(CommandError) {
    let (total, overflow) = count.addingReportingOverflow(more)
    let limit = engine.settings.bulkBytesMax
    if overflow || total > (hot.pointee.sparesExpired ? max(limit, Self.streamBytesMax) : limit) {
      throw .stringTooLong
    }
  }

  /// Appends `bytes` to the string at `key`, and returns its new length.
  package func append(_ key: KeyView, _ bytes: UnsafeRawBufferPointer) throws(CommandError) -> Int {
    let position = try stringForWrite(key)
    var length = bytes.count
    if let position {
      let old = position.entry.stringCount
      try checkLength(old, plus: bytes.count)
      length += old
      try GrowthGuard.checkString(position.entry, count: length, in: self)
      let all = table.editableString(key, at: position, count: length, access: accessClock)
      UnsafeMutableRawBufferPointer(rebasing: all[old...]).copyMemory(from: bytes)
    } else {
      table.setString(key, at: nil, bytes, expiry: nil, access: accessClock)
      added(key)
    }
    if effects.isRecording {
      effects.begin(index, 3, "APPEND")
      effects.argument(key)
      effects.argument(bytes)
    }
    changed(key, .string, "append")
    return length
  }

  /// Overwrites the string at `key` from `offset` on, pads it with zero bytes if it is shorter, and returns its new
  /// length. Empty `bytes` change nothing, and do not create a key.
  package func setRange(_ key: KeyView, at offset: Int, _ bytes: UnsafeRawBufferPointer) throws(CommandError) -> Int {
    let position = try stringForWrite(key)
    let old = position?.entry.stringCount ?? 0
    if bytes.isEmpty { return old }
    try checkLength(offset, plus: bytes.count)
    let length = max(old, offset + bytes.count)
    try GrowthGuard.checkString(position?.entry, count: length, in: self)
    if let position {
      let all = table.editableString(key, at: position, count: length, access: accessClock)
      UnsafeMutableRawBufferPointer(rebasing: all[offset..<offset + bytes.count]).copyMemory(from: bytes)
    } else {
      table.setByteString(
        key, at: nil, UnsafeRawBufferPointer(start: nil, count: 0), isRaw: true, expiry: nil, access: accessClock)
      guard let made = table.locate(key.hash, key.bytes, key.count) else { return old }
      let all = table.editableString(key, at: made, count: length, access: accessClock)
      UnsafeMutableRawBufferPointer(rebasing: all[offset...]).copyMemory(from: bytes)
      added(key)
    }
    if effects.isRecording {
      effects.begin(index, 4, "SETRANGE")
      effects.argument(key)
      effects.argument(Int64(offset))
      effects.argument(bytes)
    }
    changed(key, .string, "setrange")
    return length
  }
}

extension Entry {
  /// The length of a string in bytes.
  package var stringCount: Int {
    switch KeyTable.string(self) {
    case .bytes(let bytes): bytes.count
    case .integer(let value): Decimal.digitCount(value.magnitude) + (value < 0 ? 1 : 0)
    }
  }

  /// The bytes of a string, or the digits of an integer. Valid during `body`.
  package func withStringBytes<R: ~Copyable, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    switch KeyTable.string(self) {
    case .bytes(let bytes): return try body(bytes)
    case .integer(let value):
      var digits: (UInt64, UInt64, UInt64) = (0, 0, 0)
      return try withUnsafeMutableBytes(of: &digits) { digits throws(E) in
        let count = digits.baseAddress.map { Decimal.write(value, to: $0) } ?? 0
        return try body(UnsafeRawBufferPointer(rebasing: digits[..<count]))
      }
    }
  }
}

extension [UInt8] {
  init(copying entry: Entry) { self = entry.withStringBytes { Array($0) } }
}
