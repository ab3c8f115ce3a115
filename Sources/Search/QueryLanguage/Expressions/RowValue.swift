internal import CTern
package import TernEngine

/// A value in a row of an aggregation, or in an expression.
package enum RowValue: Hashable, Sendable {
  case null
  case number(Double)
  case text([UInt8])
  case list([RowValue])

  init(_ condition: Bool) { self = .number(condition ? 1 : 0) }

  /// Numbers are sent as text, in both protocols.
  package func write(to reply: ReplyBuffer) {
    switch self {
    case .null: reply.null()
    case .number(let value):
      if let integer: Int64 = Int64(exactly: value) {
        reply.bulk(integer: integer)
      } else {
        reply.bulk(Self.text(of: value))
      }
    case .text(let text): reply.bulk(text)
    case .list(let values):
      reply.array(values.count)
      for value in values { value.write(to: reply) }
    }
  }

  /// All digits of an integer, and twelve of anything else.
  package static func text(of value: Double) -> [UInt8] {
    if let integer: Int64 = Int64(exactly: value) { return Array(String(integer).utf8) }
    if value.isNaN { return Array("nan".utf8) }
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 32) { out in
      let count: Int32 = tern_format_general(value, 12, out.baseAddress)
      return Array(UnsafeRawBufferPointer(out).prefix(max(0, Int(count))))
    }
  }

  package var isTrue: Bool {
    switch self {
    case .null: false
    case .number(let value): value != 0
    case .text(let text): !text.isEmpty
    case .list(let values): !values.isEmpty
    }
  }

  /// The number, or the one that the text spells.
  package var asNumber: Double? {
    switch self {
    case .number(let value): value
    case .text(let text): text.count <= 400 ? text.withUnsafeBytes(ArgumentReader.number) : nil
    case .null, .list: nil
    }
  }

  /// The text, or that of the number.
  package var asText: [UInt8]? {
    switch self {
    case .number(let value): Self.text(of: value)
    case .text(let text): text
    case .null, .list: nil
    }
  }

  /// Returns -1, 0 or 1. Null comes first and lists come last. Beside a number, a text counts as one if it spells one.
  package func compare(_ other: RowValue) -> Int {
    switch (self, other) {
    case (.number(let a), .number(let b)): return Self.compare(a, b)
    case (.text(let a), .text(let b)): return Self.compare(a, b)
    case (.list(let a), .list(let b)):
      for i in 0..<min(a.count, b.count) {
        let order: Int = a[i].compare(b[i])
        if order != 0 { return order }
      }
      return (a.count - b.count).signum()
    case (.null, .null): return 0
    case (.null, _), (_, .list): return -1
    case (_, .null), (.list, _): return 1
    default:
      if let a: Double = asNumber, let b: Double = other.asNumber { return Self.compare(a, b) }
      return Self.compare(asText ?? [], other.asText ?? [])
    }
  }

  /// NaN precedes all numbers.
  private static func compare(_ a: Double, _ b: Double) -> Int {
    a < b ? -1 : a > b ? 1 : (a.isNaN ? 0 : 1) - (b.isNaN ? 0 : 1)
  }

  private static func compare(_ a: [UInt8], _ b: [UInt8]) -> Int {
    let order: Int32 = tern_memcmp(a, b, min(a.count, b.count))
    return (order != 0 ? Int(order) : a.count - b.count).signum()
  }

  /// NaN equals itself, or each would be a group of its own, all with the same hash.
  package static func == (a: RowValue, b: RowValue) -> Bool {
    switch (a, b) {
    case (.null, .null): true
    case (.number(let a), .number(let b)): compare(a, b) == 0
    case (.text(let a), .text(let b)): a == b
    case (.list(let a), .list(let b)): a == b
    default: false
    }
  }

  package func hash(into hasher: inout Hasher) {
    switch self {
    case .null: hasher.combine(0)
    case .number(let value): hasher.combine(value.isNaN ? 0 : value)
    case .text(let text): text.withUnsafeBytes { hasher.combine(bytes: $0) }
    case .list(let values): hasher.combine(values)
    }
  }

  /// An estimate of the memory that it takes.
  var bytes: Int {
    switch self {
    case .null, .number: 16
    case .text(let text): 56 + text.count
    case .list(let values): values.reduce(56) { $0 + $1.bytes }
    }
  }
}
