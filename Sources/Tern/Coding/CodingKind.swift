internal import Synchronization

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// How a type is coded. A dynamic cast costs as much as decoding a field, so each type is examined once.
enum CodingKind: UInt8 {
  /// By its own `Codable` methods.
  case custom
  case versioned, defaulted, dictionary, set
  case date, strings, integers
  /// The remaining numbers, and the types for which Foundation's coders have a format of their own.
  case rareScalar

  /// For files in which `Decimal` also names a type of the engine.
  static var decimalType: any Codable.Type { Decimal.self }

  /// Each entry is a type's address and its kind in one word, so readers need no lock. An entry may be replaced at any
  /// time.
  nonisolated(unsafe) private static let cache: UnsafeMutablePointer<Atomic<UInt64>> = {
    let cache: UnsafeMutablePointer<Atomic<UInt64>> = .allocate(capacity: 1024)
    for index in 0..<1024 { (cache + index).initialize(to: Atomic(0)) }
    return cache
  }()

  @inline(__always)
  init(of type: Any.Type) {
    let address: UInt64 = UInt64(UInt(bitPattern: ObjectIdentifier(type)))
    let slot: Int = Int(truncatingIfNeeded: (address &* 0x9E37_79B9_7F4A_7C15) >> 54)
    var entry: UInt64 = Self.cache[slot].load(ordering: .relaxed)
    if entry >> 8 != address { entry = Self.cache[slot ^ 1].load(ordering: .relaxed) }
    if entry >> 8 == address, let kind = CodingKind(rawValue: UInt8(truncatingIfNeeded: entry)) {
      self = kind
      return
    }
    self = Self.examine(type)
    let free: Int = Self.cache[slot].load(ordering: .relaxed) == 0 ? slot : slot ^ 1
    Self.cache[free].store(address << 8 | UInt64(rawValue), ordering: .relaxed)
  }

  private static func examine(_ type: Any.Type) -> CodingKind {
    let rare: [Any.Type] = [
      Float.self, Int8.self, Int16.self, Int32.self, Int64.self, Int128.self, UInt.self, UInt8.self, UInt16.self,
      UInt32.self, UInt64.self,
      UInt128.self, Data.self, URL.self, Decimal.self,
    ]
    if rare.contains(where: { $0 == type }) { return .rareScalar }
    if type == Date.self { return .date }
    if type == [String].self { return .strings }
    if type == [Int].self { return .integers }
    if type is any Versioned.Type { return .versioned }
    if type is any DefaultedField.Type { return .defaulted }
    return (type as? any Unordered.Type)?.codingKind ?? .custom
  }
}

/// A collection whose order differs from process to process.
private protocol Unordered {
  static var codingKind: CodingKind { get }
}

extension Dictionary: Unordered {
  fileprivate static var codingKind: CodingKind { .dictionary }
}

extension Set: Unordered {
  fileprivate static var codingKind: CodingKind { .set }
}
