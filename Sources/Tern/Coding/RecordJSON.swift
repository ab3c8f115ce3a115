internal import TernEngine

/// `Codable` directly on JSON bytes: the format of records and of ``JSONValueCoder``.
///
/// It reads and writes what Foundation's coders do with sorted keys and ISO 8601 dates. It is several times as fast,
/// and it knows ``Default`` and ``Versioned``. `JSONScanner` makes a `JSONDocument` of the bytes, from which
/// `JSONReader` decodes. `JSONWriter` encodes into a `JSONTree`, which renders the bytes. `CoderPool` keeps their
/// memory from one call to the next.
package enum RecordJSON {
  /// As in Foundation. It bounds the recursion of `init(from:)`.
  static let depthMax: Int = 512

  /// Equal values give equal bytes: keys are sorted, and so are sets.
  ///
  /// - Throws: `EncodingError`, or an error of the value.
  package static func encode<Value: Encodable>(_ value: Value) throws -> [UInt8] { try encode(value, dates: .iso8601) }

  /// For an update: fields of `old` that `Value` does not know survive, also in nested objects. A field that it knows
  /// and has set to nil goes away. If `old` is not a `Value`, nothing of it survives.
  ///
  /// - Throws: as `encode(_:)`; ``TernError/Code/newerVersion`` if `old` must not be overwritten.
  package static func encode<Value: Codable>(_ value: Value, replacing old: UnsafeRawBufferPointer) throws -> [UInt8] {
    try UnknownFields.copy(from: old, into: encode(value), of: Value.self)
  }

  /// Accepts any bytes. Within one process, the same bytes always give the same result.
  ///
  /// - Throws: `DecodingError`, ``TernError/Code/newerVersion``, or an error of the type. `TernError(reading:at:_:)`
  ///   words them for users.
  package static func decode<Value: Decodable>(_ type: Value.Type, from bytes: UnsafeRawBufferPointer) throws -> Value {
    @inline(__always)
    func read(_ document: JSONDocument, mayBeNested: Bool) throws -> Value {
      try document.root(type, mayBeNested: mayBeNested)
    }
    return try JSONDocument.withPooled(bytes, read)
  }

  /// The same before an update, which needs `encode(_:replacing:)` only if the bytes may have fields that `Value` does
  /// not know.
  static func decode<Value: Decodable>(
    _ type: Value.Type, from bytes: UnsafeRawBufferPointer, hasUnknownFields: inout Bool
  ) throws -> Value {
    try JSONDocument.withPooled(bytes) { document, mayBeNested in
      let value: Value = try document.root(type, mayBeNested: mayBeNested)
      hasUnknownFields = document.hasUnknownFields(in: 0)
      return value
    }
  }

  static func encode<Value: Encodable>(
    _ value: Value, dates: JSONDate.Format = .iso8601, reversal: Reversal = .ifLossless
  ) throws
    -> [UInt8]
  {
    let loan: CoderPool<JSONTree>.Loan = JSONTree.pool.lend()
    defer { loan.end() }
    return try loan.withCoder { tree in
      tree.dates = dates
      tree.reversal = reversal
      return try DeepStack.run {
        try tree.set(0, to: value)
        return try tree.rendered()
      }
    }
  }

  /// An error of any coder as one sentence, with the path of the field: `lines[2].price: expected Int, found a string`.
  package static func explain(_ error: any Error) -> String {
    func text(_ path: [any CodingKey], _ problem: String) -> String {
      path.isEmpty ? problem : "\(JSONKey.text(of: path)): \(problem)"
    }
    switch error {
    case DecodingError.keyNotFound(let key, let context):
      return text(context.codingPath + [key], context.debugDescription)
    case DecodingError.typeMismatch(_, let context), DecodingError.valueNotFound(_, let context),
      DecodingError.dataCorrupted(let context):
      return text(context.codingPath, context.debugDescription)
    case EncodingError.invalidValue(_, let context): return text(context.codingPath, context.debugDescription)
    default: return "\(error)"
    }
  }
}

/// A step of a coding path. Paths are derived from the JSON when an error needs one, so coding does not maintain them.
struct JSONKey: CodingKey {
  let stringValue: String
  let intValue: Int?

  static let superclass: JSONKey = JSONKey(stringValue: "super")

  init(stringValue: String) { (self.stringValue, intValue) = (stringValue, nil) }
  init(intValue: Int) { (stringValue, self.intValue) = ("Index \(intValue)", intValue) }

  static func text(of path: [any CodingKey]) -> String {
    path.reduce(into: "") { text, key in
      if let index = key.intValue {
        text += "[\(index)]"
      } else {
        text += (text.isEmpty ? "" : ".") + key.stringValue.prefix(100)
      }
    }
  }
}
