/// Adds decimal texts, and prints the sum as Redis does.
enum LongDouble {
  static func sum(_ a: [UInt8], _ b: [UInt8]) throws(CommandError) -> [UInt8] {
    guard let a: ExtendedFloat = ExtendedFloat(a), let b: ExtendedFloat = ExtendedFloat(b) else { throw .notFloat }
    let sum: ExtendedFloat = a + b
    guard !sum.isInfinite else { throw CommandError("ERR increment would produce NaN or Infinity") }
    return sum.text
  }

  /// For INCREX: the sum, and the part of the increment that was applied, both as text. `isApplied` is false if the sum
  /// is out of bounds and was not clamped.
  static func sum(
    _ value: [UInt8], _ increment: [UInt8], lower: [UInt8]?, upper: [UInt8]?, saturates: Bool
  ) throws(CommandError) -> (value: [UInt8], applied: [UInt8], isApplied: Bool) {
    func number(_ text: [UInt8]?, _ name: String, default missing: ExtendedFloat = .zero) throws(CommandError)
      -> ExtendedFloat
    {
      guard let text else { return missing }
      guard let number: ExtendedFloat = ExtendedFloat(text) else {
        throw CommandError("ERR \(name) is not a valid float")
      }
      return number
    }
    let step: ExtendedFloat = try number(increment, "Increment")
    guard !step.isInfinite else { throw CommandError("ERR BYFLOAT increment cannot be Infinity") }
    let least: ExtendedFloat = try number(lower, "LBOUND", default: -.greatest)
    let most: ExtendedFloat = try number(upper, "UBOUND", default: .greatest)
    guard least <= most else { throw CommandError("ERR LBOUND can't be greater than UBOUND") }
    guard let old: ExtendedFloat = ExtendedFloat(value) else { throw .notFloat }
    guard !old.isInfinite else { throw CommandError("ERR value cannot be Infinity") }
    let sum: ExtendedFloat = old + step
    let isApplied: Bool = saturates || (least...most).contains(sum)
    let new: ExtendedFloat = isApplied ? min(max(sum, least), most) : old
    let applied: ExtendedFloat = new + -old
    guard !applied.isInfinite else { throw CommandError("ERR applied increment would be Infinity") }
    return (new.text, applied.text, isApplied)
  }
}
