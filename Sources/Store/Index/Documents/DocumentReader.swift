internal import TernEngine

/// Turns keys into ids, and values into postings, without allocating. A result is valid until the next call of the same
/// method.
final class DocumentReader {
  /// The values of a larger document are not kept for reuse.
  private static let keptBytesMax: Int = 64 << 10

  private let schema: any DocumentSchema
  private let layout: DocumentLayout
  @exclusivity(unchecked) private var fields: FieldValues = FieldValues()
  private let idRoom: UnsafeMutableRawPointer = .allocate(byteCount: IDFormat.roomBytes, alignment: 1)
  private let newRoom: UnsafeMutableRawPointer = .allocate(byteCount: RawPostings.bytesMax, alignment: 1)
  private let storedRoom: UnsafeMutableRawPointer = .allocate(byteCount: RawPostings.bytesMax, alignment: 1)

  init(_ schema: any DocumentSchema) {
    self.schema = schema
    layout = schema.layout
  }

  deinit {
    idRoom.deallocate()
    newRoom.deallocate()
    storedRoom.deallocate()
  }

  /// nil if the key is not that of a document.
  func id(of key: RawBytes) -> RawBytes? {
    var id = ByteWriter(idRoom)
    return layout.appendID(of: key, to: &id) ? id.bytes : nil
  }

  /// The entries that a document should have.
  func postings(of entry: Entry, id: RawBytes) throws(DocumentError) -> RawPostings {
    guard entry.type == .string else { throw DocumentError("holds a \(entry.typeName)", isForeign: true) }
    defer { if fields.bytes.count > Self.keptBytesMax { fields = FieldValues() } else { fields.removeAll() } }
    if case .bytes(let value)? = entry.string {
      // `withStringBytes` is slower, as it is not specialized for this module.
      try schema.readFields(of: value, id: id, into: &fields)
    } else {
      try entry.withStringBytes { (value) throws(DocumentError) in
        try schema.readFields(of: value, id: id, into: &fields)
      }
    }
    return try RawPostings(fields, id: id, expiry: entry.expiry, layout, in: newRoom)
  }

  /// A copy of the entries that the indexes have for a document.
  func storedPostings(of id: RawBytes, in root: IndexRoot) -> RawPostings {
    guard let (head, tail) = root.trees[IndexRoot.documents].key(named: id) else { return RawPostings() }
    var key = ByteWriter(storedRoom)
    key.append(head)
    key.append(tail)
    return RawPostings(bytes: key.bytes)
  }
}
