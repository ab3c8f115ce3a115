/// INCREX.
extension Database {
  package struct BoundedIncrement: Sendable {
    package enum Amount: Sendable {
      case integer(Int64, ClosedRange<Int64>)
      /// Texts, which are parsed as long double.
      case float([UInt8], lower: [UInt8]?, upper: [UInt8]?)

      /// Zero, in the same kind of numbers.
      var none: Amount {
        switch self {
        case .integer: .integer(0, .min ... .max)
        case .float: .float([UInt8(ascii: "0")], lower: nil, upper: nil)
        }
      }
    }
    package var amount = Amount.integer(1, .min ... .max)
    /// true if the key must exist, and false if it must not.
    package var wantsKey: Bool?
    /// A sum that is out of bounds is clamped. Otherwise nothing changes.
    package var saturates = false
    /// Ms since 1970.
    package var expiry: Int64?
    package var persists = false
    /// Only a key without an expiry gets `expiry`.
    package var sparesExpiry = false
    package init() {}
  }

  /// Returns the new number as text, and the applied increment. The effect is a SET, or a DEL if the new expiry has
  /// passed.
  package func increment(_ key: KeyView, _ change: BoundedIncrement) throws(CommandError) -> (
    value: [UInt8], applied: [UInt8]
  ) {
    let position = try stringForWrite(key)
    let old = position.map { Array(copying: $0.entry) } ?? [UInt8(ascii: "0")]
    let isWanted = change.wantsKey.map { $0 == (position != nil) } ?? true
    let (value, applied, isApplied) = try Self.sum(
      old, isWanted ? change.amount : change.amount.none, saturates: change.saturates)
    guard isWanted, isApplied else { return (value, applied) }
    let present = position?.entry.expiry
    let setsExpiry = change.expiry != nil && (present == nil || !change.sparesExpiry)
    let expiry = change.persists ? nil : setsExpiry ? change.expiry : present
    if setsExpiry, let expiry, expiry <= now, hot.pointee.expiresKeys, !hot.pointee.sparesExpired {
      remove(key)
      return (value, applied)
    }
    let event: StaticString = if case .integer = change.amount { "incrby" } else { "incrbyfloat" }
    value.withUnsafeBytes { bytes in
      if case .integer = change.amount, let base = bytes.baseAddress, let integer = Decimal.parse(base, bytes.count) {
        table.setInteger(key, at: position, integer, expiry: expiry, access: accessClock)
      } else {
        table.setByteString(key, at: position, bytes, isRaw: false, expiry: expiry, access: accessClock)
      }
      recordSum(key, bytes, expiry: setsExpiry ? expiry : nil, keepsExpiry: !change.persists, event: event)
    }
    if position == nil { added(key) }
    changed(key, .string, event)
    guard hot.pointee.notifies else { return (value, applied) }
    if setsExpiry { engine.notify(.generic, "expire", key, in: index) }
    if change.persists, present != nil { engine.notify(.generic, "persist", key, in: index) }
    return (value, applied)
  }

  private static func sum(
    _ old: [UInt8], _ amount: BoundedIncrement.Amount, saturates: Bool
  ) throws(CommandError) -> (value: [UInt8], applied: [UInt8], isApplied: Bool) {
    switch amount {
    case .float(let amount, let lower, let upper):
      return try LongDouble.sum(old, amount, lower: lower, upper: upper, saturates: saturates)
    case .integer(let amount, let bounds):
      guard let value = Decimal.parse(old) else { throw .notInteger }
      var (sum, isOver) = value.addingReportingOverflow(amount)
      if isOver { sum = amount > 0 ? .max : .min }
      let isOutside = isOver || !bounds.contains(sum)
      if isOutside, !saturates { return (old, [UInt8(ascii: "0")], false) }
      sum = min(max(sum, bounds.lowerBound), bounds.upperBound)
      let (applied, isTooFar) = sum.subtractingReportingOverflow(value)
      guard !isTooFar else { throw CommandError("ERR applied increment would overflow") }
      return (Array("\(sum)".utf8), Array("\(applied)".utf8), true)
    }
  }

  func recordSum(
    _ key: KeyView, _ value: UnsafeRawBufferPointer, expiry: Int64?, keepsExpiry: Bool, event: StaticString
  ) {
    guard effects.isRecording else { return }
    effects.begin(index, expiry != nil ? 5 : keepsExpiry ? 4 : 3, "SET", event: event)
    effects.argument(key)
    effects.argument(value)
    if let expiry {
      effects.argument("PXAT")
      effects.argument(expiry)
    } else if keepsExpiry {
      effects.argument("KEEPTTL")
    }
  }
}
