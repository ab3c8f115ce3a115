internal import TernDrivers

/// The object that a keyed container reads or writes. Changing it turns a used container into one for another object.
final class ContainerTarget {
  @exclusivity(unchecked) var index: Int
  /// See `JSONReader.owner`.
  @exclusivity(unchecked) var owner: Any.Type
  private let unretainedCoder: Unmanaged<AnyObject>
  /// Nil while the coder owns the container, which would otherwise be a cycle.
  @exclusivity(unchecked) private var retainedCoder: AnyObject?

  init(in coder: AnyObject, index: Int, owner: Any.Type = Void.self) {
    self.index = index
    self.owner = owner
    unretainedCoder = .passUnretained(coder)
    retainedCoder = coder
  }

  /// - Parameter type: the class of the coder that was passed to the initializer.
  @inline(__always)
  func withCoder<Coder: AnyObject, Value>(_ type: Coder.Type, _ body: (Coder) throws -> Value) rethrows -> Value {
    try Unmanaged<Coder>.fromOpaque(unretainedCoder.toOpaque())._withUnsafeGuaranteedRef(body)
  }

  fileprivate func retainCoder() { retainedCoder = unretainedCoder.takeUnretainedValue() }
  fileprivate func releaseCoder() { retainedCoder = nil }
}

/// The keyed containers of one coder, by their type of keys.
///
/// To create a container, the runtime looks up three generic types and a conformance, and allocates a box. That costs as much as four
/// fields. So it is done once for each type. A container is handed out again only if nothing else refers to its box.
///
/// Nothing is assumed about the keys, or about the fields that a type will ask for.
struct ContainerPlans: ~Copyable {
  private struct Entry {
    let keyType: ObjectIdentifier
    /// A retained `StoredContainer`.
    let stored: Unmanaged<AnyObject>
    /// The container's only property. Optional, since the check for uniqueness would open and copy a plain `AnyObject` in a debug build.
    let box: UnsafeMutablePointer<AnyObject?>
    /// The container keeps it alive.
    let target: Unmanaged<ContainerTarget>
    /// The next entry of the same bucket.
    let next: UnsafeMutablePointer<Entry>?
    var isLent: Bool = false
    var nextLent: UnsafeMutablePointer<Entry>?
  }

  private static var bucketBits: Int { 5 }
  /// A recursive type needs a container for each level. Deeper levels create their own.
  private static var containersPerTypeMax: Int { 8 }

  /// Nil unless the plans are enabled.
  private var buckets: UnsafeMutableBufferPointer<UnsafeMutablePointer<Entry>?>?
  /// The list of the entries that the current call has used.
  private var firstLent: UnsafeMutablePointer<Entry>?
  /// The thread of the current call. 0 for a coder outside of a pool.
  private var thread: UInt = 0

  /// False on other threads, to which a type may hand parts of its work. They create their own containers.
  var areAvailable: Bool { thread == HostThread.current }

  deinit {
    guard let buckets else { return }
    for var next in buckets {
      while let entry = next {
        next = entry.pointee.next
        entry.pointee.stored.release()
        entry.deallocate()
      }
    }
    buckets.deallocate()
  }

  /// Whether the container is nothing but a reference to a box. The standard library does not promise that, and plans depend on it.
  static func canReuse<Container>(_ container: Container) -> Bool {
    guard MemoryLayout<Container>.size == MemoryLayout<AnyObject>.size, let box = Swift.Mirror(reflecting: container).children.first?.value,
      type(of: box) is AnyClass
    else { return false }
    return withUnsafeBytes(of: container) { $0.load(as: UInt.self) } == UInt(bitPattern: ObjectIdentifier(box as AnyObject))
  }

  /// Called at most once.
  mutating func enable() {
    buckets = .allocate(capacity: 1 << Self.bucketBits)
    buckets?.initialize(repeating: nil)
  }

  mutating func beginCall(on thread: UInt) { self.thread = thread }

  /// Points an unused container at an object. `Container` must be the type that was added for these keys.
  @inline(__always)
  mutating func reuse<Container>(keyedBy keyType: Any.Type, index: Int, owner: Any.Type = Void.self) -> Unmanaged<
    StoredContainer<Container>
  >? {
    var next: UnsafeMutablePointer<Entry>? = buckets?[Self.bucket(of: keyType)]
    while let entry = next {
      next = entry.pointee.next
      guard entry.pointee.keyType == ObjectIdentifier(keyType), isKnownUniquelyReferenced(&entry.pointee.box.pointee) else { continue }
      entry.pointee.target._withUnsafeGuaranteedRef { target in
        target.index = index
        target.owner = owner
      }
      noteLent(entry)
      return .fromOpaque(entry.pointee.stored.toOpaque())
    }
    return nil
  }

  /// Keeps a new container, which the current call is about to use.
  mutating func add<Container>(_ container: Container, keyedBy keyType: Any.Type, target: ContainerTarget) {
    guard let buckets else { return }
    let first: UnsafeMutablePointer<Entry>? = buckets[Self.bucket(of: keyType)]
    let count: Int? = first.map { sequence(first: $0) { $0.pointee.next }.count { $0.pointee.keyType == ObjectIdentifier(keyType) } }
    guard count ?? 0 < Self.containersPerTypeMax else { return }
    let stored = StoredContainer(container)
    let entry: UnsafeMutablePointer<Entry> = .allocate(capacity: 1)
    entry.initialize(
      to: Entry(
        keyType: ObjectIdentifier(keyType), stored: .passRetained(stored), box: stored.box, target: .passUnretained(target), next: first))
    buckets[Self.bucket(of: keyType)] = entry
    target.releaseCoder()
    noteLent(entry)
  }

  /// Makes each container that the program has kept retain the coder. The caller must then discard the plans, to break the cycle.
  @inline(__always)
  mutating func endCall() {
    while let entry = firstLent {
      firstLent = entry.pointee.nextLent
      entry.pointee.isLent = false
      if !isKnownUniquelyReferenced(&entry.pointee.box.pointee) { entry.pointee.target.takeUnretainedValue().retainCoder() }
    }
  }

  @inline(__always)
  private mutating func noteLent(_ entry: UnsafeMutablePointer<Entry>) {
    guard !entry.pointee.isLent else { return }
    entry.pointee.isLent = true
    entry.pointee.nextLent = firstLent
    firstLent = entry
  }

  @inline(__always)
  private static func bucket(of type: Any.Type) -> Int {
    Int(truncatingIfNeeded: (UInt64(UInt(bitPattern: ObjectIdentifier(type))) &* 0x9E37_79B9_7F4A_7C15) >> (64 - bucketBits))
  }
}

/// Holds a container at a fixed address.
final class StoredContainer<Container> {
  private let storage: UnsafeMutablePointer<Container> = .allocate(capacity: 1)

  fileprivate init(_ container: Container) { storage.initialize(to: container) }
  deinit { storage.deinitialize(count: 1).deallocate() }

  fileprivate var box: UnsafeMutablePointer<AnyObject?> { UnsafeMutableRawPointer(storage).assumingMemoryBound(to: AnyObject?.self) }

  /// Not inlined: here the object supplies the metadata of `Container`, which the caller would have to look up.
  @inline(never)
  func copy() -> Container { storage.pointee }
}
