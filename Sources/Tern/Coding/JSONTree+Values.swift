#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Converts values to nodes. Each `unsafeBitCast` follows a check that both types are the same.
extension JSONTree {
  /// Inlined, so that the comparisons disappear where the type is known.
  @inline(__always)
  func set<Value: Encodable>(_ index: Int, to value: Value) throws {
    if Value.self == String.self {
      return setScalar(index) { $0.append(quoted: unsafeBitCast(value, to: String.self)) }
    }
    if Value.self == Int.self {
      return setScalar(index) { $0.append(integer: Int64(unsafeBitCast(value, to: Int.self))) }
    }
    if Value.self == Double.self { return try setReal(index, to: unsafeBitCast(value, to: Double.self)) }
    if Value.self == Bool.self { return set(index, verbatim: unsafeBitCast(value, to: Bool.self) ? "true" : "false") }
    try setOther(index, to: value)
  }

  func set(_ index: Int, verbatim text: String) { setScalar(index) { $0.append(verbatim: text) } }

  @inline(never)
  private func setOther<Value: Encodable>(_ index: Int, to value: Value) throws {
    // Ends the recursion of a value that contains itself.
    guard nodes[index].depth <= RecordJSON.depthMax else { throw tooDeep }
    let kind: CodingKind = CodingKind(of: Value.self)
    switch kind {
    case .custom, .defaulted: try value.encode(to: JSONWriter(tree: self, index: index))
    case .versioned: try setVersioned(index, to: value)
    case .set, .dictionary:
      // A dictionary whose keys are not strings or integers is an array of alternating keys and values.
      nodes[index].entryLength = kind == .set ? 1 : 2
      try value.encode(to: JSONWriter(tree: self, index: index))
    case .date: try setDate(index, to: value)
    case .strings:
      begin(.array, at: index)
      for element in unsafeBitCast(value, to: [String].self) { try set(add(to: index), to: element) }
    case .integers:
      begin(.array, at: index)
      for element in unsafeBitCast(value, to: [Int].self) { try set(add(to: index), to: element) }
    case .rareScalar: try setRareScalar(index, to: value)
    }
  }

  private func setReal(_ index: Int, to value: some BinaryFloatingPoint & LosslessStringConvertible) throws {
    guard value.isFinite else { throw invalid(value, at: index, "JSON cannot represent \(value)") }
    var text: String = value.description
    if text.utf8.reversed().starts(with: "0.".utf8), dates != .exact { text.removeLast(2) }
    set(index, verbatim: text)
  }

  @inline(never)
  private func setDate(_ index: Int, to value: some Any) throws {
    let date: Date = unsafeBitCast(value, to: Date.self)
    guard dates != .secondsSince1970 else {
      guard let text: String = UnixTime.exactText(of: date) else {
        return try setReal(index, to: date.timeIntervalSince1970)
      }
      return set(index, verbatim: text)
    }
    let time: Double = date.timeIntervalSinceReferenceDate
    guard !time.isNaN else { throw invalid(time, at: index, "the date is not a number") }
    setScalar(index) { JSONDate.write(time, to: &$0) }
  }

  @inline(never)
  private func setRareScalar<Value>(_ index: Int, to value: Value) throws {
    func signed(_ type: (some SignedInteger).Type) {
      setScalar(index) { $0.append(integer: Int64(unsafeBitCast(value, to: type))) }
    }
    func unsigned(_ type: (some UnsignedInteger).Type) {
      setScalar(index) { $0.append(digits: UInt64(unsafeBitCast(value, to: type))) }
    }
    if Value.self == Int64.self { return signed(Int64.self) }
    if Value.self == Int32.self { return signed(Int32.self) }
    if Value.self == Int16.self { return signed(Int16.self) }
    if Value.self == Int8.self { return signed(Int8.self) }
    if Value.self == UInt.self { return unsigned(UInt.self) }
    if Value.self == UInt64.self { return unsigned(UInt64.self) }
    if Value.self == UInt32.self { return unsigned(UInt32.self) }
    if Value.self == UInt16.self { return unsigned(UInt16.self) }
    if Value.self == UInt8.self { return unsigned(UInt8.self) }
    switch value {
    case let value as Float: try setReal(index, to: value)
    case let value as Data: try set(index, to: value.base64EncodedString())
    case let value as URL: try set(index, to: value.absoluteString)
    case let value as Decimal where value.isNaN: throw invalid(value, at: index, "JSON cannot represent NaN")
    default: set(index, verbatim: "\(value)")
    }
  }
}
