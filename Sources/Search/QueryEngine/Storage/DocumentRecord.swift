internal import TernEngine
internal import TernIndex

/// What an index has of one document. With it, a write finds the entries to remove, and a query finds the fields,
/// frequencies and positions of words. So the terms need only sets of documents.
///
/// ```
/// record   heap header │ length Float │ count │ key │ a section for each field
/// section  0 for a missing field; or 1 + (count << 1 | is wide), then that many bytes
/// bytes    text and tags: the numbers of the terms, as UInt16 or, if wide, UInt32. 0 stands between two texts
///          numbers and geographic locations: their `ValueKey`s, unless there is just one
/// ```
///
/// Counts are varints. Fields beyond the end are missing.
struct DocumentRecord {
  struct Section {
    let bytes: RawBytes
    let isWide: Bool

    @inline(__always) var termCount: Int { bytes.count &>> (isWide ? 2 : 1) }

    @inline(__always)
    func term(_ i: Int) -> UInt32 {
      isWide
        ? bytes.loadUnaligned(fromByteOffset: 4 &* i, as: UInt32.self)
        : UInt32(bytes.loadUnaligned(fromByteOffset: 2 &* i, as: UInt16.self))
    }

    var values: [UInt64] { (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self) } }
  }

  let block: ValueBlock

  /// The number of words, each times the weight of its field.
  var length: Float { block.load(fromByteOffset: 8, as: Float.self) }

  var key: RawBytes {
    var cursor: UnsafeRawPointer = UnsafeRawPointer(block + 12)
    let count: Int = Self.varint(&cursor)
    return RawBytes(start: cursor, count: count)
  }

  /// Visits the fields that are not missing.
  @inline(__always)
  func forEachSection(_ body: (_ field: Int, Section) -> Void) {
    var cursor: UnsafeRawPointer = UnsafeRawPointer(block + 12)
    let (keyCount, end): (Int, UnsafeRawPointer) = (
      Self.varint(&cursor), UnsafeRawPointer(block + ValueHeap.byteCount(block))
    )
    cursor += keyCount
    var field: Int = 0
    while cursor < end {
      let head: Int = Self.varint(&cursor) &- 1
      if head >= 0 {
        body(field, Section(bytes: RawBytes(start: cursor, count: head &>> 1), isWide: head & 1 == 1))
        cursor += head &>> 1
      }
      field &+= 1
    }
  }

  func section(_ field: Int) -> Section? {
    var found: Section?
    forEachSection { if $0 == field { found = $1 } }
    return found
  }

  @inline(__always)
  private static func varint(_ cursor: inout UnsafeRawPointer) -> Int {
    var (value, shift): (Int, Int) = (0, 0)
    while true {
      let byte: UInt8 = cursor.load(as: UInt8.self)
      cursor += 1
      value |= Int(byte & 127) &<< shift
      if byte < 128 { return value }
      shift &+= 7
    }
  }
}

/// Writes records, and keeps its memory from one to the next.
struct RecordBuilder {
  private var bytes: Scratch<UInt8> = Scratch()

  mutating func begin(key: RawBytes) {
    bytes.removeAll()
    _ = bytes.extend(by: 4)
    append(varint: key.count)
    UnsafeMutableRawBufferPointer(start: bytes.extend(by: key.count), count: key.count).copyMemory(from: key)
  }

  mutating func appendMissing() { bytes.append(0) }

  mutating func append(terms: UnsafeMutableBufferPointer<UInt64>) {
    let isWide: Bool = terms.reduce(0, |) > UInt16.max
    let cursor: UnsafeMutableRawPointer = section(bytes: terms.count &* (isWide ? 4 : 2), isWide: isWide)
    for i in terms.indices {
      if isWide {
        cursor.storeBytes(of: UInt32(truncatingIfNeeded: terms[i]), toByteOffset: 4 &* i, as: UInt32.self)
      } else {
        cursor.storeBytes(of: UInt16(truncatingIfNeeded: terms[i]), toByteOffset: 2 &* i, as: UInt16.self)
      }
    }
  }

  mutating func append(values: UnsafeMutableBufferPointer<UInt64>) {
    let count: Int = values.count == 1 ? 0 : values.count * 8
    UnsafeMutableRawBufferPointer(start: section(bytes: count, isWide: false), count: count).copyMemory(
      from: RawBytes(values).first(count))
  }

  /// Returns `old` if it is equal, and discards it otherwise.
  mutating func finish(length: Float, replacing old: DocumentRecord?, _ heap: ValueHeap) -> DocumentRecord {
    while bytes.count & 7 != 0 { bytes.append(0) }
    let content: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(bytes.elements)
    content.storeBytes(of: length, as: Float.self)
    if let old {
      if RawBytes(start: old.block + 8, count: ValueHeap.byteCount(old.block) - 8).compare(RawBytes(content)) == 0 {
        return old
      }
      heap.discard(old.block)
    }
    let block: ValueBlock = heap.allocateUninitialized(content.count)
    UnsafeMutableRawBufferPointer(start: block + 8, count: content.count).copyMemory(from: RawBytes(content))
    return DocumentRecord(block: block)
  }

  func deallocate() { bytes.deallocate() }

  private mutating func section(bytes count: Int, isWide: Bool) -> UnsafeMutableRawPointer {
    append(varint: 1 + (count << 1 | (isWide ? 1 : 0)))
    return UnsafeMutableRawPointer(bytes.extend(by: count))
  }

  private mutating func append(varint: Int) {
    var rest: Int = varint
    while rest > 127 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 128)
      rest &>>= 7
    }
    bytes.append(UInt8(truncatingIfNeeded: rest))
  }
}
