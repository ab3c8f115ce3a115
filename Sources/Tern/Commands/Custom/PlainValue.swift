internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// A type that is a number or a string for Redis clients, whatever its `Codable` form is.
protocol PlainValue: Unambiguous {
  var respValue: RESPValue { get }
  /// Returns nil if the reply or the argument is not such a value.
  init?(plain reply: Reply)
  /// For `COMMAND DOCS`.
  static var argumentType: StaticString { get }
  /// Any value; see `ArgumentProbe`.
  static var example: Self { get }
}

extension PlainValue {
  static var argumentType: StaticString { "string" }
}

extension Bool: PlainValue {
  var respValue: RESPValue { .integer(self ? 1 : 0) }
  init?(plain reply: Reply) {
    switch (reply.integer, reply.string?.lowercased()) {
    case (1, _), (_, "true"): self = true
    case (0, _), (_, "false"): self = false
    default: return nil
    }
  }
  static var argumentType: StaticString { "integer" }
  static var example: Bool { false }
}

extension PlainValue where Self: FixedWidthInteger {
  var respValue: RESPValue { Int64(exactly: self).map { .integer($0) } ?? .bulkString(Array(String(self).utf8)) }
  init?(plain reply: Reply) {
    if case .integer(let value) = reply {
      self.init(exactly: value)
    } else {
      guard let text = reply.string, let value = Self(text) else { return nil }
      self = value
    }
  }
  static var argumentType: StaticString { "integer" }
  static var example: Self { 0 }
}

extension Int: PlainValue {}
extension Int8: PlainValue {}
extension Int16: PlainValue {}
extension Int32: PlainValue {}
extension Int64: PlainValue {}
extension UInt: PlainValue {}
extension UInt8: PlainValue {}
extension UInt16: PlainValue {}
extension UInt32: PlainValue {}
extension UInt64: PlainValue {}
extension Int128: PlainValue {}
extension UInt128: PlainValue {}

extension Double: PlainValue {
  var respValue: RESPValue { .double(self) }
  init?(plain reply: Reply) {
    guard let value = reply.double else { return nil }
    self = value
  }
  static var argumentType: StaticString { "double" }
  static var example: Double { 0 }
}

extension Float: PlainValue {
  var respValue: RESPValue { .double(Double(self)) }
  init?(plain reply: Reply) {
    guard let value = reply.double else { return nil }
    self = Float(value)
  }
  static var argumentType: StaticString { "double" }
  static var example: Float { 0 }
}

extension String: PlainValue {
  var respValue: RESPValue { .bulkString(Array(utf8)) }
  init?(plain reply: Reply) {
    guard let value = reply.bytes?.as(String.self) else { return nil }
    self = value
  }
  static var example: String { "" }
}

extension Bytes: PlainValue {
  var respValue: RESPValue { .bulkString(array) }
  init?(plain reply: Reply) {
    guard let bytes = reply.bytes else { return nil }
    self = bytes
  }
  static var example: Bytes { "" }
}

extension [UInt8]: PlainValue {
  var respValue: RESPValue { .bulkString(self) }
  init?(plain reply: Reply) {
    guard let bytes = reply.bytes else { return nil }
    self = bytes.array
  }
  static var example: [UInt8] { [] }
}

extension Data: PlainValue {
  var respValue: RESPValue { .bulkString(Array(self)) }
  init?(plain reply: Reply) {
    guard let bytes = reply.bytes else { return nil }
    self.init(bytes.array)
  }
  static var example: Data { Data() }
}

/// Seconds since 1970, as in Redis's own commands.
extension Date: PlainValue {
  var respValue: RESPValue {
    UnixTime.exactText(of: self).map { .bulkString(Array($0.utf8)) } ?? .double(timeIntervalSince1970)
  }
  init?(plain reply: Reply) {
    guard let seconds = reply.double else { return nil }
    if case .bytes(let text) = reply, let exact: Date = UnixTime.date(exactText: text.array) {
      self = exact
    } else {
      self.init(timeIntervalSince1970: seconds)
    }
  }
  static var argumentType: StaticString { "unix-time" }
  static var example: Date { Date(timeIntervalSince1970: 0) }
}
