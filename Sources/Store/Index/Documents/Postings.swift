internal import TernEngine

/// All index entries of one document. The tree of documents has them as one key, so that they can be removed without
/// the old value: an index stays right even if its schema reads the same bytes differently the next time.
///
/// ```
/// key in an index             values │ id │ length of the id
/// key in the documents' tree  id │ posting … │ length of the id
/// posting                     number of the tree, + 0x80 if a value is null │ length of the values │ values
/// length                      one byte; or 255, then a UInt16
/// ```
///
/// Values beyond `entryBytesMax` are cut there, and followed by 00 and their hash. Entries with the same beginning are
/// then next to each other in no order, and the hash tells unique indexes whether they are equal.
package struct Postings {
  package struct Posting {
    package let tree: Int
    package let values: RawBytes
    /// It is exempt from uniqueness.
    package let hasNull: Bool

    var byteCount: Int { (values.count < 255 ? 2 : 4) + values.count }
  }

  /// The key in the tree of documents; empty if the document is not there.
  var bytes: [UInt8] = []

  package init() {}

  /// - Parameter expiry: milliseconds since 1970
  package init(_ fields: FieldValues, id: RawBytes, expiry: Int64?, _ layout: DocumentLayout) throws(DocumentError) {
    let room: UnsafeMutableRawPointer = .allocate(byteCount: id.count + RawPostings.bytesMax, alignment: 1)
    defer { room.deallocate() }
    bytes = Array(try RawPostings(fields, id: id, expiry: expiry, layout, in: room).bytes)
  }

  /// Throws if `init` would. Most documents are so far from the limit that their entries need not be made.
  package static func check(_ fields: FieldValues, id: RawBytes, _ layout: DocumentLayout) throws(DocumentError) {
    let bytesMax: Int = layout.indexes.reduce(id.count + 32) { $0 + $1.fields.count * fields.bytes.count + 16 }
    if fields.hasOneValueEach, fields.fieldWithNaN == nil, bytesMax <= DocumentLayout.entriesBytesMax { return }
    _ = try Postings(fields, id: id, expiry: 0, layout)
  }

  init(_ raw: RawPostings) { bytes = Array(raw.bytes) }

  /// In the order of their trees. The values are valid only during the call.
  @inline(__always)
  package func forEach(_ body: (Posting) -> Void) { bytes.withUnsafeBytes { RawPostings(bytes: $0).forEach(body) } }
}

/// `Postings` in borrowed memory.
struct RawPostings {
  /// The posting that exceeds the limit is written before it is refused.
  static let bytesMax: Int = DocumentLayout.entriesBytesMax + DocumentLayout.entryBytesMax + 32

  var bytes: RawBytes = RawBytes(start: nil, count: 0)

  @inline(__always)
  func forEach(_ body: (Postings.Posting) -> Void) {
    var start: Int = Int(bytes.last ?? 0)
    while start < bytes.count &- 1 {
      let isLong: Bool = bytes[start &+ 1] == 255
      let length: Int = isLong ? Int(bytes[start &+ 2]) | Int(bytes[start &+ 3]) << 8 : Int(bytes[start &+ 1])
      let posting = Postings.Posting(
        tree: Int(bytes[start] & 0x7F), values: bytes.after(start &+ (isLong ? 4 : 2)).first(length),
        hasNull: bytes[start] >= 0x80)
      body(posting)
      start &+= posting.byteCount
    }
  }

  /// The part of `bytes` with the postings of one tree.
  func section(of tree: Int) -> RawBytes {
    var start: Int = Int(bytes.last ?? 0)
    var length: Int = 0
    forEach { if $0.tree < tree { start += $0.byteCount } else if $0.tree == tree { length += $0.byteCount } }
    return bytes.after(start).first(length)
  }
}

