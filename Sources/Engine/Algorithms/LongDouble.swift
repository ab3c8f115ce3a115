internal import CTern

/// Adds decimal texts as C's long double, and prints the sum as Redis does. The precision is that of the platform's long double.
enum LongDouble {
  /// Room for any result.
  private static let textBytesMax: Int = 5200

  static func sum(_ a: [UInt8], _ b: [UInt8]) throws(CommandError) -> [UInt8] {
    let sum: Result<[UInt8], CommandError> = withUnsafeTemporaryAllocation(of: CChar.self, capacity: textBytesMax) { sum in
      // strtold stops at a zero byte. The number of parsed bytes reveals a text that contains one.
      let count: Int32 = a.withCString { first in
        b.withCString { second in tern_sum_long_double(first, a.count, second, b.count, sum.baseAddress) }
      }
      if count == -3 { return .failure(CommandError("ERR increment would produce NaN or Infinity")) }
      return count > 0 ? .success(Array(UnsafeRawBufferPointer(sum).prefix(Int(count)))) : .failure(.notFloat)
    }
    return try sum.get()
  }

  /// For INCREX: the sum, and the part of the increment that was applied, both as text. `isApplied` is false if the sum is out of bounds
  /// and was not clamped.
  static func sum(
    _ value: [UInt8], _ increment: [UInt8], lower: [UInt8]?, upper: [UInt8]?, saturates: Bool
  ) throws(CommandError) -> (value: [UInt8], applied: [UInt8], isApplied: Bool) {
    func text(_ bytes: [UInt8]) -> [CChar] { (bytes.contains(0) ? [120] : bytes).map { CChar(bitPattern: $0) } + [0] }
    var sum = [CChar](repeating: 0, count: textBytesMax)
    var applied = sum
    let (lower, upper) = (lower.map(text), upper.map(text))
    func withPointer<R>(_ text: [CChar]?, _ body: (UnsafePointer<CChar>?) -> R) -> R {
      text?.withUnsafeBufferPointer { body($0.baseAddress) } ?? body(nil)
    }
    let outcome = withPointer(lower) { lower in
      withPointer(upper) { upper in tern_bounded_sum(text(value), text(increment), lower, upper, saturates ? 1 : 0, &sum, &applied) }
    }
    switch outcome {
    case 0, 1: break
    case -1: throw CommandError("ERR Increment is not a valid float")
    case -2: throw CommandError("ERR BYFLOAT increment cannot be Infinity")
    case -3: throw CommandError("ERR LBOUND is not a valid float")
    case -4: throw CommandError("ERR UBOUND is not a valid float")
    case -5: throw CommandError("ERR LBOUND can't be greater than UBOUND")
    case -6: throw .notFloat
    case -7: throw CommandError("ERR value cannot be Infinity")
    default: throw CommandError("ERR applied increment would be Infinity")
    }
    func bytes(_ text: [CChar]) -> [UInt8] { text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) } }
    return (bytes(sum), bytes(applied), outcome == 1)
  }
}
