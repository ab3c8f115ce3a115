/// The object that a keyed container reads.
final class ObjectPosition {
  let document: Unmanaged<JSONDocument>
  let names: KeyNames?
  @exclusivity(unchecked) var index: Int
  @exclusivity(unchecked) var owner: Any.Type
  /// Keeps the document alive. It is nil while the document's own cache has the container.
  @exclusivity(unchecked) fileprivate var keptDocument: JSONDocument?

  init(_ reader: JSONReader, names: KeyNames?) {
    document = .passUnretained(reader.document)
    keptDocument = reader.document
    index = reader.index
    owner = reader.owner
    self.names = names
  }

  var reader: JSONReader { JSONReader(document: document.takeUnretainedValue(), index: index, owner: owner) }
}

/// The keyed containers of a pooled document, one for each type of keys. Creating and freeing one would take a fifth of
/// a decode.
///
/// A container is pointed at another object only while the cache has its only copy. One that the program keeps after
/// the call leaves the cache, and takes the document with it. Only the thread that has borrowed the document uses the
/// cache.
struct ContainerCache: ~Copyable {
  /// The cache's copy of a container. A closure returns it without looking up its run-time type.
  private final class Holder<Key: CodingKey> {
    let copy: () -> KeyedDecodingContainer<Key>

    init(_ container: KeyedDecodingContainer<Key>) { copy = constant(container) }
  }

  private struct Entry {
    let keyType: ObjectIdentifier
    /// A retained `Holder`, which owns the other two.
    let holder: UnsafeMutableRawPointer
    let position: Unmanaged<ObjectPosition>
    let storage: ContainerStorage
  }

  private static var countMax: Int { UInt64.bitWidth }

  private var entries: ScratchMemory<Entry> = ScratchMemory(capacity: 2)
  private var count: Int = 0
  /// A bit for each entry that the present call has used.
  private var used: UInt64 = 0

  deinit { for index in 0..<count { Unmanaged<AnyObject>.fromOpaque(entries.start[index].holder).release() } }

  @inline(__always)
  mutating func container<Key>(keyedBy type: Key.Type, for reader: JSONReader) -> KeyedDecodingContainer<Key> {
    for index in 0..<count where entries.start[index].keyType == ObjectIdentifier(type) {
      let entry: Entry = entries.start[index]
      // A recursive type needs one for each level.
      guard used &>> index & 1 == 0 || entry.storage.hasOneCopy else { continue }
      used |= 1 &<< index
      entry.position._withUnsafeGuaranteedRef { position in
        position.index = reader.index
        position.owner = reader.owner
      }
      return Unmanaged<Holder<Key>>.fromOpaque(entry.holder)._withUnsafeGuaranteedRef { $0.copy() }
    }
    return add(keyedBy: type, for: reader)
  }

  @inline(never)
  private mutating func add<Key>(keyedBy type: Key.Type, for reader: JSONReader) -> KeyedDecodingContainer<Key> {
    let position: ObjectPosition = reader.position(keyedBy: type)
    let container: KeyedDecodingContainer<Key> = position.newContainer()
    // A program with many types replaces those that this call has not needed.
    if count == Self.countMax, used != .max { evict(at: (~used).trailingZeroBitCount) }
    guard count < Self.countMax, let storage = ContainerStorage(of: container) else { return container }
    position.keptDocument = nil
    entries.reserve(count + 1, keeping: count)
    entries.start[count] = Entry(
      keyType: ObjectIdentifier(type), holder: Unmanaged.passRetained(Holder(container)).toOpaque(),
      position: .passUnretained(position),
      storage: storage)
    used |= 1 << count
    count += 1
    return container
  }

  /// Gives up the containers that the program still has.
  @inline(__always)
  mutating func endCall() {
    while used != 0 {
      let index: Int = used.trailingZeroBitCount
      used &= used &- 1
      if _slowPath(!entries.start[index].storage.hasOneCopy) { evict(at: index) }
    }
  }

  /// The last entry takes the position. The evicted one must not be marked as used.
  @inline(never)
  private mutating func evict(at index: Int) {
    let entry: Entry = entries.start[index]
    let position: ObjectPosition = entry.position.takeUnretainedValue()
    position.keptDocument = position.document.takeUnretainedValue()
    count -= 1
    entries.start[index] = entries.start[count]
    used = (used | (used >> count & 1) << index) & ~(1 << count)
    Unmanaged<AnyObject>.fromOpaque(entry.holder).release()
  }
}

@inline(never) @_semantics("optimize.sil.specialize.generic.never")
private func constant<Value>(_ value: Value) -> () -> Value { { value } }

/// The object that all copies of a keyed container share.
///
/// The standard library does not promise that there is one. So that is checked once by reflection, and nothing is
/// cached without it.
private struct ContainerStorage {
  private static let isAvailable: Bool = {
    let container: KeyedDecodingContainer<JSONKey> = JSONReader(document: JSONDocument(), index: 0, owner: Void.self)
      .newContainer()
    guard let field: Any = Mirror(reflecting: container).children.first?.value, type(of: field) is AnyClass else {
      return false
    }
    return address(in: container) == Unmanaged.passUnretained(field as AnyObject).toOpaque()
  }()

  private let address: UnsafeMutableRawPointer

  init?<Key>(of container: KeyedDecodingContainer<Key>) {
    guard Self.isAvailable, let found: UnsafeMutableRawPointer = Self.address(in: container) else { return nil }
    address = found
  }

  private static func address<Key>(in container: KeyedDecodingContainer<Key>) -> UnsafeMutableRawPointer? {
    withUnsafeBytes(of: container) {
      $0.count == MemoryLayout<AnyObject>.size ? $0.load(as: UnsafeMutableRawPointer?.self) : nil
    }
  }

  @inline(never)
  var hasOneCopy: Bool {
    var reference: UnsafeMutableRawPointer = address
    return withUnsafeMutablePointer(to: &reference) { pointer in
      // A debug build would open a plain `AnyObject`, and count the copy that this makes.
      pointer.withMemoryRebound(to: AnyObject?.self, capacity: 1) { isKnownUniquelyReferenced(&$0.pointee) }
    }
  }
}
