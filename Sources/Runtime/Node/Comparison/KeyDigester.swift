internal import TernDataTypes
internal import TernEngine
internal import TernFormats

/// Reduces a key to 64 bits that are equal on all members that have applied the same log. Used on one thread.
///
/// A digest covers the name, the database, the value and the expiry times. It leaves out what may differ in a healthy
/// cluster: encodings, the order of hash tables, access times, and the consumers of a stream and their statistics.
///
/// Members of different builds compare these digests. So any change of the result needs another
/// `DownstreamMachine.comparisonCapability`.
final class KeyDigester {
  /// The bytes that are hashed between two calls of `pace`.
  private static let stepBytes: Int = 32 << 10
  /// Finding a short element takes about as long as hashing this many bytes.
  private static let elementCostBytes: Int = 64

  /// Hashes a sequence of numbers and bytes.
  private struct Hasher {
    /// A checksum that starts at 0 would ignore leading zeros.
    var checksum: CRC64 = CRC64(value: 1)

    mutating func add(_ number: some BinaryInteger) {
      withUnsafeBytes(of: UInt64(truncatingIfNeeded: number).littleEndian) { checksum.update($0) }
    }

    /// A CRC is linear. Without the mixing, two keys that swap their values could cancel out in a sum.
    var digest: UInt64 {
      var mixer: SplitMix64 = SplitMix64(seed: checksum.value)
      return mixer.next()
    }
  }

  /// `pace` has returned false. Digests are meaningless from then on.
  @exclusivity(unchecked) private(set) var isCancelled: Bool = false
  @exclusivity(unchecked) private var bytesSincePace: Int = 0
  private let time: Int64
  private let pace: () -> Bool

  /// - Parameters:
  ///   - time: keys and fields that have expired at this time, in milliseconds since 1970, count as absent
  ///   - pace: called after each short step of work. It may sleep, and returns false to cancel
  init(time: Int64, pace: @escaping () -> Bool) {
    self.time = time
    self.pace = pace
  }

  func nameDigest(of entry: Entry, database: Int) -> UInt64 {
    var hasher: Hasher = Hasher()
    hasher.add(database)
    add(entry.keyBytes, to: &hasher)
    return hasher.digest
  }

  /// Returns nil for a key that counts as absent.
  func digest(of entry: Entry, nameDigest: UInt64) -> UInt64? {
    guard !entry.isExpired(at: time) else { return nil }
    var hasher: Hasher = Hasher()
    hasher.add(nameDigest)
    hasher.add(entry.expiry ?? 0)
    entry.typeName.withUTF8Buffer { hasher.checksum.update(UnsafeRawBufferPointer($0)) }
    switch entry.type {
    case .string: addString(of: entry, to: &hasher)
    case .list: entry.forEachElement { add($0, to: &hasher) }
    case .set: hasher.add(sumOfMembers(of: entry))
    case .sortedSet: hasher.add(sumOfScoredMembers(of: entry))
    case .hash:
      guard let sum: UInt64 = sumOfLiveFields(of: entry) else { return nil }
      hasher.add(sum)
    case .stream: add(entry.streamView, to: &hasher)
    case .module: addModuleValue(of: entry, to: &hasher)
    }
    return hasher.digest
  }

  // MARK: bytes

  private func add(_ bytes: UnsafeRawBufferPointer, to hasher: inout Hasher) {
    hasher.add(bytes.count)
    addPiece(bytes, to: &hasher)
  }

  /// The result does not depend on how a string is cut into pieces.
  private func addPiece(_ bytes: UnsafeRawBufferPointer, to hasher: inout Hasher) {
    var start: Int = 0
    repeat {
      guard !isCancelled else { return }
      let end: Int = min(bytes.count, start + Self.stepBytes)
      hasher.checksum.update(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
      noteWork(bytes: end - start)
      start = end
    } while start < bytes.count
  }

  private func noteWork(bytes: Int) {
    bytesSincePace += bytes + Self.elementCostBytes
    guard bytesSincePace >= Self.stepBytes, !isCancelled else { return }
    bytesSincePace = 0
    isCancelled = !pace()
  }

  // MARK: types

  private func addString(of entry: Entry, to hasher: inout Hasher) {
    entry.withStringBytes { bytes in
      // The bytes of a HyperLogLog depend on the member's `hll-sparse-max-bytes`.
      guard let registers: [UInt8] = HyperLogLogRegisters.of(bytes) else { return add(bytes, to: &hasher) }
      registers.withUnsafeBytes { add($0, to: &hasher) }
    }
  }

  private func sumOfMembers(of entry: Entry) -> UInt64 {
    var sum: UInt64 = 0
    entry.forEachMember { member in
      var hasher: Hasher = Hasher()
      add(member, to: &hasher)
      sum &+= hasher.digest
    }
    return sum
  }

  private func sumOfScoredMembers(of entry: Entry) -> UInt64 {
    var sum: UInt64 = 0
    entry.forEachScored { member, score in
      var hasher: Hasher = Hasher()
      add(member, to: &hasher)
      // Only one of the encodings keeps the sign of a zero.
      hasher.add(score == 0 ? 0 : score.bitPattern)
      sum &+= hasher.digest
    }
    return sum
  }

  /// Returns nil if all fields have expired.
  private func sumOfLiveFields(of entry: Entry) -> UInt64? {
    var sum: UInt64?
    entry.forEachField { field, value, expiry in
      guard expiry ?? .max > time else { return noteWork(bytes: 0) }
      var hasher: Hasher = Hasher()
      add(field, to: &hasher)
      add(value, to: &hasher)
      hasher.add(expiry ?? 0)
      sum = (sum ?? 0) &+ hasher.digest
    }
    return sum
  }

  private func add(_ stream: StreamView, to hasher: inout Hasher) {
    add(stream.lastID, to: &hasher)
    stream.forEachEntry { item in
      add(item.id, to: &hasher)
      item.forEachField { field, value in
        field.withBytes { add($0, to: &hasher) }
        value.withBytes { add($0, to: &hasher) }
      }
    }
    stream.forEachGroup { group in
      // This internal group stores its data in its consumers, and digests leave all consumers out.
      guard !group.name.elementsEqual(StreamRecords.producersGroup) else { return }
      add(group.name, to: &hasher)
      add(group.lastID, to: &hasher)
      group.forEachPending { id, _, _ in add(id, to: &hasher) }
    }
  }

  private func add(_ id: StreamID, to hasher: inout Hasher) {
    hasher.add(id.milliseconds)
    hasher.add(id.sequence)
    noteWork(bytes: 16)
  }

  private func addModuleValue(of entry: Entry, to hasher: inout Hasher) {
    guard let (type, root) = entry.moduleValue else { return }
    var items: any IteratorProtocol<ValueItem> = type.items(root)
    while !isCancelled, let item: ValueItem = items.next() {
      switch item {
      case .signed(let number): hasher.add(number)
      case .unsigned(let number): hasher.add(number)
      case .float(let number): hasher.add(number.bitPattern)
      case .double(let number): hasher.add(number.bitPattern)
      case .string(let count): hasher.add(count)
      case .piece(let bytes): bytes.withUnsafeBytes { addPiece($0, to: &hasher) }
      }
    }
  }
}
