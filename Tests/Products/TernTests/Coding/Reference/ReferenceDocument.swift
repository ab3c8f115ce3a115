@testable import Tern

/// The decoder without pool or shortcuts, with which `PooledDecoderTests` compares the real one.
///
/// Values are addressed by the index of their token; the root is 0.
///
/// It owns a copy of the text, since a type may keep its `Decoder` after `init(from:)` has returned.
final class ReferenceDocument {
  let bytes: UnsafePointer<UInt8>
  let tokens: UnsafeMutablePointer<ReferenceToken>
  /// The index of a null that is not part of the text, and thus the number of tokens that are.
  let absent: Int
  let dates: JSONDate.Format
  let mayHaveVersions: Bool
  private let memory: UnsafeMutableRawPointer
  /// Kept here, since a type may catch the error, and would then be written back without the part that it could not
  /// read.
  var newerVersion: TernError?

  init(_ text: UnsafeRawBufferPointer, dates: JSONDate.Format = .iso8601) throws {
    guard text.count < Int32.max - 2 else {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "it exceeds 2 GB"))
    }
    // For a small record, this stays below 1 KB, which allocators serve from a thread's cache.
    let capacity: Int = min(max(22, text.count / 16), 1024)
    let tokenBytes: Int = capacity * MemoryLayout<ReferenceToken>.stride
    let memory: UnsafeMutableRawPointer = .allocate(
      byteCount: tokenBytes + text.count + ReferenceScanner.padding, alignment: 8)
    if let source = text.baseAddress { (memory + tokenBytes).copyMemory(from: source, byteCount: text.count) }
    (memory + tokenBytes + text.count).initializeMemory(as: UInt8.self, repeating: 0, count: ReferenceScanner.padding)
    let bytes: UnsafePointer<UInt8> = UnsafePointer((memory + tokenBytes).assumingMemoryBound(to: UInt8.self))
    var scanner = ReferenceScanner(
      bytes, length: text.count, tokens: memory.bindMemory(to: ReferenceToken.self, capacity: capacity),
      capacity: capacity)
    do { try scanner.scan() } catch {
      if scanner.hasGrown { scanner.tokens.deallocate() }
      memory.deallocate()
      throw error
    }
    self.memory = memory
    self.bytes = bytes
    self.dates = dates
    tokens = scanner.tokens
    absent = scanner.count - 1
    mayHaveVersions = scanner.mayHaveVersions
  }

  deinit {
    if UnsafeMutableRawPointer(tokens) != memory { tokens.deallocate() }
    memory.deallocate()
  }

  func root<Value: Decodable>(_ type: Value.Type) throws -> Value {
    guard mayHaveVersions else { return try value(type, at: 0) }
    let result: Result<Value, any Error> = Result { try value(type, at: 0) }
    if let newerVersion { throw newerVersion }
    return try result.get()
  }

  /// - Parameter inset: 1 leaves out the quotes of a string.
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
  func member(_ name: String, of object: Int) -> Int? {
    var copy: String = name
    return copy.withUTF8 { wanted in
      let end: Int32 = tokens[object].next
      var key: Int = Int(tokens[object].cursor)
      var left: Int32 = tokens[object].count
      // Here and below, `for` would take most of the time in a debug build.
      while left > 0 {
        left &-= 1
        let following: Int32 = tokens[key &+ 1].next
        let next: Int = following == end ? object &+ 1 : Int(following)
        if tokens[key].isComplex ? isComplexKey(key, name) : Self.isEqual(text(at: key, inset: 1), wanted) {
          tokens[object].cursor = Int32(truncatingIfNeeded: next)
          tokens[key].isKnown = true
          return key &+ 1
        }
        key = next
      }
      return nil
    }
  }

  private func isComplexKey(_ key: Int, _ name: String) -> Bool { self.name(of: key + 1) == name }

  private static func isEqual(_ first: UnsafeBufferPointer<UInt8>, _ second: UnsafeBufferPointer<UInt8>) -> Bool {
    guard first.count == second.count else { return false }
    var index: Int = 0
    while index < first.count, first[index] == second[index] { index &+= 1 }
    return index == first.count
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

  func corrupted(at index: Int, _ problem: String) -> DecodingError {
    .dataCorrupted(.init(codingPath: path(to: index), debugDescription: problem))
  }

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

extension ReferenceDocument {
  func version(at index: Int) throws -> Int {
    guard mayHaveVersions, tokens[index].kind == .object, let member = member(VersionField.key, of: index) else {
      return 1
    }
    return try value(Int.self, at: member)
  }

  /// Keeps a type that has never had a version from reading an object that has one.
  func checkVersion(at index: Int, for owner: Any.Type) throws {
    // The keys of a dictionary are data.
    guard CodingKind(of: owner) != .dictionary, !tokens[index].isVersionChecked else { return }
    let stored: Int = try version(at: index)
    if stored > 1 { throw refuse(stored, at: index, known: 1) }
  }

  func versioned<Value: Decodable>(_ type: Value.Type, at index: Int) throws -> Value {
    let stored: Int = try version(at: index)
    guard let type = type as? any Versioned.Type, let value = try migrated(type, from: stored, at: index) as? Value
    else {
      throw mismatch(type, at: index)
    }
    return value
  }

  private func migrated<Value: Versioned>(_ type: Value.Type, from stored: Int, at index: Int) throws -> Value {
    guard stored <= Value.version else { throw refuse(stored, at: index, known: Value.version) }
    tokens[index].isVersionChecked = true
    if stored == Value.version { return try Value(from: ReferenceReader(document: self, index: index, owner: type)) }
    if let previous = Value.Previous.self as? any Versioned.Type {
      guard previous.version < Value.version else {
        throw corrupted(at: index, "\(type) must have a higher version than \(previous)")
      }
    } else if stored != Value.version - 1 {
      throw corrupted(
        at: index, "it has version \(stored), and the migrations of \(type) begin at version \(Value.version - 1)")
    }
    return try Value(migrating: value(Value.Previous.self, at: index))
  }

  private func refuse(_ stored: Int, at index: Int, known: Int) -> TernError {
    let subject: String = index == 0 ? "it" : JSONKey.text(of: path(to: index))
    let error = TernError(
      .newerVersion, "\(subject) has version \(stored), and this program knows only version \(known) and older")
    newerVersion = error
    return error
  }

  func hasUnknownFields(in value: Int) -> Bool {
    for object in value..<Int(tokens[value].next) where tokens[object].kind == .object {
      if children(of: object).contains(where: { !tokens[$0 - 1].isKnown }) { return true }
    }
    return false
  }
}
