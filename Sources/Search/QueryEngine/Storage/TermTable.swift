internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// The words and tags of an index, each with a number and its documents. A term exists as long as a document has it.
///
/// A term's name begins with two bytes for its space: that of the words of one language, or that of one tag field.
/// Stems are not terms: `order` lists the words of each stem, so a word is stemmed when it first appears, and not for
/// each document.
///
/// ```
/// key in `order`   name, or a language's space of stems and the stem of a word (at most `orderedBytesMax`) │
///                  0 │ number UInt32
/// ```
struct TermTable {
  struct Term {
    /// Heap header │ count UInt32 │ bytes
    fileprivate var block: ValueBlock?
    fileprivate(set) var documents: SlotSet

    var name: RawBytes {
      RawBytes(start: block.map { $0 + 12 }, count: Int(block?.load(fromByteOffset: 8, as: UInt32.self) ?? 0))
    }

    func discard(_ heap: ValueHeap) -> Int {
      guard let block else { return 0 }
      heap.discard(block)
      return 1 + documents.discard(heap)
    }
  }

  /// The first spaces of words and of stems. Each language has one of both.
  private static let words: UInt16 = 0xFE00
  private static let stems: UInt16 = 0xFF00
  private static let orderedBytesMax: Int = 200

  static func space(ofWordsIn language: Language) -> UInt16 { words + UInt16(language.number) }
  static func space(ofTags field: Int) -> UInt16 { UInt16(truncatingIfNeeded: field + 1) }
  static func name(_ text: some Sequence<UInt8>, in space: UInt16) -> [UInt8] {
    [UInt8(space >> 8), UInt8(space & 255)] + text
  }

  private(set) var numbers: SlotTable
  private(set) var terms: PagedArray<Term>
  private(set) var order: ByteTree
  /// The pairs of a term and a document.
  private(set) var postingCount: Int

  @inline(__always) subscript(number: UInt32) -> Term? { terms.address(Int(number))?.pointee }

  @inline(__always)
  func number(of name: RawBytes, hash: UInt32) -> UInt32? {
    numbers.find(hash) { self[$0]?.name.isEqual(to: name) == true }
  }

  /// The number of words and stems.
  var wordCount: Int { order.count - rank(Self.words) }
  func hasWords(in language: Language) -> Bool {
    rank(Self.space(ofWordsIn: language) + 1) > rank(Self.space(ofWordsIn: language))
  }
  private func rank(_ space: UInt16) -> Int { Self.name([], in: space).withUnsafeBytes(order.rank) }

  /// Visits the terms whose text begins with `prefix`, and perhaps others if it is very long, until `body` returns
  /// false.
  func forEach(beginningWith prefix: [UInt8], in space: UInt16, _ body: (_ number: UInt32, _ text: RawBytes) -> Bool) {
    walk(Array(Self.name(prefix, in: space).prefix(Self.orderedBytesMax))) { number, key in
      body(number, (key.count < Self.orderedBytesMax ? key : self[number]?.name ?? key).after(2))
    }
  }

  /// The words with this stem, other than the stem itself.
  func words(ofStem stem: [UInt8], in language: Language) -> [UInt32] {
    var words: [UInt32] = []
    walk(Self.name(stem + [0], in: Self.stems + UInt16(language.number))) { number, key in
      if key.count == stem.count + 2 { words.append(number) }
      return true
    }
    return words
  }

  private func walk(_ prefix: [UInt8], _ body: (UInt32, RawBytes) -> Bool) {
    var upper: [UInt8] = prefix
    while upper.last == 255 { upper.removeLast() }
    guard let last: UInt8 = upper.popLast() else { return }
    upper.append(last + 1)
    _ = prefix.withUnsafeBytes { lower in
      upper.withUnsafeBytes { upper in
        order.walk(from: lower, to: upper) { key in
          body(
            UInt32(bigEndian: key.loadUnaligned(fromByteOffset: key.count - 4, as: UInt32.self)),
            key.first(key.count - 5))
        }
      }
    }
  }

  // MARK: changing

  /// The caller adds a document to the new term.
  mutating func add(_ name: RawBytes, hash: UInt32, _ heap: ValueHeap) -> UInt32 {
    let number: UInt32 = numbers.add(hash, heap)
    let block: ValueBlock = heap.allocate(4 + name.count)
    block.storeBytes(of: UInt32(truncatingIfNeeded: name.count), toByteOffset: 8, as: UInt32.self)
    UnsafeMutableRawBufferPointer(start: block + 12, count: name.count).copyMemory(from: name)
    terms.editable(Int(number), heap).pointee.block = block
    Self.forEachKey(of: name, number) { order.insert($0, heap) }
    return number
  }

  mutating func insert(_ slot: UInt32, into number: UInt32, _ heap: ValueHeap) {
    terms.editable(Int(number), heap).pointee.documents.insert(slot, heap)
    postingCount &+= 1
  }

  /// Does nothing if the term lacks the document.
  mutating func remove(_ slot: UInt32, from number: UInt32, _ heap: ValueHeap) {
    guard self[number]?.documents.contains(slot) == true else { return }
    let term: UnsafeMutablePointer<Term> = terms.editable(Int(number), heap)
    term.pointee.documents.remove(slot, heap)
    postingCount -= 1
    guard term.pointee.documents.isEmpty else { return }
    Self.forEachKey(of: term.pointee.name, number) { order.remove($0, heap) }
    _ = term.pointee.discard(heap)
    term.pointee.block = nil
    numbers.remove(number, heap)
  }

  private static func forEachKey(of name: RawBytes, _ number: UInt32, _ body: (RawBytes) -> Void) {
    func emit(_ name: RawBytes) {
      withUnsafeTemporaryAllocation(byteCount: orderedBytesMax + 5, alignment: 1) { key in
        let count: Int = min(name.count, orderedBytesMax)
        key.copyMemory(from: name.first(count))
        key[count] = 0
        key.storeBytes(of: number.bigEndian, toByteOffset: count + 1, as: UInt32.self)
        body(RawBytes(key).first(count + 5))
      }
    }
    emit(name)
    guard name[0] == words >> 8 else { return }
    let stem: [UInt8] = Language.all[Int(name[1])].stem(name.after(2))
    if !stem.elementsEqual(name.after(2)) { Self.name(stem, in: stems + UInt16(name[1])).withUnsafeBytes(emit) }
  }
}

extension RawBytes {
  /// For short names, where a call of `memcmp` would take longer.
  @inline(__always)
  func isEqual(to other: RawBytes) -> Bool {
    guard count == other.count else { return false }
    guard count >= 4, count <= 16, let own: UnsafeRawPointer = baseAddress,
      let theirs: UnsafeRawPointer = other.baseAddress
    else {
      return compare(other) == 0
    }
    func differ(at offset: Int) -> UInt32 {
      own.loadUnaligned(fromByteOffset: offset, as: UInt32.self)
        ^ theirs.loadUnaligned(fromByteOffset: offset, as: UInt32.self)
    }
    let middle: Int = (count &>> 3) &<< 2
    return differ(at: 0) | differ(at: middle) | differ(at: count &- 4 &- middle) | differ(at: count &- 4) == 0
  }
}
