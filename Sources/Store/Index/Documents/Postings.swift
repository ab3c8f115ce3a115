internal import TernEngine

/// All index entries of one document. The tree of documents has them as one key, so that they can be removed without the old value: an
/// index stays right even if its schema reads the same bytes differently the next time.
///
/// ```
/// key in an index             values │ id │ length of the id
/// key in the documents' tree  id │ posting … │ length of the id
/// posting                     number of the tree, + 0x80 if a value is null │ length of the values │ values
/// length                      one byte; or 255, then a UInt16
/// ```
///
/// Values beyond `entryBytesMax` are cut there, and followed by 00 and their hash. Entries with the same beginning are then next to each
/// other in no order, and the hash tells unique indexes whether they are equal.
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

  init() {}

  /// - Parameter expiry: milliseconds since 1970
  package init(_ fields: FieldValues, id: RawBytes, expiry: Int64?, _ layout: DocumentLayout) throws(DocumentError) {
    if let field: Int = fields.fieldWithNaN { throw DocumentError("has NaN in the indexed field '\(layout.fields[field].name)'") }
    bytes.reserveCapacity(id.count + fields.bytes.count + 4 * fields.count + 16)
    bytes.append(contentsOf: id)
    if let expiry {
      let start: Int = beginPosting(IndexRoot.expiries)
      FieldValues.append(magnitude: expiry.magnitude, isNegative: expiry < 0, to: &bytes)
      endPosting(start)
    }
    for number in layout.indexes.indices { try append(number, fields, layout) }
    bytes.append(UInt8(truncatingIfNeeded: id.count))
  }

  private mutating func beginPosting(_ tree: Int) -> Int {
    bytes.append(UInt8(truncatingIfNeeded: tree))
    bytes.append(0)
    return bytes.count - 2
  }

  private mutating func endPosting(_ start: Int) {
    let length: Int = bytes.count - start - 2
    bytes[start + 1] = UInt8(clamping: length)
    if length >= 255 { bytes.insert(contentsOf: [UInt8(truncatingIfNeeded: length), UInt8(length >> 8)], at: start + 2) }
  }

  private mutating func cutValues(from start: Int) {
    let hash: UInt64 = bytes.withUnsafeBytes { XXH3.hash($0.after(start)) }
    bytes.removeSubrange((start + DocumentLayout.entryBytesMax)...)
    bytes.append(0)
    withUnsafeBytes(of: hash.bigEndian) { bytes.append(contentsOf: $0) }
  }

  /// Appends one posting for each combination of the values of the index's fields.
  private mutating func append(_ number: Int, _ fields: FieldValues, _ layout: DocumentLayout) throws(DocumentError) {
    let index: DocumentLayout.Index = layout.indexes[number]
    var combination: Int = 0
    while true {
      let start: Int = beginPosting(IndexRoot.firstIndex + number)
      // The digits of `combination` choose the values.
      var rest: Int = combination
      for field in index.fields {
        let choices: Range<Int> = fields.values(of: field)
        guard !choices.isEmpty else { return bytes.removeSubrange(start...) }
        let chosen: Int = choices.lowerBound + rest % choices.count
        rest /= choices.count
        fields.bytes.withUnsafeBytes { bytes.append(contentsOf: RawBytes(rebasing: $0[fields.range(chosen)])) }
        if fields.values[chosen].hasNull { bytes[start] |= 0x80 }
      }
      if bytes.count - start - 2 > DocumentLayout.entryBytesMax { cutValues(from: start + 2) }
      endPosting(start)
      guard bytes.count <= DocumentLayout.entriesBytesMax else {
        throw DocumentError("has more than \(DocumentLayout.entriesBytesMax) bytes of indexed values, with \(layout.name(of: index))")
      }
      combination += 1
      if combination == index.fields.reduce(1, { min($0 * fields.values(of: $1).count, Int(Int32.max)) }) { return }
    }
  }

  /// In the order of their trees. The values are valid only during the call.
  @inline(__always)
  package func forEach(_ body: (Posting) -> Void) {
    bytes.withUnsafeBytes { bytes in
      var start: Int = Int(bytes.last ?? 0)
      while start < bytes.count - 1 {
        let isLong: Bool = bytes[start + 1] == 255
        let length: Int = isLong ? Int(bytes[start + 2]) | Int(bytes[start + 3]) << 8 : Int(bytes[start + 1])
        let posting: Posting = Posting(
          tree: Int(bytes[start] & 0x7F), values: bytes.after(start + (isLong ? 4 : 2)).first(length), hasNull: bytes[start] >= 0x80)
        body(posting)
        start += posting.byteCount
      }
    }
  }

  /// The part of `bytes` with the postings of one tree.
  func section(of tree: Int) -> ArraySlice<UInt8> {
    var (start, length): (Int, Int) = (Int(bytes.last ?? 0), 0)
    forEach { if $0.tree < tree { start += $0.byteCount } else if $0.tree == tree { length += $0.byteCount } }
    return bytes[start..<start + length]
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
  /// The first value of a field; empty if it has none.
  package func bytes(ofField field: Int) -> [UInt8] { values(of: field).first.map { Array(bytes[range($0)]) } ?? [] }

  /// The positions of a field's values.
  fileprivate func values(of field: Int) -> Range<Int> {
    func first(from field: Int) -> Int {
      var (low, high): (Int, Int) = (0, values.count)
      while low < high {
        let middle: Int = (low + high) / 2
        if values[middle].field < field { low = middle + 1 } else { high = middle }
      }
      return low
    }
    return first(from: field)..<first(from: field + 1)
  }
}

extension RawBytes {
  /// The id in a key of a tree.
  func id(inTree tree: Int) -> RawBytes {
    let length: Int = Int(last ?? 0)
    return (tree == IndexRoot.documents ? self : after(count - 1 - length)).first(length)
  }
}
