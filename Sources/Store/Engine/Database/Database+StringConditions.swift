/// A condition on the string at a key.
package enum StringCondition {
  case equal(UnsafeRawBufferPointer)
  case notEqual(UnsafeRawBufferPointer)
  /// In the format of DIGEST, in any case.
  case digest(UnsafeRawBufferPointer)
  case notDigest(UnsafeRawBufferPointer)

  /// The result if the key does not exist, which equals no string.
  var holdsForNone: Bool {
    switch self {
    case .equal, .digest: false
    case .notEqual, .notDigest: true
    }
  }
}

extension Database {
  /// Whether the condition is met; nil if the key does not exist. Does not count as access.
  func meets(_ key: KeyView, _ condition: StringCondition, or wrongType: CommandError = .wrongType) throws(CommandError)
    -> Bool?
  {
    guard let position = locateForWrite(key) else { return nil }
    guard position.entry.type == .string else { throw wrongType }
    switch condition {
    case .equal(let value): return position.entry.withStringBytes { $0.elementsEqual(value) }
    case .notEqual(let value): return position.entry.withStringBytes { !$0.elementsEqual(value) }
    case .digest(let text): return try hasDigest(position.entry, text)
    case .notDigest(let text): return try !hasDigest(position.entry, text)
    }
  }

  private func hasDigest(_ entry: Entry, _ text: UnsafeRawBufferPointer) throws(CommandError) -> Bool {
    guard text.count == StringDigest.count else {
      throw CommandError("ERR must be exactly \(StringDigest.count) hexadecimal characters")
    }
    return zip(StringDigest.of(entry), text).allSatisfy { uppercased($0) == uppercased($1) }
  }
}

/// The hash that DIGEST returns.
enum StringDigest {
  static let count = 16

  /// Lower-case hexadecimal digits.
  static func of(_ entry: Entry) -> [UInt8] {
    let hash = entry.withStringBytes { XXH3.hash($0) }
    return (0..<count).map { i in
      let digit = UInt8(truncatingIfNeeded: hash >> UInt64(60 - 4 * i)) & 15
      return digit < 10 ? 48 + digit : 87 + digit
    }
  }
}
