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
  /// Reads the JSON as a stored value, so it has version 1 unless it names another. A missing integer id or UUID is
  /// generated.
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

  /// As ``Writer/update(_:)``, and it also repairs a value that cannot be read, unless that is of a newer version.
  func replace(_ old: Bytes, at address: RecordAddress, by json: [UInt8], in db: borrowing Writer) throws {
    let record: Value = try Self.record(in: json)
    let key: Key = try db.reader.key(record.id, self)
    guard key.name == address.key else {
      throw TernError(.notEncodable, "an update cannot change the id of '\(address.key)'")
    }
    do throws(TernError) { _ = try decode(old.array, id: key.id) } catch {
      guard error.code != .newerVersion else { throw error }
      let repaired: Bytes = try encode(record, at: key, final: versions.final(for: db))
      try db.check(record, repaired, at: key, old: nil, self)
      if let use: IDUse = idUse(of: key) { db.markUsed(use) }
      return try db.replaceRecord(repaired, at: key.name)
    }
    try db.update(record)
  }

  func address(written word: [UInt8], in db: borrowing Reader) throws -> RecordAddress {
    if let id = WrittenValue.parse(word, as: Value.ID.self) as? Value.ID {
      return RecordAddress(schema: self, id: id, key: try locate(key(id), in: db).name)
    }
    // An unreadable key may have an id that the type rejects.
    let name = Bytes(layout.prefix + word)
    guard name.withKeyspaceBytes(layout.id) != nil, db.exists(name) else {
      throw CommandError(
        """
        ERR '\(readable(word))' is not an id of '\(layout.name)': expected \
        \(WrittenValue.expectation(of: Value.ID.self))
        """
      )
    }
    return RecordAddress(schema: self, id: String(decoding: word, as: UTF8.self), key: name)
  }

  /// Refuses the slips of a person that decoding would hide: a misspelled optional field, and a missing version, which
  /// would run a migration.
  ///
  /// - Parameter old: the stored value. The JSON may repeat its unknown fields, and lack a version if that does.
  func checkTyped(_ json: [UInt8], replacing old: Bytes?) throws(TernError) {
    guard let new: JSONDocument = examinedWithID(json) else { return }
    let stored: JSONDocument? = old.flatMap { Self.examined($0.array) }
    if version > 1, new.member(VersionField.key, of: 0) == nil, (try? stored?.version(at: 0)) != 1 {
      throw TernError(
        .notConvertible, "\(Value.self) has versions: add \"\(VersionField.key)\":\(version) for the present form")
    }
    let kept = Set<[UInt8]>(stored?.unknownMembers(for: Value.self).map(\.text) ?? [])
    guard let unknown = new.unknownMembers(for: Value.self).first(where: { !kept.contains($0.text) }) else { return }
    throw TernError(.notConvertible, "\(Value.self) has no field '\(JSONKey.text(of: new.path(to: unknown.index)))'")
  }

  /// The path of a member that the type does not know, without the positions in arrays; nil if there is none.
  func unknownFieldPath(in json: [UInt8]) -> String? {
    guard let document: JSONDocument = examinedWithID(json), let member = document.unknownMembers(for: Value.self).first
    else { return nil }
    return readable(JSONKey.text(of: document.path(to: member.index).filter { $0.intValue == nil }).utf8)
  }

  /// A missing id that would be generated gets any value, so that the type can read the JSON.
  private func examinedWithID(_ json: [UInt8]) -> JSONDocument? {
    let anyID: String = layout.ids == .uuid ? "\"00000000-0000-4000-8000-000000000000\"" : "1"
    return Self.examined(completion(of: json)?(anyID) ?? json)
  }

  /// nil unless the JSON is an object.
  private static func examined(_ json: [UInt8]) -> JSONDocument? {
    guard json.count <= DocumentLayout.documentBytesMax else { return nil }
    return json.withUnsafeBytes { try? JSONDocument($0, notesKnownFields: true) }.flatMap {
      $0.tokens[0].kind == .object ? $0 : nil
    }
  }

  static func record(in json: [UInt8]) throws(TernError) -> Value {
    guard json.count <= DocumentLayout.documentBytesMax else {
      throw TernError(.notConvertible, "the record is longer than \(DocumentLayout.documentBytesMax) bytes")
    }
    do { return try json.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) } } catch {
      throw TernError(
        DocumentError("", cause: error).code, "the record cannot be read as \(Value.self): \(RecordJSON.explain(error))"
      )
    }
  }

  /// The key of the id in the JSON; nil unless ids can be generated.
  var generatedColumn: String? {
    self is any NumberedSchema || layout.ids == .uuid ? columns.first { $0.property == "id" }?.name : nil
  }

  private func insert(withoutID json: [UInt8], in db: borrowing Writer, otherwise failure: TernError) throws -> Value {
    guard let completed: (String) -> [UInt8] = completion(of: json) else { throw failure }
    if let record = try (self as? any NumberedSchema)?.insertNumbered(completed, in: db) as? Value { return record }
    let record: Value = try Self.record(in: completed("\"\(UUID())\""))
    try db.insert(record)
    return record
  }

  /// Adds an id to the JSON; nil if it has one, or if ids cannot be generated.
  private func completion(of json: [UInt8]) -> ((_ id: String) -> [UInt8])? {
    guard let document: JSONDocument = Self.examined(json), let name: String = generatedColumn,
      document.member(name, of: 0) == nil,
      let quoted: [UInt8] = try? RecordJSON.encode(name)
    else { return nil }
    let head: [UInt8] = [UInt8(ascii: "{")] + quoted
    let separator: String = document.absent > 1 ? "," : ""
    let tail: ArraySlice<UInt8> = json.drop { $0 != UInt8(ascii: "{") }.dropFirst()
    return { head + Array(":\($0)\(separator)".utf8) + tail }
  }
}

extension JSONDocument {
  /// The members that the type does not know, with their text without white space. Empty if the type cannot read the
  /// document.
  fileprivate func unknownMembers(for type: (some Decodable).Type) -> [(index: Int, text: [UInt8])] {
    guard (try? root(type)) != nil else { return [] }
    var found: [(index: Int, text: [UInt8])] = []
    var pending: [Int] = [0]
    while let container: Int = pending.popLast() {
      for child in children(of: container) {
        if tokens[container].kind == .object, !tokens[child - 1].isKnown, name(of: child) != VersionField.key {
          found.append((child, (Array(text(at: child - 1)) + text(at: child)).filter { $0 > UInt8(ascii: " ") }))
        } else if tokens[child].kind == .object || tokens[child].kind == .array {
          pending.append(child)
        }
      }
    }
    return found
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
