internal import TernEngine

/// A JSON text with its tokens. Values are addressed by the index of their token; the root is 0.
///
/// It owns a copy of the text, since a type may keep its `Decoder` after `init(from:)` has returned. The copy also has
/// the padding that spares the scanner its bounds checks.
final class JSONDocument: PooledCoder {
  static let pool: CoderPool<JSONDocument> = CoderPool()
  /// These bound the memory of an idle document.
  private static var idleBytesMax: Int { 8192 }
  private static var idleTokensMax: Int { 512 }
  /// So few levels fit on any thread's stack. Threads would otherwise compete for the spare one.
  private static var shallowDepthMax: Int { 8 }

  let dates: JSONDate.Format
  let notesKnownFields: Bool
  // No access to these lasts while the program's code runs.
  @exclusivity(unchecked) private var textMemory: ScratchMemory<UInt8> = ScratchMemory(capacity: 512)
  @exclusivity(unchecked) private var tokenMemory: ScratchMemory<JSONToken> = ScratchMemory(capacity: 32)
  @exclusivity(unchecked) private var summary: JSONScanner.Summary = JSONScanner.Summary()
  /// Kept here, since a type may catch the error, and would then be written back without the part that it could not
  /// read.
  @exclusivity(unchecked) var newerVersion: TernError?
  @exclusivity(unchecked) var containers: ContainerCache = ContainerCache()
  /// The thread that has it from the pool, and may use `containers`; 0 for none.
  @exclusivity(unchecked) private(set) var borrower: UInt = 0

  var bytes: UnsafePointer<UInt8> { UnsafePointer(textMemory.start) }
  var tokens: UnsafeMutablePointer<JSONToken> { tokenMemory.start }
  /// The index of a null that is not part of the text, and thus the number of tokens that are.
  var absent: Int { Int(tokens[0].next) }
  var mayHaveVersions: Bool { summary.mayHaveVersions }
  var hasComplexKeys: Bool { summary.hasComplexKeys }

  init() {
    dates = .iso8601
    notesKnownFields = false
  }

  /// Creates a document outside of the pool.
  init(_ text: UnsafeRawBufferPointer, dates: JSONDate.Format = .iso8601, notesKnownFields: Bool = false) throws {
    self.dates = dates
    self.notesKnownFields = notesKnownFields
    try load(text)
  }

  /// Calls `body` with a document from the pool.
  @inline(__always)
  static func withPooled<Value>(
    _ text: UnsafeRawBufferPointer, _ body: (JSONDocument, _ mayBeNested: Bool) throws -> Value
  ) throws -> Value {
    let loan: CoderPool<JSONDocument>.Loan = pool.lend()
    defer { loan.end() }
    return try loan.withCoder { document in
      try document.load(text)
      document.borrower = loan.thread
      defer {
        document.borrower = 0
        document.containers.endCall()
      }
      return try body(document, loan.mayBeNested)
    }
  }

