internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// The records of one type that were checked last, with what their decoding has shown.
///
/// A write decodes its JSON before it sends it, to be sure that it can be read. Moments later, the unique checks and
/// the index need the fields of the same bytes. They find them here, so the record is decoded only once, and usually
/// outside of the node's lock.
///
/// A slot has one buffer, which it reuses. Following several references would take as long as decoding, since the
/// memory is seldom cached.
///
/// The slots hold up to 512 records of 2 KB, and two of them may be longer. Their memory does not count towards
/// `maxmemory`. The index decodes a record again if no slot holds it.
final class RecentRecords: @unchecked Sendable {
  private struct Slot {
    var hash: Int = 0
    var idCount: Int = -1
    var jsonCount: Int = 0
    /// The id, the JSON, and the packed fields.
    var bytes: [UInt8] = []
    /// The key that each of the type's references names.
    var targets: [Bytes?] = []

    func holds(_ json: RawBytes, id: RawBytes, hash: Int) -> Bool {
      guard self.hash == hash, idCount == id.count, jsonCount == json.count else { return false }
      return bytes.withUnsafeBytes { bytes in
        id.compare(RawBytes(rebasing: bytes[..<idCount])) == 0
          && json.compare(RawBytes(rebasing: bytes[idCount..<fieldsStart])) == 0
      }
    }

    var fieldsStart: Int { idCount + jsonCount }
  }

  private static let slotCount: Int = 512
  /// Only a few slots take longer records, which bounds the memory.
  private static let shortBytesMax: Int = 2048
  private static let longSlotCount: Int = 2

  private let lock: HostLock = HostLock()
  @exclusivity(unchecked) private var slots: [Slot] = Array(repeating: Slot(), count: slotCount)

  /// Consecutive integers get different slots.
  @inline(__always)
  private func withSlot<Value>(for json: RawBytes, id: RawBytes, _ body: (inout Slot, _ hash: Int) -> Value) -> Value {
    var hash: Int = 0
    for byte in id { hash = hash &* 257 &+ Int(byte) }
    lock.lock()
    defer { lock.unlock() }
    return body(&slots[hash & ((json.count <= Self.shortBytesMax ? Self.slotCount : Self.longSlotCount) - 1)], hash)
  }

  func add(_ json: RawBytes, id: RawBytes, fields: FieldValues, targets: [Bytes?]) {
    withSlot(for: json, id: id) { slot, hash in
      slot.hash = hash
      slot.idCount = id.count
      slot.jsonCount = json.count
      slot.targets = targets
      slot.bytes.removeAll(keepingCapacity: slot.bytes.capacity <= 2 * Self.shortBytesMax)
      slot.bytes.append(contentsOf: id)
      slot.bytes.append(contentsOf: json)
      fields.pack(into: &slot.bytes)
    }
  }

  /// Returns false if the record is not known.
  ///
  /// - Parameter fields: must be empty
  func readFields(of json: RawBytes, id: RawBytes, into fields: inout FieldValues) -> Bool {
    withSlot(for: json, id: id) { slot, hash in
      guard slot.holds(json, id: id, hash: hash) else { return false }
      slot.bytes.withUnsafeBytes { fields.fill(fromPacked: RawBytes(rebasing: $0[slot.fieldsStart...])) }
      return true
    }
  }

  /// The JSON of every record that is kept.
  var allJSON: [[UInt8]] {
    lock.lock()
    defer { lock.unlock() }
    return slots.filter { $0.idCount >= 0 }.map { Array($0.bytes[$0.idCount..<$0.fieldsStart]) }
  }

  func targets(in json: RawBytes, id: RawBytes) -> [Bytes?]? {
    withSlot(for: json, id: id) { slot, hash in slot.holds(json, id: id, hash: hash) ? slot.targets : nil }
  }
}
