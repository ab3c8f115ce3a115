/// Keys on their way from the thread that decodes a file to the one that inserts them. Names and values are in one
/// buffer, which is reused for the next batch. So a key needs no allocation before its entry.
///
/// The decoder appends a name and a value (`reserve`, `advance`), and then describes them with `add`, or removes them.
/// A batch belongs to one thread at a time. (Its properties are exempt from exclusivity checks, which took a sixth of
/// the decoding time; nothing here calls back.)
package final class LoadBatch: @unchecked Sendable {
  /// The size of a batch: large enough that passing it on costs nothing, small enough for the cache.
  package static let recordsMax = 1024
  package static let bytesMax = 256 << 10
  private static let capacityMin = bytesMax + (128 << 10)

  /// The meaning of a record's bytes.
  package enum Form: Sendable {
    case string
    case integer(Int64)
    /// A listpack that can be used in memory as it is (see `PackedValues`).
    case listpack(ValueType)
    case intset
    /// Something that the owner of the batch keeps elsewhere: its number there.
    case other(Int)
  }

  /// The key's data for the eviction policy.
  package enum Access: Hashable, Sendable {
    case new
    case idle(seconds: UInt64)
    case frequency(UInt8)
  }

  struct Record {
    let form: Form
    let hash: UInt64
    /// The value's bytes follow the name's.
    let nameStart: Int
    let nameCount: Int
    let valueCount: Int
    let database: Int
    /// Milliseconds since 1970; `.max`: none.
    let expiry: Int64
    let access: Access
    /// The position of the key in the file.
    let offset: Int
  }

  private let hash: ByteHash
  /// Used by the thread that decodes.
  @exclusivity(unchecked) package var packed: PackedValues
  @exclusivity(unchecked) var records: [Record] = []
  @exclusivity(unchecked) private(set) var storage: UnsafeMutableRawPointer
  @exclusivity(unchecked) private var capacity = LoadBatch.capacityMin
  /// Bytes in use.
  @exclusivity(unchecked) package private(set) var byteCount = 0

  init(hash: ByteHash, limits: EncodingLimits) {
    self.hash = hash
    packed = PackedValues(hash: hash, limits: limits)
    storage = .allocate(byteCount: capacity, alignment: 16)
    records.reserveCapacity(LoadBatch.recordsMax)
  }

  deinit { storage.deallocate() }

  package var count: Int { records.count }
  package var isFull: Bool { records.count >= LoadBatch.recordsMax || byteCount >= LoadBatch.bytesMax }

  package func removeAll() {
    records.removeAll(keepingCapacity: true)
    byteCount = 0
    guard capacity > LoadBatch.capacityMin else { return }
    // A large value's room is not kept.
    storage.deallocate()
    capacity = LoadBatch.capacityMin
    storage = .allocate(byteCount: capacity, alignment: 16)
  }

  // MARK: decoding

  /// Room for `count` bytes after those in use. Valid until the next call.
  @inline(__always)
  package func reserve(_ count: Int) -> UnsafeMutableRawBufferPointer {
    if capacity - byteCount < count { grow(count) }
    return UnsafeMutableRawBufferPointer(start: storage + byteCount, count: count)
  }

  @inline(never)
  private func grow(_ count: Int) {
    let larger = max(capacity * 2, byteCount + count)
    let new = UnsafeMutableRawPointer.allocate(byteCount: larger, alignment: 16)
    new.copyMemory(from: storage, byteCount: byteCount)
    storage.deallocate()
    storage = new
    capacity = larger
  }

  /// Marks `count` of the reserved bytes as used.
  @inline(__always)
  package func advance(_ count: Int) { byteCount &+= min(count, capacity - byteCount) }

  /// Removes the bytes from `byteCount` on.
  package func rollBack(to byteCount: Int) { self.byteCount = max(0, min(byteCount, self.byteCount)) }

  package func append(_ bytes: UnsafeRawBufferPointer) {
    guard let base = bytes.baseAddress, let target = reserve(bytes.count).baseAddress else { return }
    target.copyMemory(from: base, byteCount: bytes.count)
    advance(bytes.count)
  }

  /// The bytes in use from `start` on. Valid until the next call.
  package func bytes(from start: Int) -> UnsafeRawBufferPointer {
    let start = max(0, min(start, byteCount))
    return UnsafeRawBufferPointer(start: storage + start, count: byteCount - start)
  }

  package struct KeyMetadata: Sendable {
    package var database: Int
    /// Milliseconds since 1970.
    package var expiry: Int64?
    package var access: Access
    /// Where in the file the key begins.
    package var offset: Int

    package init(database: Int, expiry: Int64?, access: Access, offset: Int) {
      self.database = database
      self.expiry = expiry
      self.access = access
      self.offset = offset
    }
  }

  /// The bytes from `start` on are a name of `nameCount` bytes and its value.
  package func add(_ form: Form, from start: Int, nameCount: Int, _ metadata: KeyMetadata) {
    guard start >= 0, nameCount >= 0, start + nameCount <= byteCount else { return }
    records.append(
      Record(
        form: form, hash: hash(storage + start, nameCount), nameStart: start, nameCount: nameCount,
        valueCount: byteCount - start - nameCount, database: metadata.database, expiry: metadata.expiry ?? .max,
        access: metadata.access,
        offset: metadata.offset))
  }

  /// Adds a record other than a simple key.
  package func addOther(_ number: Int, offset: Int) {
    records.append(
      Record(
        form: .other(number), hash: 0, nameStart: byteCount, nameCount: 0, valueCount: 0, database: 0, expiry: .max,
        access: .new,
        offset: offset))
  }

  // MARK: reading records

  /// The number of the record, if it is one that the owner keeps.
  package func other(at index: Int) -> Int? {
    guard records.indices.contains(index), case .other(let number) = records[index].form else { return nil }
    return number
  }

  /// Where the record's key begins in the file.
  package func offset(at index: Int) -> Int { records.indices.contains(index) ? records[index].offset : 0 }

  package func database(at index: Int) -> Int { records.indices.contains(index) ? records[index].database : 0 }

  package func name(at index: Int) -> [UInt8] {
    guard records.indices.contains(index) else { return [] }
    return Array(UnsafeRawBufferPointer(start: storage + records[index].nameStart, count: records[index].nameCount))
  }
}
