import Foundation

@testable import Tern

/// Converts tokens to values. Each `unsafeBitCast` follows a check that both types are the same; `as!` would cost a
/// dynamic cast.
extension ReferenceDocument {
  func value<Value: Decodable>(_ type: Value.Type, at index: Int) throws -> Value {
    if type == String.self { return unsafeBitCast(try string(at: index), to: type) }
    if type == Int.self { return unsafeBitCast(try integer(Int.self, at: index), to: type) }
    if type == Double.self { return unsafeBitCast(try double(at: index), to: type) }
    if type == Bool.self { return unsafeBitCast(try bool(at: index), to: type) }
    return try other(type, at: index)
  }

  private func other<Value: Decodable>(_ type: Value.Type, at index: Int) throws -> Value {
    switch CodingKind(of: type) {
    case .custom, .defaulted, .set, .dictionary:
      return try Value(from: ReferenceReader(document: self, index: index, owner: type))
    case .versioned: return try versioned(type, at: index)
    case .date: return try date(at: index, as: type)
    case .strings: return unsafeBitCast(try array(at: index) { try string(at: $0) }, to: type)
    case .integers: return unsafeBitCast(try array(at: index) { try integer(Int.self, at: $0) }, to: type)
    case .rareScalar: return try rareScalar(type, at: index)
    }
  }

  /// - Parameter element: throws unless the token is a scalar.
  private func array<Element>(at index: Int, _ element: (Int) throws -> Element) throws -> [Element] {
    guard tokens[index].kind == .array else { throw mismatch([Element].self, at: index, expected: "an array") }
    let count: Int = Int(tokens[index].count)
    guard count > 0 else { return [] }
    return try [Element](unsafeUninitializedCapacity: count) { elements, done in
      while done < count {
        elements.initializeElement(at: done, to: try element(index &+ 1 &+ done))
        done &+= 1
      }
    }
  }

  private func string(at index: Int) throws -> String {
    guard tokens[index].kind == .string else { throw mismatch(String.self, at: index) }
    guard tokens[index].isComplex else { return String(decoding: text(at: index, inset: 1), as: UTF8.self) }
    guard String(validating: text(at: index), as: UTF8.self) != nil,
      let string = JSONText.unescaped(text(at: index, inset: 1))
    else {
      throw corrupted(at: index, "the string has an invalid escape, or is not UTF-8")
    }
    return string
  }

  private func bool(at index: Int) throws -> Bool {
    guard tokens[index].kind == .true || tokens[index].kind == .false else { throw mismatch(Bool.self, at: index) }
    return tokens[index].kind == .true
  }

  /// Nil unless the token is an integer that is too short to overflow.
  private func shortInteger(at index: Int) -> Int64? {
    let text: UnsafeBufferPointer<UInt8> = text(at: index)
    guard tokens[index].kind == .integer, text.count <= 18 else { return nil }
    let isNegative: Bool = text[0] == UInt8(ascii: "-")
    var value: Int64 = 0
    for place in (isNegative ? 1 : 0)..<text.count { value = value &* 10 &+ Int64(text[place] &- UInt8(ascii: "0")) }
    return isNegative ? 0 &- value : value
  }

  private func integer<Value: FixedWidthInteger>(_ type: Value.Type, at index: Int) throws -> Value {
    if let short = shortInteger(at: index), let value = Value(exactly: short) { return value }
    let text: String = try number(type, at: index)
    // Other programs write whole numbers as `3.0` or `3e2`.
    let fraction: Substring = text.drop { $0 != "." }
    if fraction.dropFirst().allSatisfy({ $0 == "0" }), let value = Value(text.dropLast(fraction.count)) { return value }
    guard let real = Double(text), real.magnitude < 0x1p53, let value = Value(exactly: real) else {
      throw unfit(type, at: index)
    }
    return value
  }

  private func double(at index: Int) throws -> Double {
    // Zero may have a sign.
    if let short = shortInteger(at: index), short != 0 { return Double(short) }
    guard let value = Double(try number(Double.self, at: index)), value.isFinite else {
      throw unfit(Double.self, at: index)
    }
    return value
  }

  private func number(_ type: Any.Type, at index: Int) throws -> String {
    guard tokens[index].kind == .integer || tokens[index].kind == .real else { throw mismatch(type, at: index) }
    // The longest exact form of a `Double` has 1077 characters.
    guard text(at: index).count <= 1100 else { throw unfit(type, at: index) }
    return String(decoding: text(at: index), as: UTF8.self)
  }

  private func unfit(_ type: Any.Type, at index: Int) -> DecodingError {
    corrupted(at: index, "\(String(decoding: text(at: index).prefix(50), as: UTF8.self)) is not a valid \(type)")
  }

  private func date<Value>(at index: Int, as type: Value.Type) throws -> Value {
    guard dates == .iso8601 else {
      let seconds: Double = try double(at: index)
      return unsafeBitCast(UnixTime.date(exactText: text(at: index)) ?? Date(timeIntervalSince1970: seconds), to: type)
    }
    guard tokens[index].kind == .string else { throw mismatch(Date.self, at: index) }
    let time: Double? =
      if tokens[index].isComplex {
        Array("\(try string(at: index))\"".utf8).withUnsafeBufferPointer { $0.baseAddress.flatMap(JSONDate.read) }
      } else {
        JSONDate.read(bytes + Int(tokens[index].start) + 1)
      }
    guard let time else { throw corrupted(at: index, "expected a date in ISO 8601, such as 2025-03-01T12:00:00Z") }
    return unsafeBitCast(Date(timeIntervalSinceReferenceDate: time), to: type)
  }

  private func rareScalar<Value>(_ type: Value.Type, at index: Int) throws -> Value {
    func checked<Found>(_ found: Found?) throws -> Value {
      guard let found else { throw unfit(type, at: index) }
      return unsafeBitCast(found, to: type)
    }
    if type == Int64.self { return try checked(integer(Int64.self, at: index)) }
    if type == Int32.self { return try checked(integer(Int32.self, at: index)) }
    if type == Int16.self { return try checked(integer(Int16.self, at: index)) }
    if type == Int8.self { return try checked(integer(Int8.self, at: index)) }
    if type == UInt.self { return try checked(integer(UInt.self, at: index)) }
    if type == UInt64.self { return try checked(integer(UInt64.self, at: index)) }
    if type == UInt32.self { return try checked(integer(UInt32.self, at: index)) }
    if type == UInt16.self { return try checked(integer(UInt16.self, at: index)) }
    if type == UInt8.self { return try checked(integer(UInt8.self, at: index)) }
    if type == Int128.self { return try checked(integer(Int128.self, at: index)) }
    if type == UInt128.self { return try checked(integer(UInt128.self, at: index)) }
    if type == Float.self { return try checked(Float(number(type, at: index)).flatMap { $0.isFinite ? $0 : nil }) }
    if type == Data.self { return try checked(Data(base64Encoded: string(at: index))) }
    if type == URL.self { return try checked(URL(string: string(at: index))) }
    guard type == Decimal.self else { throw mismatch(type, at: index) }
    let text: String = try number(type, at: index)
    // Keeps exponents that could overflow away from Foundation's parser.
    return try checked(text.drop { $0 != "e" && $0 != "E" }.count <= 5 ? Decimal(string: text) : nil)
  }
}
