internal import Synchronization
internal import TernIndex

/// Notices types that are indexed by their raw values, although their `<` has another order. Their cases cannot be
/// listed, so it compares the first values that pass through indexes and queries.
enum RawOrder {
  private struct Sample {
    var values: [(raw: [UInt8], value: any Sendable)] = []
    /// Two values that show the difference.
    var proof: String?
  }

  /// More than enums have, and few enough for wrappers of numbers.
  private static let valuesMax: Int = 64
  /// Also by the optionals of the types.
  private static let samples: Mutex<[ObjectIdentifier: Sample]> = Mutex([:])
  private static let hasProof: Atomic<Bool> = Atomic(false)

  static func note<Value: RawRepresentable & Comparable & Sendable>(_ value: Value) where Value.RawValue: Indexable {
    let type: ObjectIdentifier = ObjectIdentifier(Value.self)
    let known: Sample = samples.withLock { $0[type] ?? Sample() }
    guard known.proof == nil, known.values.count < valuesMax else { return }
    var encoder: IndexEncoder = IndexEncoder(values: FieldValues(capacity: 1))
    encoder.append(value.rawValue)
    let raw: [UInt8] = encoder.values.bytes
    guard !known.values.contains(where: { $0.raw == raw }) else { return }
    let others: [(raw: [UInt8], value: any Sendable)] = samples.withLock { samples in
      defer { samples[type, default: Sample()].values.append((raw, value)) }
      return samples[type]?.values ?? []
    }
    // Outside of the lock, as it runs the program's code.
    for (otherRaw, other) in others where otherRaw != raw {
      guard let other: Value = other as? Value else { continue }
      let (first, second): (Value, Value) = raw.precedes(otherRaw) ? (value, other) : (other, value)
      guard second < first else { continue }
      let proof: String = "\(Value.self) has \(second) < \(first), but is indexed by its raw values"
      samples.withLock {
        for key in [type, ObjectIdentifier(Value?.self)] { $0[key, default: Sample()].proof = proof }
      }
      hasProof.store(true, ordering: .releasing)
    }
  }

  /// Throws if the type of one of the fields is known to have another order than its index.
  static func check(_ fields: @autoclosure () -> [AnyKeyPath]) throws(TernError) {
    guard hasProof.load(ordering: .acquiring) else { return }
    for field in fields() {
      guard let proof: String = samples.withLock({ $0[ObjectIdentifier(type(of: field).valueType)]?.proof }) else {
        continue
      }
      throw TernError(.invalidQuery, proof + ": make it CaseIterable, or write its encode(forIndex:)")
    }
  }
}
