internal import TernEngine
internal import TernIndex

/// Text ids that are equal although their bytes differ: see `IDSpellings`.
extension RecordSchema {
  /// Each attempt decodes the record.
  private static var respellingsMax: Int { 64 }

  @inline(__always)
  func spellings(of key: Key) -> IDSpellings? {
    layout.ids == .text ? IDSpellings.of(key.name, idStart: layout.prefix.count) : nil
  }

  /// The key for one of an id's spellings.
  func key(named name: Bytes) -> Key { Key(id: name.withKeyspaceBytes(layout.id) ?? [], name: name) }

  /// Where a closure finds the record, or stores a new one.
  @inline(__always)
  func locate(_ key: Key, in db: borrowing Reader) throws(TernError) -> Key {
    guard let spellings: IDSpellings = spellings(of: key) else { return key }
    return self.key(named: try spellings.find(in: db, self))
  }

  /// The record, if its id is this one in any spelling.
  func record(in json: RawBytes, withIDEqualTo id: [UInt8]) -> Value? {
    guard layout.ids == .text, let record: Value = try? RecordJSON.decode(Value.self, from: json) else { return nil }
    return String(decoding: Self.indexID(of: record.id), as: UTF8.self) == String(validating: id, as: UTF8.self)
      ? record : nil
  }

  /// The JSON with its id spelled as in the key, which every release requires. The id may be computed, so this tries
  /// which strings it depends on, and leaves the others as they are.
  func respelled(_ json: [UInt8], for key: Key) -> [UInt8] {
    func id(in json: [UInt8]) -> [UInt8]? {
      json.withUnsafeBytes { record(in: $0, withIDEqualTo: key.id) }.map { Self.indexID(of: $0.id) }
    }
    guard var present: [UInt8] = id(in: json), let document = json.withUnsafeBytes({ try? JSONDocument($0) }) else {
      return json
    }
    let wanted = String(decoding: key.name.dropFirst(layout.prefix.count), as: UTF8.self)
    var edits: [(range: Range<Int>, text: [UInt8], rank: Int)] = []
    for index in 0..<document.absent where document.tokens[index].kind == .string {
      guard let old: String = try? document.value(String.self, at: index) else { continue }
      let part: String? = wanted.firstRange(of: old).map { String(wanted[$0]) }
      let new: String = part ?? old.withComposedBytes { String(decoding: $0, as: UTF8.self) }
      guard new == old, !new.utf8.elementsEqual(old.utf8), let text: [UInt8] = try? RecordJSON.encode(new) else {
        continue
      }
      let token: JSONToken = document.tokens[index]
      edits.append((Int(token.start)..<Int(token.end), text, (part == nil ? 2 : 0) + (token.parent == 0 ? 0 : 1)))
    }
    var json: [UInt8] = json
    // From the end, so that the other ranges stay valid.
    for edit in edits.sorted(by: { $0.rank < $1.rank }).prefix(Self.respellingsMax).sorted(by: {
      $0.range.lowerBound > $1.range.lowerBound
    }
    )
    where present != key.id {
      var trial: [UInt8] = json
      trial.replaceSubrange(edit.range, with: edit.text)
      guard let changed: [UInt8] = id(in: trial), changed != present else { continue }
      json = trial
      present = changed
    }
    return json
  }
}
