/// A Lua value in 8 bytes, without a reference count.
///
/// ```
/// number    any double; a NaN always begins with 0x7FF8 or 0xFFF8
/// others    | tag: 16 bits, 0xFFF9 and up | for strings: hash, 16 bits | handle, 32 bits |
/// ```
///
/// A string, table, function or coroutine is a handle: it is valid until the run that made it ends
/// (`LuaInterpreter.finishRun`), unless a `LuaReference` keeps it.
@usableFromInline
package struct LuaValue: BitwiseCopyable, Sendable {
  @usableFromInline let bits: UInt64

  @inline(__always) init(bits: UInt64) { self.bits = bits }
  /// For a result of arithmetic, whose NaN is the processor's own.
  @inline(__always) init(_ number: Double) { bits = number.bitPattern }
  @inline(__always) init(tag: UInt64, _ payload: UInt32) { bits = tag &<< 48 | UInt64(payload) }
  @inline(__always) init(string: UInt32, hash: UInt32) {
    bits = Tag.string &<< 48 | UInt64(hash & 0xFFFF) &<< 32 | UInt64(string)
  }
}

typealias Value = LuaValue

/// The type of a value, in its top 16 bits. Types from `string` on refer to objects in the heap.
@usableFromInline
enum Tag {
  /// nil, false, true, and the host's marks
  @inlinable static var special: UInt64 { 0xFFF9 }
  static let native: UInt64 = 0xFFFA
  @inlinable static var string: UInt64 { 0xFFFB }
  @inlinable static var table: UInt64 { 0xFFFC }
  static let closure: UInt64 = 0xFFFD
  static let boundNative: UInt64 = 0xFFFE
  /// Coroutines, and with `LuaValue.proxyBit` what newproxy makes.
  static let coroutine: UInt64 = 0xFFFF
}

// MARK: for the host

/// The types that `type()` distinguishes.
package enum LuaType: UInt8, Sendable, CaseIterable {
  case `nil`, boolean, userdata, number, string, table, function, thread

  package var name: StaticString {
    switch self {
    case .nil: "nil"
    case .boolean: "boolean"
    case .userdata: "userdata"
    case .number: "number"
    case .string: "string"
    case .table: "table"
    case .function: "function"
    case .thread: "thread"
    }
  }
}

extension LuaValue {
  package static var `nil`: LuaValue { .none }
  /// A NaN from elsewhere may have any payload, which would be read as another value: only its sign is kept.
  package static func number(_ number: Double) -> LuaValue {
    number.isNaN ? LuaValue(bits: number.sign == .minus ? 0xFFF8 &<< 48 : 0x7FF8 &<< 48) : LuaValue(number)
  }
  package static func number(_ number: Int) -> LuaValue { LuaValue(Double(number)) }
  package static func boolean(_ condition: Bool) -> LuaValue { condition ? .yes : .no }
  /// A value that scripts can only pass on and compare, as cjson.null; its type is "userdata". Equal marks are equal
  /// values.
  package static func mark(_ number: UInt16) -> LuaValue { LuaValue(tag: Tag.special, 3 + UInt32(number)) }

  package var type: LuaType {
    if isNumber { return .number }
    switch tag {
    case Tag.special: return isNil ? .nil : handle < 3 ? .boolean : .userdata
    case Tag.string: return .string
    case Tag.table: return .table
    case Tag.coroutine: return isProxy ? .userdata : .thread
    default: return .function
    }
  }
  /// The same as `type == .string` and so on. Other modules compare enums through a witness table, which takes longer.
  @inlinable package var isText: Bool { isString }
  @inlinable package var isList: Bool { isTable }
  /// The number, if it is one. Strings that spell numbers are converted by `LuaInterpreter.number`.
  @inlinable package var asNumber: Double? { isNumber ? number : nil }
  package var asBoolean: Bool? { type == .boolean ? handle == 2 : nil }
  package var asMark: UInt16? { tag == Tag.special && handle >= 3 ? UInt16(truncatingIfNeeded: handle - 3) : nil }
  /// Neither nil nor false.
  package var isTrue: Bool { !isFalsy }
}

// MARK: for the interpreter

extension LuaValue {
  @inline(__always) static var none: LuaValue { LuaValue(tag: Tag.special, 0) }
  @inline(__always) static var no: LuaValue { LuaValue(tag: Tag.special, 1) }
  @inline(__always) static var yes: LuaValue { LuaValue(tag: Tag.special, 2) }
  @inline(__always) init(_ condition: Bool) { self = condition ? .yes : .no }

  @inlinable @inline(__always) var isNumber: Bool { bits < Tag.special &<< 48 }
  /// Only for numbers; any bits are some double.
  @inlinable @inline(__always) var number: Double { Double(bitPattern: bits) }
  @inlinable @inline(__always) var tag: UInt64 { bits &>> 48 }
  /// Whether the other has the same bits. Numbers and strings can be equal without that.
  @inline(__always) func isSame(as other: LuaValue) -> Bool { bits == other.bits }
  /// Whether the bytes of two distinct strings have to be compared.
  @inline(__always) func mayEqual(_ other: LuaValue) -> Bool { (bits ^ other.bits) &>> 32 == 0 }
  @inline(__always) var isFalsy: Bool { bits &- LuaValue.none.bits <= 1 }

  package var isNil: Bool { @inline(__always) get { isSame(as: .none) } }
  @inlinable @inline(__always) var isString: Bool { tag == Tag.string }
  @inlinable @inline(__always) var isTable: Bool { tag == Tag.table }
  @inline(__always) var isClosure: Bool { tag == Tag.closure }
  @inline(__always) var isNative: Bool { tag == Tag.native }
  var isFunction: Bool { isClosure || isNative || tag == Tag.boundNative }
  var isCoroutine: Bool { tag == Tag.coroutine && !isProxy }

  private static let proxyBit: UInt64 = 1 << 32
  /// Userdata from newproxy. The handle is that of an empty table with the metatable, which nothing else refers to.
  static func proxy(_ table: LuaValue) -> LuaValue {
    LuaValue(bits: Tag.coroutine &<< 48 | proxyBit | UInt64(table.handle))
  }
  var isProxy: Bool { bits &>> 32 == (Tag.coroutine &<< 16 | LuaValue.proxyBit &>> 32) }

  /// The offset of the object, or the number of the native function.
  @inline(__always) var handle: UInt32 { UInt32(truncatingIfNeeded: bits) }
  /// Whether it names an object of the heap.
  @inline(__always) var isObject: Bool { bits >= Tag.string &<< 48 }

  /// A whole number from 1 to 2³¹ - 1, else 0. The sum puts it in the low bits, without a conversion that could trap.
  @inline(__always) var index: UInt32 {
    let low = Int32(truncatingIfNeeded: (number + 6_755_399_441_055_744).bitPattern)
    return Double(low) == number && low > 0 ? UInt32(bitPattern: low) : 0
  }

  /// `self % other`, if both are whole numbers of 32 bits, this one is not below 0 and the other one above it; else -1.
  /// Minus zero counts as zero.
  @inline(__always) func wholeRemainder(by other: LuaValue) -> Int32 {
    let dividend = Int32(truncatingIfNeeded: (number + 6_755_399_441_055_744).bitPattern)
    let divisor = Int32(truncatingIfNeeded: (other.number + 6_755_399_441_055_744).bitPattern)
    guard dividend >= 0, divisor > 0, Double(dividend) == number, Double(divisor) == other.number else { return -1 }
    return dividend % divisor
  }
}
