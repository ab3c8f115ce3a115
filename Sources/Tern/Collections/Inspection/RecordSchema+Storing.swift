internal import TernEngine
internal import TernIndex

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// The method of ``Writer`` that stores a client's record.
enum StoreMode { case insert, insertIfAbsent, upsert }

/// Writes a client's JSON by decoding it, and passing the record to the methods that the program uses.
extension RecordSchema {
  /// Reads the JSON as a stored value, so it has version 1 unless it names another. A missing integer id or UUID is generated.
  ///
  /// - Returns: the record's key; nil if `insertIfAbsent` has found its id taken
  func store(_ json: [UInt8], as mode: StoreMode, in db: borrowing Writer) throws -> Bytes? {
    let record: Value
    do { record = try Self.record(in: json) } catch {
      return try locate(key(insert(withoutID: json, in: db, otherwise: error).id), in: db.reader).name
    }
    switch mode {
    case .insert: try db.insert(record)
    case .insertIfAbsent: guard try db.insertIfAbsent(record) else { return nil }
    case .upsert: try db.upsert(record)
    }
    return try locate(key(record.id), in: db.reader).name
  }

  static func record(in json: [UInt8]) throws(TernError) -> Value {
    guard json.count <= DocumentLayout.documentBytesMax else {
      throw TernError(.notConvertible, "the record is longer than \(DocumentLayout.documentBytesMax) bytes")
    }
    do { return try json.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) } } catch {
      throw TernError(DocumentError("", cause: error).code, "the record cannot be read as \(Value.self): \(RecordJSON.explain(error))")
    }
  }

  /// The key of the id in the JSON; nil unless ids can be generated.
  var generatedColumn: String? { self is any NumberedSchema || layout.ids == .uuid ? columns.first { $0.property == "id" }?.name : nil }

  private func insert(withoutID json: [UInt8], in db: borrowing Writer, otherwise failure: TernError) throws -> Value {
    guard json.count <= DocumentLayout.documentBytesMax, let name: String = generatedColumn,
      let document = json.withUnsafeBytes({ try? JSONDocument($0) }), document.tokens[0].kind == .object,
      document.member(name, of: 0) == nil
    else { throw failure }
    let head: [UInt8] = try [UInt8(ascii: "{")] + RecordJSON.encode(name) + [UInt8(ascii: ":")]
    let tail: [UInt8] = (document.absent > 1 ? [UInt8(ascii: ",")] : []) + json.drop { $0 != UInt8(ascii: "{") }.dropFirst()
    func completed(id: String) -> [UInt8] { head + Array(id.utf8) + tail }
    if let record = try (self as? any NumberedSchema)?.insertNumbered(completed, in: db) as? Value { return record }
    let record: Value = try Self.record(in: completed(id: "\"\(UUID())\""))
    try db.insert(record)
    return record
  }
}

private protocol NumberedSchema {
  func insertNumbered(_ json: (_ id: String) -> [UInt8], in db: borrowing Writer) throws -> any Record
}

extension RecordSchema: NumberedSchema where Value.ID: FixedWidthInteger {
  fileprivate func insertNumbered(_ json: (_ id: String) -> [UInt8], in db: borrowing Writer) throws -> any Record {
    try db.insert(Value.self) { try Self.record(in: json("\($0)")) }
  }
}
