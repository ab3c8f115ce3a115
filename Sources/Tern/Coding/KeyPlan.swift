internal import Synchronization

/// A keyed container that a `KeyPlan` can create.
protocol PlannedReader: KeyedDecodingContainerProtocol {
  init(reader: JSONReader, names: KeyNames?)
}

/// What the decoder prepares once for each type of keys: their names, and the run-time type of their container.
///
/// It assumes nothing about the fields that a type will ask for, or about their order.
final class KeyPlan<Key: CodingKey> {
  let makeContainer: (JSONReader) -> KeyedDecodingContainer<Key>

  /// Not inlined, so that the closure keeps `Reader` instead of looking it up for each object.
  @inline(never)
  init<Reader: PlannedReader>(_ type: Reader.Type) where Reader.Key == Key {
    let names: KeyNames? = MemoryLayout<Key>.size == 1 ? KeyNames() : nil
    makeContainer = { KeyedDecodingContainer(Reader(reader: $0, names: names)) }
  }
}

/// All plans, for all threads. They live as long as the process, so readers need no lock.
enum KeyPlans {
  private struct Entry {
    let keyType: ObjectIdentifier
    /// A retained `KeyPlan`.
    let plan: UnsafeMutableRawPointer
    let next: UnsafeMutablePointer<Entry>?
  }

  private static var bucketBits: Int { 8 }
  nonisolated(unsafe) private static let buckets: UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Entry>?>> = emptySlots(1 << bucketBits)

  @inline(__always)
  static func plan<Key>(for type: Key.Type, else make: () -> KeyPlan<Key>) -> Unmanaged<KeyPlan<Key>> {
    .fromOpaque(find(ObjectIdentifier(type)) ?? add(ObjectIdentifier(type)) { Unmanaged.passRetained(make()).toOpaque() })
  }

  @inline(__always)
  private static func bucket(of type: ObjectIdentifier) -> UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Entry>?>> {
    buckets + Int(truncatingIfNeeded: (UInt64(UInt(bitPattern: type)) &* 0x9E37_79B9_7F4A_7C15) >> (64 - bucketBits))
  }

  @inline(__always)
  private static func find(_ type: ObjectIdentifier) -> UnsafeMutableRawPointer? {
    var next: UnsafeMutablePointer<Entry>? = bucket(of: type).pointee.load(ordering: .acquiring)
    while let entry: Entry = next?.pointee {
      if entry.keyType == type { return entry.plan }
      next = entry.next
    }
    return nil
  }

  @inline(never)
  private static func add(_ type: ObjectIdentifier, _ make: () -> UnsafeMutableRawPointer) -> UnsafeMutableRawPointer {
    let entry: UnsafeMutablePointer<Entry> = .allocate(capacity: 1)
    let plan: UnsafeMutableRawPointer = make()
    // Threads that meet a new type together add a plan each, which does no harm.
    repeat {
      entry.initialize(to: Entry(keyType: type, plan: plan, next: bucket(of: type).pointee.load(ordering: .acquiring)))
    } while !bucket(of: type).pointee.compareExchange(expected: entry.pointee.next, desired: entry, ordering: .releasing).exchanged
    return plan
  }
}

/// The names of keys that take one byte, as the cases of a `CodingKeys` do. Each key is asked for its name once.
struct KeyNames {
  struct Name {
    let bytes: UnsafeBufferPointer<UInt8>
    /// The first eight of them, in little-endian order.
    let head: UInt64
    /// The bits of `head` that belong to the name.
    let mask: UInt64
  }

  private let slots: UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Name>?>> = emptySlots(256)

  @inline(__always)
  func name(of key: some CodingKey) -> Name {
    let slot: Int = Int(unsafeBitCast(key, to: UInt8.self))
    return slots[slot].load(ordering: .acquiring)?.pointee ?? add(key.stringValue, at: slot)
  }

  @inline(never)
  private func add(_ text: String, at slot: Int) -> Name {
    let bytes: UnsafeMutableBufferPointer<UInt8> = .allocate(capacity: text.utf8.count)
    _ = bytes.initialize(fromContentsOf: text.utf8)
    let name: UnsafeMutablePointer<Name> = .allocate(capacity: 1)
    let head: UInt64 = bytes.prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    name.initialize(to: Name(bytes: UnsafeBufferPointer(bytes), head: head, mask: ~(UInt64.max << (8 * bytes.count))))
    slots[slot].store(name, ordering: .releasing)
    return name.pointee
  }
}

private func emptySlots<Value>(_ count: Int) -> UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Value>?>> {
  let slots: UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Value>?>> = .allocate(capacity: count)
  for index in 0..<count { (slots + index).initialize(to: Atomic(nil)) }
  return slots
}
