/// A set of documents. Ids from a sequence take one bit each; all others are hashed.
final class IDSet {
  /// Clearing more bits for each expected member would take longer than hashing it.
  private static let sparsenessMax: Int = 512

  /// For the integers from 0 on.
  private let bits: UnsafeMutableBufferPointer<UInt64>
  @exclusivity(unchecked) private var others: ByteTable

  init(expecting count: Int, in view: IndexView) {
    let reach: Int = min(count * Self.sparsenessMax, 8 * view.tree(IndexRoot.documents).count)
    bits = .allocate(capacity: view.set.layout.ids == .integer ? reach / 64 : 0)
    bits.initialize(repeating: 0)
    others = ByteTable(view)
  }

  /// The documents that have entries at these ranks of a tree.
  convenience init(tree: Int, _ parts: [Range<Int>], in view: IndexView, _ meter: QueryMeter) {
    self.init(expecting: parts.reduce(0) { $0 + $1.count }, in: view)
    let room = KeyRoom()
    for part in parts {
      var cursor = TreeCursor(view.tree(tree), part)
      while let key: RawBytes = cursor.key(in: room.start), meter.spend(QueryMeter.entry) {
        insert(key.id(inTree: tree))
        cursor.advance()
      }
    }
  }

  deinit { bits.deallocate() }

  @inline(__always)
  private func bit(of id: RawBytes) -> (word: Int, mask: UInt64)? {
    guard !bits.isEmpty, case (let number, false) = FieldValues.integer(id), number / 64 < bits.count else {
      return nil
    }
    return (Int(number / 64), 1 &<< number)
  }

  func contains(_ id: RawBytes) -> Bool {
    guard let (word, mask) = bit(of: id) else { return others.contains(id) }
    return bits[word] & mask != 0
  }

  /// Returns whether it is new.
  @discardableResult
  func insert(_ id: RawBytes) -> Bool {
    guard let (word, mask) = bit(of: id) else { return others.add(id).isNew }
    defer { bits[word] |= mask }
    return bits[word] & mask == 0
  }
}
