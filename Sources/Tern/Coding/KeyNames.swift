internal import Synchronization

/// The names of keys that take one byte, as the cases of a `CodingKeys` do. Each key is asked for its name once.
struct KeyNames: @unchecked Sendable {
  struct Name {
    let bytes: UnsafeBufferPointer<UInt8>
    /// The first eight of them, in little-endian order.
    let head: UInt64
    /// The bits of `head` that belong to the name.
    let mask: UInt64

    /// Whether the key has the same length, and the same first eight bytes.
    @inline(__always)
    func begins(like key: JSONToken) -> Bool { key.word & mask == head && key.count == bytes.count }
  }

  /// They live as long as the process.
  private static let known: Mutex<[ObjectIdentifier: KeyNames]> = Mutex([:])

  private let slots: UnsafeMutablePointer<Atomic<UnsafeMutablePointer<Name>?>>

  private init() {
    slots = .allocate(capacity: 256)
    for index in 0..<256 { (slots + index).initialize(to: Atomic(nil)) }
  }

  init?<Key: CodingKey>(of type: Key.Type) {
    guard MemoryLayout<Key>.size == 1 else { return nil }
    self = Self.known.withLock { known in
      if let names: KeyNames = known[ObjectIdentifier(type)] { return names }
      let names = KeyNames()
      known[ObjectIdentifier(type)] = names
      return names
    }
  }

  @inline(__always)
  func name(of key: some CodingKey) -> UnsafeMutablePointer<Name> {
    let slot: Int = Int(unsafeBitCast(key, to: UInt8.self))
    return slots[slot].load(ordering: .acquiring) ?? add(key, at: slot)
  }

  @inline(never)
  private func add(_ key: some CodingKey, at slot: Int) -> UnsafeMutablePointer<Name> {
    let text: String = key.stringValue
    let bytes: UnsafeMutableBufferPointer<UInt8> = .allocate(capacity: text.utf8.count)
    _ = bytes.initialize(fromContentsOf: text.utf8)
    let name: UnsafeMutablePointer<Name> = .allocate(capacity: 1)
    let head: UInt64 = bytes.prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    name.initialize(to: Name(bytes: UnsafeBufferPointer(bytes), head: head, mask: ~(UInt64.max << (8 * bytes.count))))
    slots[slot].store(name, ordering: .releasing)
    return name
  }
}
