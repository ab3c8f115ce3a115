/// The end of a cursor, which says what its values mean.
///
/// ```
/// cursor   names of the order (2) │ sort key │ seal
/// seal     FF │ meaning (4) │ version of the type │ length of the id │ mark (3)
/// ```
///
/// Cursors of earlier releases have no seal. Those releases take it for a part of the sort key, which does not move the position: no sort
/// key is a prefix of another, and FF sorts after the rest of an index entry.
struct CursorSeal {
  static let byteCount: Int = 10
  private static let mark: [UInt8] = [0xC5, 0xEA, 0x1D]

  /// A hash of each field's `FieldIdentity.order`.
  let meaning: UInt32
  let version: UInt8
  /// The sort key ends with the id.
  let idLength: UInt8

  func append(to bytes: inout [UInt8]) {
    bytes.append(0xFF)
    withUnsafeBytes(of: meaning.bigEndian) { bytes += $0 }
    bytes.append(version)
    bytes.append(idLength)
    bytes += Self.mark
  }
}

extension CursorSeal {
  init?(of cursor: RecordCursor) {
    let bytes: [UInt8] = Array(cursor.bytes.dropFirst(2).suffix(Self.byteCount))
    guard bytes.count == Self.byteCount, bytes[0] == 0xFF, bytes[7...].elementsEqual(Self.mark) else { return nil }
    self.init(meaning: bytes[1...4].reduce(0) { $0 << 8 | UInt32($1) }, version: bytes[5], idLength: bytes[6])
  }
}
