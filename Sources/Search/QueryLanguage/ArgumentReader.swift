package import TernEngine

/// Reads the options of a search command from left to right. The errors are RediSearch's: libraries go by their words.
package struct ArgumentReader {
  private let arguments: UnsafeBufferPointer<ArgumentView>
  /// The index of the next argument.
  package private(set) var position: Int

  package init(_ arguments: UnsafeBufferPointer<ArgumentView>, from position: Int) {
    (self.arguments, self.position) = (arguments, position)
  }
  package init(_ call: Call, from position: Int) {
    self.init(UnsafeBufferPointer(start: call.arguments, count: call.count), from: position)
  }

  package var isAtEnd: Bool { position >= arguments.count }
  package var remaining: Int { max(0, arguments.count - position) }
  package var next: UnsafeRawBufferPointer? { isAtEnd ? nil : arguments[position].buffer }

  /// Passes the next argument if it is `word`, which is given in upper case. Ignores case.
  package mutating func take(_ word: StaticString) -> Bool {
    guard let next, next.count == word.utf8CodeUnitCount else { return false }
    for i in next.indices where next[i] &- (next[i] &- 97 < 26 ? 32 : 0) != word.utf8Start[i] { return false }
    position += 1
    return true
  }

  /// The bytes are valid while the command runs.
  package mutating func view(for option: StaticString) throws(CommandError) -> UnsafeRawBufferPointer {
    guard let next else { throw Self.bad(option, "Expected an argument, but none provided") }
    position += 1
    return next
  }

  package mutating func bytes(for option: StaticString) throws(CommandError) -> [UInt8] { Array(try view(for: option)) }

  package mutating func integer(for option: StaticString, in range: ClosedRange<Int> = 0...Int.max) throws(CommandError)
    -> Int
  {
    guard let value: Int64 = Decimal.parse(try view(for: option)) else { throw Self.bad(option, Self.wrongType) }
    guard range.contains(Int(value)) else { throw Self.bad(option, "Value is outside acceptable bounds") }
    return Int(value)
  }

  package mutating func number(for option: StaticString) throws(CommandError) -> Double {
    guard let value: Double = Self.number(try view(for: option)) else { throw Self.bad(option, Self.wrongType) }
    return value
  }

  /// A count, and that many arguments.
  package mutating func list(for option: StaticString) throws(CommandError) -> [[UInt8]] {
    var list: [[UInt8]] = []
    for _ in 0..<(try integer(for: option)) { list.append(try bytes(for: option)) }
    return list
  }

  /// Decimal text, or an infinity; never NaN.
  package static func number(_ text: UnsafeRawBufferPointer) -> Double? {
    if let integer: Int64 = Decimal.parse(text) { return Double(integer) }
    return Double(String(decoding: text, as: UTF8.self)).flatMap { $0.isNaN || text.contains(0) ? nil : $0 }
  }

  private static let wrongType: String = "Could not convert argument to expected type"
  package static func bad(_ option: StaticString, _ reason: String) -> CommandError {
    CommandError("Bad arguments for \(option): \(reason)")
  }
}
