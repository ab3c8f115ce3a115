internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage
internal import TernVectors

/// Makes an index agree with the values of a document. It changes only the entries that differ from the document's
/// record, so a vector stays in its graph when another field changes.
struct IndexWriter {
  var values: DocumentValues
  /// All keys of the index have this many leading bytes in common.
  private let prefixLength: Int
  private var record: RecordBuilder = RecordBuilder()
  /// The terms of the document with their frequencies: a table with open addressing, whose size is a power of two.
  private var counts: Scratch<TermCount> = Scratch()

  private struct TermCount {
    var term: UInt32 = 0
    var frequency: Float = 0
  }

  init(stopWords: StopWords, prefixes: [[UInt8]]) {
    values = DocumentValues(stopWords: stopWords)
    prefixLength = prefixes.map { zip($0, prefixes[0]).prefix { $0 == $1 }.count }.min() ?? 0
  }

  func deallocate() {
    values.deallocate()
    record.deallocate()
    counts.deallocate()
  }

  /// Makes `values` those of the slot. Returns an estimate of the time that it took, in nanoseconds.
  ///
  /// - Parameters:
  ///   - root: editable
  ///   - key: nil frees the slot; `values` must be empty then
  mutating func write(
    _ key: RawBytes?, at slot: UInt32, _ fields: [IndexField], _ root: SearchRoot, _ hash: ByteHash, _ heap: ValueHeap
  )
    -> Int
  {
    let (header, old): (UnsafeMutablePointer<SearchRoot.Header>, DocumentRecord?) = (root.header, root.record(slot))
    var (length, frequencyMax, nanoseconds): (Float, Float, Int) = (0, 0, 1000 + 200 * values.items.count)
    let size: Int = 1 &<< (64 &- (2 * values.items.count).leadingZeroBitCount)
    counts.removeAll()
    counts.extend(by: size).initialize(repeating: TermCount(), count: size)
    record.begin(key: key ?? RawBytes(start: nil, count: 0))
    for number in fields.indices {
      let (span, kind): (DocumentValues.Span, IndexField.Kind) = (values.spans.elements[number], fields[number].kind)
      var items: UnsafeMutableBufferPointer<UInt64> = values.items[0..<0]
      switch kind {
      case .text, .tags:
        items = values.items[span.start..<span.end]
        var weight: Float = 0
        if case .text(let factor) = kind { weight = Float(factor) }
        for i in items.indices where items[i] != DocumentValues.gap {
          let name: RawBytes = values.name(items[i])
          let code: UInt32 = hash.short(name)
          let term: UInt32 =
            header.pointee.terms.number(of: name, hash: code) ?? header.pointee.terms.add(name, hash: code, heap)
          let count: UnsafeMutablePointer<TermCount> = countEntry(of: term)
          if count.pointee.term == 0, old == nil || header.pointee.terms[term]?.documents.contains(slot) != true {
            header.pointee.terms.insert(slot, into: term, heap)
          }
          count.pointee = TermCount(term: term, frequency: count.pointee.frequency + weight)
          (items[i], length, frequencyMax) = (UInt64(term), length + weight, max(frequencyMax, count.pointee.frequency))
        }
        if span.isPresent { record.append(terms: items) }
      case .number, .geo:
        items = values.items[span.start..<span.end]
        root.fields[number].column.set(items, of: slot, old: { old?.section(number)?.values ?? [] }, heap)
        if span.isPresent { record.append(values: items) }
      case .vector(let layout):
        root.fields[number].vectors.set(
          span.start == span.end ? [] : Array(values.vectors[span.start..<span.end]), of: slot, layout, heap)
        nanoseconds += (span.end - span.start) * 1000
        if span.isPresent { record.append(values: items) }
      }
      if !span.isPresent { record.appendMissing() }
    }
    if let old {
      removeLostTerms(of: old, at: slot, fields, header, heap)
      header.pointee.totalLength.subtract(old.length)
      header.pointee.recordBytes -= ValueHeap.byteCount(old.block)
    }
    let document: UnsafeMutablePointer<SearchRoot.Document> = header.pointee.documents.editable(Int(slot), heap)
    guard let key else {
      if let old { heap.discard(old.block) }
      document.pointee.block = nil
      header.pointee.slots.remove(slot, heap)
      return nanoseconds
    }
    let block: ValueBlock = record.finish(length: length, replacing: old, heap).block
    header.pointee.sequence &+= 1
    header.pointee.totalLength.add(length)
    header.pointee.recordBytes += ValueHeap.byteCount(block)
    let keyHead: UInt32 = UInt32(truncatingIfNeeded: KeyOrder.head(of: key, after: prefixLength) &>> 32)
    document.pointee = SearchRoot.Document(block: block, keyHead: keyHead, frequencyMax: frequencyMax)
    return nanoseconds
  }

  private func removeLostTerms(
    of old: DocumentRecord, at slot: UInt32, _ fields: [IndexField], _ header: UnsafeMutablePointer<SearchRoot.Header>,
    _ heap: ValueHeap
  ) {
    old.forEachSection { field, section in
      switch fields[field].kind {
      case .text, .tags:
        for i in 0..<section.termCount where section.term(i) != 0 && countEntry(of: section.term(i)).pointee.term == 0 {
          header.pointee.terms.remove(slot, from: section.term(i), heap)
        }
      case .number, .geo, .vector: break
      }
    }
  }

  /// The entry of a term, or the empty one that it would get.
  @inline(__always)
  private func countEntry(of term: UInt32) -> UnsafeMutablePointer<TermCount> {
    var i: Int = Int(truncatingIfNeeded: (UInt64(term) &* 0x9E37_79B9_7F4A_7C15) &>> 40)
    while true {
      let place: UnsafeMutablePointer<TermCount> = counts.address(i & (counts.count &- 1))
      if place.pointee.term == 0 || place.pointee.term == term { return place }
      i &+= 1
    }
  }
}
