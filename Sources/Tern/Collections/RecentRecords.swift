internal import Synchronization
internal import TernEngine
internal import TernIndex

/// The records of one type that were checked last, with what their decoding has shown.
///
/// A write decodes its JSON before it sends it, to be sure that it can be read. Moments later, the unique checks and the index need the
/// fields of the same bytes. They find them here, so the record is decoded only once, and usually outside of the node's lock.
final class RecentRecords: Sendable {
  final class Entry: Sendable {
    fileprivate let id: [UInt8]
    fileprivate let json: [UInt8]
    let fields: FieldValues
    /// The key that each of the type's references names.
    let targets: [Bytes?]

    init(id: [UInt8], json: [UInt8], fields: FieldValues, targets: [Bytes?]) {
      self.id = id
      self.json = json
      self.fields = fields
      self.targets = targets
    }
  }

  private static let slotCount: Int = 512
  /// Only a few slots take longer records, which bounds the memory.
  private static let shortBytesMax: Int = 2048
  private static let longSlotCount: Int = 2

  private let slots: Mutex<[Entry?]> = Mutex(Array(repeating: nil, count: slotCount))

  /// Consecutive integers get different slots.
  private static func slot(id: RawBytes, byteCount: Int) -> Int {
    var hash: Int = 0
    for byte in id { hash = hash &* 257 &+ Int(byte) }
    return hash & ((byteCount <= shortBytesMax ? slotCount : longSlotCount) - 1)
  }

  func add(_ entry: Entry) {
    let slot: Int = entry.id.withUnsafeBytes { Self.slot(id: $0, byteCount: entry.json.count) }
    slots.withLock { $0[slot] = entry }
  }

  func find(_ json: RawBytes, id: RawBytes) -> Entry? {
    let slot: Int = Self.slot(id: id, byteCount: json.count)
    guard let entry: Entry = slots.withLock({ $0[slot] }) else { return nil }
    return entry.id.withUnsafeBytes(id.compare) == 0 && entry.json.withUnsafeBytes(json.compare) == 0 ? entry : nil
  }
}