  /// Replaces the text. The document has no valid tokens until this succeeds.
  @inline(__always)
  func load(_ text: UnsafeRawBufferPointer) throws {
    guard text.count < Int32.max - 2 else {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "it exceeds 2 GB"))
    }
    textMemory.reserve(text.count + JSONScanner.padding, keeping: 0)
    if let source = text.baseAddress {
      UnsafeMutableRawPointer(textMemory.start).copyMemory(from: source, byteCount: text.count)
    }
    (textMemory.start + text.count).initialize(repeating: 0, count: JSONScanner.padding)
    summary = try JSONScanner.scan(bytes, length: text.count, into: &tokenMemory)
  }

  func reset() {
    if _slowPath(newerVersion != nil) { newerVersion = nil }
    textMemory.shrink(to: Self.idleBytesMax)
    tokenMemory.shrink(to: Self.idleTokensMax)
  }

  /// - Parameter mayBeNested: whether an `init(from:)` may have begun this call. The levels of nested calls add up.
  @inline(__always)
  func root<Value: Decodable>(_ type: Value.Type, mayBeNested: Bool = true) throws -> Value {
    let isShallow: Bool = !mayBeNested && summary.depth <= Self.shallowDepthMax
    guard isShallow, !mayHaveVersions else { return try checkedRoot(type, isShallow: isShallow) }
    return try value(type, at: 0)
  }

  @inline(never)
  private func checkedRoot<Value: Decodable>(_ type: Value.Type, isShallow: Bool) throws -> Value {
    func read() throws -> Value { try isShallow ? value(type, at: 0) : DeepStack.run { try value(type, at: 0) } }
    return try mayHaveVersions ? refusingNewerVersions(read) : read()
  }

  @inline(never)
  private func refusingNewerVersions<Value>(_ read: () throws -> Value) throws -> Value {
    let result: Result<Value, any Error> = Result(catching: read)
    if let newerVersion { throw newerVersion }
    return try result.get()
  }

  /// - Parameter inset: 1 leaves out the quotes of a string.
  @inline(__always)
  func text(at index: Int, inset: Int = 0) -> UnsafeBufferPointer<UInt8> {
    let start: Int = Int(tokens[index].start) &+ inset
    return UnsafeBufferPointer(start: bytes + start, count: Int(tokens[index].end) &- inset &- start)
  }

  /// The values of an array or an object. The key of a value is the token before it.
  func children(of container: Int) -> some Sequence<Int> {
    let step: Int = tokens[container].kind == .object ? 1 : 0
    return sequence(state: container + 1) { (next: inout Int) -> Int? in
      guard next < self.tokens[container].next else { return nil }
      let child: Int = next + step
      next = Int(self.tokens[child].next)
      return child
    }
  }

  /// The value of a member of an object.
  @inline(never)
  func member(_ name: String, of object: Int) -> Int? {
    var copy: String = name
    return copy.withUTF8 { wanted in
      member(of: object) { key in
        // Strings can be equal although their bytes differ.
        if tokens[key].isComplex { return self.name(of: key + 1) == name }
        return tokens[key].count == wanted.count && JSONText.isEqual(bytes + Int(tokens[key].start) + 1, wanted)
      }
    }
  }

  /// The same for a document without complex keys.
  @inline(__always)
  func member(_ name: UnsafeMutablePointer<KeyNames.Name>, of object: Int) -> Int? {
    guard name.pointee.bytes.count <= 8 else { return member(long: name.pointee, of: object) }
    return member(of: object) { [tokens] in name.pointee.begins(like: tokens[$0]) }
  }

  @inline(never)
  private func member(long name: KeyNames.Name, of object: Int) -> Int? {
    member(of: object) { [tokens, bytes] in
      name.begins(like: tokens[$0]) && JSONText.isEqual(bytes + Int(tokens[$0].start) + 1, name.bytes)
    }
  }

  /// Searches the keys from the cursor to the end, and then from the beginning. Marks the one that matches as known.
  @inline(__always)
  private func member(of object: Int, whereKey matches: (Int) -> Bool) -> Int? {
    let tokens: UnsafeMutablePointer<JSONToken> = tokens
    @inline(__always)
    func search(from start: Int, to end: Int) -> Int? {
      var key: Int = start
      while key != end {
        if matches(key) { return key }
        key = Int(tokens[key &+ 1].next)
      }
      return nil
    }
    let cursor: Int = Int(tokens[object].cursor)
    guard let key = search(from: cursor, to: Int(tokens[object].next)) ?? search(from: object &+ 1, to: cursor) else {
      return nil
    }
    tokens[object].cursor = tokens[key &+ 1].next
    tokens[key].isKnown = true
    return key &+ 1
  }

  /// The key of a member's value.
  func name(of value: Int) -> String {
    let text: UnsafeBufferPointer<UInt8> = text(at: value - 1, inset: 1)
    return (tokens[value - 1].isComplex ? JSONText.unescaped(text) : nil) ?? String(decoding: text, as: UTF8.self)
  }

  func path(to index: Int) -> [any CodingKey] {
    var path: [any CodingKey] = []
    var child: Int = index
    while tokens[child].parent >= 0 {
      let parent: Int = Int(tokens[child].parent)
      path.append(
        tokens[parent].kind == .object
          ? JSONKey(stringValue: name(of: child)) : JSONKey(intValue: Int(tokens[child].position)))
      child = parent
    }
    return path.reversed()
  }

  @inline(never)
  func corrupted(at index: Int, _ problem: String) -> DecodingError {
    .dataCorrupted(.init(codingPath: path(to: index), debugDescription: problem))
  }

  @inline(never)
  func mismatch(_ type: Any.Type, at index: Int, expected: String? = nil) -> DecodingError {
    let found: String =
      switch tokens[index].kind {
      case .null: "null"
      case .true, .false: "a Boolean"
      case .integer, .real: "a number"
      case .string: "a string"
      case .array: "an array"
      case .object: "an object"
      }
    let context = DecodingError.Context(
      codingPath: path(to: index), debugDescription: "expected \(expected ?? "\(type)"), found \(found)")
    return tokens[index].kind == .null ? .valueNotFound(type, context) : .typeMismatch(type, context)
  }
}
