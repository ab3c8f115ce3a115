/// Converts values of the program's own types to bytes and back. Each node has one (``Node/Configuration/coder``); the
/// default is JSON.
///
/// A coder of your own does not keep unknown fields. It supports ``Default`` and ``Versioned`` only if it calls
/// ``JSONValueCoder``.
public protocol ValueCoder: Sendable {
  /// Returns the bytes to store for `value`. A single `set` calls this method before it takes the node's lock. Inside a
  /// transaction's closure, the method runs under the lock.
  func encode(_ value: some Encodable) throws -> [UInt8]
  /// Returns the value that the stored `bytes` hold. A single `get` calls this method after it has released the node's
  /// lock. Inside a transaction's closure, the method runs under the lock.
  func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value
}

/// The default coder, which stores values as JSON. Keys and sets are sorted, so that equal values are equal bytes.
/// Dates are ISO 8601 in UTC, with a fraction of a second if they have one. Types can change: see <doc:Evolving>.
///
/// A `Date` reads back equal, except that those within 97 days of 1 January 2001 are rounded to nanoseconds. Values
/// nest at most 512 levels deep.
///
/// If an object names a field twice, this coder reads one of the two values, and not always the one that `JSONDecoder`
/// would read.
///
/// An update keeps the stored fields that its type does not know. In an array, they stay with the element that is
/// unchanged, or else has the same `id`. A changed element without an `id` keeps them only if the array keeps its
/// length and the element its position.
public struct JSONValueCoder: ValueCoder {
  /// Creates the coder. It has no settings.
  public init() {}

  /// Returns `value` encoded as JSON.
  public func encode(_ value: some Encodable) throws -> [UInt8] { try RecordJSON.encode(value) }

  /// Decodes a value of `type` from JSON.
  public func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
    try bytes.withUnsafeBytes { try RecordJSON.decode(type, from: $0) }
  }
}

/// A coder that stores texts without quotes, and all other values as JSON. A `Key<String>` then holds the same bytes
/// that `set("k", "Ada")` and other Redis clients write. This coder also reads what ``JSONValueCoder`` has written, so
/// a program can switch to it and keep its data.
public struct PlainValueCoder: ValueCoder {
  private let json = JSONValueCoder()
  private static let quote = UInt8(ascii: "\"")

  /// Creates the coder. It has no settings.
  public init() {}

  /// Returns a text's UTF-8 without quotes, and any other value as JSON. A text that begins with a quotation mark is
  /// encoded as JSON, too.
  public func encode(_ value: some Encodable) throws -> [UInt8] {
    let bytes = try json.encode(value)
    guard bytes.first == Self.quote else { return bytes }
    let text = Array(try json.decode(String.self, from: bytes).utf8)
    return text.first == Self.quote ? bytes : text
  }

  /// Decodes a value of `type` from plain text or from JSON.
  public func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
    guard bytes.first != Self.quote, let text = Bytes(bytes).as(String.self) else {
      return try json.decode(type, from: bytes)
    }
    // The type decides whether the bytes are text or JSON: `12` can be a string or a number.
    let quoted = try json.encode(text)
    if let value = try? json.decode(type, from: quoted) { return value }
    return try json.decode(type, from: bytes)
  }
}

extension ValueCoder where Self == PlainValueCoder {
  /// The coder that stores texts without quotes, and all other values as JSON.
  public static var plain: PlainValueCoder { PlainValueCoder() }
}

extension ValueCoder where Self == JSONValueCoder {
  /// The coder that stores all values as JSON. It is the default.
  public static var json: JSONValueCoder { JSONValueCoder() }
}

extension ValueCoder {
  package func bytes(of value: some Encodable) throws(TernError) -> Bytes {
    // Bytes need no coder.
    if let bytes = value as? Bytes { return bytes }
    do { return Bytes(try encode(value)) } catch { throw TernError(encoding: type(of: value), error) }
  }

  /// For an update. With Tern's coders, the fields of `old` that `Value` does not know survive.
  package func bytes<Value: Codable>(of value: Value, replacing old: Bytes?, at key: Bytes) throws(TernError) -> Bytes {
    let new: Bytes = try bytes(of: value)
    guard let old, Value.self != Bytes.self, Self.self == JSONValueCoder.self || Self.self == PlainValueCoder.self
    else { return new }
    do {
      return Bytes(try old.array.withUnsafeBytes { try UnknownFields.copy(from: $0, into: new.array, of: Value.self) })
    } catch {
      throw TernError(reading: Value.self, at: key, error)
    }
  }

  package func value<Value: Decodable>(_ type: Value.Type, in bytes: Bytes, at key: Bytes) throws(TernError) -> Value {
    if let value = bytes as? Value { return value }
    do { return try decode(type, from: bytes.array) } catch { throw TernError(reading: type, at: key, error) }
  }
}

extension TernError {
  /// For an error of a coder: ``Code/newerVersion`` or ``Code/notConvertible``, with the key and the field.
  package init(reading type: Any.Type, at key: Bytes, _ error: any Error) {
    let code: Code = (error as? TernError)?.code == .newerVersion ? .newerVersion : .notConvertible
    self.init(code, "the value at '\(key)' cannot be read as \(type): \(RecordJSON.explain(error))")
  }

  package init(encoding type: Any.Type, _ error: any Error) {
    self.init(.notEncodable, "\(type): \(RecordJSON.explain(error))")
  }
}
