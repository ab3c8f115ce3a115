/// The end of a cursor, which says what its values mean.
///
/// ```
/// cursor   names of the order (2) │ sort key │ seal
/// seal     FF │ meaning (4) │ origin (4) │ length of the id │ mark (3)
/// ```
///
/// Cursors of earlier releases have no seal. Those releases take it for a part of the sort key, which does not move the
/// position: no sort key is a prefix of another, and FF sorts after the rest of an index entry.
struct CursorSeal {
  static let byteCount: Int = 13
  private static let mark: [UInt8] = [0xC5, 0xEA, 0x1D]

  /// A hash of each field's `FieldIdentity.order`.
  let meaning: UInt32
  /// A hash of the type's version and of each field's `FieldIdentity.code`. If only this differs, the values may still
  /// mean the same.
  let origin: UInt32
  /// The sort key ends with the id.
  let idLength: UInt8

  func append(to bytes: inout [UInt8]) {
    bytes.append(0xFF)
    withUnsafeBytes(of: (meaning.bigEndian, origin.bigEndian, idLength)) { bytes += $0 }
    bytes += Self.mark
  }
}

extension CursorSeal {
  init?(of cursor: RecordCursor) {
    let bytes: [UInt8] = Array(cursor.bytes.dropFirst(2).suffix(Self.byteCount))
    guard bytes.count == Self.byteCount, bytes[0] == 0xFF, bytes[10...].elementsEqual(Self.mark) else { return nil }
    func number(at start: Int) -> UInt32 { bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) } }
    self.init(meaning: number(at: 1), origin: number(at: 5), idLength: bytes[9])
  }
}