extension RawPostings {
  /// - Parameter room: has `bytesMax` bytes
  @inline(__always)
  init(_ fields: FieldValues, id: RawBytes, expiry: Int64?, _ layout: DocumentLayout, in room: UnsafeMutableRawPointer)
    throws(DocumentError)
  {
    if let field: Int = fields.fieldWithNaN {
      throw DocumentError("has NaN in the indexed field '\(layout.fields[field].name)'")
    }
    var writer = ByteWriter(room)
    writer.append(id)
    if let expiry {
      ByteWriter.with(capacity: ByteWriter.integerBytesMax) { time in
        time.append(magnitude: expiry.magnitude, isNegative: expiry < 0)
        writer.beginPosting(in: IndexRoot.expiries, length: time.count, hasNull: false)
        writer.append(time.bytes)
      }
    }
    for number in layout.indexes.indices {
      guard writer.appendPostings(in: IndexRoot.firstIndex + number, of: layout.indexes[number].fields, fields) else {
        let name: String = layout.name(of: layout.indexes[number])
        throw DocumentError("has more than \(DocumentLayout.entriesBytesMax) bytes of indexed values, with \(name)")
      }
    }
    writer.append(UInt8(truncatingIfNeeded: id.count))
    bytes = writer.bytes
  }
}

extension ByteWriter {
  @inline(__always)
  fileprivate mutating func beginPosting(in tree: Int, length: Int, hasNull: Bool) {
    append(UInt8(truncatingIfNeeded: tree) | (hasNull ? 0x80 : 0))
    append(UInt8(clamping: length))
    guard length >= 255 else { return }
    append(UInt8(truncatingIfNeeded: length))
    append(UInt8(truncatingIfNeeded: length >> 8))
  }

  /// Appends one posting for each combination of the values of an index's fields. Returns false if they are too long.
  fileprivate mutating func appendPostings(in tree: Int, of indexed: [Int], _ fields: FieldValues) -> Bool {
    var combinations: Int = 1
    for field in indexed { combinations = min(combinations * fields.positions(of: field).count, Int(Int32.max)) }
    for combination in 0..<combinations {
      var length: Int = 0
      var hasNull: Bool = false
      fields.forEachValue(of: indexed, combination) { value, isNull in
        length &+= value.count
        hasNull = hasNull || isNull
      }
      if length <= DocumentLayout.entryBytesMax {
        beginPosting(in: tree, length: length, hasNull: hasNull)
        fields.forEachValue(of: indexed, combination) { value, _ in append(value) }
      } else {
        let cut: [UInt8] = fields.cutValues(of: indexed, combination)
        beginPosting(in: tree, length: cut.count, hasNull: hasNull)
        cut.withUnsafeBytes { append($0) }
      }
      guard count <= DocumentLayout.entriesBytesMax else { return false }
    }
    return true
  }
}

extension Postings.Posting {
  /// Calls `body` with the key in the posting's tree.
  @inline(__always)
  func withKey(_ id: RawBytes, _ body: (RawBytes) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: values.count + id.count + 1, alignment: 1) { room in
      guard let key: UnsafeMutableRawPointer = room.baseAddress else { return }
      key.copy(values)
      (key + values.count).copy(id)
      room[values.count + id.count] = UInt8(truncatingIfNeeded: id.count)
      body(RawBytes(room).first(values.count + id.count + 1))
    }
  }
}

extension FieldValues {
  /// Visits one value of each field. The digits of `combination` choose them.
  @inline(__always)
  fileprivate func forEachValue(of fields: [Int], _ combination: Int, _ body: (RawBytes, _ hasNull: Bool) -> Void) {
    var rest: Int = combination
    for field in fields {
      let choices: Range<Int> = positions(of: field)
      var chosen: Int = choices.lowerBound
      if rest > 0 {
        chosen += rest % choices.count
        rest /= choices.count
      }
      bytes.withUnsafeBytes { body(RawBytes(rebasing: $0[range(chosen)]), values[chosen].hasNull) }
    }
  }

  @inline(never)
  fileprivate func cutValues(of fields: [Int], _ combination: Int) -> [UInt8] {
    var joined: [UInt8] = []
    forEachValue(of: fields, combination) { value, _ in joined += value }
    let hash: UInt64 = joined.withUnsafeBytes { XXH3.hash($0) }
    joined.removeSubrange(DocumentLayout.entryBytesMax...)
    joined.append(0)
    withUnsafeBytes(of: hash.bigEndian) { joined += $0 }
    return joined
  }
}

extension RawBytes {
  /// The id in a key of a tree.
  func id(inTree tree: Int) -> RawBytes {
    let length: Int = Int(last ?? 0)
    return (tree == IndexRoot.documents ? self : after(count - 1 - length)).first(length)
  }
}
