internal import TernDataTypes
package import TernEngine
package import TernIndex
package import TernQueryLanguage
package import TernVectors

/// Finds the indexed values in a key.
package protocol DocumentReader: Sendable {
  /// Adds the values of one field after the other. Returns false if the key is not a document. Called under the node's
  /// lock.
  func read(_ entry: Entry, _ fields: [IndexField], into values: inout DocumentValues) throws(IndexingFailure) -> Bool
}

/// Why a document is not in an index.
package struct IndexingFailure: Error, Sendable {
  package let reason: String
  package let field: Int?
  /// The document is valid, but too large.
  private(set) var isBeyondLimit: Bool = false

  package init(_ reason: String, field: Int?) { (self.reason, self.field) = (reason, field) }

  init(beyond limit: Int, _ unit: StaticString, field: Int) {
    self.init("The document has more than \(limit) \(unit)", field: field)
    isBeyondLimit = true
  }
}

/// The values of one document, checked and in the form that the index needs. Nothing changes in the index before they
/// are complete. An index keeps one of these, so that a write allocates nothing.
package struct DocumentValues {
  struct Span: BitwiseCopyable {
    var start: Int = 0
    var end: Int = 0
    var isPresent: Bool = false
  }

  /// More would hold the lock for too long.
  static let textBytesMax: Int = 8 << 20
  static let itemsMax: Int = 1 << 20
  static let vectorsMax: Int = 32_768
  /// Stands between two texts of a field.
  static let gap: UInt64 = 0

  /// For each field, its part of `items`, or of `vectors`.
  private(set) var spans: Scratch<Span> = Scratch()
  /// A `ValueKey`; or the start and the length of a term's name in `names`, in 32 bits each.
  private(set) var items: Scratch<UInt64> = Scratch()
  private var names: Scratch<UInt8> = Scratch()
  private(set) var vectors: [Vector] = []
  /// That of the texts that are added next.
  package var language: Language = .english
  private var textBytes: Int = 0
  private var tokenizer: Tokenizer = Tokenizer()
  private var folded: [UInt8] = []
  private let stopWords: StopWords

  init(stopWords: StopWords) { self.stopWords = stopWords }

  func deallocate() {
    spans.deallocate()
    items.deallocate()
    names.deallocate()
  }

  mutating func reset(fields: Int) {
    spans.removeAll()
    spans.extend(by: fields).initialize(repeating: Span(), count: fields)
    items.removeAll()
    names.removeAll()
    if !vectors.isEmpty { vectors = [] }
    textBytes = 0
  }

  /// They take more than half of a limit.
  var areLarge: Bool {
    textBytes > Self.textBytesMax / 2 || items.count > Self.itemsMax / 2 || vectors.count > Self.vectorsMax / 2
  }

  func name(_ item: UInt64) -> RawBytes {
    RawBytes(names[Int(item >> 32)..<Int(item >> 32) &+ Int(item & 0xFFFF_FFFF)])
  }

  /// The field is not missing, even if it has no values.
  package mutating func notePresent(_ field: Int) {
    if !spans.elements[field].isPresent {
      spans.elements[field] = Span(start: items.count, end: items.count, isPresent: true)
    }
  }

  private mutating func endValue(of field: Int) throws(IndexingFailure) {
    spans.elements[field].end = items.count
    guard items.count <= Self.itemsMax else {
      throw IndexingFailure(beyond: Self.itemsMax, "indexed values", field: field)
    }
  }

  /// Text as a field of any type but a vector reads it.
  package mutating func add(text: RawBytes, to number: Int, _ field: IndexField) throws(IndexingFailure) {
    notePresent(number)
    textBytes += text.count
    guard textBytes <= Self.textBytesMax else {
      throw IndexingFailure(beyond: Self.textBytesMax, "bytes of indexed text", field: number)
    }
    switch field.kind {
    case .text:
      if !field.options.contains(.noIndex) {
        addWords(text, to: number, indexesEmpty: field.options.contains(.indexEmpty))
      }
    case .tags(let separator, let isCaseSensitive):
      var start: Int = 0
      while start <= text.count, !field.options.contains(.noIndex) {
        let end: Int = separator.flatMap { text[start...].firstIndex(of: $0) } ?? text.count
        var tag: Slice<RawBytes> = text[start..<end]
        while tag.first.map(Self.isSpace) == true { tag.removeFirst() }
        while tag.last.map(Self.isSpace) == true { tag.removeLast() }
        if !tag.isEmpty || field.options.contains(.indexEmpty) {
          addTag(RawBytes(rebasing: tag), to: number, folds: !isCaseSensitive)
        }
        start = end + 1
      }
    case .number:
      guard let value: Double = ArgumentReader.number(text) else {
        throw IndexingFailure("Invalid numeric value: '\(printable(text))'", field: number)
      }
      items.append(ValueKey.of(value))
    case .geo: items.append(try Self.geoKey(text, field: number))
    case .vector:
      throw IndexingFailure("Invalid JSON type: String type can represent only TEXT, TAG and GEO fields", field: number)
    }
    try endValue(of: number)
  }

  package mutating func add(number value: Double, to field: Int) throws(IndexingFailure) {
    guard !value.isNaN else { throw IndexingFailure("Invalid numeric value: NaN", field: field) }
    notePresent(field)
    items.append(ValueKey.of(value))
    try endValue(of: field)
  }

  package mutating func add(vector: Vector, to field: Int) throws(IndexingFailure) {
    guard vectors.count < Self.vectorsMax else {
      throw IndexingFailure(beyond: Self.vectorsMax, "vectors", field: field)
    }
    let span: Span = spans.elements[field]
    spans.elements[field] = Span(
      start: span.start == span.end ? vectors.count : span.start, end: vectors.count + 1, isPresent: true)
    vectors.append(vector)
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte &- 9 < 5 }

  private mutating func addWords(_ text: RawBytes, to field: Int, indexesEmpty: Bool) {
    let space: UInt16 = TermTable.space(ofWordsIn: language)
    if items.count > spans.elements[field].start { items.append(Self.gap) }
    if text.isEmpty, indexesEmpty { Self.append(text, in: space, &names, &items) }
    tokenizer.forEachWord(in: text) { word, range in
      if !stopWords.contains(word) || Ideographs.adjoin(range, in: text) {
        Self.append(word, in: space, &names, &items)
      }
    }
  }

  private mutating func addTag(_ tag: RawBytes, to field: Int, folds: Bool) {
    let space: UInt16 = TermTable.space(ofTags: field)
    guard folds, tag.contains(where: { $0 &- 65 < 26 || $0 > 127 }) else {
      return Self.append(tag, in: space, &names, &items)
    }
    folded.removeAll(keepingCapacity: folded.count < 1024)
    CaseFolding.append(tag, to: &folded)
    folded.withUnsafeBytes { Self.append($0, in: space, &names, &items) }
  }

  private static func append(
    _ text: RawBytes, in space: UInt16, _ names: inout Scratch<UInt8>, _ items: inout Scratch<UInt64>
  ) {
    items.append(UInt64(truncatingIfNeeded: names.count &<< 32 | (text.count &+ 2)))
    let name: UnsafeMutableRawPointer = UnsafeMutableRawPointer(names.extend(by: text.count &+ 2))
    name.storeBytes(of: space.bigEndian, as: UInt16.self)
    if let bytes: UnsafeRawPointer = text.baseAddress { (name + 2).copyMemory(from: bytes, byteCount: text.count) }
  }

  /// `longitude,latitude`, or with a space between them.
  private static func geoKey(_ text: RawBytes, field: Int) throws(IndexingFailure) -> UInt64 {
    let parts: [Double?] = text.split(maxSplits: 2) { $0 == UInt8(ascii: ",") || $0 == 32 }.map { part in
      ArgumentReader.number(RawBytes(rebasing: part.drop { $0 == 32 }))
    }
    guard parts.count == 2, let longitude: Double = parts[0], let latitude: Double = parts[1] else {
      throw IndexingFailure("Invalid geo string: '\(printable(text))'", field: field)
    }
    guard GeoPoint(longitude: longitude, latitude: latitude).isValid else {
      throw IndexingFailure("Invalid geo coordinates: \(longitude), \(latitude)", field: field)
    }
    return ValueKey.of(longitude: longitude, latitude: latitude)
  }
}
